// Finds how a sheet writes its amounts and dates. The cells vote, so a mistyped cell is reported as
// odd and does not change the meaning of the others.

import { decimalSignIn } from '../../../../format/amounts.js';
import { dateOrderIn } from '../../../../format/dates.js';
import { isCurrencyCode } from '../../../../format/sheets/currency_codes.js';

/**
 * @typedef {object} Notation
 * @property {string | null} usual the decimal sign, or the order of day and month, if it is known
 * @property {Set<string>} odd the cells that contradict the others
 */

/** @type {Record<string, string>} The signs that only one currency has. */
const SIGNS = {
  '€': 'EUR',
  '£': 'GBP',
  '₹': 'INR',
  '₺': 'TRY',
  '₪': 'ILS',
  '₴': 'UAH',
  '₽': 'RUB',
};

/**
 * The currency code in a cell or a header, or null. A sign that many currencies share, such as '$',
 * is returned as it is.
 * @param {string | number} text
 */
export function currencyIn(text) {
  return (
    String(text)
      .replace(/\beuro\b/i, 'EUR')
      .match(/\p{Sc}|\b[A-Z]{3}(?![A-Za-z])/gu)
      ?.map((sign) => SIGNS[sign] ?? sign)
      .find((code) => code.length === 1 || isCurrencyCode(code)) ?? null
  );
}

/**
 * The separator in an amount like 2,500, which can mark either decimals or thousands.
 * @param {string} text
 */
export function doubtfulSignOf(text) {
  return /^\D*[1-9]\d{0,2}([.,])\d{3}\D*$/.exec(text)?.[1];
}

/**
 * Returns a function that lists the cells which can only be read in one way.
 * @param {string[]} cells
 * @param {(cells: string[]) => string | null} wayOf
 */
function witnessesIn(cells, wayOf) {
  const ways = new Map([...new Set(cells)].map((cell) => [cell, wayOf([cell])]));
  return (/** @type {string} */ way) => cells.filter((cell) => ways.get(cell) === way);
}

/**
 * Finds the decimal sign. Few prices have three decimals, so "2,500" is a vote for the point, but
 * only an unambiguous cell can prove it.
 * @param {string[]} cells
 * @param {string | null | undefined} answer of the user
 * @returns {Notation & {isContested: boolean}}
 */
export function amountNotation(cells, answer) {
  const witnesses = witnessesIn(cells, decimalSignIn);
  const [winner, loser] = [['.', ','], [',', '.']].map(([sign, group]) => {
    const sure = witnesses(sign);
    const likely = cells.filter((cell) => doubtfulSignOf(cell) === group);
    return { sign, sure, votes: sign === answer ? Infinity : sure.length + likely.length };
  }).sort((a, b) => b.votes - a.votes);
  const isTie = winner.votes === loser.votes;
  return {
    usual: answer ?? (isTie || winner.sure.length === 0 ? null : winner.sign),
    odd: new Set(isTie ? [...winner.sure, ...loser.sure] : loser.sure),
    isContested: isTie ? winner.votes > 0 : loser.sure.length > Math.max(1, winner.sure.length),
  };
}

/**
 * Finds whether the day or the month comes first. Deciding that takes at least two unambiguous
 * cells.
 * @param {string[]} cells
 * @param {string | null | undefined} answer of the user
 * @returns {Notation}
 */
export function dayNotation(cells, answer) {
  const witnesses = witnessesIn(cells, dateOrderIn);
  const [days, months] = [witnesses('day'), witnesses('month')];
  const isClear = days.length !== months.length && days.length + months.length > 1;
  const voted = days.length > months.length ? 'day' : 'month';
  const usual = answer ?? (isClear ? voted : null);
  return { usual, odd: new Set(usual && (usual === 'day' ? months : days)) };
}
