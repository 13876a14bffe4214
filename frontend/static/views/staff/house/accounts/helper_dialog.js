// Creates the account of a member of the staff, and shows the code that signs her in.

import { createAccount } from '../../../../connection/guests.js';
import { write } from '../../../../connection/writes.js';
import { BIDDER_BYTES } from '../../../../limits.js';
import { opened } from '../../../../parts/confirmation.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { qrCode } from '../../../../parts/qr_code.js';
import { nameProblem } from '../../../../state/identity.js';
import { texts } from '../../../../texts/staff_texts.js';
import { RoleField } from '../../guests/fields/account_fields.js';
import { isOfThisComputer } from '../../print/print_panel.js';

/** @typedef {Api.Cards['accounts'][number]} NewAccount */

/** Resolves when the last dialog is closed. */
export async function addHelper() {
  const name = new Field(texts.operators.name, textInput('name', { maxLength: BIDDER_BYTES }));
  const role = new RoleField('clerk', ['clerk', 'auditor', 'operator']);
  /** @type {NewAccount | undefined} after a refusal, the next attempt continues with it */
  let account;
  const helper = await askAndSend({
    title: texts.helpers.add, action: texts.helpers.add, content: [name.root, role.root],
    read: () => (name.showProblem(nameProblem(name.value))
      ? { name: name.value.trim(), role: role.value } : null),
    send: async (fields, onRetry) => {
      // A helper does not bid, so her limit is 0.
      account ??= await createAccount({ role: fields.role, limit: 0 }, onRetry);
      await write('PATCH', `api/accounts/${account.number}`, fields, onRetry);
      return { ...account, name: fields.name };
    },
  });
  if (helper !== null) await showCode(helper);
}

/** @param {Pick<NewAccount, 'link' | 'qr'> & {name: string}} helper */
function showCode({ name, link, qr }) {
  const title = texts.helpers.codeOf({ name });
  return opened(element('dialog', { className: 'dialog', ariaLabel: title },
    element('form', { method: 'dialog' }, element('h2', { className: 'data' }, title),
      element('p', {}, isOfThisComputer(link) ? texts.operators.onlyHere : texts.helpers.letScan),
      element('div', { className: 'new-link' },
        qrCode(qr, title), element('p', { className: 'data' }, link)),
      element('div', { className: 'dialog-actions' },
        element('button', { className: 'button' }, texts.operators.closeDialog)))));
}
