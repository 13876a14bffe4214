// The mails that tell a buyer which seats she has.

import { changeGuests, marksComing, readGuest } from './guests.js';
import { read } from './requests.js';

/** @param {Api.Sale} sale */
export function mailsTickets(sale) {
  return marksComing(sale) && !sale.rehearsal;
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
