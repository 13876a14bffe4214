// Panels of measurements: all lots, the event stream of this page, and the gateway.

import {
  formatDuration, formatMilliseconds, formatMoney, formatRelative, formatTenths, formatWhole,
} from '../../../../format/locale.js';
import { element, setData } from '../../../../parts/element.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { texts } from '../../../../texts/staff_texts.js';

const STATE_WORDS = {
  connecting: texts.operators.connecting,
  live: texts.shell.live,
  paused: texts.shell.paused,
  reconnecting: texts.operators.reconnecting,
  offline: texts.shell.offline,
};

class MetricList {
  #list = element('dl', { className: 'facts metric-list' });
  #rows = new KeyedList(this.#list);

  constructor(title) {
    this.root = element('section', { className: 'panel', ariaLabel: title },
      element('h3', {}, title), this.#list);
  }

  // metrics: each [name, words, isAlarm]. isAlarm: the value needs an operator's attention.
  show(metrics) {
    this.#rows.show(metrics.map(([name, words, isAlarm = false]) => {
      const value = element('dd', {}, words);
      setData(value, 'alarm', String(isAlarm));
      return keyed(name, element('div', {}, element('dt', {}, name), value));
    }));
  }
}

export class Totals extends MetricList {
  #store;

  constructor(store) {
    super(texts.operators.lots);
    this.#store = store;
  }

  draw() {
    const { auctions, open, bids, highest } = this.#store.totals;
    this.show([
      [texts.operators.total, formatWhole(auctions)],
      [texts.operators.open, formatWhole(open)],
      [texts.operators.bids, formatWhole(bids)],
      [texts.operators.highest, highest === null ? '–' : formatMoney(highest)],
    ]);
  }
}

export class StreamMetrics extends MetricList {
  #model;
  #drawnAt = -Infinity;

  constructor(model) {
    super(texts.operators.thisPage);
    this.#model = model;
  }

  // Called often, and updates once a second.
  draw() {
    if (performance.now() - this.#drawnAt < 1_000) return;
    this.#drawnAt = performance.now();
    // `rates` is missing until the deferred features are loaded.
    const { stream, rates, clock, store } = this.#model;
    const latency = rates?.latency;
    const { state } = stream;
    const silence = (Date.now() - stream.lastReceivedAt) / 1000;
    const heard = silence < 2 ? texts.operators.now : formatRelative(-Math.floor(silence));
    this.show([
      [texts.operators.connection, STATE_WORDS[state] ?? '–', state !== 'live'],
      [texts.operators.heard, heard],
      [texts.operators.rate, formatTenths(rates?.eventsPerSecond)],
      [texts.operators.latency, formatMilliseconds(latency?.median)],
      [texts.operators.slowLatency, formatMilliseconds(latency?.slow)],
      [texts.operators.eventsHere, formatWhole(rates?.total)],
      [texts.operators.clock, wordsForOffset(clock)],
      [texts.operators.unreadable, formatWhole(store.invalidEntries), store.invalidEntries > 0],
    ]);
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

export class GatewayMetrics extends MetricList {
  constructor() {
    super(texts.operators.gateway);
    this.root.hidden = true;
  }

  // status: undefined if the gateway has no such path, null if it gave no answer.
  draw(status) {
    if (status !== null) this.root.hidden = status === undefined;
    setData(this.root, 'state', status === null ? 'stale' : 'current');
    if (!status) return;
    const stream = status.stream ?? {};
    const { subscribers, max_subscribers: most } = stream;
    this.show([
      [texts.operators.subscribers, formatWhole(subscribers), subscribers >= most],
      [texts.operators.most, formatWhole(most)],
      [texts.operators.eventsTotal, formatWhole(status.events_total)],
      [texts.operators.index, formatWhole(status.index)],
      [texts.operators.delivered, formatWhole(stream.delivered_events)],
      [texts.operators.deliveredBytes, megabytes(stream.delivered_bytes)],
      [texts.operators.coalesced, formatWhole(stream.coalesced)],
      [texts.operators.disconnected, formatWhole(stream.disconnected_slow)],
      [texts.operators.queued, megabytes(stream.queued_bytes)],
      [texts.operators.uptime, Number.isFinite(status.uptime_seconds)
        ? formatDuration(Math.floor(status.uptime_seconds)) : '–'],
    ]);
  }
}

function megabytes(bytes) {
  return formatTenths(bytes / MEGABYTE);
}
