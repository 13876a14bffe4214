// The result of a sale: what it has raised, where that came from, and what the house keeps.

import { formatMoneyBriefly, formatWhole } from '../../../format/locale.js';
import { AMOUNT_DECIMALS } from '../../../limits.js';
import { element } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { moneyOf } from '../../common/bill/bill_tables.js';

/**
 * @typedef {object} Step a row of a calculation
 * @property {string} words
 * @property {number} amount
 * @property {string | HTMLElement} [note]
 * @property {boolean} [isSum] of the rows above it
 */

/**
 * Adds amounts without the errors of binary fractions.
 * @param {number[]} amounts
 */
export function sumOf(amounts) {
  const scale = 10 ** AMOUNT_DECIMALS;
  return amounts.reduce((sum, amount) => sum + Math.round(amount * scale), 0) / scale;
}

/**
 * The parts of what was raised, and the way from their sum to the house's income if that differs.
 * @param {Api.Report} report
 * @param {Api.Sale} sale
 * @param {string} name of the sum
 * @returns {Step[]}
 */
export function sourcesOf(report, sale, name) {
  const { raised, items = [] } = report;
  const income = { words: texts.report.keeps, amount: report.whole_income, isSum: true };
  const priced = items.filter(({ price }) => price !== undefined);
  const seats = priced.filter(({ admits }) => admits)
    .reduce((sum, item) => sum + item.count * (item.seats ?? 1), 0);
  const parts = [{
    words: texts.operators.lots, amount: raised.lots,
    note: texts.report.soldLots(
      { sold: formatWhole(raised.sold_lots), all: formatWhole(sale.lot_count) }),
  }, {
    words: texts.report.gifts, amount: raised.gifts,
    note: raised.givers > 0 ? texts.report.giverCount({ count: raised.givers }) : '',
  }, {
    words: priced.every(({ admits }) => admits) ? texts.report.tickets : texts.report.fixedPrices,
    amount: raised.tickets, note: seats > 0 ? texts.report.seats({ count: seats }) : '',
  }].filter(({ amount }, i) => amount !== 0 || (i === 0 && sale.lot_count > 0));
  const steps = stepsToIncome(report, raised);
  return [...parts, { words: name, amount: raised.total, isSum: true },
    ...steps, ...steps.length > 0 ? [income] : []];
}

/**
 * @param {Api.Report} report
 * @param {NonNullable<Api.Report['raised']>} raised
 * @returns {Step[]}
 */
function stepsToIncome({ premium, consignors, whole_income: income }, { total, unbilled }) {
  const steps = [
    { words: texts.checkout.premium, amount: premium },
    {
      words: texts.report.ofConsignors, note: consignors.tax === 0 ? '' : texts.report.beforeTax,
      amount: sumOf([-consignors.hammer, consignors.commission, consignors.charges]),
    },
    { words: texts.report.unbilled, note: texts.report.unbilledNote, amount: -unbilled },
  ];
  // What was raised is already less the discounts on its own lines, so only the others remain.
  const rest = sumOf([income, -total, ...steps.map(({ amount }) => -amount)]);
  return [...steps, { words: texts.report.otherDiscounts, amount: rest }]
    .filter(({ amount }) => amount !== 0);
}

/**
 * @param {string} title
 * @param {Step[]} steps
 * @param {string} currency
 */
export function calculation(title, steps, currency) {
  const rows = steps.map(({ words, note = '', amount, isSum }) => (
    element('tr', { className: isSum ? 'is-sum' : '' },
      element('th', { scope: 'row' }, words, ' ',
        note && element('small', { className: 'label' }, note)),
      element('td', {}, moneyOf(amount, currency)))));
  return element('section', { className: 'report-sums' }, element('h3', {}, title),
    element('table', { ariaLabel: title }, element('tbody', {}, ...rows)));
}

/**
 * The two large figures.
 * @param {Api.Report} report
 * @param {string} name of what was raised
 * @param {string | null} href of the checkout; null if the user cannot open it
 */
export function figuresOf({ raised, open_balances: balances, currency }, name, href) {
  /** @type {(label: string, amount: number, foot: HTMLElement | string) => HTMLElement} */
  const figure = (label, amount, foot) => element('section', { className: 'figure' },
    element('h3', {}, label),
    element('p', { className: 'figure-value' }, formatMoneyBriefly(amount, currency)), foot);
  const debts = balances.filter(({ as, balance }) => as === 'buyer' && balance > 0);
  const bills = texts.report.bills({ count: debts.length });
  return [
    raised === undefined ? '' : figure(name, raised.total, barOf(raised)),
    figure(texts.report.unpaid, sumOf(debts.map(({ balance }) => balance)),
      debts.length === 0 ? '' : element('p', { className: 'figure-detail' },
        href === null ? bills : element('a', { href, name: 'bills' }, bills))),
  ];
}

/** @param {NonNullable<Api.Report['raised']>} raised */
function barOf({ total, lots, gifts, tickets }) {
  if (total === 0) return '';
  return element('div', { className: 'figure-bar' }, ...[lots, gifts, tickets].map((part) => {
    const share = element('span');
    share.style.width = `${(100 * part) / total}%`;
    return share;
  }));
}
