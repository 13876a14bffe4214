// Tokens or links, each with a button that revokes it.

import { readList } from '../../../connection/lists.js';
import { onceReconnected } from '../../../connection/reconnects.js';
import { assertRequestError } from '../../../connection/requests.js';
import { write } from '../../../connection/writes.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { texts } from '../../../texts/texts.js';

export class CredentialList {
  root = element('ul', { className: 'credential-list' });
  #kind;
  #words;
  #status;
  #credentials = null;
  #rows = new KeyedList(this.root);

  // kind: tokens, links or sessions. words(credential) describes one. status: a FormStatus.
  constructor(kind, words, status) {
    this.#kind = kind;
    this.#words = words;
    this.#status = status;
  }

  async update() {
    try {
      this.#credentials = (await readList(`api/${this.#kind}`, [this.#kind]))[this.#kind];
      this.draw();
    } catch (error) {
      assertRequestError(error);
      this.#status.showError(error);
      if (error.isTemporary) onceReconnected(() => this.update());
    }
  }

  // Also when the names in the words have arrived.
  draw() {
    if (this.#credentials === null) return;
    const rows = this.#credentials.map((credential) => (
      keyed(credential.id, this.row(credential, this.#words(credential)))));
    const none = keyed('none', element('li', { className: 'row' }, texts.account.none));
    this.#rows.show(rows.length === 0 ? [none] : rows);
  }

  row(credential, words) {
    return credentialRow(words, this.#status, async (onRetry) => {
      await this.revoke(credential, onRetry);
      this.update();
    });
  }

  revoke({ id }, onRetry) {
    return write('DELETE', `api/${this.#kind}/${encodeURIComponent(id)}`, null, onRetry);
  }
}

// revoke(onRetry) sends the request. status: a FormStatus.
export function credentialRow(words, status, revoke) {
  return element('li', { className: 'row' }, element('span', { textContent: words }),
    button(texts.account.revoke, () => status.follow(revoke, () => texts.account.revoked),
      'button button-quiet', { ariaLabel: texts.account.revokeThis({ what: words }) }));
}
