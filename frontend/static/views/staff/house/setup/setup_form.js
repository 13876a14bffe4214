// What the parts of the page Setup have in common: a form that tests its settings before it
// saves them, and the reason why it is not available.

import { RequestError } from '../../../../connection/requests.js';
import { testSettings } from '../../../../connection/setup.js';
import { confirm } from '../../../../parts/confirmation.js';
import { element, setText } from '../../../../parts/element.js';
import { onSubmit } from '../../../../parts/form.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { texts } from '../../../../texts/staff_texts.js';
import { language } from '../../../../texts/texts.js';
import { causeWords } from './causes.js';

/** @typedef {import('../../../../connection/setup.js').SetupWatch} SetupWatch */

export class SetupForm {
  #watch;
  #names;
  #locked = element('p', { className: 'note' });
  #form;
  #status;

  /**
   * @param {SetupWatch} watch
   * @param {(keyof Api.SetupChange)[]} names the settings that the form changes
   * @param {Node[]} content its fields and buttons
   * @param {() => void} submit
   */
  constructor(watch, names, content, submit) {
    this.#watch = watch;
    this.#names = names;
    this.#form = element('form', { className: 'setup-form', noValidate: true }, ...content);
    this.root = element('div', {}, this.#locked, this.#form, statusLine());
    this.#status = new FormStatus(this.root);
    onSubmit(this.#form, () => {
      if (!this.#status.busy) this.#status.show('');
      submit();
      /** @type {HTMLElement | null} */ (this.#form.querySelector('[aria-invalid]'))?.focus();
    });
  }

  get isBusy() { return this.#status.busy; }

  /** @param {Api.Setup} setup */
  draw(setup) {
    const locked = this.#names.filter((name) => isLocked(setup, name));
    const isInFile = locked.some((name) => setup.settings[name].source === 'file');
    const fixed = this.#names.filter((name) => setup.read_only_settings?.includes(name));
    const words = isInFile ? texts.setup.inFile : texts.setup.inEnvironment;
    let reason = locked.length === 0 ? '' : words({ names: locked.join(', ') });
    if (fixed.length > 0) reason = texts.setup.ofEachProcess({ name: fixed[0] });
    setText(this.#locked, reason);
    this.#form.hidden = reason !== '' || !mayChange(setup);
  }

  /**
   * Shows the progress and the result of the work.
   * @param {() => Promise<string>} work resolves with the words for its success
   */
  follow(work) {
    return this.#status.follow(work, (words) => words);
  }

  /**
   * Removes these settings, after a question.
   * @param {{title: string, body: string, action?: string}} question
   * @param {readonly (keyof Api.SetupChange)[]} names
   */
  async askToTurnOff(question, names) {
    if (!await confirm({ action: texts.setup.turnOff, danger: true, ...question })) return;
    this.follow(async () => {
      await this.save(Object.fromEntries(names.map((name) => [name, null])));
      return texts.account.saved;
    });
  }

  /**
   * Throws a RequestError that names the cause of a failure.
   * @param {Api.SetupTest} test
   * @param {(found: Api.Diagnosis) => void} [onResult]
   */
  async test(test, onResult) {
    this.#status.show(texts.setup.testing, 'waiting');
    const found = await testSettings({ ...test, language });
    onResult?.(found);
    if (found.cause !== null) throw new RequestError(causeWords(test.part, found), 200);
  }

  /** @param {Api.SetupChange} settings */
  save(settings) {
    return this.#watch.save(settings, () => this.#status.show(texts.setup.restarting, 'waiting'));
  }
}

/**
 * @param {Api.Setup} setup
 * @param {keyof Api.SetupChange} name
 */
export function isLocked({ settings }, name) {
  return ['environment', 'file'].includes(settings[name].source);
}

/** @param {Api.Setup} setup */
export function mayChange(setup) {
  return setup.read_only === null && setup.refusal === null;
}

/** @param {...Node} buttons */
export function actions(...buttons) {
  return element('div', { className: 'row setup-actions' }, ...buttons);
}

/** @param {string} textContent a command for the server's terminal */
export function command(textContent) {
  return element('code', { className: 'setup-command', textContent });
}

/**
 * @param {import('../../../../parts/field.js').Field} field
 * @returns {boolean} false after saying that it is empty
 */
export function isFilled(field) {
  return field.showProblem(field.value.trim() === '' ? texts.setup.required : null);
}
