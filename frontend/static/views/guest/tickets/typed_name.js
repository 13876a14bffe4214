// Somebody can order a ticket with the address of another person's account, such as his partner's.
// The account keeps its name, and a seat gets the name that he has typed. A held order has no seats
// until it is paid, so the browser keeps that name for the ticket's page.

import { changeSeat } from '../../../connection/seats.js';
import { searchable } from '../../../format/search.js';
import { loadJson, saveText } from '../../../state/storage.js';

const KEY = 'gavel.seatName';

/** @typedef {{saleId: string, orders: string[], name: string}} Kept */

/**
 * @param {Model['identity']} identity
 * @param {string} saleId
 * @param {string[]} orders
 * @param {string} name
 */
export function keepTypedName({ account }, saleId, orders, name) {
  const known = searchable(account?.name ?? '').split(/\s+/);
  const isHers = searchable(name).split(/\s+/).every((word) => !word || known.includes(word));
  saveText(KEY, JSON.stringify(isHers ? null : { saleId, orders, name }));
}

/**
 * Puts a kept name on one of these seats, and changes that entry too. Throws a RequestError.
 * @param {string} saleId
 * @param {Api.Seat[]} seats the buyer's own first
 */
export async function enterTypedName(saleId, seats) {
  const kept = /** @type {Kept | null} */ (loadJson(KEY));
  const seat = kept?.saleId === saleId && seats.find((one) => kept.orders.includes(one.order_id));
  if (!seat) return;
  saveText(KEY, 'null'); // a name that the server refuses must not keep her from her ticket
  await changeSeat(saleId, { id: seat.id, name: kept.name });
  seat.name = kept.name;
}
