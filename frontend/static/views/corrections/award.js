// Awards a lot to a bidder. The server refuses some awards at first, and then the user decides.

import { RequestError } from '../../connection/requests.js';
import { correct } from '../../connection/staff_requests.js';
import { confirm } from '../../parts/confirmation.js';
import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';

const NEED_FORCE = ['below_price', 'reserve_not_met', 'over_limit'];

/**
 * Returns the auction, or null if the user does not insist.
 * @param {string} id
 * @param {{bidder: string, price: number, reason: string}} fields
 * @param {() => void} onRetry
 */
export async function award(id, fields, onRetry) {
  try {
    return await correct(id, { kind: 'award', ...fields }, onRetry);
  } catch (error) {
    if (!(error instanceof RequestError) || !NEED_FORCE.includes(error.code)) throw error;
    const insists = await confirm({
      title: texts.correcting.forceTitle, action: texts.correcting.force, danger: true,
      body: element('p', { textContent: `${error.message} ${texts.correcting.forceHint}` }),
    });
    return insists ? correct(id, { kind: 'award', ...fields, force: true }, onRetry) : null;
  }
}

/**
 * The highest bid of anybody but `winner`, from the public list. An entry with `retracted_by` ends
 * that bidder's bids, and the automatic ones that they had caused.
 * @param {{bidder: string, amount: number, retracted_by?: string}[]} bids oldest first
 * @param {string} winner
 */
export function nextBid(bids, winner) {
  /** @type {Map<string, number>} */
  const highest = new Map();
  for (const { bidder, amount, retracted_by: retracted } of bids) {
    if (retracted) highest.delete(retracted);
    if (bidder !== '') highest.set(bidder, amount);
  }
  highest.delete(winner);
  const [first] = [...highest].sort(([, a], [, b]) => b - a);
  return first === undefined ? null : { bidder: first[0], price: first[1] };
}
