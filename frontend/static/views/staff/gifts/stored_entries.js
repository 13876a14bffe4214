// Keeps the desk's unfinished entries in the browser's storage, so that they survive a reload.
// All tabs share one list. Two tabs may send the same entry, which its idempotency key makes safe.

import { loadJson, saveText } from '../../../state/storage.js';

/** @typedef {import('./order_queue.js').Entry} Entry */

const KEY = 'gavel.desk_entries';

/** @returns {Entry[]} newest first */
export function loadEntries() {
  const stored = /** @type {Entry[] | null} */ (loadJson(KEY));
  return Array.isArray(stored) ? stored.filter((one) => one?.id && one.sale && one.fields) : [];
}

/**
 * Leaves the entries of other tabs and accounts as they are.
 * @param {Entry[]} known all entries of this tab
 * @param {Entry[]} unfinished those of them that are to be stored
 */
export function storeEntries(known, unfinished) {
  const ids = new Set(known.map(({ id }) => id));
  saveText(KEY, JSON.stringify([...unfinished, ...loadEntries().filter(({ id }) => !ids.has(id))]));
}
