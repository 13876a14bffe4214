// Finds the attendance columns of a guest list. If a column has answers other than a plain yes or
// no, the user ticks those that mean yes. The patterns for refusals serve only to detect such
// columns, and to detect a refusal in a remark.

import { anyOrNone } from '../../../../format/sheets/columns.js';
import { shortened } from '../../../../format/text.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isNothing, isZero, nameOf } from '../cells/cell_reader.js';
import { whichOf } from '../cells/doubts.js';
import {
  anyWord, COMPANION, mostlyMatch, OTHER_SUBJECT, plainHeader, plainText,
} from './header_parts.js';
import { NO, YES } from './marks.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../cells/cell_reader.js').SheetReader} SheetReader */

const CELL_SHOWN = 40;
const MOST_ANSWERS = 30; // of a column; the rarer ones count as no

// The patterns are for plainText(), so "can't" is "can t". Each language begins a line.
const DECLINES = anyWord(
  '(?:not|can ?t|cannot|won ?t|unable to|isn t)(?: be| able to){0,2} (?:attend\\w*|com(?:e|ing)'
    + '|going|make it|join\\w*|there|participat\\w+)|declin(?:e[ds]?)|regrets?|regretfully',
  'apologies|cancell?(?:ed|ations?)|refunded|withdrawn|withdrew|void(?:ed)?|deleted|rejected',
  'no show|absente?s?|unable$|unavailable|transferred|deceased',
  '^(?:cancel|refund|expired|failed)$',
  'abgesagt|absagen?|sagt ab|abgemeldet|abgelehnt|storniert|storno|stornierung|\\w*erstattet',
  'verhindert|entschuldigt|gestrichen|verstorben|(?:komm\\w+|kann|konnen|nimmt|nehmen?)(?: \\w+)?'
    + '(?: leider)? nicht|nicht (?:dabei|teil\\w*|anwesend|kommen)|keine teilnahme|leider n\\w+',
  'annul(?:ee?s?|ation)|rembourse(?:e|s)?|refus(?:e|ee|ed)?|declinee|excusee?s?|desiste\\w*',
  'ne (?:\\w+ )?(?:v[ie]+n|particip|ser|p[eo]u)\\w* pas|n assist\\w+ pas|(?:pas|non) presente?',
  'indisponible',
  '(?:cancel|anul|reembols|rechaz|declin)ad[oa]s?|ausentes?|^baja$',
  'no (?:asist|vien|vend|voy|va\\b|ire|ira|pued|podr|acud|particip)\\w*',
  '(?:annull|rimbors|rifiut|cancell|declin|rinunci)at[oaie]|disdett[oa]|assent[ei]|rinuncia',
  'non (?:ci )?(?:partecip|vien|veng|verr|sar|poss|puo|potr)\\w*',
  'afgemeld|afmelding\\w*|afgezegd|geannuleerd|terugbetaald|afgewezen|geweigerd|afwezig',
  'verhinderd|(?:komt?|komen|kan|kunnen)(?: \\w+)?(?: helaas)? niet|niet (?:aanwezig|bij)',
  'wait(?:ing)? ?list\\w*|warteliste|list[ae] (?:d attente|de espera|d attesa)|wachtlijst');
const NOT_DECLINED = /\b(?:not|nicht|non|no|niet|partially) (?:cancel|refund|storn|erstat|annul)/;

const ASKS_ATTENDANCE = anyWord('rsvp\\w*|r s v p|attend(?:ing|ance|s)?|coming|going|accepted',
  'confirmed|will you (?:come|join|be)|can you (?:come|join|make)|teilnahme\\w*|teilnehmen|teil',
  'zusagen?|zugesagt|komm(?:t|st|en)|dabei|ruckmeldung|u a w g|presence|presente?s?',
  'participation|participe[rz]\\w*|viendrez|venez|asist(?:e|encia|ira|iras)|confirmad[oa]',
  'vienes?|partecip(?:a|i|azione|era|erai)|presenza|confermat[oa]|aanwezig\\w*|komt?|deelname',
  'des notres|vendras?|ci sar(?:ai|ete)|erbij');
const ASKS_ANSWER = anyWord('response|reply|answer|antwort|anmeldung|reponse|respuesta',
  'confirmacion|risposta|conferma|antwoord|reactie|aanmelding');
const ASKS_STATUS = anyWord('\\w*status|state|statut|etat|estado|stato');
const NOT_OF_ATTENDANCE = anyWord('\\w*mail\\w*|newsletter|marketing|photos?|fotos?\\w*|consent',
  'terms|policy|privacy|datenschutz\\w*|gift aid|parking|(?:last|previous) year|vorjahr|how|who');
const OTHER_TICK = anyWord('paid|bezahlt|payee?|pagado|pagato|betaald|check\\w*|eingecheckt|vip',
  'veg\\w+|member|mitglied|sponsor|bus');

/** @type {import('../../../../format/sheets/columns.js').FieldOfSheet} */
export const ATTENDANCE = {
  label: texts.importing.attendance, names: ['rsvp'], isMany: true, isRefined: true,
};

/** @param {string | number} text */
export function declines(text) {
  const plain = /\p{L}{2}/u.test(String(text)) ? plainText(text) : '';
  return DECLINES.test(plain) && !NOT_DECLINED.test(plain);
}

/** @param {string} text a heading such as "Declined (3)", and not a name with a remark */
export function isDeclineAlone(text) {
  return declines(text) && !/\p{L}/u.test(plainText(text).replace(DECLINES, ''));
}

/** @param {string} text */
const isPlain = (text) => YES.test(text) || NO.test(text);

/** @param {Column} column */
export function asksWhoComes({ name }) {
  return ASKS_ATTENDANCE.test(plainHeader(name)) || ASKS_ANSWER.test(plainHeader(name));
}

/** @param {Column} column */
function isAboutOthers({ name }) {
  return NOT_OF_ATTENDANCE.test(plainHeader(name)) || COMPANION.test(plainHeader(name));
}

/**
 * Whether a tick in the column means that the guest is not coming, as under "Cancelled" or
 * "RSVP: No".
 * @param {Column} column
 */
function isInverted(column) {
  const { name } = column;
  if (asksWhoComes(column) && NO.test(name.split(': ')[1] ?? '')) return true;
  return declines(name) && !ASKS_ATTENDANCE.test(plainHeader(name).replace(DECLINES, ''));
}

/**
 * True if the header or the cells identify an attendance column. A column named "Response" is not
 * one if it contains dates or numbers.
 * @param {Column} column
 */
function isAttendance(column) {
  if (isAboutOthers(column)) return false;
  const hasAnswers = mostlyMatch(column, { test: (text) => isPlain(text) || /^\D/.test(text) });
  const isStatus = ASKS_STATUS.test(plainHeader(column.name)) && column.field !== 'region';
  const isRefusals = !OTHER_SUBJECT.test(plainHeader(column.name))
    && column.values.some((cell) => isDeclineAlone(String(cell)));
  return isInverted(column) || isRefusals || (hasAnswers && (asksWhoComes(column) || isStatus));
}

/**
 * Assigns the attendance columns. If several have different answers, as for a dinner and for the
 * drinks before it, it asks which of them counts.
 * @param {Column[]} guessed the columns with values that the user has not assigned
 * @returns {import('../../../../format/sheets/columns.js').Doubt[]}
 */
export function findAttendance(guessed) {
  const found = guessed.filter((column) => (
    (column.field === null || column.field === 'region') && isAttendance(column)));
  for (const column of found) column.field = 'attendance';
  const rivals = found.filter((column) => asksWhoComes(column) && !isInverted(column));
  if (new Set(rivals.map(({ cells }) => String(cells))).size < 2) return [];
  return whichOf(rivals, 'attendance', texts.importing.whichAttendance).map((doubt) => ({
    ...doubt,
    choices: doubt.choices.map((choice) => ({
      ...choice,
      also: rivals.filter((other) => other !== choice.column)
        .map((column) => ({ column, field: null })),
    })),
  }));
}

/**
 * Asks the user whether a column of yes and no records attendance.
 * @param {Column[]} unused
 */
export function attendanceDoubts(unused) {
  return anyOrNone(unused.filter((column) => {
    const [header, values] = [plainHeader(column.name), column.values.map(String)];
    return !isAboutOthers(column) && !OTHER_TICK.test(header) && !OTHER_SUBJECT.test(header)
      && values.some((text) => YES.test(text)) && mostlyMatch(column, { test: isPlain })
      && values.some((text) => /^\D/.test(text) && NO.test(text));
  }), 'attendance');
}

/**
 * Returns a function that reads a cell of the column: true means yes, false no, and null nothing.
 * @param {SheetReader} sheet
 * @param {Column} column
 * @returns {(text: string) => boolean | null}
 */
function answerReader(sheet, column) {
  if (column.field === null) return (text) => (declines(text) ? false : null);
  if (isInverted(column)) {
    return (text) => (
      isNothing(text) || NO.test(text) || isZero(text) || /^not? /i.test(text) ? null : false);
  }
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const { cells } of sheet.grid.lines) {
    const text = String(cells[column.index] ?? '');
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  counts.delete('');
  const all = [...counts.keys()];
  const yes = all.every(isPlain) ? new Set(all.filter((text) => YES.test(text)))
    : sheet.askToTick(`column ${column.index}`,
      texts.importing.whichMeanYes({ column: nameOf(column) }),
      [...counts].sort((a, b) => b[1] - a[1]).slice(0, MOST_ANSWERS)
        .map(([text, count]) => ({ text, count, isProposed: YES.test(text) })));
  // In a column of ticks, an empty cell is the only way to say no.
  const blank = all.every((text) => YES.test(text)) ? false : null;
  return (text) => (text === '' ? blank : yes.has(text));
}

/**
 * Returns a function that tells whether a line says yes, and gives a warning for each of its cells
 * that says no. So does a remark in an unused column, unless the user has set that column aside.
 * @param {SheetReader} sheet
 * @returns {(line: import('../../../../format/sheets/csv_lines.js').Line) =>
 *   {saysYes: boolean, absences: string[]}}
 */
export function attendanceReader(sheet) {
  const hasRemarks = (/** @type {Column} */ column) => column.field === null && !column.isHidden
    && !isAboutOthers(column) && !isAttendance(column);
  const readers = sheet.grid.columns
    .filter((column) => column.values.length > 0
      && (column.field === 'attendance' || hasRemarks(column)))
    .map((column) => ({ column, read: answerReader(sheet, column), known: new Map() }));
  return ({ cells }) => {
    const answers = readers.map(({ column, read, known }) => {
      const text = String(cells[column.index] ?? '');
      if (!known.has(text)) known.set(text, read(text));
      return { column, text, answer: known.get(text) };
    });
    return {
      saysYes: answers.some(({ answer }) => answer === true),
      absences: answers.filter(({ answer }) => answer === false).map(({ column, text }) => (
        texts.importing.inCell({
          column: nameOf(column), cell: shortened(text, CELL_SHOWN),
          cause: texts.importing.notComing,
        }))),
    };
  };
}
