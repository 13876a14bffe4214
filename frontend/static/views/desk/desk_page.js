// The desk enters bids, paper sheets and the hammer, by keyboard alone: lot, bidder, amount, Enter.

import { formatMoney } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import {
  DESK_ENTRIES_SHOWN, SALE_NAME_SHOWN, UNDO_SECONDS, WAITING_POLL_MS,
} from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { button, select, textInput } from '../../parts/controls.js';
import { element, timeElement } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { finderByNumber } from '../../parts/lot_entries.js';
import { dataText } from '../../parts/table.js';
import { isOpen, lotNumberOf } from '../../state/auction.js';
import { isSalePaused, isScheduled } from '../../state/rules.js';
import { texts } from '../../texts/staff_texts.js';
import { standingWords } from '../corrections/lot_words.js';
import { LeaveGuard } from '../frame/leave_guard.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { lotsOf } from '../frame/sale_field.js';
import { enter } from './entries.js';
import { GuestField, guestWords } from '../guest_fields/guest_field.js';
import { WaitingGuests } from '../guest_fields/waiting_guests.js';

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
    const fields = [this.#lot, this.#guest, this.#amount];
    this.#form = element('form', { id: 'desk-form', noValidate: true },
      element('div', { className: 'desk-fields' }, ...fields.map(({ root }) => root)),
      element('div', { className: 'sale-actions' },
        element('button', { className: 'button button-primary', textContent: texts.desk.enter }),
        this.#undo, statusLine()));
    this.#status = new FormStatus(this.#form);
    this.#entries.setAttribute('aria-label', texts.desk.entries);
    this.root = element('div', { className: 'view sheet' },
      element('div', { className: 'filters' }, this.#kind.root),
      this.#form, this.#waiting.root, this.#entries);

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
      this.#status.follow((/** @type {() => void} */ onRetry) => this.#submit(onRetry),
        (/** @type {string} */ words) => words);
    });
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#guard.open();
    this.tick();
    this.actions.href = saleHash(address.saleId, 'results');
    // Deferred, since the heading of a new view receives the focus first.
    queueMicrotask(() => this.#lot.control.focus({ preventScroll: true }));
  }

  close() { this.#guard.close(); }

  tick() {
    this.#waiting.follow(this.#sale.sale);
    if (!document.hidden) this.#waiting.refresh(WAITING_POLL_MS);
    this.#undo.hidden = this.#last.undo === null || this.#model.clock.now() > this.#last.until;
  }

  draw() {
    this.#kind.setHint(HINTS[this.#kind.value]);
    const lot = this.#found;
    const none = this.#lot.value.trim() === '' ? texts.desk.lotHint : texts.desk.noLot;
    this.#lot.setHint(lot === undefined ? none
      : `${shortened(lot.name, SALE_NAME_SHOWN)}. ${standingWords(lot)}`);
    const least = this.#kind.value === 'bid' && lot !== undefined && isOpen(lot)
      ? lot.rules?.min_next_bid : null;
    const hint = least ? texts.bid.atLeast({ amount: formatMoney(least, lot?.currency) }) : '';
    this.#amount.setHint(least && lot?.live ? `${hint}. ${texts.clerk.asMaximum}` : hint);
  }

  get #found() {
    return finderByNumber(lotsOf(this.#model, this.#sale.id))(this.#lot.value);
  }

  /**
   * Resolves with the result in words.
   * @param {() => void} onRetry
   */
  async #submit(onRetry) {
    const kind = this.#kind.value;
    const lot = this.#found;
    if (!this.#lot.showProblem(problemOf(lot, kind)) || lot === undefined) return goTo(this.#lot);
    const amount = this.#amount.read({ currency: lot.currency });
    if (amount === undefined) return goTo(this.#amount);
    // Keys that are pressed before the answer must not change this entry.
    const controls = [this.#lot, this.#guest, this.#amount].map(({ control }) => control);
    for (const control of controls) control.readOnly = true;
    try {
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
    } finally {
      for (const control of controls) control.readOnly = false;
    }
  }

  #takeBack() {
    const { undo } = this.#last;
    if (undo !== null) this.#status.follow(undo, (words) => this.#note({ words, undo: null }));
  }

  /** @param {import('./entries.js').Entered} entered */
  #note({ words, undo }) {
    const now = this.#model.clock.now();
    this.#last = { undo, until: now + UNDO_SECONDS };
    this.#entries.prepend(element('li', {}, timeElement(now), dataText(words)));
    this.#entries.children[DESK_ENTRIES_SHOWN]?.remove();
    goTo(this.#lot);
    this.tick();
    this.draw();
    return words;
  }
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
