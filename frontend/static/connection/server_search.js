// Lets the server search for the list while the store lacks some of the lots. If nothing in a
// sale matches the words, it searches the lots without a sale, which the sale's stream omits.

import { SEARCH_BYTES, SEARCH_DELAY_MS } from '../limits.js';
import { matcher } from '../state/list_order.js';

export class ServerSearch {
  #model;
  #onFound;
  #key = '';
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  /** @type {Set<string>} The ids of the lots that were found. */
  found = new Set();

  /**
   * @param {Model} model
   * @param {() => void} onFound
   */
  constructor(model, onFound) {
    this.#model = model;
    this.#onFound = onFound;
    // A snapshot empties the store.
    model.store.listen({ snapshot: () => { this.#key = ''; } });
  }

  /**
   * Does nothing if the search is the same as in the last call.
   * @param {string} words
   * @param {string | null} category
   */
  ask(words, category) {
    const { backlog, sales, store } = this.#model;
    if (backlog === undefined) return;
    const saleId = sales.current?.id ?? null;
    const text = words.trim().replace(/^#/, '');
    const { read } = new TextEncoder().encodeInto(text, new Uint8Array(SEARCH_BYTES));
    const q = text.slice(0, read) || null;
    const key = JSON.stringify([saleId, q, category]);
    if (key === this.#key) return;
    this.#key = key;
    this.found = new Set();
    clearTimeout(this.#timer);
    if (q === null && category === null) return;
    this.#timer = setTimeout(async () => {
      let ids = backlog.has(saleId) ? [] : await backlog.search({ saleId, q, category });
      const matches = matcher(words);
      if (ids.length === 0 && saleId !== null && category === null
        && ![...store.auctions.values()].some((lot) => lot.sale_id === saleId && matches(lot))) {
        ids = await backlog.search({ q }, (lot) => !lot?.sale_id);
      }
      if (key !== this.#key || ids.length === 0) return;
      this.found = new Set(ids);
      this.#onFound();
    }, SEARCH_DELAY_MS);
  }
}
