// Reads the cells of one sheet of a workbook (SpreadsheetML, ECMA-376).

import { WORKBOOK_CELLS } from '../../limits.js';
import { shownText, shownTime } from './shown_cells.js';
import { isTrue, walkXml } from './xml.js';

/** @typedef {import('./csv_lines.js').Line} Line */
/**
 * @typedef {object} Stored
 * @property {string} [type]
 * @property {string} [style]
 * @property {string} [value] of the element `v`
 * @property {string} [text] of the element `is`
 * @property {string} [formula]
 */

/**
 * The data that all sheets share.
 * @typedef {object} Book
 * @property {string[]} strings
 * @property {import('./shown_cells.js').Style[]} styles
 * @property {boolean} isUncalculated its writer has left the formulas to the spreadsheet
 * @property {(cells: number) => void} spend throws if the workbook has too many cells
 */

const LAST_ROW = 1_048_576;
const LAST_COLUMN = 16_384;

/**
 * @param {string} xml
 * @param {Book} book
 * @returns {Omit<import('./csv_lines.js').Sheet, 'name'>}
 */
export function readWorksheet(xml, book) {
  /** @type {Map<number, Line>} */
  const lines = new Map();
  /** @type {[number, number][]} */
  const hiddenColumns = [];
  /** @type {Line} */
  let line = { number: 0, cells: [] };
  let place = { column: -1, row: 0 };
  let [width, height] = [0, 0];
  /** @type {Stored} */
  let stored = {};
  walkXml(xml, {
    col: ({ min, max, hidden, width }) => {
      if (isTrue(hidden) || Number(width) === 0) {
        hiddenColumns.push([Number(min) - 1, Number(max) - 1]);
      }
    },
    row: ({ r, hidden, ht }) => {
      const number = Number(r) || line.number + 1;
      if (number > LAST_ROW) book.spend(Infinity);
      line = lines.get(number) ?? { number, cells: [] };
      if (isTrue(hidden) || Number(ht) === 0) line.isHidden = true;
      place = { column: -1, row: number };
    },
    c: ({ r, t, s }) => {
      place = r === undefined ? { ...place, column: place.column + 1 } : placeOf(r);
      stored = { type: t, style: s };
    },
    mergeCell: ({ ref = '' }) => fillMerged(ref, lines, book),
  }, {
    v: (text) => { stored.value = text; },
    f: (text) => { stored.formula = text; },
    t: (text, parent) => { if (parent !== 'rPh') stored.text = (stored.text ?? '') + text; },
    c: () => {
      const shown = shownOf(stored, book);
      if (shown.cell === '') return;
      // The search for columns visits every cell of the bounding rectangle, so its area is limited
      // too.
      width = Math.max(width, place.column + 1);
      height = Math.max(height, place.row, lines.size);
      if (width * height > WORKBOOK_CELLS) book.spend(Infinity);
      put(line, place.column, shown, book);
      lines.set(line.number, line);
    },
  });
  return { lines: [...lines.values()].sort((a, b) => a.number - b.number), hiddenColumns };
}

/** @param {string} name such as B7, which has the column 1 and the row 7 */
function placeOf(name) {
  const [, letters = '', row] = /^\$?([A-Z]{1,3})\$?(\d*)$/.exec(name.toUpperCase()) ?? [];
  const column = [...letters].reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0) - 1;
  if (column < 0 || column >= LAST_COLUMN) throw new SyntaxError(`no cell is called ${name}`);
  return { column, row: Number(row) };
}

/**
 * @param {Stored} stored
 * @param {Book} book
 * @returns {import('./shown_cells.js').Shown}
 */
function shownOf({ type = 'n', style = '0', value: written, text, formula }, book) {
  // Some writers store a value both in `v` and in `is`. The type says which of them counts.
  const isText = Boolean(text) && (type === 'inlineStr' || !written);
  const value = isText ? text : written ?? text;
  // Some writers store 0 for each formula instead of calculating it. An empty string, however, is a
  // real result.
  const hasNoResult = value === undefined
    || (type === 'n' && (value === '' || (value === '0' && book.isUncalculated)));
  if (formula !== undefined && hasNoResult) {
    return { cell: `=${formula}`, look: { isUncalculated: true } };
  }
  if (!value?.trim()) return { cell: '' };
  if (type === 's' && !isText) return { cell: book.strings[Number(value)] ?? '#REF!' };
  if (type === 'b') return { cell: isTrue(value) ? 'TRUE' : 'FALSE' };
  if (type === 'd') {
    const time = value.replace(/^T?(?=\d\d:)/, '1899-12-30T').replace(/(T[\d:.]+)$/, '$1Z');
    return { cell: shownTime(Date.parse(time)) ?? value };
  }
  const number = type === 'n' ? Number(Number(value).toPrecision(15)) : NaN;
  if (!Number.isFinite(number)) return { cell: shownText(value) };
  return book.styles[Number(style)]?.(number) ?? { cell: number };
}

/**
 * @param {Line} line
 * @param {number} column
 * @param {import('./shown_cells.js').Shown} shown
 * @param {Book} book
 */
function put(line, column, { cell, look }, book) {
  book.spend(Math.max(0, column + 1 - line.cells.length));
  while (line.cells.length < column) line.cells.push('');
  line.cells[column] = cell;
  if (look !== undefined) (line.looks ??= {})[column] = look;
}

/**
 * Copies the value of a merged cell into the first column of each row that it spans, and clears the
 * other cells that it covers.
 * @param {string} range such as A2:B3
 * @param {Map<number, Line>} lines
 * @param {Book} book
 */
function fillMerged(range, lines, book) {
  const [from, to = from] = range.split(':').map(placeOf);
  const first = lines.get(from.row);
  const cell = first?.cells[from.column] ?? '';
  const look = { ...first?.looks?.[from.column], spansFrom: from.row };
  for (let row = from.row; row <= to.row; row += 1) {
    const line = lines.get(row);
    book.spend(1 + Math.max(0, Math.min(line?.cells.length ?? 0, to.column) - from.column));
    if (line === undefined) continue;
    line.cells.fill('', from.column + 1, to.column + 1);
    if (to.row > from.row) put(line, from.column, { cell, look }, book);
  }
}
