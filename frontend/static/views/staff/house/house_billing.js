// The fields of the house form that invoices need: address, taxes, bank account and payment link.

import {
  ADDRESS_BYTES, HOUSE_NAME_BYTES, INVOICE_TEXT_BYTES, RECEIPT_TEXT_BYTES,
} from '../../../limits.js';
import { checkLength, textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { texts } from '../../../texts/staff_texts.js';

const UNKNOWN_PLACEHOLDER = /\{(?!(?:amount|cents|currency|reference)\})[^{}]*\}?/g;
const BIC = /^[A-Z\d]{4}[A-Z]{2}[A-Z\d]{2}([A-Z\d]{3})?$/;

export class HouseBilling {
  #fields = {
    address: new Field(texts.invoice.address, element('textarea', { name: 'address', rows: 3 }),
      texts.fees.addressHint),
    tax_number: new Field(texts.invoice.taxNumber, textInput('tax_number')),
    iban: new Field(texts.invoice.iban, textInput('iban', { maxLength: 50 }), texts.fees.ibanHint),
    bic: new Field(texts.invoice.bic, textInput('bic', { maxLength: 20 }), texts.fees.bicHint),
    account_holder: new Field(texts.invoice.holder, textInput('account_holder'),
      texts.fees.holderHint),
    tax_exemption: new Field(texts.fees.untaxed, textInput('tax_exemption'),
      texts.fees.untaxedHint),
    payment_link: new Field(texts.fees.link, textInput('payment_link', {
      inputMode: 'url', maxLength: ADDRESS_BYTES,
    }), texts.fees.linkHint({
      amount: '{amount}', cents: '{cents}', currency: '{currency}', reference: '{reference}',
    })),
    gift_receipt_text: new Field(texts.fees.receiptText,
      element('textarea', { name: 'gift_receipt_text', rows: 3 }), texts.fees.receiptHint),
  };

  address = this.#fields.address.root;
  paymentRows = [
    element('div', { className: 'field-row' }, this.#fields.iban.root, this.#fields.bic.root),
    this.#fields.account_holder.root, this.#fields.payment_link.root,
  ];
  taxRows = [
    element('div', { className: 'field-row' },
      this.#fields.tax_number.root, this.#fields.tax_exemption.root),
    this.#fields.gift_receipt_text.root,
  ];

  /** @param {Record<string, string | null>} profile */
  show(profile) {
    for (const [name, field] of Object.entries(this.#fields)) {
      field.control.value = profile[name] ?? '';
      field.clear();
    }
  }

  /**
   * Null for an empty field.
   * @returns {Record<string, string | null>}
   */
  get values() {
    return Object.fromEntries(Object.entries(this.#fields).map(([name, { value }]) => {
      const isCode = ['iban', 'bic'].includes(name);
      return [name, (isCode ? value.replace(/\s/g, '').toUpperCase() : value.trim()) || null];
    }));
  }

  /** Returns false after showing the problems. */
  check() {
    const { iban, bic, payment_link: link } = this.values;
    const fields = this.#fields;
    return [
      checkLength(fields.address, ADDRESS_BYTES),
      checkLength(fields.tax_number, HOUSE_NAME_BYTES),
      fields.iban.showProblem(!iban || isIban(iban) ? null : texts.fees.ibanWanted),
      fields.bic.showProblem(!bic || BIC.test(bic) ? null : texts.fees.bicWanted),
      checkLength(fields.account_holder, INVOICE_TEXT_BYTES),
      checkLength(fields.tax_exemption, INVOICE_TEXT_BYTES),
      fields.payment_link.showProblem(link ? problemOfLink(link) : null),
      checkLength(fields.gift_receipt_text, RECEIPT_TEXT_BYTES),
    ].every(Boolean);
  }
}

/** @param {string} link */
function problemOfLink(link) {
  if (!/^https:\/\/[!-~]+$/.test(link)) return texts.fees.linkWanted;
  const unknown = link.match(UNKNOWN_PLACEHOLDER);
  return unknown === null ? null : texts.fees.unknownPlaceholders({ names: unknown.join(', ') });
}

/**
 * The check digits of ISO 13616.
 * @param {string} text
 */
function isIban(text) {
  if (!/^[A-Z]{2}\d{2}[A-Z\d]{11,30}$/.test(text)) return false;
  const digits = [...text.slice(4), ...text.slice(0, 4)].map((sign) => parseInt(sign, 36));
  return BigInt(digits.join('')) % 97n === 1n;
}
