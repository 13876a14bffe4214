// The choice of how money is paid at the desk. Only a saved card makes Gavel move money; with the
// other methods it records what the desk has done.

import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { METHODS } from '../settlement/bill_tables.js';

/** @typedef {Api.PaymentMethod | 'saved_card' | ''} Method '': none is chosen */

/** At the desk, `card` must not be mistaken for the guest's saved card. */
export const DESK_METHODS = { ...METHODS, card: texts.checkout.terminal };
const SHOWN_AT_FIRST = 2;

/**
 * The method by which money goes back: the one by which most of it was paid. '' if it was paid only
 * by card through a provider, since the desk then cannot return it in the same way.
 * @param {Paper} paper
 * @returns {Api.PaymentMethod | ''}
 */
export function methodOfReturn(paper) {
  /** @type {Map<Api.PaymentMethod, number>} */
  const sums = new Map();
  for (const { method, amount, provider_id: provider } of paper.payouts ?? paper.payments) {
    if (method !== 'card' || !provider) sums.set(method, (sums.get(method) ?? 0) + amount);
  }
  const [largest] = [...sums].filter(([, sum]) => sum > 0).sort((a, b) => b[1] - a[1]);
  return largest?.[0] ?? (paper.paid > 0 ? '' : 'cash');
}

export class MethodChoice {
  #choices;
  #isChosen = false; // by the user
  #other = button(texts.invoice.other, () => this.#unfold());
  problem = element('p', { className: 'field-problem', role: 'alert' });

  /** @param {Api.PaymentMethod[]} methods the usual ones first */
  constructor(methods) {
    const words = { ...DESK_METHODS, saved_card: texts.checkout.savedCard };
    this.#choices = [/** @type {const} */ ('saved_card'), ...methods].map((value) => {
      const radio = element('input', { type: 'radio', name: 'method', value });
      const caption = element('span', {}, words[value]);
      return { value, radio, label: element('label', {}, radio, caption) };
    });
    this.root = element('div', {
      className: 'button-choice method-choice', role: 'group', ariaLabel: texts.checkout.method,
    }, ...this.#choices.map(({ label }) => label), this.#other);
    this.root.addEventListener('input', () => {
      this.#isChosen = true;
      setText(this.problem, '');
    });
  }

  /** @returns {Method} */
  get value() { return this.#choices.find(({ radio }) => radio.checked)?.value ?? ''; }

  /** @param {Method} method */
  set value(method) {
    this.#isChosen = false;
    for (const { value, radio } of this.#choices) radio.checked = value === method;
  }

  /**
   * Keeps the method that the user has chosen. A guest with a saved card expects to pay with it, so
   * cash is never proposed for her.
   * @param {'none' | 'chargeable' | 'blocked'} card
   * @param {Method} [proposed] instead of the first method
   */
  offer(card, proposed) {
    const offered = this.#choices.slice(card === 'chargeable' ? 0 : 1);
    if (!this.#isChosen || !offered.some(({ radio }) => radio.checked)) {
      this.value = proposed ?? (card === 'blocked' ? '' : offered[0].value);
    }
    this.#other.hidden = offered.findIndex(({ radio }) => radio.checked) >= SHOWN_AT_FIRST;
    const shown = this.#other.hidden ? offered : offered.slice(0, SHOWN_AT_FIRST);
    for (const choice of this.#choices) choice.label.hidden = !shown.includes(choice);
    setText(this.problem, '');
  }

  #unfold() {
    const rest = this.#choices.slice(1).filter(({ label }) => label.hidden);
    for (const { label } of rest) label.hidden = false;
    rest[0].radio.focus();
    rest[0].radio.click();
    this.#other.hidden = true;
  }
}
