// Ends the messages to an e-mail address. The link in each message leads here. Mail scanners open
// links, too, so only the button ends the messages.

import { write } from '../../connection/writes.js';
import { element } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { texts } from '../../texts/texts.js';

export class UnsubscribePage {
  title = texts.account.unsubscribe;
  #key = '';
  #status;

  constructor() {
    const form = element('form', { className: 'stacked-form' },
      element('button', {
        className: 'button button-primary', textContent: texts.account.unsubscribe,
      }),
      statusLine());
    this.#status = new FormStatus(form);
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      const path = `api/unsubscribe/${encodeURIComponent(this.#key)}`;
      this.#status.follow((onRetry) => write('POST', path, null, onRetry),
        () => texts.account.unsubscribed);
    });
    this.root = element('div', { className: 'view narrow-view welcome' },
      element('h2', { className: 'page-title', textContent: texts.account.messages }),
      element('p', { textContent: texts.account.unsubscribeHint }), form);
  }

  open({ path: [, key = ''] }) {
    this.#key = key;
    this.#status.show('');
  }
}
