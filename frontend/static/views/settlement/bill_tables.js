// The tables of invoices and statements, on the screen and on paper.

import { formatDay, formatMoney, formatPercent } from '../../format/locale.js';
import { AMOUNT_DECIMALS } from '../../limits.js';
import { element } from '../../parts/element.js';
import { tierWords } from '../../parts/fee_words.js';
import { dataText } from '../../parts/table.js';
import { texts } from '../../texts/texts.js';

/** @typedef {string | Node | (string | Node)[]} Cell */

/** @type {Record<Api.PaymentMethod, string>} */
export const METHODS = {
  cash: texts.invoice.cash, card: texts.invoice.card, transfer: texts.invoice.transfer,
  cheque: texts.invoice.cheque, other: texts.invoice.other,
};

/** @type {Record<Api.NewInvoiceLine['kind'], string>} */
export const FREE_LINES = {
  donation: texts.invoice.donation, shipping: texts.invoice.shipping, charge: texts.invoice.charge,
  discount: texts.invoice.discount,
};

/**
 * Words in the first column and numbers in the others. Unlike a Table it keeps its columns on
 * phones and on paper.
 * @param {string} label
 * @param {string[]} heads
 * @param {Cell[][]} rows
 * @param {Cell[][]} sums below the rows; the last one is the result
 * @returns {HTMLElement}
 */
export function billTable(label, heads, rows, sums = []) {
  const rowOf = (/** @type {Cell[]} */ [name, ...numbers]) => element('tr', {},
    element('th', { scope: 'row', colSpan: heads.length - numbers.length }, ...[name].flat()),
    ...numbers.map((content) => element('td', {}, ...[content].flat())));
  const table = element('table', { className: 'bill' },
    element('thead', {}, element('tr', {},
      ...heads.map((textContent) => element('th', { scope: 'col', textContent })))),
    element('tbody', {}, ...rows.map(rowOf)),
    // A tfoot would be repeated on each printed page.
    element('tbody', { className: 'bill-sums' }, ...sums.map(rowOf)));
  table.setAttribute('aria-label', label);
  return table;
}

/** @param {Partial<Api.InvoiceLine>} line or a consignor's lot */
export function lineWords({ kind = 'hammer', lot_number: number = '', name }) {
  if (kind === 'premium') return texts.invoice.premiumOf(number);
  return kind === 'hammer' ? `${number}. ${name}` : FREE_LINES[kind];
}

/** @param {Api.InvoiceDocument} document */
export function documentWords({ kind, number }) {
  return (kind === 'credit_note' ? texts.invoice.creditNote : texts.invoice.invoice)(number);
}

/**
 * In the time zone of the sale, so that a document has the same date on every device.
 * @param {number} time
 * @param {{sale_id: string}} paper
 * @param {Model} model
 */
export function dayOf(time, paper, { sales, house }) {
  return formatDay(time,
    sales.find(paper.sale_id)?.time_zone ?? house.profile.time_zone ?? undefined);
}

/**
 * @param {Invoice | Api.InvoiceDocument} charges
 * @param {string} currency
 * @param {(line: Api.InvoiceLine) => (string | Node)[]} more shown with a line
 */
export function chargesTable({ lines, taxes, total }, currency, more = () => []) {
  const money = (/** @type {number} */ amount) => moneyOf(amount, currency);
  const hasTax = lines.some((line) => line.tax_percent > 0);
  /** @type {<T>(...cells: T[]) => T[]} */
  const ifTax = (...cells) => (hasTax ? cells : []);
  return billTable(texts.settlement.lots,
    [texts.invoice.item, ...ifTax(texts.invoice.rate), texts.invoice.amount],
    lines.map((line) => [
      [dataText(lineWords(line)), ...more(line)], ...ifTax(formatPercent(line.tax_percent)),
      money(line.amount),
    ]), [
      ...ifTax(...taxes.map(({ percent, net, tax }) => (
        [texts.invoice.taxOn(formatPercent(percent), money(net)), money(tax)]))),
      [texts.invoice.total, money(total)],
    ]);
}

/**
 * The lots of a consignor, and what remains of their prices.
 * @param {Statement} statement
 */
export function proceedsTable(statement) {
  const { currency, lots, hammer, commission, tax, total, lot_fee: lotFee } = statement;
  const money = (/** @type {number} */ amount) => moneyOf(amount, currency);
  /** @type {<T>(cell: T) => T[]} */
  const ifCommission = (cell) => (commission === 0 ? [] : [cell]);
  const rates = [
    tierWords(statement.commission_tiers, currency), lotFee && texts.invoice.lotFee(money(lotFee)),
  ].filter(Boolean).join(' + ');
  const taxWords = texts.invoice.taxOn(formatPercent(statement.tax_percent), money(commission));
  return billTable(texts.settlement.lots,
    [texts.settlement.lot, ...ifCommission(texts.invoice.commission), texts.invoice.hammer],
    lots.map((lot) => (lot.sold
      ? [dataText(lineWords(lot)), ...ifCommission(money(lot.commission)), money(lot.hammer)]
      : [dataText(lineWords(lot)), texts.lot.unsold])), [
      ...ifCommission([texts.invoice.hammerSum, money(hammer)]),
      ...ifCommission([texts.invoice.commissionAt(rates), money(-commission)]),
      ...(tax === 0 ? [] : [[taxWords, money(-tax)]]),
      [texts.invoice.total, money(total)],
    ]);
}

/**
 * From the total of an invoice or a statement to its balance.
 * @param {Paper} paper
 * @param {Model} model
 */
export function paymentsTable(paper, model) {
  const { currency, documents = [], payments, payouts } = paper;
  const money = (/** @type {number} */ amount) => moneyOf(amount, currency);
  const [forward, back] = payouts === undefined ? [texts.invoice.payment, texts.invoice.refund]
    : [texts.invoice.payout, texts.invoice.payment];
  const parts = documents.length > 1 || paper.needs_issue ? documents : [];
  const rest = parts.reduce((left, { total }) => left - total, paper.total);
  const hasRest = parts.length > 0 && Math.abs(rest) * 10 ** AMOUNT_DECIMALS > 0.5;
  return billTable(texts.invoice.payments, [texts.invoice.payments, texts.invoice.amount], [
    ...parts.map((document) => [documentWords(document), money(document.total)]),
    ...(paper.needs_issue && hasRest ? [[texts.invoice.notIssued, money(rest)]] : []),
    [texts.invoice.saleTotal, money(paper.total)],
    ...(payouts ?? payments).map(({ amount, method, time }) => [
      (amount > 0 ? forward : back)(dayOf(time, paper, model), METHODS[method]), money(-amount),
    ]),
  ], [[texts.invoice.balance, money(paper.balance)]]);
}

/**
 * @param {number} amount
 * @param {string} currency
 * @returns {string}
 */
export function moneyOf(amount, currency) {
  return formatMoney(amount, currency);
}

/**
 * "Ann #42"
 * @param {Pick<Party, 'name' | 'bidder'>} party
 * @returns {string}
 */
export function partyWords({ name, bidder }) {
  return name ? `${name} ${bidder}` : bidder;
}
