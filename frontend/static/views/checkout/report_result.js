// The result of a sale, with a chart of its parts.

import { formatMoneyBriefly } from '../../format/locale.js';
import { AMOUNT_DECIMALS } from '../../limits.js';
import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { FREE_LINES, moneyOf } from '../settlement/bill_tables.js';

/**
 * Adds amounts without the errors of binary fractions.
 * @param {number[]} amounts
 */
export function sumOf(amounts) {
  const scale = 10 ** AMOUNT_DECIMALS;
  return amounts.reduce((sum, amount) => sum + Math.round(amount * scale), 0) / scale;
}

/**
 * The parts of `whole_income` that are not 0, the largest first.
 * @param {Api.Report} report
 * @returns {[words: string, amount: number][]}
 */
export function partsOf({ income, premium, consignors, item = 0, gift = 0, donation, discount }) {
  const fees = sumOf([consignors.commission, consignors.charges]);
  /** @type {[string, number][]} */
  const parts = [
    [texts.report.ownLots, sumOf([income, -premium, -fees])], [texts.checkout.premium, premium],
    [texts.report.fromConsignors, fees], [texts.orders.itemSum, item], [texts.orders.giftSum, gift],
    [FREE_LINES.donation, donation], [FREE_LINES.discount, discount],
  ];
  return parts.filter(([, amount]) => amount !== 0).sort((a, b) => b[1] - a[1]);
}

/**
 * The chart is a table with a bar in each row, so a screen reader finds the same figures.
 * @param {Api.Report} report
 */
export function resultOf(report) {
  const { currency, whole_income: whole } = report;
  const parts = partsOf(report);
  const largest = Math.max(...parts.map(([, amount]) => Math.abs(amount)));
  const rows = parts.map(([words, amount]) => {
    const bar = element('span', { className: amount < 0 ? 'is-negative' : '' });
    bar.style.width = `${(100 * Math.abs(amount)) / largest}%`;
    return element('tr', {}, element('th', { scope: 'row', textContent: words }),
      element('td', {}, bar), element('td', { textContent: moneyOf(amount, currency) }));
  });
  return element('section', { className: 'report-result' },
    element('h3', { textContent: texts.orders.wholeIncome }),
    element('p', { className: 'report-figure', textContent: formatMoneyBriefly(whole, currency) }),
    rows.length === 0 ? '' : element('table',
      { className: 'report-chart', ariaLabel: texts.report.parts }, element('tbody', {}, ...rows)));
}
