// Pays another guest's bill with the money that exceeds the open one.

import { readTagged } from '../../../../connection/requests.js';
import { changePaper } from '../../../../connection/staff_requests.js';
import { paperPath } from '../../../../connection/writes.js';
import { BIDDER_BYTES } from '../../../../limits.js';
import { check, textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { texts } from '../../../../texts/staff_texts.js';
import { billTable, dayWords, moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { DESK_METHODS } from './method_choice.js';
import { actionWords, paymentWords } from './payment_dialogs.js';
import { amountLess } from './unusual_amount.js';

/** @typedef {import('./party_panel.js').State<Invoice>} State */
/** @typedef {(text: string) => Promise<import('../../../../state/people.js').Person>} Find */
/** @typedef {(paid: Paper[]) => string[] | undefined} HandOver gives a payment's `collected` */

/**
 * Pays both bills. Resolves with words and the other bill's path, or with null if the user cancels.
 * @param {import('./party_panel.js').State<Paper>} state of the open bill
 * @param {Api.NewPayment} given all the money. Unless it exceeds the open bill, both bills are paid
 *   in full
 * @param {Find} find
 * @param {boolean} takesGifts what exceeds both bills can be donated
 * @param {HandOver} handOver
 */
export async function askForSecondBill(state, given, find, takesGifts, handOver) {
  const [first, { method }] = [state.paper, given];
  const money = (/** @type {number} */ sum) => moneyOf(sum, first.currency);
  const above = amountLess(given.amount, first.balance);
  const second = await askForGuest(first, above > 0
    ? texts.checkout.secondGuest({ amount: money(above) }) : texts.checkout.whoseBill, find);
  if (second === null) return null;
  const { path, paper } = second;
  const excess = above > 0 ? above : paper.balance;
  const amount = amountLess(first.balance, -excess);
  const share = Math.min(excess, paper.balance);
  const [change, debt] = [amountLess(excess, share), amountLess(paper.balance, excess)];
  const donates = check('donates', texts.checkout.donateLeftOver(
    { amount: money(change), name: partyWords(first) }));
  const leftOver = method === 'cash' ? texts.checkout.leftOver : texts.checkout.leftOverToRepay;
  const split = () => {
    const donation = donates.control.checked ? change : 0;
    const total = donation > 0 ? amount : amountLess(amount, change);
    const rest = donation > 0 ? texts.checkout.donationAdded : leftOver;
    return {
      donation, total, own: amountLess(total, share),
      action: actionWords(first, total, method),
      restWords: change > 0 ? rest({ amount: money(change) }) : '',
    };
  };
  const summary = element('div', { className: 'question data' });
  const draw = () => {
    const { donation, total, own, action, restWords } = split();
    summary.replaceChildren(
      billTable(texts.invoice.payments, [texts.checkout.buyer, DESK_METHODS[method]], [
        [partyWords(first), money(own)], [partyWords(paper), money(share)],
      ], [[texts.invoice.total, money(total)]]),
      change > donation ? element('p', {}, restWords) : '');
    donates.control.form?.querySelector('h2')?.replaceChildren(`${action}?`);
    donates.control.form?.querySelector('[type="submit"]')?.replaceChildren(action);
  };
  draw();
  donates.control.addEventListener('change', draw);
  const answer = askAndSend({
    title: `${split().action}?`, action: split().action,
    content: [
      summary, change > 0 && takesGifts ? donates.root : '',
      given.received_on ? `${texts.checkout.receivedOn} ${dayWords(given.received_on)}` : '',
      debt > 0 ? `${partyWords(paper)}: ${texts.checkout.staysOpen({ amount: money(debt) })}` : '',
    ].filter(Boolean),
    send: async (_, onRetry) => {
      const { donation, own, restWords } = split();
      const collected = handOver(debt > 0 ? [first] : [first, paper]);
      const others = [{ bidder: paper.bidder, amount: share, balance: paper.balance }];
      await changePaper('POST', `${state.path}/payments`, {
        ...given, amount: own, donation: donation || undefined, collected, other_invoices: others,
      }, onRetry, state.tag);
      const words = [paymentWords(first, { amount: own, method }),
        paymentWords(paper, { amount: share, method }), restWords];
      return { path, words: words.join(' ').trim() };
    },
  });
  // Cancel takes the focus from the box, so an Enter that was typed ahead records nothing.
  donates.control.form?.querySelector('button')?.focus();
  return answer;
}

/**
 * @param {Paper} first
 * @param {string} title
 * @param {Find} find
 * @returns {Promise<State | null>}
 */
function askForGuest(first, title, find) {
  const field = new Field(texts.checkout.buyer, textInput('second', { maxLength: BIDDER_BYTES }),
    texts.checkout.findHint);
  return askAndSend({
    title, action: texts.checkout.showSplit,
    content: [field.root],
    send: async () => {
      field.clear();
      field.control.select();
      const { number, name } = await find(field.value.trim());
      const bidder = number === null ? String(name) : `#${number}`;
      const path = paperPath(first.sale_id, 'invoices', bidder);
      /** @type {{answer: {invoice: Invoice}, tag: string | null}} */
      const { answer: { invoice: paper }, tag } = await readTagged(path);
      let problem = paper.bidder === first.bidder ? texts.checkout.sameGuest : null;
      if (paper.balance <= 0) problem = texts.checkout.owesNothing({ name: partyWords(paper) });
      return field.showProblem(problem) ? { path, paper, tag } : null;
    },
  });
}
