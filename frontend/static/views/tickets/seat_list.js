// "Who is coming?": the buyer names her companions, and answers the sale's question for each seat.

import { button } from '../../parts/button.js';
import { element } from '../../parts/element.js';
import { keyed, KeyedList } from '../../parts/keyed_list.js';
import { texts } from '../../texts/texts.js';
import { askForSeat } from './seat_dialog.js';

export class SeatList {
  #onSaved;
  #list = element('ol', { className: 'ticket-rows' });
  #rows = new KeyedList(this.#list);
  root = element('section', { className: 'ticket-stack' },
    element('h3', { textContent: texts.tickets.whoComes }), this.#list);

  /** @param {() => Promise<void>} onSaved */
  constructor(onSaved) {
    this.#onSaved = onSaved;
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Seat[]} seats
   */
  draw(sale, seats) {
    this.#rows.show(seats.map((seat, i) => {
      const action = seat.name ? texts.room.edit : texts.tickets.add;
      const edit = button(action, () => this.#edit(sale, seat), 'text-button');
      edit.name = 'edit';
      edit.setAttribute('aria-label', texts.tickets.ofSeat({ action, number: i + 1 }));
      const facts = [seat.item_name, seat.answer ?? (sale.seat_question && texts.tickets.noAnswer),
        seat.state === 'unpaid' && texts.mine.toPay, seat.arrived && texts.tickets.arrived,
      ].filter(Boolean).join(' · ');
      return keyed(seat.id, element('li', {}, element('div', {},
        element('b', { className: 'data', textContent: seat.name ?? texts.tickets.noName }),
        element('p', { className: 'label data', textContent: facts })), edit));
    }));
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Seat} seat
   */
  async #edit(sale, seat) {
    if (await askForSeat(sale, seat, seat.item_name) !== null) await this.#onSaved();
  }
}
