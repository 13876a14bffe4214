// Reads the sales that the user may know. The server lists an unlisted sale only for the staff and
// for those who take part in it, so a visitor who follows a link to it reads it separately.

import { readSales } from './early_requests.js';
import { readList } from './lists.js';
import { isRefusal, read } from './requests.js';

/**
 * Resolves with null without a connection.
 * @param {string[]} linked the ids of sales that are wanted even if the list lacks them
 * @returns {Promise<Api.Sales | null>}
 */
export async function readSalesWith(linked) {
  const first = await readSales();
  if (first === null) return null;
  try {
    /** @type {Api.Sales} */
    const list = await readList('api/sales', ['sales'], { first });
    const missing = linked.filter((id) => !list.sales.some((sale) => sale.id === id));
    const sales = [...list.sales, ...(await Promise.all(missing.map(readUnlisted))).flat()];
    return { ...list, sales: sales.sort((a, b) => Number(a.id) - Number(b.id)) };
  } catch {
    return null;
  }
}

/**
 * @param {string} id
 * @returns {Promise<Api.Sale[]>} empty if there is no such sale
 */
async function readUnlisted(id) {
  try {
    /** @type {Api.OneSale} */
    const { sale } = await read(`api/sales/${id}`);
    return [sale];
  } catch (error) {
    if (isRefusal(error, 404)) return [];
    throw error;
  }
}

/**
 * Reads the sales again when the user signs in or out, or gets another role, because the server
 * lists an unlisted sale only for some accounts.
 * @param {Model['sales']} sales
 * @param {Model['identity']} identity
 */
export function refreshSalesWithAccount(sales, identity) {
  const readerNow = () => `${identity.account?.number} ${identity.account?.role}`;
  let reader = identity.isKnown ? readerNow() : null;
  identity.listen(() => {
    if (!identity.isKnown) return;
    if (reader !== null && reader !== readerNow()) sales.refresh();
    reader = readerNow();
  });
}
