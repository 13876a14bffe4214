// All bids of one auction: loaded once, then updated from the stream. Without rules each bid is
// higher than the one before, so an amount identifies a bid, and a wrong count shows that some are
// missing. With rules amounts can fall or repeat, so the whole list is loaded again.

import { Loader } from './loader.js';
import { readWholeAuction } from './reads.js';
import { BIDS_RELOAD_MS } from '../limits.js';
import { InvalidData, readBid } from '../state/auction.js';

export class BidList {
  #store;
  #id;
  #onChange;
  #bids = [];
  #loaded = false;
  #problem = null;
  // The lot's page shows the problem in the place of the bids.
  #loader = new Loader((id) => readWholeAuction(id), {
    isQuiet: true, onData: (whole) => this.#show(whole), onError: (error) => this.#finish(error),
  });
  #timer = null;
  #unlisten;

  // onChange() is called when bids, loaded or problem have changed.
  constructor(store, id, onChange) {
    this.#store = store;
    this.#id = id;
    this.#onChange = onChange;
    this.#unlisten = store.listen({
      event: (event) => this.#readEvent(event),
      auction: (before, after) => { if (after.id === id) this.#readLater(); },
    });
    this.#loader.start(id);
  }

  // Oldest first; { bidder, amount, timestamp }.
  get bids() { return this.#bids; }
  get loaded() { return this.#loaded; }
  // A RequestError, an InvalidData, or null.
  get problem() { return this.#problem; }

  close() {
    this.#unlisten();
    this.#loader.stop();
    clearTimeout(this.#timer);
  }

  // After a correction amounts can fall without rules, too.
  get #hasRules() {
    const auction = this.#store.auction(this.#id);
    return Boolean(auction?.rules) || auction?.corrections.length > 0;
  }

  #readEvent(event) {
    if (!this.#loaded || event.event_type !== 'bid' || event.auction_id !== this.#id) return;
    // #readLater() loads the list, since the auction's new state has already arrived.
    if (this.#hasRules) return;
    const { bid } = event;
    if (bid === null || bid.amount <= (this.#bids.at(-1)?.amount ?? 0)) return;
    this.#bids.push(readBid({ ...bid, timestamp: event.timestamp }));
    this.#onChange();
  }

  // The stream sends an auction's state just before the bid's event. If bids are still missing
  // after a delay, the page has missed an event.
  #readLater() {
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      const count = this.#store.auction(this.#id)?.bid_count ?? 0;
      if (this.#bids.length < count) this.#loader.invalidate();
    }, BIDS_RELOAD_MS);
  }

  #show(whole) {
    try {
      this.#take(whole);
      this.#store.putAuction(whole);
      this.#finish(null);
    } catch (error) {
      if (!(error instanceof InvalidData)) throw error;
      this.#finish(error);
    }
  }

  #finish(problem) {
    this.#problem = problem;
    this.#onChange();
  }

  // Keeps newer bids that the stream delivered in the meantime.
  #take(whole) {
    const read = (Array.isArray(whole.bids) ? whole.bids : []).map(readBid);
    const last = read.at(-1)?.amount ?? 0;
    const continues = this.#loaded && !this.#hasRules;
    const later = continues ? this.#bids.filter(({ amount }) => amount > last) : [];
    this.#bids = [...read, ...later];
    this.#loaded = true;
  }
}
