// Asks for the name on a seat, and for its answer to the sale's question.

import { changeSeat } from '../../connection/door.js';
import { textInput } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { nameProblem } from '../../state/identity.js';
import { texts } from '../../texts/staff_texts.js';

/**
 * Saves only what the user has changed, since the buyer may edit the seat at the same time.
 * Resolves with the name, or with null if the user cancels.
 * @param {Api.Sale} sale
 * @param {Api.Seat} seat
 */
export function askForSeat({ id, seat_question: question }, seat, { needsName = false } = {}) {
  const before = { name: seat.name ?? '', answer: seat.answer ?? '' };
  const name = new Field(texts.operators.name, textInput('name', { value: before.name }))
    .sentAs('seats[0].name');
  // An answer stays valid after the organiser has removed its choice.
  const choices = question?.choices && [...new Set(['', ...question.choices, before.answer])];
  const answer = new Field(question?.text ?? '', choices
    ? element('select', { name: 'answer' }, ...choices.map((one) => new Option(one, one)))
    : textInput('answer')).sentAs('seats[0].answer');
  answer.control.value = before.answer;
  return askAndSend({
    title: texts.door.whoseSeat, action: texts.account.save,
    content: question ? [name.root, answer.root] : [name.root],
    read: () => (name.showProblem(needsName ? nameProblem(name.value) : null)
      ? { name: name.value.trim(), answer: answer.value.trim() } : null),
    send: async (typed, onRetry) => {
      const change = {
        ...typed.name !== before.name && { name: typed.name },
        ...typed.answer !== before.answer && { answer: typed.answer },
      };
      if (Object.keys(change).length > 0) await changeSeat(id, { id: seat.id, ...change }, onRetry);
      return typed.name;
    },
  });
}
