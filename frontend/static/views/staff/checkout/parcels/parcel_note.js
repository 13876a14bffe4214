// The note about delivery on a bill at the desk, with the two steps of a parcel: its postage, and
// the mark that it is sent.

import { changePaper } from '../../../../connection/staff_requests.js';
import { formatForField } from '../../../../format/amounts.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { confirm } from '../../../../parts/confirmation.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { PercentField } from '../../../../parts/percent_field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { readText } from '../bill/line_dialogs.js';
import { lineWords, moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { choiceButtons, sentWords } from '../../../common/bill/delivery.js';
import { textBlock } from '../../../common/bill/papers.js';

/** @typedef {import('../bill/party_panel.js').State<Invoice>} State */

/**
 * Empty if the buyer has no parcel, and no lot that could go into one.
 * @param {import('../bill/party_panel.js').PartyPanel<Invoice>} panel
 * @param {Invoice} invoice
 * @param {Api.Invoice[]} ofSale all invoices of the sale
 */
export function parcelNote(panel, invoice, ofSale) {
  const { delivery, currency } = invoice;
  if (!delivery || (delivery.state === 'done' && delivery.parcels.length === 0)) return [];
  const { state, postage, address, parcels } = delivery;
  const goesTo = `${texts.parcels.goesTo}\n${address ?? texts.parcels.noAddress}`;
  const words = {
    unchosen: texts.parcels.needsChoice, collect: texts.parcels.collects, done: '',
    needs_postage: `${texts.parcels.needsPostage} ${goesTo}`, to_send: goesTo,
  }[state];
  const postageButton = (/** @type {string} */ label) => (
    panel.dialogButton(label, 'postage', (read) => askForPostage(read, ofSale)));
  const buttons = delivery.lots.length === 0 ? []
    : choiceButtons(invoice, false, (ask) => panel.act(ask), 'link-button');
  if (state === 'needs_postage') buttons.unshift(postageButton(postageWords(delivery)));
  if (state === 'to_send') {
    buttons.unshift(panel.dialogButton(texts.parcels.send, 'send', askToSend),
      postageButton(`${texts.parcels.postage}: ${moneyOf(postage ?? 0, currency)}`));
  }
  return [element('div', { className: 'parcel-note' },
    ...[...parcels.map(sentWords), words, movedWords(invoice)].flatMap(textBlock),
    element('div', { className: 'bill-actions' }, ...buttons))];
}

/**
 * The chip in the list of bills, if the parcel needs the desk's attention.
 * @param {Api.InvoiceDelivery | undefined} delivery
 * @returns {[string, string] | undefined} its words and class
 */
export function parcelChip(delivery) {
  if (delivery?.state === 'needs_postage') return [postageWords(delivery), 'chip'];
  return delivery?.address_changed ? [texts.parcels.newAddress, 'chip'] : undefined;
}

/** @param {Api.InvoiceDelivery} delivery */
function postageWords({ postage }) {
  return postage === null ? texts.parcels.setPostage : texts.parcels.checkPostage;
}

/** @param {Api.Invoice} invoice */
function parcelOf(invoice) {
  const { address, lots = [] } = invoice.delivery ?? {};
  return [
    ...textBlock(`${partyWords(invoice)}\n${address ?? texts.parcels.noAddress}`),
    ...textBlock(movedWords(invoice)),
    ...textBlock(lots.map(lineWords).join('\n') || texts.parcels.noLots),
  ];
}

/**
 * Proposes the tax on another postage of the sale. A bill without any tax has no field for it.
 * @param {State} state
 * @param {Api.Invoice[]} ofSale
 */
function askForPostage({ paper: invoice, path, tag }, ofSale) {
  const { currency, delivery } = invoice;
  const postage = delivery?.postage ?? null;
  const amount = new AmountField(texts.parcels.postage,
    { name: 'amount', value: postage === null ? '' : formatForField(postage, currency) },
    texts.parcels.postageHint);
  const proposed = [invoice, ...ofSale].map((one) => one.delivery?.tax_percent).find(Boolean)
    ?? (invoice.tax === 0 ? null : 0);
  const rate = new PercentField(texts.checkout.lineRate, 'tax_percent');
  rate.show(proposed ?? 0);
  const isCheck = postage !== null && delivery?.state === 'needs_postage';
  const line = invoice.lines.find((one) => one.kind === 'shipping' && one.amount === postage);
  const isReduced = line && invoice.lines.some(({ reduces }) => reduces?.line === line.id);
  return askAndSend({
    title: isCheck ? texts.parcels.checkPostage : texts.parcels.setPostage,
    action: texts.account.save,
    content: [...parcelOf(invoice),
      ...isCheck ? [texts.parcels.whyCheck({ amount: moneyOf(postage, currency) })] : [],
      ...isReduced ? [texts.parcels.replacesDiscount] : [],
      amount.root, ...proposed === null ? [] : [rate.root]],
    read: () => {
      const [given, percent] = [amount.read({ currency, zero: true }), rate.read()];
      return given === undefined || percent === undefined ? null
        : { amount: given, tax_percent: percent ?? undefined };
    },
    send: async (fields, onRetry) => (await isMeant(invoice, fields.amount)
      ? changePaper('PUT', `${path}/delivery/postage`, fields, onRetry, tag) : null),
  });
}

/**
 * Asks about a new postage above the price of the parcel's lots, which may lack its decimal point.
 * @param {Invoice} invoice
 * @param {number} amount
 */
function isMeant({ currency, delivery, lines }, amount) {
  const ids = delivery?.lots.map((lot) => lot.auction_id) ?? [];
  const price = lines
    .filter(({ kind, auction_id: id }) => kind === 'hammer' && ids.includes(id ?? ''))
    .reduce((sum, line) => sum + line.amount, 0);
  return ids.length === 0 || amount <= price || amount === delivery?.postage || confirm({
    title: texts.parcels.surePostage({ amount: moneyOf(amount, currency) }),
    body: texts.parcels.aboveLots({ price: moneyOf(price, currency) }), action: texts.account.save,
  });
}

/** @param {State} state */
function askToSend({ paper: invoice, path, tag }) {
  const isUnpaid = invoice.balance > 0;
  const unpaid = texts.parcels.unpaid({ amount: moneyOf(invoice.balance, invoice.currency) });
  const hasMoved = invoice.delivery?.address_changed === true;
  const lacksAddress = !invoice.delivery?.address;
  const addressed = hasMoved ? texts.parcels.sendMoved : texts.parcels.send;
  const usual = lacksAddress ? texts.parcels.sendUnaddressed : addressed;
  const field = new Field(texts.parcels.tracking, textInput('tracking'),
    texts.parcels.trackingHint);
  return askAndSend({
    title: texts.parcels.send, danger: isUnpaid || hasMoved || lacksAddress,
    action: isUnpaid ? texts.parcels.sendUnpaid : usual,
    content: [...parcelOf(invoice), ...isUnpaid ? [unpaid] : [], field.root],
    read: () => readText(field),
    send: (text, onRetry) => (
      changePaper('POST', `${path}/delivery/parcels`, { tracking: text || null }, onRetry, tag)),
  });
}

/**
 * Empty unless the buyer's address has changed since the postage was set.
 * @param {Api.Invoice} invoice
 */
function movedWords({ delivery }) {
  return delivery?.address_changed ? `${texts.parcels.moved}\n${delivery.postage_address}` : '';
}
