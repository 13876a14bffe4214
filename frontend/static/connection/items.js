// Reads the items of a sale. They have no events, so a page polls them while it shows them.

import { ITEMS_POLL_MS } from '../limits.js';
import { pathFor } from '../state/audience.js';
import { Poll } from './poll.js';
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

export class ItemWatch {
  #onChange;
  #pauseMs;
  /** @type {string | null} */
  #saleId = null;
  /** @type {Poll<Api.Items> | null} */
  #poll = null;
  /** @type {Api.Item[]} */
  all = [];
  /** @type {'loading' | 'current' | 'unreachable'} */
  state = 'loading';

  /** @param {() => void} onChange is called after an answer that differs from the last one */
  constructor(onChange, pauseMs = ITEMS_POLL_MS) {
    this.#onChange = onChange;
    this.#pauseMs = pauseMs;
  }

  /** @param {string | null} saleId null stops the requests */
  follow(saleId) {
    if (saleId === this.#saleId) return;
    this.#saleId = saleId;
    this.all = [];
    this.state = 'loading';
    this.refresh();
  }

  refresh() {
    this.#poll?.stop();
    if (this.#saleId === null) return;
    this.#poll = new Poll(pathFor(itemsPath(this.#saleId)), {
      isAnswer: ({ items }) => Array.isArray(items),
      pauseMs: this.#pauseMs,
      show: (answer = { items: [] }) => {
        const before = JSON.stringify([this.state, this.all]);
        this.state = answer === null ? 'unreachable' : 'current';
        this.all = answer?.items ?? this.all;
        if (JSON.stringify([this.state, this.all]) !== before) this.#onChange();
      },
    });
    this.#poll.start();
  }
}
