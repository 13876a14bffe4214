// Reads the lines of a guest list, and finds the account that each one means.

import { formatWhole } from '../../../../format/locale.js';
import { spellingsOf } from '../../../../format/search.js';
import { PARTY_SIZE } from '../../../../limits.js';
import { nameProblem } from '../../../../state/identity.js';
import { labelOf, paddleKey, paddleProblem, wordsOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { CellReader } from '../cells/cell_reader.js';
import { nameKey } from '../cells/people.js';
import { attendanceReader, declines, isDeclineAlone } from './attendance.js';
import { oddLinesOf, readSections, TABLE_HEADING } from './guest_sections.js';
import { mayBeHeading, ONLY_TOTAL, WITH_TOTAL } from './other_lines.js';
import { NAME_PARTS, readAddress, readName } from './person_columns.js';
import { postalReader } from './postal_address.js';

/** @typedef {import('../cells/people.js').People} People */
/** @typedef {import('../../../../connection/guests.js').Guest} Person */
/**
 * @typedef {object} Guest
 * @property {string} [name]
 * @property {string} [email]
 * @property {string} [paddle]
 * @property {number | null} [limit]
 * @property {string} [address] the postal one
 * @property {string} [table]
 * @property {number} [party_size]
 * @property {boolean} [coming]
 */

/**
 * @typedef {object} GuestLine
 * @property {CellReader} cells
 * @property {Guest & {name: string}} guest
 * @property {string} skipped why the line is no guest, or ''
 * @property {string[]} warnings
 * @property {string[]} absences why the guest may not be coming
 * @property {boolean} [saysYes] a column says that she is
 * @property {string} [table] of her heading
 * @property {Person} [account]
 * @property {Person} [releases] has the paddle, and gets another one in its own line
 */

// What common/mail accepts: ASCII without quotes and comments.
const ADDRESS =
  /^[\w!#$%&'*+/=?^`{|}~-]+(?:\.[\w!#$%&'*+/=?^`{|}~-]+)*@[a-z\d-]+(?:\.[a-z\d-]+)+$/i;
const NO_LIMIT = /^(?:any|unlimited|no limit|unbegrenzt|ohne limit)$/i;
const NO_PADDLE = /^(?:tb[acd]|\?+|pending|offen|folgt)$/i;
const NO_NAME = /^$|\d|guests|limit|gäste|personen/i;
const PLACEHOLDER = new RegExp('^(?:(?:tb[acd]|n\\. ?n\\.?|n/a|[\\p{P}\\p{S}]{1,9}|\\+ ?1'
  + '|plus one|info requested|unknown|unbekannt|begleitung|accompagnant|acompañante|accompagnatore'
  + '|introducé)(?: |$))+$', 'iu');
const DITTO =
  /^(?:["”〃]|-"-|ditt?o|dto\.|[ií]dem|(?:same )?as above|s\. ?o\.|(?:siehe|wie) oben)$/i;
const GENERATION = /\s(?:[js]n?r|jun|sen|ii+|iv)\.?$/i;
const HEADING = /:$|^[-=*#]|^\d+ (?:guests|gäste)/i;

/**
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {People} people
 * @param {string | null} currency of the limits
 */
export function readGuests(sheet, people, currency) {
  const postalAddressOf = postalReader(sheet.grid.columns);
  const grid = { ...sheet.grid, lines: withoutDittos(sheet.grid) };
  const all = grid.lines.map((line) => (
    readLine(new CellReader(sheet, line), postalAddressOf, currency)));
  const odd = oddLinesOf(sheet, all);
  readSections(sheet, all, odd);
  readAttendance(sheet, all, grid);
  const lines = all.filter(({ skipped }) => !skipped);
  const last = lines.at(-1);
  const sum = lines.slice(0, -1).reduce((all, { guest }) => all + (guest.limit ?? 0), 0);
  const isSum = lines.length > 2 && sum > 0 && Math.abs((last?.guest.limit ?? 0) - sum) < 0.005;
  if (last && isSum && !last.guest.email && !last.guest.paddle) {
    last.warnings.push(texts.importing.mayBeTotal);
  }
  // A cancelled line must not claim an attending guest's account, address or paddle.
  lines.sort((a, b) => Number(isAbsent(a)) - Number(isAbsent(b)));
  findAccounts(lines, people);
  findNamesakes(sheet, lines, people);
  for (const line of odd) if (!line.account) line.warnings.push(texts.importing.mayBeHeading);
  checkAnswers(lines);
  checkRepeats(lines, people);
  checkPaddles(lines, people);
  return all;
}

/**
 * The lines, with each cell such as "same as above" replaced by the cell above it.
 * @param {import('../cells/cell_reader.js').Grid} grid
 */
function withoutDittos({ columns, lines }) {
  const names = columns.filter(({ field }) => (field ?? '') in NAME_PARTS).map((one) => one.index);
  /** @type {(text: string, index: number) => boolean} Ditto is also a surname. */
  const isDitto = (text, index) => (
    DITTO.test(text) && !(names.includes(index) && /^\p{Lu}/u.test(text)));
  /** @type {(string | number)[]} */
  let above = [];
  return lines.map((line) => {
    above = line.cells.map((cell, i) => (isDitto(String(cell), i) ? above[i] || cell : cell));
    return { ...line, cells: above };
  });
}

/** @param {GuestLine} line */
export function isAbsent({ absences }) {
  return absences.length > 0;
}

/**
 * Warns about the guests who may not be coming.
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {GuestLine[]} all
 * @param {import('../cells/cell_reader.js').Grid} grid
 */
function readAttendance(sheet, all, { lines }) {
  const attendanceIn = attendanceReader(sheet);
  all.forEach((line, i) => {
    const { saysYes, absences } = attendanceIn(lines[i]);
    const [remark = ''] = /[([].*| [-–] .*/.exec(line.guest.name) ?? [];
    line.saysYes = saysYes;
    line.absences.push(...absences, ...declines(remark) ? [texts.importing.notComing] : []);
    line.warnings.push(...line.absences);
  });
}

/**
 * A form has a line for each time that somebody has answered, and not always the latest one last.
 * Two lines may be of one person if they have one name, or one address and one given name in a
 * longer and a shorter form.
 * @param {GuestLine[]} lines
 */
function checkAnswers(lines) {
  const keysOf = (/** @type {GuestLine} */ { guest: { name, email } }) => [
    ...spellingsOf(name).map(nameKey),
    ...email ? [`${email.toLowerCase()} ${nameKey(name).slice(0, 3)}`] : []];
  const answerOf = (/** @type {GuestLine} */ line) => !isAbsent(line) && line.guest.party_size;
  /** @type {Map<string, Map<unknown, GuestLine>>} */
  const answers = new Map();
  for (const line of lines) {
    for (const key of keysOf(line)) {
      answers.set(key, (answers.get(key) ?? new Map()).set(answerOf(line), line));
    }
  }
  for (const line of lines.filter((one) => !isAbsent(one))) {
    const other = keysOf(line).flatMap((key) => [...answers.get(key)?.values() ?? []])
      .find((one) => answerOf(one) !== answerOf(line));
    if (other) line.warnings.push(texts.importing.answersDiffer({ line: other.cells.line }));
  }
}

/**
 * Returns the reason why the guest may not be coming, which is a party of nobody.
 * @param {CellReader} cells
 * @param {GuestLine['guest']} guest
 */
function readPartySize(cells, guest) {
  const field = cells.optionalText('party_size') ? 'party_size' : 'companions';
  const text = cells.optionalText(field);
  const size = /^\+?\d+$/.test(text) ? Number(text) + (field === 'companions' ? 1 : 0) : NaN;
  if (size === 0) return [texts.importing.notComing];
  if (size <= PARTY_SIZE) guest.party_size = size;
  else if (text) cells.refuse(field, texts.items.quantityWanted({ most: formatWhole(PARTY_SIZE) }));
  return [];
}

/**
 * @param {CellReader} cells
 * @param {ReturnType<typeof postalReader>} postalAddressOf
 * @param {string | null} currency
 * @returns {GuestLine}
 */
function readLine(cells, postalAddressOf, currency) {
  /** @type {GuestLine['guest']} */
  const guest = { name: readName(cells) };
  const problem = guest.name === '' ? texts.importing.nameWanted : nameProblem(guest.name);
  if (problem !== null) cells.refuse('name', problem);
  const email = readAddress(cells);
  if (email.length <= 254 && ADDRESS.test(email)) guest.email = email;
  else if (email !== '') cells.refuse('email', texts.importing.emailWanted);
  const paddle = cells.optionalText('paddle').replace(/^#\s*/, '').replace(NO_PADDLE, '');
  if (paddle !== '') guest.paddle = paddle;
  const ofPaddle = paddleProblem(paddle);
  if (ofPaddle !== null) cells.refuse('paddle', ofPaddle);
  if (NO_LIMIT.test(cells.text('limit'))) guest.limit = null;
  else if (cells.optionalText('limit')) {
    guest.limit = cells.amount('limit', currency, { zero: true });
  }
  const address = postalAddressOf(cells);
  if (address !== '') guest.address = address;

  const [first] = cells.filled;
  const isKnown = guest.email !== undefined || /\d/.test(paddle);
  let skipped = '';
  const isTitle = HEADING.test(first) || TABLE_HEADING.test(first) || isDeclineAlone(first);
  if (mayBeHeading(cells) && !guest.email && (guest.name === '' || isTitle)) {
    skipped = texts.importing.heading;
  }
  const isTotal = ONLY_TOTAL.test(guest.name) || ONLY_TOTAL.test(paddle)
    || (!isKnown && WITH_TOTAL.test(`${first} `) && NO_NAME.test(guest.name));
  if (isTotal && !guest.email) skipped = texts.importing.total;
  // Only warn about a name with a word for a total in it: Ada Sum may be a real guest.
  const warnings = !isKnown && WITH_TOTAL.test(guest.name) ? [texts.importing.mayBeTotal] : [];
  if (PLACEHOLDER.test(guest.name)) warnings.push(texts.importing.nameWanted);
  return { cells, guest, skipped, warnings, absences: readPartySize(cells, guest) };
}

/** @param {string} name all words but the last are given names, as the first may be a title */
function givenNamesOf(name) {
  const words = wordsOf(name);
  return words.slice(0, Math.max(words.length - 1, 1)).join(' ');
}

/**
 * Matches lines to accounts in several passes, the most reliable first. Each pass considers only
 * the accounts that no earlier one has matched.
 * @param {GuestLine[]} lines
 * @param {People} people
 */
function findAccounts(lines, people) {
  for (const line of lines.filter(({ cells }) => cells.optionalText('number'))) {
    [line.account] = people.withNumber(line.cells.text('number'));
    if (line.account === undefined) line.cells.refuse('number', texts.desk.noGuest);
  }
  const claimed = new Set(lines.map(({ account }) => account));
  /** @param {(guest: GuestLine['guest']) => Account[]} candidatesOf */
  const match = (candidatesOf) => {
    for (const line of lines.filter(({ account }) => account === undefined)) {
      line.account = candidatesOf(line.guest).find((one) => !claimed.has(one));
      claimed.add(line.account);
    }
  };
  /** @type {(accounts: Account[], name: string) => Account[]} */
  const called = (accounts, name) => accounts.filter((one) => nameKey(one.name) === nameKey(name));
  match(({ name, email = '' }) => called(people.withAddress(email), name));
  match(({ name, paddle = '' }) => called(people.withPaddle(paddle), name));
  match(({ name, email }) => (
    people.withName(name).filter((one) => one.role === 'bidder' && !(one.email && email))));
  // A family shares an email address, so the first name or the paddle must match, too.
  match(({ name, email = '', paddle = '' }) => people.withAddress(email).filter((one) => (
    !one.name || wordsOf(one.name)[0] === wordsOf(name)[0] || people.withPaddle(paddle)[0] === one
  )));
  for (const { account, guest: { name, email = '', paddle = '' }, cells, warnings } of lines) {
    if (!account?.name) continue;
    const isByAddress = people.withAddress(email)[0] === account;
    const isByCard = cells.optionalText('number') || people.withPaddle(paddle)[0] === account;
    if (nameKey(account.name) !== nameKey(name)) {
      const isSame = isByAddress && givenNamesOf(account.name) === givenNamesOf(name)
        && ![account.name, name].some((one) => GENERATION.test(one));
      if (!isSame) warnings.push(texts.importing.renames({ guest: labelOf(account) }));
    } else if (!isByAddress && !isByCard && people.withName(name).length > 1) {
      warnings.push(texts.importing.namesakes);
    }
  }
}

/**
 * A line with the name of an account and another e-mail address may have a corrected address, or
 * mean another person. It keeps the account, unless the user says that it is a new guest.
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {GuestLine[]} lines
 * @param {People} people
 */
function findNamesakes(sheet, lines, people) {
  const claimed = new Set(lines.map(({ account }) => account));
  const doubts = lines.filter(({ account, guest }) => !account && guest.email).flatMap((line) => {
    const { name, email = '' } = line.guest;
    const account = people.withName(name).find((one) => one.role === 'bidder' && !claimed.has(one));
    claimed.add(account);
    return account === undefined ? [] : [{
      line, account, text: texts.importing.otherEmail({ name, email, known: account.email ?? '' }),
    }];
  });
  const others = sheet.askToTick('namesakes', texts.importing.whichNamesakes,
    doubts.map(({ text }) => ({ text, isProposed: false })), { isPersonal: true });
  for (const { line, account, text } of doubts) if (!others.has(text)) line.account = account;
}

/**
 * Refuses repeated lines. An email address that several guests share stays with the account that
 * already has it, or else goes to the first line with it.
 * @param {GuestLine[]} lines
 * @param {People} people
 */
function checkRepeats(lines, people) {
  /** @type {Map<string, number>} */
  const seen = new Map();
  for (const { cells, guest, account } of lines) {
    /** @type {(kind: string, key: string | number | undefined) => number | undefined} */
    const earlier = (kind, key) => {
      const first = seen.get(`${kind} ${key}`);
      if (key !== undefined) seen.set(`${kind} ${key}`, first ?? cells.line);
      return first;
    };
    const email = guest.email?.toLowerCase();
    for (const [field, key] of Object.entries({
      number: account?.number,
      paddle: guest.paddle && paddleKey(guest.paddle),
      email: email && `${email} ${nameKey(guest.name)}`,
    })) {
      const first = earlier(field, key);
      if (first && cells.problems.length === 0) {
        cells.refuse(field, texts.importing.sameAs({ line: first }));
      }
    }
    if (cells.problems.length > 0) continue;
    if (earlier('name', nameKey(guest.name))) cells.notes.push(texts.importing.namesakes);
    const [owner] = people.withAddress(email ?? '');
    const first = earlier('address', email);
    if (owner ? owner === account : first === undefined) continue;
    delete guest.email;
    cells.notes.push(texts.importing.sharedAddress(
      { owner: owner ? labelOf(owner) : `${texts.importing.line} ${first}` }));
  }
}

/**
 * @param {GuestLine[]} lines
 * @param {People} people
 */
function checkPaddles(lines, people) {
  const moving = new Set(lines.filter(({ guest, cells, warnings }) => (
    guest.paddle && cells.problems.length + warnings.length === 0)).map(({ account }) => account));
  for (const line of lines) {
    const [holder] = people.withPaddle(line.guest.paddle ?? '');
    if (holder === undefined || holder === line.account) continue;
    if (moving.has(holder)) line.releases = holder;
    else if (holder.listed || holder.paddle !== String(holder.number)) {
      line.cells.refuse('paddle', texts.importing.belongsTo({ guest: labelOf(holder) }));
    } else if (holder.role === 'bidder') {
      line.cells.notes.push(texts.importing.displaces({ guest: labelOf(holder) }));
    }
  }
}
