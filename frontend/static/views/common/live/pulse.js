// The state of the connection on a live screen. While such a screen is open, the stream pings every
// second, so silence means that the prices may be outdated.

import { LIVE_RECONNECT_MS, LIVE_SILENCE_MS } from '../../../limits.js';
import { element, setData, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/texts.js';

const WORDS = { live: texts.live.connected, paused: texts.live.waits, lost: texts.live.lost };

export class Pulse {
  #model;
  /** @type {number | null} since when the stream pings quickly */
  #since = null;
  #patience = LIVE_RECONNECT_MS;
  root = element('p', { className: 'live-pulse', role: 'status' });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
  }

  get isLost() { return this.root.dataset.state === 'lost'; }

  /** The first call asks for the pings. */
  tick() {
    const { stream, store } = this.#model;
    if (!store.loaded) return;
    // Deferred, since the first frame is drawn while the stream is still delivering its snapshot,
    // when the stream has no position to resume from.
    if (this.#since === null) queueMicrotask(() => stream.follow(stream.saleId, true));
    this.#since ??= Date.now();
    const silence = Date.now() - Math.max(stream.lastReceivedAt, this.#since);
    const state = silence < LIVE_SILENCE_MS
      && (stream.state === 'live' || stream.state === 'paused') ? stream.state : 'lost';
    setData(this.root, 'state', state);
    setText(this.root, WORDS[state]);
    if (state !== 'lost') this.#patience = LIVE_RECONNECT_MS;
    else if (silence > this.#patience) {
      this.#patience *= 2; // a slow network needs time for a snapshot
      stream.reconnect();
    }
  }

  close() {
    const { stream } = this.#model;
    if (this.#since !== null) stream.follow(stream.saleId, false);
    this.#since = null;
  }
}
