// Keeps what was typed into a form when the user leaves it and comes back. A reload would lose
// it, so the browser asks first while the form is shown.

import { button } from '../../parts/button.js';
import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';

export class UnsavedChanges {
  #isEdited = false;
  #subject = '';

  /**
   * @param {HTMLFormElement} form
   * @param {() => void} refill shows the saved values again
   */
  constructor(form, refill) {
    form.addEventListener('input', ({ isTrusted }) => {
      this.#isEdited ||= isTrusted;
    });
    addEventListener('beforeunload', (event) => {
      if (this.#isEdited && form.offsetParent !== null) event.preventDefault();
    });
    this.root = element('p', { className: 'note', hidden: true }, texts.staff.unsaved, ' ',
      button(texts.staff.discardChanges, () => {
        this.forget();
        refill();
      }));
  }

  /**
   * Call it when the form is opened.
   * @param {string} subject what the form edits now
   * @returns {boolean} true if it has unsaved changes of this subject, and must not be refilled
   */
  resume(subject = '') {
    this.#isEdited &&= subject === this.#subject;
    this.#subject = subject;
    this.root.hidden = !this.#isEdited;
    return this.#isEdited;
  }

  forget() {
    this.#isEdited = false;
    this.root.hidden = true;
  }
}
