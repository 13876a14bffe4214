// Turns the stored value of a workbook's cell into the value that a spreadsheet shows.

import { isCurrencyCode } from './currency_codes.js';
import {
  format, getFormatFromId, getFormatInfo, isValidFormat, round,
} from '../../vendor/numfmt.js';
import { walkXml } from './xml.js';

/** @typedef {{cell: string | number, look?: import('./csv_lines.js').Look}} Shown */
/** @typedef {(stored: number) => Shown} Style */

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const PATTERN_LENGTH = 255; // the most that a spreadsheet writes

/**
 * @param {string} xml of the styles
 * @param {number} dayZero of the workbook's calendar, in Unix milliseconds
 * @returns {Style[]}
 */
export function readStyles(xml, dayZero) {
  /** @type {Map<number, Style>} */
  const byId = new Map();
  /** @type {number[]} */
  const ids = [];
  walkXml(xml, {
    numFmt: ({ numFmtId, formatCode = '' }, parent) => {
      if (parent === 'numFmts') byId.set(Number(numFmtId), styleOf(formatCode, dayZero));
    },
    xf: ({ numFmtId }, parent) => {
      if (parent === 'cellXfs') ids.push(Number(numFmtId) || 0);
    },
  });
  // The currency of a built-in format is that of the computer that shows it.
  return ids.map((id) => (
    byId.get(id) ?? styleOf(getFormatFromId(id).replaceAll('$', ''), dayZero)));
}

/**
 * @param {string} pattern
 * @param {number} dayZero
 * @returns {Style}
 */
function styleOf(pattern, dayZero) {
  if (pattern.length > PATTERN_LENGTH || !isValidFormat(pattern)) return (cell) => ({ cell });
  const { type, isDate, isPercent, maxDecimals, scale } = getFormatInfo(pattern);
  if (isDate) return (days) => ({ cell: shownTime(dayZero + days * DAY_MS) ?? days });
  if (isPercent) return (part) => ({ cell: `${round(100 * part, maxDecimals)}%` });
  // In a format, "[$€-407]" is a currency sign with a locale, but "_€" is only a blank as wide as
  // "€".
  const currency = pattern.replace(/\[\$|_.|\\/g, '').match(/\p{Sc}|\b[A-Z]{3}\b/gu)
    ?.find((name) => name.length === 1 || isCurrencyCode(name));
  // The number of a lot or a paddle, such as 007 or A-12.
  if (currency === undefined && /^(?:0|(?:"[A-Z]+-?"|\\[A-Z-]|-)+)0+$/.test(pattern)) {
    return (number) => ({ cell: format(pattern, number, { throws: false }) });
  }
  const isRounded = ['number', 'grouped', 'currency'].includes(type) && scale === 1
    && !/general|\[[<>=]/i.test(pattern);
  return (stored) => {
    const cell = isRounded ? round(stored, maxDecimals) : stored;
    if (round(stored, 2) !== round(cell, 2)) return { cell, look: { currency, stored } };
    return currency === undefined ? { cell } : { cell, look: { currency } };
  };
}

/**
 * A day, a time of day, or both; null if there is no such time.
 * @param {number} ms the written time, as if it were UTC
 */
export function shownTime(ms) {
  const date = new Date(Math.round(ms / MINUTE_MS) * MINUTE_MS);
  if (!(date.getUTCFullYear() > 0 && date.getUTCFullYear() <= 9_999)) return null;
  const [day, time] = date.toISOString().slice(0, 16).split('T');
  if (/^(?:1899-12-3.|1904-01-01)$/.test(day)) return time; // the day 0 of either calendar
  return time === '00:00' ? day : `${day} ${time}`;
}

/**
 * A workbook writes a control character as _x000D_.
 * @param {string} stored
 */
export function shownText(stored) {
  return stored.replace(/_x([\da-fA-F]{4})_/g, (_, code) => String.fromCharCode(parseInt(code, 16)))
    .replace(/\r+\n?/g, '\n').trim().normalize();
}
