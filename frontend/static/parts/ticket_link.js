// The link to the user's ticket for a sale. It is hidden unless she has a seat there.

import { read, RequestError } from '../connection/requests.js';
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
    let mayHaveSeats = true; // without an answer, the ticket's page tells her
    try {
      /** @type {Api.Seats} */
      const { counts } = await read(path);
      mayHaveSeats = counts.paid + counts.unpaid > 0;
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
    }
    if (path === this.#asked) this.root.hidden = !mayHaveSeats;
  }
}
