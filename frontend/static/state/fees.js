// Calculates the cost of a lot for its buyer, rounded as in services/auction/rules/invoice_sums.h.
// This is for prices that nobody has bid yet; invoices show the server's sums.

import { decimalsOf } from '../format/locale.js';
import { AMOUNT_DECIMALS } from '../limits.js';

/** @typedef {Api.Tiers[number]} Tier */
/** @typedef {Api.Fees} Fees */

const UNITS_IN_ONE = 10 ** AMOUNT_DECIMALS;
const HUNDRED_PERCENT = 100_000n;

const unitsOf = (/** @type {number} */ amount) => BigInt(Math.round(amount * UNITS_IN_ONE));
const amountOf = (/** @type {bigint} */ units) => Number(units) / UNITS_IN_ONE;
const stepOf = (/** @type {string | null} */ currency) => (
  10n ** BigInt(AMOUNT_DECIMALS - decimalsOf(currency)));
const rateOf = (/** @type {number} */ percent) => BigInt(Math.round(percent * 1_000));

/**
 * The fees of the lot's sale. The lot's own tax rate, if it has one, replaces the sale's.
 * @param {{sale_id?: string | null, hammer_tax_percent?: number | null}} lot
 * @param {import('./sales.js').Sales} sales
 * @returns {Fees}
 */
export function feesOf(lot, sales) {
  const fees = sales.find(lot.sale_id ?? null)?.fees ?? {};
  return { ...fees, hammer_tax_percent: lot.hammer_tax_percent ?? fees.hammer_tax_percent };
}

/**
 * What the buyer of all units of a lot owes at this price, without premium and tax.
 * @param {{units?: number}} lot
 * @param {number} price of one unit
 */
export function amountDue({ units = 1 }, price) {
  return Math.round(price * UNITS_IN_ONE) * units / UNITS_IN_ONE;
}

/**
 * @param {number} price
 * @param {Fees} fees
 * @param {string | null} currency
 * @returns {{premium: number, tax: number, total: number}}
 */
export function costOf(price, fees, currency) {
  const step = stepOf(currency);
  const divisor = HUNDRED_PERCENT * step;
  const rounded = (/** @type {bigint} */ product) => ((product + divisor / 2n) / divisor) * step;
  const hammer = unitsOf(price);
  let product = 0n;
  let from = 0n;
  for (const { below = price, percent } of fees.premium ?? []) {
    const to = unitsOf(Math.min(below, price));
    product += (to - from) * rateOf(percent);
    from = to;
  }
  const premium = rounded(product);
  const onHammer = rateOf(fees.hammer_tax_percent ?? 0);
  const onPremium = rateOf(fees.premium_tax_percent ?? 0);
  // Tax is rounded once for each rate.
  const tax = onHammer === onPremium ? rounded((hammer + premium) * onHammer)
    : rounded(hammer * onHammer) + rounded(premium * onPremium);
  return {
    premium: amountOf(premium), tax: amountOf(tax), total: amountOf(hammer + premium + tax),
  };
}

/**
 * @param {bigint} gross
 * @param {number} percent
 * @param {string} currency
 */
function taxIn(gross, percent, currency) {
  const step = stepOf(currency);
  const divisor = (HUNDRED_PERCENT + rateOf(percent)) * step;
  return ((gross * rateOf(percent) + divisor / 2n) / divisor) * step;
}

/**
 * The sums of an invoice with these lines. Tax that is added to prices is rounded once for each
 * rate, and tax that a price includes is rounded for its line.
 * @param {{amount: number, tax_percent?: number, price_includes_tax?: boolean}[]} lines
 * @param {string} currency
 * @returns {{priced: number, tax: number, total: number}} priced: the sum of the amounts
 */
export function sumOfLines(lines, currency) {
  let [priced, included, added] = [0n, 0n, 0n];
  /** @type {Map<number, bigint>} by rate */
  const nets = new Map();
  for (const { amount, tax_percent: rate = 0, price_includes_tax: isGross } of lines) {
    priced += unitsOf(amount);
    if (isGross) included += taxIn(unitsOf(amount), rate, currency);
    else nets.set(rate, (nets.get(rate) ?? 0n) + unitsOf(amount));
  }
  for (const [rate, net] of nets) {
    added += unitsOf(costOf(amountOf(net), { hammer_tax_percent: rate }, currency).tax);
  }
  return {
    priced: amountOf(priced), tax: amountOf(included + added), total: amountOf(priced + added),
  };
}
