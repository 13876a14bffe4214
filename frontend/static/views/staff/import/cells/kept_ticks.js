// Keeps the user's ticks in the browser, so that a list means the same when she imports it again.

import { IMPORT_TICKS, TEXT_SHOWN } from '../../../../limits.js';
import { loadJson, saveText } from '../../../../state/storage.js';

/** @typedef {{words: string, text: string, isTicked: boolean}} Tick words: of the question */

const KEY = 'gavel.importTicks';

/** @returns {Tick[]} */
export function loadTicks() {
  const ticks = loadJson(KEY);
  return Array.isArray(ticks) ? ticks : [];
}

/**
 * Keeps the answers that differ from the page's proposal.
 * @param {import('./cell_reader.js').Ticking} ticking
 * @param {string[]} ticked
 */
export function saveTicks({ words, choices }, ticked) {
  const others = loadTicks().filter((tick) => (
    tick.words !== words || !choices.some(({ text }) => text === tick.text)));
  const own = choices
    .filter(({ text, isProposed }) => (
      ticked.includes(text) !== isProposed && text.length <= TEXT_SHOWN))
    .map(({ text, isProposed }) => ({ words, text, isTicked: !isProposed }));
  saveText(KEY, JSON.stringify([...others, ...own].slice(-IMPORT_TICKS)));
}
