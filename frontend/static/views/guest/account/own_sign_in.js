// The e-mail address and the passkeys of the account, with which the user can sign in again.

import { hasPasskeys, makePasskey } from '../../../connection/passkeys.js';
import { assertRequestError, read, reworded } from '../../../connection/requests.js';
import { write } from '../../../connection/writes.js';
import { formatFullTime } from '../../../format/locale.js';
import { submitButton } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { RequestForm } from '../../../parts/form.js';
import { language, texts } from '../../../texts/texts.js';
import { credentialRow } from '../../common/account/credential_list.js';
import { emailField, emailProblem } from '../../common/account/sign_in_ways.js';
import { awaitLink } from '../../common/account/wanted_page.js';

export class OwnSignIn {
  #identity;
  #email = emailField(texts.account.newEmailHint);
  #messages = element('input',
    { type: 'checkbox', name: 'messages', onchange: () => this.#saveMessages() });
  #confirm = submitButton(texts.account.sendLink, 'button');
  #emailForm = new RequestForm('stacked-form', [
    this.#email.root, this.#confirm,
    element('label', { className: 'check' }, this.#messages, texts.account.messagesHint),
  ], () => this.#saveEmail());
  #presentEmail = '';
  #sendLink = submitButton('', 'button data');
  // A session that began with a code cannot change the address or the passkeys.
  #linkForm = new RequestForm('stacked-form', [
    element('p', { className: 'note', textContent: texts.account.codeSession }), this.#sendLink,
  ], (status) => this.#askForLink(status));
  #passkeys = element('ul', { className: 'credential-list' });
  #passkeyForm = new RequestForm('stacked-form', [
    element('h4', { textContent: texts.account.passkeys }),
    element('p', { className: 'note', textContent: texts.account.passkeysHint }), this.#passkeys,
    submitButton(texts.account.newPasskey, 'button'),
  ], () => this.#addPasskey());
  #status = this.#passkeyForm.status;

  constructor(identity) {
    this.#identity = identity;
    this.root = element('section', { className: 'panel' },
      element('h3', { textContent: texts.account.signInAgain }),
      this.#linkForm.root, this.#emailForm.root, this.#passkeyForm.root);
    this.#linkForm.root.hidden = true;
  }

  async update() {
    const shownEmail = this.#email.control.value;
    try {
      const { sign_in: ways, account } = await read('api/me');
      this.#emailForm.root.hidden = !ways.includes('email');
      const isFromCode = account?.from_code === true;
      this.#passkeyForm.root.hidden = isFromCode || !hasPasskeys || !ways.includes('passkey');
      this.#email.root.hidden = isFromCode;
      this.#confirm.hidden = isFromCode;
      this.#presentEmail = account?.email ?? '';
      this.#linkForm.root.hidden = !isFromCode || this.#presentEmail === '';
      setText(this.#sendLink, texts.account.sendLinkTo({ email: this.#presentEmail }));
      this.root.hidden = account?.for_bidding === true
        || (this.#emailForm.root.hidden && this.#passkeyForm.root.hidden);
      // Sending an address confirms it, so the guest must type one that the desk has entered.
      const proposed = account?.email_from_desk ? '' : account?.email ?? '';
      const hasTyped = this.#email.control.value !== shownEmail;
      if (!hasTyped) this.#email.control.value = proposed;
      this.#email.control.placeholder = account?.email ?? '';
      this.#messages.checked = account?.messages ?? false;
      this.#messages.parentElement.hidden = !account?.email;
      const rows = Object.entries(account?.passkeys ?? {}).map((entry) => this.#row(...entry));
      this.#passkeys.replaceChildren(...rows);
      this.#passkeys.hidden = rows.length === 0;
    } catch (error) {
      assertRequestError(error);
      this.#status.showError(error);
    }
  }

  get #path() { return `api/accounts/${this.#identity.account.number}`; }

  #saveMessages() {
    this.#emailForm.status.follow(
      (onRetry) => write('PATCH', this.#path, { messages: this.#messages.checked }, onRetry),
      () => texts.account.saved);
  }

  #saveEmail() {
    if (!this.#email.showProblem(emailProblem(this.#email.control))) return;
    const fields = { email: this.#email.value, language };
    this.#emailForm.status.follow((onRetry) => write('PATCH', this.#path, fields, onRetry), () => {
      awaitLink();
      return texts.account.confirmEmail;
    });
  }

  #askForLink(status) {
    const fields = { email: this.#presentEmail, language, page: '#/account' };
    status.follow((onRetry) => write('POST', 'api/sign_in', fields, onRetry), () => {
      awaitLink();
      return texts.account.linkSent;
    });
  }

  #addPasskey() {
    this.#status.follow(async (onRetry) => {
      const made = await makePasskey(this.#identity.account);
      if (made !== null) await this.#change(...made, onRetry);
      return made !== null;
    }, (isMade) => (isMade ? texts.account.saved : texts.account.noPasskeyMade));
  }

  // passkey: null deletes it.
  async #change(id, passkey, onRetry) {
    await write('PATCH', this.#path, { passkeys: { [id]: passkey } }, onRetry)
      .catch(reworded({ desk_session: texts.account.passkeyElsewhere }));
    await this.update();
  }

  #row(id, { created_at: createdAt }) {
    return credentialRow(texts.account.passkeyOf({ time: formatFullTime(createdAt) }), this.#status,
      (onRetry) => this.#change(id, null, onRetry));
  }
}
