// A form field for an amount. If its text has two meanings, it offers both as buttons.

import { formatForField, readAmount } from '../format/amounts.js';
import { formatMoney } from '../format/locale.js';
import { button } from './button.js';
import { element } from './element.js';
import { Field } from './field.js';

export class AmountField extends Field {
  #choices = element('div', { hidden: true });

  // properties: of the input.
  constructor(label, properties, hint = '') {
    super(label, element('input', {
      inputMode: 'decimal', autocomplete: 'off', ...properties,
    }), hint);
    this.root.append(this.#choices);
  }

  // Returns the amount, or undefined after showing the problem. options: see readAmount().
  read(options = {}) {
    const { amount, problem = null, choices = [] } = readAmount(this.value, options);
    this.showProblem(problem);
    this.#choices.hidden = choices.length === 0;
    this.#choices.replaceChildren(...choiceButtons(choices, options.currency, (chosen) => {
      this.control.value = formatForField(chosen, options.currency);
      this.control.dispatchEvent(new InputEvent('input', { bubbles: true }));
      this.control.focus();
    }));
    return amount;
  }

  // Returns the amount without showing a problem, and 0 for other text.
  peek(options) {
    return readAmount(this.value, options).amount ?? 0;
  }

  clear() {
    super.clear();
    this.#choices.hidden = true;
  }
}

// A button for each amount.
export function choiceButtons(amounts, currency, onChoice) {
  return amounts.flatMap((amount) => (
    [button(formatMoney(amount, currency), () => onChoice(amount)), ' ']));
}
