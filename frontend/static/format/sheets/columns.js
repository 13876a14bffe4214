// Finds the header line of a sheet, and guesses which field each column holds.

import { IMPORT_COLUMNS } from '../../limits.js';
import { isGeneral, namesWithin, plainName } from './header_words.js';

/** @typedef {import('./csv_lines.js').Line} Line */
/** @typedef {Line['cells'][number]} Cell */

/**
 * @typedef {object} FieldOfSheet
 * @property {string} label
 * @property {string[]} names lists with commas, the most specific list first
 * @property {(values: Cell[]) => boolean} [fits] whether a general name can mean it
 * @property {(column: Column, columns: Column[]) => boolean} [excludes] whether the column has
 *   something else, although its header is a name of the field
 * @property {string} [foreign] its names in French, Spanish, Italian and Dutch
 * @property {boolean} [isMany] several columns can have it
 * @property {boolean} [isSecret] the public does not see it
 * @property {boolean} [isRefined] refine() finds its columns, and asks the questions about them
 * @property {(header: string) => boolean} [isName] knows further headers, which refine() assigns
 * @property {boolean} [isUsual] most files have it, although it is not required
 */
/** @typedef {Record<string, FieldOfSheet>} Fields */

/**
 * @typedef {object} Column
 * @property {number} index
 * @property {string} name '' if it has none
 * @property {Cell[]} values the first ones that are not empty
 * @property {Cell[]} cells of the first lines, also the empty ones
 * @property {string | null} field
 * @property {boolean} isHidden only the user can give it a field
 */

/** @typedef {{column: Column, field: string | null}} Assignment */

/**
 * An ambiguity that the user must resolve. Each choice assigns fields to columns.
 * @typedef {object} Doubt
 * @property {string} field
 * @property {(Assignment & {words?: string, also?: Assignment[]})[]} choices
 * @property {string} [words] the question, unless it asks which column has the field
 */

/**
 * Changes the guess by the rules of one kind of sheet.
 * @typedef {(columns: Column[], isGuessed: (column: Column) => boolean) => Doubt[]} Refine
 */

/**
 * Joins the header with a neighbouring line. It receives the line above, the header and the line
 * below, all of the same length. `offset` is -1 or 1 for the line that it has joined, or 0.
 * @typedef {(lines: string[][], isName: (header: string) => boolean) =>
 *   {offset: number, cells: string[]}} JoinHeader
 */
/**
 * @typedef {{fields: Fields, required?: string[][], refine?: Refine, joinHeader?: JoinHeader}} Kind
 */

const LINES_ABOVE_NAMES = 20; // a title and notes, for example
const VALUES_SEEN = 200;
const CELLS_SEARCHED = 30; // of a line, for a name among other words
const NAME_SEEN = 200; // characters
const YEAR = /^(?:19|20)\d\d(?: ?[-–/] ?(?:19|20)?\d\d)?$/;

/**
 * The columns of a sheet with their fields, and the questions about them.
 * @param {import('./csv_lines.js').Sheet} sheet
 * @param {Kind} kind
 * @param {Map<number, string | null>} chosen the fields that the user has given to columns
 * @param {boolean} [hasNames] whether a line names the columns, if the user has said so
 */
export function gridOf(sheet, kind, chosen = new Map(), hasNames = undefined) {
  const { fields, required = [], refine } = kind;
  const grid = { ...findColumns(sheet, kind, hasNames), separator: sheet.separator };
  const doubts = assignColumns(grid.columns, fields, chosen);
  const isGuessed = (/** @type {Column} */ { index, isHidden }) => !chosen.has(index) && !isHidden;
  const proposals = proposalsFor(grid.columns, isGuessed, fields, required);
  const refined = refine?.(grid.columns, isGuessed) ?? [];
  const open = proposals.filter(({ choices: [{ column }] }) => column.field === null);
  // Drop a tie if refine() has reassigned its column and asks its own question about that field.
  const ties = doubts.filter(({ field, choices: [{ column }] }) => (
    column.field === field || !refined.some((doubt) => doubt.field === field)));
  const general = [...ties, ...open].filter(({ field }) => !fields[field].isRefined);
  return { grid, doubts: [...general, ...refined] };
}

/**
 * The keys under which a header is looked up, in order. "Price (retail)" is tried as "retail price"
 * before it is tried as "price".
 * @param {Cell} name
 */
function readingsOf(name) {
  const [, main, note] = /^(.*?)[([](.*?)[)\]]/s.exec(String(name).slice(0, NAME_SEEN)) ?? [];
  return [...note ? [`${note} ${main}`, `${main} ${note}`] : [], name].map(plainName);
}

/**
 * @param {Fields} fields
 * @returns {Map<string, {field: string, rank: number}[]>} by plainName()
 */
function meaningsOf(fields) {
  const meanings = new Map();
  for (const [field, { names, foreign = '' }] of Object.entries(fields)) {
    [`${names[0]},${foreign}`, ...names.slice(1)].forEach((list, rank) => {
      for (const name of list.split(',').map(plainName).filter(Boolean)) {
        meanings.set(name, [...meanings.get(name) ?? [], { field, rank }]);
      }
    });
  }
  return meanings;
}

/**
 * Returns a function that tests whether a cell is a known name of one of these fields.
 * @param {Fields} fields
 */
export function nameTest(fields) {
  const meanings = meaningsOf(fields);
  const tests = Object.values(fields).flatMap(({ isName }) => isName ?? []);
  return (/** @type {Cell} */ cell) => readingsOf(cell).some((name) => meanings.has(name))
    || tests.some((isName) => isName(String(cell)));
}

/** @param {Line} line */
export function filledCells({ cells }) {
  return cells.filter((cell) => cell !== '');
}

/**
 * Whether the column has data that the import leaves out.
 * @param {Column} column
 */
export function isLeftOut({ field, values }) {
  return field === null && values.length > 0;
}

/** @param {Cell} cell */
function isData(cell) {
  return /^[^\p{L}\d]*\d\P{L}*$|\w@\w/u.test(String(cell).slice(0, NAME_SEEN));
}

/**
 * Counts the cells of a line that suggest a header (known names), and those that suggest data. A
 * number, such as a year or a day, may be a column label if the cells below it are of another kind.
 * @param {Line} line
 * @param {Line[]} below
 * @param {(cell: Cell, index: number) => boolean} isName
 */
function signsOf({ cells }, below, isName) {
  const isYear = (/** @type {Cell} */ cell) => YEAR.test(String(cell));
  const labels = cells.filter((cell, i) => {
    if (below.length === 0 || !isData(cell) || String(cell).includes('@')) return false;
    const others = valuesAt(below, i);
    return isYear(cell) ? 2 * others.filter(isYear).length <= others.length : !others.some(isData);
  });
  return {
    names: new Set(cells.filter(isName).map(plainName)).size,
    data: cells.filter(isData).length - labels.length,
    hasDoubtfulLabel: labels.length > 0 && labels.filter(isYear).length < 2,
  };
}

/**
 * The header is the line with the most known names. If no line has any, the first line with several
 * cells may be the header, unless it contains a number or an email address.
 * @param {Line[]} lines
 * @param {Fields} fields
 * @param {boolean | undefined} hasNames
 * @returns {{first: number, isUnsure: boolean}} -1 if no line does
 */
function findNames(lines, fields, hasNames) {
  if (hasNames === false || lines.length === 0) return { first: -1, isUnsure: false };
  const [isExact, meanings] = [nameTest(fields), meaningsOf(fields)];
  /** @type {(cell: Cell, index: number) => boolean} */
  const isName = (cell, index) => isExact(cell) || (index < CELLS_SEARCHED
    && namesWithin(String(cell), (name) => meanings.has(name)).some(({ isSure }) => isSure));
  const top = lines.slice(0, LINES_ABOVE_NAMES);
  const signs = top.map((line, i) => (
    signsOf(line, lines.slice(i + 1, i + 1 + LINES_ABOVE_NAMES), isName)));
  const scores = signs.map(({ names, data }) => names - data);
  const best = Math.max(...scores);
  const wide = Math.max(top.findIndex((line) => filledCells(line).length > 1), 0);
  if (best <= 0) {
    const mayBeNames = signs[wide].data === 0 || signs[wide].names > 1;
    return { first: hasNames || mayBeNames ? wide : -1, isUnsure: !hasNames && mayBeNames };
  }
  const first = scores[wide] === best ? wide : scores.indexOf(best);
  // One known word, such as "Guest", can also be a value.
  const mayBeValue = best === 1 && filledCells(top[first]).length > 1
    && (first > wide || scores.lastIndexOf(best) > first || signs[first].hasDoubtfulLabel);
  return { first, isUnsure: !hasNames && mayBeValue };
}

/**
 * The header as one line, and the range of lines that it occupies. `to` is exclusive.
 * @param {Line[]} lines
 * @param {number} first from findNames()
 * @param {Kind} kind
 */
function headerAt(lines, first, { fields, joinHeader }) {
  if (first < 0) return { head: null, from: 0, to: 0 };
  const single = { head: lines[first], from: first, to: first + 1 };
  const near = [-1, 0, 1].map((offset) => lines[first + offset]?.cells ?? []);
  const length = Math.max(...near.map((cells) => cells.length));
  if (joinHeader === undefined || length > IMPORT_COLUMNS) return single;
  const padded = near.map((cells) => Array.from({ length }, (_, i) => String(cells[i] ?? '')));
  const { offset, cells } = joinHeader(padded, nameTest(fields));
  if (offset === 0) return single;
  const width = Math.max(near[1].length, near[1 + offset].length);
  const from = Math.min(first, first + offset);
  return { head: { ...lines[first], cells: cells.slice(0, width) }, from, to: from + 2 };
}

/**
 * The number of columns of a CSV file. Some programs leave out the empty cells at the end of a
 * line, so the first line may be shorter than the others. Below a header, a longer line more
 * likely has a stray separator, unless such lines are usual and the separator is not a comma.
 * @param {Line | null} head
 * @param {Line[]} lines
 * @param {string} separator
 */
function widthOf(head, lines, separator) {
  const first = (head ?? lines[0])?.cells.length ?? 0;
  const longer = lines.filter(({ cells }) => cells.slice(first).some(Boolean));
  if (head !== null && (separator === ',' || 2 * longer.length <= lines.length)) return first;
  return longer.reduce((most, { cells }) => Math.max(most, cells.length), first);
}

/**
 * Returns the columns, without assigning fields to them. `above` and `hidden` are the lines that
 * are not imported.
 * @param {import('./csv_lines.js').Sheet} sheet
 * @param {Kind} kind
 * @param {boolean | undefined} hasNames
 */
function findColumns({ lines: all, separator, hiddenColumns = [] }, kind, hasNames) {
  const lines = all.filter(({ isHidden }) => !isHidden);
  const { first, isUnsure } = findNames(lines, kind.fields, hasNames);
  const { head, ...range } = headerAt(lines, first, kind);
  const headers = lines.slice(range.from, range.to);
  const isRepeated = (/** @type {Line} */ { cells }) => headers.some((header) => (
    header.cells.every((name, i) => name === cells[i]))); // on each printed page
  const body = lines.slice(range.to).filter((line) => !isRepeated(line));
  const full = body.filter((line) => filledCells(line).length > 1);
  const width = separator === undefined
    ? lines.reduce((most, { cells }) => Math.max(most, cells.length), 0)
    : widthOf(head, full.length > 0 ? full : body, separator);
  /** @type {Column[]} */
  const columns = Array.from({ length: width }, (_, index) => {
    // Prefer lines with several cells: a subheading between the rows says nothing about its column.
    const values = valuesAt(full, index);
    return {
      index, name: String(head?.cells[index] ?? ''), field: null,
      values: values.length > 0 ? values : valuesAt(body, index),
      cells: full.slice(0, VALUES_SEEN).map(({ cells }) => cells[index] ?? ''),
      isHidden: hiddenColumns.some(([from, to]) => from <= index && index <= to),
    };
  }).filter(({ name, values }) => name !== '' || values.length > 0);
  return {
    columns, lines: body, width, head, isUnsure,
    above: lines.slice(0, range.from), hidden: all.filter(({ isHidden }) => isHidden),
  };
}

/**
 * @param {Line[]} lines
 * @param {number} index
 */
function valuesAt(lines, index) {
  const values = [];
  for (let i = 0; i < lines.length && values.length < VALUES_SEEN; i += 1) {
    if ((lines[i].cells[index] ?? '') !== '') values.push(lines[i].cells[index]);
  }
  return values;
}

/**
 * The fields whose names are within the column's header, and which fit its values.
 * @param {Column} column
 * @param {Fields} fields
 * @param {ReturnType<typeof meaningsOf>} meanings
 */
function meaningsWithin({ name: header, values }, fields, meanings) {
  const finds = namesWithin(header, (name) => meanings.has(name));
  // Only the best match counts: "Old starting bid" matches "starting bid", and so not "bid".
  return finds.filter(({ name }) => name === finds[0].name)
    .flatMap((find) => (meanings.get(find.name) ?? []).map((meaning) => ({ ...find, ...meaning })))
    .filter(({ field, isSecret }) => (
      (!isSecret || fields[field].isSecret) && (fields[field].fits?.(values) ?? true)));
}

/**
 * Asks about each unused column whose header contains the name of a field, if that field is still
 * missing or was only guessed for a column called "Name". A general name within a header counts
 * only if its field is required or usual.
 * @param {Column[]} columns
 * @param {(column: Column) => boolean} isGuessed
 * @param {Fields} fields
 * @param {string[][]} required a column must have one field of each list
 * @returns {Doubt[]}
 */
function proposalsFor(columns, isGuessed, fields, required) {
  const meanings = meaningsOf(fields);
  const usual = Object.keys(fields).filter((field) => fields[field].isUsual);
  const lacking = [...required, ...usual.map((field) => [field])]
    .filter((wanted) => !columns.some(({ field }) => wanted.includes(field ?? ''))).flat();
  const isWanted = (/** @type {{name: string, field: string, rank: number}} */ meaning) => {
    if (isGeneral(meaning.name)) return lacking.includes(meaning.field);
    return columns.filter(({ field }) => field === meaning.field).every((holder) => (
      meaning.rank === 0 && isGuessed(holder) && plainName(holder.name) === 'name'));
  };
  const proposed = columns
    .filter((column) => column.field === null && isGuessed(column) && column.values.length > 0
      && !readingsOf(column.name).some((name) => meanings.has(name)))
    .flatMap((column) => {
      const field = meaningsWithin(column, fields, meanings).find(isWanted)?.field;
      return field === undefined || fields[field].excludes?.(column, columns) ? []
        : [{ column, field }];
    });
  return [...new Set(proposed.map(({ field }) => field))].flatMap((field) => anyOrNone(
    proposed.filter((choice) => choice.field === field).map(({ column }) => column), field));
}

/**
 * Asks which of the columns has this field, if any has it.
 * @param {Column[]} columns
 * @param {string} field
 * @returns {Doubt[]}
 */
export function anyOrNone(columns, field) {
  if (columns.length === 0) return [];
  const [none, ...also] = columns.map((column) => ({ column, field: null }));
  return [{ field, choices: [...columns.map((column) => ({ column, field })), { ...none, also }] }];
}

/**
 * Assigns fields to the columns. A specific name beats a general one, whatever the column order.
 * @param {Column[]} columns
 * @param {Fields} fields
 * @param {Map<number, string | null>} chosen by the user
 * @returns {Doubt[]}
 */
function assignColumns(columns, fields, chosen) {
  const meanings = meaningsOf(fields);
  const order = Object.keys(fields);
  for (const column of columns) {
    const field = chosen.get(column.index) ?? null;
    column.field = field !== null && field in fields ? field : null;
  }
  const candidates = columns
    .filter(({ index, isHidden }) => !chosen.has(index) && !isHidden)
    .flatMap((column) => {
      const exact = readingsOf(column.name).map((name) => meanings.get(name)).find(Boolean);
      // A name within a header ranks just below the same name alone.
      const found = exact ?? meaningsWithin(column, fields, meanings)
        .filter(({ isSure }) => isSure).map(({ field, rank }) => ({ field, rank: rank + 0.5 }));
      return found.map((meaning) => ({ column, ...meaning }));
    })
    .filter(
      ({ column, field, rank }) => rank === 0 || (fields[field].fits?.(column.values) ?? true),
    )
    .filter(({ column, field }) => !fields[field].excludes?.(column, columns))
    .map((one) => ({ ...one, rank: one.rank + (one.column.values.length === 0 ? 9 : 0) }))
    .sort((a, b) => a.rank - b.rank || order.indexOf(a.field) - order.indexOf(b.field));
  /** @type {Map<string, typeof candidates[number]>} */
  const taken = new Map();
  for (const candidate of candidates) {
    const { column, field } = candidate;
    const isTaken = !fields[field].isMany && columns.some((other) => other.field === field);
    if (column.field !== null || isTaken) continue;
    column.field = field;
    taken.set(field, candidate);
  }
  return [...taken.values()].flatMap(({ column, field, rank }) => {
    const rivals = candidates.filter((other) => other.field === field && other.rank === rank
      && other.column.field === null && String(other.column.values) !== String(column.values));
    return rivals.length === 0
      ? []
      : {
          field,
          choices: [column, ...rivals.map((rival) => rival.column)].map((one) => ({
            column: one,
            field,
          })),
        };
  });
}

/**
 * "A", "B", … as in a spreadsheet.
 * @param {number} index
 * @returns {string}
 */
export function letterOf(index) {
  return (
    (index < 26 ? '' : letterOf(Math.floor(index / 26) - 1)) +
    String.fromCharCode(65 + (index % 26))
  );
}
