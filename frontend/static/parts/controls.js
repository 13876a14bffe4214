// Small controls of the staff's forms.

import { readLocalTime } from '../format/dates.js';
import { bytesOf } from '../format/text.js';
import { texts } from '../texts/staff_texts.js';
import { element } from './element.js';
import { Field } from './field.js';

export { button } from './button.js';

/**
 * @param {string} name
 * @param {Partial<HTMLInputElement>} properties
 */
export function textInput(name, properties = {}) {
  return element('input', { name, autocomplete: 'off', ...properties });
}

/**
 * @template {string} Value
 * @param {string} name
 * @param {Record<Value, string>} choices their words, by value
 */
export function select(name, choices) {
  const node = element('select', { name }, ...Object.entries(choices).map(
    ([value, textContent]) => element('option', { value, textContent })));
  return /** @type {HTMLSelectElement & {value: Value}} */ (node);
}

/**
 * A checkbox with the interface of a Field.
 * @param {string} name
 * @param {string} words
 * @returns {{control: HTMLInputElement, root: HTMLElement}}
 */
export function check(name, words, defaultChecked = false) {
  const control = element('input', { type: 'checkbox', name, defaultChecked });
  return { control, root: element('label', { className: 'check' }, control, words) };
}

/**
 * Returns false after saying that the text, without the blanks around it, has too many bytes.
 * @param {Field} field
 * @param {number} most
 */
export function checkLength(field, most) {
  const { length } = bytesOf(field.value.trim());
  return field.showProblem(length > most ? texts.selling.tooLong : null);
}

/**
 * A day and a time in the future, in the time zone of the device.
 * @extends {Field<HTMLInputElement>}
 */
export class TimeField extends Field {
  /**
   * @param {string} label
   * @param {string} name
   */
  constructor(label, name, hint = '') {
    super(label, textInput(name, { type: 'datetime-local' }), hint);
    this.control.addEventListener('input', () => {
      this.setHint(readLocalTime(this.value).note ?? hint);
    });
  }

  /**
   * Returns null for an empty field, and undefined after showing a problem.
   * @param {number} now
   * @returns {number | null | undefined}
   */
  read(now, { required = false } = {}) {
    if (this.value === '' && !this.control.validity.badInput && !required) {
      this.clear();
      return null;
    }
    const { at, problem } = readLocalTime(this.value);
    const isRight = this.showProblem(problem ?? (at <= now ? texts.selling.endPassed : null));
    return isRight ? at : undefined;
  }
}
