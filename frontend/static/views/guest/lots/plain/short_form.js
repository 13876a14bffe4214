// Creates an auction without rules, as the Python platform does: each bid above the price becomes
// the price. The welcome and the dialog show the same fields, so that entries survive the first
// lot's arrival.

import { createAuction } from '../../../../connection/writes.js';
import { formatRelative } from '../../../../format/locale.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { texts } from '../../../../texts/texts.js';

export const SAMPLE = { name: 'Laptop', starting_bid: 50 };
// In seconds; 0 is an auction without an end.
const DURATIONS = [60, 300, 3_600, 86_400, 0];
const USUAL_DURATION = 300;

export class ShortForm {
  #model;
  #onCreated;
  #name = new Field(texts.plain.name, element('input', { name: 'name', autocomplete: 'off' }));
  #start = new AmountField(texts.lot.startingBid, { name: 'starting_bid' });
  #end = new Field(texts.plain.ends, element('select', { name: 'duration_seconds' },
    ...DURATIONS.map((seconds) => element('option', {
      value: String(seconds), selected: seconds === USUAL_DURATION,
      textContent: seconds === 0 ? texts.plain.whenClosed : formatRelative(seconds),
    }))));

  #fields = element('div', { className: 'short-fields' },
    this.#name.root, this.#start.root, this.#end.root);

  #isEdited = false;

  /**
   * @param {Model} model
   * @param {(id: string) => void} onCreated
   */
  constructor(model, onCreated) {
    this.#model = model;
    this.#onCreated = onCreated;
    this.#fields.addEventListener('input', () => { this.#isEdited = true; });
  }

  /** Returns the form for the welcome, in which a sample is ready to be sent. */
  inPage() {
    if (!this.#isEdited) this.#fill(SAMPLE.name, String(SAMPLE.starting_bid));
    const form = element('form', { noValidate: true }, this.#fields,
      element('div', { className: 'box-actions' },
        element('button', { className: 'button button-primary', textContent: texts.plain.submit }),
        linkToAllRules()),
      statusLine());
    const status = new FormStatus(form);
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      const fields = this.#read();
      if (fields === null) {
        /** @type {HTMLElement | null} */ (form.querySelector('[aria-invalid]'))?.focus();
        return;
      }
      status.follow((onRetry) => this.#send(fields, onRetry), (id) => {
        this.#onCreated(id);
        return '';
      });
    });
    return form;
  }

  /** Shows the form in a dialog. */
  async ask() {
    if (!this.#isEdited) this.#fill('', '');
    const id = await askAndSend({
      title: texts.plain.start, action: texts.plain.submit,
      content: [this.#fields, linkToAllRules()],
      read: () => this.#read(), send: (fields, onRetry) => this.#send(fields, onRetry),
    });
    if (id !== null) this.#onCreated(id);
  }

  /**
   * @param {string} name
   * @param {string} start
   */
  #fill(name, start) {
    this.#name.control.value = name;
    this.#start.control.value = start;
    this.#name.clear();
    this.#start.clear();
  }

  /** @returns {Api.NewAuction | null} null after showing the problems */
  #read() {
    const { currency } = this.#model.house;
    const name = this.#name.value.trim();
    const hasName = this.#name.showProblem(name === '' ? texts.plain.nameWanted : null);
    const start = this.#start.read({ currency });
    if (!hasName || start === undefined) return null;
    const fields = { name, starting_bid: start, duration_seconds: Number(this.#end.value) };
    return currency === null ? fields : { ...fields, currency };
  }

  /**
   * @param {Api.NewAuction} fields
   * @param {OnRetry} onRetry
   */
  async #send(fields, onRetry) {
    const { auction } = await createAuction(fields, onRetry);
    this.#model.identity.addCreated(auction.id);
    this.#isEdited = false;
    return auction.id;
  }
}

function linkToAllRules() {
  return element('a', { href: '#/sell', textContent: texts.plain.allRules });
}
