// The user's standing in each auction on which they bid. A bid with the user's name counts,
// whichever browser placed it. The browser stores the standings, so the next visit shows what has
// changed since.

import { MINE_KEPT } from '../limits.js';
import { isOpen, voidedAt, winnerOf } from './auction.js';
import { isAfterHammer } from './live.js';
import { loadJson, saveText } from './storage.js';
import { isSealed } from './rules.js';

const KEY = 'gavel.standings';
const SAVE_MS = 500;
// For an auction of the user that is not in the store yet.
const UNKNOWN = 'unknown';

// 'waiting': the bids are sealed, so the standing is unknown until the end. 'voided': the house
// has voided, retracted or undone the user's last bid.
export const STANDINGS = ['leading', 'outbid', 'voided', 'waiting', 'won', 'lost'];

export class Standings {
  #store;
  #identity;
  #pending = []; // changes before listen() was called
  #listener = (...change) => this.#pending.push(change);
  #log = null; // the id of the server's log; auction ids are valid only in it
  #mine = new Map(); // id to last known standing, oldest first
  #bidAt = new Map(); // id to the last time at which the user is known to have had a valid bid
  #takenBackAt = new Map(); // id to the time of the last retraction or undo of the user's bid
  #saveTimer = null;

  constructor(store, identity) {
    this.#store = store;
    this.#identity = identity;
    this.#load();
    store.listen({
      snapshot: () => {
        this.#readAll();
        this.#joinSecretBids();
      },
      auction: (before, after) => this.#update(after),
      event: (event) => this.#readEvent(event),
    });
    addEventListener('pagehide', () => this.#saveNow());
    identity.listen((renamed) => {
      if (renamed) {
        this.#forget();
        this.#readAll();
        this.#saveLater();
      }
      this.#joinSecretBids();
    });
  }

  // listener(auction, before, after) is called for each change, also for those before this call.
  // before is undefined for the first bid.
  listen(listener) {
    this.#listener = listener;
    for (const change of this.#pending) listener(...change);
    this.#pending = [];
  }

  // Call this before the store gets a snapshot of that log.
  enterLog(log) {
    if (this.#log !== null && this.#log !== log) this.#forget();
    this.#log = log;
  }

  // Adds an auction whose public state does not show the user's bid: it is sealed, or not in the
  // store. bidAt: the time of that bid, if it is known.
  join(id, bidAt = 0) {
    this.#noteBid(id, bidAt);
    if (this.#mine.has(id)) return;
    const auction = this.#store.auction(id);
    this.#keep(id, auction === undefined ? UNKNOWN : this.#standing(auction));
    this.#store.redraw(id);
  }

  // A lot lists its corrections, but a retraction or an undo is known only from the stream.
  // price: that of the lot afterwards.
  noteTakenBack(id, time, price) {
    if (!this.#mine.has(id) || !(time > (this.#takenBackAt.get(id) ?? 0))) return;
    this.#takenBackAt.set(id, time);
    this.#saveLater();
    const auction = this.#store.auction(id);
    // Otherwise the lot's new state has not arrived yet.
    if (auction?.current_bid === price) this.#update(auction);
    this.#store.redraw(id);
  }

  has(id) {
    return this.#mine.has(id);
  }

  // One of STANDINGS, or null without a bid of the user. A lot is won or lost from the hammer on,
  // but listeners learn that only when it is final, since the clerk can still undo the hammer.
  of(auction) {
    if (!this.#mine.has(auction.id)) return null;
    if (!isOpen(auction) || !isAfterHammer(auction)) return this.#standing(auction);
    const isSold = auction.live.stage === 'KNOCKED_DOWN';
    return isSold && this.#identity.is(auction.highest_bidder) ? 'won' : 'lost';
  }

  // Those in the store; the last one changed most recently.
  get auctions() {
    return [...this.#mine.keys()].map((id) => this.#store.auction(id))
      .filter((auction) => auction !== undefined);
  }

  get ids() { return [...this.#mine.keys()]; }

  count() {
    const counts = Object.fromEntries(STANDINGS.map((name) => [name, 0]));
    for (const auction of this.auctions) counts[this.of(auction)] += 1;
    return counts;
  }

  #standing(auction) {
    const first = this.#identity.is(auction.highest_bidder);
    if (isOpen(auction)) {
      if (isSealed(auction)) return 'waiting';
      if (first) return 'leading';
      const lostAt = Math.max(
        voidedAt(auction, this.#identity), this.#takenBackAt.get(auction.id) ?? 0);
      const isVoided = lostAt > (this.#bidAt.get(auction.id) ?? 0);
      return isVoided ? 'voided' : 'outbid';
    }
    return this.#identity.is(winnerOf(auction)) ? 'won' : 'lost';
  }

  #readAll() {
    for (const { event } of this.#store.events) this.#readEvent(event);
    for (const auction of this.#store.auctions.values()) this.#update(auction);
  }

  #joinSecretBids() {
    for (const id of this.#identity.secretBids.keys()) this.join(id);
  }

  #update(auction) {
    if (this.#identity.name === '') return;
    const before = this.#mine.get(auction.id);
    if (before === undefined && !this.#identity.is(auction.highest_bidder)) return;
    const after = this.#standing(auction);
    if (after === 'leading') {
      this.#noteBid(auction.id, voidedAt(auction, this.#identity));
      this.#takenBackAt.delete(auction.id);
    }
    if (before === after) return;
    this.#keep(auction.id, after);
    if (before !== UNKNOWN) this.#listener(auction, before, after);
  }

  // Finds a bid that was outbid before the auction's state arrived, or that was taken back.
  #readEvent(event) {
    if (this.#identity.name === '') return;
    if (event.retraction && this.#identity.is(event.retraction.bidder)) {
      this.noteTakenBack(event.auction_id, event.timestamp, event.retraction.amount);
    }
    if (event.event_type !== 'bid') return;
    if (!this.#identity.is(event.bid?.bidder)) return;
    const auction = this.#store.auction(event.auction_id);
    if (auction === undefined) return;
    this.#noteBid(auction.id, event.timestamp);
    if (this.#mine.has(auction.id)) return;
    const standing = this.#standing(auction);
    this.#keep(auction.id, standing);
  }

  // A later bid ends the standing 'voided', even if the lot never shows the user as its leader.
  #noteBid(id, time) {
    if (!(time > (this.#bidAt.get(id) ?? 0))) return;
    this.#bidAt.set(id, time);
    this.#saveLater();
    const auction = this.#store.auction(id);
    if (this.#mine.get(id) !== 'voided' || auction === undefined) return;
    if (this.#standing(auction) === 'outbid') this.#keep(id, 'outbid');
    this.#store.redraw(id);
  }

  #forget() {
    this.#mine.clear();
    this.#bidAt.clear();
    this.#takenBackAt.clear();
  }

  #keep(id, standing) {
    this.#mine.delete(id);
    this.#mine.set(id, standing);
    if (this.#mine.size > MINE_KEPT) {
      const [oldest] = this.#mine.keys();
      this.#mine.delete(oldest);
      this.#bidAt.delete(oldest);
      this.#takenBackAt.delete(oldest);
    }
    this.#saveLater();
  }

  #load() {
    const kept = loadJson(KEY);
    if (kept?.name !== this.#identity.name || !Array.isArray(kept?.mine)) return;
    this.#log = String(kept.log);
    for (const [id, standing, bidAt, takenBackAt] of kept.mine.slice(-MINE_KEPT)) {
      const known = STANDINGS.includes(standing) || standing === UNKNOWN;
      if (known) this.#mine.set(String(id), standing);
      if (known && Number.isFinite(bidAt)) this.#bidAt.set(String(id), bidAt);
      if (known && takenBackAt > 0) this.#takenBackAt.set(String(id), takenBackAt);
    }
  }

  #saveLater() {
    if (this.#saveTimer !== null) return;
    this.#saveTimer = setTimeout(() => this.#saveNow(), SAVE_MS);
  }

  #saveNow() {
    if (this.#saveTimer === null) return;
    clearTimeout(this.#saveTimer);
    this.#saveTimer = null;
    saveText(KEY, JSON.stringify({
      log: this.#log, name: this.#identity.name,
      mine: [...this.#mine].map(([id, standing]) => (
        [id, standing, this.#bidAt.get(id) ?? 0, this.#takenBackAt.get(id) ?? 0])),
    }));
  }
}
