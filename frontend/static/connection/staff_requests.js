// The staff's requests about sales, lots and invoices. Each throws a RequestError, whose message
// explains the refusals that only these requests get.

import { MARKS_A_REQUEST, SLOW_DOWN_MS, SLOW_DOWN_TIMES } from '../limits.js';
import { refusalText } from '../texts/refusals.js';
import { texts } from '../texts/staff_texts.js';
import { itemsPath } from './items.js';
import { isRefusal, read, reasonIn, RequestError, reworded } from './requests.js';
import { auctionPath, pause, salePath, write } from './writes.js';

/** @typedef {import('./writes.js').Method} Method */
/** @typedef {{auction: Api.Auction, tag: string | null}} Tagged with the ETag of that state */

/** @type {Partial<Record<string, string>>} by the rule that an edit of a lot breaks */
const BROKEN_RULES = {
  reserve: texts.selling.breaksReserve, buy_now_price: texts.selling.breaksBuyNow,
  'dutch.floor': texts.selling.breaksFloor, soft_close: texts.selling.breaksSoftClose,
};

/** @type {Partial<Record<RequestError['code'], string>>} */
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
  consignor_deleted: texts.copies.consignorDeleted,
  sold_twice: texts.selling.twice,
  not_own_entry: texts.correcting.notOwnEntry,
  fees_rise: texts.fees.rise,
  above_balance: texts.checkout.aboveBalance,
  above_refundable: texts.paying.aboveRefundable,
  provider_id_taken: texts.paying.idTaken,
  payment_day: texts.checkout.receivedWanted,
  same_invoice: texts.checkout.sameGuest,
  above_paid: texts.checkout.abovePaid,
  no_payment_to_undo: texts.checkout.undoneAlready,
  money_moved: texts.checkout.moneyMoved,
  needs_reduce_price: texts.checkout.reducesWanted,
  no_undecided_refund: texts.checkout.refundDecided,
  payment_disputed: texts.checkout.paymentDisputed,
  needs_advance: texts.checkout.needsAdvance,
  refunded_since: texts.checkout.refundedSince,
  own_invoice: texts.checkout.ownInvoice,
  nothing_to_replace: texts.checkout.nothingToReplace,
  above_total: texts.checkout.aboveTotal,
  above_line: texts.checkout.aboveLine,
  above_quantity: texts.checkout.aboveQuantity,
  has_orders: texts.orders.hasOrders,
  other_winner: texts.checkout.otherWinner,
  no_parcel: texts.parcels.noParcel,
  postage_pending: texts.parcels.needsPostage,
};

/**
 * @template [Answer=unknown]
 * @param {Method} method
 * @param {string} path
 * @param {object | null} fields
 * @param {() => void} onRetry
 * @param {string | null} [key] an idempotency key, if the caller may repeat the request later
 * @returns {Promise<Answer>} the answer
 */
async function send(method, path, fields, onRetry, key = null) {
  /** @type {{answer: Answer}} */
  const { answer } = await explained(write(method, path, fields, onRetry, key));
  return answer;
}

/**
 * @param {string} path
 * @param {Api.NewBid | Api.NewCorrection} fields
 * @param {() => void} onRetry
 * @param {string | null} ifMatch
 * @returns {Promise<Tagged>}
 */
async function sendToLot(path, fields, onRetry, ifMatch = null) {
  const headers = ifMatch === null ? {} : { 'If-Match': ifMatch };
  /** @type {{answer: Api.OneAuction, tag: string | null}} */
  const { answer, tag } = await explained(write('POST', path, fields, onRetry, null, headers));
  return { auction: answer.auction, tag };
}

/**
 * @template Result
 * @param {Promise<Result>} writing
 */
export function explained(writing) {
  return writing.catch(reworded(REFUSALS));
}

/**
 * @param {Api.NewSale} fields
 * @param {() => void} onRetry
 * @param {string} [key]
 */
export async function createSale(fields, onRetry, key) {
  /** @type {Api.OneSale} */
  const { sale } = await send('POST', 'api/sales', fields, onRetry, key);
  return sale;
}

/**
 * @param {string} id
 * @param {Api.SaleChange} fields those that change
 * @param {() => void} onRetry
 */
export async function editSale(id, fields, onRetry) {
  /** @type {Api.OneSale} */
  const { sale } = await send('PATCH', salePath(id), fields, onRetry);
  return sale;
}

/**
 * @param {string} saleId
 * @param {Api.Screen} screen what its projectors show from now on
 * @param {() => void} onRetry
 */
export function chooseScreen(saleId, screen, onRetry) {
  return send('PUT', `${salePath(saleId)}/screen`, screen, onRetry);
}

/**
 * @param {string} id
 * @param {string} action open, pause, resume, end_timed_lots or close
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
 * @param {Api.NewAuction} fields
 * @param {() => void} onRetry
 * @param {string} [key]
 */
export function createLot(fields, onRetry, key) {
  return send('POST', 'api/auctions', fields, onRetry, key);
}

/**
 * @param {string} id of the ended lot
 * @param {Api.RelistedLot} fields
 * @param {() => void} onRetry
 * @param {string} [key]
 */
export function relistLot(id, fields, onRetry, key) {
  return send('POST', `${auctionPath(id)}/relist`, fields, onRetry, key);
}

/**
 * Resolves with an auction or a RequestError for each lot.
 * @param {Api.NewAuction[]} auctions
 * @param {() => void} onRetry
 * @returns {Promise<(Api.Auction | RequestError)[]>}
 */
export async function createLots(auctions, onRetry) {
  /** @type {Api.CreatedAuctions} */
  const { results } = await send('POST', 'api/auctions/bulk', { auctions }, onRetry);
  return results.map((result) => {
    const { status, response } = result;
    if ('auction' in response && response.auction) return response.auction;
    const code = result.code ?? '';
    return new RequestError(
      REFUSALS[code] ?? refusalText({ code, status, message: reasonIn(response) }), status, code);
  });
}

/**
 * The server allows this only until the lot's first bid.
 * @param {string} id
 * @param {Api.AuctionChange} fields those that change
 * @param {() => void} onRetry
 */
export async function editLot(id, fields, onRetry) {
  try {
    return await send('PATCH', auctionPath(id), fields, onRetry);
  } catch (error) {
    if (isRefusal(error, 'breaks_rules')) {
      error.message = BROKEN_RULES[error.param] ?? error.message;
    }
    throw error;
  }
}

/**
 * The server allows this only before the sale opens.
 * @param {string} saleId
 * @param {string} id
 * @param {() => void} onRetry
 */
export function removeLot(saleId, id, onRetry) {
  return send('DELETE', `${salePath(saleId)}/lots/${id}`, {}, onRetry);
}

/**
 * @param {string} id
 * @param {Api.LiveAct} act
 * @param {OnRetry} [onRetry]
 */
export async function sendLiveAct(id, act, onRetry = () => {}) {
  /** @type {Api.OneAuction} */
  const { auction } = await send('POST', `${auctionPath(id)}/live`, act, onRetry);
  return auction;
}

/**
 * Places a bid on behalf of a guest.
 * @param {string} id
 * @param {Api.NewBid} bid
 * @param {() => void} onRetry
 */
export function enterBid(id, bid, onRetry) {
  return sendToLot(`${auctionPath(id)}/bid`, bid, onRetry);
}

/**
 * @param {string} id
 * @param {Api.NewCorrection} correction its kind, reason and fields
 * @param {() => void} onRetry
 * @param {string | null} [tag] of the state that the user saw; see isOutdated()
 */
export function correct(id, correction, onRetry, tag = null) {
  return sendToLot(`${auctionPath(id)}/corrections`, correction, onRetry, tag);
}

/**
 * @param {string} saleId
 * @param {string | undefined} id none for a new item
 * @param {Api.ItemFields} fields
 * @param {() => void} onRetry
 * @param {string} [key]
 */
export function saveItem(saleId, id, fields, onRetry, key) {
  return id === undefined ? send('POST', itemsPath(saleId), fields, onRetry, key)
    : send('PATCH', itemsPath(saleId, id), fields, onRetry, key);
}

/**
 * @param {string} saleId
 * @param {string} id
 * @param {() => void} onRetry
 */
export function removeItem(saleId, id, onRetry) {
  return send('DELETE', itemsPath(saleId, id), null, onRetry);
}

/**
 * @param {string} saleId
 * @param {string} itemId
 * @param {Api.NewOrder} order
 * @param {() => void} onRetry
 * @param {string} [key]
 * @returns {Promise<Api.PlacedOrder>}
 */
export function enterOrder(saleId, itemId, order, onRetry, key) {
  return send('POST', itemsPath(saleId, itemId, 'orders'), order, onRetry, key);
}

/**
 * @param {string} saleId
 * @param {Api.Order} order
 * @param {() => void} onRetry
 */
export function voidOrder(saleId, { id, item_id: itemId }, onRetry) {
  return send('DELETE', itemsPath(saleId, itemId, 'orders', id), null, onRetry);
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
 * @template [Answer=unknown]
 * @param {Method} method
 * @param {string} path
 * @param {object | null} fields
 * @param {() => void} onRetry
 * @param {string | null} [tag] of the state that the user saw; see isOutdated()
 * @returns {Promise<Answer>} the answer
 */
export async function changePaper(method, path, fields, onRetry, tag = null) {
  const headers = tag === null ? {} : { 'If-Match': tag };
  try {
    /** @type {{answer: Answer}} */
    const { answer } = await explained(write(method, path, fields, onRetry, null, headers));
    return answer;
  } catch (error) {
    if (isOutdated(error)) error.message = texts.checkout.beginAgain;
    throw error;
  }
}

/**
 * Repeats a request after a pause if the server asks for fewer of them.
 * @template T
 * @param {() => Promise<T>} request
 * @returns {Promise<T>}
 */
export async function patiently(request) {
  for (let times = 1; ; times += 1) {
    try {
      return await request();
    } catch (error) {
      const isTooOften = isRefusal(error, 429);
      if (!isTooOften || times === SLOW_DOWN_TIMES) throw error;
    }
    await pause(SLOW_DOWN_MS);
  }
}

/**
 * True if a request was refused because its lot, invoice or statement has changed since its tag.
 * @param {unknown} error
 * @returns {error is RequestError}
 */
export function isOutdated(error) {
  return isRefusal(error, 412);
}

/**
 * Null for a lot without a reserve, and if the user may not read it.
 * @param {string} id
 * @returns {Promise<number | null>}
 */
export async function readReserve(id) {
  try {
    /** @type {Api.Reserve} */
    const { reserve = null } = await read(`${auctionPath(id)}/reserve`);
    return reserve;
  } catch (error) {
    if (isRefusal(error, 401, 403, 404)) return null;
    throw error;
  }
}
