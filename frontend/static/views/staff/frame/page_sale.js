// The sale that a page of the staff is about, and the addresses of that sale's pages.

import { partyKey } from '../../../connection/writes.js';
import { hashOf } from '../../../parts/router.js';
import { NO_SALE } from '../../../state/sales.js';

/**
 * What the frame passes to a page's open().
 * @typedef {object} Address
 * @property {string[]} path
 * @property {URLSearchParams} query
 * @property {string | null} saleId of a known sale; null for the lots without a sale
 * @property {string[]} rest the parts of the path after the page's key
 */

/**
 * @param {string | null} saleId null for the lots without a sale
 * @param {string} page a key of STAFF_PAGES, perhaps with further parts as in "sell/import"
 * @param {Record<string, string | null>} [parameters]
 */
export function saleHash(saleId, page, parameters) {
  const end = page === 'overview' ? [] : page.split('/');
  return hashOf(['operators', 'sales', saleId ?? NO_SALE, ...end], parameters);
}

/**
 * The address of a bill, or on the page "consignors" of a statement.
 * @param {string | null} saleId
 * @param {string} bidder
 */
export function partyHash(saleId, bidder, page = 'checkout') {
  return saleHash(saleId, page, { party: partyKey(bidder) });
}

/**
 * The bidder in such an address.
 * @param {string} key
 */
export function bidderOfKey(key) {
  return /^\d+$/.test(key) ? `#${key}` : key.replace(/^name:(?=(?:name:)*\d+$)/i, '');
}

export class PageSale {
  #sales;
  #onChange;
  /** @type {string | null | undefined} undefined until the page is opened */
  #id;

  /**
   * @param {Model} model
   * @param {() => void} [onChange] is called when the page is opened with another sale than before
   */
  constructor({ sales }, onChange) {
    this.#sales = sales;
    this.#onChange = onChange;
  }

  get id() { return this.#id ?? null; }

  /** @returns {Api.Sale | null} */
  get sale() { return this.#sales.find(this.id) ?? null; }

  /** @param {Pick<Address, 'saleId'>} address */
  open({ saleId }) {
    if (saleId === this.#id) return;
    this.#id = saleId;
    this.#onChange?.();
  }
}
