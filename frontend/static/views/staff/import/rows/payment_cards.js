// "Card number" is a name for a paddle, but the export of a shop has the last digits of a payment
// card under it.

import { anyWord, mostlyMatch, plainHeader } from './header_parts.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */

const CARD = /^(?:cards?|karten?)(?: ?(?:number|no|nummer|nr))?$/;
const OF_PAYMENT = anyWord('(?:card|cc) (?:type|brand|exp\\w*)|(?:credit|debit) card|cv[cv]',
  'last (?:4|four)|expiry|karten(?:typ|art)|kreditkarte\\w*|gultig bis');
const BRAND = /^(?:visa|master ?card|amex|american express|discover|maestro|diners)$/i;
const MASKED = /[*•x]{2}|\d{4}[ -]?\d{4}/i;

/** @param {Column} column */
function isOfPayment(column) {
  return OF_PAYMENT.test(plainHeader(column.name)) || mostlyMatch(column, BRAND);
}

/**
 * Whether the column describes a payment card.
 * @param {Column} column
 * @param {Column[]} columns all of the sheet
 */
export function isPaymentCard(column, columns) {
  return CARD.test(plainHeader(column.name))
    ? mostlyMatch(column, MASKED) || columns.some(isOfPayment) : isOfPayment(column);
}
