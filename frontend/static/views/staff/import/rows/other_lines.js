// Recognises the lines of a list that are not entries: headings and totals.

const TOTAL = '(?:(?:sub|grand|sous)[- ]?)?tota(?:ls?|le|al)|sum|(?:zwischen|gesamt|end)?summe'
  + '|(?:ins)?gesamt(?:betrag)?|übertrag|anzahl';
export const ONLY_TOTAL = new RegExp(`^(?:${TOTAL}) ?:?$`, 'i');
export const WITH_TOTAL = new RegExp(`^(?:${TOTAL})[\\s:]|\\s(?:${TOTAL}):?$`, 'i');

/**
 * Whether the line has only one cell, with a word in it.
 * @param {import('../cells/cell_reader.js').CellReader} cells
 */
export function mayBeHeading({ filled, isBroken, isEntry }) {
  return !isBroken && !isEntry && filled.length === 1 && /\p{L}{3}/u.test(filled[0]);
}

/**
 * @param {import('../cells/cell_reader.js').CellReader} cells
 * @param {string} reason
 * @returns {import('../form/import_form.js').Row}
 */
export function skippedRow({ line, filled }, reason) {
  return { line, state: 'skipped', cells: () => [filled.join(' · ')], words: () => [reason] };
}
