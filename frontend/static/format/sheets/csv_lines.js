// Reads the cells of a CSV file, or of cells that were copied from a spreadsheet.

import Papa from '../../vendor/papaparse.js';
import { FORMULA } from '../csv.js';

/**
 * What is known about a workbook's cell besides its value.
 * @typedef {object} Look
 * @property {string} [currency] the sign or code of its format
 * @property {number} [stored] the value, if the format hides cents of it
 * @property {number} [spansFrom] the first line of a cell that spans several
 * @property {boolean} [isUncalculated] it is a formula without a stored result
 */

/**
 * A line that is not blank.
 * @typedef {object} Line
 * @property {number} number in the file, from 1
 * @property {(string | number)[]} cells only a workbook has numbers
 * @property {'misplaced' | 'afterBlank'} [quoteError]
 * @property {number} [lastNumber] of the last line that a quotation mark has joined to this one
 * @property {boolean} [isHidden]
 * @property {boolean} [isEntry] its format has no headings between the entries
 * @property {Record<number, Look>} [looks] by column
 */

/**
 * @typedef {object} Sheet
 * @property {string} name
 * @property {Line[]} lines
 * @property {string} [separator] of a CSV file
 * @property {{text: string, dialect: Dialect}} [source] of a CSV file
 * @property {[number, number][]} [hiddenColumns] the first and last index of each range
 */

/**
 * What the user has said about a CSV file.
 * @typedef {object} Dialect
 * @property {string} [separator] without it, Papa Parse chooses one
 * @property {boolean} [isLiteral] quotation marks are ordinary characters
 */

/** A comma may also be a decimal point, so a tab or a semicolon wins a tie. */
export const SEPARATORS = ['\t', ';', ',', '|'];
const NO_QUOTE = '\0';
const FILLED = /[^\s;,|"]/;
const LAST_COLUMN = 16_384; // of a spreadsheet
// After a blank, Papa Parse takes a quotation mark for a part of the cell, and reports no error.
const QUOTED_AFTER_BLANK = /^ +"[^"]*(?:" *)?$/;

/**
 * @param {string} file
 * @param {number} most the reading stops after more lines than this
 * @param {Dialect} dialect
 * @returns {Sheet}
 */
export function readCsv(file, most = Infinity, dialect = {}) {
  const whole = file.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
  const [named = '', sign] = /^"?sep=(.)"?[^\n]*/i.exec(whole) ?? []; // a line for Excel
  const text = whole.slice(named.length);
  const given = { separator: sign, ...dialect };
  /** @type {Line[]} */
  const lines = [];
  let [separator, number, from] = [',', 1, 0];
  Papa.parse(text, {
    delimiter: given.separator, delimitersToGuess: SEPARATORS, newline: '\n',
    quoteChar: given.isLiteral ? NO_QUOTE : '"', skipEmptyLines: 'greedy',
    step: ({ data, errors, meta }, parser) => {
      // The step has the empty lines before it, and the end of its own line.
      const written = text.slice(from, meta.cursor);
      const first = number + lineEndsIn(written.slice(0, written.search(FILLED)));
      const lastNumber = number + lineEndsIn(written.trimEnd());
      lines.push({
        number: first, lastNumber, cells: data.slice(0, LAST_COLUMN).map(plainCell),
        quoteError: given.isLiteral ? undefined : quoteErrorOf(data, errors),
      });
      [separator, number, from] = [meta.delimiter, number + lineEndsIn(written), meta.cursor];
      if (lines.length > most) parser.abort();
    },
  });
  return { name: '', lines, separator, source: { text: file, dialect: given } };
}

/**
 * @param {string[]} cells
 * @param {{type: string}[]} errors
 * @returns {Line['quoteError']}
 */
function quoteErrorOf(cells, errors) {
  if (errors.some(({ type }) => type === 'Quotes')) return 'misplaced';
  return cells.some((cell) => QUOTED_AFTER_BLANK.test(cell)) ? 'afterBlank' : undefined;
}

/** @param {string} text */
function lineEndsIn(text) {
  return text.length - text.replaceAll('\n', '').length;
}

/**
 * Without the blanks around it, and without the apostrophe that guards a formula. A letter and
 * its accent become one character, as a keyboard writes them.
 * @param {string} cell
 */
function plainCell(cell) {
  const text = cell.trim().normalize();
  return text.startsWith("'") && FORMULA.test(text) ? text.slice(1) : text;
}
