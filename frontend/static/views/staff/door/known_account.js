// Looks for a guest before the desk creates an account, so that a guest of an earlier sale keeps
// hers, and a companion who has a seat is not counted twice.

import { readDoor } from '../../../connection/door.js';
import { searchGuests } from '../../../connection/guests.js';
import { DOOR_SEARCH_LENGTH } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { confirm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { guestWords } from '../guests/fields/guest_field.js';
import { partyName, validSeats } from '../guests/fields/parties.js';
import { nameKey } from '../import/cells/people.js';

/** @typedef {import('../../../connection/guests.js').Guest} Guest */
/**
 * Her own account, or else that of the party in which she has a seat. Neither for a new guest.
 * @typedef {{guest?: Guest, host?: number}} Known
 */

/**
 * Resolves with null if the user cancels.
 * @param {Api.Sale} sale
 * @param {{name: string, email: string}} typed
 * @returns {Promise<Known | null>}
 */
export async function askForKnownAccount(sale, { name, email }) {
  const [{ guests }, seats] = await Promise.all(
    [searchGuests(sale.id, (email || name).trim()), findSeats(sale, name)]);
  const [guest, other] = guests.filter((one) => one.role === 'bidder' && (email
    ? one.email?.toLowerCase() === email.toLowerCase() : nameKey(one.name) === nameKey(name)));
  if (guest !== undefined && other === undefined) {
    const { paid = 0, unpaid = 0, arrived = 0 } = guest.seats ?? {};
    const count = paid + unpaid;
    const words = [
      texts.guests.known({ guest: [guestWords(guest), guest.email].filter(Boolean).join(', ') }),
      count > 0 ? texts.guests.hasSeats({ count, arrived }) : '',
      ...seats.filter(({ account }) => account === guest.number).map((seat) => seat.words),
    ];
    const others = seats.filter(({ host, account }) => ![host, account].includes(guest.number));
    const seated = await askForSeats(others);
    return seated === null || seated.host ? seated
      : askIfSame(words.filter(Boolean).join(' '), texts.guests.samePerson, { guest });
  }
  return askForSeats(seats);
}

/**
 * The valid seats with this name, at most one of each party.
 * @param {Api.Sale} sale
 * @param {string} name
 */
async function findSeats(sale, name) {
  if (sale.seats_taken === undefined) return [];
  const { parties } = await readDoor(sale.id, { q: name.slice(0, DOOR_SEARCH_LENGTH) });
  return parties.flatMap((party) => {
    const seat = validSeats(party).find((one) => nameKey(one.name) === nameKey(name));
    if (seat === undefined || party.account === null) return [];
    const words = texts.guests.hasSeatWith({ name: seat.name ?? name, buyer: partyName(party) });
    return [{ host: party.account, account: seat.account, words }];
  });
}

/**
 * @param {{host: number, words: string}[]} seats
 * @returns {Promise<Known | null>}
 */
async function askForSeats(seats) {
  for (const { host, words } of seats) {
    const answer = await askIfSame(words, texts.guests.openParty, { host });
    if (answer === null || answer.host) return answer;
  }
  return {};
}

/**
 * @param {string} words
 * @param {string} action
 * @param {Known} known
 * @returns {Promise<Known | null>}
 */
async function askIfSame(words, action, known) {
  let isOther = false;
  const other = button(texts.guests.otherPerson, () => {
    isOther = true;
    other.closest('dialog')?.close();
  });
  const body = element('div', { className: 'question' },
    element('p', { className: 'data', tabIndex: -1, autofocus: true }, words), other);
  if (await confirm({ title: texts.guests.knownTitle, action, body })) return known;
  return isOther ? {} : null;
}
