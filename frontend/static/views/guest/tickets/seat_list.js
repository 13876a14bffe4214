// "Who is coming?": the buyer names her companions, and answers the sale's question for each seat.

import { assertRequestError } from '../../../connection/requests.js';
import { changeSeat } from '../../../connection/seats.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { showStatus, statusLine } from '../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { texts } from '../../../texts/texts.js';
import { answerControl, askForSeat } from '../../common/seat_dialog.js';

export class SeatList {
  #onSaved;
  #list = element('ol', { className: 'boxed ticket-rows' });
  #rows = new KeyedList(this.#list);
  root = element('section', { className: 'ticket-stack' },
    element('h3', { textContent: texts.tickets.whoComes }), this.#list);
  /** @type {Map<string, {words: string, outcome: 'waiting' | 'done' | 'refused'}>} by seat */
  #results = new Map();
  #saving = Promise.resolve(); // one answer at a time, so that her last choice stays
  #redraw = () => {};

  /** @param {() => Promise<void>} onSaved */
  constructor(onSaved) {
    this.#onSaved = onSaved;
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Seat[]} seats
   */
  draw(sale, seats) {
    this.#redraw = () => this.draw(sale, seats);
    this.#rows.show(seats.map((seat, i) => {
      const action = seat.name ? texts.room.edit : texts.tickets.add;
      const edit = button(action, async () => {
        if (await askForSeat(sale, seat, seat.item_name) !== null) await this.#onSaved();
      }, 'text-button',
      { name: 'edit', ariaLabel: texts.tickets.ofSeat({ action, number: i + 1 }) });
      const facts = [seat.item_name, !sale.seat_question && seat.answer,
        seat.state === 'unpaid' && texts.mine.toPay, seat.arrived && texts.tickets.arrived,
      ].filter(Boolean).join(' · ');
      return keyed(seat.id, element('li', {}, element('div', {},
        element('b', { className: 'data', textContent: seat.name ?? texts.tickets.noName }),
        element('p', { className: 'label data', textContent: facts })), edit,
      this.#questionOf(sale, seat)));
    }));
    seats.forEach((seat, i) => this.#drawAnswer(this.#list.children[i], seat));
  }

  /**
   * The sale's question. An answer is saved as soon as it is chosen.
   * @param {Api.Sale} sale
   * @param {Api.Seat} seat
   */
  #questionOf(sale, { id, answer: given }) {
    const question = sale.seat_question;
    if (!question) return '';
    const control = answerControl(question.choices ?? [], given ?? '');
    /** @param {Event} event */
    const save = (event) => {
      event.preventDefault();
      const entries = new FormData(/** @type {HTMLFormElement} */ (event.currentTarget));
      this.#save(sale.id, id, String(entries.get('answer')).trim());
    };
    const line = statusLine();
    const { words = '', outcome = 'none' } = this.#results.get(id) ?? {};
    showStatus(line, words, outcome);
    return element('form', { className: 'seat-question', onchange: save, onsubmit: save },
      new Field(question.text, control).root, line);
  }

  /**
   * A redraw keeps the earlier control. It gets the stored answer, unless she is still writing, or
   * must send her text again.
   * @param {Element} row
   * @param {Api.Seat} seat
   */
  #drawAnswer(row, { id, answer }) {
    /** @type {HTMLInputElement | HTMLSelectElement | null} */
    const control = row.querySelector('[name="answer"]');
    const outcome = this.#results.get(id)?.outcome;
    const isHers = control instanceof HTMLInputElement
      && (control === document.activeElement || outcome === 'refused');
    if (control !== null && outcome !== 'waiting' && !isHers) control.value = answer ?? '';
  }

  /**
   * @param {string} saleId
   * @param {Api.Seat['id']} id
   * @param {string} answer
   */
  #save(saleId, id, answer) {
    const result = { words: texts.shell.sending, outcome: /** @type {const} */ ('waiting') };
    this.#results.set(id, result);
    this.#redraw();
    this.#saving = this.#saving.then(async () => {
      try {
        await changeSeat(saleId, { id, answer });
        await this.#onSaved();
        Object.assign(result, { words: texts.account.saved, outcome: 'done' });
      } catch (error) {
        assertRequestError(error);
        Object.assign(result, { words: error.message, outcome: 'refused' });
      }
      this.#redraw();
    });
  }
}
