// A dialog with a form that sends a request. After a refusal it stays open with its entries.

import { confirmationForm, dialogOf, opened } from './confirmation.js';
import { element } from './element.js';
import { onSubmit } from './form.js';
import { FormStatus, statusLine } from './form_status.js';

/**
 * @template Entries, Result
 * @typedef {object} Question
 * @property {string} title
 * @property {string} action the words of the button
 * @property {boolean} [danger]
 * @property {(Node | string)[]} content a string becomes a paragraph
 * @property {() => Entries | null} [read] returns the entries, or null after showing their problems
 * @property {(entries: Entries, onRetry: OnRetry, status: FormStatus) => Promise<Result | null>}
 *   send resolves with null to keep the dialog open
 */

/**
 * Resolves with the result of send(), or with null if the user cancels.
 * @template [Entries=unknown], [Result=unknown]
 * @param {Question<Entries, Result>} question
 * @returns {Promise<Result | null>}
 */
export async function askAndSend({ title, action, danger, content, read, send }) {
  const body = document.createDocumentFragment();
  body.append(...content.map((part) => (
    typeof part === 'string' ? element('p', { className: 'data', textContent: part }) : part)),
  statusLine());
  const { form } = confirmationForm({ title, body, action, danger });
  form.noValidate = true;
  const dialog = dialogOf(form);
  const status = new FormStatus(form);
  /** @type {Result | null} */
  let result = null;
  let sending = Promise.resolve();
  onSubmit(form, () => {
    if (status.busy) return;
    const entries = read === undefined ? /** @type {Entries} */ ({}) : read();
    if (entries === null) {
      /** @type {HTMLElement | null} */ (form.querySelector('[aria-invalid]'))?.focus();
      return;
    }
    sending = status.follow((/** @type {() => void} */ onRetry) => send(entries, onRetry, status),
      (answer) => {
        result = answer;
        if (answer !== null) dialog.close();
        return '';
      });
  });
  await opened(dialog);
  await sending; // closing the dialog does not take a request back
  return result;
}
