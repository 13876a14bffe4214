// The staff's requests about sales, lots and invoices. Each throws a RequestError, whose message
// explains the refusals that only these requests get.

import { MARKS_A_REQUEST } from '../limits.js';
import { refusalText } from '../texts/refusals.js';
import { texts } from '../texts/staff_texts.js';
import { read, reasonIn, RequestError } from './requests.js';
import { auctionPath, salePath, write } from './writes.js';

/** @typedef {Record<string, any>} Fields */
/** @typedef {{auction: any, tag: string | null}} Tagged an auction and the ETag of that state */

/** @type {Record<string, string>} */
const REFUSALS = {
  sale_state: texts.staff.wrongState,
  sale_has_bids: texts.staff.hasBids,
  lot_number_taken: texts.staff.numberTaken,
  nothing_to_void: texts.correcting.nothingToVoid,
  sealed: texts.correcting.sealed,
  below_price: texts.correcting.belowPrice,
  reserve_not_met: texts.correcting.reserveNotMet,
  over_limit: texts.correcting.overLimit,
  seller_bids: texts.correcting.sellerBids,
  not_sold: texts.correcting.notSold,
  reserve_rises: texts.correcting.reserveRises,
  not_own_entry: texts.correcting.notOwnEntry,
  fees_rise: texts.fees.rise,
  above_balance: texts.checkout.aboveBalance,
  above_paid: texts.checkout.abovePaid,
  above_total: texts.checkout.aboveTotal,
  other_winner: texts.checkout.otherWinner,
};

/**
 * @param {string} method
 * @param {string} path
 * @param {Fields | null} fields
 * @param {() => void} onRetry
 * @param {any} [key] an idempotency key, if the caller may repeat the request later
 * @returns {Promise<any>} the answer
 */
async function send(method, path, fields, onRetry, key = null) {
  return (await explained(write(method, path, fields, onRetry, key))).answer;
}

/**
 * @param {string} path
 * @param {Fields} fields
 * @param {() => void} onRetry
 * @param {string | null} ifMatch
 * @returns {Promise<Tagged>}
 */
async function sendToLot(path, fields, onRetry, ifMatch = null) {
  const headers = ifMatch === null ? {} : { 'If-Match': ifMatch };
  const { answer, tag } = await explained(write('POST', path, fields, onRetry, null, headers));
  return { auction: answer.auction, tag };
}

/** @param {ReturnType<typeof write>} writing */
async function explained(writing) {
  try {
    return await writing;
  } catch (error) {
    if (error instanceof RequestError && Object.hasOwn(REFUSALS, error.code)) {
      error.message = REFUSALS[error.code];
    }
    throw error;
  }
}

/**
 * @param {Fields} fields
 * @param {() => void} onRetry
 * @param {string} [key]
 */
export async function createSale(fields, onRetry, key) {
  return (await send('POST', 'api/sales', fields, onRetry, key)).sale;
}

/**
 * @param {string} id
 * @param {Fields} fields those that change
 * @param {() => void} onRetry
 */
export async function editSale(id, fields, onRetry) {
  return (await send('PATCH', salePath(id), fields, onRetry)).sale;
}

/**
 * @param {string} id
 * @param {string} action open, pause, resume or close
 * @param {() => void} onRetry
 */
export function switchSale(id, action, onRetry) {
  return send('POST', `${salePath(id)}/${action}`, {}, onRetry);
}

/**
 * @param {string} id
 * @param {() => void} onRetry
 */
export function discardSale(id, onRetry) {
  return send('DELETE', salePath(id), null, onRetry);
}

/**
 * @param {Fields} fields
 * @param {() => void} onRetry
 * @param {string} [key]
 */
export function createLot(fields, onRetry, key) {
  return send('POST', 'api/auctions', fields, onRetry, key);
}

/**
 * Resolves with an auction or a RequestError for each lot.
 * @param {Fields[]} auctions
 * @param {() => void} onRetry
 * @returns {Promise<any[]>}
 */
export async function createLots(auctions, onRetry) {
  const { results } = await send('POST', 'api/auctions/bulk', { auctions }, onRetry);
  return results.map((/** @type {any} */ { status, code = '', response }) => (
    response.auction ?? new RequestError(
      REFUSALS[code] ?? refusalText({ code, status, message: reasonIn(response) }), status, code)));
}

/**
 * Possible until the first bid.
 * @param {string} id
 * @param {Fields} fields those that change
 * @param {() => void} onRetry
 */
export function editLot(id, fields, onRetry) {
  return send('PATCH', auctionPath(id), fields, onRetry);
}

/**
 * An exact bid for a guest.
 * @param {string} id
 * @param {{bidder: string, amount: number}} bid
 * @param {() => void} onRetry
 */
export function enterBid(id, bid, onRetry) {
  return sendToLot(`${auctionPath(id)}/bid`, bid, onRetry);
}

/**
 * @param {string} id
 * @param {Fields} correction its kind, reason and fields
 * @param {() => void} onRetry
 * @param {string | null} [tag] of the state that the user saw; see isOutdated()
 */
export function correct(id, correction, onRetry, tag = null) {
  return sendToLot(`${auctionPath(id)}/corrections`, correction, onRetry, tag);
}

/**
 * @param {string[]} ids of lots with one winner
 * @param {{bidder: string, paid?: boolean, collected?: boolean}} marks bidder: that winner
 * @param {() => void} onRetry
 */
export async function markLots(ids, marks, onRetry) {
  for (let from = 0; from < ids.length; from += MARKS_A_REQUEST) {
    const auctions = ids.slice(from, from + MARKS_A_REQUEST);
    await send('POST', 'api/settlement', { auctions, ...marks }, onRetry);
  }
}

/**
 * Changes an invoice or a statement.
 * @param {string} method
 * @param {string} path
 * @param {Fields | null} fields
 * @param {() => void} onRetry
 * @param {string | null} [tag] of the state that the user saw; see isOutdated()
 * @returns {Promise<any>} the answer
 */
export async function changePaper(method, path, fields, onRetry, tag = null) {
  const headers = tag === null ? {} : { 'If-Match': tag };
  return (await explained(write(method, path, fields, onRetry, null, headers))).answer;
}

/**
 * True if a request was refused because its lot, invoice or statement has changed since its tag.
 * @param {unknown} error
 */
export function isOutdated(error) {
  return error instanceof RequestError && error.status === 412;
}

/**
 * Null for a lot without a reserve, and if the user may not read it.
 * @param {string} id
 * @returns {Promise<number | null>}
 */
export async function readReserve(id) {
  try {
    return (await read(`${auctionPath(id)}/reserve`)).reserve ?? null;
  } catch (error) {
    if (error instanceof RequestError && [401, 403, 404].includes(error.status)) return null;
    throw error;
  }
}
