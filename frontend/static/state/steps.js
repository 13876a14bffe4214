// The amounts that a bid can have on a lot with the rule `bids_on_steps`, as in
// services/auction/rules/steps.h.

import { AMOUNT_DECIMALS, AMOUNT_MAX } from '../limits.js';
import { EBAY_INCREMENTS } from './rules.js';

// Integers of 1/10,000 keep the arithmetic exact.
const UNITS_IN_ONE = 10 ** AMOUNT_DECIMALS;
const unitsOf = (/** @type {number} */ amount) => Math.round(amount * UNITS_IN_ONE);

/**
 * The steps on both sides of an amount, without the amount itself.
 * @param {Lot} lot with the rule
 * @param {number} amount above the starting bid, or equal to it
 */
export function stepsAround(lot, amount) {
  const units = unitsOf(amount);
  return {
    below: stepAt(lot, units - 1).step / UNITS_IN_ONE,
    above: stepAt(lot, units).next / UNITS_IN_ONE,
  };
}

/**
 * The valid amounts next to a bid that is high enough, but lies between two steps. Empty for any
 * other bid.
 * @param {Lot} lot
 * @param {number} amount
 * @param {boolean} raisesOwn the bid is the leader's new maximum
 */
export function nearestSteps(lot, amount, raisesOwn) {
  const { rules, current_bid: price } = lot;
  if (!rules?.bids_on_steps) return [];
  const least = rules.min_next_bid ?? Infinity; // of a live lot: the ask, which is always valid
  const buys = rules.can_buy_now && rules.buy_now_policy === 'always'
    && amount >= (rules.buy_now_price ?? Infinity);
  if (buys || amount <= (raisesOwn ? price : least)) return [];
  if (stepAt(lot, unitsOf(amount)).step === unitsOf(amount)) return [];
  const { below, above } = stepsAround(lot, amount);
  const lower = raisesOwn ? [below].filter((step) => step > price) : [Math.max(below, least)];
  return above > AMOUNT_MAX ? lower : [...lower, above];
}

/**
 * The highest step that is not above the amount, and the step after it.
 * @param {Lot} lot
 * @param {number} units
 */
function stepAt({ starting_bid: start, rules }, units) {
  const increments = rules?.increments === 'ebay' ? EBAY_INCREMENTS : rules?.increments;
  /** @type {{below?: number, step: number}[]} */
  const rows = Array.isArray(increments) ? increments : [{ step: Number(increments) }];
  let step = unitsOf(start);
  for (const row of rows) {
    const [end, size] = [unitsOf(row.below ?? Infinity), unitsOf(row.step)];
    if (step >= end) continue;
    step += Math.max(0, Math.floor((Math.min(units, end - 1) - step) / size)) * size;
    if (step + size > units) return { step, next: step + size };
    step += size;
  }
  return { step, next: step };
}
