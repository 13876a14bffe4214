// Panels of measurements: all lots, the event stream of this page, and the gateway.

import {
  formatDuration, formatMilliseconds, formatMoney, formatRelative, formatTenths, formatWhole,
} from '../../format/locale.js';
import { element, newId, setData, setText } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';

const STATE_WORDS = {
  connecting: texts.operators.connecting,
  live: texts.shell.live,
  paused: texts.shell.paused,
  reconnecting: texts.operators.reconnecting,
  offline: texts.shell.offline,
};

export class Totals {
  #store;
  #list = new MetricList(texts.operators.lots, {
    lots: texts.operators.total, open: texts.operators.open, bids: texts.operators.bids,
    highest: texts.operators.highest,
  });

  constructor(store) {
    this.#store = store;
  }

  get root() { return this.#list.root; }

  draw() {
    const { auctions, open, bids, highest } = this.#store.totals;
    this.#list.set('lots', formatWhole(auctions));
    this.#list.set('open', formatWhole(open));
    this.#list.set('bids', formatWhole(bids));
    this.#list.set('highest', highest === null ? '–' : formatMoney(highest));
  }
}

export class StreamMetrics {
  #model;
  #list = new MetricList(texts.operators.thisPage, {
    state: texts.operators.connection,
    heard: texts.operators.heard,
    rate: texts.operators.rate,
    latency: texts.operators.latency,
    slow: texts.operators.slowLatency,
    events: texts.operators.eventsHere,
    clock: texts.operators.clock,
    invalid: texts.operators.unreadable,
  });
  #drawnAt = -Infinity;

  constructor(model) {
    this.#model = model;
  }

  get root() { return this.#list.root; }

  // Called often, and updates once a second.
  draw() {
    if (performance.now() - this.#drawnAt < 1_000) return;
    this.#drawnAt = performance.now();
    // `rates` is missing until the deferred features are loaded.
    const { stream, rates, clock, store } = this.#model;
    const latency = rates?.latency;
    const { state } = stream;
    this.#list.set('state', STATE_WORDS[state] ?? '–', state !== 'live');
    const silence = (Date.now() - stream.lastReceivedAt) / 1000;
    this.#list.set('heard', silence < 2
      ? texts.operators.now : formatRelative(-Math.floor(silence)));
    this.#list.set('rate', formatTenths(rates?.eventsPerSecond));
    this.#list.set('latency', formatMilliseconds(latency?.median));
    this.#list.set('slow', formatMilliseconds(latency?.slow));
    this.#list.set('events', formatWhole(rates?.total));
    this.#list.set('clock', wordsForOffset(clock));
    const { invalidEntries } = store;
    this.#list.set('invalid', formatWhole(invalidEntries), invalidEntries > 0);
  }
}

function wordsForOffset({ measured, offset, uncertainty }) {
  if (!measured) return '–';
  const off = Math.abs(offset);
  if (off <= uncertainty + 0.05) return texts.operators.inStep;
  const size = off < 1 ? formatMilliseconds(off * 1000) : formatDuration(Math.round(off));
  return offset > 0 ? texts.operators.behind({ time: size })
    : texts.operators.ahead({ time: size });
}

const MEGABYTE = 1_000_000;

export class GatewayMetrics {
  #list = new MetricList(texts.operators.gateway, {
    subscribers: texts.operators.subscribers,
    most: texts.operators.most,
    events: texts.operators.eventsTotal,
    index: texts.operators.index,
    delivered: texts.operators.delivered,
    bytes: texts.operators.deliveredBytes,
    coalesced: texts.operators.coalesced,
    slow: texts.operators.disconnected,
    queued: texts.operators.queued,
    uptime: texts.operators.uptime,
  });

  constructor() {
    this.root.hidden = true;
  }

  get root() { return this.#list.root; }

  // status: undefined if the gateway has no such path, null if it gave no answer.
  draw(status) {
    if (status !== null) this.root.hidden = status === undefined;
    setData(this.root, 'state', status === null ? 'stale' : 'current');
    if (!status) return;
    const stream = status.stream ?? {};
    const { subscribers, max_subscribers: most } = stream;
    this.#list.set('subscribers', formatWhole(subscribers), subscribers >= most);
    this.#list.set('most', formatWhole(most));
    this.#list.set('events', formatWhole(status.events_total));
    this.#list.set('index', formatWhole(status.index));
    this.#list.set('delivered', formatWhole(stream.delivered_events));
    this.#list.set('bytes', megabytes(stream.delivered_bytes));
    this.#list.set('coalesced', formatWhole(stream.coalesced));
    this.#list.set('slow', formatWhole(stream.disconnected_slow));
    this.#list.set('queued', megabytes(stream.queued_bytes));
    this.#list.set('uptime', Number.isFinite(status.uptime_seconds)
      ? formatDuration(Math.floor(status.uptime_seconds)) : '–');
  }
}

function megabytes(bytes) {
  return formatTenths(bytes / MEGABYTE);
}

class MetricList {
  #values = new Map();

  // names: the label of each measurement, by its key.
  constructor(title, names) {
    const id = newId('metrics');
    const list = element('dl', { className: 'facts metric-list' },
      ...Object.entries(names).map(([key, name]) => {
        const value = element('dd', { textContent: '–' });
        this.#values.set(key, value);
        return element('div', {}, element('dt', { textContent: name }), value);
      }));
    this.root = element('section', { className: 'panel' },
      element('h3', { id, textContent: title }), list);
    this.root.setAttribute('aria-labelledby', id);
  }

  // isAlarm: the value needs an operator's attention.
  set(key, words, isAlarm = false) {
    const value = this.#values.get(key);
    setText(value, words);
    setData(value, 'alarm', String(isAlarm));
  }
}
