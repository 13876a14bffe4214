// Gets the events of the stream by ordinary requests, for a network that holds streams back. It has
// the members of an EventSource that UpdateStream uses.

import {
  PROBE_EVERY_MS, PROBE_MS, PROBE_PINGS, PROBE_SPACING_MS, REQUEST_TIMEOUT_MS, STREAM_SILENCE_MS,
  UPDATES_POLL_MS, UPDATES_QUICK_POLL_MS,
} from '../limits.js';
import { request, timeoutSignal } from './requests.js';

/** @typedef {{event?: string, id?: string, data?: string}} Frame */

/**
 * Resolves with null after an error.
 * @param {string | null} saleId null for all lots
 * @param {string} lastId '' for a snapshot
 * @param {AbortSignal} [signal]
 * @returns {Promise<Frame[] | null>}
 */
export async function pollEvents(saleId, lastId, signal) {
  const sale = saleId === null ? '' : `&sale_id=${saleId}`;
  const resume = lastId === '' ? '' : `&last_event_id=${encodeURIComponent(lastId)}`;
  const timeoutMs = lastId === '' ? STREAM_SILENCE_MS : REQUEST_TIMEOUT_MS;
  const text = await request(`api/updates?notices=1${sale}${resume}`,
    { signal: timeoutSignal(timeoutMs, signal) })
    .then((response) => (response.ok ? response.text() : '')).catch(() => '');
  const frames = text.split('\n\n').slice(0, -1).map(frameOf);
  return frames.at(-1)?.event === 'ping' ? frames : null;
}

/**
 * @param {string} text one event of the format text/event-stream, as Gavel writes it
 * @returns {Frame}
 */
function frameOf(text) {
  const lines = text.split('\n');
  const [event, id, data] = ['event: ', 'id: ', 'data: '].map((name) => (
    lines.find((line) => line.startsWith(name))?.slice(name.length)));
  return { event, id, data };
}

export class PolledSource extends EventTarget {
  /** @type {number} */
  readyState = EventSource.CONNECTING;
  onopen = () => {};
  onerror = () => {};
  #saleId;
  #lastId;
  #pauseMs;
  #closing = new AbortController();
  #dueAt = Infinity;
  #timer = 0;

  /**
   * @param {string | null} saleId
   * @param {boolean} isQuick for a live screen
   * @param {string} lastId
   */
  constructor(saleId, isQuick, lastId) {
    super();
    this.#saleId = saleId;
    this.#lastId = lastId;
    this.#pauseMs = isQuick ? UPDATES_QUICK_POLL_MS : UPDATES_POLL_MS;
    this.#poll();
  }

  close() {
    this.readyState = EventSource.CLOSED;
    this.#closing.abort();
    this.#dueAt = Infinity;
    clearTimeout(this.#timer);
  }

  /** The timers of a hidden tab are slow, although it may poll for a visible one. */
  pollIfDue() {
    if (Date.now() >= this.#dueAt) this.#poll();
  }

  async #poll() {
    const { signal } = this.#closing;
    const began = Date.now();
    this.#dueAt = Infinity;
    clearTimeout(this.#timer);
    const frames = await pollEvents(this.#saleId, this.#lastId, signal);
    if (signal.aborted) return;
    if (frames === null) {
      this.close();
      this.onerror();
      return;
    }
    if (this.readyState === EventSource.CONNECTING) {
      this.readyState = EventSource.OPEN;
      this.onopen();
    }
    for (const { event = '', id = this.#lastId, data } of frames) {
      this.#lastId = id;
      this.dispatchEvent(new MessageEvent(event, { data, lastEventId: id }));
      if (signal.aborted) return;
    }
    this.#dueAt = began + (frames.at(-1)?.data?.includes('"more"') ? 0 : this.#pauseMs);
    this.#timer = window.setTimeout(() => this.#poll(), this.#dueAt - Date.now());
  }
}

/**
 * Tests now and then whether streams get through again. A proxy that holds them back can still pass
 * a full buffer, so the test waits for pings that arrive one by one.
 */
export class StreamProbe {
  #onWorking;
  /** @type {EventSource | null} */
  #source = null;
  #beganAt = -Infinity;

  /** @param {() => void} onWorking */
  constructor(onWorking) {
    this.#onWorking = onWorking;
  }

  /** Call it once a second while the page polls. */
  check() {
    const age = Date.now() - this.#beganAt;
    if (age > PROBE_MS) this.stop();
    if (age < PROBE_EVERY_MS) return;
    this.#beganAt = Date.now();
    this.#source = new EventSource('api/updates/stream?lots=&ping=1');
    let pings = 0;
    let lastAt = -Infinity;
    this.#source.addEventListener('error', () => this.stop());
    this.#source.addEventListener('ping', () => {
      if (Date.now() - lastAt >= PROBE_SPACING_MS) pings += 1;
      lastAt = Date.now();
      if (pings < PROBE_PINGS) return;
      this.stop();
      this.#onWorking();
    });
  }

  stop() {
    this.#source?.close();
    this.#source = null;
  }
}
