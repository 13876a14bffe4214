// Reads what the staff must still do in a sale. Open work has no events, so it is polled.

import { OPEN_WORK_POLL_MS } from '../limits.js';
import { Poll } from './poll.js';
import { read } from './requests.js';
import { salePath } from './writes.js';

/**
 * Throws a RequestError.
 * @param {string} saleId
 * @param {number | null} account only the work that concerns this guest
 * @returns {Promise<Api.OpenWork>}
 */
export function readOpenWork(saleId, account = null) {
  return read(`${salePath(saleId)}/open_work${account === null ? '' : `?account=${account}`}`);
}

export class OpenWorkWatch {
  #onChange;
  /** @type {string | null} */
  #saleId = null;
  /** @type {Poll<Api.OpenWork> | null} */
  #poll = null;

  /**
   * The last answer for the sale. It is a new array only after a change.
   * @type {Api.Work[]}
   */
  entries = [];
  /** @type {'loading' | 'current' | 'incomplete' | 'unreachable'} */
  state = 'loading';

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#onChange = onChange;
  }

  /** @param {string | null} saleId null stops the requests */
  follow(saleId) {
    if (saleId === this.#saleId) return;
    this.#saleId = saleId;
    this.entries = [];
    this.state = 'loading';
    this.refresh();
  }

  /** Reads the list now, for example after a remedy. */
  refresh() {
    this.#poll?.stop();
    if (this.#saleId === null) return;
    this.#poll = new Poll(`${salePath(this.#saleId)}/open_work`, {
      isAnswer: (answer) => Array.isArray(answer.open_work),
      pauseMs: OPEN_WORK_POLL_MS,
      show: (answer) => this.#take(answer),
    });
    this.#poll.start();
  }

  /** @param {Api.OpenWork | null | undefined} answer see Poll */
  #take(answer) {
    const known = answer?.incomplete ? 'incomplete' : 'current';
    const state = answer ? known : 'unreachable';
    const entries = answer?.open_work ?? this.entries;
    const hasChanged = JSON.stringify(entries) !== JSON.stringify(this.entries);
    if (!hasChanged && state === this.state) return;
    if (hasChanged) this.entries = entries;
    this.state = state;
    this.#onChange();
  }
}
