// A list that shows its first rows, and the others on request.

import { STATUS_ROWS_SHOWN } from '../../limits.js';
import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';

/** @template Item */
export class ShortList {
  #rowOf;
  /** @type {Item[]} */
  #items = [];
  /** @type {Map<string, HTMLElement>} by the item's JSON */
  #rows = new Map();
  #isLong = false;
  #list = element('ul', { className: 'short-list' });
  #more = button('', () => {
    this.#isLong = !this.#isLong;
    this.show(this.#items);
  }, 'link-button');
  root = element('div', {}, this.#list, this.#more);

  /** @param {(item: Item) => HTMLElement} rowOf */
  constructor(rowOf) {
    this.#rowOf = rowOf;
  }

  /**
   * The rows of unchanged items stay in the page, so they keep the focus.
   * @param {Item[]} items
   */
  show(items) {
    this.#items = items;
    const shown = this.#isLong ? items : items.slice(0, STATUS_ROWS_SHOWN);
    const before = this.#rows;
    this.#rows = new Map(shown.map((item) => {
      const key = JSON.stringify(item);
      return [key, before.get(key) ?? this.#rowOf(item)];
    }));
    for (const [key, row] of before) if (!this.#rows.has(key)) row.remove();
    [...this.#rows.values()].forEach((row, i) => {
      const present = this.#list.children.item(i);
      if (present !== row) this.#list.insertBefore(row, present);
    });
    this.#more.hidden = items.length <= STATUS_ROWS_SHOWN;
    setText(this.#more, this.#isLong ? texts.health.fewer : texts.health.more);
  }
}
