// Checks people in, for the door and for the page Guests. The server assigns the paddle, and
// refuses people whom another door has checked in since the party was read.

import { readParty, recordArrival } from '../../../connection/door.js';
import { readGuest } from '../../../connection/guests.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { setPaddle } from '../../../state/sale_paddles.js';
import { texts } from '../../../texts/staff_texts.js';
import { lacksTicket, partyName, validSeats } from '../guests/fields/parties.js';
import { askAnyway, askForName, askForPayment, chooseLimit } from './questions.js';

/**
 * The people of a party who stand at the door. `seats` is empty for a guest without a valid seat.
 * isWalkIn: the clerk has just decided whether she needs a ticket.
 * @typedef {{party: Api.DoorParty, seats: Api.Seat[], isWalkIn?: boolean}} Group
 */
/**
 * @typedef {object} Admission
 * @property {string} who
 * @property {string | null} paddle
 * @property {string} words tell the clerk the paddle, the table and a new limit
 * @property {Api.Arrival | null} undo null if these people had arrived before
 */

/**
 * The people who have not arrived yet, or all of them if the ticket has been used.
 * @param {Api.DoorParty} party
 * @returns {Group}
 */
export function expectedOf(party, seats = validSeats(party)) {
  const missing = seats.filter(({ arrived }) => !arrived);
  return { party, seats: missing.length > 0 ? missing : seats };
}

/** @param {Group} group */
export function sizeOf({ party, seats }) {
  return seats.length || (party.party_size ?? 1);
}

/** @param {Group} group */
export function hasArrived({ party, seats }) {
  return seats.length === 0 ? party.checked_in : seats.every(({ arrived }) => arrived);
}

/**
 * The fields that name a group in a request. A companion with her own account who comes alone
 * arrives under that account, so that the absent buyer gets neither a paddle nor a limit.
 * @param {Group} group
 */
export function arrivalOf({ party, seats }) {
  const isApart = seats.length > 0 && seats.every(({ account }) => account !== null);
  return {
    account: (isApart ? seats[0] : party).account ?? undefined, seats: seats.map(({ id }) => id),
  };
}

/**
 * Resolves with null if the user answers a question with no. Throws a RequestError.
 * @param {Model} model
 * @param {Api.Sale} sale
 * @param {Group} group
 * @param {OnRetry} onRetry
 */
export async function checkIn(model, sale, group, onRetry) {
  if (!await mayEnter(sale, group)) return null;
  let { party } = group;
  if (group.seats.some(({ state }) => state === 'unpaid')) {
    if (!await askForPayment(model, sale, party)) return null;
    // A paid ticket can approve its buyer.
    if (party.account !== null) party = await readParty(sale.id, party.account);
  }
  const isOfBuyer = arrivalOf(group).account === party.account;
  const name = isOfBuyer && !party.name ? await askForName(Number(party.account)) : '';
  if (name === null) return null;
  const approval = isOfBuyer && party.awaits_approval
    ? await chooseLimit(model, sale, name || partyName(party)) : {};
  return approval && admit(sale, group, approval, onRetry);
}

/**
 * Asks if the ticket is used, returned or missing.
 * @param {Api.Sale} sale
 * @param {Group} group
 */
async function mayEnter(sale, group) {
  const { party } = group;
  const name = partyName(party);
  if (hasArrived(group)) return askAnyway(texts.door.usedTitle, texts.door.used({ name }));
  if (validSeats(party).length > 0 || party.account === null || party.coming) return true;
  if (party.seats.length > 0) {
    return askAnyway(texts.door.returned, texts.door.wereReturned({ name }));
  }
  if (!lacksTicket(sale, party) || group.isWalkIn) return true;
  // Being listed is not enough, since the list may be a copy of last year's.
  const guest = await readGuest(sale.id, party.account);
  if (guest.invited || (guest.has_sale_limit && guest.limit !== 0)) return true;
  return askAnyway(texts.door.noTicket,
    guest.listed ? texts.door.notInvited({ name }) : texts.door.notListed({ name }));
}

/**
 * Records an arrival whose questions are answered.
 * @param {Api.Sale} sale
 * @param {Group} group
 * @param {{limit?: number | null}} approval
 * @param {OnRetry} onRetry
 * @returns {Promise<Admission>}
 */
export async function admit(sale, group, { limit }, onRetry) {
  const arrival = arrivalOf(group);
  const again = hasArrived(group);
  const party = await recordArrival(sale.id, { ...arrival, limit, again }, onRetry);
  const { paddle } = party.seats.find(({ account }) => account === arrival.account) ?? party;
  if (arrival.account && paddle) setPaddle(sale.id, arrival.account, paddle);
  const name = group.seats.find((seat) => seat.name)?.name
    ?? (group.seats.length === 0 || group.seats[0].own ? partyName(party)
      : texts.door.guestOf({ name: partyName(party) }));
  const others = sizeOf(group) - 1;
  const who = others > 0 ? texts.door.andOthers({ name, count: others }) : name;
  const words = [texts.door.admitted({ who }), paddle && texts.door.paddle({ paddle }),
    party.table && texts.door.table({ table: party.table }),
    limit !== undefined && texts.guests.gotLimit(
      { limit: limit === null ? texts.account.noLimit : formatMoneyBriefly(limit, sale.currency) }),
    lacksTicket(sale, group.party) && `${texts.door.noTicket}.`,
  ].filter(Boolean).join(' ');
  return { who, paddle, words, undo: again ? null : arrival };
}
