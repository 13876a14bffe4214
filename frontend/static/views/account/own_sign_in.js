// The e-mail address and the passkeys of the account, with which the user can sign in again.

import { hasPasskeys, makePasskey } from '../../connection/passkeys.js';
import { assertRequestError, read } from '../../connection/requests.js';
import { write } from '../../connection/writes.js';
import { formatFullTime } from '../../format/locale.js';
import { element } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { language, texts } from '../../texts/texts.js';
import { credentialRow } from './credential_list.js';
import { emailField, emailProblem } from './sign_in_ways.js';

export class OwnSignIn {
  #identity;
  #email = emailField(texts.account.newEmailHint);
  #emailForm;
  #messages = element('input', { type: 'checkbox', name: 'messages' });
  #passkeys = element('ul', { className: 'credential-list' });
  #passkeyForm;
  #status;

  constructor(identity) {
    this.#identity = identity;
    this.#emailForm = this.#makeEmailForm();
    this.#passkeyForm = this.#makePasskeyForm();
    this.root = element('section', { className: 'panel' },
      element('h3', { textContent: texts.account.signInAgain }),
      this.#emailForm, this.#passkeyForm);
  }

  async update() {
    try {
      const { sign_in: ways, account } = await read('api/me');
      this.#emailForm.hidden = !ways.includes('email');
      this.#passkeyForm.hidden = !hasPasskeys || !ways.includes('passkey');
      this.root.hidden = account?.for_bidding === true
        || (this.#emailForm.hidden && this.#passkeyForm.hidden);
      this.#email.control.value = account?.email ?? '';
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

  #makeEmailForm() {
    const form = element('form', { className: 'stacked-form', noValidate: true }, this.#email.root,
      element('button', { className: 'button', textContent: texts.account.sendLink }),
      element('label', { className: 'check' }, this.#messages, texts.account.messagesHint),
      statusLine());
    const status = new FormStatus(form);
    this.#messages.addEventListener('change', () => status.follow(
      (onRetry) => write('PATCH', this.#path, { messages: this.#messages.checked }, onRetry),
      () => texts.account.saved));
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      if (!this.#email.showProblem(emailProblem(this.#email.control))) return;
      const fields = { email: this.#email.value, language };
      status.follow((onRetry) => write('PATCH', this.#path, fields, onRetry),
        () => texts.account.confirmEmail);
    });
    return form;
  }

  #makePasskeyForm() {
    const form = element('form', { className: 'stacked-form' },
      element('h4', { textContent: texts.account.passkeys }),
      element('p', { className: 'note', textContent: texts.account.passkeysHint }), this.#passkeys,
      element('button', { className: 'button', textContent: texts.account.newPasskey }),
      statusLine());
    this.#status = new FormStatus(form);
    form.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#status.follow(async (onRetry) => {
        const made = await makePasskey(this.#identity.account);
        if (made !== null) await this.#change(...made, onRetry);
        return made !== null;
      }, (isMade) => (isMade ? texts.account.saved : texts.account.noPasskeyMade));
    });
    return form;
  }

  // passkey: null deletes it.
  async #change(id, passkey, onRetry) {
    await write('PATCH', this.#path, { passkeys: { [id]: passkey } }, onRetry);
    await this.update();
  }

  #row(id, { created_at: createdAt }) {
    return credentialRow(texts.account.passkeyOf({ time: formatFullTime(createdAt) }), this.#status,
      (onRetry) => this.#change(id, null, onRetry));
  }
}
