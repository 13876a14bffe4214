// Pays another guest's bill with the money that exceeds the open one.

import { readTagged } from '../../connection/requests.js';
import { paperPath } from '../../connection/writes.js';
import { BIDDER_BYTES } from '../../limits.js';
import { textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { texts } from '../../texts/staff_texts.js';
import { billTable, moneyOf, partyWords } from '../settlement/bill_tables.js';
import { payWithSecondBill } from './joint_payment.js';
import { DESK_METHODS } from './method_field.js';
import { amountLess } from './unusual_amount.js';

/** @typedef {import('./party_panel.js').State<Invoice>} State */
/** @typedef {(text: string) => Promise<import('../../state/people.js').Person>} Find */

/**
 * Pays both bills. Resolves with words and the other bill's path, or with null if the user cancels.
 * @param {import('./joint_payment.js').State} state of the open bill
 * @param {Api.NewPayment} given all the money
 * @param {Find} find
 */
export async function askForSecondBill(state, given, find) {
  const [first, { amount, method }] = [state.paper, given];
  const money = (/** @type {number} */ sum) => moneyOf(sum, first.currency);
  const excess = amountLess(amount, first.balance);
  const second = await askForGuest(first, money(excess), find);
  if (second === null) return null;
  const { path, paper } = second;
  const share = Math.min(excess, paper.balance);
  const [change, debt] = [amountLess(excess, share), amountLess(paper.balance, excess)];
  const taken = money(amountLess(amount, change));
  const action = texts.checkout.take({ amount: taken });
  const changeWords = change > 0 ? [texts.checkout.leftOver({ amount: money(change) })] : [];
  return askAndSend({
    title: `${action}?`, action,
    content: [
      billTable(texts.invoice.payments, [texts.checkout.buyer, DESK_METHODS[method]], [
        [partyWords(first), money(first.balance)], [partyWords(paper), money(share)],
      ], [[texts.invoice.total, taken]]),
      ...changeWords,
      ...(debt > 0 ? [`${partyWords(paper)}: ${texts.checkout.staysOpen({ amount: money(debt) })}`]
        : []),
      texts.checkout.bothBills,
    ],
    send: async (_, onRetry) => {
      const words = await payWithSecondBill(state, { ...given, amount: first.balance },
        { ...second, amount: share }, onRetry);
      return { path, words: [words, ...changeWords].join(' ') };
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
