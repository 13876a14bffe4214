// The dialog for what all tickets of a sale share: the capacity, the question, and late payment.

import { readSale } from '../../../../connection/reads.js';
import { editSale } from '../../../../connection/staff_requests.js';
import { formatWhole } from '../../../../format/locale.js';
import { bytesOf } from '../../../../format/text.js';
import { countIn } from '../../../../format/typed_count.js';
import {
  SALE_SEATS, SEAT_CHOICE_BYTES, SEAT_CHOICES, SEAT_QUESTION_BYTES,
} from '../../../../limits.js';
import { check, textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { askToEdit } from '../../frame/forms/edit_dialog.js';

/**
 * True if a guest who is not approved has no way to pay for a ticket.
 * @param {Api.Sale} sale
 */
export function lacksWayToPay(sale) {
  return !sale.takes_cards && !sale.pay_at_door;
}

/**
 * @param {Api.Sale} sale
 * @param {boolean} isChecked
 */
export function payAtDoorBox(sale, isChecked) {
  const { control, root } = check('pay_at_door', texts.ticketing.payAtDoor, isChecked);
  const hint = element('p', { className: 'field-hint' },
    sale.takes_cards ? texts.ticketing.doorBesideCards : texts.ticketing.doorWithoutCards);
  return { control, root: element('div', { className: 'question' }, root, hint) };
}

/** @param {Api.Sale} sale */
export function askForTicketSettings(sale) {
  const capacity = new Field(texts.ticketing.capacity,
    textInput('capacity', { inputMode: 'numeric' }), texts.ticketing.capacityHint);
  const question = new Field(texts.ticketing.question, textInput('seat_question'),
    texts.ticketing.questionHint);
  const choices = new Field(texts.ticketing.choices,
    element('textarea', { name: 'choices', rows: 3 }), texts.ticketing.choicesHint)
    .sentAs('seat_question.choices');
  const atDoor = payAtDoorBox(sale, false);
  return askToEdit({
    title: texts.ticketing.settings, action: texts.account.save,
    content: [capacity.root, question.root, choices.root, atDoor.root],
    stored: sale,
    reread: ({ id }) => readSale(id),
    fill: (stored) => {
      capacity.control.value = String(stored.capacity ?? '');
      question.control.value = stored.seat_question?.text ?? '';
      choices.control.value = stored.seat_question?.choices?.join('\n') ?? '';
      atDoor.control.checked = stored.pay_at_door === true;
    },
    read: (edits) => {
      const changes = edits.changedOf({
        capacity: readCapacity(capacity), seat_question: readQuestion(question, choices),
        pay_at_door: atDoor.control.checked,
      }, { seat_question: [question, choices] });
      return Object.values(changes).some((value) => value === undefined) ? null : changes;
    },
    send: async (changes, onRetry) => (
      Object.keys(changes).length === 0 ? sale : editSale(sale.id, changes, onRetry)),
  });
}

/**
 * Returns undefined after showing a problem.
 * @param {Field} field
 */
function readCapacity(field) {
  const count = countIn(field.value);
  const problem = count === null || (count >= 1 && count <= SALE_SEATS) ? null
    : texts.items.quantityWanted({ most: formatWhole(SALE_SEATS) });
  return field.showProblem(problem) ? count : undefined;
}

/**
 * Returns undefined after showing a problem.
 * @param {Field} question
 * @param {Field} list
 */
function readQuestion(question, list) {
  const text = question.value.trim();
  const choices = [...new Set(list.value.split('\n').map((line) => line.trim()).filter(Boolean))];
  const tooLong = (/** @type {string[]} */ lines, /** @type {number} */ most) => (
    lines.some((line) => bytesOf(line).length > most) ? texts.selling.tooLong : null);
  const isRight = [
    question.showProblem(text === '' && choices.length > 0
      ? texts.ticketing.questionWanted : tooLong([text], SEAT_QUESTION_BYTES)),
    list.showProblem(choices.length > SEAT_CHOICES
      ? texts.ticketing.mostChoices({ most: SEAT_CHOICES }) : tooLong(choices, SEAT_CHOICE_BYTES)),
  ].every(Boolean);
  if (!isRight) return undefined;
  return text === '' ? null : { text, choices: choices.length > 0 ? choices : undefined };
}
