// The columns of postal addresses in a guest list, and the address that a line gives.

import { anyOrNone } from '../../../../format/sheets/columns.js';
import { bytesOf } from '../../../../format/text.js';
import { ADDRESS_BYTES } from '../../../../limits.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isNothing } from '../cells/cell_reader.js';
import {
  anyWord, headerSplitter, mostlyMatch, OTHER_SUBJECT, plainHeader, plainText, ROLE,
} from './header_parts.js';
import { areTicks } from './marks.js';
import { areEmails } from './person_columns.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../../../format/sheets/columns.js').Fields} Fields */

// `more` is a further line of the street, and `addition` follows the house number. `kind` is a
// word of the street's name, such as "Avenida".
const PARTS = {
  address: 'street, street name, street and number, street and house number, straße, str, '
    + 'straße und hausnummer, straße hausnummer, straße nr, straße und nr, rue, voie, '
    + 'rue et numéro, numéro et rue, calle, calle y número, via, via e numero, '
    + 'via e numero civico, straat, straatnaam, straat en huisnummer, straat en nummer, str nr',
  kind: 'street type, type de voie, tipo de vía, tipo vía, toponimo',
  more: 'apt, apartment, flat, unit, suite, extended, po box, adresszusatz, postfach, complément, '
    + 'boîte postale, piso, puerta, interno, scala, casella postale, bus, postbus, house name, '
    + 'building, bâtiment, escalera',
  house_number: 'house number, house no, house nr, street number, street no, hausnummer, haus nr, '
    + 'numéro de rue, numéro de voie, number de rue, civico, numero civico, n civico, '
    + 'number civico, huisnummer, huis nr',
  addition: 'addition, house number addition, house number suffix, zusatz, hausnummernzusatz, '
    + 'hausnummer zusatz, toevoeging, toev, huisnummer toevoeging, huisletter',
  city: 'city, town, town city, city town, city state zip, suburb, ort, wohnort, stadt, plz ort, '
    + 'plz und ort, ville, commune, localité, ciudad, localidad, población, municipio, città, '
    + 'comune, località, woonplaats, plaats, stad, gemeente, post town',
  region: 'state, st, province, province code, state province, state region, state code, county, '
    + 'region, bundesland, provincia, prov, provincie',
  postcode: 'zip, zip code, postcode, postal code, zip postal code, postal zip code, zip postal, '
    + 'zip post code, plz, postleitzahl, code postal, cp, npa, código postal, cap, codice postale',
  country: 'country, country region, country code, land, land region, pays, pays région, país, '
    + 'paese, nazione',
};
/** @type {Record<string, string>} */
const FIELD_OF = { more: 'address', kind: 'address', addition: 'house_number' };
const ANY_ADDRESS = 'address, addr, postal address, adresse, anschrift, postanschrift, '
  + 'postadresse, adresse postale, adresszeile, dirección, dirección postal, domicilio, indirizzo, '
  + 'adres, postadres';
const splitPart = headerSplitter(PARTS);
const splitAny = headerSplitter({ address: ANY_ADDRESS });

// A list can hold several addresses per guest. The words of their headers, the best for an invoice
// first. The second kind has no such word.
const KINDS = [
  'billing|invoice|rechnungs?|facturation|facturacion|fatturazione|factuur', 'primary',
  'mailing',
  'home|privat\\w*|domicile|personnel\\w*|particular|casa|abitazione|residenza|thuis|prive',
  'shipping|delivery|liefer|livraison|envio|spedizione|bezorg',
  'business|work|geschaftlich|dienstlich|bureau|professionnel\\w*|trabajo|ufficio|lavoro|werk',
  'other|weitere[rs]?|autre|otr[ao]|altro|overig',
].map((words) => anyWord(words));
const NEUTRAL = anyWord('\\d+|line|zeile|ligne|linea|riga|regel|formatted|address|adresse',
  'anschrift|direccion|indirizzo|adres');

// The patterns of streets are for plainText().
const NUMBER_FIRST = anyWord(
  '^(?:rue|avenue|av|boulevard|bd|chemin|allee|place|impasse|route|quai)',
  '(?:road|rd|street|st|lane|ln|avenue|ave|drive|dr|way|close|court|place|square|terrace|blvd)$');
const NUMBER_LAST = anyWord('^(?:via|viale|piazza|corso|calle|avenida|avda|plaza|paseo|am|an der)',
  '\\w*(?:strasse|str|weg|platz|gasse|allee|straat|laan|plein|gracht|kade|pad|dijk)$');
const POSTCODE = /^(?:\d{4,5}|\d{5}-\d{4}|\d\d-\d{3}|\d{4} ?[a-z]{2}|[a-z]{1,2}\d\w? ?\d[a-z]\w)$/i;
const ANY_NUMBER = /^(?:nr|no|n|num|nummer|number|numero)$/;

/**
 * What a header says about its column, if it is a part of an address.
 * @param {string} header
 * @returns {{part: string, rank: number} | undefined} columns of one address have the same rank
 */
function meaningOf(header) {
  const { meaning: part, others } = splitPart(header) ?? splitAny(header) ?? {};
  const isKnown = (/** @type {string} */ word) => (
    [NEUTRAL, ROLE, ...KINDS].some((pattern) => pattern.test(word)));
  if (part === undefined || !others?.every(isKnown)) return undefined;
  return { part, rank: rankOf(header) };
}

/** @param {string} header */
export function isPostal(header) {
  return meaningOf(header) !== undefined;
}

/** @param {string} header "Address 2" is a second line, but "Address 2 - City" a second address */
function rankOf(header) {
  const plain = plainHeader(header);
  const kind = KINDS.findIndex((pattern) => pattern.test(plain));
  const number = Number(/^address (\d) - /i.exec(header)?.[1] ?? 1);
  return (kind < 0 ? 1 : kind) + (number - 1) / 10;
}

/** @type {(label: string, names: string) => Fields[string]} */
const partOfAddress = (label, names) => ({ label, names: [names], isMany: true, isRefined: true });

/** @type {Fields} */
export const POSTAL_COLUMNS = {
  address: {
    ...partOfAddress(texts.importing.street, `${PARTS.address}, ${ANY_ADDRESS}`),
    isName: isPostal,
  },
  house_number: partOfAddress(texts.importing.houseNumber, PARTS.house_number),
  city: partOfAddress(texts.importing.city, PARTS.city),
  region: partOfAddress(texts.importing.region, PARTS.region),
  postcode: partOfAddress(texts.importing.postcode, PARTS.postcode),
  country: partOfAddress(texts.importing.country, PARTS.country),
};

/** @param {Column} column */
const isFurtherLine = ({ name }) => meaningOf(name)?.part === 'more';
/** @param {Column} column Google writes the whole address beside its parts */
const isFormatted = ({ name }) => /formatted/i.test(name);

/** @param {string} text */
function isStreet(text) {
  const street = plainText(text.split(/[,\n]/).find((part) => /\p{L}{3}/u.test(part)) ?? '')
    .replace(/^\d+\w? | \d+ ?\w?$/g, '');
  return /\d/.test(text) && (NUMBER_FIRST.test(street) || NUMBER_LAST.test(street));
}

/**
 * Assigns the columns of postal addresses by their headers. A city or a state without a street is
 * not an address. Returns the questions about columns whose cells or place suggest a missing part.
 * @param {Column[]} guessed the columns with values that the user has not assigned
 * @param {Column[]} chosen those that the user has assigned
 */
export function findPostalColumns(guessed, chosen) {
  const free = guessed.filter(({ field }) => field === null || field in POSTAL_COLUMNS);
  for (const column of free) {
    const part = meaningOf(column.name)?.part;
    // "Bus" can ask who takes the bus, and "Via" how the guest has answered.
    const isOther = areEmails(column.values) || (part === 'more' && areTicks(column.values))
      || (/^via$/i.test(column.name) && !free.some(({ name }) => meaningOf(name)?.part === 'city'));
    column.field = part === undefined || isOther ? null : FIELD_OF[part] ?? part;
  }
  const all = [...guessed, ...chosen];
  const unknown = free.filter(({ field, name }) => (
    field === null && !OTHER_SUBJECT.test(plainHeader(name))));
  const streets = all.filter((column) => column.field === 'address'
    && (!isFurtherLine(column) || /box|fach|postbus|postale/i.test(column.name)));
  const hasCities = all.some(({ field }) => field === 'city' || field === 'postcode')
    || unknown.some((column) => mostlyMatch(column, POSTCODE));
  for (const column of free.filter(({ field }) => field !== null)) {
    const [own, rank] = [column.field, rankOf(column.name)];
    const ofRank = streets.filter(({ name }) => rankOf(name) === rank);
    const isRepeated = ofRank.length > 0 && isFormatted(column) !== ofRank.every(isFormatted);
    const isReplaced = own !== 'address' && own !== 'house_number'
      && chosen.some(({ field, name }) => field === own && rankOf(name) === rank);
    const isAlone = (rank === 1 ? streets : ofRank).length === 0;
    if (isRepeated || isReplaced || isAlone) column.field = null;
  }
  if (streets.length > 0) return missingParts(unknown, streets, all);
  return anyOrNone(unknown.filter((column) => mostlyMatch(column, { test: isStreet })
    || (hasCities && mostlyMatch(column, /^\d+\w?,? \p{L}{3}|\p{L}{3},? \d+ ?\w?$/u))), 'address');
}

/**
 * @param {Column[]} unknown
 * @param {Column[]} streets
 * @param {Column[]} all
 */
function missingParts(unknown, streets, all) {
  /** @type {(column: Column, others: Column[]) => boolean} */
  const isBeside = ({ index }, others) => others.some((one) => Math.abs(one.index - index) === 1);
  const lacks = (/** @type {string} */ wanted) => !all.some(({ field, name }) => (
    field === wanted && meaningOf(name)?.part !== 'addition'));
  const bare = streets.filter((column) => !mostlyMatch(column, /\d/));
  const numbers = unknown.filter((column) => (
    lacks('house_number') && isBeside(column, bare) && mostlyMatch(column, /^\d{1,3}(?!\d)/)));
  const number = numbers.findLast(({ name }) => ANY_NUMBER.test(plainHeader(name)));
  if (number) number.field = 'house_number';
  const postal = all.filter(({ field }) => (field ?? '') in POSTAL_COLUMNS);
  const isWhole = streets.some((column) => mostlyMatch(column, /[,\n].*\p{L}{3}/u));
  const near = unknown.filter((column) => !column.field && !isWhole && isBeside(column, postal));
  const codes = near.filter((column) => lacks('postcode') && mostlyMatch(column, POSTCODE));
  const cities = near.filter((column) => lacks('city') && column.index > streets[0].index
    && mostlyMatch(column, /^(?:\d{4,5} )?\p{Lu}[\p{L} '’.-]{3,}$/u));
  const isBetween = (/** @type {Column} */ { index }) => (
    postal.some((one) => one.index === index - 1 && /address|house_number/.test(one.field ?? ''))
    && postal.some((one) => one.index === index + 1 && !streets.includes(one)));
  const further = near.filter((column) => isBetween(column) && !areEmails(column.values)
    && !areTicks(column.values) && ![...numbers, ...codes, ...cities].includes(column));
  return [...anyOrNone(number ? [] : numbers, 'house_number'), ...anyOrNone(codes, 'postcode'),
    ...anyOrNone(cities, 'city'), ...anyOrNone(further, 'address')];
}

/**
 * The columns of each address, the best one first. A column that belongs to no street, such as
 * "City" beside "Home Address", is a part of each.
 * @param {Column[]} columns
 */
function addressesIn(columns) {
  const postal = columns.filter(({ field, values }) => (
    (field ?? '') in POSTAL_COLUMNS && values.length > 0));
  const ranks = postal.filter(({ field }) => field === 'address').map(({ name }) => rankOf(name));
  const isLate = (/** @type {Column} */ { name }) => (
    Number(/more|addition/.test(meaningOf(name)?.part ?? '')));
  return [...new Set(ranks)].sort().map((rank) => postal
    .filter(({ name }) => rankOf(name) === rank || !ranks.includes(rankOf(name)))
    .sort((a, b) => isLate(a) - isLate(b)));
}

/**
 * Returns a function that gives the lines of the best address in a line, or '' if it has no street.
 * @param {Column[]} columns
 * @returns {(cells: import('../cells/cell_reader.js').CellReader) => string}
 */
export function postalReader(columns) {
  const addresses = addressesIn(columns).map((own) => (
    { own, further: own.filter(isFurtherLine), ...customsOf(own) }));
  return (cells) => {
    const address = addresses.map((one) => writtenAddress(one, cells)).find(Boolean) ?? '';
    if (address === '' && (cells.optionalText('city') || cells.optionalText('postcode'))) {
      cells.notes.push(texts.importing.noStreet);
    }
    if (bytesOf(address).length > ADDRESS_BYTES) cells.refuse('address', texts.selling.tooLong);
    return address;
  };
}

/**
 * The order of the parts that the headers suggest.
 * @param {Column[]} own the columns of one address
 */
function customsOf(own) {
  const [code, city, number] = ['postcode', 'city', 'house_number'].map((wanted) => (
    own.find(({ field }) => field === wanted)));
  const isContinental = [code, city].some((column) => column && isPostal(column.name)
    && !/zip|post ?code|postal.?code|city|town|suburb/i.test(column.name));
  return {
    isContinental, isCodeLeft: (code?.index ?? 0) < (city?.index ?? 0),
    kind: own.find(({ name }) => meaningOf(name)?.part === 'kind'),
    isEnglishNumber: /house|street/i.test(number?.name ?? ''),
  };
}

/**
 * @param {{own: Column[], further: Column[]} & ReturnType<typeof customsOf>} address
 * @param {import('../cells/cell_reader.js').CellReader} cells
 */
function writtenAddress({ own, further, kind, isContinental, isCodeLeft, isEnglishNumber }, cells) {
  const textsOf = (/** @type {string} */ wanted) => own.flatMap((column) => {
    // Google puts " ::: " between the values of two addresses of the same kind.
    const text = column.field === wanted ? cells.textIn(column).split(':::')[0].trim() : '';
    if (isNothing(text) && !(wanted === 'country' && text === 'NO')) return []; // Norway
    const needsLabel = further.includes(column) && /^\d+$/.test(text);
    return needsLabel ? `${column.name.split(/ - |: /).at(-1)} ${text}` : text;
  }).filter((text, i, all) => wanted === 'house_number'
    || !all.slice(0, i).some((earlier) => earlier.split(', ').includes(text)));
  const more = textsOf('address');
  const street = more.splice(0, kind && cells.textIn(kind) ? 2 : 1).join(' ');
  if (street === '') return '';
  const [city, region, code] = ['city', 'region', 'postcode'].map((field) => (
    textsOf(field).join(' ').replace(/^'(?=\d)/, ''))); // a shop's guard for leading zeros
  const province = region === city ? '' : region;
  const number = textsOf('house_number').join(' ').replace(/^(\d+) (?=\d)/, '$1-');
  const plain = plainText(street);
  const isCodeFirst = isContinental || (region === '' && !/^[a-z]{1,2}\d/i.test(code)
    && (isCodeLeft || NUMBER_LAST.test(plain.replace(/ \d+ ?\w?$/, ''))));
  const isNumberFirst = NUMBER_FIRST.test(plain)
    || (isEnglishNumber && !isCodeFirst && !NUMBER_LAST.test(plain));
  return [
    isNumberFirst ? `${number} ${street}` : `${street} ${number}`, ...more,
    isCodeFirst ? `${code} ${city} ${province}` : `${city} ${region} ${code}`,
    textsOf('country')[0],
  ].join('\n').split(/[\r\n]+/).map((line) => line.replace(/\s+/g, ' ').trim()).filter(Boolean)
    .join('\n');
}
