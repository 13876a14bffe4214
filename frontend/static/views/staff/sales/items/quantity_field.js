// A field for the number of units that the desk orders for a guest.

import { formatWhole } from '../../../../format/locale.js';
import { ITEM_UNITS } from '../../../../limits.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { texts } from '../../../../texts/texts.js';
import { costOf } from '../../../common/item_progress.js';

/** @extends {Field<HTMLInputElement>} */
export class QuantityField extends Field {
  constructor(label = texts.items.quantity, value = '1') {
    super(label, element('input', {
      name: 'quantity', inputMode: 'numeric', autocomplete: 'off', value,
    }));
  }

  /** Returns 0 for text that is no whole number. */
  peek() { return /^\d{1,9}$/.test(this.value.trim()) ? Number(this.value) : 0; }

  /**
   * Returns null after showing a problem.
   * @param {Api.Item} item
   */
  read(item) {
    const most = Math.min(item.left ?? ITEM_UNITS, item.max_per_buyer ?? ITEM_UNITS);
    const quantity = this.peek();
    const problem = most === 0 ? texts.items.soldOut
      : texts.items.quantityWanted({ most: formatWhole(most) });
    return this.showProblem(quantity >= 1 && quantity <= most ? null : problem)
      ? { quantity, amount: costOf(item, quantity) } : null;
  }
}
