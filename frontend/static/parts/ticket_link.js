// The link to the user's ticket for a sale. It is hidden unless she has a seat there.

import { orNull, read } from '../connection/requests.js';
import { texts } from '../texts/texts.js';
import { element } from './element.js';
import { saleHashOf } from './sale_words.js';

export class TicketLink {
  #identity;
  #asked = '';
  root = element('a',
    { className: 'button ticket-link', textContent: texts.tickets.yours, hidden: true });

  /** @param {Model['identity']} identity */
  constructor(identity) {
    this.#identity = identity;
  }

  /**
   * Asks the server once for each sale and account.
   * @param {Api.Sale | null} sale null when the page closes, so that its next visit asks again
   */
  async draw(sale) {
    const { account } = this.#identity;
    const path = sale?.ticket_count && account
      ? `api/sales/${sale.id}/seats?buyer=${account.number}&limit=1` : '';
    if (path === this.#asked) return;
    this.#asked = path;
    this.root.hidden = true;
    if (sale === null || path === '') return;
    this.root.href = saleHashOf(sale, 'ticket');
    /** @type {Api.Seats | null} */
    const seats = await orNull(read(path));
    // Without an answer, the ticket's page tells her.
    const mayHaveSeats = seats === null || seats.counts.paid + seats.counts.unpaid > 0;
    if (path === this.#asked) this.root.hidden = !mayHaveSeats;
  }
}
