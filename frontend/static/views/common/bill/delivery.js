// The choice between collection and delivery, for the buyer and the desk, and what the buyer's bill
// says about her parcels.

import { paperPath, write } from '../../../connection/writes.js';
import { formatDay } from '../../../format/locale.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { texts } from '../../../texts/texts.js';
import { askForAddress } from './address_dialog.js';
import { lineWords } from './bill_tables.js';
import { textBlock } from './papers.js';

/**
 * The postage may still be added, so the buyer is not asked to pay.
 * @param {Api.Invoice} invoice
 */
export function isIncomplete({ delivery }) {
  return delivery?.state === 'unchosen' || delivery?.state === 'needs_postage';
}

/**
 * The buyer's parcels, and the state of the next one with the buttons that change it.
 * @param {Api.Invoice} invoice
 * @param {() => void} onChange
 */
export function ownDelivery(invoice, onChange) {
  const { delivery } = invoice;
  if (delivery === undefined) return [];
  const { state, lots, name, address, parcels } = delivery;
  const words = state === 'unchosen' ? texts.delivery.question
    : state === 'collect' ? texts.delivery.collects
      : [texts.delivery.goesTo, name, address].filter(Boolean).join('\n');
  const buttons = choiceButtons(invoice, true, (ask) => ask().then(onChange),
    state === 'unchosen' ? 'button button-primary' : 'link-button');
  const waits = invoice.balance > 0 ? texts.delivery.waits : texts.delivery.mayChange;
  return [
    ...parcels.flatMap((parcel) => textBlock(
      [sentWords(parcel), ...parcel.lots.map(lineWords)].join('\n'))),
    ...lots.length === 0 ? [] : [element('div', { className: 'own-delivery' },
      ...textBlock(words), element('div', { className: 'bill-actions' }, ...buttons))],
    ...textBlock(state === 'needs_postage' ? waits : ''),
  ];
}

/**
 * The words for a line whose lot is collected or sent.
 * @param {Api.Invoice} invoice
 * @param {Api.InvoiceLine} line
 */
export function handedOverWords({ delivery }, { auction_id: id, collected_at: time }) {
  const parcel = delivery?.parcels.find(({ sent_at: sent, lots }) => (
    sent === time && lots.some((lot) => lot.auction_id === id)));
  return parcel ? sentWords({ ...parcel, tracking: null }) : texts.settlement.collected;
}

/** @param {Api.InvoiceDelivery['parcels'][number]} parcel */
export function sentWords({ sent_at: time, tracking, sent_to: address }) {
  const day = formatDay(time, undefined);
  return [texts.delivery.sent({ day }), tracking, address?.replaceAll('\n', ', ')]
    .filter(Boolean).join(' · ');
}

/**
 * A button for each choice that the buyer has not made, and one that changes a parcel's address.
 * @param {Api.Invoice} invoice with a delivery
 * @param {boolean} isOwn
 * @param {(ask: () => Promise<unknown>) => unknown} run opens the dialog, and shows its result
 * @param {string} className
 */
export function choiceButtons(invoice, isOwn, run, className) {
  const method = invoice.delivery?.method;
  /** @type {(words: string, name: string, ask: () => Promise<unknown>) => HTMLElement} */
  const choice = (words, name, ask) => Object.assign(
    button(words, () => run(ask), className),
    { name: `${name}-${invoice.sale_id}-${invoice.bidder}` });
  const words = method === 'deliver' ? texts.delivery.changeAddress : texts.delivery.deliver;
  return [
    ...method === 'deliver' && invoice.account === null ? []
      : [choice(words, 'deliver', () => askToDeliver(invoice, isOwn))],
    ...method === 'collect' ? []
      : [choice(texts.delivery.collect, 'collect', () => askToCollect(invoice))],
  ];
}

/**
 * @param {Api.Invoice} invoice
 * @param {Api.DeliveryChoice['method']} method
 * @param {OnRetry} onRetry
 */
function choose({ sale_id: saleId, bidder }, method, onRetry) {
  return write('PUT', `${paperPath(saleId, 'invoices', bidder)}/delivery`, { method }, onRetry);
}

/** @param {Api.Invoice} invoice */
function askToCollect(invoice) {
  return askAndSend({
    title: texts.delivery.collect, action: texts.account.save,
    content: [...invoice.delivery?.lots.map(lineWords) ?? [], texts.delivery.noPostage],
    send: (_, onRetry) => choose(invoice, 'collect', onRetry),
  });
}

/**
 * A buyer without an account cannot store an address.
 * @param {Api.Invoice} invoice
 * @param {boolean} isOwn
 */
function askToDeliver(invoice, isOwn) {
  const deliver = (/** @type {OnRetry} */ onRetry) => choose(invoice, 'deliver', onRetry);
  if (invoice.account !== null) return askForAddress(invoice, isOwn, deliver);
  return askAndSend({
    title: texts.delivery.deliver, action: texts.account.save,
    content: [invoice.delivery?.name ?? invoice.bidder, texts.delivery.addsPostage],
    send: (_, onRetry) => deliver(onRetry),
  });
}
