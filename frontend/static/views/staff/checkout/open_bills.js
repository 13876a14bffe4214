// Settles the open bills of a sale at once. It charges the saved cards, and mails the other bills,
// after the user has seen a preview.

import { chargeCards, chargesPath } from '../../../connection/charges.js';
import { answerAt, Loader } from '../../../connection/loader.js';
import { mailStates, readUnsentMails } from '../../../connection/unsent_mails.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { CHARGE_POLL_MS, CHARGES_SHOWN, INVOICES_POLL_MS, MAILS_POLL_MS } from '../../../limits.js';
import { button, check } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { texts } from '../../../texts/staff_texts.js';
import { askToGiveUpCharges, inWords } from './bill/card_charge.js';
import { readLacks } from './bill/issuing.js';
import { OpenWorkList } from '../frame/open_work.js';
import { offerRestorePage } from '../frame/restore_notice.js';
import { billTable, moneyOf, partyWords } from '../../common/bill/bill_tables.js';
import { mailBills } from './reminders.js';
import { sumOf } from './report_result.js';
import { hasAgreedPart, stepFor } from './settling_steps.js';

/** @typedef {import('./settling_steps.js').Step} Step */

/** @type {Api.Work['kind'][]} */
const CHANGES_BILLS = ['knocked_down', 'unknown_paddle', 'card_case', 'found_payment', 'postage'];

export class OpenBills {
  #model;
  #onChange;
  /** @type {Api.Sale | null} */
  #sale = null;
  /** @type {Step[]} */
  #steps = [];
  /** @type {Loader<Api.ChargePreview>} */
  #preview = new Loader(answerAt((id) => `${chargesPath(id)}/preview`, 'due', ['due']),
    { pauseMs: INVOICES_POLL_MS, onChange: () => this.#onChange(false) });
  /** @type {Loader<Api.ChargeList>} */
  #charges = new Loader(answerAt(chargesPath, 'charges', ['charges']), {
    pauseMs: (list) => (list?.progress.pending ? CHARGE_POLL_MS : INVOICES_POLL_MS),
    onChange: () => this.#readAgain(),
  });
  /** @type {Loader<Api.CardStatus>} */
  #cards = new Loader(answerAt('api/cards', 'problems'),
    { isQuiet: true, pauseMs: INVOICES_POLL_MS, onChange: () => this.#onChange(false) });
  /** The time of the newest request to pay in the list of bills. */
  #lastRequest = 0;
  #unsent = new Loader(
    async (id, signal) => ({ knows: this.#lastRequest, ...await readUnsentMails(id, signal) }), {
      isQuiet: true, onChange: () => this.#onChange(false),
      pauseMs: (unsent) => (unsent?.mails.some(({ status }) => status === 'pending')
        ? MAILS_POLL_MS : INVOICES_POLL_MS),
    });
  #charge = new StepBox('charge', texts.charging.chargeCards);
  #agreed = check('agreed', texts.charging.chargeAgreedParts);
  #mail = new StepBox('mail', texts.charging.mailBills);
  #left = element('div', { className: 'note' });
  #notes = element('ul', { className: 'party-notes data' });
  #review = button(texts.charging.review, () => this.#ask(), 'button button-primary');
  #promise = element('p', { className: 'note' }, texts.charging.nothingYet);
  #progress = element('p', { role: 'status' });
  #mailed = element('p', { role: 'status' });
  #giveUp = button(texts.charging.giveUpAll,
    () => askToGiveUpCharges(this.#sale?.id ?? '', undefined).then(() => this.#charges.refresh()));

  root = element('section', { className: 'open-bills', hidden: true },
    element('h3', {}, texts.charging.settleAll), this.#charge.root, this.#agreed.root,
    this.#mail.root, this.#left, this.#notes, this.#review, this.#promise, this.#progress,
    this.#mailed, this.#giveUp);

  /**
   * @param {Model} model
   * @param {(areBillsOutdated: boolean) => void} onChange must call draw()
   */
  constructor(model, onChange) {
    this.#model = model;
    this.#onChange = onChange;
    this.root.addEventListener('change', () => onChange(false));
  }

  /**
   * Returns what is known about each open bill, by its bidder.
   * @param {Api.Sale | null} sale
   * @param {Api.Invoice[]} invoices without their lines
   */
  draw(sale, invoices) {
    const { openWork } = this.#model;
    if (sale?.id !== this.#sale?.id) this.#reset();
    this.#sale = sale;
    const hasCards = sale?.takes_cards
      || openWork?.entries.some(({ kind }) => kind === 'pending_charge');
    for (const loader of [this.#preview, this.#charges, this.#cards]) {
      loader.follow(sale && hasCards ? sale.id : null);
    }
    this.#followMails(sale, invoices);
    this.#steps = this.#stepsFor(invoices);
    this.#drawSteps();
    this.#drawProgress();
    // Without the preview, a guest with a saved card would be taken for one who needs a mail.
    const isKnown = !hasCards || this.#preview.state === 'current';
    this.#review.hidden = !isKnown || this.#chosen.length === 0;
    this.#promise.hidden = this.#review.hidden;
    this.root.hidden = Boolean(sale?.rehearsal) || (hasCards && this.#preview.state === 'loading')
      || (this.#steps.length === 0 && this.#progress.textContent === '');
    return new Map(this.#steps.map((step) => [step.invoice.bidder, step]));
  }

  /**
   * @param {Api.Sale | null} sale
   * @param {Api.Invoice[]} invoices
   */
  #followMails(sale, invoices) {
    const before = this.#lastRequest;
    this.#lastRequest = invoices.reduce(
      (last, { overview }) => Math.max(last, overview?.asked_at ?? 0), 0);
    if (this.#lastRequest > before) this.#unsent.refresh();
    this.#unsent.follow(sale && this.#model.identity.ways.includes('email') ? sale.id : null);
  }

  /** @param {Api.Invoice[]} invoices */
  #stepsFor(invoices) {
    const { identity, clock } = this.#model;
    const cards = new Map(this.#preview.data?.due.map((row) => [row.bidder, row]));
    const charges = new Map(this.#charges.data?.charges.map((one) => [one.bidder, one]));
    const unsent = this.#unsent.data;
    const stateOf = unsent && mailStates(unsent, 'bill');
    /** @param {Api.Invoice} invoice */
    const mailOf = ({ account, overview }) => {
      if (!identity.ways.includes('email')) return 'off';
      const isKnown = unsent && stateOf && (overview?.asked_at ?? 0) <= unsent.knows;
      return isKnown ? stateOf(account) : 'pending';
    };
    const options = { chargesAgreedParts: this.#agreed.control.checked, now: clock.now() };
    return invoices.filter(({ balance }) => balance > 0).map((invoice) => stepFor(invoice,
      cards.get(invoice.bidder), charges.get(invoice.bidder),
      { ...options, mail: mailOf(invoice) }));
  }

  #drawSteps() {
    const { identity, house } = this.#model;
    const { due = [], restore } = this.#preview.data ?? {};
    const mayCharge = identity.isOperator && restore === undefined;
    this.#charge.draw(this.#stepsOf('charge'), mayCharge);
    this.#mail.draw(this.#stepsOf('mail'), true);
    this.#agreed.root.hidden = !mayCharge || !due.some(hasAgreedPart);
    this.#left.replaceChildren(...[...lineOf(this.#stepsOf('asked'), texts.charging.askedLately),
      ...lineOf(this.#stepsOf('sending'), texts.charging.waitForMail),
      ...lineOf(this.#stepsOf('unreachable'), texts.charging.unreachable)]);
    this.#notes.replaceChildren(...[
      this.#cards.data?.failing && texts.charging.failing,
      this.#unsent.data?.status === 'off' && texts.mails.off,
      !this.#mail.root.hidden && !this.#sale?.takes_cards && !house.tellsHowToPay
        && texts.charging.noWayToPay,
      restore?.searching && texts.charging.searching,
      restore?.confirmed === false && texts.charging.afterRestore,
      !identity.isOperator && !this.#charge.root.hidden && texts.charging.onlyOperators,
    ].flatMap((words) => (words ? element('li', {}, words) : [])));
  }

  #reset() {
    for (const box of this.root.querySelectorAll('input')) box.checked = box.defaultChecked;
    setText(this.#mailed, '');
  }

  #readAgain() {
    this.#preview.refresh();
    this.#cards.refresh();
    this.#model.openWork?.refresh();
    this.#onChange(true);
  }

  /** @param {Step['action']} wanted */
  #stepsOf(wanted) {
    return this.#steps.filter(({ action }) => action === wanted);
  }

  get #chosen() { return [...this.#charge.chosen, ...this.#mail.chosen]; }

  #drawProgress() {
    const list = this.#charges.data;
    this.#giveUp.hidden = !list?.progress.pending || !this.#model.identity.isOperator;
    if (!list?.charges.length) {
      setText(this.#progress, '');
      return;
    }
    const { succeeded, failed, pending, given_up: givenUp, skipped } = list.progress;
    const summary = skipped > 0 ? texts.charging.progressSkipped : texts.charging.progress;
    setText(this.#progress, summary({
      succeeded, failed, skipped, pending: pending + givenUp,
      amount: moneyOf(list.total, list.currency),
    }));
  }

  /** Sends the amounts that the user has seen, even if bills have changed since. */
  async #ask() {
    const sale = this.#sale;
    const [charged, mailed] = [this.#charge.chosen, this.#mail.chosen];
    if (sale === null) return;
    if (this.#model.restore?.mustOfferPage && !await offerRestorePage(this.#model)) return;
    const work = new OpenWorkList(this.#model, { isOfGuest: true });
    const { entries = [] } = this.#model.openWork ?? {};
    work.draw(sale, { entries: entries.filter(({ kind }) => CHANGES_BILLS.includes(kind)) });
    const rows = [...charged, ...mailed].slice(0, CHARGES_SHOWN).map((step) => [
      [element('span', { className: 'data' }, partyWords(step.invoice)),
        element('small', { className: 'data' }, step.plan)], moneyOf(step.amount, sale.currency)]);
    const all = charged.length + mailed.length;
    const growth = sale.open_lots ? texts.charging.openLots({ count: sale.open_lots })
      : texts.charging.saleOpen;
    const action = [this.#charge.summary, this.#mail.summary].filter(Boolean).join(' · ');
    const words = await askAndSend({
      title: texts.charging.settleAll, action, danger: charged.length > 0,
      content: [
        ...sale.state === 'CLOSED' ? [] : [growth], work.root,
        billTable(texts.charging.settleAll, [texts.checkout.buyer, texts.invoice.amount], rows),
        ...all > rows.length ? [texts.charging.furtherBills({ count: all - rows.length })] : [],
        ...mailed.some(({ issues }) => issues)
          ? [...await readLacks(sale.id), texts.checkout.issueHint] : [],
        ...charged.length > 0 ? [texts.charging.finalWarning] : [],
      ],
      send: async (_, onRetry) => {
        await chargeCards(sale.id, charged.map(chargeOf), onRetry)
          .catch((/** @type {unknown} */ error) => { throw inWords(error); });
        charged.length = 0; // another press after an error must not repeat them
        return mailBills(sale.id, mailed.map((step) => step.invoice), onRetry);
      },
    });
    setText(this.#mailed, words ?? '');
    this.#charges.refresh();
    this.#readAgain();
  }
}

/** A checkbox for one kind of step, with the number of its bills and their sum. */
class StepBox {
  #box;
  #wordsOf;
  #words = element('span');
  #sum = element('span');
  /** @type {Step[]} */
  #steps = [];

  /**
   * @param {string} name
   * @param {(values: {count: number}) => string} wordsOf
   */
  constructor(name, wordsOf) {
    this.#box = check(name, '', true);
    this.#wordsOf = wordsOf;
    this.root = this.#box.root;
    this.root.append(this.#words, this.#sum);
  }

  get chosen() {
    const { checked, disabled } = this.#box.control;
    return checked && !disabled ? [...this.#steps] : [];
  }

  get summary() {
    return this.chosen.length === 0 ? '' : `${this.#words.textContent}: ${this.#sum.textContent}`;
  }

  /**
   * @param {Step[]} steps
   * @param {boolean} isAllowed
   */
  draw(steps, isAllowed) {
    this.#steps = steps;
    this.root.hidden = steps.length === 0;
    this.#box.control.disabled = !isAllowed;
    setText(this.#words, this.#wordsOf({ count: steps.length }));
    setText(this.#sum, sumWords(steps));
  }
}

/** @param {Step[]} steps */
function sumWords(steps) {
  return formatMoneyBriefly(sumOf(steps.map(({ amount }) => amount)), steps[0]?.invoice.currency);
}

/**
 * @param {Step[]} steps
 * @param {(values: {count: number}) => string} wordsOf
 */
function lineOf(steps, wordsOf) {
  return steps.length === 0 ? [] : [element('p', { className: 'unsettled' },
    element('span', {}, wordsOf({ count: steps.length })), element('span', {}, sumWords(steps)))];
}

/** @param {Step} step */
function chargeOf({ invoice: { account }, amount, balance }) {
  return { account: account ?? 0, amount, ...amount < balance && { balance } };
}
