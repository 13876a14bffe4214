// The columns of a postal address in a guest list, and the address that a line gives.

import { bytesOf } from '../../format/text.js';
import { ADDRESS_BYTES } from '../../limits.js';
import { texts } from '../../texts/staff_texts.js';
import { areEmails } from './person_columns.js';

/** @typedef {import('../../format/sheets/columns.js').Column} Column */

// A list can hold several addresses per guest. Their header prefixes, the best for an invoice
// first.
const PREFIXES = ['billing', 'rechnungs', '', 'mailing', 'home'];
const CODE_BEFORE_CITY = /plz|postleitzahl|code postal/i;

/** @param {string} names with commas */
function withPrefixes(names) {
  return PREFIXES.map((prefix) => names.split(',').map((name) => `${prefix} ${name}`).join());
}

/** @type {import('../../format/sheets/columns.js').Fields} */
export const POSTAL_COLUMNS = {
  address: {
    label: texts.importing.street, isMany: true,
    fits: (values) => values.length === 0 || !areEmails(values),
    names: withPrefixes('address, address line, addr, street, street address, street address line, '
      + 'postal address, apt, apartment, adresse, anschrift, postanschrift, postadresse, straße, '
      + 'str, straße und hausnummer, straße hausnummer, straße nr, straße und nr, adresszusatz, '
      + 'adresszeile, rue, dirección, indirizzo, adres, straat'),
  },
  house_number: {
    label: texts.importing.houseNumber,
    names: withPrefixes('house number, house no, street number, hausnummer, haus nr, huisnummer'),
  },
  city: {
    label: texts.importing.city,
    names: withPrefixes('city, town, town city, city town, city state zip, suburb, ort, wohnort, '
      + 'stadt, plz ort, plz und ort, ville, ciudad, città, woonplaats'),
  },
  region: {
    label: texts.importing.region,
    names: withPrefixes('state, st, province, state province, state region, county'),
  },
  postcode: {
    label: texts.importing.postcode,
    names: withPrefixes('zip, zip code, postcode, postal code, zip postal code, zip postal, plz, '
      + 'postleitzahl, code postal, código postal'),
  },
  country: {
    label: texts.importing.country, names: withPrefixes('country, land, pays, país, paese'),
  },
};

/** @param {Column} column */
function prefixRankOf({ name }) {
  const rank = PREFIXES.findIndex((prefix) => prefix && name.toLowerCase().startsWith(prefix));
  return rank < 0 ? PREFIXES.indexOf('') : rank;
}

/**
 * Keeps the columns of only one address. If there is no column of streets, it drops them all, since
 * a city or a state alone is not an address.
 * @param {Column[]} columns
 * @param {(column: Column) => boolean} isGuessed
 */
export function refinePostalColumns(columns, isGuessed) {
  const streets = columns.filter(({ field, values }) => field === 'address' && values.length > 0);
  const chosen = streets.filter((column) => !isGuessed(column));
  const best = Math.min(...(chosen.length > 0 ? chosen : streets).map(prefixRankOf));
  const hasNumber = columns.some(({ field }) => field === 'house_number');
  for (const column of columns.filter(isGuessed)) {
    const { field, index, name } = column;
    if (field !== null && field in POSTAL_COLUMNS) {
      const isShared = field !== 'address' && PREFIXES[prefixRankOf(column)] === '';
      if (streets.length === 0 || (prefixRankOf(column) !== best && !isShared)) column.field = null;
    } else if (field === null && !hasNumber && /^(?:nr|no|nummer)\.?$/i.test(name)
      && streets.some((street) => street.index === index - 1 && /^str/i.test(street.name))) {
      column.field = 'house_number';
    }
  }
}

/**
 * The lines of the address, or '' if the line has no street.
 * @param {import('../sheets/cell_reader.js').SheetReader} sheet
 * @param {import('../sheets/cell_reader.js').CellReader} cells
 */
export function readPostalAddress(sheet, cells) {
  const [street, ...more] = cells.optionalTexts('address');
  const [number, city, region, code] = ['house_number', 'city', 'region', 'postcode']
    .map((field) => cells.optionalText(field));
  if (street === undefined) {
    if (city || code) cells.notes.push(texts.importing.noStreet);
    return '';
  }
  const isCodeFirst = cells.isCalled('postcode', CODE_BEFORE_CITY)
    || (region === '' && sheet.columns('postcode')[0]?.index < sheet.columns('city')[0]?.index);
  const isNumberFirst = cells.isCalled('house_number', /house|street/i) && !isCodeFirst;
  const address = [
    isNumberFirst ? `${number} ${street}` : `${street} ${number}`, ...more,
    isCodeFirst ? `${code} ${city} ${region}` : `${city} ${region} ${code}`,
    cells.text('country').replace(/^[-–—]+$/, ''), // "NO" is Norway
  ].join('\n').split(/[\r\n]+/).map((line) => line.replace(/\s+/g, ' ').trim()).filter(Boolean)
    .join('\n');
  if (bytesOf(address).length > ADDRESS_BYTES) cells.refuse('address', texts.selling.tooLong);
  return address;
}
