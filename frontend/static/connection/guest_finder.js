// Looks up the guest whom the clerk is typing in. The hint shown while typing and the entry that is
// then submitted share one request.

import { GUEST_HINT_DELAY_MS, GUEST_KEPT_MS, PEOPLE_UPDATE_MS } from '../limits.js';
import { findPeople, isSureMatch } from '../state/people.js';
import { findGuests, foundOf } from './guests.js';
import { readAccounts } from './reads.js';
import { orNull } from './requests.js';

/** @typedef {import('./guests.js').Found} Found */

export class GuestFinder {
  #onFound;
  /** @type {{key: string, at: number, finding: Promise<Found>, found?: Found} | null} */
  #last = null;
  #awaited = '';
  #timer = 0;
  /** @type {Account[]} for lots outside sales, which the server cannot search */
  #accounts = [];
  #accountsAt = -Infinity;

  /** @param {() => void} [onFound] is called when hint() can return a new result */
  constructor(onFound = () => {}) {
    this.#onFound = onFound;
  }

  /**
   * Returns undefined until the server has answered. The request is sent after a pause in typing.
   * @param {string | null} saleId
   * @param {string} text
   */
  hint(saleId, text) {
    const key = keyOf(saleId, text);
    if (this.#last?.key === key) return this.#last.found;
    if (this.#awaited === key) return undefined;
    clearTimeout(this.#timer);
    this.#awaited = key;
    this.#timer = window.setTimeout(() => orNull(this.find(saleId, text)), GUEST_HINT_DELAY_MS);
    return undefined;
  }

  /**
   * Throws a RequestError. A finished request is reused only if it found a guest with a name, since
   * another desk may just have given out a paddle that was unassigned.
   * @param {string | null} saleId
   * @param {string} text
   * @returns {Promise<Found>}
   */
  async find(saleId, text) {
    const key = keyOf(saleId, text);
    if (this.#awaited === key) clearTimeout(this.#timer);
    const known = this.#last;
    if (known?.key === key && performance.now() - known.at < GUEST_KEPT_MS
      && (known.found === undefined || known.found.guests[0]?.name)) return known.finding;
    const finding = saleId === null ? this.#findAccounts(text) : findGuests(saleId, text);
    /** @type {NonNullable<typeof known>} */
    const last = { key, at: performance.now(), finding };
    this.#last = last;
    try {
      last.found = await finding;
      this.#onFound();
      return last.found;
    } catch (error) {
      if (this.#last === last) this.#last = null;
      throw error;
    }
  }

  /** Discards the cached result, so that the next hint asks the server again. */
  forget() {
    clearTimeout(this.#timer);
    this.#awaited = '';
    this.#last = null;
  }

  /** @param {string} text */
  async #findAccounts(text) {
    const find = () => findPeople(this.#accounts, text);
    if (performance.now() - this.#accountsAt > PEOPLE_UPDATE_MS || !find()[0]?.name) {
      this.#accounts = (await readAccounts())
        .filter((/** @type {Account} */ { state }) => state !== 'deleted');
      this.#accountsAt = performance.now();
    }
    return foundOf(find(), this.#accounts.some((one) => isSureMatch(one, text)));
  }
}

/**
 * @param {string | null} saleId
 * @param {string} text
 */
function keyOf(saleId, text) {
  return `${saleId} ${text.trim()}`;
}
