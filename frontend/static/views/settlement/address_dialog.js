// Asks for the postal address of a buyer or a consignor.

import { write } from '../../connection/writes.js';
import { bytesOf } from '../../format/text.js';
import { ADDRESS_BYTES } from '../../limits.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { texts } from '../../texts/texts.js';

/**
 * @param {Party} party with an account
 * @param {boolean} isOwn
 */
export function askForAddress({ account, address }, isOwn) {
  const field = new Field(texts.invoice.address, element('textarea', {
    name: 'address', rows: 4, value: address ?? '', autocomplete: isOwn ? 'street-address' : 'off',
  }), texts.invoice.addressHint);
  return askAndSend({
    title: texts.invoice.address, action: texts.account.save, content: [field.root],
    read: () => {
      const text = field.value.trim();
      const problem = bytesOf(text).length > ADDRESS_BYTES ? texts.invoice.addressTooLong : null;
      return field.showProblem(problem) ? { address: text } : null;
    },
    send: (fields, onRetry) => write('PUT', `api/accounts/${account}/address`, fields, onRetry),
  });
}
