// The files that the checkout and the report save for spreadsheets.

import { CSV_BEGIN, csvLine } from '../../../format/csv.js';
import { saveFile } from '../../../parts/save_file.js';
import { texts } from '../../../texts/staff_texts.js';
import { sumOf } from './report_result.js';

/**
 * @param {unknown[][]} lines
 * @param {string} name
 */
export function saveLines(lines, name) {
  // Pad all lines to the same number of cells, so that a spreadsheet recognises the separator.
  const width = lines.reduce((most, { length }) => Math.max(most, length), 0);
  const text = lines.map((cells) => csvLine(Array.from({ length: width }, (_, i) => cells[i])));
  saveFile(new Blob([CSV_BEGIN, ...text], { type: 'text/csv' }), name);
}

/**
 * The headings, and one line for each bill with its own sums.
 * @param {Api.Invoice[]} invoices
 */
export function billLines(invoices) {
  return [[
    texts.checkout.buyer, texts.invoice.paddle, texts.invoice.account, texts.checkout.invoiceNumber,
    texts.invoice.reference, texts.invoice.hammer, texts.checkout.premium,
    texts.checkout.otherLines, texts.checkout.tax, texts.invoice.total, texts.checkout.received,
    texts.invoice.balance,
    texts.staff.currency,
  ], ...invoices.map((one) => [
    one.name ?? one.bidder, one.paddle, one.account, one.number, one.reference, one.hammer,
    one.premium, sumOf([one.total, -one.hammer, -one.premium, -one.tax]), one.tax, one.total,
    one.paid, one.balance, one.currency,
  ])];
}
