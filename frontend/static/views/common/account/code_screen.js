// Mails a code to a visitor's address, and signs her in when she has typed it. The link in the same
// mail leads back to the page that shows this screen.
//
// The screen has its own entry in the browser's history, whose state holds the question. So Back
// returns to the form, and the step survives when a phone reloads the page behind the mail app.

import { assertRequestError } from '../../../connection/requests.js';
import { signIn } from '../../../connection/session.js';
import { write } from '../../../connection/writes.js';
import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { onSubmit } from '../../../parts/form.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { language, texts } from '../../../texts/texts.js';

const DIGITS = 8;

/**
 * @template Wish
 * @typedef {object} Question
 * @property {string} email
 * @property {string} [page] the address to which the mailed link leads
 * @property {string} [lot] the id of the lot or sale to which it leads instead
 * @property {string} [name] for an account that has none
 * @property {string} [outlook] says what follows the code
 * @property {Wish} [wish] plain data for onCode
 */

/** @template [Wish=never] */
export class CodeScreen {
  #identity;
  #onChange;
  #onCode;
  /** @type {Question<Wish> | null} */
  #question = null;
  /** @type {string | undefined} */
  #challenge;
  #heading = element('h2', { tabIndex: -1 });
  #sentTo = element('span', { className: 'data' });
  #code = new Field(texts.tickets.code, element('input', {
    name: 'code', inputMode: 'numeric', autocomplete: 'one-time-code', placeholder: '········',
  }), texts.tickets.codeHint);
  #outlook = element('span');
  root = element('form', { className: 'ticket-stack code-screen', hidden: true }, this.#heading,
    element('p', {}, this.#sentTo, ' ',
      button(texts.tickets.change, () => this.#goBack(), 'text-button')),
    this.#code.root, statusLine(),
    element('p', { className: 'label' }, this.#outlook, ' ',
      button(texts.tickets.sendAgain, () => this.#sendAgain(), 'text-button')));
  #status = new FormStatus(this.root);
  #emailControl;

  /**
   * @param {Model['identity']} identity
   * @param {HTMLInputElement} emailControl gets the focus if she wants to change the address
   * @param {() => void} onChange of isOpen
   * @param {(wish: Wish) => void} [onCode] is called after the right code, never after the link
   */
  constructor(identity, emailControl, onChange, onCode) {
    this.#identity = identity;
    this.#emailControl = emailControl;
    this.#onChange = onChange;
    this.#onCode = onCode;
    this.#code.control.addEventListener('input', () => this.#readCode());
    onSubmit(this.root, () => this.#readCode());
    addEventListener('popstate', () => { if (!this.#entry.codeStep) this.close(); });
    // She has opened the link in another tab.
    identity.listen(() => { if (identity.account !== null && !this.#status.busy) this.close(); });
  }

  get isOpen() { return !this.root.hidden; }

  get #entry() {
    /** @type {{state: {codeStep?: {question: Question<Wish>, challenge?: string}} | null}} */
    const { state } = history;
    return state ?? {};
  }

  /**
   * Sends the mail, and opens the screen. Throws a RequestError.
   * @param {Question<Wish>} question
   * @param {OnRetry} onRetry
   */
  async ask(question, onRetry) {
    const { email, page, lot } = question;
    this.#question = question;
    /** @type {{answer: Api.SignInMail}} */
    const { answer } = await write(
      'POST', 'api/sign_in', { email, page, auction_id: lot, language, with_code: true }, onRetry);
    if (question !== this.#question) return;
    const state = { ...this.#entry, codeStep: { question, challenge: answer.challenge } };
    if (this.#entry.codeStep) history.replaceState(state, '');
    else history.pushState(state, '');
    this.resume();
  }

  /** Opens the screen if the present entry of the history is its own. */
  resume() {
    const step = this.#entry.codeStep;
    if (!step || this.#identity.account !== null) return;
    const { email } = step.question;
    const [before, after] = texts.tickets.sentTo({ email: '\n' }).split('\n');
    this.#question = step.question;
    this.#emailControl.value = email;
    this.#sentTo.replaceChildren(before, element('b', {}, email), after);
    this.#status.show('');
    this.root.hidden = false;
    this.#onChange();
    scrollTo({ top: 0 });
    this.#show(step.challenge);
  }

  close() {
    this.#question = null;
    if (!this.isOpen) return;
    this.root.hidden = true;
    this.#onChange();
  }

  /** @param {string | undefined} challenge undefined if only the link works */
  #show(challenge) {
    this.#challenge = challenge;
    this.#code.root.hidden = !challenge;
    this.#code.control.value = '';
    this.#code.clear();
    setText(this.#heading, challenge ? texts.tickets.enterCode : texts.tickets.openLink);
    setText(this.#outlook, challenge ? this.#question?.outlook ?? '' : texts.tickets.linkOnly);
    (challenge ? this.#code.control : this.#heading).focus();
  }

  /** Closes the screen, and returns to the form's entry in the history. */
  async #leave() {
    if (this.#entry.codeStep) {
      history.replaceState({ ...this.#entry, codeStep: undefined }, '');
      history.back();
      await new Promise((resolve) => { addEventListener('popstate', resolve, { once: true }); });
    }
    this.close();
  }

  async #goBack() {
    await this.#leave();
    this.#emailControl.focus();
  }

  #sendAgain() {
    const question = this.#question;
    if (question === null) return;
    this.#status.follow((onRetry) => this.ask(question, onRetry), () => texts.tickets.sentAgain);
  }

  #readCode() {
    const question = this.#question;
    // A pasted code may come with blanks, or with words of the mail.
    const code = this.#code.value.normalize('NFKC').replace(/\D/g, '').slice(0, DIGITS);
    if (code !== this.#code.value) this.#code.control.value = code;
    if (code.length < DIGITS || question === null) return;
    this.#status.follow((onRetry) => this.#send(code, question, onRetry), () => '');
  }

  /**
   * @param {string} code
   * @param {Question<Wish>} question
   * @param {OnRetry} onRetry
   */
  async #send(code, question, onRetry) {
    const proof = { challenge: this.#challenge, code, name: question.name, keep_name: true };
    try {
      await signIn(this.#identity, proof, onRetry);
    } catch (error) {
      assertRequestError(error);
      if (error.code === 'link_only') this.#show(undefined);
      else if (error.code === 'link_used') this.#code.showProblem(texts.tickets.mailUsed);
      else if (error.code === 'wrong_code') this.#code.showProblem(texts.tickets.wrongCode);
      else throw error;
      this.#code.control.select();
      return;
    }
    if (question !== this.#question) return; // she has left meanwhile
    await this.#leave();
    if (question.wish !== undefined) this.#onCode?.(question.wish);
  }
}
