// Recognises the ticks and remarks that say whether a line counts.

import { texts } from '../../../../texts/staff_texts.js';
import { nameOf } from '../cells/cell_reader.js';

/** @typedef {import('../cells/cell_reader.js').CellReader} CellReader */

export const YES = /^(?:y(?:es)?|ja?|x|1|true|wahr|oui|s[iíì]|[✓✔☑])$/i;
export const NO = /^(?:no?|nein|non|nee|0|false|falsch|☐)$/i;

/** The words for a lot or a bid that was taken back, as a part of a pattern. */
export const STRUCK = 'withdrawn|cancell?ed|void(?:ed)?|retracted|deleted|removed|rejected|invalid'
  + '|refunded|(?:crossed|struck) out|zurückgezogen|storniert|gestrichen|gelöscht|ungültig|retiré';
const IS_STRUCK = new RegExp(`^(?:${STRUCK})[.!?]?$`, 'i');

/**
 * Whether a column holds only ticks. A column of only 0 and 1 does not count: it may hold paddles.
 * @param {(string | number)[]} values
 */
export function areTicks(values) {
  const words = values.map(String);
  return words.every((word) => YES.test(word) || NO.test(word))
    && words.some((word) => /\D/.test(word));
}

/**
 * A sentence for each unused column that strikes the line out, such as "Notes: void" or "Void: x".
 * @param {CellReader} cells
 */
export function strikesOf(cells) {
  return cells.unused()
    .filter(({ column, text }) => (
      IS_STRUCK.test(text) || (IS_STRUCK.test(column.name) && YES.test(text))))
    .map(({ column, text }) => (
      texts.importing.inCell({
        column: nameOf(column), cell: text, cause: texts.importing.mayNotCount,
      })));
}

/**
 * Whether an unused column such as "Anonymous" is ticked.
 * @param {CellReader} cells
 */
export function isAnonymous(cells) {
  return cells.unused().some(({ column, text }) => /anonym/i.test(column.name) && YES.test(text));
}
