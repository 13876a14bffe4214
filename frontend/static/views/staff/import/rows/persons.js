// Groups the columns of names and e-mail addresses by the person whom they describe.

import { wordsOf } from '../../../../state/people.js';
import { isNothing } from '../cells/cell_reader.js';
import { areWords } from '../cells/lot_columns.js';
import { hasWordsOf } from '../cells/people.js';
import {
  anyWord, areDistinct, COMPANION, headerSplitter, mostlyMatch, OTHER_SUBJECT, plainHeader,
  plainText, ROLE, telling,
} from './header_parts.js';
import { NO, YES } from './marks.js';
import {
  ANY_NAME, areEmails, DISPLAYED, EMAIL_NAMES, NAME_PARTS, PARTICLE,
} from './person_columns.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {{column: Column, field: string}} Part */
/**
 * @typedef {object} Person
 * @property {string} owner the words of the headers that say who it is, such as "guest 2", or ''
 * @property {Part[]} parts of the name
 * @property {boolean} isSure the headers name a person, and not only the cells suggest one
 */

const FULL_NAME = /^\p{Lu}[\p{L}'’.-]*,?(?: [\p{L}'’.&-]+,?){0,5} \p{Lu}[\p{L}'’.-]+$/u;
const NO_NAME = /[\d@]|\b(?:inc|ltd|llc|gmbh)\b/i;
const KNOWN_OWNER = new RegExp(`${COMPANION.source}|${ROLE.source}|\\d|ticket|second`, 'g');
const ADDITIONS = ['middle_name', 'second_last_name', 'name_suffix'];
const PERSONS_SEEN = 20;
const KIND_OF_EMAIL = anyWord('primary|secondary|home|work|business|personal|other|alternat\\w+',
  'address|privat\\w*|primare?|sekundare?|zweite|geschaftlich|dienstlich|adresse|principale?',
  'secondaire|professionnel\\w*|secundari[oa]|secondari[oa]|primair|secundair|werk|prive|contact');

const splitName = headerSplitter({ ...NAME_PARTS, name: `${NAME_PARTS.name}, ${ANY_NAME}` });
const splitEmail = headerSplitter({ email: EMAIL_NAMES });

/** @param {string} owner whether each of its words is a role or a number */
function isKnownOwner(owner) {
  return owner !== 'ticket' && owner.replace(KNOWN_OWNER, '').trim() === '';
}

/** @param {string[]} words */
function ownerOf(words) {
  return words.filter((word) => word !== 'name').sort().join(' ').replace('one plus', 'plus one');
}

/**
 * Whether the header names a part of a name or an e-mail address, and at most its owner besides.
 * @param {string} header
 */
export function isOfPerson(header) {
  const split = splitName(header) ?? splitEmail(header);
  return split !== undefined && !header.includes('@') && isKnownOwner(ownerOf(split.others));
}

/**
 * The column as a person of its own, if it holds names or a part of them.
 * @param {Column} column
 * @param {Column} [emails] the first column of addresses
 * @returns {Person | undefined}
 */
function personOf(column, emails) {
  const values = column.values.map(String).filter((text) => !isNothing(text));
  const split = splitName(column.name);
  const owner = ownerOf(split?.others ?? telling(plainHeader(column.name).split(' ')));
  const isSure = isKnownOwner(owner) && (split !== undefined || /\D/.test(owner));
  /** @type {(field: string) => Person} */
  const having = (field) => ({ owner, isSure, parts: [{ column, field }] });
  if (values.length === 0 || !areWords(values) || areEmails(values)) return undefined;
  if (split && isSure) return having(split.meaning);
  if (values.every((text) => PARTICLE.test(text)) && values.some((text) => /^\p{Ll}/u.test(text))
    && !/lang|sprache|locale|idioma|lingua|taal|land|country/.test(owner)) { // "de" is German, too
    return { ...having('middle_name'), owner: '', isSure: true };
  }
  const names = { ...column, values: values.filter((text) => !YES.test(text) && !NO.test(text)) };
  if (names.values.length === 0 || mostlyMatch(names, NO_NAME)) return undefined;
  const person = having(split?.meaning ?? 'name');
  // Whatever the header says, the addresses can show that these are the names of their owners.
  if (emails && mostlyMatch(names, FULL_NAME) && 2 * likenessOf(person, emails) > values.length) {
    return person;
  }
  const header = plainHeader(column.name);
  if (!isSure && OTHER_SUBJECT.test(header)) return undefined;
  const isNamed = split !== undefined || isSure || COMPANION.test(header);
  const areNames = isNamed ? areDistinct(names) || mostlyMatch(names, FULL_NAME)
    : areDistinct(names) && mostlyMatch(names, FULL_NAME);
  return areNames ? person : undefined;
}

/** @type {(person: Person, field: string) => boolean} */
const has = ({ parts }, field) => parts.some((part) => part.field === field);
/** @type {(person: Person, field: string) => boolean} */
const hasOnly = ({ parts }, field) => (
  parts.every((part) => [field, 'middle_name', 'name_suffix'].includes(part.field)));

/**
 * Adds the parts of `rest` to the person if they complete one name, although their headers differ:
 * "Guest name" and "Surname", or "Apellido 1" and "Apellido 2".
 * @param {Person} person
 * @param {Person} rest
 */
function absorbs(person, rest) {
  const isNumbered = /^\d?$/.test(rest.owner);
  if ([person, rest].some(({ isSure, owner }) => !isSure || COMPANION.test(owner))) return false;
  const surname = person.parts.find(({ field }) => field === 'last_name');
  if (rest.parts.every(({ field }) => ADDITIONS.includes(field))) {
    person.parts.push(...rest.parts);
  } else if (!hasOnly(rest, 'last_name')) return false;
  else if (surname === undefined && (isNumbered || hasOnly(person, 'first_name'))) {
    person.parts.push(...rest.parts);
  } else if (surname && isNumbered && !has(person, 'second_last_name')) {
    // Before a surname, "Second name" is a middle name.
    const isMiddle = /second/i.test(surname.column.name);
    if (isMiddle) surname.field = 'middle_name';
    person.parts.push(...rest.parts.map(({ column, field }) => (
      { column, field: isMiddle || field !== 'last_name' ? field : 'second_last_name' })));
  } else return false;
  return true;
}

/**
 * The persons in the order of their columns. Two of them can be the same one, see areSame().
 * @param {Column[]} columns with values
 */
export function personsIn(columns) {
  /** @type {Person[]} */
  const persons = [];
  const emails = columns.find(({ values }) => areEmails(values));
  for (const column of columns) {
    const isFree = column.field === null || column.field in NAME_PARTS;
    const found = isFree && !DISPLAYED.test(column.name) ? personOf(column, emails) : undefined;
    if (found === undefined) continue;
    const [{ field }] = found.parts;
    const person = persons.findLast(({ owner }) => owner === found.owner);
    const isMissing = person && (field === 'middle_name' || !has(person, field));
    if (isMissing) person.parts.push(...found.parts);
    else if (persons.length < PERSONS_SEEN) persons.push(found);
  }
  const isWhole = (/** @type {Person} */ one) => has(one, 'name') || has(one, 'first_name');
  const whole = persons.filter(isWhole);
  return persons.filter((rest) => isWhole(rest) || !whole.some((person) => absorbs(person, rest)));
}

/**
 * The person's name in each of the first lines, with its words in the order of the columns.
 * @param {Person} person
 */
export function namesOf({ parts }) {
  return parts[0].column.cells.map((_, line) => parts.map(({ column }) => column.cells[line])
    .filter((cell) => !isNothing(cell)).join(' '));
}

/**
 * Whether both have the same name, or a part of it, in each line that names both.
 * @param {Person} one
 * @param {Person} other
 */
export function areSame(one, other) {
  const others = namesOf(other);
  const pairs = namesOf(one).map((name, line) => [name, others[line]])
    .filter((pair) => pair.every(Boolean));
  return pairs.length > 0 && pairs.every(([a, b]) => hasWordsOf(a, b) || hasWordsOf(b, a));
}

/**
 * The columns of e-mail addresses, under any header.
 * @param {Column[]} columns with values
 * @returns {{column: Column, owner: string, isSure: boolean}[]}
 */
export function emailsIn(columns) {
  const free = columns.filter(({ field }) => field === null || field === 'email');
  const full = free.filter(({ values }) => areEmails(values));
  // A form without sign-in writes "anonymous" into each cell of its own column.
  const named = free.filter(({ field, values }) => field === 'email'
    && !values.every((cell) => /^anonym\w*$/i.test(String(cell))));
  return (full.length > 0 ? full : named).slice(0, PERSONS_SEEN).map((column) => {
    const split = splitEmail(column.name);
    const words = split?.others ?? telling(plainHeader(column.name).split(' '));
    const owner = ownerOf(words.filter((word) => !KIND_OF_EMAIL.test(word)));
    return { column, owner, isSure: split !== undefined && isKnownOwner(owner) };
  });
}

/**
 * The number of words of the person’s names that the addresses in the same lines contain.
 * @param {Person} person
 * @param {Column} emails
 */
export function likenessOf(person, emails) {
  return namesOf(person).reduce((count, name, line) => {
    const mailbox = plainText(String(emails.cells[line]).split('@')[0]);
    return count + wordsOf(name).filter((word) => (
      word.length > 2 ? mailbox.includes(word) : mailbox.split(' ').includes(word))).length;
  }, 0);
}
