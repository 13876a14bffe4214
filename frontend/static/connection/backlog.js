// The snapshot of the stream contains only some auctions. This reads the others in pages: those of
// the sales that the page needs, then the open ones, then the rest, up to AUCTIONS_KEPT.

import { AUCTIONS_KEPT, AUCTIONS_PER_PAGE, SALE_LOTS_KEPT, SEARCH_RESULTS } from '../limits.js';
import { readAuctions, readLeanAuction } from './reads.js';
import { assertRequestError, orNull } from './requests.js';

export class Backlog {
  #store;
  #standings;
  #round = 0;
  #hasFailed = false;
  #needed = new Set(); // ids of sales; null for all lots
  #results = new Map(); // for each of them that was read: whether all its lots are in the store

  constructor(store, standings) {
    this.#store = store;
    this.#standings = standings;
    store.listen({
      snapshot: () => {
        this.#results.clear();
        if (this.#needed.size > 0) this.#read();
      },
    });
  }

  // Reads the lots of this sale, or with null all lots, unless they were asked for before.
  need(saleId) {
    if (this.#needed.has(saleId)) return;
    this.#needed.add(saleId);
    this.#read();
  }

  // True if the store has all lots of this sale, or with null all lots.
  has(saleId) {
    return !this.#store.truncated || this.#results.get(saleId) === true;
  }

  // True if the store is too full for the remaining lots of this sale, or a request has failed.
  lacks(saleId) {
    return !this.has(saleId) && (this.#hasFailed || this.#results.has(saleId));
  }

  // Called after a reconnect.
  readAgain() {
    if (this.#hasFailed) this.#read();
  }

  // Stops an earlier run.
  #read() {
    this.#hasFailed = false;
    this.#round += 1;
    const round = this.#round;
    return this.#untilError(async () => {
      // The sale that was asked for last is on the screen.
      const sales = [...this.#needed].filter((saleId) => saleId !== null).reverse();
      for (const saleId of this.#needed.has(null) ? [...sales, null] : sales) {
        if (this.has(saleId) || this.#results.has(saleId)) continue;
        if (saleId === null) await this.#readPages({ status: 'OPEN' }, round);
        const isComplete = await this.#readPages({ saleId }, round);
        if (round !== this.#round) return;
        this.#results.set(saleId, isComplete);
        if (isComplete && saleId === null) this.#store.complete();
        else this.#store.redrawPeople();
      }
      await this.#readMine(round);
    });
  }

  // Lets the server search, and adds the lots that it finds to the store. Resolves with their ids,
  // or with none after an error. filter: saleId, q and category, see readAuctions().
  // isWanted(raw) selects among the results.
  async search(filter, isWanted = () => true) {
    const page = await orNull(readAuctions({ ...filter, limit: SEARCH_RESULTS }));
    const auctions = page?.auctions.filter(isWanted) ?? [];
    for (const auction of auctions) this.#store.putAuction(auction);
    return auctions.map((auction) => String(auction?.id));
  }

  // Loads auctions in which the user takes part and that are missing in the store.
  readMine() {
    return this.#untilError(async () => {
      // A new round stops the reading, but the caller waits for these auctions.
      let round;
      do {
        round = this.#round;
        await this.#readMine(round);
      } while (round !== this.#round);
    });
  }

  async #untilError(reading) {
    try {
      await reading();
    } catch (error) {
      // The page works with the auctions it has, and says that there are more.
      assertRequestError(error);
      this.#hasFailed = true;
    }
  }

  // Returns true after the last page.
  async #readPages(filter, round) {
    const more = filter.saleId ? SALE_LOTS_KEPT : 0;
    let after = null;
    while (round === this.#round && this.#store.auctions.size < AUCTIONS_KEPT + more) {
      const page = await readAuctions({ ...filter, after, limit: AUCTIONS_PER_PAGE }).catch(
        // The sale was discarded.
        (error) => (error.status === 404 ? { auctions: [], next: null } : Promise.reject(error)));
      if (round !== this.#round) return false;
      this.#store.addAuctions(page.auctions, more);
      if (page.next === null || page.auctions.length === 0) return true;
      after = page.next;
    }
    return false;
  }

  async #readMine(round) {
    for (const id of this.#standings.ids) {
      if (this.#store.auction(id) !== undefined) continue;
      const auction = await readLeanAuction(id).catch((error) => {
        if (error.status === 404) return null;
        throw error;
      });
      if (round !== this.#round) return;
      if (auction !== null) this.#store.putAuction(auction);
    }
  }
}
