// The next amount that somebody can bid on a lot.

import { decimalsOf } from '../format/locale.js';
import { AMOUNT_DECIMALS, AMOUNT_MAX } from '../limits.js';
import { incrementAt } from './rules.js';

// By the lot's increments, or a round amount without them. Null if no higher amount is allowed.
export function nextBid({ current_bid: price, currency, rules }) {
  const hasIncrements = incrementAt(price, rules?.increments ?? null) > 0;
  const least = rules?.min_next_bid ?? 0;
  const next = roundedUp(hasIncrements ? least : Math.max(least, nextSensibleAmount(price)),
    decimalsOf(currency));
  return next > AMOUNT_MAX ? null : next;
}

const SMALLEST_STEP = 0.05;

// A round amount a few per cent above `price`.
function nextSensibleAmount(price) {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(price, 1)));
  const lead = price / magnitude;
  let step = magnitude / 10;
  if (lead < 5) step = magnitude / 20;
  if (lead < 2.5) step = magnitude / 40;
  const stepUnits = unitsOf(Math.max(step, SMALLEST_STEP));
  return (Math.floor(unitsOf(price) / stepUnits) + 1) * stepUnits / UNITS_IN_ONE;
}

// Integers of 1/10,000 keep the arithmetic exact.
const UNITS_IN_ONE = 10 ** AMOUNT_DECIMALS;

function unitsOf(amount) {
  return Math.round(amount * UNITS_IN_ONE);
}

function roundedUp(amount, decimals) {
  const units = 10 ** (AMOUNT_DECIMALS - decimals);
  return Math.ceil(unitsOf(amount) / units) * units / UNITS_IN_ONE;
}
