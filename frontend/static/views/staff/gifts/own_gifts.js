// Finds the gifts that guests have made on their own phones. A spotter may report the same gift
// again, and the server's `once` detects only repeated entries of the desk.

import { itemsPath } from '../../../connection/items.js';
import { readList } from '../../../connection/lists.js';

/**
 * The names under which a guest's orders are listed.
 * @param {Account} guest
 */
export function biddersOf({ number, merged = [] }) {
  return [number, ...merged].map((one) => `#${one}`);
}

/**
 * Throws a RequestError.
 * @param {string} saleId
 * @param {string} itemId
 * @param {string[]} bidders see biddersOf()
 * @param {number} amount
 */
export async function hasOwnGift(saleId, itemId, bidders, amount) {
  /** @type {Api.Orders} */
  const { orders } = await readList(itemsPath(saleId, itemId, 'orders'), ['orders']);
  return orders.some((one) => (
    !one.by && one.amount === amount && bidders.includes(one.bidder ?? '')));
}
