// Decides whose name and e-mail address a list gives, and asks if its lines name several people, as
// in "Attendee, Email, Guest name".

import { anyOrNone } from '../../../../format/sheets/columns.js';
import { texts } from '../../../../texts/staff_texts.js';
import { asksWhoComes } from './attendance.js';
import { anyWord, COMPANION, OTHER_SUBJECT, plainHeader } from './header_parts.js';
import { DISPLAYED, NAME_PARTS } from './person_columns.js';
import { areSame, emailsIn, likenessOf, namesOf, personsIn } from './persons.js';
import { POSTAL_COLUMNS } from './postal_address.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../../../format/sheets/columns.js').Doubt} Doubt */
/** @typedef {import('./persons.js').Person} Person */
/** @typedef {ReturnType<typeof emailsIn>} Emails */

const PARENT = anyWord('parents?|mother|father|guardian|eltern\\w*|mutter|vater|erziehungs\\w+',
  'mere|pere|responsable|madre|padres?|tutore?|genitor[ei]|ouders?|moeder|vader|verzorgers?');

/**
 * Of the persons that are the same one, keeps the one with the most names, or else the longest.
 * @param {Person[]} persons
 */
function withoutRepeats(persons) {
  const count = (/** @type {Person} */ one) => namesOf(one).filter(Boolean).length;
  const length = (/** @type {Person} */ one) => namesOf(one).join('').length;
  const ranked = [...persons].sort((a, b) => Number(b.isSure) - Number(a.isSure)
    || count(b) - count(a) || length(b) - length(a));
  return persons.filter((one) => (
    !ranked.slice(0, ranked.indexOf(one)).some((better) => areSame(better, one))));
}

/**
 * The persons to whom a column of addresses can belong. Its header decides, then its cells, and
 * then its place.
 * @param {Emails[number]} email
 * @param {Emails} emails all of them
 * @param {Person[]} persons
 */
function ownersOf({ column, owner, isSure }, emails, persons) {
  const called = persons.filter((one) => (
    one.owner === owner || (/^\d+$/.test(owner) && one.owner.split(' ').includes(owner))));
  if (owner !== '' && called.length === 1) return called;
  if (COMPANION.test(owner) || OTHER_SUBJECT.test(owner)) return [];
  if (!isSure && emails.some((other) => other.isSure)) return [];
  const likeness = persons.map((one) => likenessOf(one, column));
  const alike = persons.filter((_, i) => likeness[i] === Math.max(...likeness));
  if (alike.length === 1) return alike;
  const before = persons.findLast(({ parts }) => parts[0].column.index < column.index);
  if (before && emails.some((other) => other.column !== column && other.owner === owner)) {
    return [before];
  }
  return alike.filter((one) => !COMPANION.test(one.owner));
}

/**
 * The person whom the column's header mentions. If the header is repeated after each person, the
 * column's place decides.
 * @param {Column} column
 * @param {Column[]} columns
 * @param {Person[]} persons
 */
function subjectOf(column, columns, persons) {
  const before = (/** @type {Column} */ { index }) => (
    persons.findLast(({ parts }) => parts[0].column.index < index));
  if (columns.some((other) => other.name === column.name && before(other) !== before(column))) {
    return before(column);
  }
  const words = plainHeader(column.name).split(' ');
  return persons.findLast(({ owner }) => (
    /\p{L}/u.test(owner) && owner.split(' ').every((word) => words.includes(word))));
}

/**
 * Takes the person's own answer to the invitation, and leaves out the others' postal addresses.
 * @param {Person} person
 * @param {Column[]} columns
 * @param {Person[]} persons
 */
function detailsOf(person, columns, persons) {
  const answers = columns.filter((column) => column.field === null && asksWhoComes(column)
    && subjectOf(column, columns, persons) === person);
  const foreign = columns.filter((column) => (column.field ?? '') in POSTAL_COLUMNS
    && (subjectOf(column, columns, persons) ?? person) !== person);
  return [...answers.map((column) => ({ column, field: 'attendance' })),
    ...foreign.map((column) => ({ column, field: null }))];
}

/**
 * Asks which of the persons each line means. Meanwhile the preview has the most likely one.
 * @param {Person[]} persons
 * @param {Column[]} names the columns of all names
 * @param {Emails} emails
 * @param {Column[]} guessed the columns that may hold further details of the persons
 * @returns {Doubt[]}
 */
function whoIsMeant(persons, names, emails, guessed = []) {
  const all = [...names, ...emails.map(({ column }) => column)];
  const others = guessed.filter((column) => !all.includes(column));
  const choices = persons.map((person) => {
    const own = emails.filter((email) => ownersOf(email, emails, persons).includes(person));
    const used = [...person.parts, ...own.map(({ column }) => ({ column, field: 'email' }))];
    const unused = all.filter((column) => !used.some((part) => part.column === column));
    // Each sign against the person weighs more than all later ones.
    const rank = [
      COMPANION.test(person.owner), own.length === 0,
      own[0]?.column.index < person.parts[0].column.index, !person.isSure,
    ].reduce((sum, isAgainst) => 2 * sum + Number(isAgainst), 0);
    const also = [...used.slice(1), ...unused.map((column) => ({ column, field: null })),
      ...detailsOf(person, others, persons)];
    return { rank, choice: { ...used[0], also } };
  }).sort((a, b) => a.rank - b.rank).map(({ choice }) => choice);
  for (const { column, field } of [choices[0], ...choices[0].also]) column.field = field;
  const words = persons.some(({ isSure }) => isSure) ? texts.importing.twoPeople : undefined;
  return [{ field: 'name', words, choices }];
}

/** @param {Person[]} persons */
const columnsOf = (persons) => persons.flatMap(({ parts }) => parts.map(({ column }) => column));

/**
 * The question for a bid sheet whose headers name several people.
 * @param {Column[]} guessed the columns that the user has not assigned
 * @returns {Doubt[]}
 */
export function companionDoubts(guessed) {
  const filled = guessed.filter(({ values }) => values.length > 0);
  const all = personsIn(filled).filter(({ isSure }) => isSure);
  const persons = withoutRepeats(all);
  if (persons.length < 2 || columnsOf(all).every(({ field }) => field === null)) return [];
  return whoIsMeant(persons, columnsOf(all), emailsIn(filled).filter(({ isSure }) => isSure));
}

/**
 * Takes the columns with the addresses of a list that has one person in each line.
 * @param {Emails} emails
 * @param {Person[]} persons who are all the same one
 * @returns {Doubt[]}
 */
function takeEmails(emails, persons) {
  const possible = emails.filter(({ owner }) => (
    !COMPANION.test(owner) && !OTHER_SUBJECT.test(owner)));
  const own = possible.filter(({ owner, isSure }) => (
    (isSure && !/\p{L}/u.test(owner)) || persons.some((one) => owner && one.owner === owner)));
  // Beside a parent's address, the name may be that of the child.
  const isOnly = possible.length === 1 && !PARENT.test(possible[0].owner);
  const taken = own.length === 0 && isOnly ? possible : own;
  for (const { column } of taken) column.field = 'email';
  return taken.length > 0 ? [] : anyOrNone(emails.map(({ column }) => column), 'email');
}

/**
 * Assigns the columns of a guest list that have the guest's name and e-mail address.
 * @param {Column[]} guessed the columns with values that the user has not assigned
 * @param {Column[]} chosen those that the user has assigned
 * @returns {Doubt[]}
 */
export function findGuest(guessed, chosen) {
  const emails = chosen.some(({ field }) => field === 'email') ? [] : emailsIn(guessed);
  for (const column of guessed) if (column.field === 'email') column.field = null;
  const isNameChosen = chosen.some(({ field }) => field === 'name' || field === 'first_name');
  const all = isNameChosen ? [] : personsIn(guessed);
  const persons = withoutRepeats(all);
  const isDisplayed = guessed.some(({ field, name }) => field === 'name' && DISPLAYED.test(name));
  const [person] = persons;
  if (person === undefined || (isDisplayed && !persons.some(({ isSure }) => isSure))) {
    return takeEmails(emails, all);
  }
  const names = guessed.filter((column) => columnsOf(all).includes(column)
    || ((column.field ?? '') in NAME_PARTS && !DISPLAYED.test(column.name)
      && (column.field !== 'first_name' || persons.length > 1))); // initials stay
  if (persons.length > 1) {
    for (const column of guessed) if (column.field === 'name') column.field = null;
    return whoIsMeant(persons, names, emails, guessed);
  }
  const parts = person.parts.filter(({ field }) => !chosen.some((one) => one.field === field));
  if (parts.length === 0) return takeEmails(emails, all);
  for (const column of guessed) {
    if (names.includes(column) || parts.some(({ field }) => field === column.field)) {
      column.field = null;
    }
  }
  if (person.isSure && !COMPANION.test(person.owner)) {
    for (const { column, field } of parts) column.field = field;
    return takeEmails(emails, all);
  }
  const [first, ...also] = parts;
  const [none, ...others] = parts.map(({ column }) => ({ column, field: null }));
  const choices = [{ ...first, also }, { ...none, also: others }];
  return [{ field: 'name', choices }, ...takeEmails(emails, all)];
}
