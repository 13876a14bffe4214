// Says above the button what an import will do, and which parts of the file it leaves out.

import { formatMoney, formatWhole } from '../../../../format/locale.js';
import { filledCells, isLeftOut } from '../../../../format/sheets/columns.js';
import { shortened } from '../../../../format/text.js';
import { IMPORT_ROWS_SHOWN } from '../../../../limits.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { nameOf } from '../cells/cell_reader.js';
import { addTo } from '../cells/picture_files.js';

/** @typedef {import('./import_form.js').Row} Row */
/**
 * @typedef {ReturnType<typeof import('../../../../format/sheets/columns.js').gridOf>['grid']} Grid
 */

const ITEMS_SHOWN = 10;
const LINE_SHOWN = 40;

/**
 * The first few items, and the number of the others.
 * @param {(string | number | null | undefined)[]} items
 */
export function listed(items, most = ITEMS_SHOWN) {
  const first = items.slice(0, most).join(', ');
  const rest = items.length - most;
  return rest > 0 ? texts.importing.andMore({ items: first, number: formatWhole(rest) }) : first;
}

/**
 * The range and the sum of the prices in each currency, as text.
 * @param {Row[]} rows
 */
export function pricesOf(rows) {
  /** @type {Map<string, number[]>} */
  const byCurrency = new Map();
  for (const { price, currency } of rows) {
    if (price !== undefined) addTo(byCurrency, currency ?? '', price);
  }
  return [...byCurrency].map(([currency, prices]) => {
    const sum = prices.reduce((all, price) => all + Math.round(price * 10_000), 0) / 10_000;
    const [least, most, total] = [Math.min(...prices), Math.max(...prices), sum]
      .map((amount) => formatMoney(amount, currency || null));
    return { range: least === most ? least : texts.importing.range({ least, most }), total };
  });
}

/**
 * The parts of the file that will not be saved.
 * @param {Grid} grid
 * @param {Row[]} others the rows that are not ready
 */
function omissionsOf({ columns, above, hidden }, others) {
  const lines = (/** @type {Row['line'][]} */ numbers) => (
    numbers.length === 0 ? ''
      : texts.importing.lines({ count: numbers.length, numbers: listed(numbers) }));
  const linesOf = (/** @type {Row['state'][]} */ ...states) => (
    lines(others.filter(({ state }) => states.includes(state)).map(({ line }) => line)));
  const unused = columns.filter(isLeftOut);
  return [
    [texts.importing.wrongLines, linesOf('wrong')],
    [texts.importing.waitingLines, linesOf('new', 'changed')],
    [texts.importing.skipped, linesOf('skipped')],
    [texts.importing.hiddenLines, lines(hidden.map(({ number }) => number))],
    [texts.importing.linesAbove, listed(above.map((line) => (
      texts.importing.quoted({ text: shortened(filledCells(line).join(' '), LINE_SHOWN) }))))],
    [texts.importing.unusedColumns, unused.filter((one) => !one.isHidden).map(nameOf).join(', ')],
    [texts.importing.hiddenColumns, unused.filter((one) => one.isHidden).map(nameOf).join(', ')],
  ];
}

export class Summary {
  #list = element('ul', { className: 'data' });
  root = element('fieldset', { className: 'import-summary', hidden: true },
    element('legend', { textContent: texts.importing.summary }), this.#list);

  /**
   * @param {Grid} grid
   * @param {Row[]} rows
   * @param {Row[]} ready those that the button saves
   * @param {string[][]} facts about them, each with its name
   */
  show(grid, rows, ready, facts) {
    const saved = new Set(ready);
    /** @type {(some: Row[], wanted: Row['state']) => string} */
    const count = (some, wanted) => {
      const { length } = some.filter(({ state }) => state === wanted);
      return length === 0 ? '' : formatWhole(length);
    };
    this.#list.replaceChildren(...[
      [texts.importing.new, count(ready, 'new')],
      [texts.importing.changed, count(ready, 'changed')],
      [texts.importing.unchanged, count(rows, 'unchanged')],
      ...facts.slice(0, IMPORT_ROWS_SHOWN),
      [texts.importing.others, listed(facts.slice(IMPORT_ROWS_SHOWN).map(([name]) => name))],
      ...omissionsOf(grid, rows.filter((row) => !saved.has(row))),
    ].filter(([, value]) => value !== '').map(([name, value]) => (
      element('li', {}, `${name}: `, element('b', { textContent: value })))));
  }
}
