// Awards a lot to a bidder. The server refuses some awards at first, and then the user decides.

import { readSamePerson } from '../../../../connection/paddles.js';
import { isRefusal } from '../../../../connection/requests.js';
import { correct } from '../../../../connection/staff_requests.js';
import { confirm } from '../../../../parts/confirmation.js';
import { ROOM } from '../../../../state/live.js';
import { texts } from '../../../../texts/staff_texts.js';
import { withTwiceDecided } from '../form/twice_question.js';

/** @type {Api.ErrorCode[]} */
const NEED_FORCE = ['below_price', 'reserve_not_met', 'over_limit'];

/**
 * Awards the lot. If the server refuses and the user does not insist, returns null. The bid on a
 * paper sheet competes with the leader of an open lot, unless the user insists on a price below the
 * public one.
 * @param {string} id
 * @param {{bidder: string, price: number, reason: Api.CorrectionReason}} fields
 * @param {() => void} onRetry
 * @param {string | null} [tag] as for correct()
 * @returns {Promise<import('../../../../connection/staff_requests.js').Tagged | null>}
 */
export function award(id, fields, onRetry, tag = null) {
  return withTwiceDecided((twice) => (
    awardWithPriceDecided(id, { ...fields, ...twice }, onRetry, tag)));
}

/**
 * @param {string} id
 * @param {Parameters<typeof award>[1] & {sell_twice?: boolean}} fields
 * @param {() => void} onRetry
 * @param {string | null} tag
 */
async function awardWithPriceDecided(id, fields, onRetry, tag) {
  const sheet = fields.reason === 'paper_bid' ? { ...fields, compete: true } : fields;
  try {
    return await correct(id, { kind: 'award', ...sheet }, onRetry, tag);
  } catch (error) {
    if (!isRefusal(error, ...NEED_FORCE)) throw error;
    const insists = await confirm({
      title: texts.correcting.forceTitle, action: texts.correcting.force, danger: true,
      body: `${error.message} ${texts.correcting.forceHint}`,
    });
    const forced = error.code === 'below_price' ? fields : sheet;
    return insists ? correct(id, { kind: 'award', ...forced, force: true }, onRetry, tag) : null;
  }
}

/**
 * The highest bid of anybody but `winner`, from the public list, or null.
 * @param {AuctionWithBids} auction
 * @param {string} winner
 * @returns {Promise<{bidder: string, amount: number} | null>}
 */
export async function nextBid(auction, winner) {
  const bids = bestBids(auction);
  const isSame = await readSamePerson([winner, ...bids.map(({ bidder }) => bidder)]);
  return bids.find(({ bidder }) => !isSame(bidder, winner)) ?? null;
}

/**
 * The highest public bid of each known bidder, the highest first.
 * @param {AuctionWithBids} auction
 */
export function bestBids({ bids, corrections = [] }) {
  /** @type {{bidder: string, amount: number}[]} */
  let counting = [];
  for (const bid of bids) {
    const loser = bid.retracted_by;
    if (loser) {
      const voided = corrections.filter(({ kind, bidder }) => (
        kind === 'void_bid' && bidder === loser));
      // The list does not show how much a retraction took back, so it counts as everything.
      const isAll = voided.length === 0 || voided.some(({ all }) => all);
      const latest = counting.findLast(({ bidder }) => bidder === loser);
      counting = counting.filter((other) => other.amount <= bid.amount
        && (isAll ? other.bidder !== loser : other !== latest));
    }
    counting.push(bid);
  }
  const seen = new Set(['', ROOM]);
  return counting.sort((a, b) => b.amount - a.amount)
    .filter(({ bidder }) => !seen.has(bidder) && seen.add(bidder));
}
