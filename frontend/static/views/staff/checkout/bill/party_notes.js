// The facts that the desk must know before it settles a buyer or a consignor.

import { formatWhole } from '../../../../format/locale.js';
import { LOTS_IN_QUESTION } from '../../../../limits.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { partyHash } from '../../frame/page_sale.js';
import { lineWords, moneyOf } from '../../../common/bill/bill_tables.js';
import { caseWords } from './card_cases.js';

/** @param {Invoice} invoice */
export function buyerNotes(invoice) {
  const { leading_lots: leading = [], consigned_open_lots: open, currency } = invoice;
  const led = leading.map((lot) => `${lineWords(lot)} (${moneyOf(lot.price, currency)})`);
  // Unless every card case has ended well, all of them are listed, since a later refund may have
  // replaced a failed one.
  const { card_cases: cases = [] } = invoice;
  const isClear = cases.every(({ status }) => status === 'succeeded' || status === 'won');
  const asConsignor = [
    balanceWords(-(invoice.consignor_balance ?? 0), currency),
    open ? texts.checkout.consignedOpen({ count: formatWhole(open) }) : '',
  ].filter(Boolean).join(' · ');
  return [
    invoice.card_page_open && invoice.balance > 0 ? texts.paying.pageOpen : '',
    invoice.payments.some((one) => one.test && !one.undone) ? texts.paying.hasTestPayments : '',
    ...(isClear ? [] : cases.map((one) => caseWords(one, currency))),
    invoice.waiting_gift === undefined ? ''
      : texts.work.receiptWaits({ amount: moneyOf(invoice.waiting_gift, currency) }),
    listWords(texts.checkout.stillLeads, led),
    asConsignor
      && linkTo('consignors', invoice, texts.checkout.asConsignor({ state: asConsignor })),
  ].filter(Boolean);
}

/** @param {Statement} statement */
export function consignorNotes(statement) {
  const asBuyer = balanceWords(statement.buyer_balance ?? 0, statement.currency);
  return [
    ...payoutDoubts(statement),
    asBuyer && linkTo('checkout', statement, texts.checkout.asBuyer({ state: asBuyer })),
  ].filter(Boolean);
}

/** @param {Statement} statement */
export function payoutDoubts({ lots, open_lots: open }) {
  return [
    listWords(texts.checkout.openLots, open.map(lineWords)),
    listWords(texts.checkout.unpaidLots, lots.filter(({ unpaid }) => unpaid).map(lineWords)),
    listWords(texts.paying.disputedLots, lots.filter(({ disputed }) => disputed).map(lineWords)),
    listWords(texts.checkout.refundedLots, lots.filter(({ refunded }) => refunded).map(lineWords)),
  ].filter(Boolean);
}

/**
 * Empty for a balance of 0.
 * @param {number} debt of the party to the house
 * @param {string} currency
 */
export function balanceWords(debt, currency) {
  const words = debt > 0 ? texts.checkout.owes : texts.checkout.gets;
  return debt === 0 ? '' : words({ amount: moneyOf(Math.abs(debt), currency) });
}

/**
 * Empty without lots.
 * @param {(values: {lots: string}) => string} sentence
 * @param {string[]} lots
 */
function listWords(sentence, lots) {
  if (lots.length === 0) return '';
  const first = sentence({ lots: lots.slice(0, LOTS_IN_QUESTION).join(', ') });
  const more = lots.length - LOTS_IN_QUESTION;
  return more > 0 ? `${first} ${texts.desk.moreLots({ count: formatWhole(more) })}` : first;
}

/**
 * @param {string} page
 * @param {Party} party
 * @param {string} textContent
 */
function linkTo(page, { sale_id: sale, bidder }, textContent) {
  return element('a', { className: 'lone-link', href: partyHash(sale, bidder, page), textContent });
}
