// Reads the cells of a sheet as texts, amounts and times. A problem names its column and its cause.

import { decimalSignOf, readAmount } from '../../../../format/amounts.js';
import { readWrittenTime } from '../../../../format/dates.js';
import { UNREADABLE } from '../../../../format/file_text.js';
import {
  decimalsOf, formatChoices, formatFullTime, formatMoney,
} from '../../../../format/locale.js';
import { filledCells, letterOf } from '../../../../format/sheets/columns.js';
import { shortened } from '../../../../format/text.js';
import { IMPORT_TICKS } from '../../../../limits.js';
import { TEXT_FIELDS } from '../../../../state/lot_fields.js';
import { texts } from '../../../../texts/staff_texts.js';
import { quoteProblemOf } from './quote_problem.js';
import { readGroups } from './groups.js';
import { amountNotation, dayNotation, doubtfulSignOf } from './notation.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../../../format/sheets/columns.js').Cell} Cell */
/** @typedef {import('../../../../format/sheets/csv_lines.js').Line} Line */

/**
 * @typedef {object} Grid
 * @property {Column[]} columns
 * @property {Line[]} lines below their names
 * @property {number} width the number of cells in the line of names
 * @property {Line | null} head that line
 * @property {string} [separator]
 */

/**
 * How the file writes numbers, days and the names of columns, if the user has said so.
 * `ticked` has her choices for each Ticking, and `earlier` those that she has made for other files.
 * `fillsDown` says whether an empty cell of a table or a category repeats the one above it.
 * @typedef {{decimal?: string | null, order?: string | null, hasNames?: boolean,
 *   ticked?: Record<string, string[]>, earlier?: import('./kept_ticks.js').Tick[],
 *   fillsDown?: boolean}} Answers
 */
/**
 * A question whose answer is any number of its texts. `count` is the number of lines with a text.
 * @typedef {object} Ticking
 * @property {string} key
 * @property {string} words
 * @property {{text: string, count?: number, isProposed: boolean, isTicked: boolean}[]} choices
 * @property {boolean} isPersonal its texts are about guests, so the browser does not keep them
 */
/**
 * @typedef {object} Question
 * @property {string} words
 * @property {{words: string, answer: Answers}[]} choices
 * @property {boolean} [holds] nothing can be saved until it is answered
 */

const CELL_SHOWN = 40;
const NOTHING = /^(?:[-–—]+|n\/?a|none|null|no|keine?r?|nein|ohne)$/i;
const ZERO = /^\D*0+(?:[.,](?:0*|[-–—]+))?\D*$/;
const ERROR = /^#(?:(?:REF|VALUE|DIV\/0|NUM|NULL|SPILL|BEZUG|WERT|ZAHL)!|NAME\?|N\/A|NV|##+)$/;
const WITH_POINT = /^(\d+)\.0$/;
const THOUSANDS = /^[1-9]\d{0,2}[\s,.'’]\d{3}$/;
/** @type {Record<string, RegExp>} A spreadsheet can show paddle 1003 as 1,003. Lot 1.003 stays. */
const GROUPED = {
  paddle: THOUSANDS, bidder: THOUSANDS, number: THOUSANDS, seller: THOUSANDS,
  lot_number: /^[1-9]\d{0,2}[\s,'’]\d{3}$/,
};

/** @param {Column} column */
export function nameOf({ name, index }) {
  return name === '' ? texts.importing.column({ letter: letterOf(index) })
    : shortened(name, CELL_SHOWN);
}

/** @param {Cell} cell */
export function isNothing(cell) {
  return cell === '' || NOTHING.test(String(cell));
}

/** @param {Cell} cell */
export function isZero(cell) {
  return ZERO.test(String(cell)) || /^(?:\p{Sc} *-|- *\p{Sc})$/u.test(String(cell));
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
  /** @type {Question | null} the first one about a cell */
  cellQuestion = null;
  /** @type {Ticking[]} */
  tickings = [];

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
    const textsOf = (/** @type {string[]} */ fields) => fields.flatMap((field) => (
      this.columns(field).flatMap(({ index }) => grid.lines.map(({ cells }) => cells[index]))
    )).filter((cell) => typeof cell === 'string');
    this.answers = answers;
    this.groups = readGroups(grid, answers.fillsDown);
    this.decimals = amountNotation(textsOf(amounts), answers.decimal);
    this.days = dayNotation(textsOf(times), answers.order);
    // Some programs write each whole number as 12.0, also the numbers of lots and cards.
    this.withPoint = new Set(grid.columns.filter(({ values }) => (
      values.some((cell) => WITH_POINT.test(String(cell)))
      && !values.some((cell) => /^\d+\.(?!0$)\d+$/.test(String(cell))))));
    const regular = grid.lines.filter(({ cells }) => cells.length === grid.width).length;
    this.isRegular = 2 * regular >= grid.lines.length;
    const lengths = grid.lines.map(({ cells }) => cells.length).sort((a, b) => a - b);
    this.usualWidth = lengths[Math.floor(lengths.length / 2)] ?? 0;
  }

  /** The question to show. One that need not be answered must not hide another. */
  get question() {
    const ofGroups = this.groups?.question ?? null;
    return ofGroups?.holds ? ofGroups : this.cellQuestion ?? ofGroups;
  }

  /** @param {string} field */
  columns(field) { return this.#columns.get(field) ?? []; }

  /** @param {string} field */
  has(field) { return this.#columns.has(field); }

  /**
   * Returns the ticked texts. Until the user has changed them, these are her answers to the same
   * question about an earlier file, or else the proposed ones.
   * @param {string} key
   * @param {string} words
   * @param {Omit<Ticking['choices'][number], 'isTicked'>[]} choices
   */
  askToTick(key, words, choices, { isPersonal = false } = {}) {
    const { ticked, earlier = [] } = this.answers;
    const kept = new Map(earlier.filter((tick) => tick.words === words)
      .map(({ text, isTicked }) => [text, isTicked]));
    const all = choices.map((one, i) => {
      const given = i < IMPORT_TICKS ? ticked?.[key]?.includes(one.text) : undefined;
      return { ...one, isTicked: given ?? kept.get(one.text) ?? one.isProposed };
    });
    if (all.length > 0) {
      this.tickings.push({ key, words, isPersonal, choices: all.slice(0, IMPORT_TICKS) });
    }
    return new Set(all.filter(({ isTicked }) => isTicked).map(({ text }) => text));
  }
}

export class CellReader {
  #sheet;
  #cells;
  #looks;
  /** @type {Set<string>} the fields whose cell has no value */
  #void = new Set();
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
    this.#looks = line.looks ?? {};
    this.line = line.number;
    this.isEntry = line.isEntry === true;
    this.filled = filledCells(line).map(String);
    if (line.quoteError) this.problems.push(quoteProblemOf(line));
    else this.#checkShape();
    this.#checkValues();
    this.isBroken = this.problems.length > 0;
  }

  /** @param {string} field */
  look(field) { return this.#looks[this.#sheet.columns(field)[0]?.index] ?? {}; }

  /** @param {string} field */
  cell(field) { return this.cells(field)[0] ?? ''; }

  /** @param {string} field */
  cells(field) { return this.#sheet.columns(field).map((column) => this.#cellIn(column)); }

  /** @param {Column} column */
  textIn(column) { return String(this.#cellIn(column)); }

  /** @param {Column} column */
  #cellIn(column) {
    const { groups } = this.#sheet;
    const inherited = groups?.column === column ? groups.inherited.get(this.line) : undefined;
    const cell = inherited ?? this.#cells[column.index] ?? '';
    if (GROUPED[column.field ?? '']?.test(String(cell))) return String(cell).replace(/\D/, '');
    return this.#sheet.withPoint.has(column) ? String(cell).replace(WITH_POINT, '$1') : cell;
  }

  /** The cells of the visible columns that have no field. */
  unused() {
    return this.#sheet.grid.columns.filter(({ field, isHidden }) => field === null && !isHidden)
      .map((column) => ({ column, text: String(this.#cells[column.index] ?? '') }));
  }

  /**
   * @param {string} field
   * @param {string} cause a sentence
   */
  refuse(field, cause) {
    if (this.#void.has(field)) return;
    const [column] = this.#sheet.columns(field);
    const cell = shortened(String(this.cell(field)), CELL_SHOWN);
    if (column === undefined) this.problems.push(cause);
    else if (cell === '') this.problems.push(`${nameOf(column)}: ${cause}`);
    else this.problems.push(texts.importing.inCell({ column: nameOf(column), cell, cause }));
  }

  /** @param {string} field */
  text(field) { return String(this.cell(field)); }

  /** @param {string} field a dash or "none" in it gives '' */
  optionalText(field) { return isNothing(this.cell(field)) ? '' : this.text(field); }

  /** @param {string} field of several columns; empty cells, dashes and "none" are left out */
  optionalTexts(field) { return this.cells(field).filter((cell) => !isNothing(cell)).map(String); }

  /**
   * @param {string} field
   * @param {RegExp} words in the name of its column
   */
  isCalled(field, words) { return words.test(this.#sheet.columns(field)[0]?.name ?? ''); }

  /**
   * Returns undefined after a problem.
   * @param {string} field
   * @param {string | null} currency
   * @returns {number | undefined}
   */
  amount(field, currency, { cell = this.cell(field), zero = false } = {}) {
    const text = String(cell);
    const { currency: sign = '', stored } = this.look(field);
    const { amount, problem, choices } = typeof cell === 'number'
      ? readAmount(`${sign} ${text}`, { currency, decimal: '.', zero })
      : this.#writtenAmount(text, currency, zero);
    if (stored !== undefined && amount !== undefined) {
      this.notes.push(
        texts.importing.rounded({
          shown: formatMoney(amount, currency), stored: formatMoney(stored, currency),
        }));
    }
    if (problem !== undefined) this.refuse(field, problem);
    this.#ask(text, problem, choices?.map((/** @type {number} */ choice) => ({
      words: formatMoney(choice, currency),
      answer: { decimal: decimalSignOf(text, currency, choice) },
    })));
    return amount;
  }

  /**
   * @param {string} text
   * @param {string | null} currency
   * @param {boolean} zero
   * @returns {ReturnType<typeof readAmount>}
   */
  #writtenAmount(text, currency, zero) {
    const { decimals: { usual, odd, isContested }, answers } = this.#sheet;
    const read = (/** @type {string | null} */ decimal) => (
      readAmount(text, { currency, decimal, zero }));
    if (currency !== null && decimalsOf(currency) === 3) return read(usual);
    if (odd.has(text)) return { problem: texts.importing.oddAmount };
    const sign = doubtfulSignOf(text);
    if (sign === undefined || answers.decimal) return read(usual);
    if (sign !== usual && !isContested) return read(usual);
    const choices = ['.', ','].flatMap((decimal) => read(decimal).amount ?? []);
    const written = choices.map((amount) => formatMoney(amount, currency));
    if (choices.length === 0) return read(usual);
    return { problem: texts.format.didYouMean({ amounts: formatChoices(written) }), choices };
  }

  /**
   * Null for an empty cell, a dash and 0.
   * @param {string} field
   * @param {string | null} currency
   */
  optionalAmount(field, currency, cell = this.cell(field)) {
    if (isNothing(cell) || (isZero(cell) && !this.look(field).stored)) return null;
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
      text, { ...options, order: this.#sheet.days.usual });
    if (this.#sheet.days.odd.has(this.text(field))) this.refuse(field, texts.importing.oddDay);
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
    if (choices === undefined) return;
    this.#sheet.cellQuestion ??= { words: `${text}: ${problem}`, choices };
  }

  #checkValues() {
    for (const { index, field } of this.#sheet.grid.columns) {
      if (field === null) continue;
      if (String(this.#cells[index]).includes(UNREADABLE)) {
        this.refuse(field, texts.importing.unreadable);
        this.#void.add(field);
      }
      const isError = ERROR.test(String(this.#cells[index]));
      if (!isError && !this.#looks[index]?.isUncalculated) continue;
      this.refuse(field, isError ? texts.importing.cellError : texts.importing.uncalculated);
      this.#void.add(field);
    }
  }

  // A separator or a quote in the wrong place moves the cells after it.
  #checkShape() {
    const { grid, isRegular, usualWidth, amounts } = this.#sheet;
    const { width, separator, columns, head } = grid;
    if (separator === undefined) return;
    const cells = this.#cells.map(String);
    const isWide = cells.length > width && (isRegular || cells.slice(width).some(Boolean));
    const [price] = this.#sheet.columns(amounts[0]);
    const next = columns.find(({ index }) => index === price?.index + 1);
    // Detects an unquoted "1,500" whose second half has landed in the following text column.
    const isSplit =
      separator === ',' &&
      next !== undefined &&
      cells.length < width + 1 &&
      /^\D*\d{1,3}$/.test(cells[price.index]) &&
      /^\d{3}(?:\.\d\d)?$/.test(cells[next.index]) &&
      (next.name === '' || TEXT_FIELDS.some((name) => name === next.field));
    // Without a header, an unused cell at the end of a long line may be the rest of a text.
    const [last, extra] = [usualWidth - 1, usualWidth].map((at) => (
      columns.find(({ index }) => index === at)?.field));
    const isCut = head === null && separator !== '\t' && extra === null
      && Boolean(cells[usualWidth]) && TEXT_FIELDS.some((name) => name === last);
    if (isWide || isCut) {
      this.problems.push(
        texts.importing.moreCells({ cells: cells.length, columns: isWide ? width : usualWidth }));
    } else if (isSplit) {
      this.refuse(amounts[0], texts.importing.splitAmount({ rest: cells[next.index] }));
    }
    const isLine = (/** @type {string[]} */ parts) => parts.length === width && price !== undefined
      && /^\d+(?:[.,]\d+)?$/.test(parts[price.index]);
    const hasLines = (/** @type {string} */ cell) => cell.includes('\n')
      && cell.split('\n').slice(1).some((line) => isLine(line.split(separator)));
    if (cells.some(hasLines)) this.problems.push(texts.importing.openQuote);
  }
}
