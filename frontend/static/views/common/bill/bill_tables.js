// The tables of invoices and statements, on the screen and on paper.

import { formatDay, formatMoney, formatPercent } from '../../../format/locale.js';
import { AMOUNT_DECIMALS } from '../../../limits.js';
import { element } from '../../../parts/element.js';
import { tierWords } from '../../../parts/fee_words.js';
import { dataText } from '../../../parts/table.js';
import { labelOf } from '../../../state/people.js';
import { texts } from '../../../texts/texts.js';

/** @typedef {string | Node | (string | Node)[]} Cell */
/** @typedef {Partial<Statement['lots'][number]>} ConsignedLot an open one has no `sold` */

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
export function lineWords({ kind = 'hammer', lot_number: number = '', name, text, reduces }) {
  if (reduces?.premium) return `${texts.invoice.premiumDiscount}: ${text}`;
  if (kind === 'premium') return texts.invoice.premiumOf({ lot: number });
  if (kind === 'hammer' || kind === 'commission') return `${number}. ${name}`;
  const words = { ...FREE_LINES, item: texts.invoice.order, gift: texts.invoice.gift }[kind];
  return text ? `${words}: ${text}` : words;
}

/**
 * To be appended to a line's description: the unit price of an order of several units, and the sum
 * that a price with tax has given, since the line's own amount is net.
 * @param {Api.InvoiceLine} line
 * @param {string} currency
 */
export function priceWords(line, currency) {
  const { quantity = 1, unit_price: price = 0, amount_with_tax: gross } = line;
  return [
    quantity > 1 && texts.invoice.each({ price: moneyOf(price, currency) }),
    gross && `(${texts.invoice.gross({ amount: moneyOf(gross, currency) })})`,
  ].filter(Boolean).map((words) => ` ${words}`).join('');
}

/** @param {Pick<Api.DocumentName, 'kind' | 'number'>} document */
export function documentWords({ kind, number }) {
  if (kind === 'statement') return `${texts.invoice.statement} ${number}`;
  return (kind === 'credit_note' ? texts.invoice.creditNote : texts.invoice.invoice)({ number });
}

/**
 * In the time zone of the sale, so that a payment has the same date on every device.
 * @param {number} time
 * @param {{sale_id: string}} paper
 * @param {Model} model
 */
export function dayOf(time, paper, { sales, house }) {
  return formatDay(time,
    sales.find(paper.sale_id)?.time_zone ?? house.profile.time_zone ?? undefined);
}

/** @param {string} day like "2026-12-28" */
export function dayWords(day) {
  return formatDay(Date.parse(day) / 1000, 'UTC');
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
      [dataText(lineWords(line) + priceWords(line, currency)), ...more(line)],
      ...ifTax(formatPercent(line.tax_percent)), money(line.amount),
    ]), [
      ...ifTax(...taxes.map(({ percent, net, tax }) => (
        [texts.invoice.taxOn({ rate: formatPercent(percent), net: money(net) }), money(tax)]))),
      [texts.invoice.total, money(total)],
    ]);
}

/**
 * The lots of a consignor, and what remains of their prices.
 * @param {Statement} statement
 * @param {(line: Api.InvoiceLine) => (string | Node)[]} more shown with a charge
 */
export function proceedsTable(statement, more = () => []) {
  const { currency, lots, open_lots: open, lot_fee: lotFee } = statement;
  const rates = [
    tierWords(statement.commission_tiers, currency),
    lotFee && texts.invoice.lotFee({ amount: moneyOf(lotFee, currency) }),
  ].filter(Boolean).join(' + ');
  return consignorTable(statement, currency, [...lots, ...open],
    texts.invoice.commissionAt({ rates }), more);
}

/**
 * @param {Api.StatementDocument} issued
 * @param {string} currency
 */
export function issuedProceedsTable(issued, currency) {
  /** @type {Map<string | undefined, With<ConsignedLot, 'hammer' | 'commission'>>} */
  const lots = new Map();
  for (const line of issued.lines) {
    if (line.kind !== 'hammer' && line.kind !== 'commission') continue;
    const lot = lots.get(line.auction_id) ?? { ...line, sold: true, hammer: 0, commission: 0 };
    lot[line.kind] += line.amount;
    lots.set(line.auction_id, lot);
  }
  return consignorTable(issued, currency, [...lots.values()], texts.invoice.commission, () => []);
}

/**
 * Why a lot has brought no money so far; '' if it has.
 * @param {ConsignedLot} lot
 */
export function pendingWords({ sold, unpaid }) {
  if (sold === undefined) return texts.invoice.stillOpen;
  if (!sold) return texts.lot.unsold;
  return unpaid ? texts.invoice.unpaid : '';
}

/**
 * @param {Statement | Api.StatementDocument} sums
 * @param {string} currency
 * @param {ConsignedLot[]} lots
 * @param {string} commissionWords
 * @param {(line: Api.InvoiceLine) => (string | Node)[]} more
 */
function consignorTable(sums, currency, lots, commissionWords, more) {
  const money = (amount = 0) => moneyOf(amount || 0, currency);
  const hasCommission = lots.some((lot) => lot.commission);
  /** @type {<T>(cell: T) => T[]} */
  const ifCommission = (cell) => (hasCommission ? [cell] : []);
  const taxes = sums.taxes.some(({ percent }) => percent > 0) ? sums.taxes : [];
  const rowOf = (/** @type {ConsignedLot} */ lot) => {
    const title = dataText(lineWords(lot));
    if (!lot.sold) return [title, pendingWords(lot)];
    const note = lot.unpaid ? ` (${pendingWords(lot)})` : '';
    return [[title, note], ...ifCommission(money(lot.commission)), money(lot.hammer)];
  };
  return billTable(texts.settlement.lots,
    [texts.settlement.lot, ...ifCommission(texts.invoice.commission), texts.invoice.hammer],
    lots.map(rowOf), [
      ...ifCommission([texts.invoice.hammerSum, money(sums.hammer)]),
      ...ifCommission([commissionWords, money(-sums.commission)]),
      ...sums.lines.filter(({ kind }) => kind === 'charge').map((line) => (
        [[dataText(lineWords(line)), ...more(line)], money(-line.amount)])),
      ...taxes.map(({ percent, net, tax }) => (
        [texts.invoice.taxOn({ rate: formatPercent(percent), net: money(net) }), money(-tax)])),
      [texts.invoice.total, money(sums.total)],
    ]);
}

/**
 * The words and the amount of each payment.
 * @param {Paper} paper
 * @param {Model} model
 */
export function paymentRows(paper, model) {
  const { currency, payments, payouts } = paper;
  const [forward, back] = payouts === undefined ? [texts.invoice.payment, texts.invoice.refund]
    : [texts.invoice.payout, texts.invoice.payment];
  const wordsFor = (/** @type {Api.Payment} */ { amount, advance, undo }) => {
    if (undo) return texts.invoice.undo;
    if (advance) return texts.invoice.advance;
    return amount > 0 ? forward : back;
  };
  return (payouts ?? payments).map((payment) => [
    wordsFor(payment)({
      day: payment.received_on ? dayWords(payment.received_on) : dayOf(payment.time, paper, model),
      method: payment.test ? texts.paying.test({ method: METHODS[payment.method] })
        : METHODS[payment.method],
    }),
    moneyOf(-payment.amount, currency),
  ]);
}

/**
 * From the total of an invoice or a statement to its balance.
 * @param {Paper} paper
 * @param {Model} model
 */
export function paymentsTable(paper, model) {
  const { currency, documents = [] } = paper;
  const money = (/** @type {number} */ amount) => moneyOf(amount, currency);
  /** @type {(Api.InvoiceDocument | Api.StatementDocument)[]} */
  const parts = documents.length > 1 || paper.needs_issue ? documents : [];
  const rest = parts.reduce((left, { total }) => left - total, paper.total);
  const hasRest = parts.length > 0 && Math.abs(rest) * 10 ** AMOUNT_DECIMALS > 0.5;
  return billTable(texts.invoice.payments, [texts.invoice.payments, texts.invoice.amount], [
    ...parts.map((document) => [documentWords(document), money(document.total)]),
    ...(paper.needs_issue && hasRest ? [[texts.invoice.notIssued, money(rest)]] : []),
    [texts.invoice.saleTotal, money(paper.total)],
    ...paymentRows(paper, model),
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

/** @param {Pick<Party, 'account' | 'name' | 'bidder' | 'paddle' | 'merged_into'>} party */
export function partyWords({ account, name, bidder, paddle, merged_into: holder }) {
  const label = account === null ? bidder : labelOf({ number: account, name, paddle }, Infinity);
  return holder === undefined ? label
    : `${label} · ${texts.account.mergedInto({ number: holder })}`;
}
