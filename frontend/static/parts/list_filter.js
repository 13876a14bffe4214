// The buttons above a list that show a part of it, each with its number of rows.

import { formatWhole } from '../format/locale.js';
import { texts } from '../texts/staff_texts.js';
import { ButtonChoice } from './button_choice.js';

/** @template Row */
export class ListFilter {
  #filters;

  /**
   * @param {Record<string, [string, (row: Row) => boolean]>} filters their words and tests
   * @param {() => void} onChange
   */
  constructor(filters, onChange) {
    this.#filters = filters;
    const words = Object.entries(filters).map(([name, [label]]) => [name, label]);
    /** @type {ButtonChoice<string>} */
    this.choice = new ButtonChoice(texts.operators.show, Object.fromEntries(words), onChange,
      'list-filter');
    this.root = this.choice.root;
  }

  /**
   * Chooses the first of these filters that lets a row through, or else `all`.
   * @param {string[]} names unknown ones are skipped
   * @param {Row[]} rows
   */
  chooseFirst(names, rows) {
    this.choice.value = names.find((name) => (
      Object.hasOwn(this.#filters, name) && rows.some(this.#filters[name][1]))) ?? 'all';
  }

  /**
   * Draws the numbers, and returns the rows that the chosen filter lets through.
   * @param {Row[]} rows
   */
  apply(rows) {
    this.choice.draw((name) => {
      const [label, fits] = this.#filters[name];
      const count = rows.filter(fits).length;
      return count === 0 && name !== this.choice.value ? null : `${label} ${formatWhole(count)}`;
    });
    return rows.filter(this.#filters[this.choice.value][1]);
  }
}
