// One buyer or consignor at the desk: the bill, and beside it the form that settles it.
//
// A payment is sent with the ETag of the state from which its form was filled, so if two clerks
// take the same payment, the server refuses the second. Once the page knows of a change by somebody
// else, it updates the bill, and the form's next press only fills the form again.

import { findGuests } from '../../../../connection/guests.js';
import { orNull, readTagged, RequestError } from '../../../../connection/requests.js';
import { sendLiveAct } from '../../../../connection/staff_requests.js';
import { paperPath } from '../../../../connection/writes.js';
import { button } from '../../../../parts/controls.js';
import { element, replaceKeepingFocus, setText } from '../../../../parts/element.js';
import { fold } from '../../../../parts/fold.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { KeyedList } from '../../../../parts/keyed_list.js';
import { texts } from '../../../../texts/staff_texts.js';
import { offerRestorePage } from '../../frame/restore_notice.js';
import { moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { paymentLines } from './bill_lines.js';
import { GuestWork, readGuestWork } from './guest_work.js';
import { documentButtons, documentNotes } from './issuing.js';
import { askToUndo } from './payment_dialogs.js';
import { PaymentForm } from './payment_form.js';
import { pay, refuseOutdated, settle } from './settling.js';

/** @typedef {Pick<PartyPanel<Paper>, 'change'>} Controls */
/** @typedef {import('./payment_form.js').Way} Way */
/**
 * @template Whole
 * @typedef {object} State
 * @property {string} path
 * @property {Whole} paper
 * @property {string | null} tag
 */
/**
 * @typedef {object} Listener
 * @property {() => void} changed
 * @property {() => void} finished
 * @property {import('./second_bill.js').Find} find rejects unless exactly one person fits
 * @property {(text: string) => void} open opens the person whom this text finds
 */
/**
 * @template Whole
 * @typedef {object} Kind the differences between buyers and consignors
 * @property {'invoices' | 'statements'} list
 * @property {Api.PaymentMethod[]} methods the usual ones first
 * @property {{root: HTMLElement}[]} options of what follows a payment
 * @property {(paper: Whole) => (Node | string)[]} notes business that the balance does not show
 * @property {(paper: Whole) => string[]} doubts reasons to ask before the balance is paid out
 * @property {() => boolean} mayPay
 * @property {(paper: Whole) => ('donation' | 'second')[]} usesOfExcess of money above the balance
 * @property {(paper: Paper, way: Way) => string[]} [lotsToHandOver] once the bill is paid
 * @property {(paid: {paper: Whole, path: string}[], way: Way, onRetry: OnRetry) => Promise<void>}
 *   finish runs after paying
 * @property {(paper: Whole, way: Way) => string} [outlook] says what finish() will do
 * @property {(paper: Whole) => (Node | string)[]} [cardNotes] about the saved card
 * @property {(paper: Whole) => import('./card_charge.js').Charge | null} [charge]
 * @property {(paper: Whole) => HTMLElement[]} pages for printing
 * @property {(paper: Whole, path: string) => HTMLElement[]} lines rows from keyed()
 * @property {(paper: Whole, path: string) => (Node | string)[]} foot below the rows
 * @property {(paper: Whole, path: string) => (Node | string)[]} actions under More
 */

/** @template {Paper} Whole an invoice or a statement */
export class PartyPanel {
  #model;
  /** @type {string | null} of the party that is open, or being opened */
  #path = null;
  /** @type {State<Whole> | null} */
  shown = null;
  #isAsking = false;
  #reads = 0;
  #actions = 0; // that are under way
  #name = element('h3', { className: 'data' });
  #table = element('small', { className: 'data' });
  #balance = element('p', { className: 'bill-balance' });
  #cardNotes = element('div', { className: 'saved-card-offer' });
  #notes = element('ul', { className: 'party-notes data' });
  #list = element('ol', { className: 'bill-lines', ariaLabel: texts.checkout.thisBill });
  #lines = new KeyedList(this.#list);
  #foot = element('div', { className: 'party-foot' });
  #documents = element('p', { className: 'note data' });
  #status;
  /** The rare actions, for the page's menu. */
  more = element('div', { className: 'menu-group' });

  /**
   * @param {Model} model
   * @param {Kind<Whole>} kind
   * @param {Listener} listener
   */
  constructor(model, kind, listener) {
    this.#model = model;
    this.kind = kind;
    this.listener = listener;
    this.form = new PaymentForm(kind, (isJoint) => this.#settle(isJoint));
    this.work = new GuestWork(model, (lot) => this.#finishLot(lot));
    const options = fold(texts.checkout.afterPayment, ...kind.options.map(({ root }) => root));
    options.addEventListener('change', () => this.form.draw());
    this.root = element('section', { className: 'party-panel', hidden: true },
      element('div', { className: 'party-head' },
        element('header', {}, this.#name, this.#table), this.work.root, this.#notes),
      element('div', { className: 'party-payment' },
        this.#balance, this.form.root, statusLine(), this.#cardNotes),
      element('div', { className: 'party-details' }, this.#list, this.#foot, this.#documents,
        options));
    this.#status = new FormStatus(this.root);
    // The next guest's paddle or name goes to the search, unless it is typed into a field.
    this.root.addEventListener('keydown', ({ key, target, ctrlKey, metaKey }) => {
      const isInField = target instanceof Element
        && target.matches('input:not([type="radio"], [type="checkbox"]), select, textarea');
      if (!isInField && /^\S$/u.test(key) && !ctrlKey && !metaKey) listener.finished();
    });
  }

  /**
   * Throws a RequestError.
   * @param {string} saleId
   * @param {string} party like "#42", or a name without an account
   */
  async open(saleId, party) {
    this.#path = paperPath(saleId, this.kind.list, party);
    this.form.reset();
    setText(this.#table, '');
    if (!await this.#read(true)) return;
    this.#status.show('');
    this.#goToForm();
    this.#showTable();
  }

  get isClosed() { return this.#path === null; }

  #goToForm() {
    if (this.form.root.hidden) this.listener.finished();
    else this.form.submit.focus();
  }

  async #showTable() {
    const state = this.shown;
    if (!state?.paper.paddle || state.paper.account === null) return;
    const found = await orNull(findGuests(state.paper.sale_id, `#${state.paper.account}`));
    const table = found?.guests[0]?.table;
    if (table && state.path === this.#path) setText(this.#table, `${texts.guests.table} ${table}`);
  }

  close() {
    this.#reads += 1;
    this.#path = null;
    this.shown = null;
    this.form.state = null;
    this.root.hidden = true;
    this.more.replaceChildren();
  }

  /** @param {Party[]} parties the newest sums and deliveries */
  async compareWith(parties) {
    const before = this.shown;
    const listed = parties.find(({ bidder }) => bidder === before?.paper.bidder);
    if (before === null || listed === undefined || this.#actions > 0) return;
    if (summaryOf(listed) === summaryOf(before.paper)) return;
    if (!await this.readAgain(false) || this.shown?.tag === before.tag) return;
    if (!this.#showArrival(before.paper)) {
      this.#status.show(texts.checkout.changedElsewhere, 'refused');
    }
  }

  /** Call it when the open work of the sale has changed. */
  async compareWork() {
    const state = this.shown;
    if (state === null || state.paper.payouts) return;
    const work = await orNull(readGuestWork(state.paper));
    if (work && state === this.shown) this.work.show(state.paper, work);
  }

  /** @param {import('../../frame/open_work.js').KnockedDown} lot */
  async #finishLot({ auction_id: id, lot_number: number, sequence }) {
    const path = this.#path;
    await this.change(async () => {
      await sendLiveAct(id, { act: 'finish', sequence });
      return texts.work.finished({ number });
    });
    this.#model.openWork?.refresh();
    if (path === this.#path && document.activeElement === document.body) this.#goToForm();
  }

  /**
   * Returns true if a card payment has settled the whole bill since `before`. The form is then left
   * only with handing over the lots.
   * @param {Whole} before
   */
  #showArrival({ payments = [], currency }) {
    const state = this.shown;
    const known = new Set(payments.map((one) => one.provider_id));
    const arrived = state?.paper.payments
      ?.find((one) => one.refundable && !known.has(one.provider_id));
    if (!state || !arrived || state.paper.balance !== 0) return false;
    if (this.form.root.contains(document.activeElement)) this.listener.finished();
    this.form.fill(state);
    this.#status.show(texts.paying.arrived({ amount: moneyOf(arrived.amount, currency) }), 'done');
    return true;
  }

  /**
   * Sends a change, and shows its error. Does nothing while another one is under way.
   * @param {(onRetry: OnRetry) => Promise<unknown>} request may resolve with words for the user
   */
  change(request) {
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
    let keepsForm = false;
    try {
      return await action();
    } catch (error) {
      // The form stays as it is, so that the request can be sent again, or with another day.
      keepsForm = error instanceof RequestError
        && (error.isTemporary || error.code === 'payment_day');
      throw error;
    } finally {
      if (path !== this.#path || !keepsForm) this.listener.changed();
      if (path === this.#path && !keepsForm) await this.readAgain(true);
      this.#actions -= 1;
    }
  }

  /**
   * @param {string} words
   * @param {string} name
   * @param {(state: State<Whole>) => Promise<unknown>} ask opens a dialog, and may resolve with
   *   words for the user
   */
  dialogButton(words, name, ask) {
    return Object.assign(button(words, async () => {
      const state = this.shown;
      if (this.#model.restore?.mustOfferPage && !await offerRestorePage(this.#model)) return;
      const result = state && await this.act(() => ask(state));
      if (result !== null) this.#status.show(typeof result === 'string' ? result : '', 'done');
      if (document.activeElement === document.body) this.listener.finished(); // its row is gone
    }), { name });
  }

  /**
   * @param {string} words
   * @param {string} name
   * @param {import('./payment_dialogs.js').AskForPayment} ask
   */
  paymentButton(words, name, ask) {
    return !this.kind.mayPay() ? '' : this.dialogButton(words, name,
      (state) => ask(state.paper, (payment, onRetry) => pay(state, payment, onRetry)));
  }

  /** @param {boolean} isJoint */
  async #settle(isJoint) {
    const { state } = this.form;
    if (state && this.form.isOutdated) {
      this.change(() => refuseOutdated(this, state));
      return;
    }
    const entry = state && !this.#status.busy && !this.#isAsking && this.form.read(state.paper);
    if (!entry) return;
    this.#isAsking = true;
    try {
      if (this.#model.restore?.mustOfferPage && !await offerRestorePage(this.#model)) return;
      await settle(this, state, entry, isJoint);
    } finally {
      this.#isAsking = false;
    }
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
    const paper = answer.invoice ?? answer.statement;
    // The form must not appear before the rows that say what the bill lacks.
    const work = paper.payouts ? [] : await readGuestWork(paper);
    if (read !== this.#reads) return false;
    this.shown = { path, paper, tag };
    this.work.show(paper, work);
    this.root.hidden = false;
    if (fillsForm) {
      this.form.root.hidden = !this.kind.mayPay() || isBlank(paper);
      this.form.fill(this.shown);
    } else if (tag !== this.form.state?.tag && this.#actions === 0) {
      this.form.markOutdated();
    }
    this.#draw(this.shown);
    return true;
  }

  /**
   * After a failed read the old state stays. If it is outdated, its ETag makes the server refuse a
   * payment that is based on it.
   * @param {boolean} fillsForm
   */
  async readAgain(fillsForm) {
    return this.shown !== null && await orNull(this.#read(fillsForm)) === true;
  }

  /** @param {State<Whole>} state */
  #draw({ paper, path }) {
    const { kind } = this;
    const { balance, currency, paddle, name } = paper;
    const notes = kind.notes(this.work.withoutShownLots(paper));
    const done = isBlank(paper) ? texts.checkout.nothing : texts.invoice.settled;
    const owes = paper.payouts ? balance < 0 : balance > 0;
    this.#name.setAttribute('aria-label', partyWords(paper));
    this.#name.replaceChildren(...paddle && name && paper.merged_into === undefined
      ? [element('b', {}, paddle), ' ', name] : [partyWords(paper)]);
    this.#balance.replaceChildren(...balance === 0
      ? [notes.length > 0 ? texts.checkout.nothingDue : done]
      : [element('small', {}, owes ? texts.checkout.toPay : texts.checkout.toPayOut), ' ',
        element('b', {}, moneyOf(Math.abs(balance), currency))]);
    replaceKeepingFocus(this.#notes, ...notes.map((note) => element('li', {}, note)));
    replaceKeepingFocus(this.#cardNotes, ...kind.cardNotes?.(paper) ?? []);
    const undoButton = (/** @type {Api.Payment} */ entry) => (!kind.mayPay() ? ''
      : this.dialogButton(texts.checkout.undo, 'undo', () => askToUndo(paper, entry)));
    this.#lines.show(isBlank(paper) ? []
      : [...kind.lines(paper, path), ...paymentLines(paper, this.#model, undoButton)]);
    replaceKeepingFocus(this.#foot, ...kind.foot(paper, path));
    setText(this.#documents, documentNotes(paper).join('\n'));
    replaceKeepingFocus(this.more,
      ...documentButtons(this, paper, isBlank(paper)), ...kind.actions(paper, path));
  }
}

/** @param {Party & Pick<Api.Invoice, 'delivery'>} party */
function summaryOf({ total, paid, delivery }) {
  return JSON.stringify([total, paid, delivery]);
}

/** @param {Paper} paper */
function isBlank({ lines, documents, payments, lots, payouts, open_lots: open }) {
  return [lines, documents, payments, lots, payouts, open].every((list) => !list?.length);
}
