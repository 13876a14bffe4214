// Finds the account that a cell names: by its paddle, its number, its address or its whole name.

import { searchable } from '../../../../format/search.js';
import { holderOf, labelOf, paddleKey, wordsOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { addTo } from './picture_files.js';

/** @typedef {import('../../../../connection/guests.js').Guest} Guest */

/** @param {string | number} name */
export function plainPerson(name) {
  return searchable(String(name)).replace(/\s+/g, ' ').trim();
}

/**
 * Whether each word of the part is in the whole, or is the initial of a word in it.
 * @param {string} whole
 * @param {string} part
 */
export function hasWordsOf(whole, part) {
  const words = wordsOf(whole);
  return wordsOf(part).every((word) => words.some((one) => one === word || one[0] === word));
}

/** @param {string | null} name */
export function nameKey(name) {
  return wordsOf(name ?? '').join(' ') || (name ?? '');
}

export class People {
  /** @type {Map<string, Guest[]>} */
  #byKey = new Map();

  /** @param {Guest[]} accounts */
  constructor(accounts) {
    for (const account of accounts.filter(({ state }) => state !== 'deleted')) {
      const { number, paddle = String(number), name, email } = account;
      const holder = holderOf(accounts, account);
      const paddles = [paddle, ...account.other_paddles ?? []];
      for (const key of [`number ${number}`,
        ...paddles.map((one) => one && `paddle ${paddleKey(one)}`),
        name && `name ${nameKey(name)}`, email && `email ${email.toLowerCase()}`]) {
        if (key && !this.#byKey.get(key)?.includes(holder)) addTo(this.#byKey, key, holder);
      }
    }
  }

  /** @param {string} text "42" or "#42" */
  withNumber(text) { return this.#byKey.get(`number ${text.replace(/^#?\s*0*/, '')}`) ?? []; }

  /** @param {string} text */
  withPaddle(text) { return this.#byKey.get(`paddle ${paddleKey(text)}`) ?? []; }

  /** @param {string} text */
  withName(text) { return this.#byKey.get(`name ${nameKey(text)}`) ?? []; }

  /** @param {string} text */
  withAddress(text) { return this.#byKey.get(`email ${text.toLowerCase()}`) ?? []; }

  /**
   * @param {string | number} cell a paddle, "#42", a name, an address, or a name with a number, as
   *   in "Ann Lee #42", "Ann Lee (7)" and "7 - Ann Lee", where both must agree
   * @returns {Guest[]}
   */
  find(cell) {
    const text = String(cell);
    if (/^#\s*\d+$/.test(text)) return this.withNumber(text);
    const found = [this.withPaddle(text), this.withAddress(text), this.withName(text)]
      .find(({ length }) => length > 0);
    const [number] = /#?\d+/.exec(text) ?? [];
    const name = text.replace(number ?? '', '');
    if (found || number === undefined || !/\p{L}{2}/u.test(name)) return found ?? [];
    return this.find(number).filter((account) => hasWordsOf(account.name ?? '', name));
  }

  /**
   * Returns the cell's account as lots refer to it ("#42"), or undefined after reporting a problem.
   * @param {import('./cell_reader.js').CellReader} cells
   * @param {string} field
   */
  read(cells, field) {
    const found = this.find(cells.text(field));
    if (found.length === 1) return `#${found[0].number}`;
    cells.refuse(field, found.length === 0 ? texts.desk.noGuest : texts.desk.severalGuests);
    return undefined;
  }

  /** @param {string} bidder */
  nameOf(bidder) {
    const account = this.#accountOf(bidder);
    return account === undefined ? bidder : labelOf(account);
  }

  /**
   * Whether two bidders are one person. Lots keep the number that an account had before a merge.
   * @param {string | null | undefined} one
   * @param {string | null | undefined} other
   */
  areSame(one, other) {
    const person = (/** @type {string} */ name) => this.#accountOf(name) ?? name.toLowerCase();
    return Boolean(one && other && person(one) === person(other));
  }

  /** @param {string} bidder */
  #accountOf(bidder) { return bidder.startsWith('#') ? this.withNumber(bidder).at(0) : undefined; }
}
