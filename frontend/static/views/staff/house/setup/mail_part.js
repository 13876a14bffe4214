// The mail server: its state, a test mail, and a form that builds MAIL_URL from separate fields.

import { button, submitButton } from '../../../../parts/button.js';
import { check, textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { emailProblem } from '../../../common/account/sign_in_ways.js';
import { actions, isFilled, mayChange, SetupForm } from './setup_form.js';

const PORT_WITH_TLS = 465; // RFC 8314; on other ports the encryption begins after the greeting
const OF_OAUTH = {
  MAIL_OAUTH_URL: null, MAIL_OAUTH_CLIENT_ID: null, MAIL_OAUTH_CLIENT_SECRET: null,
  MAIL_OAUTH_REFRESH_TOKEN: null, MAIL_OAUTH_SCOPE: null,
};
const PLAIN = { autocapitalize: 'off', spellcheck: false };

export class MailPart {
  #watch;
  #state = element('p', { className: 'setup-state data' });
  #alarms = element('p');
  #monitor = element('p', { className: 'data' });
  #host = new Field(texts.setup.mailHost, textInput('host', PLAIN), texts.setup.mailHostHint);
  #port = new Field(texts.setup.mailPort,
    textInput('port', { inputMode: 'numeric', value: '587' }), texts.setup.mailPortHint);
  #user = new Field(texts.setup.mailUser, textInput('user', PLAIN), texts.setup.mailUserHint);
  #password = new Field(texts.setup.mailPassword,
    textInput('password', { type: 'password', autocomplete: 'new-password' }),
    texts.setup.mailPasswordHint);
  #from = new Field(texts.setup.mailFrom, textInput('from', { type: 'email' }),
    texts.setup.mailFromHint);
  #to = new Field(texts.setup.mailTo, textInput('to', { type: 'email' }), texts.setup.mailToHint);
  #trusts = check('trust', texts.setup.trustCertificate);
  #turnOff = button(texts.setup.turnOff, () => this.#save(null));
  #form;
  #testTo = new Field(texts.setup.testMailTo, textInput('test_to', { type: 'email' }));
  #testForm;

  /** @param {import('../../../../connection/setup.js').SetupWatch} watch */
  constructor(watch) {
    this.#watch = watch;
    this.#trusts.root.hidden = true;
    const row = (/** @type {Field[]} */ ...fields) => (
      element('div', { className: 'field-row' }, ...fields.map(({ root }) => root)));
    this.#form = new SetupForm(watch, ['MAIL_URL'], [
      row(this.#host, this.#port), row(this.#user, this.#password), row(this.#from, this.#to),
      this.#trusts.root, actions(submitButton(texts.setup.testAndSave), this.#turnOff),
    ], () => this.#check() && this.#save(this.#url));
    this.#testForm = new SetupForm(watch, [], [this.#testTo.root,
      actions(submitButton(texts.mails.sendTest, 'button')),
    ], () => this.#testSaved());
    this.root = element('div', {}, this.#state, this.#form.root, this.#testForm.root,
      element('div', { className: 'setup-alarms' }, this.#alarms, this.#monitor));
  }

  /** @param {Api.Setup} setup */
  draw(setup) {
    const { mail } = setup;
    setText(this.#state, mail === null ? texts.setup.noMail
      : texts.setup.mailThrough({ from: mail.from, server: mail.server }));
    this.#alarms.hidden = mail === null;
    setText(this.#alarms, setup.has_operator_address === false ? texts.setup.noOperatorAddress
      : texts.setup.problemsMailed);
    setText(this.#monitor, texts.setup.uptimeMonitor({ url: `${setup.address.url}/api/health` }));
    this.#form.draw(setup);
    this.#turnOff.hidden = mail === null;
    this.#testForm.root.hidden = mail === null || !mayChange(setup);
  }

  #check() {
    const port = Number(this.#port.value);
    const hasLogin = this.#user.value.trim() !== '' || this.#password.value !== '';
    return [
      this.#host.showProblem(/^[a-z0-9.-]+$/i.test(this.#host.value.trim()) ? null
        : texts.setup.mailHostWanted),
      this.#port.showProblem(Number.isInteger(port) && port >= 1 && port <= 65_535 ? null
        : texts.setup.mailPortWanted),
      ...[this.#user, this.#password].map((field) => (
        hasLogin ? isFilled(field) : field.showProblem(null))),
      this.#from.showProblem(emailProblem(this.#from.control)),
      this.#to.showProblem(this.#to.value === '' ? null : emailProblem(this.#to.control)),
    ].every((isRight) => isRight);
  }

  get #url() {
    const port = Number(this.#port.value);
    const user = this.#user.value.trim();
    const login = user === '' ? ''
      : `${encodeURIComponent(user)}:${encodeURIComponent(this.#password.value)}@`;
    const trust = this.#trusts.control.checked ? '&certificate=any' : '';
    return `${port === PORT_WITH_TLS ? 'smtps' : 'smtp'}://${login}${this.#host.value.trim()}:${
      port}?from=${encodeURIComponent(this.#from.value.trim())}${trust}`;
  }

  /** @param {string | null} url */
  #save(url) {
    const hasOAuth = this.#watch.setup?.settings.MAIL_OAUTH_URL.source === 'page';
    const settings = { MAIL_URL: url, ...(hasOAuth ? OF_OAUTH : {}) };
    const email = (this.#to.value || this.#from.value).trim();
    this.#form.follow(async () => {
      if (url !== null) {
        await this.#form.test({ part: 'mail', settings, email }, ({ cause }) => {
          if (cause === 'untrusted_certificate') this.#trusts.root.hidden = false;
        });
      }
      await this.#form.save(settings);
      this.#password.control.value = '';
      return url === null ? texts.account.saved : texts.setup.mailSaved({ email });
    });
  }

  #testSaved() {
    if (!this.#testTo.showProblem(emailProblem(this.#testTo.control))) return;
    this.#testForm.follow(async () => {
      await this.#testForm.test({ part: 'mail', email: this.#testTo.value.trim() });
      return texts.mails.testAccepted;
    });
  }
}
