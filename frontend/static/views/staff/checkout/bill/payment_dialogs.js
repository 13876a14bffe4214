// Asks for the payments that do not settle a balance: refunds, deposits, advances and reversals.

import { readList } from '../../../../connection/lists.js';
import { orNull, reworded } from '../../../../connection/requests.js';
import { changePaper } from '../../../../connection/staff_requests.js';
import { salePath } from '../../../../connection/writes.js';
import { formatForField } from '../../../../format/amounts.js';
import { formatTime } from '../../../../format/locale.js';
import { AMOUNT_DECIMALS, SHORT_ENTRIES_PAGE } from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { select } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { texts } from '../../../../texts/staff_texts.js';
import { moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { caseWords } from './card_cases.js';
import { DESK_METHODS, methodOfReturn } from './method_choice.js';
import { ReducedLineFields } from './reduced_line.js';

/**
 * @typedef {Api.NewPayment & {advance?: true}} Payment
 * @typedef {(payment: Payment, onRetry: OnRetry) => Promise<string>} Pay resolves with words
 * @typedef {(paper: Paper, pay: Pay) => Promise<string | null>} AskForPayment
 */

/** These have other texts when they refuse an order. */
const UNDO_REFUSALS = {
  sold_out: texts.checkout.soldAgain, over_capacity: texts.checkout.soldAgain,
  over_limit: texts.checkout.boughtAgain,
};

/** No answer is preselected: "yes" forgives a debt, and "no" leads to payment reminders. */
function reductionQuestion() {
  return new Field(texts.checkout.reduces, select('reduces', {
    '': '', yes: texts.checkout.reducesYes, no: texts.checkout.reducesNo,
  }));
}

/** What a refund does to the price. */
class ReductionFields {
  #paper;
  #line;
  #reduces = reductionQuestion();

  /**
   * @param {Paper} paper
   * @param {AmountField} amount
   */
  constructor(paper, amount) {
    this.#paper = paper;
    this.#line = new ReducedLineFields(paper, amount, true);
    this.#line.root.addEventListener('input', () => {
      this.#reduces.root.hidden = this.#line.namesLine;
    });
    this.nodes = [this.#line.root, this.#reduces.root];
  }

  /**
   * Returns null after showing a problem. A refund that only returns a credit needs no answer.
   * @param {number} amount
   * @returns {Omit<Payment, 'amount' | 'method'> | null}
   */
  read(amount) {
    if (this.#line.namesLine) {
      const line = this.#line.read();
      return line && this.#line.fits(amount) ? line : null;
    }
    const { value } = this.#reduces;
    const isUnclear = value === '' && amount > creditOf(this.#paper);
    if (!this.#reduces.showProblem(isUnclear ? texts.checkout.reducesWanted : null)) return null;
    return value === '' ? {} : { reduce_price: value === 'yes' };
  }
}

/**
 * The buyer's credit, less the refunds that are already on their way to a card.
 * @param {Paper} paper
 */
function creditOf({ balance, card_cases: cases = [] }) {
  return Number(cases.filter(({ status }) => status === 'pending')
    .reduce((left, { amount }) => left - amount, -balance).toFixed(AMOUNT_DECIMALS));
}

/** @param {Paper} paper */
export function refundablePayments({ payments = [] }) {
  return payments.filter(({ refundable }) => refundable);
}

/** @type {AskForPayment} */
export function askForRefund(paper, pay) {
  const field = new AmountField(texts.invoice.amount, { name: 'amount' });
  const reduces = new ReductionFields(paper, field);
  const hint = refundablePayments(paper).length > 0 ? [texts.paying.recordsOnly] : [];
  return askForAmount(paper, pay, texts.checkout.refund, [...reduces.nodes, ...hint], (amount) => {
    const reduction = reduces.read(amount);
    return reduction && { amount: -amount, ...reduction };
  }, methodOfReturn(paper), field);
}

/** @param {import('./party_panel.js').State<Invoice>} state */
export function askForCardRefund({ paper, path, tag }) {
  const { currency } = paper;
  const credit = creditOf(paper);
  const choices = refundablePayments(paper).reverse().map((one) => [one.provider_id ?? '',
    texts.paying.upTo({
      time: formatTime(one.time), amount: moneyOf(one.refundable ?? 0, currency),
    })]);
  if (choices.length > 1) choices.unshift(['', texts.paying.fittingPayment]);
  const payment = new Field(texts.paying.payment, element('select', { name: 'payment' },
    ...choices.map(([id, words]) => new Option(words, id))));
  const field = new AmountField(texts.invoice.amount,
    { name: 'amount', value: credit > 0 ? formatForField(credit, currency) : '' });
  const reduces = new ReductionFields(paper, field);
  return askAndSend({
    title: texts.paying.refund, action: texts.paying.refund,
    content: [partyWords(paper), field.root, payment.root, ...reduces.nodes,
      texts.paying.refundHint],
    read: () => {
      const amount = field.read({ currency });
      const reduction = amount === undefined ? null : reduces.read(amount);
      return reduction && { amount, payment: payment.value || undefined, ...reduction };
    },
    send: async (refund, onRetry) => {
      /** @type {{invoice: Invoice}} */
      const { invoice } = await changePaper('POST', `${path}/refunds`, refund, onRetry, tag);
      const made = invoice.card_cases?.findLast((one) => one.kind === 'refund'
        && one.payment === (refund.payment ?? one.payment) && one.amount === refund.amount);
      // The panel's notes show a refund that is pending or has failed.
      return made?.status === 'succeeded' ? caseWords(made, currency) : '';
    },
  });
}

/**
 * Says that a refund awaits the desk's decision, with the button that asks for it.
 * @param {import('./party_panel.js').PartyPanel<Invoice>} panel
 * @param {Invoice} invoice
 */
export function undecidedRefundNote(panel, { undecided_refund: sum, currency }) {
  if (sum === undefined) return [];
  return [element('span', {}, texts.checkout.undecidedRefund({ amount: moneyOf(sum, currency) }),
    ' ', panel.dialogButton(texts.checkout.decideRefund, 'decide-refund', askAboutRefund))];
}

/** @param {import('./party_panel.js').State<Invoice>} state */
function askAboutRefund({ paper, path, tag }) {
  const reduces = reductionQuestion();
  const amount = moneyOf(paper.undecided_refund ?? 0, paper.currency);
  return askAndSend({
    title: texts.checkout.decideRefund, action: texts.account.save,
    content: [partyWords(paper), texts.checkout.undecidedRefund({ amount }), reduces.root],
    read: () => (reduces.showProblem(reduces.value === '' ? texts.checkout.reducesWanted : null)
      ? { reduce_price: reduces.value === 'yes' } : null),
    send: (decision, onRetry) => (
      changePaper('POST', `${path}/refunds/decide`, decision, onRetry, tag)),
  });
}

/** @type {AskForPayment} */
export function askForDeposit(paper, pay) {
  return askForAmount(paper, pay, texts.paying.deposit, [texts.paying.depositHint],
    (amount) => ({ amount, credit: true }));
}

/** @type {AskForPayment} */
export function askToTakeBack(paper, pay) {
  return askForAmount(paper, pay, texts.checkout.takeBack, [], (amount) => ({ amount: -amount }),
    methodOfReturn(paper));
}

/** @type {AskForPayment} */
export function askForAdvance(paper, pay) {
  return askForAmount(paper, pay, texts.checkout.advance, [texts.checkout.advanceHint],
    (amount) => ({ amount, advance: true }));
}

/**
 * Lists the payments on other bills that the undo of this entry takes back too.
 * @param {Paper} paper
 * @param {Api.Payment} entry
 * @returns {HTMLElement} empty until they are read
 */
function otherPayments(paper, { id, act, method }) {
  const root = element('div', { role: 'status' });
  /** @type {Promise<Api.PaymentList>} */
  const reading = readList(`${salePath(paper.sale_id)}/payments?method=${method}`, ['payments'],
    { limit: SHORT_ENTRIES_PAGE });
  orNull(reading).then((list) => {
    for (const one of list?.payments ?? []) {
      if (one.act !== act || one.id === id || one.undone) continue;
      const { account, bidder, name, paddle, amount } = one;
      root.append(element('p', {},
        paymentWords({ ...paper, account, bidder, name, paddle }, { amount, method })));
    }
  });
  return root;
}

/**
 * The server takes back the entry together with everything that the same request has entered.
 * @param {Paper} paper
 * @param {Api.Payment} entry
 */
export function askToUndo(paper, entry) {
  const { id, act, amount, method } = entry;
  const scope = () => (amount > 0 ? [otherPayments(paper, entry), texts.checkout.undoPayment]
    : [texts.checkout.undoRefund]);
  return askAndSend({
    title: `${texts.checkout.undo}?`, action: texts.desk.undo,
    content: [paymentWords(paper, { amount, method }), ...paper.payouts || !act ? [] : scope(),
      texts.checkout.undoHint],
    send: async (_, onRetry) => {
      await changePaper('POST', `${salePath(paper.sale_id)}/payments/${id}/undo`, {}, onRetry)
        .catch(reworded(UNDO_REFUSALS));
      return texts.checkout.undone({
        amount: moneyOf(Math.abs(amount), paper.currency), method: DESK_METHODS[method],
        name: partyWords(paper),
      });
    },
  });
}

/**
 * True if the house owes the balance.
 * @param {Paper} paper
 */
export function paysOut({ balance, payouts }) {
  return payouts ? balance > 0 : balance < 0;
}

/**
 * The words of the button that settles the balance, or a part of it.
 * @param {Paper} paper
 * @param {number} sum without a sign; 0 if it cannot be read
 * @param {string} method
 */
export function actionWords(paper, sum, method) {
  const amount = moneyOf(sum, paper.currency);
  if (sum === 0) return texts.checkout.record;
  if (paysOut(paper)) return texts.checkout.payOut({ amount, method });
  return method === 'cash' ? texts.checkout.take({ amount })
    : texts.checkout.recordAs({ amount, method });
}

/**
 * @param {Paper} paper
 * @param {Payment} payment
 */
export function paymentWords(paper, { amount, method }) {
  const isIncome = (amount > 0) === (paper.payouts === undefined);
  const [sum, name] = [moneyOf(Math.abs(amount), paper.currency), partyWords(paper)];
  if (isIncome && method === 'card') return texts.checkout.recordedTerminal({ amount: sum, name });
  const words = isIncome ? texts.checkout.taken : texts.checkout.paidOut;
  return words({ amount: sum, name, method: DESK_METHODS[method] });
}

/**
 * @param {Paper} paper
 * @param {Pay} pay
 * @param {string} title
 * @param {(Node | string)[]} more
 * @param {(amount: number) => Omit<Payment, 'method'> | null} paymentOf null after a problem
 * @param {Api.PaymentMethod | ''} proposed '': the user must choose
 */
function askForAmount(paper, pay, title, more, paymentOf, proposed = 'cash',
  amount = new AmountField(texts.invoice.amount, { name: 'amount' })) {
  const method = new Field(texts.checkout.method, select('method', DESK_METHODS));
  if (proposed === '') method.control.prepend(new Option('', '', true, true));
  else method.control.value = proposed;
  return askAndSend({
    title, action: texts.checkout.record,
    content: [partyWords(paper), amount.root, method.root, ...more],
    read: () => {
      const given = amount.read({ currency: paper.currency });
      const hasMethod = method.showProblem(method.value ? null : texts.checkout.methodWanted);
      return given === undefined || !hasMethod ? null : paymentOf(given);
    },
    send: (payment, onRetry) => pay({ ...payment, method: method.control.value }, onRetry),
  });
}
