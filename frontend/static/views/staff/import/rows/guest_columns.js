// The columns of a guest list. Where a header is unknown, the cells suggest what the column holds.

import { anyOrNone } from '../../../../format/sheets/columns.js';
import { IMPORT_COLUMNS, PARTY_SIZE } from '../../../../limits.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isNothing } from '../cells/cell_reader.js';
import { areAmounts, areNumbers } from '../cells/lot_columns.js';
import { ATTENDANCE, attendanceDoubts, findAttendance } from './attendance.js';
import { findGuest } from './companions.js';
import {
  anyWord, areDistinct, COMPANION, mostlyMatch, OTHER_SUBJECT, plainHeader, ROLE,
} from './header_parts.js';
import { areTicks } from './marks.js';
import { isPaymentCard } from './payment_cards.js';
import { areEmails, NAME_PARTS, PADDLE_NAMES, PERSON_COLUMNS } from './person_columns.js';
import { isOfPerson } from './persons.js';
import { findPostalColumns, isPostal, POSTAL_COLUMNS } from './postal_address.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../../../format/sheets/columns.js').Doubt} Doubt */
/** @typedef {import('../../../../format/sheets/columns.js').Fields} Fields */

const OTHER_NUMBER = anyWord('order|bestell\\w*|commande|pedido|ordine|attendee|respon\\w+|zip|plz',
  'post\\w*|cap|cp|quantit\\w+|qty|count|size|guests|people|persone?[ns]?|personas|personnes',
  'tickets?|karten|places|adults|anzahl|menge|nombre|cantidad|aantal|number of|how many|age|alter',
  'year|jahr|date|datum|time\\w*|price|preis|prix|precio|prezzo|prijs|amount|betrag|montant',
  'importe|importo|bedrag|\\w*total\\w*|paid|fees?|tax\\w*|discount|donations?|spende',
  'rating|score|grade|class|klasse|classe|curso|groep|entry');
const TABLE = /^(?:table|tisch|mesa|tavolo|tafel) \w{1,3}$/i;
const WORD_FOR_TABLE =
  /^(?:table|tisch|mesa|tavolo|tafel)(?: ?(?:(?:n[or°º]?\.?|#) ?)?(?=\d)| (?=[a-z]\d*$))/i;
const ONE_NAME = /^\p{Lu}[\p{L}'’-]+(?: [\p{L}'’-]+){0,2}$/u;

/** @type {Fields} */
export const GUEST_COLUMNS = {
  ...PERSON_COLUMNS,
  ...Object.fromEntries(Object.keys(NAME_PARTS).map((field) => (
    [field, { ...PERSON_COLUMNS[field], isRefined: true }]))),
  email: { ...PERSON_COLUMNS.email, isMany: true, isRefined: true, isName: isOfPerson },
  paddle: {
    label: texts.importing.paddle, names: [PADDLE_NAMES, 'bidder, bieter'], fits: areNumbers,
    excludes: isPaymentCard,
  },
  limit: {
    label: texts.account.limit, fits: areAmounts, foreign: 'limite, plafond, limiet',
    names: ['limit, spending limit, bid limit, credit limit, bietlimit, höchstbetrag', 'budget'],
  },
  attendance: ATTENDANCE,
  ...POSTAL_COLUMNS,
};

/** @type {Fields[string]} Only the list of a sale has this column and the next two. */
export const TABLE_COLUMN = {
  label: texts.guests.table,
  names: ['table, table number, table no, table name, table assignment, assigned table, tisch, '
    + 'tischnummer, tisch nr, tischname', 'seating'],
  foreign: 'numéro de table, n° de table, n° table, mesa, número de mesa, n° de mesa, n° mesa, '
    + 'mesa n°, mesa asignada, tavolo, numero tavolo, numero del tavolo, n tavolo, n° tavolo, '
    + 'tavolo n, tafel, tafelnummer, tafel nr',
};

/** @param {Column['values']} values */
const areCounts = (values) => values.every((cell) => Number(cell) <= PARTY_SIZE || isNothing(cell));

/** @type {Fields[string]} */
export const COMPANIONS_COLUMN = {
  label: texts.importing.companions, fits: areCounts,
  names: ['', 'additional guests, number of additional guests, extra guests, plus ones, '
    + 'companions, how many guests are you bringing, '
    + 'begleitpersonen, anzahl begleitpersonen, accompagnants, '
    + 'acompañantes, accompagnatori, introducés'],
};

/** @type {Fields[string]} */
export const PARTY_COLUMN = {
  label: texts.guests.partySize, fits: areCounts,
  names: ['party size, group size, size of party, number in party, headcount, personenzahl',
    'number of guests, no of guests, number of people, number of persons, number attending, '
    + 'number of guests attending, guest count, total guests, people, persons, pax, personen, '
    + 'anzahl personen, anzahl gäste, nombre de personnes, personnes, número de personas, '
    + 'personas, numero di persone, persone, aantal personen',
    'guests, gäste, seats, number of seats, plätze, tickets, number of tickets, quantity, qty, '
    + 'anzahl, aantal'],
};

/**
 * "4" for "Table 4", since pages and mails put their own word before it.
 * @param {string} written
 */
export function bareTable(written) {
  return written.replace(WORD_FOR_TABLE, '');
}

/**
 * Completes the guess from the headers, and returns the questions about it.
 * @param {Column[]} columns
 * @param {(column: Column) => boolean} isGuessed
 * @param {Fields} fields
 * @returns {Doubt[]}
 */
export function refineGuestColumns(columns, isGuessed, fields) {
  if (columns.length > IMPORT_COLUMNS) return []; // the form refuses such a file
  const chosen = columns.filter((column) => !isGuessed(column));
  const guessed = columns.filter((column) => isGuessed(column) && column.values.length > 0
    && (column.field !== null || !isPaymentCard(column, columns)));
  const lacks = (/** @type {string} */ wanted) => (
    wanted in fields && !columns.some(({ field }) => field === wanted));
  const tables = guessed.find((column) => column.field === null && mostlyMatch(column, TABLE));
  if (tables && lacks('table')) tables.field = 'table';
  const answers = findAttendance(guessed);
  const doubts = findPostalColumns(guessed, chosen);
  const isOpen = (/** @type {Column} */ column) => (
    (column.field !== null || !isPostal(column.name) || areEmails(column.values))
    && !doubts.some(({ choices }) => choices.some((choice) => choice.column === column)));
  doubts.unshift(...findGuest(guessed.filter(isOpen), chosen));
  // An empty column of first or last names still shows that "Name" has the whole name.
  for (const column of columns.filter((one) => isGuessed(one) && one.values.length === 0)) {
    const field = column.field ?? '';
    const isHalf = /^(?:first|last)_name$/.test(field)
      && !guessed.some((other) => other.field === field);
    if (fields[field]?.isRefined && !isHalf) column.field = null;
  }
  const unknown = guessed.filter((column) => column.field === null && isOpen(column)
    && ![OTHER_SUBJECT, COMPANION].some((pattern) => pattern.test(plainHeader(column.name))));
  const numbers = unknown.filter((column) => /[\p{L}#№]/u.test(column.name)
    && !OTHER_NUMBER.test(plainHeader(column.name)) && areNumbers(column.values)
    && column.values.every((cell) => !/\d{5}|\d[.,]\d\d$/.test(String(cell))));
  const repeated = numbers.filter((column) => (
    !areDistinct(column) && column.values.some((cell) => Number(cell) > 1)));
  return [
    ...doubts, ...doubts.some(({ field }) => field === 'name') ? [] : nameDoubts(unknown, columns),
    ...anyOrNone(lacks('paddle') ? numbers.filter(areDistinct) : [], 'paddle'),
    ...anyOrNone(lacks('table') ? repeated : [], 'table'),
    ...doubts.some(({ field }) => field === 'name') ? [] : answers,
    ...attendanceDoubts(lacks('attendance') ? guessed.filter(({ field }) => field === null) : []),
  ];
}

/**
 * Asks about the columns of capitalised words, as long as the list has no name or only half of it.
 * @param {Column[]} unknown
 * @param {Column[]} columns
 * @returns {Doubt[]}
 */
function nameDoubts(unknown, columns) {
  const known = columns.filter(({ field, values }) => (
    (field ?? '') in NAME_PARTS && !/middle|suffix/.test(field ?? '') && values.length > 0));
  const words = unknown.filter((column) => (
    mostlyMatch(column, ONE_NAME) && !areTicks(column.values)
    && !mostlyMatch(column, new RegExp(`^${ROLE.source}$`, 'i'))));
  if (known.length === 0) return anyOrNone(words, words.length > 1 ? 'first_name' : 'name');
  const [half] = known;
  if (known.length > 1 || (half.field === 'name' && mostlyMatch(half, / /))) return [];
  return anyOrNone(words.filter((column) => (
    Math.abs(column.index - half.index) === 1 && areDistinct(column))),
  half.field === 'last_name' ? 'first_name' : 'last_name');
}
