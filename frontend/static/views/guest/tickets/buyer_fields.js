// Asks who is ordering, as far as the page does not know it.

import { rename } from '../../../connection/session.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { addressIn, hashAt } from '../../../parts/router.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/texts.js';
import { emailField, emailProblem } from '../../common/account/sign_in_ways.js';
import { wantPage } from '../../common/account/wanted_page.js';

export class BuyerFields {
  #identity;
  #hint = element('p');
  #otherWays = element('div', { className: 'ticket-stack' }, this.#hint, element('a', {
    className: 'button', href: '#/in', textContent: texts.items.signIn,
    onclick: () => wantPage(addressIn(hashAt()).path),
  }));
  name = new Field(texts.shell.yourName,
    element('input', { name: 'name', maxLength: 255, autocomplete: 'name', required: true }));
  email = emailField('');
  nodes = [this.name.root, this.email.root, this.#otherWays];

  /** @param {Model['identity']} identity */
  constructor(identity) {
    this.#identity = identity;
    this.email.control.required = true;
  }

  get #hasName() { return (this.#identity.account ?? this.#identity).name !== ''; }

  get needsCode() { return !this.email.root.hidden; }

  get isAsking() { return this.needsCode || !this.name.root.hidden; }

  /** True if the house sends no mails, so that she must sign in on another page. */
  get mustLeave() { return !this.#otherWays.hidden; }

  /** @param {{needsAccount: boolean, needsName: boolean}} needs */
  draw({ needsAccount, needsName }) {
    const { account, ways, mayRegister } = this.#identity;
    const mustSignIn = needsAccount && account === null;
    this.email.root.hidden = !mustSignIn || !ways.includes('email');
    this.#otherWays.hidden = !mustSignIn || ways.includes('email');
    this.name.root.hidden = !needsName || this.mustLeave || this.#hasName;
    setText(this.#hint, mayRegister ? '' : texts.tickets.byInvitation);
  }

  /** Returns false after showing the problems. */
  check() {
    const hasName = this.name.root.hidden || this.name.showProblem(nameProblem(this.name.value));
    return (!this.needsCode || this.email.showProblem(emailProblem(this.email.control))) && hasName;
  }

  /**
   * Stores the name if the user has none, for example because she came by the mailed link.
   * @param {OnRetry} onRetry
   */
  async saveName(onRetry) {
    if (this.#hasName) return;
    if (this.#identity.account === null) this.#identity.choose(this.name.value);
    else await rename(this.#identity, this.name.value.trim(), onRetry);
  }
}
