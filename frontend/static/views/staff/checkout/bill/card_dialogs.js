// Dialogs with which the desk corrects an invoice that disagrees with Stripe.

import { changePaper } from '../../../../connection/staff_requests.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { select } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { texts } from '../../../../texts/staff_texts.js';
import { moneyOf, partyWords } from '../../../common/bill/bill_tables.js';

/**
 * @param {import('./party_panel.js').PartyPanel<Invoice>} panel
 * @param {Invoice} invoice
 * @param {boolean} isOperator
 */
export function cardButtons(panel, invoice, isOperator) {
  const { card_cases: cases = [], currency } = invoice;
  const pending = isOperator ? cases.filter(({ status }) => status === 'pending') : [];
  return [
    invoice.pay_by_card || cases.length > 0 || invoice.payments.some((one) => one.provider_id)
      ? panel.paymentButton(texts.paying.enter, 'provider-payment', askForProviderPayment) : '',
    ...pending.map((refund) => panel.dialogButton(
      texts.paying.giveUp({ amount: moneyOf(refund.amount, currency) }), `give-up-${refund.id}`,
      (state) => askToGiveUp(state, refund))),
  ];
}

/** @type {import('./payment_dialogs.js').AskForPayment} */
function askForProviderPayment(paper, pay) {
  const amount = new AmountField(texts.invoice.amount, { name: 'amount' });
  const direction = new Field(texts.paying.direction,
    select('direction', { in: texts.paying.received, out: texts.paying.returned }));
  const id = new Field(texts.paying.providerId,
    element('input', { name: 'provider_id', autocomplete: 'off', spellcheck: false }));
  return askAndSend({
    title: texts.paying.enter, action: texts.checkout.record,
    content: [partyWords(paper), amount.root, direction.root, id.root, texts.paying.enterHint],
    read: () => {
      const given = amount.read({ currency: paper.currency });
      const named = id.value.trim();
      const hasId = id.showProblem(/^[a-z]+_\w+$/.test(named) ? null : texts.paying.idWanted);
      if (given === undefined || !hasId) return null;
      return { amount: direction.value === 'in' ? given : -given, provider_id: named };
    },
    send: (payment, onRetry) => pay({ ...payment, method: 'card' }, onRetry),
  });
}

/**
 * @param {import('./party_panel.js').State<Invoice>} state
 * @param {Api.CardCase} refund
 */
function askToGiveUp({ paper, path, tag }, refund) {
  const words = texts.paying.giveUp({ amount: moneyOf(refund.amount, paper.currency) });
  return askAndSend({
    title: `${words}?`, action: words, danger: true,
    content: [partyWords(paper), texts.paying.giveUpWarning({ id: refund.payment })],
    send: (_, onRetry) => changePaper('POST', `${path}/refunds/give_up`,
      { refund: refund.id, force: true }, onRetry, tag),
  });
}
