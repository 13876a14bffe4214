// Tokens or links, each with a button that revokes it.

import { readList } from '../../connection/lists.js';
import { onceReconnected } from '../../connection/reconnects.js';
import { assertRequestError } from '../../connection/requests.js';
import { write } from '../../connection/writes.js';
import { element } from '../../parts/element.js';
import { texts } from '../../texts/texts.js';

export class CredentialList {
  root = element('ul', { className: 'credential-list' });
  #kind;
  #words;
  #status;
  #credentials = null;
  #drawn = '';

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
    const described = this.#credentials.map((credential) => [credential, this.#words(credential)]);
    const drawn = JSON.stringify(described);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    const rows = described.map(([credential, words]) => this.row(credential, words));
    if (rows.length === 0) rows.push(element('li', { textContent: texts.account.none }));
    this.root.replaceChildren(...rows);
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
  const button = element('button', {
    className: 'button button-quiet', type: 'button', textContent: texts.account.revoke,
  });
  button.setAttribute('aria-label', texts.account.revokeThis({ what: words }));
  button.addEventListener('click', () => status.follow(revoke, () => texts.account.revoked));
  return element('li', {}, element('span', { textContent: words }), button);
}
