// Reads the cells of a CSV file, or of cells that were copied from a spreadsheet.

import { QUOTE_REPAIRS } from '../../limits.js';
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
 * @property {boolean} [hasOpenQuote]
 * @property {boolean} [isHidden]
 * @property {boolean} [isEntry] its format has no headings between the entries
 * @property {Record<number, Look>} [looks] by column
 */

/**
 * @typedef {object} Sheet
 * @property {string} name
 * @property {Line[]} lines
 * @property {string} [separator] of a CSV file
 * @property {[number, number][]} [hiddenColumns] the first and last index of each range
 */

const NO_QUOTE = '\0';
const LINES_COMPARED = 100;
const LAST_COLUMN = 16_384; // of a spreadsheet

/**
 * @param {string} file
 * @param {number} most the reading stops after more lines than this
 * @param {(cell: string) => boolean} isName whether a column can have this name
 * @returns {Sheet}
 */
export function readCsv(file, most = Infinity, isName = () => false) {
  let text = file.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n');
  const named = /^"?sep=(.)"?[^\n]*/i.exec(text); // a line for Excel
  const separator = named?.[1] ?? separatorOf(text, isName);
  text = text.slice(named?.[0].length ?? 0);
  /** @type {Line[]} */
  const lines = [];
  let number = 1;
  /** @type {(cells: string[], written: string, hasOpenQuote?: boolean) => void} */
  const add = (cells, written, hasOpenQuote = false) => {
    const plain = cells.slice(0, LAST_COLUMN).map(withoutGuard);
    if (plain.some((cell) => cell !== '')) lines.push({ number, cells: plain, hasOpenQuote });
    number += written.split('\n').length - 1;
  };
  // A misplaced quote would swallow the lines after it. So its line is read with quotes as ordinary
  // characters, and parsing restarts at the next line.
  for (let repairs = 0; text !== '' && lines.length <= most; repairs += 1) {
    const rest = text;
    // After this many misplaced quotes, assume that the file does not use quotes for quoting.
    const isLiteral = repairs >= QUOTE_REPAIRS;
    let from = 0;
    text = '';
    Papa.parse(rest, {
      ...dialect(separator), quoteChar: isLiteral ? NO_QUOTE : '"',
      step: ({ data, errors, meta }, parser) => {
        const isWrong = errors.length > 0;
        const written = isWrong ? firstLineOf(rest.slice(from)) : rest.slice(from, meta.cursor);
        from += written.length;
        if (isWrong || isLiteral)
          add(asWritten(written, separator), written, hasOddQuotes(written));
        else add(withQuotesAfterBlanks(data, written, separator), written);
        if (isWrong) text = rest.slice(from);
        if (isWrong || lines.length > most) parser.abort();
      },
    });
  }
  return { name: '', lines, separator };
}

/** @param {string} separator */
function dialect(separator) {
  return { delimiter: separator, newline: '\n' };
}

/** @param {string} text */
function firstLineOf(text) {
  return text.slice(0, text.indexOf('\n') + 1 || text.length);
}

/** @param {string} line */
function hasOddQuotes(line) {
  return line.split('"').length % 2 === 0;
}

/**
 * @param {string} line
 * @param {string} separator
 * @returns {string[]}
 */
function asWritten(line, separator) {
  return Papa.parse(line, { ...dialect(separator), quoteChar: NO_QUOTE }).data[0] ?? [];
}

/**
 * Handles a quoted cell that begins with blanks, since people type a blank after the separator.
 * @param {string[]} cells
 * @param {string} written
 * @param {string} separator
 * @returns {string[]}
 */
function withQuotesAfterBlanks(cells, written, separator) {
  if (!cells.some((cell) => /^ +"/.test(cell))) return cells;
  const tight = written.split(separator).map((part) => part.replace(/^ +(?="[^"])/, ''));
  const { data, errors } = Papa.parse(tight.join(separator), dialect(separator));
  return errors.length === 0 ? data[0] : cells;
}

/** @param {string} cell */
function withoutGuard(cell) {
  const text = cell.trim();
  return text.startsWith("'") && FORMULA.test(text) ? text.slice(1) : text;
}

/**
 * Guesses the separator: the character that separates the most known column names, or else the one
 * that most lines contain. A comma may also be a decimal point, so a tab or a semicolon wins a tie.
 * @param {string} text
 * @param {(cell: string) => boolean} isName
 */
function separatorOf(text, isName) {
  const start = text.slice(0, 1_000 * LINES_COMPARED);
  const unquoted = start.replace(/(^|[\t;,|]) *"[^"]*(?:""[^"]*)*"(?= *(?:$|[\t;,|]))/gm, '$1')
    .split('\n', LINES_COMPARED);
  const scores = ['\t', ';', ',', '|'].map((sign) => {
    const names = Math.max(...start.split('\n', LINES_COMPARED).map((line) => (
      new Set(line.split(sign).filter(isName)).size)));
    const lines = unquoted.filter((line) => line.includes(sign)).length;
    return { sign, names: names > 1 ? names : 0, lines };
  });
  return scores.sort((a, b) => b.names - a.names || b.lines - a.lines)[0].sign;
}
