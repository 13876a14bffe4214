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
  #name = element('strong', { className: 'data' });
  #outcome = element('p', { ariaLive: 'polite' });
  #question = element('div', { className: 'question' });
  #button;
  #status = statusLine();

  // action: the text of the button. title and warning: of the dialog. fields: more nodes for the
  // dialog. perform(onRetry) runs the action and may throw a RequestError.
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

  // outcome: the result of the action, in a sentence.
  draw({ possible, name, outcome, action = this.#action }) {
    this.#button.hidden = !possible;
    this.#action = action;
    setText(this.#button, action);
    setText(this.#name, name);
    setText(this.#outcome, outcome);
  }

  async #press() {
    if (this.#button.getAttribute('aria-busy') === 'true') return;
    const sure = await confirm({
      title: this.#title, body: this.#question, action: this.#action, danger: this.#danger,
    });
    if (sure) await this.#do();
  }

  async #do() {
    this.#button.setAttribute('aria-busy', 'true');
    try {
      await followRequest(this.#status, this.#perform, this.#busyWords);
    } finally {
      this.#button.setAttribute('aria-busy', 'false');
    }
  }
}
