// Reads the cells of a sheet as texts, amounts and times. A problem names its column and its cause.

import { decimalSignIn, decimalSignOf, readAmount } from '../../format/amounts.js';
import { dateOrderIn, readWrittenTime } from '../../format/dates.js';
import { formatFullTime, formatMoney } from '../../format/locale.js';
import { letterOf } from '../../format/sheets/columns.js';
import { bytesOf, shortened } from '../../format/text.js';
import { TEXT_FIELDS } from '../../state/lot_fields.js';
import { texts } from '../../texts/staff_texts.js';

/** @typedef {import('../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../format/sheets/columns.js').Cell} Cell */
/** @typedef {import('../../format/sheets/csv_lines.js').Line} Line */

/**
 * @typedef {object} Grid
 * @property {Column[]} columns
 * @property {Line[]} lines below their names
 * @property {number} width the number of cells in the line of names
 * @property {string} [separator]
 */

/**
 * How the file writes numbers and days, if the user has said so.
 * @typedef {{decimal?: string | null, order?: string | null}} Answers
 */
/** @typedef {{words: string, choices: {words: string, answer: Answers}[]}} Question */

const CELL_SHOWN = 40;
const NOTHING = /^(?:[-–—]+|n\/?a|none|no|keine?r?|nein|ohne)$/i;
const ZERO = /^\D*0+(?:[.,](?:0*|[-–—]+))?\D*$/;
const WITH_POINT = /^(\d+)\.0$/;

/** @param {Column} column */
export function nameOf({ name, index }) {
  return name === '' ? texts.importing.column(letterOf(index)) : shortened(name, CELL_SHOWN);
}

/** @param {Cell} cell */
export function isNothing(cell) {
  return cell === '' || NOTHING.test(String(cell));
}

/** @param {Cell} cell */
export function isAmount(cell) {
  const { amount, choices } = readAmount(String(cell), { zero: true });
  return amount !== undefined || choices !== undefined;
}

/** What all lines of a sheet have in common. */
export class SheetReader {
  /** @type {Map<string, Column[]>} */
  #columns = new Map();
  /** @type {Question | null} the first one */
  question = null;

  /**
   * @param {Grid} grid
   * @param {Answers} answers
   * @param {string[]} amounts the fields that have amounts; each line needs the first one
   * @param {string[]} times
   */
  constructor(grid, answers, amounts, times = []) {
    this.grid = grid;
    this.amounts = amounts;
    for (const column of grid.columns) {
      if (column.field !== null) {
        this.#columns.set(column.field, [...this.columns(column.field), column]);
      }
    }
    const textsOf = (/** @type {string[]} */ fields) => new Set(fields.flatMap((field) => (
      this.columns(field).flatMap(({ index }) => grid.lines.map(({ cells }) => cells[index]))
    )).filter((cell) => typeof cell === 'string'));
    this.decimal = decimalSignIn(textsOf(amounts)) ?? answers.decimal ?? null;
    this.order = dateOrderIn(textsOf(times)) ?? answers.order ?? null;
    // Some programs write each whole number as 12.0, also the numbers of lots and cards.
    this.withPoint = new Set(grid.columns.filter(({ values }) => (
      values.every((cell) => WITH_POINT.test(String(cell))))));
    const regular = grid.lines.filter(({ cells }) => cells.length === grid.width).length;
    this.isRegular = 2 * regular >= grid.lines.length;
  }

  /** @param {string} field */
  columns(field) { return this.#columns.get(field) ?? []; }

  /** @param {string} field */
  has(field) { return this.#columns.has(field); }
}

export class CellReader {
  #sheet;
  #cells;
  /** @type {string[]} */
  problems = [];
  /** @type {string[]} */
  notes = [];

  /**
   * @param {SheetReader} sheet
   * @param {Line} line
   */
  constructor(sheet, line) {
    this.#sheet = sheet;
    this.#cells = line.cells;
    this.line = line.number;
    if (line.hasOpenQuote) this.problems.push(texts.importing.openQuote);
    else this.#checkShape();
  }

  /** @param {string} field */
  cell(field) { return this.cells(field)[0] ?? ''; }

  /** @param {string} field */
  cells(field) {
    return this.#sheet.columns(field).map((column) => {
      const cell = this.#cells[column.index] ?? '';
      return this.#sheet.withPoint.has(column) ? String(cell).replace(WITH_POINT, '$1') : cell;
    });
  }

  /**
   * @param {string} field
   * @param {string} cause a sentence
   */
  refuse(field, cause) {
    const [column] = this.#sheet.columns(field);
    const cell = shortened(String(this.cell(field)), CELL_SHOWN);
    if (column === undefined) this.problems.push(cause);
    else if (cell === '') this.problems.push(`${nameOf(column)}: ${cause}`);
    else this.problems.push(texts.importing.inCell(nameOf(column), cell, cause));
  }

  /** @param {string} field */
  text(field, mostBytes = Infinity) {
    const text = String(this.cell(field));
    const isLong = 3 * text.length > mostBytes && bytesOf(text).length > mostBytes;
    if (isLong) this.refuse(field, texts.selling.tooLong);
    return text;
  }

  /**
   * Returns undefined after a problem.
   * @param {string} field
   * @param {string | null} currency
   * @returns {number | undefined}
   */
  amount(field, currency, { cell = this.cell(field), zero = false } = {}) {
    const text = String(cell);
    const decimal = typeof cell === 'number' ? '.' : this.#sheet.decimal;
    const { amount, problem, choices } = readAmount(text, { currency, decimal, zero });
    if (problem !== undefined) this.refuse(field, problem);
    this.#ask(text, problem, choices?.map((/** @type {number} */ choice) => ({
      words: formatMoney(choice, currency),
      answer: { decimal: decimalSignOf(text, currency, choice) },
    })));
    return amount;
  }

  /**
   * Null for an empty cell, a dash and 0.
   * @param {string} field
   * @param {string | null} currency
   */
  optionalAmount(field, currency, cell = this.cell(field)) {
    if (isNothing(cell) || ZERO.test(String(cell))) return null;
    return this.amount(field, currency, { cell });
  }

  /**
   * Unix seconds; undefined after a problem.
   * @param {string} field
   * @param {string} text
   * @param {{timeOfDay: string, day: string, now: number}} options see readWrittenTime()
   * @returns {number | undefined}
   */
  time(field, text, options) {
    const { at, note, problem, choices } = readWrittenTime(
      text, { ...options, order: this.#sheet.order });
    if (problem !== undefined) this.refuse(field, choices ? problem : texts.importing.timeWanted);
    if (note !== undefined) this.notes.push(note);
    this.#ask(text, problem, choices?.map((choice) => ({
      words: formatFullTime(choice.at), answer: { order: choice.order },
    })));
    return at;
  }

  /**
   * @param {string} text
   * @param {string | undefined} problem
   * @param {Question['choices'] | undefined} choices
   */
  #ask(text, problem, choices) {
    if (choices !== undefined) this.#sheet.question ??= { words: `${text}: ${problem}`, choices };
  }

  // A separator or a quote in the wrong place moves the cells after it.
  #checkShape() {
    const { grid: { width, separator, columns }, isRegular, amounts } = this.#sheet;
    if (separator === undefined) return;
    const cells = this.#cells.map(String);
    const isWide = cells.length > width && (isRegular || cells.slice(width).some(Boolean));
    const [price] = this.#sheet.columns(amounts[0]);
    const next = columns.find(({ index }) => index === price?.index + 1);
    // "1,500" without quotes, before a column of words.
    const isSplit =
      separator === ',' &&
      next !== undefined &&
      cells.length < width + 1 &&
      /^\D*\d{1,3}$/.test(cells[price.index]) &&
      /^\d{3}(?:\.\d\d)?$/.test(cells[next.index]) &&
      (next.name === '' || TEXT_FIELDS.some((name) => name === next.field));
    if (isWide) this.problems.push(texts.importing.moreCells(cells.length, width));
    else if (isSplit) this.refuse(amounts[0], texts.importing.splitAmount(cells[next.index]));
    const isLine = (/** @type {string[]} */ parts) => parts.length === width && price !== undefined
      && /^\d+(?:[.,]\d+)?$/.test(parts[price.index]);
    const hasLines = (/** @type {string} */ cell) => cell.includes('\n')
      && cell.split('\n').slice(1).some((line) => isLine(line.split(separator)));
    if (cells.some(hasLines)) this.problems.push(texts.importing.openQuote);
  }
}
