// Ways to sign in without a link from an operator: e-mail, passkey, and another site.

import { askPasskey, hasPasskeys } from '../../../connection/passkeys.js';
import { signIn } from '../../../connection/session.js';
import { write } from '../../../connection/writes.js';
import { submitButton } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { RequestForm } from '../../../parts/form.js';
import { language, texts } from '../../../texts/texts.js';
import { CodeScreen } from './code_screen.js';
import { wantedLink } from './wanted_page.js';

export class SignInWays {
  #identity;
  #onSignedIn;
  #passkey = new RequestForm('stacked-form', [submitButton(texts.account.usePasskey, 'button')],
    (status) => this.#usePasskey(status)).root;
  #provider = element('a', { className: 'button', href: 'api/sign_in/provider' });
  #isForStaff = false;
  #address = emailField('');
  #send = submitButton('');
  #email = new RequestForm('stacked-form', [this.#address.root, this.#send],
    (status) => this.#sendMail(status)).root;

  // onChange() is called when the screen for the code opens or closes.
  constructor(identity, onSignedIn, onChange) {
    this.#identity = identity;
    this.#onSignedIn = onSignedIn;
    this.code = new CodeScreen(identity, this.#address.control, onChange, onSignedIn);
    this.root = element('div', { className: 'sign-in-ways' }, this.#email, this.#passkey,
      element('div', { className: 'row join-choices' }, this.#provider));
  }

  // isOffered: false hides all ways. The staff's mails have only a link, and no code.
  draw(isOffered, isForStaff) {
    const { ways, provider } = this.#identity;
    this.#passkey.hidden = !isOffered || !hasPasskeys || !ways.includes('passkey');
    this.#provider.hidden = !isOffered || !ways.includes('provider');
    setText(this.#provider, texts.account.signInWith({ site: provider }));
    this.#email.hidden = !isOffered || !ways.includes('email');
    this.#isForStaff = isForStaff;
    setText(this.#send, isForStaff ? texts.account.sendLink : texts.account.sendCode);
  }

  #usePasskey(status) {
    status.follow(async (onRetry) => {
      const passkey = await askPasskey();
      if (passkey === null) return false;
      await signIn(this.#identity, { passkey }, onRetry);
      return true;
    }, (isSignedIn) => {
      if (isSignedIn) this.#onSignedIn();
      return isSignedIn ? '' : texts.account.noPasskey;
    });
  }

  #sendMail(status) {
    const email = this.#address;
    if (!email.showProblem(emailProblem(email.control))) return;
    const { lot, page } = wantedLink();
    if (this.#isForStaff) {
      const fields = { email: email.value, language, auction_id: lot, page };
      status.follow((onRetry) => write('POST', 'api/sign_in', fields, onRetry),
        () => texts.account.linkSent);
    } else {
      const question = { email: email.value, lot, page, wish: true };
      status.follow((onRetry) => this.code.ask(question, onRetry), () => '');
    }
  }
}

// Empty where other bidders see a paddle or a number instead of her name.
export function nameHintOf({ house, sales }) {
  const isHidden = house.profile.bidder_names === 'hidden' || sales.current?.has_paddles;
  return isHidden ? '' : texts.account.nameHint;
}

export function nameField() {
  return new Field(texts.shell.yourName,
    element('input', { name: 'name', maxLength: 255, autocomplete: 'name' }));
}

export function emailField(hint) {
  return new Field(texts.account.email, element('input', {
    name: 'email', type: 'email', maxLength: 254, autocomplete: 'email',
  }), hint);
}

// Returns a sentence or null.
export function emailProblem(control) {
  return control.value !== '' && control.validity.valid ? null : texts.account.emailWanted;
}
