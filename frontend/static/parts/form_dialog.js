// A dialog with a form that sends a request. After a refusal it stays open with its entries.

import { confirmationForm, opened } from './confirmation.js';
import { element } from './element.js';
import { FormStatus, statusLine } from './form_status.js';

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {string} action the words of the button
 * @property {boolean} [danger]
 * @property {(Node | string)[]} content a string becomes a paragraph
 * @property {() => any} [read] returns the entries, or null after showing their problems
 * @property {(entries: any, onRetry: () => void, status: FormStatus) => Promise<any>} send
 *   resolves with null to keep the dialog open
 */

/**
 * Resolves with the result of send(), or with null if the user cancels.
 * @param {Question} question
 * @returns {Promise<any>}
 */
export async function askAndSend({ title, action, danger, content, read = () => ({}), send }) {
  const body = document.createDocumentFragment();
  body.append(...content.map((part) => (
    typeof part === 'string' ? element('p', { className: 'data', textContent: part }) : part)),
  statusLine());
  const { form, heading, cancel } = confirmationForm({ title, body, action, danger });
  form.noValidate = true;
  const dialog = element('dialog', { className: 'dialog' }, form);
  dialog.setAttribute('aria-labelledby', heading.id);
  const status = new FormStatus(form);
  let result = null;
  let sending = Promise.resolve();
  cancel.addEventListener('click', () => dialog.close());
  form.addEventListener('submit', (/** @type {Event} */ event) => {
    event.preventDefault();
    if (status.busy) return;
    const entries = read();
    if (entries === null) {
      form.querySelector('[aria-invalid]')?.focus();
      return;
    }
    sending = status.follow((/** @type {() => void} */ onRetry) => send(entries, onRetry, status),
      (/** @type {any} */ answer) => {
        result = answer;
        if (answer !== null) dialog.close();
        return '';
      });
  });
  await opened(dialog);
  await sending; // closing the dialog does not take a request back
  return result;
}
