// The choice of how money is paid at the desk. Only a saved card makes Gavel move money; with the
// other methods it records what the desk has done.

import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { texts } from '../../texts/staff_texts.js';
import { METHODS } from '../settlement/bill_tables.js';

/** At the desk, `card` must not be mistaken for the guest's saved card. */
export const DESK_METHODS = { ...METHODS, card: texts.checkout.terminal };

/** @extends {Field<HTMLSelectElement>} */
export class MethodField extends Field {
  #chosen = '';

  constructor() {
    super(texts.checkout.method, element('select', { name: 'method' }));
    this.control.addEventListener('input', () => {
      this.#chosen = this.value;
      this.#explain();
    });
    this.offer('none');
  }

  get isSavedCard() { return this.value === 'saved_card'; }

  /** The method to record; null for the saved card, and while none is chosen. */
  get recorded() {
    return Object.hasOwn(METHODS, this.value) ? /** @type {Api.PaymentMethod} */ (this.value)
      : null;
  }

  /** The next offer() starts with its own first method. */
  forgetChoice() { this.#chosen = ''; }

  /**
   * A guest with a saved card expects to pay with it, so cash is never proposed for her.
   * @param {'none' | 'chargeable' | 'blocked'} savedCard
   */
  offer(savedCard) {
    const first = {
      none: {}, chargeable: { saved_card: texts.checkout.savedCard },
      blocked: { '': texts.checkout.chooseMethod },
    }[savedCard];
    this.control.replaceChildren(...Object.entries({ ...first, ...DESK_METHODS })
      .map(([value, words]) => new Option(words, value)));
    this.control.value = this.#chosen;
    if (this.control.selectedIndex < 0) this.control.selectedIndex = 0;
    this.clear();
    this.#explain();
  }

  #explain() {
    this.setHint(this.value === 'card' ? texts.checkout.terminalHint : '');
  }
}
