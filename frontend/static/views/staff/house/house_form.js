// The form in which operators describe the auction house.

import { Loader } from '../../../connection/loader.js';
import { readHouse } from '../../../connection/reads.js';
import { write } from '../../../connection/writes.js';
import { HOUSE_NAME_BYTES, HOUSE_TEXT_BYTES, PRIVACY_NOTICE_BYTES } from '../../../limits.js';
import { submitButton } from '../../../parts/button.js';
import { checkLength, textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { onSubmit } from '../../../parts/form.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { readableAccent, USUAL_ACCENT } from '../../../state/house.js';
import { texts } from '../../../texts/staff_texts.js';
import { PictureField } from '../lots/pictures/picture_field.js';
import { HouseBilling } from './house_billing.js';
import { HouseChoices } from './house_choices.js';
import { FormEdits } from '../frame/forms/form_edits.js';
import { FormGroups } from '../frame/forms/form_groups.js';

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
  #edits;
  #loader = new Loader(readHouse, { readsOnce: true, onData: (house) => this.#show(house) });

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
    onSubmit(form, () => this.#save());
    this.#edits = new FormEdits([form], {
      identity, fill: (stored) => this.#fill(stored), reread: readHouse,
      onShown: () => this.#groups.draw(),
    });
    form.prepend(this.#edits.note);
    this.root = element('div', { className: 'view sheet' }, form);
  }

  // The form waits for the server's current profile.
  open() {
    this.#form.hidden = true;
    this.#loader.start();
  }

  #show(house) {
    this.#form.hidden = false;
    this.#status.show('');
    this.#edits.show(house, 'house');
    if (!this.#edits.touches({ root: this.#choices.zone })) {
      this.#choices.propose(this.#house.profile);
    }
  }

  #fill(house) {
    this.#house.update(house);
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
    const read = () => (this.#check() ? this.#edits.changedOf(this.#profile) : null);
    this.#status.follow((onRetry) => (
      this.#edits.save(read, (changes) => write('PUT', 'api/house', changes, onRetry))
    ), (written) => {
      if (written === null) return '';
      this.#edits.update(written.answer);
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
