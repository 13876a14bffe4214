// Reads what the staff must still do in a sale. Open work has no events, so it is polled.

import { OPEN_WORK_POLL_MS } from '../limits.js';
import { answerAt, Loader } from './loader.js';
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

/**
 * Its key is a sale's id. Call refresh() after a remedy.
 * @extends {Loader<Api.OpenWork>}
 */
export class OpenWorkWatch extends Loader {
  /** @type {Api.Work[]} */
  #none = [];

  /** @param {() => void} onChange */
  constructor(onChange) {
    super(answerAt((saleId) => `${salePath(saleId)}/open_work`, 'open_work'),
      { outlivesView: true, pauseMs: OPEN_WORK_POLL_MS, onChange });
  }

  /** It is a new array only after a change. */
  get entries() { return this.data?.open_work ?? this.#none; }

  get isIncomplete() { return Boolean(this.data?.incomplete); }
}
