// Asks the buyer or the door for the name on a seat, and for its answer to the sale's question.

import { changeSeat } from '../../connection/seats.js';
import { bytesOf } from '../../format/text.js';
import { SEAT_ANSWER_BYTES, SEAT_NAME_BYTES } from '../../limits.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { nameProblem } from '../../state/identity.js';
import { texts } from '../../texts/texts.js';

/**
 * Saves only what the user has changed, since the buyer and the door may edit the seat at the same
 * time. Resolves with the name, or with null if the user cancels.
 * @param {Api.Sale} sale
 * @param {Api.Seat} seat
 * @param {string} title
 */
export function askForSeat(sale, seat, title, { needsName = false } = {}) {
  const question = sale.seat_question;
  const name = new Field(texts.tickets.guestName, textControl('name', seat.name ?? ''))
    .sentAs('seats[0].name');
  const answer = new Field(question?.text ?? '',
    answerControl(question?.choices ?? [], seat.answer ?? '')).sentAs('seats[0].answer');
  const isValid = () => name.showProblem(
    (needsName ? nameProblem(name.value) : null) ?? lengthProblem(name, SEAT_NAME_BYTES))
    && answer.showProblem(lengthProblem(answer, SEAT_ANSWER_BYTES));
  return askAndSend({
    title, action: texts.account.save,
    content: question ? [name.root, answer.root] : [name.root],
    read: () => (isValid()
      ? { name: ifChanged(name, seat.name), answer: ifChanged(answer, seat.answer) } : null),
    send: async (change, onRetry) => {
      if (change.name !== undefined || change.answer !== undefined) {
        await changeSeat(sale.id, { id: seat.id, ...change }, onRetry);
      }
      return change.name ?? seat.name ?? '';
    },
  });
}

/**
 * @param {string} name
 * @param {string} value
 */
function textControl(name, value) {
  return element('input', { name, autocomplete: 'off', value });
}

/**
 * @param {string[]} choices
 * @param {string} given it stays a choice, even if the organiser has removed it
 */
export function answerControl(choices, given) {
  if (choices.length === 0) return textControl('answer', given);
  return element('select', { name: 'answer' }, ...[...new Set(['', ...choices, given])].map(
    (value) => new Option(value || texts.tickets.noAnswer, value, false, value === given)));
}

/**
 * @param {Field} field
 * @param {number} bytes
 */
function lengthProblem({ value }, bytes) {
  return bytesOf(value).length > bytes ? texts.tickets.tooLong : null;
}

/**
 * @param {Field} field
 * @param {string | null} before
 */
function ifChanged({ value }, before) {
  return value.trim() === (before ?? '') ? undefined : value.trim();
}
