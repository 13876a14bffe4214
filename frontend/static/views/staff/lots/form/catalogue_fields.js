// The optional fields of the lot form that only inform bidders: estimate, value and notes.

import { formatForField } from '../../../../format/amounts.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { textProblem } from '../../../../parts/lot_entries.js';
import { NOTES } from '../../../../state/lot_fields.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * The members of a create or an edit. null: the lot has none.
 * @typedef {Pick<Api.AuctionChange, 'estimate_low' | 'estimate_high' | 'value'
 *   | LotFieldName<'note'>>} Catalogue
 */

export class CatalogueFields {
  #low = new AmountField(texts.selling.estimateLow, { name: 'estimate_low' },
    texts.selling.estimateHint);
  #high = new AmountField(texts.selling.estimateHigh, { name: 'estimate_high' });
  #value = new AmountField(texts.items.value, { name: 'value' }, texts.selling.valueHint);
  #notes = NOTES.map((name) => ({
    name, field: new Field(texts.selling[name], textInput(name), texts.selling[`${name}Hint`]),
  }));

  estimate = element('div', { className: 'field-row' }, this.#low.root, this.#high.root);
  value = this.#value.root;
  notes = this.#notes.map(({ field }) => field.root);

  /** @param {boolean} hasValue false for a consignor, since the house sets it */
  set hasValue(hasValue) {
    this.#value.root.hidden = !hasValue;
  }

  /**
   * Returns null after showing the problems.
   * @param {string | null} currency
   * @returns {Catalogue | null}
   */
  read(currency) {
    const low = readOptional(this.#low, currency);
    const high = readOptional(this.#high, currency);
    const value = this.#value.root.hidden ? null : readOptional(this.#value, currency, true);
    /** @type {Catalogue} */
    const notes = {};
    let fits = true;
    for (const { name, field } of this.#notes) {
      const text = field.value.trim();
      notes[name] = text || null;
      if (!field.showProblem(textProblem(name, text))) fits = false;
    }
    if (low === undefined || high === undefined || value === undefined) return null;
    const isReversed = low !== null && high !== null && low > high;
    if (!this.#high.showProblem(isReversed ? texts.selling.estimateReversed : null)) return null;
    return fits ? { estimate_low: low, estimate_high: high, value, ...notes } : null;
  }
}

/**
 * Returns null for an empty field, and undefined after showing a problem.
 * @param {AmountField} field
 * @param {string | null} currency
 * @returns {number | null | undefined}
 */
export function readOptional(field, currency, zero = false) {
  if (field.value.trim() !== '') return field.read({ currency, zero });
  field.clear();
  return null;
}

/**
 * The texts of the fields for an auction of the server.
 * @param {Api.Auction} raw
 * @returns {Record<string, string>}
 */
export function catalogueValues(raw) {
  /** @param {number | undefined} amount */
  const text = (amount) => (amount === undefined ? '' : formatForField(amount, raw.currency));
  return {
    estimate_low: text(raw.estimate_low),
    estimate_high: text(raw.estimate_high),
    value: text(raw.value),
    ...Object.fromEntries(NOTES.map((name) => [name, raw[name] ?? ''])),
  };
}
