// Recognises the guests of a list who are not coming.

import { anyOrNone } from '../../format/sheets/columns.js';
import { shortened } from '../../format/text.js';
import { texts } from '../../texts/staff_texts.js';
import { isNothing, isZero, nameOf } from '../sheets/cell_reader.js';
import {
  anyWord, COMPANION, mostlyMatch, OTHER_SUBJECT, plainHeader, plainText,
} from './header_parts.js';
import { NO, YES } from './marks.js';

/** @typedef {import('../../format/sheets/columns.js').Column} Column */

const CELL_SHOWN = 40;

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
  'verhinderd|(?:komt?|komen|kan|kunnen)(?: \\w+)?(?: helaas)? niet|niet (?:aanwezig|bij)');
const NOT_DECLINED = /\b(?:not|nicht|non|no|niet|partially) (?:cancel|refund|storn|erstat|annul)/;
// These words count only in an attendance column: in a remark, a card may have expired.
const LAPSED = anyWord('failed|expired?|expiree|invalid|abandon\\w+|chargeback|reversed',
  'abgelaufen|fehlgeschlagen|ungultig|abgebrochen|echouee?|(?:caducad|fallid|scadut|fallit)[oa]',
  'verlopen|mislukt|ongeldig|wait(?:ing)? ?list\\w*|warteliste|liste d attente|lista de espera',
  'lista d attesa|wachtlijst');
const ACCEPTS = anyWord('^(?:yes|ja|oui|si)|attending|attend|accept\\w*|confirm\\w*|coming|going',
  'be there|checked in|registered|zugesagt|zusage|angemeldet|bestatigt|komm(?:t|e|en)|dabei|teil',
  'present[es]?|inscrite?|participer?\\w*|asist(?:e|o|ire|ira)|partecip[aoe]\\w*|confermat[oa]',
  'aanwezig|aangemeld|bevestigd|komt?');
const UNDECIDED = anyWord('none|maybe|tentative|pending|invited|wait\\w*|awaiting|tb[acd]|unsure',
  'no (?:re\\w+|answer)|not (?:yet|sure|responded)|offen|vielleicht|eingeladen|vorbehalt',
  'keine antwort|peut etre|attente|quizas?|pendiente|forse|attesa|misschien|uitgenodigd');
const BEGINS_WITH_NO = /^(?:(?:no|nein|non|nee|sorry|leider)\s*(?:$|[,.!;:(/–—-])|[✗✘❌])/iu;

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
const PARTY_SIZE = anyWord('quantity|qty|party size|^(?:number of )?(?:tickets|seats|people)$',
  '^anzahl$|personen|personnes|personas|persone');

/** @type {import('../../format/sheets/columns.js').FieldOfSheet} */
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
const saysNo = (text) => NO.test(text) || BEGINS_WITH_NO.test(text) || declines(text)
  || LAPSED.test(plainText(text));
/** @param {string} text */
const saysYes = (text) => !saysNo(text) && (YES.test(text) || ACCEPTS.test(plainText(text)));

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
 * Recognises the attendance columns by their headers or by their cells.
 * @param {Column[]} guessed the columns with values that the user has not assigned
 */
export function findAttendance(guessed) {
  const isAnswer = (/** @type {string} */ text) => (
    declines(text) || (!/^\p{L}{1,4}$/u.test(text) && ACCEPTS.test(plainText(text))));
  for (const column of guessed.filter(({ field }) => field === null || field === 'region')) {
    const [header, values] = [plainHeader(column.name), column.values.map(String)];
    const hasAnswer = values.some((text) => saysYes(text) || saysNo(text));
    const isFound = isInverted(column) || mostlyMatch(column, { test: isAnswer })
      || (hasAnswer && (asksWhoComes(column) || (ASKS_STATUS.test(header) && !column.field)));
    if (isFound && !isAboutOthers(column)) column.field = 'attendance';
  }
}

/**
 * Asks whether a column of yes and no, or a number of people that can be 0, says who is coming.
 * @param {Column[]} unused
 */
export function attendanceDoubts(unused) {
  return anyOrNone(unused.filter((column) => {
    const [header, values] = [plainHeader(column.name), column.values.map(String)];
    if (isAboutOthers(column) || OTHER_TICK.test(header)) return false;
    if (values.includes('0')) return PARTY_SIZE.test(header);
    return !OTHER_SUBJECT.test(header) && values.some(saysYes)
      && values.some((text) => saysNo(text) && !declines(text))
      && mostlyMatch(column, { test: (text) => saysYes(text) || saysNo(text) });
  }), 'attendance');
}

/**
 * Returns a function that tells from a cell of the column whether its guest may not be coming.
 * @param {Column} column
 * @returns {(text: string) => boolean}
 */
function absenceTest(column) {
  if (column.field === null) return isAboutOthers(column) ? () => false : declines;
  if (isInverted(column)) {
    return (text) => !isNothing(text) && !NO.test(text) && !isZero(text) && !/^not? /i.test(text);
  }
  const values = column.values.map(String);
  const isTicked = values.every((text) => YES.test(text));
  // Beside a clear yes, an answer that the page does not understand is probably a no.
  const needsYes = asksWhoComes(column) && values.some(saysYes);
  return (text) => (text === '' ? isTicked : saysNo(text) || (needsYes && !saysYes(text)
    && !/^[+\d?]/.test(text) && !UNDECIDED.test(plainText(text))));
}

/**
 * Returns a function that gives a warning for each cell of a line which says that its guest is not
 * coming. A remark in an unused column counts, too.
 * @param {Column[]} columns
 * @returns {(line: import('../../format/sheets/csv_lines.js').Line) => string[]}
 */
export function absenceReader(columns) {
  const tests = columns.filter(({ field, isHidden, values }) => (
    values.length > 0 && (field === 'attendance' || (field === null && !isHidden))))
    .map((column) => ({ column, isAbsent: absenceTest(column), known: new Map() }));
  return ({ cells }) => tests.flatMap(({ column, isAbsent, known }) => {
    const text = String(cells[column.index] ?? '');
    if (!known.has(text)) known.set(text, isAbsent(text));
    return !known.get(text) ? [] : texts.importing.inCell({
      column: nameOf(column), cell: shortened(text, CELL_SHOWN), cause: texts.importing.notComing,
    });
  });
}
