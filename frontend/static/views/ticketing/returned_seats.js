// Lets the desk choose the seats that a return of tickets frees. Without a choice, the server takes
// those that have no name.

import { readList } from '../../connection/lists.js';
import { RequestError } from '../../connection/requests.js';
import { salePath } from '../../connection/writes.js';
import { check } from '../../parts/controls.js';
import { element, setText } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';

export class ReturnedSeats {
  #paper;
  /** @type {Api.InvoiceLine | undefined} */
  #line;
  #seatsOfUnit = 1;
  #list = element('div', { className: 'question data' });
  #problem = element('p', { className: 'field-problem', role: 'status' });
  root = element('fieldset', { className: 'question', hidden: true },
    element('legend', {}, texts.ticketing.returnedSeats),
    element('p', { className: 'field-hint' }, texts.ticketing.returnedSeatsHint),
    this.#list, this.#problem);

  /** @param {Paper} paper */
  constructor(paper) {
    this.#paper = paper;
    this.root.addEventListener('input', () => setText(this.#problem, ''));
  }

  /** How many tickets the chosen seats need. */
  get units() { return Math.ceil(this.#chosen.length / this.#seatsOfUnit); }

  get #chosen() {
    return [...this.#list.querySelectorAll('input')]
      .filter(({ checked }) => checked).map(({ name }) => name);
  }

  /**
   * Stays hidden unless the line is a ticket. The seats of a buyer without an account have no
   * names, so there is nothing to choose.
   * @param {Api.InvoiceLine | undefined} line
   */
  async show(line) {
    if (line === this.#line) return;
    this.#line = line;
    this.root.hidden = true;
    this.#list.replaceChildren();
    setText(this.#problem, '');
    const { sale_id: saleId, account } = this.#paper;
    if (line?.kind !== 'item' || !account) return;
    try {
      /** @type {Api.Seats} */
      const { seats } = await readList(`${salePath(saleId)}/seats?buyer=${account}`, ['seats']);
      if (line === this.#line) this.#draw(line, seats);
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      // During an upgrade, a server of an earlier release does not know the route.
      if (line !== this.#line || error.status === 404) return;
      this.root.hidden = false;
      setText(this.#problem, error.message);
    }
  }

  /**
   * @param {Api.InvoiceLine} line
   * @param {Api.Seat[]} ofBuyer
   */
  #draw({ order_id: order, quantity = 1 }, ofBuyer) {
    const seats = ofBuyer.filter((seat) => seat.order_id === order);
    this.#seatsOfUnit = Math.max(1, seats.length / quantity);
    this.#list.replaceChildren(...seats.filter(({ state }) => state !== 'returned').map((seat) => {
      const words = [
        seat.name ?? texts.ticketing.unnamed, seat.answer, seat.arrived && texts.ticketing.arrived,
      ];
      return check(seat.id, words.filter(Boolean).join(' · ')).root;
    }));
    this.root.hidden = this.#list.childElementCount === 0;
  }

  /**
   * Returns null after showing a problem.
   * @param {number} units that are returned
   * @returns {{seats?: string[]} | null}
   */
  read(units) {
    const [seats, count] = [this.#chosen, units * this.#seatsOfUnit];
    if (seats.length === 0) return {};
    if (seats.length === count) return { seats };
    setText(this.#problem, texts.ticketing.seatsWanted({ count }));
    return null;
  }
}
