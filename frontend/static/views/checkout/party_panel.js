// One buyer or consignor at the desk: the balance, a form that settles it, and the details.
//
// A payment has the tag of the state that its form was filled from. A change by somebody else
// updates the details but not the form, so the server refuses a payment that two clerks both take.

import { readTagged, RequestError } from '../../connection/requests.js';
import { changePaper, isOutdated } from '../../connection/staff_requests.js';
import { paperPath } from '../../connection/writes.js';
import { formatForField } from '../../format/amounts.js';
import { AmountField } from '../../parts/amount_field.js';
import { button, select } from '../../parts/controls.js';
import { element, replaceKeepingFocus, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { texts } from '../../texts/staff_texts.js';
import { askForAddress } from '../settlement/address_dialog.js';
import { METHODS, moneyOf, partyWords, paymentsTable } from '../settlement/bill_tables.js';
import { textBlock } from '../settlement/papers.js';

/**
 * @template Whole
 * @typedef {{path: string, paper: Whole, tag: string | null}} State
 */
/**
 * @template Whole
 * @typedef {object} Kind the differences between buyers and consignors
 * @property {string} page
 * @property {'invoices' | 'statements'} list
 * @property {string} title
 * @property {string} party the word for one of them
 * @property {string} none the words for an empty list
 * @property {string} reverse the words for a payment in the other direction
 * @property {() => boolean} mayPay
 * @property {{root: HTMLElement}[]} options of finish()
 * @property {(paper: Whole, path: string, onRetry: OnRetry) => Promise<void>} finish after paying
 * @property {(paper: Whole) => HTMLElement[]} pages for printing
 * @property {(paper: Whole, path: string) => (Node | string)[]} details
 * @property {(paper: Whole, path: string) => (Node | string)[]} actions
 */

/** @template {Paper} Whole an invoice or a statement */
export class PartyPanel {
  #model;
  #kind;
  #listener;
  #isBuyer;
  /** @type {string | null} of the party that is open, or being opened */
  #path = null;
  /** @type {State<Whole> | null} */
  #shown = null;
  /** @type {State<Whole> | null} */
  #inForm = null;
  #reads = 0;
  #actions = 0; // that are under way
  #name = element('h3', { className: 'data' });
  #balance = element('p', { className: 'bill-balance' });
  #amount = new AmountField(texts.invoice.amount, { name: 'amount' });
  #method = new Field(texts.checkout.method, select('method', METHODS));
  #fields = element('div', { className: 'payment-fields' }, this.#amount.root, this.#method.root);
  #submit = element('button', { className: 'button button-primary' });
  #form;
  #details = element('div', { className: 'party-details' });
  #status;

  /**
   * @param {Model} model
   * @param {Kind<Whole>} kind
   * @param {{changed: () => void, finished: () => void}} listener
   */
  constructor(model, kind, listener) {
    this.#model = model;
    this.#kind = kind;
    this.#listener = listener;
    this.#isBuyer = kind.list === 'invoices';
    this.#form = element('form', { className: 'payment-form', noValidate: true },
      this.#fields, ...kind.options.map(({ root }) => root), this.#submit);
    this.root = element('section', { className: 'panel party-panel', hidden: true },
      element('div', { className: 'panel-head' }, this.#name, this.#balance),
      this.#form, statusLine(), this.#details);
    this.#status = new FormStatus(this.root);
    this.#form.addEventListener('input', () => this.#drawButton());
    this.#form.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
      if (event.key !== 'Enter' || event.isComposing) return;
      // The Enter that has opened the panel may still be down.
      if (!event.repeat && event.target !== this.#method.control) return;
      event.preventDefault();
      if (!event.repeat) this.#submit.click();
    });
    this.#form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      this.#settle();
    });
  }

  /**
   * Throws a RequestError.
   * @param {string} saleId
   * @param {string | number} party
   */
  async open(saleId, party) {
    this.#path = paperPath(saleId, this.#kind.list, party);
    if (!await this.#read(true)) return;
    this.#status.show('');
    const first = this.#fields.hidden ? this.#submit : this.#amount.control;
    if (this.#form.hidden) this.#listener.finished();
    else first.focus();
    if (first instanceof HTMLInputElement) first.select();
  }

  close() {
    this.#reads += 1;
    this.#path = null;
    this.#shown = null;
    this.#inForm = null;
    this.root.hidden = true;
  }

  /** @param {Party[]} parties the newest sums */
  async compareWith(parties) {
    const before = this.#shown;
    const listed = parties.find(({ bidder }) => bidder === before?.paper.bidder);
    if (before === null || listed === undefined || this.#actions > 0) return;
    if (listed.total === before.paper.total && listed.paid === before.paper.paid) return;
    if (!await this.#readQuietly(false) || this.#shown?.tag === before.tag) return;
    this.#status.show(texts.checkout.changedElsewhere, 'refused');
  }

  /** Shows the present state after a change by the user. */
  async reload() {
    this.#listener.changed();
    await this.#readQuietly(true);
  }

  /**
   * Sends a change, and shows its error.
   * @param {(onRetry: OnRetry) => Promise<unknown>} request may resolve with words for the user
   */
  change(request) {
    // A checkbox must not show a change that is not sent.
    if (this.#status.busy) return this.#drawDetails();
    return this.#status.follow((/** @type {OnRetry} */ onRetry) => this.act(() => request(onRetry)),
      (/** @type {unknown} */ words) => (typeof words === 'string' ? words : ''));
  }

  /**
   * Runs an action of the user, such as a dialog, and then shows its result.
   * @template T
   * @param {() => Promise<T>} action
   */
  async act(action) {
    const path = this.#path;
    this.#actions += 1;
    let isUnanswered = false;
    try {
      return await action();
    } catch (error) {
      // The form stays as it is, so that the same request can be sent again.
      isUnanswered = error instanceof RequestError && error.isTemporary;
      throw error;
    } finally {
      if (path !== this.#path) this.#listener.changed(); // the next party is open already
      else if (isUnanswered) this.#drawDetails();
      else await this.reload();
      this.#actions -= 1;
    }
  }

  /**
   * @param {string} words
   * @param {string} name
   * @param {() => Promise<unknown>} ask opens a dialog
   */
  dialogButton(words, name, ask) {
    return Object.assign(button(words, () => this.act(ask)), { name });
  }

  /**
   * Returns false if a later call has replaced this one.
   * @param {boolean} fillsForm
   */
  async #read(fillsForm) {
    const path = this.#path;
    if (path === null) return false;
    this.#reads += 1;
    const read = this.#reads;
    /** @type {{answer: Record<'invoice' | 'statement', Whole>, tag: string | null}} */
    const { answer, tag } = await readTagged(path);
    if (read !== this.#reads) return false;
    this.#shown = { path, paper: answer.invoice ?? answer.statement, tag };
    this.root.hidden = false;
    if (fillsForm) this.#fillForm(this.#shown);
    this.#drawDetails();
    return true;
  }

  /**
   * After an error the state stays, and its tag prevents a payment that rests on it.
   * @param {boolean} fillsForm
   */
  async #readQuietly(fillsForm) {
    if (this.#shown === null) return false;
    try {
      return await this.#read(fillsForm);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      return false;
    }
  }

  /** @param {State<Whole>} state */
  #fillForm(state) {
    const { balance, currency } = state.paper;
    this.#inForm = state;
    this.#form.hidden = !this.#kind.mayPay() || isBlank(state.paper);
    this.#fields.hidden = balance === 0;
    this.#amount.control.value = formatForField(Math.abs(balance), currency);
    this.#amount.clear();
    this.#drawButton();
  }

  #drawButton() {
    if (this.#inForm === null) return;
    const { balance, currency } = this.#inForm.paper;
    const amount = this.#amount.peek({ currency });
    const words = this.#isIncome(balance) ? texts.checkout.take : texts.checkout.payOut;
    const none = balance === 0 ? texts.checkout.finish : texts.checkout.record;
    setText(this.#submit, amount === 0 ? none : words(moneyOf(amount, currency)));
  }

  /** @param {number} amount a balance or a payment */
  #isIncome(amount) {
    return (amount > 0) === this.#isBuyer;
  }

  #drawDetails() {
    if (this.#shown === null) return;
    const { paper, path } = this.#shown;
    const { balance, currency } = paper;
    const words = this.#isIncome(balance) ? texts.checkout.owes : texts.checkout.gets;
    const none = isBlank(paper) ? texts.checkout.nothing : texts.invoice.settled;
    setText(this.#name, partyWords(paper));
    setText(this.#balance, balance === 0 ? none : words(moneyOf(Math.abs(balance), currency)));
    const mayReverse = paper.paid > 0 && this.#kind.mayPay();
    replaceKeepingFocus(this.#details,
      ...(isBlank(paper) ? []
        : [...this.#kind.details(paper, path), paymentsTable(paper, this.#model)]),
      ...textBlock(paper.address),
      element('div', { className: 'bill-actions' }, ...this.#kind.actions(paper, path),
        mayReverse ? this.dialogButton(this.#kind.reverse, 'reverse', () => this.#reverse()) : '',
        paper.account === null ? ''
          : this.dialogButton(texts.invoice.address, 'postal', () => askForAddress(paper, false))));
  }

  #settle() {
    const state = this.#inForm;
    if (state === null) return;
    const { balance, currency } = state.paper;
    const amount = balance === 0 ? 0 : this.#amount.read({ currency });
    const isAbove = amount !== undefined && amount > Math.abs(balance);
    if (isAbove) this.#amount.showProblem(texts.checkout.aboveBalance);
    if (amount === undefined || isAbove) {
      this.#amount.control.focus();
      return;
    }
    this.change(async (onRetry) => {
      const { paper, words } = amount === 0 ? { ...state, words: texts.checkout.finished }
        : await this.#pay(state, Math.sign(balance) * amount, this.#method.value, onRetry)
          .catch((error) => {
            // A second Enter must not pay the new balance.
            if (isOutdated(error)) this.#listener.finished();
            throw error;
          });
      this.#listener.finished();
      try {
        await this.#kind.finish(paper, state.path, onRetry);
        return words;
      } catch (error) {
        if (!(error instanceof RequestError) || amount === 0) throw error;
        throw new RequestError(`${words} ${texts.checkout.unfinished(error.message)}`, 409);
      }
    });
  }

  /**
   * @param {State<Whole>} state that the user has seen
   * @param {number} amount
   * @param {Api.PaymentMethod} method
   * @param {OnRetry} onRetry
   */
  async #pay({ path, paper, tag }, amount, method, onRetry) {
    try {
      /** @type {Record<'invoice' | 'statement', Whole>} */
      const { invoice, statement } = await changePaper('POST',
        `${path}/${this.#isBuyer ? 'payments' : 'payouts'}`, { amount, method }, onRetry, tag);
      const words = this.#isIncome(amount) ? texts.checkout.taken : texts.checkout.paidOut;
      return {
        paper: invoice ?? statement,
        words: words(moneyOf(Math.abs(amount), paper.currency), partyWords(paper), METHODS[method]),
      };
    } catch (error) {
      if (!isOutdated(error)) throw error;
      await this.#readQuietly(true);
      const { balance } = this.#shown?.path === path ? this.#shown.paper : paper;
      throw new RequestError(texts.checkout.outdated(moneyOf(balance, paper.currency)), 412);
    }
  }

  async #reverse() {
    const amount = new AmountField(texts.invoice.amount, { name: 'amount' });
    const method = new Field(texts.checkout.method, select('method', METHODS));
    const { reverse } = this.#kind;
    const state = () => /** @type {State<Whole>} */ (this.#shown);
    const result = await askAndSend({
      title: reverse, action: texts.checkout.record,
      content: [partyWords(state().paper), amount.root, method.root],
      read: () => amount.read({ currency: state().paper.currency }) ?? null,
      send: (given, onRetry) => this.#pay(state(), -given, method.value, onRetry),
    });
    if (result !== null) this.#status.show(result.words, 'done');
  }
}

/** @param {Paper} paper */
function isBlank({ lines, documents, payments, lots, payouts }) {
  return [lines, documents, payments, lots, payouts].every((list) => !list?.length);
}
