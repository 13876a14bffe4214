// A list that shows its first rows, and the others on request.

import { STATUS_ROWS_SHOWN } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { KeyedList } from '../../../../parts/keyed_list.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @template Item */
export class ShortList {
  #rowOf;
  /** @type {Item[]} */
  #items = [];
  #isLong = false;
  #list = element('ul', { className: 'boxed short-list' });
  #rows = new KeyedList(this.#list);
  #more = button('', () => {
    this.#isLong = !this.#isLong;
    this.show(this.#items);
  }, 'link-button');
  root = element('div', {}, this.#list, this.#more);

  /** @param {(item: Item) => HTMLElement} rowOf returns a keyed() row */
  constructor(rowOf) {
    this.#rowOf = rowOf;
  }

  /** @param {Item[]} items */
  show(items) {
    this.#items = items;
    const shown = this.#isLong ? items : items.slice(0, STATUS_ROWS_SHOWN);
    this.#rows.show(shown.map(this.#rowOf));
    this.#more.hidden = items.length <= STATUS_ROWS_SHOWN;
    setText(this.#more, this.#isLong ? texts.health.fewer : texts.health.more);
  }
}
