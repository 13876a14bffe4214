// Reads the headings of a guest list: tables, and groups such as "Waiting list".

import { texts } from '../../../../texts/staff_texts.js';
import { addTo } from '../cells/picture_files.js';
import { declines } from './attendance.js';
import { mayBeHeading } from './other_lines.js';

/** @typedef {import('./guest_lines.js').GuestLine} GuestLine */

const TABLE_WORD = '(?:table|tisch|mesa|tavolo|tafel)';
export const TABLE_HEADING = new RegExp(
  `^${TABLE_WORD}(?: ?(?:(?:n[or°º]?\\.?|#) ?)?(\\d+[a-z]?)| ([a-z]\\d*))\\b`, 'i');
const WITH_TABLE_WORD = new RegExp(`${TABLE_WORD}\\b`, 'i');

/** @type {((line: GuestLine) => boolean)[]} what a heading can have, and a name seldom has */
const WORDINGS = [/\d/, /^\S+$/, /\s\p{Ll}\S*$/u, /^\P{Ll}*\p{Lu}\P{Ll}*$/u]
  .map((pattern) => ({ guest }) => pattern.test(guest.name));

/**
 * The lines of one cell whose shape differs from that of the guests. Each may be a heading.
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {GuestLine[]} all
 */
export function oddLinesOf({ groups }, all) {
  const lines = all.filter(({ skipped }) => !skipped);
  // A note, or the table on the first line of a group, is nothing that every guest would have.
  const hasOnlyName = (/** @type {GuestLine} */ { cells }) => cells.filled.length === 1
    || (cells.filled.length === 2 && (cells.unused().some(({ text }) => text !== '')
      || (groups !== null && cells.text('table') !== '')));
  const rare = [hasOnlyName, ...WORDINGS]
    .filter((has) => 2 * lines.filter(has).length <= lines.length);
  const hasTables = all.some((line) => line.skipped && TABLE_HEADING.test(line.cells.filled[0]));
  return new Set(lines.filter((line) => mayBeHeading(line.cells) && !line.guest.email
    && (rare.some((has) => has(line)) || (hasTables && WITH_TABLE_WORD.test(line.guest.name)))));
}

/**
 * Gives each guest the table of her heading, and a warning if her heading is not that of the guests
 * who are coming. An odd line begins a group only in a list that begins with one, since it may as
 * well be a guest without an address.
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {GuestLine[]} all
 * @param {Set<GuestLine>} odd
 */
export function readSections(sheet, all, odd) {
  const isGrouped = all.length > 0 && (odd.has(all[0]) || all[0].skipped !== '');
  /** @type {Map<string, GuestLine[]>} */
  const groups = new Map();
  let [heading, table] = ['', ''];
  for (const line of all) {
    const [text] = line.cells.filled;
    const [, number, letter] = (line.skipped && TABLE_HEADING.exec(text)) || [];
    const isNoName = odd.has(line)
      && (WITH_TABLE_WORD.test(text) || WORDINGS.some((has) => has(line)));
    if (number ?? letter) table = number ?? letter;
    else if (isNoName && table) table = '';
    else if (line.skipped === texts.importing.heading || (odd.has(line) && isGrouped && !table)) {
      [heading, table] = [text, ''];
    } else if (!line.skipped) {
      line.table = table;
      if (heading) addTo(groups, heading, line);
    }
  }
  const choices = [...groups].map(([text, { length }], i) => (
    { text, count: length, isProposed: i === 0 && isGrouped && !declines(text) }));
  const coming = choices.every(({ isProposed }) => isProposed) ? new Set(groups.keys())
    : sheet.askToTick('headings', texts.importing.whichSections, choices);
  for (const [text, lines] of [...groups].filter(([name]) => !coming.has(name))) {
    for (const line of lines) line.absences.push(texts.importing.belowHeading({ heading: text }));
  }
}
