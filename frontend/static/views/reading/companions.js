// Recognises a list that has two people in each line, as in "Name, Email, Guest name".

import { nameTest } from '../../format/sheets/columns.js';
import { texts } from '../../texts/staff_texts.js';
import { areWords } from '../sheets/lot_columns.js';
import { hasWordsOf } from '../sheets/people.js';
import { PERSON_COLUMNS } from './person_columns.js';

/** @typedef {import('../../format/sheets/columns.js').Column} Column */

const OF_GUEST = /guest|attendee|bidder|gast(?!geber)|gäste|bieter/i;
const OF_HOST = new RegExp('^(?:(?:your|ihr) name|(?:purchaser|buyer|host|member|contact|registrant'
  + '|käufer|gastgeber|mitglied|besteller)(?:in|\\W?name)?)\\W*$', 'i');
const NAME_PARTS = ['name', 'first_name', 'last_name'];
const TESTS = [...NAME_PARTS, 'email'].map((field) => (
  { field, isName: nameTest({ [field]: PERSON_COLUMNS[field] }) }));

/** @param {Column} column */
function meaningOf({ field, name, values }) {
  if (field !== null) return field;
  const isHost = OF_HOST.test(name) && areWords(values);
  return isHost ? 'name' : TESTS.find(({ isName }) => isName(name))?.field ?? null;
}

/**
 * The first column with each part of a name, and the first with an e-mail address.
 * @param {Column[]} columns
 */
function personIn(columns) {
  return TESTS.flatMap(({ field }) => {
    const column = columns.find((one) => meaningOf(one) === field);
    return column === undefined ? [] : [{ column, field }];
  });
}

/**
 * Whether each line with a host has the same name, or a part of it, in the columns of the guest.
 * @param {Column[]} host
 * @param {Column[]} guest
 */
function areSamePeople(host, guest) {
  return host[0].cells.every((_, line) => {
    const [one, other] = [host, guest].map((columns) => (
      columns.map(({ cells }) => cells[line]).join(' ').trim()));
    return one === '' || (other !== '' && (hasWordsOf(one, other) || hasWordsOf(other, one)));
  });
}

/**
 * @param {ReturnType<typeof personIn>} person
 * @param {Column[]} unused
 */
function choiceOf([first, ...others], unused) {
  return { ...first, also: [...others, ...unused.map((column) => ({ column, field: null }))] };
}

/**
 * "Guest name" is the guest's name in one list, and that of a companion in another. If further
 * columns hold the names of different people, the preview uses those columns, and the page asks the
 * user which of the two people each line means.
 * @param {Column[]} guessed the columns that the user has not assigned
 * @returns {import('../../format/sheets/columns.js').Doubt[]}
 */
export function companionDoubts(guessed) {
  const named = guessed.filter((column) => (
    column.values.length > 0 && TESTS.some(({ field }) => field === meaningOf(column))));
  const ofGuest = named.filter(({ name }) => OF_GUEST.test(name));
  const ofHost = named.filter((column) => !ofGuest.includes(column));
  const [host, guest] = [personIn(ofHost), personIn(ofGuest)];
  const [hostNames, guestNames] = [host, guest].map((parts) => (
    parts.filter(({ field }) => field !== 'email').map(({ column }) => column)));
  if (hostNames.length === 0 || !guestNames.some(({ field }) => field !== null)) return [];
  // "Guest name" and "Surname" can also be the two parts of one name.
  const isOneName = host.every(({ field }) => field === 'last_name' || field === 'email')
    && guest.every(({ field }) => field !== 'last_name');
  if (isOneName || areSamePeople(hostNames, guestNames)) return [];

  // An email address under a neutral header can be that of either person.
  const isShared = (/** @type {Column} */ column) => (
    meaningOf(column) === 'email' && !guest.some(({ field }) => field === 'email'));
  const choices = [
    choiceOf(host, ofGuest), choiceOf(guest, ofHost.filter((column) => !isShared(column))),
  ];
  for (const { column, field } of [choices[0], ...choices[0].also]) column.field = field;
  return [{ field: 'name', words: texts.importing.twoPeople, choices }];
}
