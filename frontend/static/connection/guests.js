// The guest list of a sale.

import { DOOR_SEARCH_LENGTH, GUESTS_A_REQUEST, GUESTS_SEARCHED } from '../limits.js';
import { setAccountName } from '../state/account_names.js';
import { findPeople, isSureMatch } from '../state/people.js';
import { texts } from '../texts/staff_texts.js';
import { readDoor } from './door.js';
import { readAccounts } from './reads.js';
import { read, RequestError, reworded } from './requests.js';
import { salePath, write } from './writes.js';

/**
 * An account with the paddle and the limit that it has in a sale. Outside sales it has only the
 * members of an account.
 * @typedef {Account & Partial<Omit<Api.Guest, keyof Account>>} Guest
 */
/**
 * @typedef {object} Found
 * @property {Guest[]} guests all that fit equally well. If there is only one, the match is sure
 * @property {Guest | null} similar if there are none: the only guest who fits, but not surely
 * @property {'companion' | 'offList'} [doubt] why even a whole name is not sure
 * @property {Guest | null} offList if there are none: the account whose own paddle was typed
 */

/**
 * @param {Api.Guest} entry
 * @returns {Guest}
 */
function guestOf(entry) {
  return /** @type {Guest} */ ({ ...entry, number: entry.account });
}

/**
 * True if the guest cannot bid because nobody has decided her limit. A 0 on the list is a decision.
 * @param {Guest} guest
 */
export function lacksLimit({ role, state, limit, has_sale_limit: isDecided }) {
  return role === 'bidder' && state === 'active' && limit === 0 && !isDecided;
}

/**
 * True if a guest without a ticket counts only when she is marked as coming.
 * @param {Api.Sale} sale
 */
export function marksComing(sale) {
  return Boolean(sale.ticket_count);
}

/**
 * Reads one page of the guest list.
 * @param {string} saleId
 * @param {Record<string, string | number>} parameters
 */
export async function readGuestPage(saleId, parameters) {
  const query = new URLSearchParams(
    Object.entries(parameters).map(([name, value]) => [name, String(value)]));
  /** @type {Api.Guests} */
  const page = await read(`${salePath(saleId)}/guests?${query}`);
  return { ...page, guests: page.guests.map(guestOf) };
}

/**
 * @param {string} saleId
 * @param {Record<string, string | number>} [parameters]
 */
export async function readGuests(saleId, parameters = {}) {
  const all = [];
  for (let /** @type {number | null} */ after = 0; after !== null;) {
    const page = await readGuestPage(saleId, { ...parameters, after, limit: GUESTS_A_REQUEST });
    all.push(...page.guests);
    after = page.next ?? null;
  }
  return all;
}

/**
 * @param {string} saleId
 * @param {number} account need not be on the list
 */
export async function readGuest(saleId, account) {
  const { guests: [guest] } = await readGuestPage(saleId, { q: `#${account}`, all: 1 });
  if (guest === undefined) throw new RequestError(texts.desk.noGuest, 404);
  return guest;
}

/**
 * Reads all accounts, each with its paddle and its limit in this sale.
 * @param {string | null} saleId
 * @param {Promise<Account[]>} reading the accounts; the result has their order
 * @returns {Promise<Guest[]>}
 */
export async function readPeopleOf(saleId, reading = readAccounts()) {
  if (saleId === null) return reading;
  const [accounts, guests] = await Promise.all([reading, readGuests(saleId, { all: 1 })]);
  // A merged account keeps its own paddle only if the account that it was merged into also uses its
  // own paddle in this sale.
  const byNumber = new Map(guests.map((guest) => [guest.number, guest]));
  const own = new Map(accounts.map((/** @type {Account} */ one) => [one.number, one.paddle]));
  return accounts.map((/** @type {Account} */ account) => {
    const holder = account.merged_into ?? account.number;
    const counts = byNumber.get(holder)?.paddle === own.get(holder);
    const guest = byNumber.get(account.number);
    if (guest === undefined) return { ...account, paddle: counts ? account.paddle : null };
    return { ...guest, former_staff: account.former_staff, limit_sale_id: account.limit_sale_id };
  });
}

/**
 * Finds the accounts that fit a text, by anything that findPeople() knows, with one request. A
 * guest on the list comes before a namesake who is not.
 * @param {string} saleId
 * @param {string} text
 */
export async function searchGuests(saleId, text) {
  const page = await readGuestPage(saleId, /^\d+$/.test(text) ? { paddle: text }
    : { paddle: text, q: text, all: 1, limit: GUESTS_SEARCHED });
  const isExact = page.by_paddle || text.startsWith('#');
  const fitting = isExact || page.next !== null ? page.guests : findPeople(page.guests, text);
  const listed = fitting.filter((guest) => guest.listed);
  const guests = listed.length > 0 && page.next === null ? listed : fitting;
  return { guests, isExact, page };
}

/**
 * Finds the guest whom the desk means. Only a name can take more than one request.
 * @param {string} saleId
 * @param {string} typed
 * @returns {Promise<Found>}
 */
export async function findGuests(saleId, typed) {
  const text = typed.trim();
  const { guests, isExact, page } = await searchGuests(saleId, text);
  const offList = guests.length === 0 && page.off_list ? guestOf(page.off_list) : null;
  /** @type {Found['doubt']} */
  let doubt;
  if (guests.length > 0 && !isExact && !text.includes('@')) {
    const hasSeats = page.counts?.arrived !== undefined;
    if (hasSeats && await fitsCompanion(saleId, guests, text)) doubt = 'companion';
    else if (guests.length === 1 && await isOffList(saleId, guests[0])) doubt = 'offList';
  }
  const isSure = isExact || (!doubt && guests.some((one) => isSureMatch(one, text)));
  return { ...foundOf(guests, isSure), offList, doubt };
}

/**
 * True if the text fits somebody on a seat of another party as well as it fits the guests.
 * @param {string} saleId
 * @param {Guest[]} guests
 * @param {string} text
 */
async function fitsCompanion(saleId, guests, text) {
  const query = { q: text.slice(0, DOOR_SEARCH_LENGTH), limit: String(GUESTS_SEARCHED) };
  const { parties, next } = await readDoor(saleId, query);
  const isOther = (/** @type {{account: number | null}} */ { account }) => (
    !guests.some(({ number }) => number === account));
  const companions = parties.filter(isOther).flatMap(({ seats }) => seats.filter(isOther))
    .map(({ name }) => ({ number: null, name, paddle: null }));
  return Boolean(next)
    || findPeople([...guests, ...companions], text).some(({ number }) => number === null);
}

/**
 * True if the sale's list has paddles, and the account is not on it and has not bid or ordered.
 * @param {string} saleId
 * @param {Guest} guest
 */
async function isOffList(saleId, { listed, paddle, has_bid: hasBid }) {
  if (listed || paddle || hasBid) return false;
  /** @type {{sale: Api.Sale}} */
  const { sale } = await read(salePath(saleId));
  return sale.has_paddles === true;
}

/**
 * Sets a single unsure match apart, so that no caller takes it for the guest who was meant.
 * @param {Guest[]} guests
 * @param {boolean} isSure
 * @returns {Found}
 */
export function foundOf(guests, isSure) {
  return guests.length === 1 && !isSure ? { guests: [], similar: guests[0], offList: null }
    : { guests, similar: null, offList: null };
}

/**
 * The `sale_id` of new accounts: a limit that is given in a sale ends with it. A rehearsal's guests
 * keep theirs for the real sale.
 * @param {{id: string, rehearsal?: boolean} | null} sale
 */
export function saleOfLimit(sale) {
  return sale === null || sale.rehearsal ? null : sale.id;
}

/**
 * @param {{limit: number | null, role?: string, sale_id?: string | null, expires_at?: number}}
 *   fields
 * @param {OnRetry} onRetry
 */
export async function createAccount(fields, onRetry) {
  /** @type {{answer: Api.Cards}} */
  const { answer } = await write('POST', 'api/accounts', { count: 1, ...fields }, onRetry);
  return answer.accounts[0];
}

/**
 * @param {number} account
 * @param {string} name
 * @param {OnRetry} onRetry
 */
export async function nameAccount(account, name, onRetry) {
  await write('PATCH', `api/accounts/${account}`, { name }, onRetry);
  setAccountName(account, name);
}

/**
 * Long lists are split into several requests, so a failure can leave some of the changes applied.
 * @param {string} saleId
 * @param {Api.GuestChange[]} changes
 * @param {OnRetry} onRetry
 */
export async function changeGuests(saleId, changes, onRetry) {
  for (let first = 0; first < changes.length; first += GUESTS_A_REQUEST) {
    await write('PATCH', `${salePath(saleId)}/guests`,
      { guests: changes.slice(first, first + GUESTS_A_REQUEST) }, onRetry)
      .catch(reworded({ local_address: texts.guests.localAddress }));
  }
}

/**
 * @param {string} saleId
 * @param {number} account
 * @param {OnRetry} onRetry
 */
export function removeGuest(saleId, account, onRetry) {
  return write('DELETE', `${salePath(saleId)}/guests/${account}`, {}, onRetry);
}
