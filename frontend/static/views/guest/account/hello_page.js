// The page that a phone opens by scanning the test code on the Setup page. It tells the server that
// the phone has connected, which Setup then shows.

import { write } from '../../../connection/writes.js';
import { element } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { texts } from '../../../texts/texts.js';

export class HelloPage {
  title = texts.room.connectionTest;
  root = element('div', { className: 'view narrow-view welcome' },
    element('h2', { className: 'page-title', textContent: this.title }), statusLine(),
    element('a', { className: 'button', href: '#/auctions', textContent: texts.lot.back }));
  #status = new FormStatus(this.root);

  open() {
    this.#status.follow((onRetry) => write('POST', 'api/setup/phone', {}, onRetry),
      () => texts.room.phoneConnected);
  }
}
