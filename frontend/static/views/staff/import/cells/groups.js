// Finds a column whose value may stand only on the first line of each group, as in
// "1, Ann" / ", Bob" / "2, Cy". Bob may as well have no table yet, so the user is asked.

import { filledCells } from '../../../../format/sheets/columns.js';
import { shortened } from '../../../../format/text.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @typedef {import('../../../../format/sheets/columns.js').Cell} Cell */

const GROUPING = ['table', 'category'];
const CELL_SHOWN = 40;

/**
 * Returns null if the sheet has no such column. `inherited` has the value of each empty cell, by
 * the number of its line.
 * @param {import('./cell_reader.js').Grid} grid
 * @param {boolean | undefined} fillsDown the user's answer
 */
export function readGroups({ columns, lines }, fillsDown) {
  const column = columns.find(({ field }) => GROUPING.includes(field ?? ''));
  // If most values are repeated, then the list gives them line by line.
  if (!column?.cells[0] || 2 * new Set(column.values).size <= column.values.length) return null;
  /** @type {Map<number, Cell>} */
  const inherited = new Map();
  /** @type {Cell} */
  let above = '';
  for (const { number, cells } of lines) {
    const cell = cells[column.index] ?? '';
    if (cell !== '') above = cell;
    else if (above !== '') inherited.set(number, above);
  }
  const first = lines.find(({ number }) => inherited.has(number));
  if (first === undefined) return null;
  const [name, entry, value] = [column.name, filledCells(first)[0], inherited.get(first.number)]
    .map((cell) => shortened(String(cell), CELL_SHOWN));
  /** @type {import('./cell_reader.js').Question} */
  const question = {
    words: texts.importing.whichGaps({ column: name, line: first.number, entry }),
    choices: [
      { words: texts.importing.asAbove({ value }), answer: { fillsDown: true } },
      { words: texts.importing.stayEmpty, answer: { fillsDown: false } },
    ],
    holds: column.field === 'table', // many lots have no category
  };
  if (!fillsDown) inherited.clear();
  return { column, inherited, question: fillsDown === undefined ? question : null };
}
