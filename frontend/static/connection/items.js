// Reads the items of a sale. They have no events, so a page polls them while it shows them.

import { ITEMS_POLL_MS } from '../limits.js';
import { answerAt, Loader } from './loader.js';
import { read } from './requests.js';
import { salePath } from './writes.js';

/**
 * @param {string} saleId
 * @param {(string | number)[]} parts below the list
 */
export function itemsPath(saleId, ...parts) {
  return [salePath(saleId), 'items', ...parts].join('/');
}

/** @param {string} saleId */
export async function readItems(saleId) {
  /** @type {Api.Items} */
  const { items } = await read(itemsPath(saleId));
  return items;
}

/**
 * Its key is a sale's id.
 * @extends {Loader<Api.Items>}
 */
export class ItemWatch extends Loader {
  /** @param {() => void} onChange */
  constructor(onChange, pauseMs = ITEMS_POLL_MS) {
    super(answerAt((saleId) => itemsPath(saleId), 'items'),
      { ifAbsent: { items: [] }, pauseMs, onChange });
  }

  get all() { return this.data?.items ?? []; }
}
