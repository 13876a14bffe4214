// The desk's two steps with a parcel: its postage, and the mark that it is sent.

import { changePaper } from '../../connection/staff_requests.js';
import { formatForField } from '../../format/amounts.js';
import { AmountField } from '../../parts/amount_field.js';
import { textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { PercentField } from '../../parts/percent_field.js';
import { texts } from '../../texts/staff_texts.js';
import { readText } from '../bill/line_dialogs.js';
import { lineWords, moneyOf, partyWords } from '../settlement/bill_tables.js';
import { textBlock } from '../settlement/papers.js';

/**
 * An invoice as it was just read. A change is refused if the invoice has changed since.
 * @typedef {{invoice: Api.Invoice, path: string, tag: string | null}} ReadInvoice
 */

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
 * @param {ReadInvoice} read
 * @param {number | null} usualRate the tax to propose; null if the bill has no tax
 */
export function askForPostage({ invoice, path, tag }, usualRate) {
  const { currency, delivery } = invoice;
  const postage = delivery?.postage ?? null;
  const amount = new AmountField(texts.parcels.postage,
    { name: 'amount', value: postage === null ? '' : formatForField(postage, currency) },
    texts.parcels.postageHint);
  const proposed = delivery?.tax_percent || usualRate;
  const rate = new PercentField(texts.checkout.lineRate, 'tax_percent');
  rate.show(proposed ?? 0);
  const isCheck = postage !== null && delivery?.state === 'needs_postage';
  return askAndSend({
    title: isCheck ? texts.parcels.checkPostage : texts.parcels.setPostage,
    action: texts.account.save,
    content: [...parcelOf(invoice),
      ...isCheck ? [texts.parcels.whyCheck({ amount: moneyOf(postage, currency) })] : [],
      amount.root, ...proposed === null ? [] : [rate.root]],
    read: () => {
      const [given, percent] = [amount.read({ currency, zero: true }), rate.read()];
      return given === undefined || percent === undefined ? null
        : { amount: given, tax_percent: percent ?? undefined };
    },
    send: (fields, onRetry) => changePaper('PUT', `${path}/delivery/postage`, fields, onRetry, tag),
  });
}

/** @param {ReadInvoice} read */
export function askToSend({ invoice, path, tag }) {
  const isUnpaid = invoice.balance > 0;
  const hasMoved = invoice.delivery?.address_changed === true;
  const lacksAddress = !invoice.delivery?.address;
  const addressed = hasMoved ? texts.parcels.sendMoved : texts.parcels.send;
  const usual = lacksAddress ? texts.parcels.sendUnaddressed : addressed;
  const field = new Field(texts.parcels.tracking, textInput('tracking'),
    texts.parcels.trackingHint);
  return askAndSend({
    title: texts.parcels.send, danger: isUnpaid || hasMoved || lacksAddress,
    action: isUnpaid ? texts.parcels.sendUnpaid : usual,
    content: [...parcelOf(invoice), ...isUnpaid ? [unpaidWords(invoice)] : [], field.root],
    read: () => readText(field),
    send: (text, onRetry) => (
      changePaper('POST', `${path}/delivery/parcels`, { tracking: text || null }, onRetry, tag)),
  });
}

/**
 * Empty unless the buyer's address has changed since the postage was set.
 * @param {Api.Invoice} invoice
 */
export function movedWords({ delivery }) {
  return delivery?.address_changed ? `${texts.parcels.moved}\n${delivery.postage_address}` : '';
}

/** @param {Api.Invoice} invoice */
export function unpaidWords({ balance, currency }) {
  return texts.parcels.unpaid({ amount: moneyOf(balance, currency) });
}
