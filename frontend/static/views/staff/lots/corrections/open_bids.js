// The bids of a suspended account still count, and its maximums go on bidding. This offers to void
// them, with one correction for each lot.

import { isRefusal, read } from '../../../../connection/requests.js';
import { correct } from '../../../../connection/staff_requests.js';
import { LOTS_WITH_BIDS_A_REQUEST, REQUEST_TIMEOUT_MS } from '../../../../limits.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { readAuction } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lotLines } from './lot_words.js';
import { reasonField } from './reason_field.js';

// These refusals mean that the bids were already voided, or that the lot has ended meanwhile.
/** @type {Api.ErrorCode[]} */
const NOTHING_LEFT = ['nothing_to_void', 'not_open'];

/**
 * Resolves with the result in words, or with null if there are no bids or the user keeps them.
 * @param {string[]} bidders all numbers of the account, as in "#42"
 * @param {string} name
 * @returns {Promise<string | null>}
 */
export async function offerToVoidBids(bidders, name) {
  const lots = await openLotsOf(bidders);
  if (lots.length === 0) return null;
  const reason = reasonField('misconduct');
  const voided = new Set();
  return askAndSend({
    title: texts.correcting.openBidsTitle({ name }), action: texts.correcting.voidIt, danger: true,
    content: [texts.correcting.openBids({ count: lots.length }), ...lotLines(lots),
      reason.root],
    send: async (_, onRetry) => {
      /** @type {Api.NewCorrection} */
      const correction = { kind: 'void_bid', reason: reason.value, all: true };
      for (const [id, bidder] of lots.flatMap((lot) => bidders.map((one) => [lot.id, one]))) {
        try {
          await correct(id, { ...correction, bidder }, onRetry);
          voided.add(id);
        } catch (error) {
          if (!isRefusal(error, ...NOTHING_LEFT)) throw error;
        }
      }
      return texts.correcting.voided({ count: voided.size });
    },
  });
}

/**
 * The open lots on which the account has bid. That includes lots that it does not lead, since it
 * could lead again if the leader's bid is voided.
 * @param {string[]} bidders
 * @returns {Promise<Lot[]>}
 */
async function openLotsOf(bidders) {
  const lots = [];
  const query = new URLSearchParams({ status: 'OPEN', limit: String(LOTS_WITH_BIDS_A_REQUEST) });
  for (;;) {
    /** @type {Api.Auctions} */
    const { auctions = [], next } = await read(`api/auctions?${query}`,
      { timeoutMs: REQUEST_TIMEOUT_MS });
    for (const raw of auctions) {
      if (raw.bids?.some((bid) => bidders.includes(bid.bidder))) lots.push(readAuction(raw));
    }
    if (next === undefined) return lots;
    query.set('after', next);
  }
}
