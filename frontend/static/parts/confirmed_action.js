// A button for an action that cannot be undone. It asks for confirmation, in a dialog that names
// the auction and shows the current result of the action.

import { button } from './button.js';
import { confirm } from './confirmation.js';
import { element, setText } from './element.js';
import { followRequest, statusLine } from './form_status.js';

export class ConfirmedAction {
  #action;
  #danger;
  #title;
  #busyWords;
  #perform;
  #terms;
  #name = element('strong', { className: 'data' });
  #outcome = element('p', { ariaLive: 'polite' });
  #question = element('div', { className: 'question' });
  #button;
  #status = statusLine();

  // action: the text of the button. title and warning: of the dialog. fields: more nodes for the
  // dialog. perform(onRetry, terms) runs the action and may throw a RequestError.
  constructor({ action, title, warning, busyWords, danger = false, fields = [], perform }) {
    this.#action = action;
    this.#danger = danger;
    this.#title = title;
    this.#busyWords = busyWords;
    this.#perform = perform;
    this.#button = button(action, () => this.#press(), danger ? 'button button-quiet' : 'button');
    this.#question.append(
      element('p', {}, this.#name), this.#outcome, element('p', { textContent: warning }),
      ...fields);
    this.root = element('div', { className: 'confirmed-action' }, this.#button, this.#status);
  }

  // outcome: the result of the action, in a sentence. terms: what the user agrees to; perform()
  // gets those from the moment at which the dialog opened.
  draw({ possible, name, outcome, terms, action = this.#action }) {
    this.#terms = terms;
    this.#button.hidden = !possible;
    this.#action = action;
    setText(this.#button, action);
    setText(this.#name, name);
    setText(this.#outcome, outcome);
  }

  async #press() {
    if (this.#button.getAttribute('aria-busy') === 'true') return;
    const terms = this.#terms;
    const sure = await confirm({
      title: this.#title, body: this.#question, action: this.#action, danger: this.#danger,
    });
    if (sure) await this.#do(terms);
  }

  async #do(terms) {
    this.#button.setAttribute('aria-busy', 'true');
    try {
      await followRequest(this.#status, (onRetry) => this.#perform(onRetry, terms),
        this.#busyWords);
    } finally {
      this.#button.setAttribute('aria-busy', 'false');
    }
  }
}
