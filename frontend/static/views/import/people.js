// Finds the account that a cell names, by its number or by its whole name.

import { searchable } from '../../state/auction.js';
import { texts } from '../../texts/staff_texts.js';
import { addTo } from './picture_files.js';

/** @param {string | number} name */
export function plainPerson(name) {
  return searchable(String(name)).replace(/\s+/g, ' ').trim();
}

export class People {
  /** @type {Map<string, Account[]>} */
  #byName = new Map();
  #takesFreeNames;

  /**
   * @param {Account[]} accounts
   * @param {boolean} takesFreeNames in open mode, a bidder needs no account
   */
  constructor(accounts, takesFreeNames = false) {
    this.all = accounts.filter(({ state }) => state !== 'deleted');
    this.#takesFreeNames = takesFreeNames;
    for (const account of this.all) {
      addTo(this.#byName, `#${account.number}`, account);
      for (const key of [account.name, account.email]) {
        if (key) addTo(this.#byName, plainPerson(key), account);
      }
    }
  }

  /** @param {string | number} cell "42", "#42", "Ann Lee #42", a name or an e-mail address */
  find(cell) {
    const number = /(?:^|#)0*(\d+)$/.exec(String(cell))?.[1];
    return this.#byName.get(number === undefined ? plainPerson(cell) : `#${number}`) ?? [];
  }

  /**
   * As lots name it: "#42". Undefined after a problem.
   * @param {import('./cell_reader.js').CellReader} cells
   * @param {string} field
   */
  read(cells, field) {
    const cell = cells.text(field);
    const found = this.find(cell);
    if (found.length === 1) return `#${found[0].number}`;
    if (found.length === 0 && this.#takesFreeNames && /^[^#]+$/.test(cell)) return cell;
    cells.refuse(field, found.length === 0 ? texts.desk.noGuest : texts.desk.severalGuests);
    return undefined;
  }

  /** @param {string} bidder */
  nameOf(bidder) {
    const name = bidder.startsWith('#') ? this.find(bidder)[0]?.name : null;
    return name ? `${name} ${bidder}` : bidder;
  }
}
