// How the staff's pages name a party and the states of its seats.

import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';

export const SEAT_STATES = {
  paid: texts.door.paid, unpaid: texts.door.unpaid, returned: texts.door.returned,
};

/** @param {Api.DoorParty} party */
export function partyName({ account, name, email, seats }) {
  // A buyer without a name may have been erased, so "No name yet" would mislead.
  return name || email
    || (seats.length > 0 ? texts.door.account({ number: String(account) }) : texts.door.noName);
}

/**
 * True if the sale has tickets, and this party has never had one. A guest whom the desk has marked
 * as coming needs none.
 * @param {Api.Sale | null} sale
 * @param {Api.DoorParty} party
 */
export function lacksTicket(sale, { seats, coming }) {
  return sale?.seats_taken !== undefined && seats.length === 0 && !coming;
}

/**
 * Identifies a party from one read to the next, even if its buyer has no account.
 * @param {Api.DoorParty} party
 */
export function keyOfParty({ account, name }) {
  return account === null ? `name:${name}` : String(account);
}

/**
 * The seats that are not returned, beginning with the buyer's own.
 * @param {Api.DoorParty} party
 */
export function validSeats({ seats }) {
  return seats.filter(({ state }) => state !== 'returned')
    .sort((a, b) => Number(b.own) - Number(a.own));
}

/**
 * @param {string} textContent
 * @param {'good' | 'bad' | 'plain'} tone
 */
export function mark(textContent, tone) {
  return element('span', { className: `chip guest-mark is-${tone}`, textContent });
}
