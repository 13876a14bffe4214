// Pays another guest's bill with the money that exceeds the open one.
//
// No request can pay two invoices at once. The other guest's payment is recorded first, so that
// after a failure only the ordinary payment of the bill on the screen remains to be made.

import { readTagged } from '../../connection/requests.js';
import { changePaper } from '../../connection/staff_requests.js';
import { paperPath } from '../../connection/writes.js';
import { BIDDER_BYTES } from '../../limits.js';
import { textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { texts } from '../../texts/staff_texts.js';
import { billTable, moneyOf, partyWords } from '../settlement/bill_tables.js';
import { DESK_METHODS } from './method_field.js';
import { paymentWords } from './payment_dialogs.js';
import { amountLess } from './unusual_amount.js';

/** @typedef {import('./party_panel.js').State<Invoice>} State */
/** @typedef {(text: string) => Promise<import('../../state/people.js').Person>} Find */

/**
 * Resolves with the other guest's invoice after its payment, or with null if the user cancels.
 * @param {Paper} first the open bill, whose payment is left to the caller
 * @param {{amount: number, method: Api.PaymentMethod}} given all the money
 * @param {Find} find
 */
export async function askForSecondBill(first, { amount, method }, find) {
  const money = (/** @type {number} */ sum) => moneyOf(sum, first.currency);
  const excess = amountLess(amount, first.balance);
  const second = await askForGuest(first, money(excess), find);
  if (second === null) return null;
  const { path, paper, tag } = second;
  const payment = { amount: Math.min(excess, paper.balance), method };
  const [change, debt] = [amountLess(excess, payment.amount), amountLess(paper.balance, excess)];
  const taken = money(amountLess(amount, change));
  const action = texts.checkout.take({ amount: taken });
  const changeWords = change > 0 ? [texts.checkout.leftOver({ amount: money(change) })] : [];
  return askAndSend({
    title: `${action}?`, action,
    content: [
      billTable(texts.invoice.payments, [texts.checkout.buyer, DESK_METHODS[method]], [
        [partyWords(first), money(first.balance)], [partyWords(paper), money(payment.amount)],
      ], [[texts.invoice.total, taken]]),
      ...changeWords,
      ...(debt > 0 ? [`${partyWords(paper)}: ${texts.checkout.staysOpen({ amount: money(debt) })}`]
        : []),
      texts.checkout.bothBills,
    ],
    send: async (_, onRetry) => {
      /** @type {{invoice: Invoice}} */
      const { invoice } = await changePaper('POST', `${path}/payments`, payment, onRetry, tag);
      const words = [paymentWords(paper, payment), ...changeWords].join(' ');
      return { path, paper: invoice, words };
    },
  });
}

/**
 * @param {Paper} first
 * @param {string} excess in words
 * @param {Find} find
 * @returns {Promise<State | null>}
 */
function askForGuest(first, excess, find) {
  const field = new Field(texts.checkout.buyer, textInput('second', { maxLength: BIDDER_BYTES }),
    texts.checkout.findHint);
  return askAndSend({
    title: texts.checkout.secondGuest({ amount: excess }), action: texts.checkout.showSplit,
    content: [field.root],
    send: async () => {
      field.clear();
      field.control.select();
      const { number, name } = await find(field.value.trim());
      const path = paperPath(first.sale_id, 'invoices', number ?? String(name));
      /** @type {{answer: {invoice: Invoice}, tag: string | null}} */
      const { answer: { invoice: paper }, tag } = await readTagged(path);
      let problem = paper.bidder === first.bidder ? texts.checkout.sameGuest : null;
      if (paper.balance <= 0) problem = texts.checkout.owesNothing({ name: partyWords(paper) });
      return field.showProblem(problem) ? { path, paper, tag } : null;
    },
  });
}
