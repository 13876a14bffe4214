// Splits the header of a guest list into what the column holds and whose it is, as in
// "Prénom du conjoint" or "Address 2 - City".

import { searchable } from '../../../../format/search.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */

const TEXT_SEEN = 200; // characters
const WORDS_SEEN = 20;
const WORDS_OF_NAME = 5;

/**
 * A pattern that finds one of the alternatives as whole words of plainText().
 * @param {string[]} lists of alternatives
 */
export function anyWord(...lists) {
  return new RegExp(`\\b(?:${lists.join('|')})\\b`);
}

export const COMPANION = anyWord('spouse|wife|husband|partners?|companions?|plus ?(?:one|1|eins)',
  'accompan\\w+|bringing|begleit\\w*|\\w*partnerin|ehe(?:partner|frau|mann|gatte)|conjointe?',
  'accompagn\\w+|epou(?:x|se)|acompanantes?|pareja|conyuge|coniuge|introducee?s?|echtgeno\\w+');
export const ROLE = anyWord('guests?|attendees?|participants?|invitees?|registrants?|bidders?',
  'winner|buyer|purchaser|payer|customer|host|member|contact|person|holder|billing|shipping',
  'gast(?:es)?|gae?ste|teilnehme\\w+|bieter\\w*|kae?ufer\\w*|besteller\\w*|gastgeber\\w*|kunden?',
  'mitglied\\w*|gewinner|kontakt|rechnungs?|invitee?s?|acheteur|payeur|client[ei]?|membre|hote',
  'invitad[oa]s?|asistentes?|participantes?|comprador|titular|socio|ospite|invitat[oai]',
  'partecipant[ei]|acquirente|deelnemers?|genodigde|koper|klant|lid');

/** Columns about something that Gavel does not import. Their cells lead to no question. */
export const OTHER_SUBJECT = anyWord('events?|veranstaltung\\w*|evenement|evento|product|produkt',
  'items?|lineitem|lot|artikel|tickets? (?:name|type|class|number|no|id)|ticket$|billet|tarif',
  'compan(?:y|ies)|organi[sz]\\w+|employer|business name|firm\\w*|unternehmen|societe|entreprise',
  'empresa|azienda|societa|bedrijf\\w*|job|title|titel|position|department|abteilung|school',
  'group|gruppe|team|labels?|tags?|type|typ|tipo|categor\\w+|kategorie|source|campaign|status',
  'meals?|menu\\w*|diet\\w*|dieta|food|course|entree|essen\\w*|allerg\\w+|repas|notes?|notas?',
  'notizen|comment\\w*|remar[kq]\\w+|\\w*merkung\\w*|opmerking\\w*|observaciones|message',
  'nick ?name|spitzname|surnom|apodo|bijnaam|screen|user|username|file as|phonetic|yomi|maiden',
  'badge|preferred|short|salutation|anrede|greeting|assistant|assistent\\w*|manager|emergency',
  'notfall\\w*|(?:invited|referred|added|created|modified|updated|scanned|in) by|children|venue',
  'prefix|suffix|initials|voorletters|gender|geschlecht|birth\\w*|geburt\\w*|method|zone|language',
  'sprache|vendor|fax|\\w*phone|tel\\w*|mobil\\w*|cell|handy|movil',
  'ip|seats?|\\w*platz|tables?|tisch\\w*|mesa|tavolo|tafel\\w*');

const FILLER = anyWord('your|you|the|of|s|what|is|please|enter|full|and|main|ihre?|deine?|de[rs]?',
  'wie|lautet|ist|votre|vos|du|l|d|la|le|quel|est|tu|su|del|el|il|tuo|dell[ao]?|di|uw|je|jouw',
  'van|wat|required|optional|value|default');
// German and Dutch write "Gastname" and "Rechnungsadresse" as one word.
const FIRST_OF_COMPOUND = new RegExp('\\b(gast(?:geber)?|partner|teilnehmer|kae?ufer|kunden'
  + '|besteller|rechnungs|liefer|privat|factuur|bezorg)(?=(?:vor|nach)?name|naam|adres|anschrift'
  + '|stra|ort|plz|land)', 'g');

/**
 * The words of a header or a cell, in lower case, without accents and punctuation.
 * @param {string | number} text
 */
export function plainText(text) {
  return searchable(String(text).slice(0, TEXT_SEEN)).replace(/[^\p{L}\d]+/gu, ' ').trim();
}

/** @param {string} header */
export function plainHeader(header) {
  const spaced = header.slice(0, TEXT_SEEN).replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .replace(/\+ ?1/, ' plus one ').replace(/#|№|\bn\.?[°º]/gi, ' number ')
    .replace(/(\d)[º°]/g, '$1').replace(/\d+/g, ' $& ');
  return plainText(spaced).replace(FIRST_OF_COMPOUND, '$1 ');
}

/**
 * Returns a function that finds the longest of these names in a header. `others` are the remaining
 * words, without those that mean nothing, such as "your".
 * @param {Record<string, string>} names lists with commas, by their meaning
 * @returns {(header: string) => {meaning: string, others: string[]} | undefined}
 */
export function headerSplitter(names) {
  const meanings = new Map(Object.entries(names).flatMap(([meaning, list]) => (
    list.split(',').map((name) => [plainHeader(name).replaceAll(' ', ''), meaning]))));
  // "Name (Last)" and "Name (Partner)" say more than "Name", but "Name (as on ID)" does not.
  const isTelling = (/** @type {string} */ note) => meanings.has(note.replaceAll(' ', ''))
    || [ROLE, COMPANION, OTHER_SUBJECT].some((pattern) => (
      /^[\d ]*$/.test(note.replace(pattern, ''))));
  return (header) => {
    const written = header.slice(0, TEXT_SEEN).replace(/\(.*?\)|\[.*?\]/gs, (note) => (
      isTelling(plainHeader(note)) ? note : ' '));
    const words = plainHeader(written).split(' ', WORDS_SEEN);
    let best = { name: '', from: 0, to: 0 };
    for (let from = 0; from < words.length; from += 1) {
      for (let to = from + 1; to <= Math.min(words.length, from + WORDS_OF_NAME); to += 1) {
        const name = words.slice(from, to).join('');
        if (name.length > best.name.length && meanings.has(name)) best = { name, from, to };
      }
    }
    const meaning = meanings.get(best.name);
    if (meaning === undefined) return undefined;
    return { meaning, others: telling([...words.slice(0, best.from), ...words.slice(best.to)]) };
  };
}

/** @param {string[]} words of a header */
export function telling(words) {
  return words.filter((word) => word !== '' && !FILLER.test(word));
}

/**
 * Whether more than half of the column's values match.
 * @param {Column} column
 * @param {{test(text: string): boolean}} pattern
 */
export function mostlyMatch({ values }, pattern) {
  const fitting = values.filter((cell) => pattern.test(String(cell).slice(0, TEXT_SEEN)));
  return 2 * fitting.length > values.length;
}

/**
 * Whether few of the column's values repeat, as with names and paddles.
 * @param {Column} column
 */
export function areDistinct({ values }) {
  return 2 * new Set(values).size > values.length;
}
