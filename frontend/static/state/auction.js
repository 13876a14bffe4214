// Converts auctions, bids and events of the server and checks their types, so that the rest of the
// page can rely on them.

import { IMAGES_A_LOT } from '../limits.js';
import { TEXT_FIELDS } from './lot_fields.js';
import { isScheduled, readRules } from './rules.js';

// The server sent data that the page cannot use.
export class InvalidData extends Error {}

// The status reason of a cancelled auction without rules.

// SHA-256, in hexadecimal.
const HASH = /^[0-9a-f]{64}$/;
const NO_IMAGES = [];
const NO_CORRECTIONS = [];

const text = (value) => (typeof value === 'string' ? value : String(value ?? ''));

// raw: with `bid_count` or with `bids`. before: the same auction before this update.
export function readAuction(raw, before) {
  if (raw === null || typeof raw !== 'object') throw new InvalidData('an auction is no object');
  const id = text(raw.id);
  if (id === '' || !Number.isFinite(raw.current_bid) || typeof raw.status !== 'string') {
    throw new InvalidData('an auction without an id, a price or a status');
  }
  const count = Array.isArray(raw.bids) ? raw.bids.length : raw.bid_count;
  // After the end another bidder can have accepted the lot, for a lower price.
  const { winner, price } = raw.settlement ?? {};
  const isSoldLater = typeof winner === 'string' && Number.isFinite(price);
  const rules = readRules(isSoldLater ? { ...raw, winner, price, outcome: 'SOLD' } : raw);
  const corrections = readCorrections(raw.corrections);
  // The house has voided the result, so that nobody has won.
  const isVoided = raw.outcome === 'UNSOLD' && !isSoldLater
    && corrections.some(({ kind }) => kind === 'void_result');
  const leader = isVoided ? '' : raw.highest_bidder;
  const number = text(raw.lot_number);
  const auction = {
    id,
    sale_id: typeof raw.sale_id === 'string' ? raw.sale_id : null,
    lot_number: number, // '' without a sale
    order: before?.lot_number === number ? before.order : numberKey(number),
    // The number in the catalogue, or 0. Answers to writes do not have it.
    lot: Number.isSafeInteger(raw.lot) ? raw.lot : before?.lot ?? 0,
    images: readImages(raw.images),
    value: Number.isFinite(raw.value) ? raw.value : null,
    estimate_low: Number.isFinite(raw.estimate_low) ? raw.estimate_low : null,
    estimate_high: Number.isFinite(raw.estimate_high) ? raw.estimate_high : null,
    // null: that of the sale
    hammer_tax_percent: Number.isFinite(raw.hammer_tax_percent) ? raw.hammer_tax_percent : null,
    starting_bid: Number.isFinite(raw.starting_bid) ? raw.starting_bid : raw.current_bid,
    current_bid: isSoldLater ? price : raw.current_bid,
    highest_bidder: text(isSoldLater ? winner : leader),
    duration_seconds: Number.isFinite(raw.duration_seconds) ? raw.duration_seconds : 0,
    status: raw.status,
    closing_time: Number.isFinite(raw.closing_time) ? raw.closing_time : 0,
    bid_count: Number.isSafeInteger(count) ? count : 0,
    uncounted_bids: Number.isSafeInteger(raw.uncounted_bids) ? raw.uncounted_bids : 0,
    rules,
    live: Number.isSafeInteger(raw.live?.sequence) ? raw.live : null,
    units: Number.isSafeInteger(raw.units) ? raw.units : 1,
    corrections, // oldest first
    isVoided,
    // A cancelled auction has no winner.
    cancelled: raw.cancelled === true || rules?.outcome === 'CANCELLED',
    currency: rules?.currency ?? null, // null: the default currency
    isSettled: raw.settlement !== undefined, // or being settled
    offer: raw.settlement?.offer ?? null, // the last one
    relistedAs: raw.settlement?.relisted_as?.at(-1) ?? null, // the newest lot for the same object
  };
  for (const name of TEXT_FIELDS) auction[name] = text(raw[name]);
  return auction;
}

// Returns those with valid hashes, since the hashes become addresses.
function readImages(raw) {
  if (!Array.isArray(raw) || raw.length === 0) return NO_IMAGES;
  return raw.slice(0, IMAGES_A_LOT)
    .filter((image) => HASH.test(image?.large) && HASH.test(image?.small))
    .map(({ large, small }) => ({ large, small }));
}

function readCorrections(raw) {
  if (!Array.isArray(raw)) return NO_CORRECTIONS;
  return raw.map((correction) => ({
    kind: text(correction?.kind),
    reason: text(correction?.reason),
    by: text(correction?.by),
    time: Number(correction?.time) || 0,
    bidder: text(correction?.bidder),
    price: Number.isFinite(correction?.price) ? correction.price : null,
    all: correction?.all === true,
    bid_number: correction?.bid_number ?? null, // of a voided bid: its entry in the list of bids
    changed: Array.isArray(correction?.changed) ? correction.changed.map(text) : [],
    earlier: {
      name: text(correction?.earlier?.name),
      description: text(correction?.earlier?.description),
      category: text(correction?.earlier?.category),
      images: readImages(correction?.earlier?.images),
    },
  }));
}

// The number in the sale's catalogue, such as "12A", or else in the house's; '' if it is unknown.
export function lotNumberOf({ lot_number: inSale, lot }) {
  return inSale || (lot ? String(lot) : '');
}

// Keys sort in catalogue order, and are equal for the same number: "012a" is "12A".
export function numberKey(number) {
  return number.replace(/0*(\d+)|[a-z]+/g, (letters, digits) => (digits === undefined
    ? letters.toUpperCase() : `\0${String.fromCharCode(digits.length)}${digits}`));
}

export function readBid(raw) {
  if (!Number.isFinite(raw?.amount)) throw new InvalidData('a bid without an amount');
  return {
    bidder: text(raw.bidder), amount: raw.amount, timestamp: Number(raw.timestamp) || 0,
    automatic: raw.automatic === true, retracted_by: text(raw.retracted_by),
  };
}

export function readEvent(raw) {
  if (raw === null || typeof raw !== 'object') throw new InvalidData('an event is no object');
  return {
    auction_id: text(raw.auction_id),
    event_type: text(raw.event_type),
    payload: text(raw.payload),
    timestamp: Number.isFinite(raw.timestamp) ? raw.timestamp : 0,
    bid: raw.event_type === 'bid' ? bidOf(raw) : null, // { bidder, amount }
    retraction: typeof raw.retracted_by === 'string' && Number.isFinite(raw.amount)
      ? { bidder: raw.retracted_by, amount: raw.amount } : null,
    act: typeof raw.act !== 'string' ? null
      : { name: raw.act, isUndone: raw.undone === true, call: text(raw.call), ask: raw.ask },
  };
}

// The stream of release 0.4 and the events that other programs post have only the payload, like
// `alice bid $60.0`. Returns null for other text.
function bidOf({ bidder, amount, payload }) {
  if (typeof bidder === 'string' && Number.isFinite(amount)) return { bidder, amount };
  const [, name, price] = /^(.*) bid \$(\S+)$/s.exec(text(payload)) ?? [];
  return Number.isFinite(Number(price)) ? { bidder: name, amount: Number(price) } : null;
}

// An event id is `<log>-<index>.<part>`. Within a log, index and part increase.
const EVENT_ID = /^(.*)-(\d+)\.(\d+)$/s;

// Returns { log, index, part }, or null for an id of another form.
export function parseEventId(id) {
  const match = EVENT_ID.exec(id);
  if (match === null) return null;
  return { log: match[1], index: BigInt(match[2]), part: BigInt(match[3]) };
}

// For two ids of the same log.
export function isAfter(a, b) {
  return a.index > b.index || (a.index === b.index && a.part > b.part);
}

export function isOpen(auction) {
  return auction.status === 'OPEN';
}

export function hasBids(auction) {
  return auction.highest_bidder !== '';
}

// The number of bids that users see. `bid_count` also counts voided bids, and their corrections.
export function countedBids({ bid_count: entries, uncounted_bids: uncounted }) {
  return Math.max(0, entries - uncounted);
}

// '' for a lot that is open or not sold.
export function winnerOf(auction) {
  if (isOpen(auction) || auction.cancelled || auction.rules?.outcome === 'UNSOLD') return '';
  return auction.rules?.winner || auction.highest_bidder;
}

export function isSold(auction) {
  return winnerOf(auction) !== '';
}

// The time at which the house last voided a bid of the user, or 0.
export function voidedAt({ corrections }, identity) {
  const isOwn = ({ kind, bidder }) => kind === 'void_bid' && identity.is(bidder);
  return corrections.findLast(isOwn)?.time ?? 0;
}

// The correction that the lot got at this time, or undefined. Times are rounded on their way.
export function correctionAt({ corrections }, time) {
  return corrections.findLast((correction) => Math.abs(correction.time - time) < 0.002);
}

// Compares two states of an auction that arrived in any order. An auction is scheduled, then open,
// then over. Its number of bids never falls, since a retraction counts as another bid.
export function isLater(auction, other) {
  // A correction can lower the price and change a result.
  const corrected = auction.corrections.length - other.corrections.length;
  if (corrected !== 0) return corrected > 0;
  if (isOpen(auction) !== isOpen(other)) return isOpen(other);
  const acts = auction.live?.sequence - other.live?.sequence;
  if (acts) return acts > 0;
  if (auction.bid_count !== other.bid_count) return auction.bid_count > other.bid_count;
  if (isScheduled(auction) !== isScheduled(other)) return isScheduled(other);
  if (auction.isSettled || other.isSettled) return auction.isSettled;
  // Until the first bid the seller can lower the price.
  return auction.bid_count === 0 || auction.current_bid >= other.current_bid;
}

// Ids are increasing decimal numbers. They are compared as text, since they can exceed the
// precision of a double.
export function byNewest(a, b) {
  if (a.id.length !== b.id.length) return b.id.length - a.id.length;
  if (a.id === b.id) return 0;
  return a.id < b.id ? 1 : -1;
}
