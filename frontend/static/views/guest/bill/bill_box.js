// A guest's bill as a box: the sum and the way to pay it, with everything else folded away.

import { element, replaceKeepingFocus } from '../../../parts/element.js';

/**
 * @typedef {object} Bill
 * @property {string} key identifies the bill across redraws
 * @property {string} heading
 * @property {string} balance
 * @property {boolean} [isDue] `balance` is the amount that the guest must pay
 * @property {(Node | string)[]} [shown] what she must see or press
 * @property {string} summary the words that unfold the rest
 * @property {boolean} [isSummaryPrimary] she pays after unfolding
 * @property {(Node | string)[]} folded
 */

/** Boxes that stay folded or unfolded when they are drawn again. */
export class BillBoxes {
  /** @type {Map<string, HTMLDetailsElement>} by key */
  #details = new Map();
  #areUnfolded = false;

  /** Applies to the boxes that are drawn later, too. @param {boolean} areUnfolded */
  unfold(areUnfolded) {
    this.#areUnfolded = areUnfolded;
    for (const details of this.#details.values()) details.open = areUnfolded;
  }

  /**
   * @param {HTMLElement} list
   * @param {Bill[]} bills
   */
  draw(list, bills) {
    const focused = bills.find(({ key }) => (
      this.#details.get(key)?.firstElementChild === document.activeElement));
    replaceKeepingFocus(list, ...bills.map((bill) => this.#boxOf(bill)));
    if (focused !== undefined) this.#details.get(focused.key)?.querySelector('summary')?.focus();
  }

  /** @param {Bill} bill */
  #boxOf({ key, heading, balance, isDue = false, shown = [], summary, isSummaryPrimary, folded }) {
    const details = element('details', { open: this.#details.get(key)?.open ?? this.#areUnfolded },
      element('summary', { className: isSummaryPrimary ? 'button button-primary' : '' }, summary),
      element('div', { className: 'own-paper-details' }, ...folded));
    this.#details.set(key, details);
    return element('section', { className: 'own-paper' },
      element('div', {}, element('h3', { className: 'label data', textContent: heading }),
        element('p', { className: `bill-balance${isDue ? ' is-due' : ''}`, textContent: balance })),
      ...shown, details);
  }
}
