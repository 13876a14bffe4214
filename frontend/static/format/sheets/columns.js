// Finds the line with the names of the columns, and guesses which field each column has.

/** @typedef {import('./csv_lines.js').Line} Line */
/** @typedef {Line['cells'][number]} Cell */

/**
 * @typedef {object} FieldOfSheet
 * @property {string} label
 * @property {string[]} names lists with commas, the most specific list first
 * @property {(values: Cell[]) => boolean} [fits] whether a general name can mean it
 * @property {boolean} [isMany] several columns can have it
 */
/** @typedef {Record<string, FieldOfSheet>} Fields */

/**
 * @typedef {object} Column
 * @property {number} index
 * @property {string} name '' if it has none
 * @property {Cell[]} values the first ones that are not empty
 * @property {string | null} field
 */

/**
 * Two plausible readings. Each choice gives fields to columns, by their index.
 * @typedef {{field: string, choices: {column: Column, field: string | null}[]}} Doubt
 */

/**
 * Changes the guess by the rules of one kind of sheet.
 * @typedef {(columns: Column[], isGuessed: (column: Column) => boolean) => Doubt[]} Refine
 */

const LINES_ABOVE_NAMES = 20; // a title and notes, for example
const VALUES_SEEN = 200;
const NAME_SEEN = 200; // characters

/**
 * The columns of a sheet with their fields, and the questions about them.
 * @param {import('./csv_lines.js').Sheet} sheet
 * @param {{fields: Fields, refine?: Refine}} kind
 * @param {Map<number, string | null>} chosen the fields that the user has given to columns
 */
export function gridOf({ lines, separator }, { fields, refine }, chosen = new Map()) {
  const grid = { ...findColumns(lines, fields), separator };
  const doubts = assignColumns(grid.columns, fields, chosen);
  doubts.push(...refine?.(grid.columns, ({ index }) => !chosen.has(index)) ?? []);
  return { grid, doubts };
}

/**
 * Without case, accents, blanks, signs, notes in brackets, and the number of one of many.
 * @param {Cell} name
 */
function plainName(name) {
  return String(name).slice(0, NAME_SEEN).replace(/\(.*?\)|\[.*?\]/g, '').toLowerCase()
    .replace(/[äöü]/g, (letter) => `${letter.normalize('NFD')[0]}e`).replaceAll('ß', 'ss')
    .replace(/#|№/g, 'number').normalize('NFD')
    .replace(/[\s_](?:in\s+)?(?:eur|euro|usd|gbp|chf|each|en|de)\W*$|\sin\s*\p{Sc}$/u, '')
    .replace(/[^a-z]/g, '');
}

/**
 * @param {Fields} fields
 * @returns {Map<string, {field: string, rank: number}[]>} by plainName()
 */
function meaningsOf(fields) {
  const meanings = new Map();
  for (const [field, { names }] of Object.entries(fields)) {
    names.forEach((list, rank) => {
      for (const name of list.split(',').map(plainName).filter(Boolean)) {
        meanings.set(name, [...meanings.get(name) ?? [], { field, rank }]);
      }
    });
  }
  return meanings;
}

/**
 * Returns a function that says whether a cell is one of their names.
 * @param {Fields} fields
 */
export function nameTest(fields) {
  const meanings = meaningsOf(fields);
  return (/** @type {Cell} */ cell) => meanings.has(plainName(cell));
}

/**
 * The line with the most known names names the columns. Without any, the first one does unless it
 * has a number.
 * @param {Line[]} lines
 * @param {Fields} fields
 * @returns {{columns: Column[], lines: Line[], width: number}} the columns have no fields yet
 */
function findColumns(lines, fields) {
  const isName = nameTest(fields);
  const isNumber = (/** @type {Cell} */ cell) => /^\W*\d[\d\s.,]*\W*$/.test(String(cell));
  const scores = lines.slice(0, LINES_ABOVE_NAMES).map(({ cells }) => (
    new Set(cells.filter(isName).map(plainName)).size
    - cells.filter(isNumber).length));
  const best = Math.max(...scores);
  const first = best > 0 || scores[0] === 0 ? Math.max(scores.indexOf(best), 0) : -1;
  const body = lines.slice(first + 1);
  const names = lines[first]?.cells ?? [];
  const width = first >= 0 ? names.length : body[0]?.cells.length ?? 0;
  const columns = Array.from({ length: width }, (_, index) => ({
    index, name: String(names[index] ?? ''), values: valuesAt(body, index), field: null,
  })).filter(({ name, values }) => name !== '' || values.length > 0);
  const isNames = (/** @type {Line} */ { cells }) => (
    first >= 0 && names.every((name, i) => name === cells[i])); // repeated on each page
  return { columns, lines: body.filter((line) => !isNames(line)), width };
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
 * Gives the columns their fields: a specific name beats a general one, wherever it stands.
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
    .filter(({ index }) => !chosen.has(index))
    .flatMap((column) =>
      (meanings.get(plainName(column.name)) ?? []).map((meaning) => ({ column, ...meaning })),
    )
    .filter(
      ({ column, field, rank }) => rank === 0 || (fields[field].fits?.(column.values) ?? true),
    )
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
