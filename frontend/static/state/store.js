// The auctions and events that the server has sent. takeChanges() tells the views what to draw
// again.

import { AUCTIONS_KEPT, EVENTS_KEPT } from '../limits.js';
import { countedBids, InvalidData, isLater, isOpen, readAuction, readEvent } from './auction.js';

export class Store {
  #auctions = new Map();
  #discarded = new Set(); // ids; an older answer may still have these lots
  #position = null; // of the stream, from parseEventId()
  #written = new Map(); // by id: { raw, index } of the user's last write, until the stream has it
  #events = [];
  #eventsReceived = 0;
  #changes = noChanges();
  #listeners = new Set();
  #onChange;
  #loaded = false;
  #truncated = false;
  #invalidEntries = 0;
  #totals = { open: 0, bids: 0, highest: null };

  constructor(onChange) {
    this.#onChange = onChange;
  }

  // True after the first snapshot.
  get loaded() { return this.#loaded; }
  // True if the server has auctions that are not in the store.
  get truncated() { return this.#truncated; }
  // The number of invalid entries, which were ignored.
  get invalidEntries() { return this.#invalidEntries; }
  get auctions() { return this.#auctions; }
  // Oldest first. Each is { serial, id, event }; serials have no gaps, and events of a snapshot
  // have no id.
  get events() { return this.#events; }

  auction(id) {
    return this.#auctions.get(id);
  }

  // True for a lot of a sale that the house has discarded.
  isDiscarded(id) {
    return this.#discarded.has(id);
  }

  // listener: any of auction(before, after), event(event, id), snapshot() and discarded(auction).
  // They are called at once, even while the page is hidden.
  listen(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  // The store is empty until the next snapshot.
  clear() {
    this.#auctions.clear();
    this.#discarded.clear();
    this.#totals = { open: 0, bids: 0, highest: null };
    this.#events = [];
    this.#loaded = false;
    this.#changes.all = true;
  }

  // A snapshot can be older than the user's writes.
  replaceAll({ auctions = [], events = [], truncated = false }, position = null) {
    this.clear();
    this.#moveTo(position);
    this.#readEach(auctions, (raw) => {
      if (raw?.discarded !== true) this.#put(readAuction(raw), this.#auctions.get(raw.id));
    });
    for (const [id, { raw, index }] of this.#written) {
      if (this.hasReached(index)) this.#written.delete(id);
      else this.#put(readAuction(raw, this.auction(id)), this.auction(id));
    }
    this.#readEach(events, (raw) => this.#append(readEvent(raw), null));
    this.#truncated = truncated === true;
    this.#loaded = true;
    this.#notify('snapshot');
    this.#onChange();
  }

  // For updates from the stream, with their position, and for auctions that the user has asked for.
  putAuction(raw, position = null) {
    if (position !== null) this.#moveTo(position);
    if (this.hasReached(this.#written.get(raw?.id)?.index)) this.#written.delete(raw.id);
    this.#readEach([raw], () => this.#merge(raw, position !== null && this.#written.has(raw?.id)));
    this.#onChange();
  }

  // For auctions as they are after the user's write, which has this index in the log.
  putWritten(auctions, index) {
    this.#readEach(auctions, (raw) => {
      const isOld = this.#position?.index > index || this.#written.get(raw?.id)?.index > index;
      this.#merge(raw, isOld);
      if (!isOld && !this.hasReached(index)) this.#written.set(raw.id, { raw, index });
    });
    this.#onChange();
  }

  hasReached(index) {
    return this.#position?.index >= index;
  }

  discardSale(saleId) {
    for (const lot of this.#auctions.values()) {
      if (lot.sale_id === saleId) this.#remove(lot);
    }
    this.#onChange();
  }

  // For auctions from other requests, which may be older than those from the stream. The store
  // takes at most AUCTIONS_KEPT + more.
  addAuctions(auctions, more = 0) {
    this.#readEach(auctions, (raw) => {
      if (this.#auctions.size < AUCTIONS_KEPT + more || this.#auctions.has(String(raw?.id))) {
        this.#merge(raw);
      }
    });
    this.#onChange();
  }

  // For a change of the user's standing, which is not part of the auction.
  redraw(id) {
    this.#changes.ids.add(id);
    this.#onChange();
  }

  // The user's rights or the names of accounts have changed.
  redrawPeople() {
    this.#changes.people = true;
    this.#onChange();
  }

  // All auctions of the server are in the store now.
  complete() {
    this.#truncated = false;
    this.#onChange();
  }

  addEvent(raw, id) {
    this.#readEach([raw], () => {
      const event = readEvent(raw);
      this.#append(event, id);
      this.#notify('event', event, id);
    });
    this.#onChange();
  }

  // Returns { all, people, ids, arrived, ends }. all: draw everything; people: draw all names and
  // buttons; ids: the changed auctions; arrived: some are new; ends: some have ended or have
  // another end.
  takeChanges() {
    const changes = this.#changes;
    this.#changes = noChanges();
    return changes;
  }

  get totals() {
    return { auctions: this.#auctions.size, ...this.#totals };
  }

  #moveTo(position) {
    if (this.#position !== null && this.#position.log !== position?.log) this.#written.clear();
    this.#position = position;
  }

  // isOld: by its index. That decides if the states do not show their order, as after an edit.
  #merge(raw, isOld = false) {
    const before = this.#auctions.get(String(raw?.id));
    const after = readAuction(raw, before);
    if (raw.discarded === true || this.#discarded.has(after.id)) {
      this.#discarded.add(after.id);
      if (before !== undefined) this.#remove(before);
      return;
    }
    if (before !== undefined && !isLater(after, before)) return;
    if (before !== undefined && isOld && isLater(before, after)) {
      if (before.lot !== after.lot) this.#put({ ...before, lot: after.lot }, before);
      return;
    }
    this.#put(after, before);
    this.#notify('auction', before, after);
  }

  #remove(auction) {
    this.#auctions.delete(auction.id);
    this.#written.delete(auction.id);
    this.#discarded.add(auction.id);
    this.#totals.open -= Number(isOpen(auction));
    this.#totals.bids -= countedBids(auction);
    this.#changes.all = true;
    this.#events = this.#events.filter(({ event }) => event.auction_id !== auction.id);
    this.#notify('discarded', auction);
  }

  #put(after, before) {
    this.#auctions.set(after.id, after);
    this.#changes.ids.add(after.id);
    if (before === undefined) this.#changes.arrived = true;
    if (before !== undefined && (
      isOpen(before) !== isOpen(after) || before.closing_time !== after.closing_time)) {
      this.#changes.ends = true;
    }
    this.#totals.open += Number(isOpen(after)) - Number(before !== undefined && isOpen(before));
    this.#totals.bids += countedBids(after) - (before === undefined ? 0 : countedBids(before));
    const { highest } = this.#totals;
    // Amounts in other currencies cannot be compared.
    const comparable = countedBids(after) > 0 && after.currency === null;
    if (comparable && (highest === null || after.current_bid > highest)) {
      this.#totals.highest = after.current_bid;
    }
  }

  #append(event, id) {
    this.#eventsReceived += 1;
    this.#events.push({ serial: this.#eventsReceived, id, event });
    if (this.#events.length > EVENTS_KEPT) this.#events.shift();
  }

  #readEach(list, take) {
    for (const raw of Array.isArray(list) ? list : []) {
      try {
        take(raw);
      } catch (error) {
        if (!(error instanceof InvalidData)) throw error;
        this.#invalidEntries += 1;
      }
    }
  }

  #notify(what, ...details) {
    for (const listener of this.#listeners) listener[what]?.(...details);
  }
}

function noChanges() {
  return { all: false, people: false, ids: new Set(), arrived: false, ends: false };
}
