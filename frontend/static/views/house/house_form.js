// The form in which operators describe the auction house.

import { Loader } from '../../connection/loader.js';
import { readHouse } from '../../connection/reads.js';
import { write } from '../../connection/writes.js';
import { HOUSE_NAME_BYTES, HOUSE_TEXT_BYTES, PRIVACY_NOTICE_BYTES } from '../../limits.js';
import { submitButton } from '../../parts/button.js';
import { checkLength, textInput } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { onSubmit } from '../../parts/form.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { readableAccent, USUAL_ACCENT } from '../../state/house.js';
import { texts } from '../../texts/staff_texts.js';
import { PictureField } from '../selling/picture_field.js';
import { HouseBilling } from './house_billing.js';
import { HouseChoices } from './house_choices.js';
import { FormGroups } from '../frame/form_groups.js';
import { UnsavedChanges } from '../frame/unsaved_changes.js';

export class HouseForm {
  #house;
  #name = new Field(texts.room.name, textInput('name'));
  #currency = new Field(texts.selling.currency, textInput('currency', { maxLength: 3 }),
    texts.selling.currencyHint);
  #accent = new Field(texts.room.accent, element('input', { type: 'color', name: 'accent' }),
    texts.room.accentHint);
  #logo = new PictureField(texts.room.logo, 'logo');
  #texts = [
    textField('opening_hours', texts.room.openingHours, 2),
    textField('payment', texts.room.payment, 3),
    textField('terms', texts.room.terms, 8),
  ];
  #notices = [
    textField('contact', texts.room.contact, 2, texts.room.contactHint),
    textField('legal_notice', texts.room.legalNotice, 3, texts.room.legalNoticeHint),
    textField('privacy_notice', texts.room.privacyNotice, 3, texts.room.privacyNoticeHint),
  ];
  #billing = new HouseBilling();
  #choices = new HouseChoices();
  #groups;
  #form;
  #status;
  #unsaved;
  #saved = {};  // the values of the fields, as far as the server has them
  #loader = new Loader(readHouse, { readsOnce: true, onData: (house) => this.#fill(house) });

  constructor({ identity, house }) {
    this.#house = house;
    const [hours, payment, terms] = this.#texts.map(({ root }) => root);
    const [contact, ...notices] = this.#notices.map(({ root }) => root);
    this.#groups = new FormGroups([
      [texts.room.groupContact, [this.#billing.address, contact, hours]],
      [texts.room.groupPayment, [payment, ...this.#billing.paymentRows]],
      [texts.room.groupTax, this.#billing.taxRows],
      [texts.room.groupTerms, [terms, ...notices]],
      [texts.room.groupNames, this.#choices.others],
    ]);
    const form = element('form', { className: 'house-form', noValidate: true }, this.#name.root,
      element('div', { className: 'field-row' }, this.#currency.root, this.#choices.zone),
      element('div', { className: 'field-row' }, this.#logo.root, this.#accent.root),
      this.#groups.root,
      element('div', { className: 'form-end' }, submitButton(texts.selling.save), statusLine()));
    this.#form = form;
    this.#status = new FormStatus(form);
    this.#accent.control.addEventListener('input', () => this.#explainAccent());
    onSubmit(form, () => {
      if (this.#check()) this.#save();
    });
    this.#unsaved = new UnsavedChanges(form, () => this.open());
    this.root = element('div', { className: 'view sheet' }, this.#unsaved.root, form);
  }

  // The form waits for the server's current profile.
  open() {
    if (this.#unsaved.resume()) return;
    this.#form.hidden = true;
    this.#loader.start();
  }

  #fill(house) {
    this.#house.update(house);
    this.#form.hidden = false;
    const { profile } = this.#house;
    this.#name.control.value = profile.name;
    this.#currency.control.value = profile.currency ?? '';
    this.#accent.control.value = profile.accent ?? USUAL_ACCENT;
    this.#explainAccent();
    this.#logo.hash = profile.logo;
    for (const { control } of [...this.#texts, ...this.#notices]) {
      control.value = profile[control.name];
    }
    this.#billing.show(profile);
    this.#choices.show(profile);
    this.#saved = this.#profile;
    this.#choices.propose(profile);
    this.#groups.draw();
    this.#status.show('');
  }

  #explainAccent() {
    const { value } = this.#accent;
    this.#accent.setHint(readableAccent(value) === value ? texts.room.accentHint
      : texts.room.accentDarkened);
  }

  #check() {
    return [
      checkLength(this.#name, HOUSE_NAME_BYTES),
      this.#logo.check(),
      this.#billing.check(),
      this.#currency.showProblem(/^([A-Za-z]{3})?$/.test(this.#currency.value.trim())
        ? null : texts.selling.currencyWanted),
      ...[...this.#texts, ...this.#notices].map((field) => checkLength(field,
        field.control.name === 'privacy_notice' ? PRIVACY_NOTICE_BYTES : HOUSE_TEXT_BYTES)),
    ].every((isRight) => isRight);
  }

  #save() {
    let changes;
    this.#status.follow(async (onRetry) => {
      await this.#logo.ready();
      changes = Object.fromEntries(Object.entries(this.#profile)
        .filter(([name, value]) => value !== this.#saved[name]));
      return write('PUT', 'api/house', changes, onRetry);
    }, ({ answer }) => {
      Object.assign(this.#saved, changes);
      this.#house.update(answer);
      this.#unsaved.forget();
      return texts.account.saved;
    });
  }

  get #profile() {
    const accent = this.#accent.value;
    return {
      name: this.#name.value.trim(),
      currency: this.#currency.value.trim().toUpperCase() || null,
      accent: accent === USUAL_ACCENT ? null : accent,
      logo: this.#logo.hash,
      ...Object.fromEntries(this.#texts.map(({ control }) => [control.name, control.value.trim()])),
      ...Object.fromEntries(this.#notices.map(({ control }) => (
        [control.name, control.value.trim() || null]))),
      ...this.#billing.values,
      ...this.#choices.values,
    };
  }
}

function textField(name, label, rows, hint = '') {
  return new Field(label, element('textarea', { name, rows }), hint);
}
