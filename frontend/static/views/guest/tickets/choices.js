// The upper part of the order form: quantities of items with a price, or the amount of a gift.

import { formatForField } from '../../../format/amounts.js';
import { formatWhole } from '../../../format/locale.js';
import { ITEM_UNITS } from '../../../limits.js';
import { AmountField } from '../../../parts/amount_field.js';
import { button } from '../../../parts/button.js';
import { element, newId, setText } from '../../../parts/element.js';
import { Story } from '../../../parts/paragraphs.js';
import { texts } from '../../../texts/texts.js';
import {
  costOf, isAvailable, levelTextOf, priceWords, stockWords, unavailableWords, unitsLeft,
} from '../../common/item_progress.js';

/** @typedef {import('./order.js').Line} Line */

export class Quantities {
  #query;
  /** @type {Map<string, QuantityRow>} */
  #rows = new Map();
  root = element('ul', { className: 'boxed ticket-rows' });
  showsName = false;

  /** @param {URLSearchParams} query the quantities to begin with, as from parameters() */
  constructor(query) {
    this.#query = query;
  }

  /**
   * Returns what is chosen.
   * @param {Api.Sale} sale
   * @param {Api.Item[]} items
   * @returns {Line[]}
   */
  draw(sale, items) {
    for (const [id, row] of this.#rows) row.root.hidden = !items.some((item) => item.id === id);
    return items.map((item) => {
      const first = this.#query.get(`q${item.id}`) ?? (items.length === 1 ? '1' : '0');
      const row = this.#rows.get(item.id) ?? new QuantityRow(first);
      if (!this.#rows.has(item.id)) this.root.append(row.root);
      this.#rows.set(item.id, row);
      row.draw(sale, item);
      return { item, quantity: row.quantity, amount: costOf(item, row.quantity) };
    }).filter(({ quantity }) => quantity > 0);
  }

  /** Returns false after marking an entry that is not a whole number. */
  check() {
    return [...this.#rows.values()].every((row) => row.check());
  }

  parameters() {
    return Object.fromEntries([...this.#rows].filter(([, row]) => row.quantity > 0)
      .map(([id, row]) => [`q${id}`, String(row.quantity)]));
  }
}

const WHOLE_NUMBER = /^\s*\d{0,7}\s*$/;

class QuantityRow {
  #input = element('input',
    { id: newId('quantity'), name: 'quantity', inputMode: 'numeric', autocomplete: 'off' });
  #name = element('label', { className: 'data', htmlFor: this.#input.id });
  #facts = element('p', { className: 'label', id: newId('facts') });
  #story = new Story();
  #fewer = button('−', () => this.#step(-1));
  #more = button('+', () => this.#step(1));
  #stepper = element('div', { className: 'stepper' }, this.#fewer, this.#input, this.#more);
  #most = 0;
  root = element('li', {}, element('div', {}, this.#name, this.#facts), this.#stepper,
    this.#story.root);

  /** @param {string} first */
  constructor(first) {
    this.#input.value = WHOLE_NUMBER.test(first) ? first : '0';
    this.#input.setAttribute('aria-describedby', this.#facts.id);
    this.#input.addEventListener('focus', () => this.#input.select());
    this.#input.addEventListener('input', () => this.check());
  }

  get quantity() { return WHOLE_NUMBER.test(this.#input.value) ? Number(this.#input.value) : 0; }

  check() {
    const isValid = WHOLE_NUMBER.test(this.#input.value);
    this.#input.setAttribute('aria-invalid', String(!isValid));
    return isValid;
  }

  /**
   * Never lowers the quantity, since the guest might not notice that before she buys.
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   */
  draw(sale, item) {
    const { name, seats = 1, max_per_buyer: perBuyer } = item;
    const left = unitsLeft(sale, item);
    const isOffered = isAvailable(sale, item);
    this.#most = isOffered ? Math.min(left, perBuyer ?? ITEM_UNITS) : 0;
    setText(this.#name, name);
    setText(this.#facts, [
      priceWords(item, sale.currency),
      seats > 1 && texts.tickets.seats({ count: seats }),
      (item.left !== undefined || left === 0) && stockWords({ ...item, left }),
      perBuyer && texts.items.most({ count: formatWhole(perBuyer) }),
      unavailableWords(sale, item),
    ].filter(Boolean).join(' · '));
    this.#story.draw(item.description ?? '');
    this.#story.root.hidden = !item.description;
    this.#stepper.hidden = this.#most === 0 && this.quantity === 0;
    this.#fewer.setAttribute('aria-label', texts.tickets.fewer({ name }));
    this.#more.setAttribute('aria-label', texts.tickets.more({ name }));
    // A button with the attribute `disabled` would lose the focus.
    this.#fewer.setAttribute('aria-disabled', String(this.quantity === 0));
    this.#more.setAttribute('aria-disabled', String(this.quantity >= this.#most));
  }

  /** @param {number} step */
  #step(step) {
    this.#input.value = String(Math.max(0, Math.min(this.quantity + step, this.#most)));
    this.#input.dispatchEvent(new InputEvent('input', { bubbles: true }));
  }
}

export class GiftAmount {
  #currency;
  #amount = new AmountField(texts.invoice.amount, { name: 'amount' });
  #consent = element('input', { type: 'checkbox', name: 'show_name' });
  root = element('div', { className: 'ticket-stack' }, this.#amount.root,
    element('label', { className: 'check' }, this.#consent, texts.items.showName));

  /**
   * @param {URLSearchParams} query the amount to begin with, as from parameters()
   * @param {string} currency
   */
  constructor(query, currency) {
    const amount = Number(query.get('amount'));
    this.#currency = currency;
    if (amount > 0 && Number.isFinite(amount)) {
      this.#amount.control.value = formatForField(amount, currency);
    }
  }

  get showsName() { return this.#consent.checked; }

  /**
   * Returns what is chosen.
   * @param {Api.Sale} sale
   * @param {Api.Item[]} items
   * @returns {Line[]}
   */
  draw({ currency }, [item]) {
    const amount = this.#amount.peek({ currency });
    this.#amount.setHint(levelTextOf(item, amount));
    return amount > 0 ? [{ item, quantity: 1, amount }] : [];
  }

  /** Returns false after showing a problem. */
  check() {
    return this.#amount.read({ currency: this.#currency }) !== undefined;
  }

  parameters() {
    return { amount: String(this.#amount.peek({ currency: this.#currency })) };
  }
}
