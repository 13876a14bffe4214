// The dialog that merges a guest's account into another one of the same person.

import { write } from '../../../../connection/writes.js';
import { BIDDER_BYTES, GUESTS_SUGGESTED } from '../../../../limits.js';
import { confirm } from '../../../../parts/confirmation.js';
import { textInput } from '../../../../parts/controls.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { findPeople, labelOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';

/**
 * @param {Account} account
 * @param {Model['identity']} identity
 */
export function mayMerge({ role, state }, identity) {
  return state === 'active' && (role === 'bidder' || (role === 'seller' && identity.isOperator));
}

/** @param {Account} account */
function withAddress(account) {
  return account.email ? `${labelOf(account)}, ${account.email}` : labelOf(account);
}

/**
 * Resolves with null if the user cancels.
 * @param {Account} account
 * @param {Account[]} accounts all
 * @param {Model['identity']} identity
 */
export function askToMerge(account, accounts, identity) {
  const field = new Field(texts.operators.mergeInto, textInput('into', { maxLength: BIDDER_BYTES }),
    texts.desk.bidderHint);
  const find = () => findPeople(accounts, field.value)
    .filter(({ number, state }) => number !== account.number && state !== 'deleted');
  field.control.addEventListener('input', () => field.setHint(
    find().slice(0, GUESTS_SUGGESTED).map(withAddress).join('; ') || texts.desk.bidderHint));
  return askAndSend({
    title: texts.operators.mergeTitle({ name: labelOf(account) }), action: texts.operators.merge,
    content: [texts.operators.mergeHint, field.root],
    read: () => {
      const found = find();
      let problem = found.length === 0 ? texts.desk.noGuest : texts.desk.severalGuests;
      if (found.length === 1) problem = texts.errors.notMergeable;
      const isRight = found.length === 1 && mayMerge(found[0], identity);
      return field.showProblem(isRight ? null : problem) ? found[0] : null;
    },
    send: async (holder, onRetry) => {
      const body = texts.operators.mergeWarning({
        merged: withAddress(account), holder: withAddress(holder),
      });
      const isSure = await confirm({
        title: texts.operators.mergeQuestion, action: texts.operators.merge, danger: true, body,
      });
      if (!isSure) return null;
      const path = `api/accounts/${account.number}/merge`;
      return write('POST', path, { into: holder.number }, onRetry);
    },
  });
}
