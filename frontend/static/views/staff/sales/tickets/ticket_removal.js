// Asks before tickets are removed from a bill, because that voids their seats and refunds nothing.

import { readList } from '../../../../connection/lists.js';
import { salePath } from '../../../../connection/writes.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { lineWords } from '../../../common/bill/bill_tables.js';

/**
 * Does not ask about a line that has no valid seats. Throws a RequestError.
 * @param {Paper} paper
 * @param {Api.InvoiceLine} line
 */
export async function mayRemoveLine({ sale_id: saleId, account }, line) {
  if (line.kind !== 'item') return true;
  const path = `${salePath(saleId)}/seats${account ? `?buyer=${account}` : ''}`;
  /** @type {Api.Seats} */
  const all = await readList(path, ['seats']);
  const seats = all.seats
    .filter((seat) => seat.order_id === line.order_id && seat.state !== 'returned');
  if (seats.length === 0) return true;
  const words = [
    lineWords(line), texts.ticketing.voidsSeats({ count: seats.length }),
    seats.flatMap(({ name }) => name ?? []).join(', '), texts.ticketing.refundsNothing,
  ];
  const body = element('div', { className: 'question' },
    ...words.map((one) => (one ? element('p', { className: 'data' }, one) : '')));
  return confirm(
    { title: texts.ticketing.removeTitle, action: texts.checkout.removeLine, danger: true, body });
}
