// The choice of how money is paid at the desk. Only a saved card makes Gavel move money; with the
// other methods it records what the desk has done.

import { button } from '../../../../parts/button.js';
import { ButtonChoice } from '../../../../parts/button_choice.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { METHODS } from '../../../common/bill/bill_tables.js';

/** @typedef {Api.PaymentMethod | 'saved_card' | ''} Method '': none is chosen */

/** At the desk, `card` must not be mistaken for the guest's saved card. */
export const DESK_METHODS = { ...METHODS, card: texts.checkout.terminal };
const WORDS = { ...DESK_METHODS, saved_card: texts.checkout.savedCard, '': '' };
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
  /** @type {ButtonChoice<Method>} */
  #choice;
  #methods;
  /** @type {Method[]} */
  #offered = [];
  #isChosen = false; // by the user
  #other = button(texts.invoice.other, () => this.#unfold());
  problem = element('p', { className: 'field-problem', role: 'alert' });

  /** @param {Api.PaymentMethod[]} methods the usual ones first */
  constructor(methods) {
    this.#methods = methods;
    const words = ['saved_card', ...methods].map((method) => [method, '']); // #draw() has them
    this.#choice = new ButtonChoice(texts.checkout.method, Object.fromEntries(words), () => {
      this.#isChosen = true;
      setText(this.problem, '');
    }, 'method-choice');
    this.root = this.#choice.root;
    this.root.append(this.#other);
  }

  get value() {
    return /** @type {Method} */ (this.root.querySelector(':checked')?.getAttribute('value') ?? '');
  }

  /** @param {Method} method */
  set value(method) {
    this.#isChosen = false;
    this.#choice.value = method;
  }

  /**
   * Keeps the method that the user has chosen. A guest with a saved card expects to pay with it, so
   * cash is never proposed for her.
   * @param {'none' | 'chargeable' | 'blocked'} card
   * @param {Method} [proposed] instead of the first method
   */
  offer(card, proposed) {
    this.#offered = card === 'chargeable' ? ['saved_card', ...this.#methods] : this.#methods;
    if (!this.#isChosen || !this.#offered.includes(this.value)) {
      this.value = proposed ?? (card === 'blocked' ? '' : this.#offered[0]);
    }
    this.#other.hidden = this.#offered.indexOf(this.value) >= SHOWN_AT_FIRST;
    this.#draw();
    setText(this.problem, '');
  }

  #draw() {
    const shown = this.#other.hidden ? this.#offered : this.#offered.slice(0, SHOWN_AT_FIRST);
    this.#choice.draw((method) => (shown.includes(method) ? WORDS[method] : null));
  }

  #unfold() {
    this.#other.hidden = true;
    this.#draw();
    const next = this.root.querySelector(`[value="${this.#offered[SHOWN_AT_FIRST]}"]`);
    if (!(next instanceof HTMLElement)) return;
    next.focus();
    next.click();
  }
}
