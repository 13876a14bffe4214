// The day on which a payment arrived, for the methods that the desk may record days later.

import { textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { texts } from '../../texts/staff_texts.js';

/** @extends {Field<HTMLInputElement>} */
export class ReceivedField extends Field {
  constructor() {
    super(texts.checkout.receivedOn, textInput('received_on', { type: 'date' }),
      texts.checkout.receivedHint);
  }

  /** @param {string} method '' hides the field */
  offerFor(method) {
    this.root.hidden = !['cheque', 'transfer', 'other'].includes(method);
  }

  reset() {
    this.control.value = '';
    this.clear();
  }

  /**
   * Returns null after showing a problem.
   * @returns {Pick<Api.NewPayment, 'received_on'> | null}
   */
  read() {
    if (this.root.hidden) return {};
    const problem = this.control.validity.badInput ? texts.checkout.receivedWanted : null;
    return this.showProblem(problem) ? { received_on: this.value || undefined } : null;
  }
}
