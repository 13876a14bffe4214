// The browsers that are signed in to the user's account, each with a button that ends its session.

import { updateIdentity } from '../../../connection/session.js';
import { formatFullTime } from '../../../format/locale.js';
import { button } from '../../../parts/button.js';
import { confirm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { fold } from '../../../parts/fold.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { texts } from '../../../texts/texts.js';
import { CredentialList } from '../../common/account/credential_list.js';

/**
 * @typedef {import('../../../state/identity.js').Identity} Identity
 * @typedef {Api.Sessions['sessions'][number]} Session
 */

export function confirmSignOut() {
  return confirm({
    title: texts.account.signOutQuestion, action: texts.account.signOut,
    body: texts.account.signOutWarning,
  });
}

/** @extends {CredentialList<Session>} */
export class SessionList extends CredentialList {
  #identity;
  #status;

  /** @param {Identity} identity */
  constructor(identity) {
    const form = element('form', {}, statusLine());
    const status = new FormStatus(form);
    super('sessions', wordsOf, status);
    this.#identity = identity;
    this.#status = status;
    form.prepend(this.root);
    this.panel = fold(texts.account.sessions,
      element('p', { className: 'note', textContent: texts.account.sessionsHint }), form);
  }

  /**
   * @param {Session} session
   * @param {string} words
   * @returns {HTMLElement}
   */
  row(session, words) {
    return element('li', { className: 'row' }, element('span', { textContent: words }),
      button(texts.account.end, () => this.#end(session), 'button button-quiet',
        { ariaLabel: texts.account.endThis({ what: words }) }));
  }

  /** @param {Session} session */
  async #end(session) {
    if (session.is_current && !await confirmSignOut()) return;
    this.#status.follow(async (/** @type {() => void} */ onRetry) => {
      await this.revoke(session, onRetry);
      await (session.is_current ? updateIdentity(this.#identity) : this.update());
    }, () => (session.is_current ? '' : texts.account.ended));
  }
}

/**
 * @param {Session} session
 * @returns {string}
 */
function wordsOf({ created_at: createdAt, is_current: isCurrent }) {
  const words = texts.account.sessionSince({ time: formatFullTime(createdAt) });
  return isCurrent ? texts.account.thisSession({ words }) : words;
}
