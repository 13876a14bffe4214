// A field for a whole number. It follows the server's proposal until the user types into it.

import { formatWhole } from '../../../../format/locale.js';
import { textInput } from '../../../../parts/controls.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @extends {Field<HTMLInputElement>} */
export class ProposedNumber extends Field {
  isEdited = false;
  #range;

  /**
   * @param {string} label
   * @param {string} name
   * @param {{least: number, most: number}} range
   */
  constructor(label, name, range) {
    super(label, textInput(name, { inputMode: 'numeric' }));
    this.#range = range;
    this.control.addEventListener('input', () => { this.isEdited = true; });
  }

  /** @param {number} number */
  propose(number) {
    if (this.isEdited || document.activeElement === this.control) return;
    this.control.value = String(Math.min(number, this.#range.most));
  }

  /** Returns null after showing a problem. */
  read() {
    const { least, most } = this.#range;
    const number = /^\d+$/.test(this.value.trim()) ? Number(this.value) : NaN;
    const problem = texts.restore.numberWanted({ least, most: formatWhole(most) });
    if (this.showProblem(number >= least && number <= most ? null : problem)) return number;
    this.control.focus();
    return null;
  }
}
