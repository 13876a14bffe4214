// Reads a whole sale, with its description, sponsors and screen. Sales have no events, so a page
// polls one while it shows these.

import { pathFor } from '../state/audience.js';
import { Poll } from './poll.js';

export class SaleWatch {
  #onChange;
  #pauseMs;
  /** @type {string | null} */
  #saleId = null;
  /** @type {Poll<Api.OneSale> | null} */
  #poll = null;
  /** @type {Api.Sale | null} null until the first answer, and for a sale that is gone */
  sale = null;

  /**
   * @param {() => void} onChange is called after an answer that differs from the last one
   * @param {number} pauseMs
   */
  constructor(onChange, pauseMs) {
    this.#onChange = onChange;
    this.#pauseMs = pauseMs;
  }

  /** @param {string | null} saleId null stops the requests */
  follow(saleId) {
    if (saleId === this.#saleId) return;
    if (saleId !== null && saleId !== this.sale?.id) this.sale = null;
    this.#saleId = saleId;
    this.refresh();
  }

  refresh() {
    this.#poll?.stop();
    if (this.#saleId === null) return;
    this.#poll = new Poll(pathFor(`api/sales/${encodeURIComponent(this.#saleId)}`), {
      isAnswer: ({ sale }) => typeof sale?.id === 'string',
      pauseMs: this.#pauseMs,
      show: (answer) => {
        const sale = answer?.sale ?? null;
        if (answer === null || JSON.stringify(sale) === JSON.stringify(this.sale)) return;
        this.sale = sale;
        this.#onChange();
      },
    });
    this.#poll.start();
  }
}
