// The sales of the house, and the one that the page shows. The stream has no events for sales, so
// they are read again when their lots change state.

import {
  REFRESH_RETRY_MS, RESTORE_POLL_MS, SALES_DELAY_MS, USUAL_EVENT_SECONDS,
} from '../limits.js';
import { hasBids } from './auction.js';
import { pauseAllLots } from './rules.js';

/** @typedef {Api.Sale} Sale */

/** In place of a sale's id: the lots that belong to no sale. */
export const NO_SALE = 'none';

// One live lot ends just as the next opens. All phones then read the sales again, so their requests
// are spread over this time in order not to delay the first bids.
const LIVE_SPREAD_MS = 2_000;

export class Sales {
  #read;
  /** @type {Sale[]} */
  #all = [];
  /** @type {Map<string, Sale>} */
  #byId = new Map();
  /** @type {Sale | null} */
  #featured = null;
  /** @type {string | null} */
  #chosen = null;
  #loaded = false;
  #hasLooseLots = false;
  #isRestoreWaiting = false;
  /** @type {string[]} the sales in which the user takes part */
  #own = [];
  /** @type {string[]} sales that the user has reached by a link, which the list may leave out */
  #linked = [];
  #isLinkedUnread = false;
  /** @type {Set<string>} the sales in which the page has seen a lot get its first bid */
  #withBids = new Set();
  #asked = 0;
  #answered = 0; // the newest request with an answer
  /** @type {ReturnType<typeof setTimeout> | null} */
  #timer = null;
  /** @type {Set<() => void>} */
  #listeners = new Set();

  /**
   * @param {import('./store.js').Store} store
   * @param {(linked: string[]) => Promise<Api.Sales | null>} read also reads these sales, and
   *   resolves with null without a connection
   */
  constructor(store, read) {
    this.#read = read;
    store.listen({
      auction: (before, after) => {
        if (this.#notesFirstBid(before, after)) this.refreshSoon(true);
        else if (this.#isOutdatedBy(before, after)) this.refreshSoon(Boolean(after.live));
      },
      discarded: () => this.#refreshIn(SALES_DELAY_MS),
    });
  }

  /** True after the first answer, unless a sale from a link is being read. */
  get loaded() { return this.#loaded && !this.#isLinkedUnread; }

  /** Oldest first, also the unlisted ones that the user may know. */
  get all() { return this.#all; }

  /** True if the house has lots without a sale. */
  get hasLooseLots() { return this.#hasLooseLots; }

  /** True while guests cannot bid, buy or order, because a restore is not confirmed. */
  get isRestoreWaiting() { return this.#isRestoreWaiting; }

  /** A sale's id, NO_SALE, or null while the user has not chosen. */
  get chosen() { return this.#chosen; }

  /** The sale that the page shows; null for the lots without a sale, and for an unknown sale. */
  get current() {
    return this.#chosen === null ? this.#featured : this.find(this.#chosen) ?? null;
  }

  /** The sale that the page shows unless the user chooses another. */
  get featured() { return this.#featured; }

  /** @param {string | null} id */
  find(id) {
    return id === null ? undefined : this.#byId.get(id);
  }

  /** @param {string | null} id see `chosen` */
  choose(id) {
    if (id === this.#chosen) return;
    this.#chosen = id;
    this.include(id);
    this.#notify();
  }

  /** @param {string | null} id of a sale that the page needs even if it is not listed */
  include(id) {
    if (id === null || !/^\d+$/.test(id) || this.#linked.includes(id)) return;
    this.#linked.push(id);
    if (this.#byId.has(id)) return;
    this.#isLinkedUnread = true;
    if (this.#loaded) this.refresh();
  }

  /** @param {string[]} ids of the sales in which the user is a guest, has bid or has ordered */
  prefer(ids) {
    this.#own = ids;
    const before = this.#featured;
    this.#feature();
    if (this.#featured !== before) this.#notify();
  }

  /** @param {() => void} listener is called after any change */
  listen(listener) {
    this.#listeners.add(listener);
  }

  /** @param {boolean} isLive the reason is an act of a live sale */
  refreshSoon(isLive) {
    this.#refreshIn(SALES_DELAY_MS + (isLive ? Math.random() * LIVE_SPREAD_MS : 0));
  }

  /** Never fails: without an answer the sales stay as they are, and are read again later. */
  async refresh() {
    this.#asked += 1;
    const question = this.#asked;
    const linked = [...this.#linked];
    const answer = await this.#read(linked);
    if (question < this.#answered) return;
    if (answer === null) {
      this.#refreshIn(REFRESH_RETRY_MS);
      return;
    }
    this.#answered = question;
    const all = answer.sales.filter(isSale);
    const hasLooseLots = answer.has_lots_without_sale;
    const isWaiting = answer.restore_waiting === true;
    if (isWaiting) this.#refreshIn(RESTORE_POLL_MS);
    const isSame = hasLooseLots === this.#hasLooseLots && isWaiting === this.#isRestoreWaiting
      && JSON.stringify(all) === JSON.stringify(this.#all);
    const wasLoaded = this.loaded;
    this.#isLinkedUnread = this.#linked.slice(linked.length)
      .some((id) => !all.some((sale) => sale.id === id));
    if (this.#isLinkedUnread) this.refresh();
    if (wasLoaded && isSame) return;
    this.#loaded = true;
    this.#hasLooseLots = hasLooseLots;
    this.#isRestoreWaiting = isWaiting;
    pauseAllLots(isWaiting);
    this.#all = all;
    this.#byId = new Map(all.map((sale) => [sale.id, sale]));
    this.#feature();
    this.#notify();
  }

  #feature() {
    this.#featured = this.#all.findLast((sale) => (
      isRunning(sale) && !sale.rehearsal && this.#own.includes(sale.id))) ?? defaultSale(this.#all);
  }

  /**
   * @param {Lot | undefined} before undefined for a lot that is new to the store
   * @param {Lot} after
   */
  #isOutdatedBy(before, after) {
    if (after.sale_id === null) return this.#all.length > 0 && !this.#hasLooseLots && !before;
    if (before === undefined) return this.#loaded && !this.#byId.has(after.sale_id);
    return before.rules?.state !== after.rules?.state
      || before.corrections.length !== after.corrections.length;
  }

  /**
   * True once for each sale. Its fees can have risen until then, and cannot rise afterwards.
   * @param {Lot | undefined} before
   * @param {Lot} after
   */
  #notesFirstBid(before, after) {
    const { sale_id: id } = after;
    if (id === null || this.#withBids.has(id)) return false;
    if (before === undefined || hasBids(before) || !hasBids(after)) return false;
    this.#withBids.add(id);
    return true;
  }

  /** @param {number} milliseconds */
  #refreshIn(milliseconds) {
    if (this.#timer !== null) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.refresh();
    }, milliseconds);
  }

  #notify() {
    for (const listener of this.#listeners) listener();
  }
}

/** @param {Sale} raw */
function isSale(raw) {
  return [raw?.id, raw?.name, raw?.state].every((value) => typeof value === 'string')
    && /^[A-Z]{3}$/.test(raw.currency);
}

/** @param {Sale} sale */
function isRunning({ state }) {
  return state === 'OPEN' || state === 'PAUSED';
}

/**
 * True for a house without accounts and sales. Its list of lots is also the place to create, bid
 * and close.
 * @param {Pick<Model, 'identity' | 'sales'>} model
 */
export function isPlainHouse({ identity, sales }) {
  return identity.isKnown && identity.isOpenMode && sales.loaded && sales.all.length === 0;
}

/**
 * True if the organiser has given the sale a public page.
 * @param {Sale | null} sale
 */
export function isAnnounced(sale) {
  return Boolean(sale?.has_description || sale?.cover || sale?.place || sale?.starts_at);
}

/**
 * A sale does not say whether it is for a charity. One with a buyer's premium counts as commercial,
 * unless it has an appeal, or the house has a text for gift receipts.
 * @param {Sale | null | undefined} sale
 * @param {Model['house']} house
 */
export function isForCharity(sale, house) {
  return Boolean(sale?.appeal_count || house.profile.gift_receipt_text)
    || !sale?.fees?.premium?.some(({ percent }) => percent > 0);
}

/**
 * The sale that takes place next, or else the newest. An event counts until it is over, and a sale
 * in preview without an event by the times of its bidding.
 * @param {Sale[]} sales in one state, oldest first
 */
function nextOf(sales) {
  const now = Date.now() / 1_000;
  const coming = sales.filter(({ state }) => state !== 'CLOSED').flatMap((sale) => {
    const time = sale.starts_at ? sale.ends_at ?? sale.starts_at + USUAL_EVENT_SECONDS
      : sale.state === 'PREVIEW' && (sale.opens_at ?? sale.closes_at);
    return time && time > now ? [{ sale, time }] : [];
  });
  return coming.reverse().sort((a, b) => a.time - b.time)[0]?.sale ?? sales.at(-1);
}

/**
 * The sale that a page shows unless the user chooses another. It is a rehearsal only if the house
 * has no real sale. Guests see a listed sale: the newest that is open or paused, else the next in
 * preview, else the newest closed one.
 * @param {Sale[]} all oldest first
 * @param {string[]} [states] for a page of the staff, which gets a sale in the first of these
 *   states that any sale has; see nextOf()
 */
export function defaultSale(all, states) {
  const real = all.filter((sale) => !sale.rehearsal);
  const sales = real.length > 0 ? real : all;
  if (states !== undefined) {
    return states.map((wanted) => nextOf(sales.filter(({ state }) => state === wanted)))
      .find(Boolean) ?? null;
  }
  const listed = sales.filter((sale) => sale.listed);
  const opening = (/** @type {Sale} */ sale) => sale.opens_at ?? Number.MAX_VALUE;
  return listed.findLast(isRunning)
    ?? listed.filter(({ state }) => state === 'PREVIEW').sort((a, b) => opening(a) - opening(b))[0]
    ?? listed.at(-1) ?? null;
}
