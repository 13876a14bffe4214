// Reads what a guest's ticket shows.

import { readList } from '../../../connection/lists.js';
import { readCodes, readSale } from '../../../connection/reads.js';
import { salePath } from '../../../connection/writes.js';
import { hashOf } from '../../../parts/router.js';
import { sumOfLines } from '../../../state/fees.js';
import { enterTypedName } from './typed_name.js';

/**
 * @typedef {object} Ticket
 * @property {Api.Sale} sale
 * @property {Api.Seat[]} seats her own first, and without the returned ones
 * @property {boolean} hasReturns
 * @property {number} total with tax, less discounts and returns
 * @property {number} balance of her whole bill in the sale
 * @property {Api.QrCode} qr the address of her party at the door
 */

/**
 * Throws a RequestError.
 * @param {string} saleId
 * @param {number} account
 * @returns {Promise<Ticket>}
 */
export async function readTicket(saleId, account) {
  const door = hashOf(['operators', 'sales', saleId, 'door'], { party: String(account) });
  const [sale, [{ qr }], { seats }, { invoices }] = await Promise.all([
    readSale(saleId), readCodes([`/${door}`]),
    /** @type {Promise<Api.Seats>} */ (
      readList(`${salePath(saleId)}/seats?buyer=${account}`, ['seats'])),
    /** @type {Promise<{invoices: Invoice[]}>} */ (
      readList('api/me/invoices', ['invoices', 'statements'])),
  ]);
  const { lines = [], balance = 0 } = invoices.find(({ sale_id: id }) => id === saleId) ?? {};
  const ordered = lines.filter((line) => seats.some((seat) => seat.order_id === line.order_id));
  const reductions = lines.filter(({ reduces }) => ordered.some(({ id }) => id === reduces?.line));
  const priced = [...ordered, ...reductions].map(({ amount_with_tax: gross, ...line }) => (
    gross === undefined ? line : { ...line, amount: gross, price_includes_tax: true }));
  const valid = seats.filter(({ state }) => state !== 'returned')
    .sort((a, b) => Number(b.own) - Number(a.own));
  await enterTypedName(saleId, valid);
  return {
    sale, qr, balance, seats: valid, hasReturns: valid.length < seats.length,
    total: sumOfLines(priced, sale.currency).total,
  };
}
