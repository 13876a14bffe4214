// Joins a guest list's header of two lines, such as "Guest, , Companion" above
// "First, Last, First, Last".

import { COMPANION, plainHeader } from './header_parts.js';
import { NO, YES } from './marks.js';
import { isOfPerson } from './persons.js';
import { isPostal } from './postal_address.js';

/** @typedef {(header: string) => boolean} NameTest */

const ANY_ANSWER = /^(?:open-ended )?response$/i; // a survey tool writes it below each question
const DETAILS = / (?:details|info(?:rmation)?|data|daten|gegevens)$/i;
const EMERGENCY = /emergen|notfall|urgence|nood/i;

/**
 * The heading of each column, or ''. A heading spans at least two columns: the cells to its right
 * are empty, or repeat it.
 * @param {string[]} upper
 * @param {string[]} lower
 */
function groupsOf(upper, lower) {
  let group = '';
  return lower.map((cell, i) => {
    group = cell === '' ? '' : upper[i] || group;
    return group.replace(DETAILS, '');
  }).map((one, i, all) => (one === all[i - 1] || one === all[i + 1] ? one : ''));
}

/**
 * One header for each column. It includes the heading only if that adds a meaning, so that a title
 * above the header does no harm.
 * @param {string[]} upper
 * @param {string[]} lower
 * @param {NameTest} isName
 */
function joined(upper, lower, isName) {
  const groups = groupsOf(upper, lower);
  const withRepeats = groups.filter((group, i) => (
    lower.some((cell, k) => cell === lower[i] && groups[k] !== group)));
  return lower.map((cell, i) => {
    const group = groups[i];
    if (cell === '' || ANY_ANSWER.test(cell)) return upper[i] || cell;
    if (group === '') return !isName(cell) && isName(upper[i]) ? upper[i] : cell;
    const both = `${group}: ${cell}`;
    const isOwner = withRepeats.includes(group) || EMERGENCY.test(group)
      || COMPANION.test(plainHeader(group));
    const isOwned = isOfPerson(cell) || isPostal(cell)
      || lower.indexOf(cell) !== lower.lastIndexOf(cell);
    const isTelling = isName(cell) ? isOfPerson(both) && !isOfPerson(group)
      : isName(both) || isOfPerson(group);
    return (isOwner && isOwned) || isTelling || YES.test(cell) || NO.test(cell) ? both : cell;
  });
}

/**
 * Whether the line below the header continues it, and is not the first guest.
 * @param {string[]} upper
 * @param {string[]} lower
 * @param {NameTest} isName
 */
function continues(upper, lower, isName) {
  const isLabel = (/** @type {string} */ cell) => isName(cell) || ANY_ANSWER.test(cell);
  const groups = groupsOf(upper, lower);
  const hasGuest = lower.some((cell, i) => cell.includes('@')
    || (cell !== '' && !isLabel(cell) && isOfPerson(upper[i]) && groups[i] === ''));
  if (hasGuest) return false;
  // Other known headers, such as "Guest", "Card" and "Table 1", are also usual in a guest's line.
  const parts = lower.filter((cell) => isOfPerson(cell) || ANY_ANSWER.test(cell)
    || (isPostal(cell) && !/\d/.test(cell)));
  if (parts.length > 1 && 2 * lower.filter(isLabel).length >= lower.filter(Boolean).length) {
    return true;
  }
  if (lower.filter((cell, i) => groups[i] && parts.includes(cell)).length > 1) return true;
  if (!groups.some(Boolean)) return false;
  // Otherwise a name must be missing, and the line may have cells only below the headings.
  const isBlank = (/** @type {number} */ i) => (
    ['', upper[i]].includes(lower[i]) || ANY_ANSWER.test(lower[i]));
  const name = upper.findIndex((cell) => isOfPerson(cell) && !/mail|courriel|correo/i.test(cell));
  return name >= 0 && isBlank(name) && groups.every((group, i) => group !== '' || isBlank(i));
}

/** @type {import('../../../../format/sheets/columns.js').JoinHeader} */
export function joinHeader([above, head, below], isName) {
  if (continues(head, below, isName)) return { offset: 1, cells: joined(head, below, isName) };
  const isTitle = !above.slice(1).some(Boolean);
  const cells = isTitle ? head : joined(above, head, isName);
  return { offset: cells.some((cell, i) => cell !== head[i]) ? -1 : 0, cells };
}
