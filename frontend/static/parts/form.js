// Forms that the page sends itself.

import { element } from './element.js';
import { FormStatus, statusLine } from './form_status.js';

/**
 * Calls `submit` instead of letting the browser send the form.
 * @param {HTMLFormElement} form
 * @param {(event: SubmitEvent) => unknown} submit
 */
export function onSubmit(form, submit) {
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    submit(event);
  });
}

/** A form whose last line shows the status of its request. */
export class RequestForm {
  /**
   * @param {string} className
   * @param {Node[]} content its fields and buttons
   * @param {(status: FormStatus, event: SubmitEvent) => unknown} submit
   */
  constructor(className, content, submit) {
    this.root = element('form', { className, noValidate: true }, ...content, statusLine());
    this.status = new FormStatus(this.root);
    onSubmit(this.root, (event) => submit(this.status, event));
  }
}
