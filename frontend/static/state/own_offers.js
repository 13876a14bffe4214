// The user's maximum or sealed bid on a lot. The server says which of her secret bids may be in
// force, but never their amounts, since the desk can sign in as her. The amounts come from this
// browser's receipts.

import { voidedAt } from './auction.js';
import { offersOf } from './receipts.js';
import { isSealed } from './rules.js';

// An offer from another device has its time in whole milliseconds.
const SAME_TIME_US = 1_000;

/**
 * Null if she has none. `amount` is null if the bid in force may be one that this browser does not
 * know.
 * @param {Lot} lot
 * @param {Model['identity']} identity
 * @returns {{amount: number | null} | null}
 */
export function ownOffer(lot, identity) {
  const timesUs = identity.secretBids.get(lot.id);
  if (!isSealed(lot) && (timesUs === undefined || !identity.is(lot.highest_bidder))) return null;
  const sent = offersOf(identity.name).filter(({ auction_id: id }) => id === lot.id);
  // Anybody can use a free name, so the server does not say whether it has a sealed bid.
  if (isSealed(lot) && identity.hasFreeName) {
    const valid = sent.filter(({ time }) => time > voidedAt(lot, identity));
    return valid.length === 0 ? null : { amount: Math.max(...valid.map(({ amount }) => amount)) };
  }
  if (timesUs === undefined) return null;
  const amounts = timesUs.map((timeUs) => (
    sent.find(({ time }) => Math.abs(time * 1e6 - timeUs) <= SAME_TIME_US)?.amount ?? NaN));
  const highest = Math.max(...amounts);
  return { amount: Number.isFinite(highest) ? highest : null };
}
