// Writes comma-separated values (RFC 4180) as spreadsheets open them.
// sheets/csv_lines.js reads them.

import Papa from '../vendor/papaparse.js';
import { lazily, userLocale } from './locale.js';

// Spreadsheets need the byte order mark to recognise UTF-8.
export const CSV_BEGIN = '\ufeff';

// Spreadsheets run such cells as formulas, and users choose the names in them. They get an
// apostrophe, which readCsv() removes. A negative number with a decimal comma is no formula.
export const FORMULA = /^(?!-\d+,\d+$)'*[=+\-@\t\r\n＝＋－＠]/;

// Spreadsheets expect semicolons where the comma is the decimal sign, and in Switzerland.
const notation = lazily(() => {
  const locale = userLocale();
  const hasComma = new Intl.NumberFormat(locale).format(0.5).includes(',');
  return {
    decimal: hasComma ? ',' : '.', separator: hasComma || /-(?:CH|LI)$/.test(locale) ? ';' : ',',
  };
});

export function csvLine(cells) {
  const { decimal, separator: delimiter } = notation();
  const local = cells.map((cell) => (
    typeof cell === 'number' && decimal === ',' && !Number.isInteger(cell)
      ? String(cell).replace('.', ',') : cell));
  // Both separators are quoted, since the file may be opened in another country.
  const quotes = (text, i) => typeof cells[i] !== 'number' && /[,;]/.test(text);
  return `${Papa.unparse([local], { delimiter, quotes, escapeFormulae: FORMULA })}\r\n`;
}
