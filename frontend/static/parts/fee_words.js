// The fees of a sale, and a price with these fees, in words.

import { formatMoney, formatMoneyBriefly, formatPercent } from '../format/locale.js';
import { amountDue, costOf } from '../state/fees.js';
import { texts } from '../texts/texts.js';

/** @typedef {import('../state/fees.js').Fees} Fees */

/**
 * "6 × £100.00 = £600.00", and only the price for a lot of one unit.
 * @param {{units?: number, currency?: string | null}} lot
 * @param {number} price of one unit
 */
export function dueWords(lot, price) {
  const { units = 1, currency = null } = lot;
  const due = formatMoney(amountDue(lot, price), currency);
  return units > 1 ? `${units} × ${formatMoney(price, currency)} = ${due}` : due;
}

/**
 * "£100, £124 with premium and tax"; null if nothing is added to the price.
 * @param {number} price
 * @param {Fees} fees
 * @param {string | null} currency
 * @param {number} [billed] the cost for this buyer, if the server has calculated it
 * @returns {string | null}
 */
export function costWords(price, fees, currency, billed) {
  if (!Number.isFinite(price)) return null;
  const { premium, tax, total } = costOf(price, fees, currency);
  if ((premium === 0 && tax === 0) || billed === price) return null;
  const withPremium = tax === 0 ? texts.invoice.withPremium : texts.invoice.withBoth;
  return (premium === 0 ? texts.invoice.withTax : withPremium)({
    price: formatMoneyBriefly(price, currency), cost: formatMoneyBriefly(billed ?? total, currency),
  });
}

/**
 * "20% up to £1,000, 15% above"
 * @param {import('../state/fees.js').Tier[]} tiers
 * @param {string | null} currency
 */
export function tierWords(tiers, currency) {
  return tiers.map(({ below, percent }, i) => {
    const rate = formatPercent(percent);
    if (below === undefined) return i === 0 ? rate : texts.invoice.tierAbove({ rate });
    return texts.invoice.tierUpTo({ rate, price: formatMoneyBriefly(below, currency) });
  }).join(', ');
}

/**
 * @param {Fees} fees
 * @param {string | null} currency
 * @returns {string[]}
 */
export function feeSentences(fees, currency) {
  const { premium = [], premium_tax_percent: onPremium, hammer_tax_percent: onHammer } = fees;
  const hasPremium = premium.some(({ percent }) => percent > 0);
  return [
    hasPremium && texts.invoice.premiumRule({ rates: tierWords(premium, currency) }),
    hasPremium && onPremium && texts.invoice.premiumTaxRule({ rate: formatPercent(onPremium) }),
    onHammer && texts.invoice.hammerTaxRule({ rate: formatPercent(onHammer) }),
  ].filter((sentence) => typeof sentence === 'string');
}
