// Changes the lines of an invoice or a statement: free lines, charges, and the exemption from tax.

import { changePaper } from '../../../../connection/staff_requests.js';
import { bytesOf } from '../../../../format/text.js';
import { INVOICE_TEXT_BYTES } from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { button, select, textInput } from '../../../../parts/controls.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { PercentField } from '../../../../parts/percent_field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { FREE_LINES, lineWords, partyWords } from '../../../common/bill/bill_tables.js';
import { mayRemoveLine } from '../../sales/tickets/ticket_removal.js';
import { ReducedLineFields } from './reduced_line.js';

/**
 * A consignor's line is always a charge. A donation gets a gift receipt, so it is never proposed.
 * @param {Paper} paper
 * @param {string} path
 * @param {boolean} hasTax
 * @param {Api.InvoiceLine} [discounted] the dialog begins with a discount on this line
 */
export function askForLine(paper, path, hasTax, discounted) {
  const isBuyer = paper.payouts === undefined;
  const kind = new Field(texts.checkout.lineKind, select('kind', FREE_LINES));
  const amount = new AmountField(texts.invoice.amount, { name: 'amount' });
  const rate = new PercentField(texts.checkout.lineRate, 'tax_percent');
  const words = new Field(texts.checkout.lineText, textInput('text'), texts.checkout.textHint);
  const reduced = new ReducedLineFields(paper, amount, false);
  kind.control.value = 'charge';
  if (discounted) {
    kind.control.value = 'discount';
    reduced.choose(discounted);
  }
  const show = () => {
    const isDiscount = isBuyer && kind.value === 'discount';
    reduced.root.hidden = !isDiscount;
    amount.root.hidden = isDiscount && reduced.namesFreeTicket;
    rate.root.hidden = isDiscount && reduced.namesLine;
    rate.setHint(isDiscount ? texts.checkout.dividedHint : '');
    amount.setHint(isDiscount ? reduced.taxHint(rate.value.trim() !== '') : '');
  };
  for (const { root } of [kind, reduced, rate]) root.addEventListener('input', show);
  show();
  kind.root.hidden = reduced.namesFreeTicket;
  const ofBuyer = reduced.namesFreeTicket ? texts.ticketing.takeBack : texts.checkout.addLine;
  return askAndSend({
    title: isBuyer ? ofBuyer : texts.checkout.addCharge, action: texts.account.save,
    content: [partyWords(paper), ...(isBuyer ? [kind.root, reduced.root] : []), amount.root,
      ...(hasTax ? [rate.root] : []), words.root],
    read: () => {
      const given = amount.root.hidden ? null : amount.read({ currency: paper.currency });
      const percent = rate.root.hidden ? null : rate.read();
      const [text, line] = [readText(words), reduced.root.hidden ? {} : reduced.read()];
      return given === undefined || percent === undefined || text === null || line === null ? null
        : {
          kind: isBuyer ? kind.value : 'charge', amount: given ?? undefined,
          tax_percent: percent ?? undefined, text: text || undefined, ...line,
        };
    },
    send: (line, onRetry) => changePaper('POST', `${path}/lines`, line, onRetry),
  });
}

/**
 * @param {import('./party_panel.js').Controls} panel
 * @param {Paper} paper
 * @param {Api.InvoiceLine} line
 * @param {string} path
 */
export function removeButton(panel, paper, line, path, className = 'button') {
  const remove = button(texts.checkout.removeLine, () => panel.change(async (onRetry) => (
    await mayRemoveLine(paper, line)
      && changePaper('DELETE', `${path}/lines/${line.id}`, null, onRetry)
  )), className);
  remove.setAttribute('aria-label', `${texts.checkout.removeLine}: ${lineWords(line)}`);
  return remove;
}

/**
 * @param {Invoice} invoice
 * @param {string} path
 */
export function askForExemption(invoice, path) {
  const ground = new Field(texts.checkout.ground,
    textInput('exemption', { value: invoice.exemption ?? '' }), texts.checkout.textHint);
  return askAndSend({
    title: texts.checkout.exempt, action: texts.account.save,
    content: [partyWords(invoice), ground.root], read: () => readText(ground),
    send: (text, onRetry) => (
      changePaper('PATCH', path, { tax_exempt: true, exemption: text || undefined }, onRetry)),
  });
}

/**
 * Returns null after showing a problem.
 * @param {Field<HTMLInputElement>} field
 */
export function readText(field) {
  const text = field.value.replace(/\s+/g, ' ').trim();
  const isTooLong = bytesOf(text).length > INVOICE_TEXT_BYTES;
  return field.showProblem(isTooLong ? texts.selling.tooLong : null) ? text : null;
}
