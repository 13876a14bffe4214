// The optional rules of an auction, and the values that follow from them.

import { AMOUNT_DECIMALS } from '../limits.js';

const UNITS_IN_ONE = 10 ** AMOUNT_DECIMALS;

// raw: an auction of the server. Returns null for an auction without rules.
export function readRules(raw) {
  if (typeof raw.state !== 'string') return null;
  const number = (value) => (Number.isFinite(value) ? value : null);
  const flag = (value) => (typeof value === 'boolean' ? value : null);
  const text = (value) => (typeof value === 'string' ? value : '');
  return {
    state: raw.state,
    format: text(raw.format),
    seller: text(raw.seller),
    currency: /^[A-Z]{3}$/.test(raw.currency) ? raw.currency : null,
    increments: raw.increments ?? null,
    bids_on_steps: raw.bids_on_steps === true,
    proxy: raw.proxy === true,
    retractions: raw.retractions === true,
    buy_now_price: number(raw.buy_now_price),
    buy_now_policy: text(raw.buy_now_policy),
    soft_close: raw.soft_close ?? null,
    opens_at: number(raw.opens_at) ?? 0,
    dutch: isDutch(raw) && Number.isFinite(raw.dutch?.interval_seconds) ? raw.dutch : null,
    min_next_bid: number(raw.min_next_bid),
    reserve_met: flag(raw.reserve_met), // null: no reserve
    can_buy_now: raw.can_buy_now === true,
    extensions: number(raw.extensions) ?? 0,
    outcome: text(raw.outcome), // '' until the auction is over
    winner: text(raw.winner),
    price: number(raw.price),
  };
}

// services/auction/rules/increments.h
export const EBAY_INCREMENTS = [
  { below: 1, step: 0.05 }, { below: 5, step: 0.25 }, { below: 25, step: 0.5 },
  { below: 100, step: 1 }, { below: 250, step: 2.5 }, { below: 500, step: 5 },
  { below: 1_000, step: 10 }, { below: 2_500, step: 25 }, { below: 5_000, step: 50 }, { step: 100 },
];

// By how much a bid must be above this price; 0 if any higher amount is valid.
export function incrementAt(price, increments) {
  if (Number.isFinite(increments)) return increments;
  const table = increments === 'ebay' ? EBAY_INCREMENTS : increments;
  if (!Array.isArray(table)) return 0;
  return table.find(({ below = Infinity }) => price < below)?.step ?? 0;
}

function isDutch({ format }) {
  return format === 'dutch';
}

export function isScheduled({ rules }) {
  return rules?.state === 'SCHEDULED';
}

let areAllPaused = false;

// The wait after a restore applies to the whole house, so the lots themselves do not show it.
export function pauseAllLots(isOn) {
  areAllPaused = isOn;
}

// The lot's sale is paused. The lot takes no bids, and its end moves by the length of the pause.
export function isSalePaused({ rules }) {
  return rules?.state === 'PAUSED';
}

// Guests cannot bid on the lot at the moment, and it does not end.
export function isPaused(lot) {
  return isSalePaused(lot) || (areAllPaused && lot.status === 'OPEN' && !isScheduled(lot));
}

// Bids are secret until the auction ends.
export function isSealed({ rules }) {
  return rules?.format === 'sealed_first_price' || rules?.format === 'vickrey';
}

// True if the auction has a soft close that cannot extend it any more.
export function isAtItsLastEnd({ closing_time: end, rules }) {
  const soft = rules?.soft_close ?? null;
  if (soft === null) return false;
  return rules.extensions >= soft.max_times
    || (Number.isFinite(soft.hard_end) && end >= soft.hard_end);
}

export function isSeller({ rules }, identity) {
  return identity.is(rules?.seller);
}

// The current price of a Dutch auction and the time of its next fall: { price, fallsAt }. fallsAt
// is null when the price has reached its floor.
export function fallenPrice({ starting_bid: start, rules }, now) {
  const { floor, step, interval_seconds: interval } = rules.dutch;
  if (rules.state === 'SCHEDULED') return { price: start, fallsAt: null };
  const falls = Math.max(0, Math.floor((now - rules.opens_at) / interval));
  const price = Math.max(floor, Math.round((start - falls * step) * UNITS_IN_ONE) / UNITS_IN_ONE);
  return { price, fallsAt: price > floor ? rules.opens_at + (falls + 1) * interval : null };
}
