// Fetches the signed receipts for the user's bids. A secret amount appears in no public list, so
// its receipt is fetched at once. The others are fetched when the user has not bid for a while.

import { RECEIPT_ATTEMPTS, RECEIPT_FETCH_SECONDS, RECEIPT_IDLE_MS } from '../limits.js';
import { receipts } from '../state/receipts.js';
import { keepSigned, stored } from '../state/signed_receipts.js';
import { orNull, read } from './requests.js';
import { auctionPath, onBidPlaced } from './writes.js';

/** @typedef {import('../state/receipts.js').KeptBid} KeptBid */

/**
 * The bids that this browser has made for the signed-in account. Free names get no signed receipts.
 * @param {Model['identity']} identity
 */
function ownBids(identity) {
  if (identity.account === null) return [];
  return receipts().filter(({ bidder }) => bidder?.startsWith('#') && identity.is(bidder));
}

/**
 * Fetches and stores the receipt for a lot. Throws a RequestError.
 * @param {string} auctionId
 * @param {Model['identity']} identity
 */
export async function readSigned(auctionId, identity) {
  const bids = ownBids(identity).filter(({ auction_id: id }) => id === auctionId);
  return keepSigned(auctionId, await read(`${auctionPath(auctionId)}/receipt`), bids);
}

export class ReceiptReader {
  #model;
  #onDenied;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** @type {Map<string, number>} requests for the receipt of a bid, by the bid's hash */
  #attempts = new Map();

  /**
   * @param {Model} model
   * @param {(bid: KeptBid) => void} onDenied the house has not signed the bid as it was sent
   */
  constructor(model, onDenied) {
    this.#model = model;
    this.#onDenied = onDenied;
    onBidPlaced((isSecret) => this.#readAfter(isSecret ? 0 : RECEIPT_IDLE_MS));
    this.#readAfter(RECEIPT_IDLE_MS);
  }

  /** @param {number} delayMs */
  #readAfter(delayMs) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#readNewest(), delayMs);
  }

  // The bids that no stored receipt has been compared with.
  #waiting() {
    const known = new Set(stored().flatMap(({ confirms, denies }) => [...confirms, ...denies]));
    const since = this.#model.clock.now() - RECEIPT_FETCH_SECONDS;
    return ownBids(this.#model.identity).filter(({ hash, time }) => (
      time > since && !known.has(hash) && (this.#attempts.get(hash) ?? 0) < RECEIPT_ATTEMPTS));
  }

  async #readNewest() {
    const waiting = this.#waiting();
    const id = waiting.at(-1)?.auction_id;
    if (id === undefined) return;
    const bids = waiting.filter(({ auction_id: lot }) => lot === id);
    for (const { hash } of bids) this.#attempts.set(hash, (this.#attempts.get(hash) ?? 0) + 1);
    this.#readAfter(RECEIPT_IDLE_MS); // for other lots, and in case this request fails
    const receipt = await orNull(readSigned(id, this.#model.identity));
    const denied = bids.find(({ hash }) => receipt?.denies.includes(hash));
    if (denied !== undefined) this.#onDenied(denied);
  }
}
