// The user's bids and wins according to the history, from any browser. The first call reads the
// whole history, later calls only the new part.

import { HISTORY_EXPORT_MAX, HISTORY_EXPORT_PAGE, OWN_BIDS_KEPT } from '../limits.js';
import { loadJson, saveText } from '../state/storage.js';
import { readHistory } from './reads.js';

const KEY = 'gavel.bids';
const OUTCOMES = new Set(['closed', 'ended']);

class OwnBids {
  #model;
  #kept; // { name, seq, id, bids }: seq and id are those of the last event read
  #reading = null;
  #read = 0;

  constructor(model) {
    this.#model = model;
    this.#kept = keptFor(model.identity.name);
    model.store.listen({ event: (event, id) => this.#addLive(event, id) });
  }

  // { id, auction_id, amount, timestamp }, oldest first, at most OWN_BIDS_KEPT.
  get bids() { return this.#kept.bids; }
  get isReading() { return this.#reading !== null; }
  // The number of events read so far.
  get read() { return this.#read; }

  // Reads the new part of the history and calls onProgress() after each page. Throws a
  // RequestError.
  async update(onProgress = () => {}) {
    const { name } = this.#model.identity;
    if (name !== this.#kept.name) this.#kept = keptFor(name);
    if (name === '') return;
    this.#reading ??= this.#readOn(onProgress).finally(() => { this.#reading = null; });
    await this.#reading;
  }

  async #readOn(onProgress) {
    const kept = this.#kept;
    if (!await continues(kept)) Object.assign(kept, { seq: 0, id: '', bids: [] });
    this.#read = 0;
    for (let after = kept.seq; after !== null && this.#read < HISTORY_EXPORT_MAX;) {
      const page = await readHistory({ after, limit: HISTORY_EXPORT_PAGE });
      if (kept.name !== this.#model.identity.name) return; // another user by now
      this.#take(page.events);
      after = page.next;
      onProgress();
    }
    saveText(KEY, JSON.stringify(kept));
    await this.#model.backlog?.readMine();
  }

  #take(events) {
    const kept = this.#kept;
    for (const event of events) {
      const mine = this.#model.identity.is(event.bidder);
      if (mine && event.event_type === 'bid') this.#add(event);
      if (mine && (event.event_type === 'bid' || OUTCOMES.has(event.event_type))) {
        const bidAt = event.event_type === 'bid' ? event.timestamp : 0;
        this.#model.standings.join(String(event.auction_id), bidAt);
      }
    }
    this.#read += events.length;
    const last = events.at(-1);
    if (last !== undefined) Object.assign(kept, { seq: last.seq, id: last.id });
  }

  // Adds a bid from the stream. The next update() finds it in the history, too.
  #addLive({ auction_id, timestamp, bid }, id) {
    const { identity } = this.#model;
    if (id === null || !identity.is(bid?.bidder) || identity.name !== this.#kept.name) return;
    this.#add({ auction_id, timestamp, ...bid, id });
  }

  #add({ id, auction_id: auctionId, amount, timestamp }) {
    const { bids } = this.#kept;
    if (bids.some((bid) => bid.id === id)) return;
    bids.push({ id, auction_id: String(auctionId), amount, timestamp });
    bids.splice(0, bids.length - OWN_BIDS_KEPT);
  }
}

// The page has one instance.
export function ownBidsOf(model) {
  model.ownBids ??= new OwnBids(model);
  return model.ownBids;
}

function keptFor(name) {
  const kept = loadJson(KEY);
  const fits = kept?.name === name && Number.isSafeInteger(kept.seq) && Array.isArray(kept.bids);
  return fits ? kept : { name, seq: 0, id: '', bids: [] };
}

// False if the history was rebuilt, so that positions have changed.
async function continues({ seq, id }) {
  if (seq === 0) return true;
  const { events: [last] } = await readHistory({ after: seq - 1, limit: 1 });
  return last?.id === id;
}
