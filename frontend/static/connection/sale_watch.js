// Reads a whole sale, with its description, sponsors and screen. Sales have no events, so a page
// polls one while it shows these.

import { answerAt, Loader } from './loader.js';

/**
 * Its key is a sale's id.
 * @extends {Loader<Partial<Api.OneSale>>}
 */
export class SaleWatch extends Loader {
  /**
   * It stays when the view closes, so that the page is complete at once when the user comes back.
   * @type {Api.Sale | null} null until the first answer, and for a sale that is gone
   */
  sale = null;

  /**
   * @param {() => void} onChange
   * @param {number | ((data: Partial<Api.OneSale> | null) => number)} pauseMs
   */
  constructor(onChange, pauseMs) {
    super(answerAt((id) => `api/sales/${encodeURIComponent(id)}`,
      ({ sale }) => typeof sale?.id === 'string'), {
      ifAbsent: {}, pauseMs,
      onChange: () => {
        if (this.data !== null) this.sale = this.data.sale ?? null;
        onChange();
      },
    });
  }

  /** @param {string | null} saleId */
  start(saleId) {
    if (saleId !== null && saleId !== this.sale?.id) this.sale = null;
    super.start(saleId);
  }
}
