// Finds the page and the sale of an address of the staff. An address of a sale's page may lack the
// sale, as in `#/operators/desk`, or have it as a parameter, as in `#/sell?sale=3`.

import { NO_SALE } from '../../../state/sales.js';
import { CLOSED_LAST, STAFF_PAGES, USUAL_STATES } from './staff_pages.js';
import { likeliestSale } from './sale_field.js';

/**
 * @typedef {object} Route
 * @property {string} key of STAFF_PAGES
 * @property {string | null | undefined} saleId undefined if the path has none
 * @property {string[]} rest
 * @property {Record<string, string>} [parameters] are added to those of the address
 */

/**
 * @param {string[]} path
 * @param {Model['identity']} identity
 * @returns {Route}
 */
export function routeOf(path, identity) {
  const [first, second = '', third, fourth = ''] = path;
  if (first === 'sell') return { key: 'sell', saleId: undefined, rest: path.slice(1) };
  if (second === 'sales' && third === 'new') return { key: 'new', saleId: undefined, rest: [] };
  if (second === 'sales' && third !== undefined) {
    const isOfSale = Object.hasOwn(STAFF_PAGES, fourth) && STAFF_PAGES[fourth].group !== 'house';
    const saleId = third === NO_SALE ? null : third;
    const key = isOfSale ? fourth : 'overview';
    return withSale({ key, saleId, rest: path.slice(4) }, saleId);
  }
  const key = Object.keys(STAFF_PAGES).find((one) => one === second)
    ?? ['sales', 'desk'].find((one) => STAFF_PAGES[one].may(identity)) ?? 'status';
  return { key, saleId: undefined, rest: path.slice(2) };
}

/**
 * @param {Route} route
 * @param {string | null} saleId
 * @returns {Route & {saleId: string | null}}
 */
export function withSale(route, saleId) {
  const { withoutSale, inSale } = STAFF_PAGES[route.key];
  if (saleId === null && withoutSale) return { key: withoutSale, saleId, rest: [] };
  return { ...route, saleId, ...saleId !== null && route.rest.length === 0 && inSale };
}

/**
 * The sale for a path that has none.
 * @param {string} key
 * @param {string | null} wanted the parameter `sale`
 * @param {Api.Sale[]} all
 */
export function saleFor(key, wanted, all) {
  const { group, states, fits } = STAFF_PAGES[key];
  const usual = group === 'house' ? CLOSED_LAST : USUAL_STATES;
  return likeliestSale(all, wanted === NO_SALE ? '' : wanted, states ?? usual, fits);
}
