// Shows the status of a request below its form. The form cannot be sent again until the request is
// complete. If the server names the field that it refuses, the reason is shown at that field.

import { onceReconnected } from '../connection/reconnects.js';
import { assertRequestError, isRefusal } from '../connection/requests.js';
import { texts } from '../texts/texts.js';
import { element, setText } from './element.js';
import { fieldSentAs } from './field.js';

// The line that FormStatus writes to. Screen readers read its changes.
export function statusLine() {
  return element('p', { className: 'form-status', role: 'status' });
}

// The form contains a statusLine().
export class FormStatus {
  #form;
  #line;
  #refusedField;

  constructor(form) {
    this.#form = form;
    this.#line = form.querySelector('.form-status');
  }

  get busy() { return this.#form.getAttribute('aria-busy') === 'true'; }

  // Runs request(onRetry) and shows the result. onAnswer(answer) returns the text for success.
  async follow(request, onAnswer) {
    if (this.busy) return;
    this.#refusedField?.clear();
    this.#form.setAttribute('aria-busy', 'true');
    this.show(texts.shell.sending, 'waiting');
    try {
      this.show(onAnswer(await request(showingRetries(this.#line))), 'done');
    } catch (error) {
      assertRequestError(error);
      this.showError(error);
    } finally {
      this.#form.setAttribute('aria-busy', 'false');
    }
  }

  showError(error) {
    const field = fieldSentAs(this.#form, error.param ?? '');
    this.#refusedField = field;
    if (field === undefined) {
      showError(this.#line, error);
      return;
    }
    this.show('', 'refused');
    field.showProblem(error.message);
    field.control.focus();
  }

  // outcome: waiting, done, refused or none. It selects the colour.
  show(words, outcome = 'none') {
    showStatus(this.#line, words, outcome);
  }
}

// line: a statusLine().
export function showStatus(line, words, outcome) {
  line.dataset.outcome = outcome;
  setText(line, words);
}

// Returns an onRetry() that writes to a statusLine().
export function showingRetries(line) {
  return (words = texts.errors.retrying) => showStatus(line, words, 'waiting');
}

// Runs request(onRetry), and shows its progress and its failure in a line without a form.
export async function followRequest(line, request, busyWords = texts.shell.sending) {
  showStatus(line, busyWords, 'waiting');
  try {
    await request(showingRetries(line));
    showStatus(line, '', 'none');
  } catch (error) {
    assertRequestError(error);
    showError(line, error);
  }
}

// The message of a lost connection disappears when the connection is back. The result of a write
// stays.
export function showError(line, error) {
  const words = error.message;
  showStatus(line, words, 'refused');
  if (!error.isTemporary || isRefusal(error, 'not_done', 'result_unknown')) return;
  onceReconnected(() => {
    if (line.textContent === words) showStatus(line, '', 'none');
  });
}
