// The connection for live updates. It replaces its EventSource after network errors, server
// restarts and sleep, and delivers each event once. Tabs share a connection (SharedStream).
// While the network holds the stream back, it polls the same events (PolledSource).

import {
  FOCUS_RESUMED_MS, STREAM_CHECK_MS, STREAM_HELD_FIRST_MS, STREAM_HELD_MS, STREAM_HELD_QUICK_MS,
  STREAM_INVALID_MAX, STREAM_REFUSED_MS, STREAM_RETRY_FIRST_MS, STREAM_RETRY_MAX_MS,
  STREAM_SILENCE_MS, STREAM_SLEPT_MS,
} from '../limits.js';
import { isAfter, parseEventId } from '../state/auction.js';
import {
  FIRST_SALE, STREAM_TYPES, streamName, streamPath, takeEarlyStream,
} from './early_requests.js';
import { pollEvents, PolledSource, StreamProbe } from './polled_source.js';
import { announceReconnect } from './reconnects.js';
import { localSeconds } from './server_clock.js';
import { SharedStream } from './shared_stream.js';

// The events of a narrow stream have no order, so tabs that share it are all at this position.
const NARROW_POSITION = 'narrow-0.0';

export class UpdateStream {
  #handlers;
  #shared = new SharedStream({
    open: () => this.#open(),
    close: () => this.#close(),
    position: () => (this.isNarrow ? NARROW_POSITION : this.#lastEventId),
    status: () => (
      { state: this.#state, isPaused: this.#isPaused, lastReceivedAt: this.#lastReceivedAt }),
    setStatus: (status) => this.#setStatus(status),
    receive: (event) => this.#dispatch(event),
    restart: () => this.#restart(),
    check: () => this.#check(),
    reconnect: () => this.reconnect(),
  });
  #saleId = FIRST_SALE;
  #isQuick = false;
  #narrow = null; // see narrow()
  #source = null; // null while another tab has the stream
  #isPolling = false;
  #probe = new StreamProbe(() => this.#setPolling(false));
  #trial = null; // an AbortController for the poll that competes with a silent stream
  #silentSince = 0; // failed connections do not end the silence
  #position = new EventPosition();
  #lastEventId = '';
  #lastReceivedAt = 0;
  #lastChecked = Date.now();
  // In seconds; null after an error, since the browser may have reconnected by itself.
  #connectedAt = null;
  #failures = 0;
  #invalid = 0; // number of invalid messages in a row
  #retryTimer = null;
  #openTimer = null;
  #mayBeCancelled = false; // a navigation has begun since the last check
  #state = null;
  #isPaused = false; // the server can accept no bids at the moment

  // handlers: snapshot(data, id, sentAt), auction(auction, id), history(event, id), notice(text),
  // state(name), where name is 'connecting', 'live', 'paused', 'reconnecting' or 'offline'.
  // 'paused': the data is current, but the server can accept no bids. paused() is called at the
  // beginning and the end of a pause.
  constructor(handlers) {
    this.#handlers = handlers;
  }

  get state() { return this.#state === 'live' && this.#isPaused ? 'paused' : this.#state; }
  // The local time of the last data, in milliseconds.
  get lastReceivedAt() { return this.#lastReceivedAt; }
  // The sale whose lots the stream has, or null for all lots.
  get saleId() { return this.#saleId; }
  get isNarrow() { return this.#narrow !== null; }
  // A narrow stream cannot be polled.
  get isPolling() { return this.#isPolling; }
  // The page has had all events up to this index of the log. null while it waits for a snapshot.
  get index() { return parseEventId(this.#lastEventId)?.index ?? null; }

  start() {
    this.#setState('connecting');
    this.#adoptEarlyStream(takeEarlyStream());
    setInterval(() => this.#check(), STREAM_CHECK_MS);
    addEventListener('online', () => { if (this.#source !== null) this.reconnect(); });
    addEventListener('offline', () => this.#setState('offline'));
    document.addEventListener('visibilitychange', () => this.#check());
    addEventListener('beforeunload', () => { this.#mayBeCancelled = true; });
  }

  // The stream of a sale begins with a snapshot. That of all lots continues at the same position,
  // so the page keeps the lots that it has.
  follow(saleId, isQuick = this.#isQuick) {
    if (saleId === this.#saleId && isQuick === this.#isQuick) return;
    if (saleId !== null && saleId !== this.#saleId) this.#lastEventId = '';
    this.#saleId = saleId;
    this.#isQuick = isQuick;
    this.#followWhole();
  }

  // Replaces the stream by one with `lots`, until widen() or follow(). Its events go to
  // receive(type, data) instead of the handlers. REQUIRES: index !== null
  narrow(path, receive) {
    const { since = Date.now(), lastId = this.#lastEventId } = this.#narrow ?? {};
    this.#narrow = { path, receive, since, lastId };
    this.#shared.moveTo(new URL(path, document.baseURI).href);
  }

  widen() {
    if (this.isNarrow) this.#followWhole();
  }

  #followWhole() {
    if (Date.now() - this.#narrow?.since > FOCUS_RESUMED_MS) this.#lastEventId = '';
    this.#narrow = null;
    this.#shared.moveTo(streamName(this.#saleId, this.#isQuick));
    if (this.#lastEventId === '') this.#connect();
  }

  // Reconnects without delay: the network is back, or the user asked for it.
  reconnect() {
    this.#setState(this.#state === 'connecting' ? 'connecting' : 'reconnecting');
    if (this.#shared.isFollower && this.#lastEventId !== '') this.#shared.askToReconnect();
    else this.#connect();
  }

  get #isOpen() {
    return this.#source !== null && this.#source.readyState !== EventSource.CLOSED;
  }

  // A tab that was frozen or hidden may have had no stream for a long time.
  #open() {
    if (this.#isOpen) return;
    if (Date.now() - this.#lastReceivedAt > STREAM_SLEPT_MS) this.#showLoss();
    this.#connect();
  }

  #close() {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = null;
    clearTimeout(this.#openTimer);
    this.#probe.stop();
    this.#source?.close();
    this.#source = null;
  }

  // The first attempt has no delay.
  #restart() {
    this.#lastEventId = '';
    if (this.#failures > 0) {
      this.#connectLater();
    } else {
      this.#failures = 1;
      this.#connect();
    }
  }

  #connect() {
    this.#close();
    this.#lastReceivedAt = Date.now();
    this.#connectedAt = localSeconds();
    if (this.#failures === 0) this.#silentSince = Date.now();
    if (this.#isPolling) {
      this.#follow(new PolledSource(this.#saleId, this.#isQuick, this.#lastEventId));
      return;
    }

    // A new EventSource does not send Last-Event-ID, so the id is in the query.
    const { path = streamPath(this.#saleId, this.#isQuick), lastId = this.#lastEventId } = (
      this.#narrow ?? {});
    const resume = lastId === '' ? '' : `&last_event_id=${encodeURIComponent(lastId)}`;
    this.#follow(new EventSource(path + resume));
  }

  // Continues with the stream that early_requests.js opened.
  #adoptEarlyStream({ source, openedAt, events, lock }) {
    this.#lastReceivedAt = openedAt;
    this.#silentSince = openedAt;
    this.#connectedAt = openedAt / 1000;
    this.#follow(source);
    for (const event of events) this.#dispatch(event);
    // The stream may have failed before the listeners were added.
    if (!this.#isOpen && this.#lastEventId === '') this.#connectLater();
    this.#shared.start(lock);
  }

  #follow(source) {
    this.#source = source;
    source.onopen = () => {
      this.#lastReceivedAt = Date.now();
      this.#setPaused(false); // otherwise a ping follows
      // A resumed stream sends no snapshot, so the page is current again unless the server ends the
      // stream at once, because it cannot serve it now.
      clearTimeout(this.#openTimer);
      if (this.#lastEventId === '') return;
      this.#openTimer = setTimeout(() => this.#succeed(), STREAM_REFUSED_MS);
    };
    source.onerror = () => {
      if (source !== this.#source) return;
      clearTimeout(this.#openTimer);
      this.#connectedAt = null;
      this.#showLoss();
      // The browser reconnects by itself after a lost connection, but not after an HTTP error.
      if (source.readyState === EventSource.CLOSED) this.#connectLater();
    };
    for (const type of STREAM_TYPES) {
      source.addEventListener(type, (event) => {
        if (source === this.#source) this.#dispatch(event);
      });
    }
  }

  #dispatch(event) {
    if (event.type === 'ping') {
      this.#noteData();
      this.#setPaused(objectIn(event.data)?.paused === true);
      this.#shared.pass({ type: 'ping', data: event.data, lastEventId: '' });
    } else if (this.isNarrow) {
      this.#dispatchNarrow(event);
    } else if (event.type === 'notice') {
      this.#noteData(); // has no id, since a notice can be lost
      this.#handlers.notice(event.data);
      this.#shared.pass({ type: 'notice', data: event.data, lastEventId: '' });
    } else if (event.type === 'snapshot') {
      this.#receive(event, (data) => {
        const sentAt = this.#connectedAt ?? -Infinity;
        this.#handlers.snapshot(data, event.lastEventId, sentAt);
        this.#position.restart(event.lastEventId);
        this.#succeed(true);
        return true;
      });
    } else {
      this.#receive(event, (data) => {
        if (!this.#position.advance(event.lastEventId)) return false;
        this.#handlers[event.type](data, event.lastEventId);
        return true;
      });
    }
  }

  #dispatchNarrow({ type, data: text, lastEventId, id = lastEventId }) {
    this.#noteData();
    const data = objectIn(text);
    const position = parseEventId(id);
    const last = parseEventId(this.#narrow.lastId);
    // The whole stream knows what to do about another log, and about damaged events.
    if (data === null || (type === 'snapshot' && position?.log !== last.log)) {
      this.#lastEventId = '';
      this.#followWhole();
      return;
    }
    // The next connection gets the notices after it.
    if (position?.log === last.log && isAfter(position, last)) this.#narrow.lastId = id;
    this.#shared.pass({ type, data: text, lastEventId: '', id });
    this.#narrow.receive(type, data);
  }

  // Data proves that the stream works, even if the browser says "offline".
  #noteData() {
    this.#lastReceivedAt = Date.now();
    this.#silentSince = Date.now();
    this.#trial?.abort();
    if (this.#state !== 'live' && this.#lastEventId !== '') this.#succeed();
  }

  // take(data) returns false if the event is not new.
  #receive(event, take) {
    this.#noteData();
    const data = objectIn(event.data);
    if (data === null) {
      this.#resumeAfterInvalid();
      return;
    }
    this.#invalid = 0;
    const isNew = take(data);
    // Set after delivery, so that the server sends an invalid event again.
    this.#lastEventId = event.lastEventId;
    if (isNew) {
      this.#shared.pass({
        type: event.type, data: event.data, lastEventId: event.lastEventId,
      });
    }
  }

  // Requests an invalid event again. If it is still invalid, the next connection starts with a
  // snapshot.
  #resumeAfterInvalid() {
    this.#source?.close();
    this.#invalid += 1;
    if (this.#invalid >= STREAM_INVALID_MAX) this.#lastEventId = '';
    this.#setState('reconnecting');
    this.#connectLater();
  }

  #succeed(hasSnapshot = false) {
    const before = this.#state;
    this.#failures = 0;
    this.#silentSince = Date.now();
    this.#setState('live');
    if (before === 'connecting' || (before === 'live' && !hasSnapshot)) return;
    announceReconnect(hasSnapshot);
  }

  #connectLater() {
    const most = Math.min(STREAM_RETRY_MAX_MS, STREAM_RETRY_FIRST_MS * 2 ** this.#failures);
    this.#failures += 1;
    // Random, so that the clients of a restarted server do not reconnect all at once.
    const delay = most * (0.5 + Math.random() / 2);
    clearTimeout(this.#retryTimer);
    this.#retryTimer = setTimeout(() => this.#connect(), delay);
  }

  // Proxies and sleeping computers can drop a connection without an error. So do browsers when a
  // navigation begins, even if it is stopped or ends in a download: Firefox closes the stream, and
  // WebKit still reports it as open.
  #check() {
    this.#shared.check();
    const now = Date.now();
    const slept = Math.min(now - this.#lastChecked, now - this.#lastReceivedAt) > STREAM_SLEPT_MS;
    this.#lastChecked = now;
    const mayBeCancelled = this.#mayBeCancelled;
    this.#mayBeCancelled = false;
    if (this.#source === null) return;
    if (!slept) this.#checkPolling();
    if (this.#retryTimer !== null) return;
    if (!this.#isOpen) {
      this.#showLoss();
      this.#connect();
    } else if (slept || now - this.#lastReceivedAt > STREAM_SILENCE_MS) {
      this.reconnect();
    } else if (mayBeCancelled) {
      this.#connect();
    }
  }

  #checkPolling() {
    if (this.#isPolling) {
      this.#source.pollIfDue();
      this.#probe.check();
      return;
    }
    const usual = this.#isQuick && !this.isNarrow ? STREAM_HELD_QUICK_MS : STREAM_HELD_MS;
    const patience = this.#lastEventId === '' ? STREAM_HELD_FIRST_MS : usual;
    if (this.#trial === null && Date.now() - this.#silentSince > patience) this.#tryPolling();
  }

  // The stream stays open during the first poll, because the network may only be slow or down.
  async #tryPolling() {
    this.#trial = new AbortController();
    const { signal } = this.#trial;
    const events = await pollEvents(this.#saleId, this.isNarrow ? '' : this.#lastEventId, signal);
    this.#trial = null;
    if (events === null) this.#silentSince = Date.now();
    else if (!signal.aborted && this.#source !== null) this.#setPolling(true);
  }

  #setPolling(isPolling) {
    this.#isPolling = isPolling;
    if (this.isNarrow) this.#followWhole();
    else this.#connect();
  }

  #showLoss() {
    if (this.#state !== 'connecting') this.#setState(navigator.onLine ? 'reconnecting' : 'offline');
  }

  #setState(state) {
    if (state === this.#state) return;
    this.#state = state;
    this.#handlers.state(this.state);
    this.#shared.passStatus();
  }

  #setPaused(isPaused) {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    this.#handlers.state(this.state);
    this.#handlers.paused();
    this.#shared.passStatus();
  }

  // The status of the tab that has the stream.
  #setStatus({ state, isPaused, lastReceivedAt }) {
    this.#lastReceivedAt = lastReceivedAt;
    this.#setPaused(isPaused);
    if (state === 'live') this.#succeed();
    else this.#setState(state === 'connecting' ? 'reconnecting' : state);
  }
}

function objectIn(text) {
  try {
    const data = JSON.parse(text);
    return typeof data === 'object' ? data : null;
  } catch {
    return null;
  }
}

// The last position in the server's log that the page has seen. A resumed stream may repeat events,
// and this filters them.
class EventPosition {
  #reached = new Map();

  // A snapshot contains everything up to its own id.
  restart(id) {
    this.#reached.clear();
    this.advance(id);
  }

  // Returns true for a new event, and for an id of another form, which cannot be compared.
  advance(id) {
    const position = parseEventId(id);
    if (position === null) return true;
    const last = this.#reached.get(position.log);
    if (last && !isAfter(position, last)) return false;
    this.#reached.set(position.log, position);
    return true;
  }
}
