// "Who is coming?": the buyer names her companions, and answers the sale's question for each seat.

import { salePath, write } from '../../connection/writes.js';
import { bytesOf } from '../../format/text.js';
import { SEAT_ANSWER_BYTES, SEAT_NAME_BYTES } from '../../limits.js';
import { button } from '../../parts/button.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { keyed, KeyedList } from '../../parts/keyed_list.js';
import { texts } from '../../texts/texts.js';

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
  #edit({ id, seat_question: question }, seat) {
    const name = new Field(texts.tickets.guestName,
      element('input', { name: 'name', autocomplete: 'off', value: seat.name ?? '' }));
    const answer = question
      && new Field(question.text, answerControl(question.choices ?? [], seat.answer ?? ''));
    return askAndSend({
      title: seat.item_name, action: texts.account.save,
      content: answer ? [name.root, answer.root] : [name.root],
      read: () => (fits(name, SEAT_NAME_BYTES) && (!answer || fits(answer, SEAT_ANSWER_BYTES)) ? {
        id: seat.id, name: ifChanged(name, seat.name),
        answer: answer && ifChanged(answer, seat.answer),
      } : null),
      send: async (change, onRetry) => {
        await write('PATCH', `${salePath(id)}/seats`, { seats: [change] }, onRetry);
        await this.#onSaved();
        return true;
      },
    });
  }
}

/**
 * @param {string[]} choices
 * @param {string} given it stays a choice, even if the organiser has removed it
 */
function answerControl(choices, given) {
  if (choices.length === 0) return element('input', { name: 'answer', value: given });
  return element('select', { name: 'answer' }, ...[...new Set(['', ...choices, given])].map(
    (value) => element('option',
      { value, textContent: value || texts.tickets.noAnswer, selected: value === given })));
}

/**
 * @param {Field} field
 * @param {number} bytes
 */
function fits(field, bytes) {
  return field.showProblem(bytesOf(field.value).length > bytes ? texts.tickets.tooLong : null);
}

/**
 * An untouched field is not sent, so that it cannot undo what the desk has entered meanwhile.
 * @param {Field} field
 * @param {string | null} before
 */
function ifChanged({ value }, before) {
  return value === (before ?? '') ? undefined : value.trim();
}
