// The mails that tell a buyer which seats she has.

import { changeGuests, marksComing, readGuest } from './guests.js';
import { read } from './requests.js';
import { salePath } from './writes.js';

/** @param {Api.Sale} sale */
export function mailsTickets(sale) {
  return marksComing(sale) && !sale.rehearsal;
}

/**
 * The field with which a request mails each buyer whose seats it changes.
 * @param {string} saleId
 * @returns {Promise<{notify?: true}>}
 */
export async function notifyField(saleId) {
  /** @type {{sale: Api.Sale}} */
  const { sale } = await read(salePath(saleId));
  return mailsTickets(sale) ? { notify: true } : {};
}

/**
 * Sends a guest her tickets for all coming events, after her address has changed.
 * @param {number} account
 * @param {OnRetry} onRetry
 */
export async function sendTicketsAgain(account, onRetry) {
  /** @type {{sales: Api.Sale[]}} */
  const { sales } = await read('api/sales');
  for (const sale of sales.filter((one) => mailsTickets(one) && one.state !== 'CLOSED')) {
    const { tickets } = await readGuest(sale.id, account);
    if (tickets) await changeGuests(sale.id, [{ account, send_ticket: true }], onRetry);
  }
}
