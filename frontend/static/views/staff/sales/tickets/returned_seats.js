// Lets the desk choose the seats that a return of tickets frees. Without a choice, the server takes
// those that have no name.

import { readList } from '../../../../connection/lists.js';
import { orNull } from '../../../../connection/requests.js';
import { salePath } from '../../../../connection/writes.js';
import { check } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';

export class ReturnedSeats {
  /** @type {Api.Seat[]} of the buyer */
  #seats = [];
  /** @type {Api.InvoiceLine | undefined} */
  #line;
  #seatsOfUnit = 1;
  #list = element('div', { className: 'question data' });
  #problem = element('p', { className: 'field-problem', role: 'status' });
  root = element('fieldset', { className: 'question', hidden: true },
    element('legend', {}, texts.ticketing.returnedSeats),
    element('p', { className: 'field-hint' }, texts.ticketing.returnedSeatsHint),
    this.#list, this.#problem);

  constructor() {
    this.root.addEventListener('input', () => setText(this.#problem, ''));
  }

  /**
   * The seats of a buyer without an account have no names, so there is nothing to choose. If the
   * seats cannot be read, a return works without a choice.
   * @param {Paper} paper
   */
  async load({ sale_id: saleId, account, lines }) {
    if (!account || !lines.some(({ kind }) => kind === 'item')) return;
    /** @type {Api.Seats | null} */
    const answer = await orNull(readList(`${salePath(saleId)}/seats?buyer=${account}`, ['seats']));
    if (answer === null) return;
    this.#seats = answer.seats;
    this.#draw();
  }

  /** True if the shown line has seats that are not returned; without a line, the whole bill. */
  get hasSeats() {
    return this.#line ? !this.root.hidden : this.#seats.some(({ state }) => state !== 'returned');
  }

  /** How many tickets the chosen seats need. */
  get units() { return Math.ceil(this.#chosen.length / this.#seatsOfUnit); }

  get #chosen() {
    return [...this.#list.querySelectorAll('input')]
      .filter(({ checked }) => checked).map(({ name }) => name);
  }

  /**
   * Stays hidden unless the line is a ticket.
   * @param {Api.InvoiceLine | undefined} line
   */
  show(line) {
    if (line === this.#line) return;
    this.#line = line;
    this.#draw();
  }

  #draw() {
    const seats = this.#seats.filter((seat) => seat.order_id === this.#line?.order_id);
    this.#seatsOfUnit = Math.max(1, seats.length / (this.#line?.quantity ?? 1));
    setText(this.#problem, '');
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
