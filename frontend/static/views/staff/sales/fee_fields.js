// The fees in the form of a sale.

import { formatForField } from '../../../format/amounts.js';
import { AmountField } from '../../../parts/amount_field.js';
import { element } from '../../../parts/element.js';
import { PercentField, TiersField } from '../../../parts/percent_field.js';
import { texts } from '../../../texts/staff_texts.js';

/** @typedef {import('../../../state/fees.js').Fees} Fees */

export class FeeFields {
  #premium = new TiersField(texts.fees.premium, 'premium').sentAs('fees.premium');
  #premiumTax = new PercentField(texts.fees.premiumTax, 'premium_tax_percent')
    .sentAs('fees.premium_tax_percent');
  #hammerTax = new PercentField(texts.fees.hammerTax, 'hammer_tax_percent')
    .sentAs('fees.hammer_tax_percent');
  #commission = new TiersField(texts.fees.commission, 'commission').sentAs('fees.commission');
  #lotFee = new AmountField(texts.fees.lotFee, { name: 'lot_fee' }).sentAs('fees.lot_fee');
  #commissionTax = new PercentField(texts.fees.commissionTax, 'commission_tax_percent')
    .sentAs('fees.commission_tax_percent');

  root = element('div', { className: 'fee-fields' },
    element('p', { className: 'note', textContent: texts.fees.hint }), this.#premium.root,
    element('div', { className: 'field-row' }, this.#premiumTax.root, this.#hammerTax.root),
    this.#commission.root,
    element('div', { className: 'field-row' }, this.#lotFee.root, this.#commissionTax.root));

  /** @param {import('../frame/sale_field.js').Sale | null} sale */
  show(sale) {
    const fees = sale?.fees ?? {};
    const currency = sale?.currency ?? null;
    this.#premium.show(fees.premium ?? [], currency);
    this.#premiumTax.show(fees.premium_tax_percent);
    this.#hammerTax.show(fees.hammer_tax_percent);
    this.#commission.show(fees.commission ?? [], currency);
    this.#lotFee.control.value = fees.lot_fee ? formatForField(fees.lot_fee, currency) : '';
    this.#lotFee.clear();
    this.#commissionTax.show(fees.commission_tax_percent);
  }

  /**
   * Returns undefined after showing the problems.
   * @param {string | null} currency
   * @returns {Fees | undefined}
   */
  read(currency) {
    const hasLotFee = this.#lotFee.value.trim() !== '';
    const members = Object.entries({
      premium: this.#premium.read(currency),
      premium_tax_percent: this.#premiumTax.read(),
      hammer_tax_percent: this.#hammerTax.read(),
      commission: this.#commission.read(currency),
      lot_fee: hasLotFee ? this.#lotFee.read({ currency, zero: true }) : null,
      commission_tax_percent: this.#commissionTax.read(),
    });
    if (members.some(([, value]) => value === undefined)) return undefined;
    return Object.fromEntries(members.filter(([, value]) => value !== null));
  }
}
