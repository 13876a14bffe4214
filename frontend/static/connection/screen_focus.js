// In a large sale, a guest's page follows only the lots that it shows, that the user watches or has
// bid on, and that wait for the block. A hidden tab takes only notices.
//
// The other lots in the store become stale meanwhile. That is harmless while nothing on the screen
// depends on their bids and end times; pages and sort orders that do depend on them use the whole
// stream. Searches and counts need the texts of all lots, so these are read again when the
// catalogue changes.

import {
  AUCTIONS_PER_PAGE, CATALOGUE_SPREAD_MS, FOCUS_EVERY_MS, FOCUS_FROM_LOTS, FOCUS_SPARE_LOTS,
  NAMED_LOTS, REFRESH_RETRY_MS, SALE_LOTS_KEPT,
} from '../limits.js';
import { isOpen } from '../state/auction.js';
import { CAN_SHARE, lockStream, streamPath } from './early_requests.js';
import { readLeanAuction } from './reads.js';
import { assertRequestError, read } from './requests.js';

/**
 * The lots on the screen, and whether other people's bids can change which lots these are. null for
 * a page that needs every event.
 * @typedef {{ids: string[], dependsOnAll: boolean} | null} Screen
 * @typedef {{saleId: string | null, ids: string[], bidder: string}} Focus
 */

export class ScreenFocus {
  #model;
  #screen;
  #onNotice;
  #catalogue;
  #turn = new Turn(() => this.#apply());
  /** @type {Focus | null} */
  #focus = null;
  #isWaiting = false;
  #isDue = false;
  #notices = Promise.resolve();

  /**
   * @param {Model} model
   * @param {() => Screen} screen
   * @param {(text: string) => void} onNotice
   */
  constructor(model, screen, onNotice) {
    this.#model = model;
    this.#screen = screen;
    this.#onNotice = onNotice;
    this.#catalogue = new Catalogue(model);
    document.addEventListener('visibilitychange', () => this.#apply());
    // A hidden tab is not drawn, so no draw would call update() after these changes.
    model.identity.listen(() => this.update());
    model.sales.listen(() => this.update());
  }

  /** Call this after each draw. */
  update() {
    this.#isDue = this.#isWaiting;
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    setTimeout(() => {
      this.#isWaiting = false;
      if (this.#isDue) this.update();
    }, FOCUS_EVERY_MS);
    this.#apply();
  }

  #apply() {
    const { sales, stream } = this.#model;
    let wanted = this.#wanted();
    if (wanted === null || document.hidden) {
      this.#turn.giveUp();
    } else if (this.#turn.ask()) {
      setTimeout(() => this.#apply(), FOCUS_EVERY_MS); // in case another tab keeps it
      return;
    } else if (!this.#turn.isOwn) {
      wanted = null;
    }
    // A narrow stream has not shown what happened to other sales.
    if (stream.isNarrow && this.#focus?.saleId && this.#focus.saleId !== sales.current?.id) {
      sales.refreshSoon(false);
    }
    if (wanted === null) {
      stream.widen();
      return;
    }
    if (stream.isNarrow && this.#focus !== null && covers(this.#focus, wanted)) return;
    this.#focus = wanted;
    if (wanted.saleId !== null) this.#catalogue.follow(wanted.saleId);
    const bidder = wanted.bidder === '' ? '' : `&bidder=${encodeURIComponent(wanted.bidder)}`;
    stream.narrow(`${streamPath(wanted.saleId)}&lots=${wanted.ids.join(',')}${bidder}`,
      (type, data) => this.#receive(type, data));
  }

  /** @returns {Focus | null} null for the whole stream */
  #wanted() {
    const { store, sales, identity, watchList, backlog, stream } = this.#model;
    const sale = sales.current;
    const screen = this.#screen();
    if (screen === null || sale === null || sale.lot_count < FOCUS_FROM_LOTS) return null;
    if (stream.isPolling) return null;
    if (stream.index === null || !store.loaded || !backlog?.has(sale.id)) return null;
    // A narrow stream carries the notices for only one bidder name.
    if (identity.isAtDesk || identity.account?.merged.length) return null;
    const bidder = identity.name;
    const watched = watchList.auctions.filter(isOpen);
    if (document.hidden) {
      // The notice that a watched lot comes next follows from the lot on the block.
      const awaitsBlock = watched.some((lot) => lot.live !== null && lot.sale_id === sale.id);
      return { saleId: awaitsBlock ? sale.id : null, ids: [], bidder };
    }
    if (screen.dependsOnAll) return null;
    const live = [...store.auctions.values()]
      .filter((lot) => lot.live !== null && lot.sale_id === sale.id && isOpen(lot));
    const ids = [...new Set([...screen.ids, ...[...watched, ...live].map(({ id }) => id)])]
      .filter((id) => /^[1-9]\d{0,18}$/.test(id)); // an address can have any text
    return ids.length > NAMED_LOTS ? null : { saleId: sale.id, ids, bidder };
  }

  /**
   * @param {string} type
   * @param {object} data
   */
  #receive(type, data) {
    const { store } = this.#model;
    if (type === 'snapshot') {
      for (const lot of /** @type {Api.Snapshot} */ (data).auctions) store.putAuction(lot);
    } else if (type === 'auction') {
      store.putAuction(/** @type {Api.Auction} */ (data));
    } else if (type === 'totals') {
      this.#takeTotals(/** @type {Api.SaleTotals} */ (data));
    } else if (type === 'notice') {
      const notice = /** @type {Api.StreamNotice} */ (data);
      const state = notice.recipient === '' ? null : this.#readLot(notice.auction_id);
      this.#notices = Promise.allSettled([this.#notices, state])
        .then(() => this.#onNotice(JSON.stringify(notice)));
    }
  }

  /** @param {Api.SaleTotals} totals */
  #takeTotals(totals) {
    const { sales } = this.#model;
    const sale = sales.find(totals.id);
    if (sale?.state !== totals.state || sale.item_count !== totals.item_count
      || sale.on_block !== totals.on_block) {
      sales.refreshSoon(sale?.state === totals.state);
    }
    this.#catalogue.note(totals);
  }

  /**
   * Reads the lot of a notice to the user, since the stream sends the lot's new state only after
   * the notice, or not at all.
   * @param {string} id
   */
  async #readLot(id) {
    try {
      this.#model.store.putAuction(await readLeanAuction(id));
    } catch (error) {
      assertRequestError(error);
      if (error.isTemporary) setTimeout(() => this.#readLot(id), REFRESH_RETRY_MS);
    }
  }
}

/**
 * @param {Focus} focus
 * @param {Focus} wanted
 */
function covers(focus, wanted) {
  const spare = wanted.ids.length === 0 ? 0 : FOCUS_SPARE_LOTS;
  return focus.saleId === wanted.saleId && focus.bidder === wanted.bidder
    && focus.ids.length <= wanted.ids.length + spare
    && wanted.ids.every((id) => focus.ids.includes(id));
}

// A browser allows only a few connections to a server. So only the visible tab that holds this lock
// opens a stream for its own lots, and the others share the whole stream. Where locks are not
// available, each visible tab has its own stream anyway.
class Turn {
  #onGiven;
  /** @type {AbortController | null} */
  #request = null;
  /** @type {{release(): void} | null} */
  #lock = null;

  /** @param {() => void} onGiven */
  constructor(onGiven) {
    this.#onGiven = onGiven;
    addEventListener('pagehide', () => this.giveUp());
  }

  get isOwn() { return !CAN_SHARE || this.#lock !== null; }

  /** Returns true if this is a new request. */
  ask() {
    if (!CAN_SHARE || this.#request !== null) return false;
    const request = new AbortController();
    this.#request = request;
    lockStream(new URL('named-lots', document.baseURI).href, { signal: request.signal })
      .then((lock) => {
        if (this.#request !== request) {
          lock?.release();
          return;
        }
        this.#lock = lock;
        this.#onGiven();
      });
    return true;
  }

  giveUp() {
    this.#request?.abort();
    this.#lock?.release();
    this.#request = null;
    this.#lock = null;
  }
}

// Reads the lots of a sale again when some were created, edited or corrected.
class Catalogue {
  #model;
  /** @type {Map<string, bigint>} by sale: the store has its catalogue as of this index */
  #known = new Map();
  #saleId = '';
  #changed = 0n;
  #isReading = false;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    model.store.listen({ snapshot: () => this.#known.clear() });
  }

  /** @param {string} saleId */
  follow(saleId) {
    if (saleId !== this.#saleId) this.#changed = 0n;
    this.#saleId = saleId;
  }

  /** @param {Api.SaleTotals} totals */
  note({ id, catalogue_index: index }) {
    if (id !== this.#saleId) return;
    this.#changed = BigInt(index);
    this.#readIn(Math.random() * CATALOGUE_SPREAD_MS);
  }

  get #isOld() {
    const { stream } = this.#model;
    return stream.isNarrow && [stream.index, this.#known.get(this.#saleId)]
      .every((index) => (index ?? 0n) < this.#changed);
  }

  /** @param {number} milliseconds */
  #readIn(milliseconds) {
    if (this.#isReading || !this.#isOld) return;
    this.#isReading = true;
    setTimeout(async () => {
      try {
        await this.#read(this.#saleId, this.#changed);
      } catch (error) {
        assertRequestError(error);
        // The sale was discarded.
        if (error.status === 404) this.#model.sales.refreshSoon(false);
      }
      this.#isReading = false;
      this.#readIn(REFRESH_RETRY_MS);
    }, milliseconds);
  }

  /**
   * @param {string} saleId
   * @param {bigint} index
   */
  async #read(saleId, index) {
    const first = `api/auctions?sale_id=${saleId}&bids=0&limit=${AUCTIONS_PER_PAGE}`;
    for (let after = ''; ;) {
      /** @type {{auctions: Api.Auction[], next?: string | null}} */
      const { auctions, next } = await read(`${first}&min_index=${index}${after}`);
      this.#model.store.addAuctions(auctions, SALE_LOTS_KEPT);
      if (!next) break;
      after = `&after=${encodeURIComponent(next)}`;
    }
    this.#known.set(saleId, index);
  }
}
