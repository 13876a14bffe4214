// The optional fields of the lot form that only inform bidders: the estimate and the donor.

import { formatForField } from '../../format/amounts.js';
import { bytesOf } from '../../format/text.js';
import { DONOR_BYTES } from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { texts } from '../../texts/staff_texts.js';

/**
 * The members of a create or an edit. null: the lot has none.
 * @typedef {object} Catalogue
 * @property {number | null} estimate_low
 * @property {number | null} estimate_high
 * @property {string | null} donor
 */

export class CatalogueFields {
  #low = new AmountField(texts.selling.estimateLow, { name: 'estimate_low' },
    texts.selling.estimateHint);
  #high = new AmountField(texts.selling.estimateHigh, { name: 'estimate_high' });
  #donor = new Field(texts.selling.donor, element('input', { name: 'donor', autocomplete: 'off' }),
    texts.selling.donorHint);

  nodes = [
    element('div', { className: 'field-row' }, this.#low.root, this.#high.root), this.#donor.root,
  ];

  /**
   * Returns null after showing the problems.
   * @param {string | null} currency
   * @returns {Catalogue | null}
   */
  read(currency) {
    const low = readOptional(this.#low, currency);
    const high = readOptional(this.#high, currency);
    const donor = this.#donor.value.trim();
    const fits = this.#donor.showProblem(
      bytesOf(donor).length <= DONOR_BYTES ? null : texts.selling.tooLong);
    if (low === undefined || high === undefined) return null;
    const isReversed = low !== null && high !== null && low > high;
    if (!this.#high.showProblem(isReversed ? texts.selling.estimateReversed : null)) return null;
    return fits ? { estimate_low: low, estimate_high: high, donor: donor || null } : null;
  }
}

/**
 * Returns null for an empty field, and undefined after showing a problem.
 * @param {AmountField} field
 * @param {string | null} currency
 * @returns {number | null | undefined}
 */
function readOptional(field, currency) {
  if (field.value.trim() !== '') return field.read({ currency });
  field.clear();
  return null;
}

/**
 * The texts of the fields for an auction of the server.
 * @param {{ estimate_low?: number, estimate_high?: number, donor?: string, currency?: string }} raw
 * @returns {Record<string, string>}
 */
export function catalogueValues(raw) {
  const format = /** @type {(amount: number, currency?: string) => string} */ (formatForField);
  /** @param {number | undefined} amount */
  const text = (amount) => (amount === undefined ? '' : format(amount, raw.currency));
  return {
    estimate_low: text(raw.estimate_low),
    estimate_high: text(raw.estimate_high),
    donor: raw.donor ?? '',
  };
}
