// Reads a view's data from the server, and keeps it current until the view closes. The page tells
// the user if such data is slow to arrive, missing or outdated; see statusOfLoaders().

import { ABSENT_POLL_MS, REFRESH_RETRY_MS, SLOW_LOAD_MS } from '../limits.js';
import { readList } from './lists.js';
import { onReconnect } from './reconnects.js';
import { assertRequestError, read, unexpectedAnswer } from './requests.js';

/** @typedef {import('./requests.js').RequestError} RequestError */

/**
 * After an error the state is `outdated` if an earlier read has succeeded, and otherwise `failed`.
 * @typedef {'loading' | 'current' | 'outdated' | 'failed'} LoadState
 */

/**
 * Throws a RequestError. It must not draw, because the loader may discard its result.
 * @template Data
 * @typedef {(key: string, signal: AbortSignal) => Promise<Data>} Source
 */

/**
 * @template Data
 * @typedef {object} Options
 * @property {(data: Data) => void} [onData] is called after each successful read
 * @property {(error: RequestError) => void} [onError] is called after each failed read
 * @property {() => void} [onChange] is called after a read that has changed `data` or `error`
 * @property {NoInfer<Data>} [ifAbsent] the data if the server lacks the resource or the user may
 *   not see it. Without this option, that is an error.
 * @property {number | ((data: Data | null) => number | null)} [pauseMs] for data that has no
 *   events: the pause between two reads, or null for no further read
 * @property {boolean} [readsOnce] the loader stops after its first successful read
 * @property {boolean} [isQuiet] the page does not report this loader's state, because its view does
 *   that in another way, or is complete without the data
 * @property {boolean} [outlivesView] the loader keeps running when the view changes
 */

/**
 * @typedef {Pick<Loader<unknown>, 'state' | 'error' | 'since' | 'refresh' | 'stop'>} AnyLoader
 * @type {Map<AnyLoader, Pick<Options<unknown>, 'isQuiet' | 'outlivesView'>>}
 */
const running = new Map();

/** @template Data */
export class Loader {
  /** @type {Data | null} null until a read has succeeded, and after stop() */
  data = null;
  /** @type {RequestError | null} of the last read */
  error = null;
  /** The local time in milliseconds of the last successful read, or else of the start. */
  since = 0;

  #source;
  #options;
  /** @type {string | null} null while the loader is stopped */
  #key = null;
  #hasData = false;
  #json = '';
  /** @type {AbortController | null} of the read that is under way */
  #request = null;
  #reading = Promise.resolve();
  #mustReadAgain = false;
  #timer = 0;
  /** @type {(() => void) | null} */
  #unlisten = null;
  #onVisibility = () => { this.refresh(); };

  /**
   * @param {Source<Data>} source
   * @param {Options<Data>} options
   */
  constructor(source, options = {}) {
    this.#source = source;
    this.#options = options;
  }

  /** @returns {LoadState} */
  get state() {
    if (this.error === null) return this.#hasData ? 'current' : 'loading';
    return this.#hasData ? 'outdated' : 'failed';
  }

  /**
   * Forgets the data, and starts to read. Call this and follow() only while the view is open.
   * @param {string | null} key is passed to the source, such as a sale's id; null only stops
   */
  start(key = '') {
    this.stop();
    if (key === null) return;
    this.#key = key;
    this.since = Date.now();
    running.set(this, this.#options);
    this.#unlisten = onReconnect((hasGap) => {
      if (hasGap || this.error !== null || this.#request !== null) this.invalidate();
    });
    if (this.#polls) document.addEventListener('visibilitychange', this.#onVisibility);
    this.refresh();
  }

  /**
   * Like start(), but does nothing if the loader already runs with this key.
   * @param {string | null} key
   */
  follow(key = '') {
    if (key !== this.#key) this.start(key);
  }

  stop() {
    this.#cancel();
    running.delete(this);
    this.#unlisten?.();
    document.removeEventListener('visibilitychange', this.#onVisibility);
    this.#key = this.data = this.error = null;
    this.#hasData = false;
    this.#json = '';
  }

  /**
   * Reads now, and discards a read that is under way, whose answer may predate the user's write.
   * Resolves when the newest read has ended. Does nothing while the loader is stopped.
   */
  async refresh() {
    this.#cancel();
    // A hidden tab does not poll, since the browser's tabs share a few connections.
    if (this.#key === null || (this.#polls && document.hidden)) return;
    this.#reading = this.#read(this.#key);
    for (let awaited = null; awaited !== this.#reading;) {
      awaited = this.#reading;
      await awaited;
    }
  }

  /**
   * Like refresh(), but lets a read that is under way finish first. Use it for events, which can
   * arrive faster than the server answers.
   */
  invalidate() {
    if (this.#request === null) this.refresh();
    else this.#mustReadAgain = true;
  }

  get #polls() { return this.#options.pauseMs !== undefined; }

  #cancel() {
    this.#request?.abort();
    this.#request = null;
    this.#mustReadAgain = false;
    clearTimeout(this.#timer);
  }

  /** @param {string} key */
  async #read(key) {
    const request = new AbortController();
    this.#request = request;
    const { ifAbsent, onData, onError, onChange, readsOnce } = this.#options;
    const { data = ifAbsent, error } = await this.#source(key, request.signal).then(
      (answer) => ({ data: answer, error: null }),
      (/** @type {unknown} */ thrown) => {
        assertRequestError(thrown);
        return { data: undefined, error: thrown };
      });
    if (request.signal.aborted) return;
    this.#request = null;
    const before = { json: this.#json, status: this.error?.status };
    this.error = error?.isAbsent && ifAbsent !== undefined ? null : error;
    if (this.error === null) this.#keep(/** @type {Data} */ (data));
    const hasChanged = this.#json !== before.json || this.error?.status !== before.status;
    // The callbacks come last, since they may stop or restart this loader.
    if (readsOnce && this.error === null) this.stop();
    else this.#planNextRead(error);
    if (this.error === null) onData?.(/** @type {Data} */ (data));
    else onError?.(this.error);
    if (hasChanged) onChange?.();
  }

  /**
   * With onChange, `data` stays the same object until an answer differs.
   * @param {Data} data
   */
  #keep(data) {
    const json = this.#options.onChange === undefined ? '' : JSON.stringify(data);
    if (json === '' || json !== this.#json) this.data = data;
    this.#json = json;
    this.#hasData = true;
    this.since = Date.now();
  }

  /** @param {RequestError | null} error */
  #planNextRead(error) {
    const { pauseMs = null } = this.#options;
    let pause = typeof pauseMs === 'function' ? pauseMs(this.data) : pauseMs;
    if (error?.isAbsent && pause !== null) pause = ABSENT_POLL_MS;
    // A poll that has data keeps its pace, so as not to add load to a server that is in trouble.
    if (error?.isTemporary && (pause === null || !this.#hasData)) {
      pause = Math.min(pause ?? Infinity, REFRESH_RETRY_MS);
    }
    if (this.#mustReadAgain) this.refresh();
    else if (pause !== null) this.#timer = window.setTimeout(() => this.refresh(), pause);
  }
}

/**
 * A source that requests one path.
 * @template [Answer=unknown]
 * @param {string | ((key: string) => string)} path
 * @param {string | ((answer: Answer) => boolean)} check of the answer, or the name of a member that
 *   must be an array
 * @param {string[]} [lists] if given, all pages are read; see readList()
 * @returns {Source<Answer>}
 */
export function answerAt(path, check, lists) {
  return async (key, signal) => {
    const url = typeof path === 'string' ? path : path(key);
    /** @type {Answer & Record<string, unknown>} */
    const answer = await (lists ? readList(url, lists, { signal }) : read(url, { signal }));
    if (typeof check === 'string' ? Array.isArray(answer[check]) : check(answer)) return answer;
    throw unexpectedAnswer();
  };
}

export function stopLoadersOfView() {
  for (const [loader, { outlivesView }] of running) if (!outlivesView) loader.stop();
}

export function retryLoaders() {
  for (const loader of running.keys()) if (loader.error !== null) loader.refresh();
}

/**
 * The worst state of the loaders that are not quiet, or null if there is nothing to report. A first
 * read counts only once it is slow.
 * @returns {Pick<AnyLoader, 'state' | 'error' | 'since'> | null}
 */
export function statusOfLoaders() {
  const oldestFirst = [...running].filter(([, { isQuiet }]) => !isQuiet)
    .map(([loader]) => loader).sort((a, b) => a.since - b.since);
  return oldestFirst.find(({ state }) => state === 'failed')
    ?? oldestFirst.find(({ state }) => state === 'outdated')
    ?? oldestFirst.find(({ state, since }) => (
      state === 'loading' && Date.now() - since > SLOW_LOAD_MS))
    ?? null;
}
