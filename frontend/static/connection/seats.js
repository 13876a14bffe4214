// Changes the name, the answer or the account of a seat.

import { salePath, write } from './writes.js';

/**
 * @param {string} saleId
 * @param {Api.SeatChange} change
 * @param {OnRetry} [onRetry]
 */
export function changeSeat(saleId, change, onRetry) {
  return write('PATCH', `${salePath(saleId)}/seats`, { seats: [change] }, onRetry);
}
