// Downloads all events that pass the filter, as CSV or JSON.

import { importEntry } from '../../../../connection/modules.js';
import { readHistory } from '../../../../connection/reads.js';
import { assertRequestError, RequestError } from '../../../../connection/requests.js';
import { formatWhole } from '../../../../format/locale.js';
import { HISTORY_EXPORT_MAX } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { element, setText } from '../../../../parts/element.js';
import { saveFile } from '../../../../parts/save_file.js';
import { readEvent } from '../../../../state/auction.js';
import { texts } from '../../../../texts/texts.js';
import { EVENT_TYPES, plainSentenceOf } from '../../../common/lots/event_words.js';

const COLUMNS = {
  seq: texts.history.position, id: texts.history.id, time: texts.history.time,
  auction_id: texts.history.lot, name: texts.history.name, type: texts.history.type,
  bidder: texts.history.bidder, amount: texts.history.amount, event: texts.history.event,
};

const FORMATS = {
  async csv() {
    const csv = await importEntry('csv_writer');
    if (csv === null) throw new RequestError(texts.errors.unreachable, 0);
    return {
      type: 'text/csv;charset=utf-8',
      begin: `${csv.CSV_BEGIN}${csv.csvLine(Object.values(COLUMNS))}`,
      row: (event, auction) => csv.csvLine(cellsOf(event, auction)),
      between: '',
      end: '',
    };
  },
  json: () => ({
    type: 'application/json',
    begin: '{"events":[\n',
    row: (event) => JSON.stringify(fieldsOf(event)),
    between: ',\n',
    end: '\n]}\n',
  }),
};

export class HistoryExport {
  #store;
  #filter;
  #passing;
  #status = element('span', { className: 'export-status', role: 'status' });
  #stop = button(texts.history.stop, () => { this.#stopped = true; }, 'button button-quiet',
    { hidden: true });
  #stopped = false;
  #running = false;

  // filter() returns { auction, type }; passing(filter) returns a predicate for events.
  constructor(store, filter, passing) {
    this.#store = store;
    this.#filter = filter;
    this.#passing = passing;
    this.root = element('div', { className: 'row' },
      button(texts.history.downloadCsv, () => this.#export('csv')),
      button(texts.history.downloadJson, () => this.#export('json')),
      this.#status, this.#stop);
  }

  async #export(format) {
    if (this.#running) return;
    this.#running = true;
    this.#stopped = false;
    this.#stop.hidden = false;
    try {
      const writer = await FORMATS[format]();
      const { parts, count, complete } = await this.#read(writer);
      if (this.#stopped) {
        setText(this.#status, texts.history.stopped);
        return;
      }
      saveFile(new Blob(parts, { type: writer.type }), `gavel-history.${format}`);
      setText(this.#status, complete
        ? texts.history.saved({ count })
        : texts.history.savedFirst({ count: formatWhole(count) }));
    } catch (error) {
      assertRequestError(error);
      setText(this.#status, error.message);
    } finally {
      this.#running = false;
      this.#stop.hidden = true;
    }
  }

  async #read({ begin, row, between, end }) {
    const filter = this.#filter();
    const passes = this.#passing(filter);
    const parts = [begin];
    let count = 0;
    let after = 0;
    while (!this.#stopped && after !== null && count < HISTORY_EXPORT_MAX) {
      const page = await readHistory({
        after, auctionId: filter.auction === '' ? null : filter.auction,
      });
      const rows = page.events.filter(passes)
        .map((event) => row(event, this.#store.auction(String(event.auction_id))));
      if (rows.length > 0) parts.push(count > 0 ? between : '', rows.join(between));
      count += rows.length;
      after = page.next;
      setText(this.#status, texts.history.reading({ count: formatWhole(count) }));
    }
    parts.push(end);
    return { parts, count, complete: after === null };
  }
}

function fieldsOf({ seq, id, auction_id, event_type, bidder, amount, payload, timestamp }) {
  const time = Number.isFinite(timestamp) ? new Date(timestamp * 1000).toISOString() : null;
  return { seq, id, time, auction_id, event_type, bidder, amount, payload };
}

// For people: in their language, and with the lot's name.
function cellsOf(event, auction) {
  const { event_type: type, payload } = event;
  const cells = {
    ...fieldsOf(event),
    name: auction?.name ?? (type === 'created' ? payload : ''),
    type: EVENT_TYPES[type] ?? type,
    event: plainSentenceOf(readEvent(event), auction),
  };
  return Object.keys(COLUMNS).map((name) => cells[name]);
}
