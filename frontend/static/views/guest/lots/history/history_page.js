// The history: live events, older pages, a filter and downloads. The address contains page and
// filter.

import { historyEnd, readHistoryBefore } from '../../../../connection/history_pages.js';
import { Loader } from '../../../../connection/loader.js';
import { shortened } from '../../../../format/text.js';
import { HISTORY_ROWS, TEXT_SHOWN } from '../../../../limits.js';
import { AuctionPicker } from '../../../../parts/auction_picker.js';
import { element, setText, timeElement } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { onSubmit } from '../../../../parts/form.js';
import { hashOf } from '../../../../parts/router.js';
import { Table } from '../../../../parts/table.js';
import { readEvent } from '../../../../state/auction.js';
import { texts } from '../../../../texts/texts.js';
import { EVENT_TYPES, sentenceOf } from '../../../common/lots/event_words.js';
import { HistoryExport } from './history_export.js';

const TYPES = { '': texts.history.everything, ...EVENT_TYPES };
const LIVE_ROWS_MAX = 4 * HISTORY_ROWS;
const DRAW_MS = 250;

export class HistoryPage {
  title = texts.history.title;
  #store;
  #requestDraw;
  #picker;
  #type = element('select', { name: 'type' }, ...Object.entries(TYPES).map(
    ([value, textContent]) => element('option', { value, textContent })));
  #status = element('p', { className: 'table-status', role: 'status' });
  #table = new Table(texts.history.title, [
    { name: texts.history.time }, { name: texts.history.lot }, { name: texts.history.event },
  ], 'history-table');
  #newest = element('a', { className: 'button', textContent: texts.history.newest });
  #older = element('a', { className: 'button', textContent: texts.history.older });
  #filter = { auction: '', type: '', before: null };
  #page = null; // from readHistoryBefore()
  #live = []; // { id, event } since the page was read, newest first
  #overflowed = false; // true if #live was too long and older events were dropped
  #unlisten = null;
  #loader = new Loader(() => this.#read(), { onData: (page) => this.#take(page) });
  #changed = false;
  #drawnAt = -Infinity;

  constructor({ store }, requestDraw) {
    this.#store = store;
    this.#requestDraw = requestDraw;
    this.#picker = new AuctionPicker(store, {
      label: texts.history.lot, hint: texts.history.lotHint,
    });
    const filters = element('form', { className: 'filters', noValidate: true },
      this.#picker.root, new Field(texts.history.type, this.#type).root);
    filters.addEventListener('change', () => this.#ask());
    onSubmit(filters, () => this.#ask());
    const pager = element('nav', { className: 'row' }, this.#newest, this.#older);
    pager.setAttribute('aria-label', texts.history.pages);
    this.root = element('div', { className: 'view sheet' },
      element('h2', { className: 'page-title', textContent: texts.history.title }),
      filters, this.#status, this.#table.root, element('div', { className: 'table-end' }, pager,
        new HistoryExport(store, () => this.#filter, passing).root));
  }

  open({ query }) {
    const before = Number(query.get('before'));
    const type = query.get('type') ?? '';
    this.#filter = {
      auction: query.get('auction') ?? '',
      type: Object.hasOwn(TYPES, type) ? type : '',
      before: Number.isSafeInteger(before) && before > 1 ? before : null,
    };
    this.#picker.id = this.#filter.auction;
    this.#type.value = this.#filter.type;
    this.#unlisten?.();
    this.#unlisten = this.#store.listen({
      event: (event, id) => this.#addLive(event, id),
      discarded: () => { this.#changed = true; },
    });
    this.#page = null;
    this.#table.show([]);
    setText(this.#status, '');
    this.#loader.start();
  }

  close() {
    this.#unlisten?.();
    this.#unlisten = null;
  }

  draw({ people }) {
    if (people) this.#changed = true;
    if (!this.#changed || this.#page === null) return;
    if (performance.now() - this.#drawnAt < DRAW_MS) {
      setTimeout(this.#requestDraw, DRAW_MS);
      return;
    }
    this.#changed = false;
    this.#drawnAt = performance.now();
    const rows = [...this.#live];
    const known = new Set(rows.map(({ id }) => id));
    if (!this.#overflowed) {
      for (const raw of [...this.#page.events].reverse()) {
        if (!known.has(raw.id)) rows.push({ id: raw.id, event: readEvent(raw) });
      }
    }
    const shown = rows.filter(({ event }) => !this.#store.isDiscarded(event.auction_id));
    this.#table.show(shown.map(({ id, event }) => this.#row(id, event)));
    this.#showStatus(shown.length);
    this.#newest.hidden = this.#isNewest;
    this.#newest.href = this.#address({ before: null });
    this.#older.hidden = this.#page.complete && !this.#overflowed;
    this.#older.href = this.#address({ before: this.#olderThan(rows.length) });
  }

  get #isNewest() { return this.#filter.before === null; }

  // Older pages do not change.
  get #isComplete() { return this.#page !== null && !this.#isNewest; }

  #showStatus(count) {
    let words = this.#isNewest ? texts.history.live : texts.history.past;
    if (count === 0) {
      words = this.#page.complete ? texts.history.nothing : texts.history.nothingYet;
    }
    setText(this.#status, words);
  }

  // After dropped events the next page may repeat some, but it skips none.
  #olderThan(count) {
    return this.#overflowed ? this.#page.end - count : this.#page.before;
  }

  #address(changed) {
    return hashOf(['history'], { ...this.#filter, ...changed });
  }

  #ask() {
    const { id } = this.#picker;
    if (!this.#picker.showProblem(id === null ? texts.history.noSuchLot : null)) return;
    location.hash = this.#address({ auction: id, type: this.#type.value, before: null });
  }

  async #read() {
    if (this.#isComplete) return this.#page;
    const { auction, before } = this.#filter;
    // New events are in the requested page or follow it.
    this.#live = [];
    this.#overflowed = false;
    const end = before ?? await historyEnd();
    const page = await readHistoryBefore(end, HISTORY_ROWS, {
      auctionId: auction === '' ? null : auction, passes: passing(this.#filter),
    });
    return { ...page, end };
  }

  #take(page) {
    this.#page = page;
    this.#changed = true;
    this.#requestDraw();
  }

  #addLive(event, id) {
    if (!this.#isNewest || !passing(this.#filter)(event)) return;
    this.#live.unshift({ id, event });
    if (this.#page !== null) this.#page.end += 1;
    if (this.#live.length > LIVE_ROWS_MAX) {
      this.#live.length = LIVE_ROWS_MAX;
      this.#overflowed = true;
    }
    this.#changed = true;
    this.#requestDraw();
  }

  #row(id, event) {
    const auction = this.#store.auction(event.auction_id);
    const name = auction?.name ?? texts.lot.number({ id: event.auction_id });
    const lot = element('a', {
      className: 'data clipped', href: hashOf(['auctions', event.auction_id]),
      textContent: shortened(name, TEXT_SHOWN),
    });
    return this.#table.row(id, [timeElement(event.timestamp), lot, sentenceOf(event, auction)]);
  }
}

function passing({ auction, type }) {
  return (event) => (type === '' || event.event_type === type)
    && (auction === '' || String(event.auction_id) === auction);
}
