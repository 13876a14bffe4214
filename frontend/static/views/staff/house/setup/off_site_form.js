// Sets up the off-site copy in three stages: the storage, the recovery sheet, and a check that the
// operator has the sheet. The test comes last, because it creates the repository, and no
// repository must exist whose password is not on paper.

import { button, submitButton } from '../../../../parts/button.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { clearPapers, printPapers } from '../../../common/bill/papers.js';
import { isEndOfPassword, newPassword, recoverySheet, SHEET_SETTINGS } from './recovery_sheet.js';
import { actions, SetupForm } from './setup_form.js';
import { StorageFields } from './storage_fields.js';

export class OffSiteForm {
  #watch;
  #model;
  #fields = new StorageFields();
  /** It stays the same after a failed test, which may have created the repository. */
  #newPassword = newPassword();
  /** @type {import('./recovery_sheet.js').SheetValues | null} */
  #values = null;
  #sheet = element('div');
  #typedBack = new Field(texts.offSite.typeBack,
    textInput('typed_back', { autocapitalize: 'off', spellcheck: false }),
    texts.offSite.typeBackHint);
  #turnOff = button(texts.setup.turnOff, () => this.#askToTurnOff());
  #stages;
  // Only the current stage is in the form, so that Enter presses that stage's button.
  #stage = element('div', { className: 'setup-stage' });
  #form;

  /**
   * @param {import('../../../../connection/setup.js').SetupWatch} watch
   * @param {Model} model
   */
  constructor(watch, model) {
    this.#watch = watch;
    this.#model = model;
    const heading = (/** @type {string} */ words) => element('h4', { tabIndex: -1 }, words);
    const back = () => button(texts.offSite.back, () => this.#goTo('storage'));
    this.#stages = {
      storage: [heading(texts.offSite.storage), ...this.#fields.nodes,
        actions(submitButton(texts.offSite.makeSheet), this.#turnOff)],
      sheet: [heading(texts.offSite.printTitle), element('p', {}, texts.offSite.printHint),
        actions(button(texts.operators.print, () => this.#print(), 'button button-primary'),
          button(texts.offSite.haveSheet, () => this.#goTo('check')), back()), this.#sheet],
      check: [heading(texts.offSite.checkTitle), this.#typedBack.root,
        actions(submitButton(texts.setup.testAndSave), back())],
    };
    this.#stage.append(...this.#stages.storage);
    this.#form = new SetupForm(watch, [...SHEET_SETTINGS], [this.#stage],
      () => (this.#typedBack.root.isConnected ? this.#save() : this.#makeSheet()));
    this.root = this.#form.root;
  }

  /** @param {Api.Setup} setup */
  draw(setup) {
    this.#form.draw(setup);
    this.#fields.draw(setup);
    this.#turnOff.hidden = !setup.settings.BACKUP_REPOSITORY.is_set;
  }

  /** The next user of this browser must not find the secrets. */
  reset() {
    this.#values = null;
    this.#newPassword = newPassword();
    this.#fields.forgetSecrets();
    this.#typedBack.control.value = '';
    this.#sheet.replaceChildren();
    this.#stage.replaceChildren(...this.#stages.storage);
    clearPapers();
  }

  /** @param {'storage' | 'sheet' | 'check'} stage */
  #goTo(stage) {
    if (this.#form.isBusy) return;
    this.#stage.replaceChildren(...this.#stages[stage]);
    (stage === 'check' ? this.#typedBack.control : this.#stages[stage][0]).focus();
  }

  #makeSheet() {
    const { setup } = this.#watch;
    const values = this.#fields.read();
    if (setup === null || values === null) return;
    this.#values = { ...values, BACKUP_PASSWORD: values.BACKUP_PASSWORD || this.#newPassword };
    clearPapers();
    this.#sheet.replaceChildren(recoverySheet(this.#values, setup, this.#model));
    this.#typedBack.control.value = '';
    this.#typedBack.clear();
    this.#goTo('sheet');
  }

  #print() {
    printPapers([/** @type {HTMLElement} */ (this.#sheet.cloneNode(true))]);
  }

  #save() {
    const values = this.#values;
    if (values === null) return;
    const isRight = isEndOfPassword(this.#typedBack.value, values.BACKUP_PASSWORD);
    if (!this.#typedBack.showProblem(isRight ? null : texts.offSite.typedWrong)) return;
    const settings = { ...values, BACKUP_REGION: values.BACKUP_REGION || null };
    this.#form.follow(async () => {
      await this.#form.test({ part: 'off_site', settings });
      await this.#form.save(settings);
      this.reset();
      this.#stages.storage[0].focus();
      return texts.offSite.saved;
    });
  }

  #askToTurnOff() {
    this.#form.askToTurnOff({ title: texts.offSite.title, body: texts.offSite.offWarning },
      SHEET_SETTINGS);
  }
}
