// Asks for the postal address and the tax number of a buyer or a consignor, and for the name if
// her account has none.

import { write } from '../../../connection/writes.js';
import { bytesOf } from '../../../format/text.js';
import { ADDRESS_BYTES, INVOICE_TEXT_BYTES } from '../../../limits.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/texts.js';

/**
 * The field that keeps an address within the rehearsal on whose bill it is entered.
 * @param {{rehearsal?: boolean, sale_id: string}} paper
 */
function rehearsalOf({ rehearsal, sale_id: id }) {
  return rehearsal ? { sale_id: id } : {};
}

/**
 * It sends only what the user has changed, since the buyer and the desk can both edit the address.
 * @param {Party & Pick<Api.Invoice, 'delivery' | 'merged_into'>} party with an account
 * @param {boolean} isOwn
 * @param {(onRetry: OnRetry) => Promise<unknown>} [deliver] chooses delivery to this address
 */
export function askForAddress(party, isOwn, deliver) {
  const { delivery } = party;
  const known = delivery?.name ?? party.name;
  const before = {
    address: delivery?.address ?? party.address ?? '', tax_number: party.tax_number ?? '',
  };
  const hasParcel = deliver !== undefined
    || ['needs_postage', 'to_send'].includes(delivery?.state ?? '');
  const name = new Field(isOwn ? texts.shell.yourName : texts.tickets.guestName,
    element('input', { name: 'name', maxLength: 255, autocomplete: isOwn ? 'name' : 'off' }));
  const field = new Field(texts.invoice.address, element('textarea', {
    name: 'address', rows: 4, value: before.address,
    autocomplete: isOwn ? 'street-address' : 'off',
  }), hasParcel ? texts.delivery.addsPostage : texts.invoice.addressHint);
  const tax = new Field(texts.invoice.taxNumber,
    element('input', { type: 'text', name: 'tax_number', value: before.tax_number }));
  const isEmpty = () => field.value.trim() === '';
  const needsName = () => !known && !isEmpty();
  const tooLong = (/** @type {{value: string}} */ one, /** @type {number} */ most) => (
    bytesOf(one.value.trim()).length > most ? texts.invoice.addressTooLong : null);
  const isRight = () => [
    name.showProblem(needsName() ? nameProblem(name.value) : null),
    field.showProblem(hasParcel && isEmpty() ? texts.delivery.addressWanted
      : tooLong(field, ADDRESS_BYTES)),
    tax.showProblem(tooLong(tax, INVOICE_TEXT_BYTES)),
  ].every(Boolean);
  return askAndSend({
    title: deliver && delivery?.method !== 'deliver' ? texts.delivery.deliver
      : texts.invoice.address,
    action: texts.account.save,
    content: [known || name.root, field.root, tax.root],
    read: () => (isRight() ? {
      ...field.value !== before.address && { address: field.value.trim() },
      ...tax.value !== before.tax_number && { tax_number: tax.value.trim() },
    } : null),
    send: async (changes, onRetry) => {
      const path = `api/accounts/${party.merged_into ?? party.account}`;
      if (needsName()) await write('PATCH', path, { name: name.value.trim() }, onRetry);
      if (Object.keys(changes).length > 0) {
        await write('PUT', `${path}/address`, { ...changes, ...rehearsalOf(party) }, onRetry);
      }
      return deliver?.(onRetry) ?? changes;
    },
  });
}
