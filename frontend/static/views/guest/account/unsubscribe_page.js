// Ends the messages to an e-mail address. The link in each message leads here. Mail scanners open
// links, too, so only the button ends the messages.

import { write } from '../../../connection/writes.js';
import { submitButton } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { texts } from '../../../texts/texts.js';

export class UnsubscribePage {
  title = texts.account.unsubscribe;
  #key = '';
  #form = new RequestForm('stacked-form', [submitButton(texts.account.unsubscribe)], (status) => {
    const path = `api/unsubscribe/${encodeURIComponent(this.#key)}`;
    status.follow((onRetry) => write('POST', path, null, onRetry),
      () => texts.account.unsubscribed);
  });

  constructor() {
    this.root = element('div', { className: 'view narrow-view welcome' },
      element('h2', { className: 'page-title', textContent: texts.account.messages }),
      element('p', { textContent: texts.account.unsubscribeHint }), this.#form.root);
  }

  open({ path: [, key = ''] }) {
    this.#key = key;
    this.#form.status.show('');
  }
}
