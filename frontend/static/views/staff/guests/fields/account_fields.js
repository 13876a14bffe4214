// The fields of an account that only the staff sets.

import { AmountField } from '../../../../parts/amount_field.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { ROLE_WORDS } from '../../../../parts/role_words.js';
import { texts } from '../../../../texts/texts.js';

const HINTS = {
  bidder: texts.operators.bidderHint,
  seller: texts.operators.sellerHint,
  clerk: texts.operators.clerkHint,
  auditor: texts.operators.auditorHint,
  operator: texts.operators.operatorHint,
};

export class RoleField extends Field {
  constructor(role, roles = Object.keys(ROLE_WORDS)) {
    super(texts.account.role, element('select', { name: 'role' }, ...roles.map(
      (value) => element('option', { value, textContent: ROLE_WORDS[value] }))), HINTS[role]);
    this.control.value = role;
    this.control.addEventListener('input', () => this.setHint(HINTS[this.value]));
  }
}

// The total that an account may spend.
export class LimitField extends AmountField {
  // text: the first value.
  constructor(text) {
    super(texts.account.limit, { name: 'limit', value: text }, texts.operators.limitHint);
  }

  // Returns the amount, null for any amount, or undefined after showing the problem.
  read() {
    this.clear();
    // With a limit of zero no bid is valid, but the limit is.
    return this.value.trim() === '' ? null : super.read({ zero: true });
  }
}
