// Decides whether a number that the clerk typed as a paddle may be a level without its "*".

import { readAmount } from '../../../format/amounts.js';

/**
 * @typedef {object} Doubt
 * @property {number} level what the clerk may have meant
 * @property {boolean} unlessKnown a guest with this paddle settles the doubt
 */

/**
 * A level of the appeal is always in doubt. So is a multiple of 50 below the current level, since
 * auctioneers work downwards and add levels as they go. Other round numbers are in doubt only if
 * nobody has that paddle. A letter or a leading zero shows that a paddle is meant.
 * @param {string} text
 * @param {{levels?: number[], current: number, currency: string}} appeal
 * @returns {Doubt | undefined}
 */
export function doubtAbout(text, { levels = [], current, currency }) {
  if (/^0|[\p{L}#]/u.test(text)) return undefined;
  const { amount, choices = [] } = readAmount(text, { currency });
  const level = amount ?? Math.max(0, ...choices);
  if (level === 0) return undefined;
  if (levels.includes(level) || (level % 50 === 0 && level < current)) {
    return { level, unlessKnown: false };
  }
  return level % 10 === 0 || level % 25 === 0 ? { level, unlessKnown: true } : undefined;
}
