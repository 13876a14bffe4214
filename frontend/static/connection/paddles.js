// Requests identify a bidder by account, but the desk types paddles. A paddle can be reassigned, so
// the server is asked for its account each time.

import { NAMES_A_REQUEST } from '../limits.js';
import { displayName } from '../state/account_names.js';
import { labelOf } from '../state/people.js';
import { texts } from '../texts/texts.js';
import { assertRequestError, orNull, read, RequestError } from './requests.js';

/**
 * @param {string} paddle
 * @param {string | null} saleId
 * @returns {Promise<import('../state/people.js').Person>}
 */
async function accountWith(paddle, saleId) {
  const query = `?paddle=${encodeURIComponent(paddle)}`;
  if (saleId !== null) {
    /** @type {Api.Guests} */
    const { guests: [guest], off_list: other } = await read(
      `api/sales/${encodeURIComponent(saleId)}/guests${query}`);
    if (guest) return { ...guest, number: guest.account };
    throw new RequestError(other?.name
      ? texts.account.offList({ paddle, name: other.name, account: `#${other.account}` })
      : texts.account.noPaddle({ paddle }));
  }
  /** @type {Api.Accounts} */
  const { accounts } = await read(`api/accounts${query}`);
  if (accounts.length === 0) throw new RequestError(texts.account.noPaddle({ paddle }));
  return accounts[0];
}

/**
 * Returns the bidder in the form that requests use: a paddle becomes "#" and the account's number.
 * Throws a RequestError if nobody has the paddle.
 * @param {Model['identity']} identity
 * @param {string} typed the result of readBidder()
 * @param {string | null} saleId
 */
export async function findBidder(identity, typed, saleId) {
  return identity.isPaddle(typed) ? `#${(await accountWith(typed, saleId)).number}` : typed;
}

/**
 * Bids keep the number of a merged account, so two names can mean one person. Returns a function
 * that tells whether they do. It knows the merges of the first NAMES_A_REQUEST bidders, or none if
 * the accounts cannot be read.
 * @param {string[]} bidders
 * @returns {Promise<(one: string, other: string) => boolean>}
 */
export async function readSamePerson(bidders) {
  const numbers = [...new Set(bidders)].filter((name) => /^#\d+$/.test(name))
    .slice(0, NAMES_A_REQUEST).map((name) => name.slice(1));
  /** @type {Map<string, string>} */
  const holders = new Map();
  /** @type {Api.Accounts | null} */
  const answer = numbers.length < 2 ? null
    : await orNull(read(`api/accounts?numbers=${numbers.join(',')}`));
  for (const { number, merged_into: holder = number, merged = [] } of answer?.accounts ?? []) {
    for (const one of [number, ...merged]) holders.set(`#${one}`, `#${holder}`);
  }
  return (one, other) => (holders.get(one) ?? one) === (holders.get(other) ?? other);
}

/**
 * Words for a hint, so that the desk notices a wrong number.
 * @param {Model['identity']} identity
 * @param {string} typed the result of readBidder()
 * @param {string | null} saleId
 * @param {(label: string) => string} [sentence]
 */
export async function describeBidder(identity, typed, saleId, sentence = (label) => label) {
  if (!identity.isPaddle(typed)) return sentence(displayName(typed, saleId));
  try {
    return sentence(labelOf(await accountWith(typed, saleId)));
  } catch (error) {
    assertRequestError(error);
    return error.message;
  }
}
