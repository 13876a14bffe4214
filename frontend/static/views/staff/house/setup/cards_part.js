// The keys for card payments through Stripe.

import { button, submitButton } from '../../../../parts/button.js';
import { textInput } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/staff_texts.js';
import { actions, isLocked, mayChange, SetupForm } from './setup_form.js';

/** @type {Partial<HTMLInputElement>} */
const SECRET = { type: 'password', autocomplete: 'new-password' };

export class CardsPart {
  #watch;
  #state = element('p', { className: 'setup-state' });
  #fromHome = element('p', { className: 'note', textContent: texts.setup.cardsInWifi });
  #key = new Field(texts.setup.stripeKey, textInput('key', SECRET), texts.setup.stripeKeyHint);
  #signing = new Field(texts.setup.signingSecret, textInput('signing', SECRET));
  #turnOff = button(texts.setup.turnOff, () => this.#askToTurnOff());
  #form;
  #testForm;

  /** @param {import('../../../../connection/setup.js').SetupWatch} watch */
  constructor(watch) {
    this.#watch = watch;
    this.#form = new SetupForm(watch, ['STRIPE_SECRET_KEY'], [
      this.#key.root, this.#signing.root,
      actions(submitButton(texts.setup.testAndSave), this.#turnOff),
    ], () => this.#save());
    this.#testForm = new SetupForm(watch, [], [
      actions(submitButton(texts.setup.testKey, 'button')),
    ], () => this.#testForm.follow(async () => {
      await this.#testForm.test({ part: 'cards' });
      return texts.paying.testPassed;
    }));
    this.root = element('div', {}, this.#state, this.#fromHome, this.#form.root,
      this.#testForm.root);
  }

  /** @param {Api.Setup} setup */
  draw(setup) {
    const { cards, address } = setup;
    const mode = cards?.test_mode ? texts.setup.cardsTestMode : texts.setup.cardsLive;
    setText(this.#state, cards === null ? texts.setup.noCards : mode);
    this.#fromHome.hidden = address.kind !== 'wifi';
    this.#form.draw(setup);
    // Stripe's webhooks need an address on the Internet.
    this.#signing.root.hidden = address.kind !== 'internet'
      || isLocked(setup, 'STRIPE_WEBHOOK_SECRET');
    this.#signing.setHint(texts.setup.signingHint({ url: `${address.url}/api/stripe/webhook` }));
    this.#turnOff.hidden = cards === null;
    this.#testForm.root.hidden = cards === null || !mayChange(setup);
  }

  #save() {
    const key = this.#key.value.trim();
    const signing = this.#signing.value.trim();
    const keepsKey = key === '' && signing !== '' && Boolean(this.#watch.setup?.cards);
    const problem = key.startsWith('pk_') ? texts.setup.publishableKey : texts.setup.keyWanted;
    const isRight = [
      this.#key.showProblem(keepsKey || /^[sr]k_\S+$/.test(key) ? null : problem),
      this.#signing.showProblem(/^(whsec_\S+)?$/.test(signing) ? null : texts.setup.signingWanted),
    ].every(Boolean);
    if (!isRight) return;
    /** @type {Api.SetupChange} */
    const settings = keepsKey ? {} : { STRIPE_SECRET_KEY: key };
    if (signing !== '') settings.STRIPE_WEBHOOK_SECRET = signing;
    this.#form.follow(async () => {
      await this.#form.test({ part: 'cards', settings });
      await this.#form.save(settings);
      this.#key.control.value = '';
      this.#signing.control.value = '';
      return this.#watch.setup?.cards?.test_mode ? texts.setup.testKeySaved : texts.setup.keySaved;
    });
  }

  #askToTurnOff() {
    const hasSigning = this.#watch.setup?.settings.STRIPE_WEBHOOK_SECRET.source === 'page';
    this.#form.askToTurnOff({ title: texts.setup.cards, body: texts.setup.cardsOffWarning },
      hasSigning ? ['STRIPE_SECRET_KEY', 'STRIPE_WEBHOOK_SECRET'] : ['STRIPE_SECRET_KEY']);
  }
}
