// Shows and prints the gift receipts of an invoice, as the server has issued them.

import { confirm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { dataText } from '../../../parts/table.js';
import { texts } from '../../../texts/texts.js';
import { billTable, dayWords, lineWords, moneyOf } from './bill_tables.js';
import { letter, printPapers, textBlock } from './papers.js';

/**
 * The receipts that are in force. If all were withdrawn, returns the correction that says so.
 * @param {Invoice} invoice
 */
export function giftReceiptsOf({ gift_receipts: all = [] }) {
  const inForce = all.filter((one) => one.replaced_by === null && one.lines.length > 0);
  return inForce.length > 0 ? inForce : all.slice(-1);
}

/** @param {Api.GiftReceiptName} receipt */
export function receiptWords({ number }) {
  return number === null ? texts.items.receipt : `${texts.items.receipt} ${number}`;
}

/**
 * @param {Invoice} invoice
 * @param {Model} model
 */
export async function showGiftReceipts(invoice, model) {
  const receipts = giftReceiptsOf(invoice);
  const body = element('div', { className: 'gift-receipt', tabIndex: 0 },
    ...receipts.flatMap((receipt) => (
      [element('h3', { textContent: datedWords(receipt) }), ...contentOf(receipt)])));
  if (!await confirm({ title: texts.items.receipt, action: texts.operators.print, body })) return;
  await printPapers(receipts.map((receipt) => letter(model,
    { title: receiptWords(receipt), paper: invoice, receipt }, ...contentOf(receipt))));
}

/** @param {Api.GiftReceiptName} receipt */
function datedWords(receipt) {
  const name = receiptWords(receipt);
  return receipt.date === null ? name : texts.invoice.dated({ name, day: dayWords(receipt.date) });
}

/** @param {Api.GiftReceipt} receipt */
function contentOf(receipt) {
  const { lines, discount, gift, text, currency, replaces } = receipt;
  const relation = textBlock(replaces.length === 0 ? ''
    : `${texts.invoice.replaces}: ${replaces.map(datedWords).join('; ')}`);
  if (lines.length === 0) return [...relation, ...textBlock(texts.items.withdrawn)];
  const money = (/** @type {number} */ amount) => moneyOf(amount, currency);
  const rows = lines.map((line) => {
    const basis = line.value === null ? texts.items.noValue({ amount: money(line.amount) })
      : texts.items.lessValue({ amount: money(line.amount), value: money(line.value) });
    const notes = [line.date && dayWords(line.date), line.gift !== line.amount && basis];
    const note = element('small', {}, ` ${notes.filter(Boolean).join(', ')}`);
    return [[dataText(lineWords(line)), note],
      money(line.gift)];
  });
  return [
    ...relation,
    element('p', {}, texts.items.receiptSum({ amount: money(receipt.amount), gift: money(gift) })),
    billTable(texts.items.receipt, [texts.invoice.item, texts.invoice.gift], rows, [
      ...(discount === 0 ? [] : [[texts.invoice.discount, money(-discount)]]),
      [texts.invoice.total, money(gift)],
    ]),
    ...textBlock(receipt.goods_or_services ? texts.items.withGoods : texts.items.withoutGoods),
    ...textBlock(text),
  ];
}
