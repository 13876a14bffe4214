// The desk enters bids, paper sheets and the hammer, by keyboard alone: lot, bidder, amount, Enter.

import { isRefusal } from '../../../../connection/requests.js';
import { formatMoney } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import {
  DESK_ENTRIES_SHOWN, SALE_NAME_SHOWN, UNDO_SECONDS, WAITING_POLL_MS,
} from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { button, select, textInput } from '../../../../parts/controls.js';
import { element, setText, timeElement } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { finderByNumber } from '../../../../parts/lot_entries.js';
import { dataText } from '../../../../parts/table.js';
import { isOpen, lotNumberOf } from '../../../../state/auction.js';
import { isSalePaused, isScheduled } from '../../../../state/rules.js';
import { texts } from '../../../../texts/staff_texts.js';
import { standingWords } from '../corrections/lot_words.js';
import { LeaveGuard } from '../../frame/forms/leave_guard.js';
import { PageSale, saleHash } from '../../frame/page_sale.js';
import { lotsOf } from '../../frame/sale_field.js';
import { enter } from './entries.js';
import { HeldKeys } from './held_keys.js';
import { GuestField, guestWords } from '../../guests/fields/guest_field.js';
import { WaitingGuests } from '../../guests/fields/waiting_guests.js';

/** @type {Record<string, string>} */
const HINTS = {
  bid: texts.desk.bidHint, paper: texts.desk.paperHint, hammer: texts.desk.hammerHint,
};

export class DeskPage {
  #model;
  #sale;
  #kind = new Field(texts.desk.kind, select('kind', {
    bid: texts.desk.bid, paper: texts.desk.paper, hammer: texts.desk.hammer,
  }));
  #lot = new Field(texts.operators.lot, textInput('lot'));
  #waiting;
  /** @type {GuestField} */
  #guest = new GuestField(() => this.#sale.id);
  #amount = new AmountField(texts.operators.amount, { name: 'amount' });
  #fields = [this.#lot, this.#guest, this.#amount];
  /** @type {HeldKeys} */
  #held = new HeldKeys({
    mayBeLot: (text) => /^(\S*\d\S*)?$/.test(text) || this.#lotOf(text) !== undefined,
    onChange: () => this.#drawHeld(),
    onResume: (isByKey) => {
      this.#dropHeld();
      if (isByKey) goTo(this.#lot);
    },
  });
  #halt = element('p', { className: 'desk-halt', role: 'alert' });
  #heldLines = element('p', { className: 'desk-held data' });
  #isOpen = false;
  #undo = button(texts.desk.undo, () => this.#takeBack());
  /** @type {{undo: import('./entries.js').Entered['undo'], until: number}} */
  #last = { undo: null, until: 0 };
  #entries = element('ol', { className: 'desk-entries' });
  #form;
  #status;
  /** @type {LeaveGuard} */
  #guard = new LeaveGuard(() => Number(this.#status.busy));

  actions = element('a', { className: 'button', textContent: texts.importing.results });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.draw());
    this.#waiting = new WaitingGuests(model, 'desk');
    const fields = this.#fields;
    this.#form = element('form', { id: 'desk-form', noValidate: true },
      element('div', { className: 'desk-fields' }, ...fields.map(({ root }) => root)),
      element('div', { className: 'sale-actions' },
        element('button', { className: 'button button-primary', textContent: texts.desk.enter }),
        this.#undo, statusLine()));
    this.#status = new FormStatus(this.#form);
    this.#entries.setAttribute('aria-label', texts.desk.entries);
    this.root = element('div', { className: 'view sheet' },
      element('div', { className: 'filters' }, this.#kind.root),
      this.#form, this.#waiting.root, this.#halt, this.#heldLines, this.#entries);

    for (const [i, { control }] of fields.slice(0, -1).entries()) {
      control.enterKeyHint = 'next';
      control.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
        if (event.key !== 'Enter' || event.isComposing) return;
        event.preventDefault();
        goTo(fields[i + 1]);
      });
    }
    for (const { control } of [this.#kind, this.#lot]) {
      control.addEventListener('input', () => this.draw());
    }
    this.#form.addEventListener('submit', (/** @type {Event} */ event) => {
      event.preventDefault();
      this.#send((onRetry) => this.#submitOrHalt(onRetry));
    });
  }

  /** @param {import('../../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#guard.open();
    this.#isOpen = true;
    this.#held.open();
    this.tick();
    this.actions.href = saleHash(address.saleId, 'results');
    // Deferred, since the heading of a new view receives the focus first.
    queueMicrotask(() => this.#lot.control.focus({ preventScroll: true }));
  }

  close() {
    this.#guard.close();
    this.#isOpen = false;
    this.#held.close();
    this.#dropHeld();
  }

  tick() {
    this.#waiting.follow(this.#sale.sale);
    if (!document.hidden) this.#waiting.refresh(WAITING_POLL_MS);
    this.#undo.hidden = this.#last.undo === null || this.#model.clock.now() > this.#last.until;
  }

  draw() {
    this.#kind.setHint(HINTS[this.#kind.value]);
    const lot = this.#lotOf(this.#lot.value);
    const none = this.#lot.value.trim() === '' ? texts.desk.lotHint : texts.desk.noLot;
    this.#lot.setHint(lot === undefined ? none
      : `${shortened(lot.name, SALE_NAME_SHOWN)}. ${standingWords(lot)}`);
    const least = this.#kind.value === 'bid' && lot !== undefined && isOpen(lot)
      ? lot.rules?.min_next_bid : null;
    const hint = least ? texts.bid.atLeast({ amount: formatMoney(least, lot?.currency) }) : '';
    this.#amount.setHint(least && lot?.live ? `${hint}. ${texts.clerk.asMaximum}` : hint);
  }

  /** @param {string} number */
  #lotOf(number) {
    return finderByNumber(lotsOf(this.#model, this.#sale.id))(number);
  }

  /**
   * Holds the keys during the request, and replays them unless the desk has halted.
   * @param {(onRetry: () => void) => Promise<string>} request resolves with its result in words
   */
  async #send(request) {
    if (this.#status.busy) return;
    this.#held.state = 'sending';
    this.#drawHeld();
    try {
      await this.#status.follow(request, (/** @type {string} */ words) => words);
    } catch (error) {
      this.#held.state = 'halted';
      throw error;
    } finally {
      if (!this.#held.isComplete) this.#held.state = 'halted';
      if (!this.#isOpen) this.#dropHeld();
      this.#drawHeld();
    }
    if (this.#held.state !== 'sending') return;
    this.#held.replay((key) => this.#press(key));
    this.#drawHeld();
  }

  /** @param {string} key that was held */
  #press(key) {
    const at = Math.max(this.#fields.findIndex((one) => one.control === document.activeElement), 0);
    const { control } = this.#fields[at];
    if (!/[\t\n]/.test(key)) {
      control.focus();
      control.setRangeText(key, control.selectionStart ?? 0, control.selectionEnd ?? 0, 'end');
      control.dispatchEvent(new InputEvent('input', { bubbles: true }));
    } else if (control !== this.#amount.control) goTo(this.#fields[at + 1]);
    else if (key === '\n') this.#send((onRetry) => this.#submitOrHalt(onRetry));
  }

  #drawHeld() {
    const { state, entries } = this.#held;
    // A paste or an on-screen keyboard changes a field without a key that could be held.
    for (const { control } of this.#fields) control.readOnly = state !== 'typing';
    const words = state === 'halted' ? texts.desk.notEntered : texts.desk.typedAhead;
    setText(this.#halt, state === 'halted' ? texts.desk.halted : '');
    setText(this.#heldLines, linesOf(entries, words));
  }

  /** Ends a halt, and lists the entries that were typed during it. */
  #dropHeld() {
    const lines = linesOf(this.#held.entries, texts.desk.notEntered);
    if (lines !== '') this.#list(lines, 'missed');
    this.#held.clear();
    this.#drawHeld();
  }

  /** @param {() => void} onRetry */
  async #submitOrHalt(onRetry) {
    const typed = [this.#fields.map(({ value }) => value)];
    const halt = (words = texts.desk.notEntered) => {
      this.#held.state = 'halted';
      if (typed[0].join('') !== '') this.#list(linesOf(typed, words), 'missed');
    };
    try {
      const words = await this.#submit(onRetry);
      if (words === '') halt();
      if (words === '' && this.#held.isAttended) {
        this.#dropHeld();
        goTo(this.#lot);
      }
      return words;
    } catch (error) {
      halt(isRefusal(error, 'result_unknown') ? texts.desk.unanswered : undefined);
      throw error;
    }
  }

  /**
   * Resolves with the result in words, or with '' if nothing was entered.
   * @param {() => void} onRetry
   */
  async #submit(onRetry) {
    const kind = this.#kind.value;
    const lot = this.#lotOf(this.#lot.value);
    if (!this.#lot.showProblem(problemOf(lot, kind)) || lot === undefined) return goTo(this.#lot);
    const amount = this.#amount.read({ currency: lot.currency });
    if (amount === undefined) return goTo(this.#amount);
    const guest = await this.#guest.check();
    if (guest === null) return goTo(this.#guest);
    goTo(this.#amount);
    const entered = await enter({
      kind, lot, bidder: `#${guest.number}`, name: guestWords(guest), amount,
      isByOperator: this.#model.identity.isOperator,
    }, onRetry);
    if (entered === null) return goTo(this.#amount);
    this.#form.reset();
    // The next bid is often for the same lot.
    if (kind === 'bid') this.#lot.control.value = lotNumberOf(lot);
    this.#guest.draw();
    return this.#note(entered);
  }

  #takeBack() {
    const { undo } = this.#last;
    if (undo === null || this.#held.state !== 'typing') return;
    this.#send(async (onRetry) => this.#note({ words: await undo(onRetry), undo: null }));
  }

  /** @param {import('./entries.js').Entered} entered */
  #note({ words, undo }) {
    this.#last = { undo, until: this.#model.clock.now() + UNDO_SECONDS };
    this.#list(words, 'entered');
    goTo(this.#lot);
    this.tick();
    this.draw();
    return words;
  }

  /**
   * Each kind has its own limit, so accepted entries never push a missed one off the list.
   * @param {string} words
   * @param {'entered' | 'missed'} kind
   */
  #list(words, kind) {
    this.#entries.prepend(element('li', { className: `desk-${kind}` },
      timeElement(this.#model.clock.now()), dataText(words)));
    this.#entries.querySelectorAll(`.desk-${kind}`)[DESK_ENTRIES_SHOWN]?.remove();
  }
}

/**
 * @param {string[][]} entries each as its lot, bidder and amount
 * @param {(values: {entry: string}) => string} words
 */
function linesOf(entries, words) {
  return entries.map((values) => words({ entry: values.map((one) => one || '–').join(' · ') }))
    .join('\n');
}

/**
 * Focuses the field and selects its text, so that the next key replaces it. Returns '', for use as
 * an empty status message.
 * @param {Field<HTMLInputElement>} field
 */
function goTo({ control }) {
  control.focus();
  control.select();
  return '';
}

/**
 * @param {Lot | undefined} lot
 * @param {string} kind
 */
function problemOf(lot, kind) {
  if (lot === undefined) return texts.desk.lotWanted;
  if (lot.cancelled) return texts.rules.cancelled;
  if (isScheduled(lot)) return texts.desk.notOpen;
  if (lot.live && isOpen(lot) && lot.live.stage !== 'UPCOMING') return texts.clerk.useConsole;
  if (kind !== 'bid') return null;
  if (isSalePaused(lot)) return texts.desk.paused;
  return isOpen(lot) ? null : texts.desk.over;
}
