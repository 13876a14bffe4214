// The limit for new guests of a sale. The first limit that an operator uses is stored with the
// sale, and from then on every form at every desk proposes it.

import { readItems } from '../../../../connection/items.js';
import { orNull } from '../../../../connection/requests.js';
import { editSale } from '../../../../connection/staff_requests.js';
import { formatForField, readAmount } from '../../../../format/amounts.js';
import { formatMoney } from '../../../../format/locale.js';
import { LEAST_PROPOSED_LIMIT } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { LimitField } from './account_fields.js';

/** @typedef {import('../../../../state/sales.js').Sale} Sale */
/** @typedef {{amount: number, name: string}} Price */

export class SaleLimitField extends LimitField {
  #model;
  /** @type {Sale | null} */
  #sale = null;
  /** @type {Price[]} the levels and prices of the sale's items, except tickets */
  #ofItems = [];
  #isTyped = false;
  /** @type {number | null | undefined} shown instead of the sale's limit */
  #present;
  #warning = element('span', { className: 'field-warning data', role: 'status' });

  /** @param {Model} model */
  constructor(model) {
    super(textOf(LEAST_PROPOSED_LIMIT));
    this.#model = model;
    this.root.append(this.#warning);
    this.control.addEventListener('input', () => {
      this.#isTyped = true;
      this.#warn();
    });
  }

  /**
   * Call it with each draw, since the sale's lots may still be on their way.
   * @param {Sale | null} sale
   */
  follow(sale) {
    const isOther = sale?.id !== this.#sale?.id;
    const hasOtherItems = isOther || sale?.item_count !== this.#sale?.item_count;
    this.#sale = sale;
    if (isOther) this.#isTyped = false;
    if (hasOtherItems) this.#readItems();
    if (!this.#isTyped && document.activeElement !== this.control) {
      const limit = sale?.guest_limit === undefined
        ? sale?.card_limit ?? proposedLimit(this.#highest) : sale.guest_limit;
      this.control.value = textOf(this.#present === undefined ? limit : this.#present);
    }
    this.#warn();
  }

  /**
   * Shows a guest's present limit instead of the sale's, unless the user has typed one.
   * @param {number | null | undefined} limit undefined: proposes the sale's again
   */
  showPresent(limit) {
    this.#present = limit;
    this.follow(this.#sale);
  }

  get isTyped() { return this.#isTyped; }

  /** @param {string | null} text null takes back what was typed */
  type(text) {
    this.#isTyped = text !== null;
    this.control.value = text ?? this.value;
    this.follow(this.#sale);
  }

  /**
   * Stores the limit with the sale, unless that has one already.
   * @param {number | null} limit
   * @param {OnRetry} onRetry
   */
  async keep(limit, onRetry) {
    const sale = this.#sale;
    if (sale === null || sale.guest_limit !== undefined || !this.#model.identity.isOperator) return;
    await editSale(sale.id, { guest_limit: limit }, onRetry);
    await this.#model.sales.refresh();
  }

  /** @returns {Price | undefined} */
  get #highest() {
    const saleId = this.#sale?.id;
    if (saleId === undefined) return undefined;
    this.#model.backlog?.need(saleId);
    let highest;
    for (const price of this.#ofItems) if (price.amount > (highest?.amount ?? 0)) highest = price;
    for (const lot of this.#model.store.auctions.values()) {
      const amount = lot.sale_id === saleId ? lot.starting_bid * (lot.units ?? 1) : 0;
      if (amount > (highest?.amount ?? 0)) highest = { amount, name: lot.name };
    }
    return highest;
  }

  async #readItems() {
    const sale = this.#sale;
    this.#ofItems = [];
    if (!sale?.item_count) return;
    const items = await orNull(readItems(sale.id));
    if (items === null || sale.id !== this.#sale?.id) return;
    this.#ofItems = items.filter(({ admits }) => !admits)
      .flatMap(({ name, price, levels = [] }) => (
        [price ?? 0, ...levels].map((amount) => ({ amount, name }))));
    this.follow(this.#sale);
  }

  #warn() {
    const { amount: limit } = this.value.trim() === '' ? {} : readAmount(this.value, {});
    const highest = this.#highest;
    setText(this.#warning, limit && highest && limit < highest.amount
      ? texts.guests.lowLimit(
        { amount: formatMoney(highest.amount, this.#sale?.currency ?? null), name: highest.name })
      : '');
  }
}

/**
 * A round amount that leaves room for bids above the highest price: 100, 200, 500, 1,000, …
 * @param {Price} [highest]
 */
function proposedLimit(highest) {
  for (let limit = LEAST_PROPOSED_LIMIT; ; limit *= 10) {
    const fitting = [limit, 2 * limit, 5 * limit].find((one) => one >= 2 * (highest?.amount ?? 0));
    if (fitting !== undefined) return fitting;
  }
}

/** @param {number | null} limit */
function textOf(limit) {
  if (limit === null) return '';
  return Number.isInteger(limit) ? String(limit) : formatForField(limit);
}
