// The bill of one winner, on the screen and on paper: the lots, the sum, and how to pay and collect
// them.

import { formatMoney, formatTime } from '../../../format/locale.js';
import { element } from '../../../parts/element.js';
import { dueWords } from '../../../parts/fee_words.js';
import { Table, dataText } from '../../../parts/table.js';
import { lotNumberOf } from '../../../state/auction.js';
import { amountDue } from '../../../state/fees.js';
import { hasDebt, isCollected, isPaid, sumsOf } from '../../../state/settlement.js';
import { texts } from '../../../texts/texts.js';

// model: store and house.
export function statement(lots, { store, house }) {
  const table = new Table(texts.settlement.lots, [
    { name: texts.settlement.lot, isHeader: true },
    { name: texts.settlement.state }, { name: texts.settlement.price, isNumber: true },
  ]);
  table.show(lots.map((lot) => table.row(lot.auction_id, [
    dataText(titleOf(lot, store)), isPrivate(lot) ? '' : stateOf(lot),
    dueWords(lot, lot.price),
  ])));
  const owed = lots.filter(hasDebt);
  const differs = owed.some((lot) => lot.owed !== undefined
    && (isPaid(lot) || lot.owed !== amountDue(lot, lot.price)));
  const { payment, opening_hours: hours } = house.profile;
  return element('div', { className: 'statement' }, table.root,
    element('p', { className: 'statement-sum', textContent: owedWords(lots) }),
    ...[differs ? texts.invoice.seeInvoice : '', payment, hours].filter((text) => text !== '')
      .map((textContent) => element('p', { className: 'house-text data', textContent })));
}

export function owedWords(lots) {
  if (lots.some(isPrivate)) return texts.invoice.atDesk;
  const owed = lots.filter(hasDebt);
  return owed.length === 0 ? texts.settlement.allPaid
    : texts.settlement.toPay({ amount: sumWords(owed) });
}

export function sumWords(lots) {
  return sumsOf(lots).map(({ amount, currency }) => formatMoney(amount, currency)).join(' + ');
}

// With the number in the catalogue.
export function titleOf({ auction_id: id, name, lot_number: inSale = '' }, store) {
  const number = inSale || lotNumberOf(store.auction(id) ?? {});
  return number === '' ? name : `${number}. ${name}`;
}

// Without an account, nobody can see the fees and payments for a lot of a sale.
function isPrivate(lot) {
  return lot.sale_id !== undefined && lot.owed === undefined;
}

function stateOf(lot) {
  if (isCollected(lot)) return texts.settlement.collected;
  return isPaid(lot) ? texts.settlement.paidAt({ time: formatTime(lot.settlement.paid_at) })
    : texts.settlement.open;
}
