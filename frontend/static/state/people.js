// Finds people by what the desk types, and formats their labels. A bare number is a paddle; an
// account's number is written with "#".

import { searchable, spellingsOf } from '../format/search.js';
import { bytesOf, shortened } from '../format/text.js';
import { PADDLE_BYTES, TEXT_SHOWN } from '../limits.js';
import { texts } from '../texts/texts.js';

/**
 * An account, or with `number` null a bidder under a free name.
 * @typedef {Pick<Api.Account, 'name' | 'email' | 'paddle' | 'merged_into'>
 *   & {number: number | null, other_paddles?: string[], listed?: boolean}} Person
 */

/**
 * Checks the email address too, since a guest who signed up by mail may have no name yet.
 * @param {Pick<Person, 'name' | 'email'>} person
 */
export function isUnusedSlip({ name, email }) {
  return !name && !email;
}

/**
 * Normalises a paddle in the same way as the server's paddle_key().
 * @param {string} paddle
 */
export function paddleKey(paddle) {
  return paddle.trim().replace(/\s+/g, ' ').normalize().toLowerCase().replace(/0*(\d+)/g, '$1');
}

/** @param {string} paddle */
export function paddleProblem(paddle) {
  const isRight = bytesOf(paddle).length <= PADDLE_BYTES && !paddle.normalize('NFKC').includes('#');
  return isRight ? null : texts.account.paddleWanted({ most: PADDLE_BYTES });
}

/**
 * "O’Hart, Ann" has the words "ann" and "ohart". An import recognises an account by them.
 * @param {string} name
 */
export function wordsOf(name) {
  return searchable(name.replace(/['’‘`´ʼ]/g, '')).split(',').reverse().join(' ')
    .split(/[\s\p{P}]+/u).filter(Boolean);
}

/**
 * Returns the matches of the first test that finds anybody: account number, paddle, whole email
 * address, whole name, the beginnings of a name's words, and last a part of an email address. A
 * merged account is replaced by the account that it was merged into.
 * @template {Person} One
 * @param {One[]} people
 * @param {string} typed
 * @returns {One[]}
 */
export function findPeople(people, typed) {
  for (const fits of signsOf(typed.trim())) {
    const found = people.filter(fits).map((one) => holderOf(people, one));
    if (found.length > 0) return [...new Set(found)];
  }
  return [];
}

/**
 * Enter acts without a choice only if findPeople() returns one person, and this is true of her: the
 * text is her number, her paddle, her whole address, her whole name, or one whole word of her name.
 * So "Ann Lee" is sure neither of Annabel Leeson nor of Lee Ann Baker.
 * @param {Person} person
 * @param {string} typed
 */
export function isSureMatch(person, typed) {
  const text = typed.trim();
  const parts = partsOf(person.name ?? '');
  const isPart = (/** @type {string[]} */ words) => words.length === 1 && parts.includes(words[0]);
  return exactSignsOf(text).some((fits) => fits(person))
    || (!/^#|^\d+$|@/.test(text) && spelledWordsOf(text).some(isPart));
}

/**
 * A looser filter for a list that shrinks as the user types: it accepts a match by any test of
 * findPeople(), and any substring of the name or the email address.
 * @param {string} typed
 * @returns {(person: Person) => boolean}
 */
export function resembling(typed) {
  const signs = signsOf(typed.trim());
  const parts = spellingsOf(typed.trim()).filter((part) => !/^\d+$/.test(part));
  return (person) => signs.some((fits) => fits(person))
    || spellingsOf(`${person.name ?? ''} ${person.email ?? ''}`)
      .some((whole) => parts.some((part) => whole.includes(part)));
}

/**
 * @template {Person} One
 * @param {One[]} people
 * @param {One} person
 */
export function holderOf(people, person) {
  if (person.merged_into === undefined) return person;
  return people.find(({ number }) => number === person.merged_into) ?? person;
}

/**
 * The tests for something whole. A name of one word is not among them, since "Ann" may as well be
 * the beginning of another guest's name.
 * @param {string} text
 * @returns {((person: Person) => boolean)[]}
 */
function exactSignsOf(text) {
  if (text === '') return [];
  if (text.startsWith('#')) return [({ number }) => number === Number(text.slice(1))];
  const key = paddleKey(text);
  const names = spelledWordsOf(text).filter(({ length }) => length > 1).map(String);
  return [
    ({ number, name, paddle = String(number ?? name), other_paddles: others }) => (
      [paddle, ...others ?? []].some((one) => one !== null && paddleKey(one) === key)),
    ({ email }) => email?.toLowerCase() === searchable(text),
    ({ name }) => spelledWordsOf(name ?? '').some((words) => names.includes(String(words))),
  ];
}

/**
 * @param {string} text
 * @returns {((person: Person) => boolean)[]}
 */
function signsOf(text) {
  // A number matches only a whole paddle: 1 finds neither paddle 12 nor a guest named "Table 1".
  if (/^#|^\d*$/.test(text)) return exactSignsOf(text);
  const spellings = spelledWordsOf(text).filter(({ length }) => length > 0);
  const part = searchable(text);
  return [
    ...exactSignsOf(text),
    ({ name }) => spellings.some((words) => beginWordsOf(name ?? '', words)),
    ({ email }) => /[@.]/.test(part) && (email ?? '').toLowerCase().includes(part),
  ];
}

/**
 * The words of each spelling.
 * @param {string} name
 */
function spelledWordsOf(name) {
  return spellingsOf(name).map(wordsOf);
}

/**
 * O’Hart is also found by "Hart" and "O Hart".
 * @param {string} name
 */
function partsOf(name) {
  return [name, name.replace(/[^\p{L}\p{M}\p{N}]|ʼ/gu, ' ')].flatMap(spelledWordsOf).flat();
}

/**
 * @param {string} name
 * @param {string[]} words
 */
function beginWordsOf(name, words) {
  const parts = partsOf(name);
  return words.every((word) => parts.some((one) => one.startsWith(word)));
}

/**
 * The paddle, unless it is the account's number.
 * @param {Person} person
 */
export function ownPaddleOf({ number, paddle }) {
  return paddle && paddle !== String(number) ? paddle : null;
}

/**
 * "Ann #42", or with another paddle "Ann (Paddle 7)". A guest of a sale who has no paddle there is
 * "Ann", since her number could be taken for one.
 * @param {Person} person
 */
export function labelOf(person, longestName = TEXT_SHOWN) {
  const paddle = ownPaddleOf(person);
  if (person.paddle === null && person.listed !== undefined && person.name) {
    return shortened(person.name, longestName);
  }
  const sign = paddle === null ? `#${person.number}` : `(${texts.invoice.paddle} ${paddle})`;
  return `${shortened(person.name ?? '', longestName)} ${sign}`.trim();
}
