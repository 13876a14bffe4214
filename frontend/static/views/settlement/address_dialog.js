// Asks for the postal address and the tax number of a buyer or a consignor, and for the name if
// her account has none.

import { write } from '../../connection/writes.js';
import { bytesOf } from '../../format/text.js';
import { ADDRESS_BYTES, INVOICE_TEXT_BYTES } from '../../limits.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { nameProblem } from '../../state/identity.js';
import { texts } from '../../texts/texts.js';

/**
 * The field that keeps an address within the rehearsal on whose bill it is entered.
 * @param {{rehearsal?: boolean, sale_id: string}} paper
 */
export function rehearsalOf({ rehearsal, sale_id: id }) {
  return rehearsal ? { sale_id: id } : {};
}

/**
 * @param {Party} party with an account
 * @param {boolean} isOwn
 */
export function askForAddress(party, isOwn) {
  const { account, name: known, address, tax_number: number } = party;
  const name = new Field(isOwn ? texts.shell.yourName : texts.tickets.guestName,
    element('input', { name: 'name', maxLength: 255, autocomplete: isOwn ? 'name' : 'off' }));
  const needsName = () => !known && field.value.trim() !== '';
  const field = new Field(texts.invoice.address, element('textarea', {
    name: 'address', rows: 4, value: address ?? '', autocomplete: isOwn ? 'street-address' : 'off',
  }), texts.invoice.addressHint);
  const tax = new Field(texts.invoice.taxNumber,
    element('input', { type: 'text', name: 'tax_number', value: number ?? '' }));
  const fits = (/** @type {typeof field | typeof tax} */ one, /** @type {number} */ most) => (
    one.showProblem(bytesOf(one.value.trim()).length > most ? texts.invoice.addressTooLong : null));
  return askAndSend({
    title: texts.invoice.address, action: texts.account.save,
    content: [...known ? [] : [name.root], field.root, tax.root],
    read: () => (name.showProblem(needsName() ? nameProblem(name.value) : null)
      && fits(field, ADDRESS_BYTES) && fits(tax, INVOICE_TEXT_BYTES)
      ? { address: field.value.trim(), tax_number: tax.value.trim() } : null),
    send: async (fields, onRetry) => {
      const path = `api/accounts/${account}`;
      if (needsName()) await write('PATCH', path, { name: name.value.trim() }, onRetry);
      return write('PUT', `${path}/address`, { ...fields, ...rehearsalOf(party) }, onRetry);
    },
  });
}
