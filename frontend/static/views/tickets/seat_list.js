// "Who is coming?": the buyer names her companions, and answers the sale's question for each seat.

import { changeSeat } from '../../connection/seats.js';
import { button } from '../../parts/button.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { keyed, KeyedList } from '../../parts/keyed_list.js';
import { texts } from '../../texts/texts.js';
import { answerControl, askForSeat } from './seat_dialog.js';

export class SeatList {
  #onSaved;
  #list = element('ol', { className: 'boxed ticket-rows' });
  #rows = new KeyedList(this.#list);
  root = element('section', { className: 'ticket-stack' },
    element('h3', { textContent: texts.tickets.whoComes }), this.#list, statusLine());
  #status = new FormStatus(this.root);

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
      const edit = button(action, async () => {
        if (await askForSeat(sale, seat, seat.item_name) !== null) await this.#onSaved();
      }, 'text-button',
      { name: 'edit', ariaLabel: texts.tickets.ofSeat({ action, number: i + 1 }) });
      const facts = [seat.item_name, seat.answer,
        seat.state === 'unpaid' && texts.mine.toPay, seat.arrived && texts.tickets.arrived,
      ].filter(Boolean).join(' · ');
      return keyed(seat.id, element('li', {}, element('div', {},
        element('b', { className: 'data', textContent: seat.name ?? texts.tickets.noName }),
        element('p', { className: 'label data', textContent: facts })), edit,
      this.#questionOf(sale, seat)));
    }));
  }

  /**
   * The sale's question, until it is answered for this seat.
   * @param {Api.Sale} sale
   * @param {Api.Seat} seat
   */
  #questionOf(sale, { id, answer: given }) {
    const question = sale.seat_question;
    if (!question || given) return '';
    const save = element('button', { className: 'button' }, texts.account.save);
    // A redraw keeps the earlier form, with what she has entered.
    save.onclick = (event) => {
      event.preventDefault();
      const { form } = /** @type {HTMLButtonElement} */ (event.currentTarget);
      const answer = String(form && new FormData(form).get('answer')).trim();
      this.#status.follow(async (onRetry) => {
        await changeSeat(sale.id, { id, answer }, onRetry);
        await this.#onSaved();
      }, () => '');
    };
    return element('form', { className: 'seat-question' },
      new Field(question.text, answerControl(question.choices ?? [], '')).root, save);
  }
}
