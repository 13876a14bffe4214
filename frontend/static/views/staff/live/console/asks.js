// Calculates the new ask when the clerk presses the key for a larger, a smaller or half a step.

import { decimalsOf } from '../../../../format/locale.js';
import { hasBids } from '../../../../state/auction.js';

// In the currency's smallest unit.
const ROUND_STEPS = Array.from({ length: 13 }, (_, power) => [1, 2, 5].map((n) => n * 10 ** power))
  .flat();

/**
 * Null if the currency has no such step.
 * @param {'up' | 'down' | 'half'} kind
 * @param {LiveLot} lot
 * @returns {Api.LiveAct | null}
 */
export function askAfter(kind, lot) {
  const one = 10 ** decimalsOf(lot.currency);
  const [price, ask, step] = [lot.current_bid, lot.live.ask, lot.live.step]
    .map((amount) => Math.round(amount * one));
  if (kind === 'half') {
    const half = Math.floor((hasBids(lot) ? ask - price : Math.min(step, ask)) / 2);
    return half === 0 ? null : { act: 'ask', amount: (ask - half) / one };
  }
  const next = kind === 'up' ? ROUND_STEPS.find((round) => round > step)
    : ROUND_STEPS.findLast((round) => round < step);
  return next === undefined ? null
    : { act: 'ask', step: next / one, amount: (hasBids(lot) ? price + next : ask) / one };
}
