// The columns of a catalogue, under the names that people and other products give them.

import { nameTest } from '../../../../format/sheets/columns.js';
import { fieldsOfKind, isTooLong, LOT_FIELDS, NOTES } from '../../../../state/lot_fields.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isAmount, isNothing, nameOf } from './cell_reader.js';
import { either, priceDoubts, unitDoubts } from './doubts.js';

/** @typedef {import('../../../../format/sheets/columns.js').Cell} Cell */
/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../../../format/sheets/columns.js').Doubt} Doubt */

/** An estimate in one cell: "40–60", "40 to 60". */
export const RANGE = /^(.*\d\D{0,3}?) ?(?:[-–—]|to|bis) ?(\D{0,4}\d.*)$/;

/** The cells that say whether a lot is live. */
export const LIVE =
  /^(?:y(?:es)?|ja?|x|1|true|wahr|(?:live|saal)[- ]?(?:au[ck]tion|item|lo[st])?)$/i;
export const TIMED = /^(?:no?|nein|-|0|false|falsch|(?:silent|timed|online|stille?)\b.*)$/i;

const SECRET = new RegExp('reserve|limit|secret|intern|priva|confidential|geheim|vertraulich|staff'
  + '|anonym|hidden|office|(?:not|non|n.t|nicht)\\b.*(?:publi|show|print|öffentl|zeig|druck)', 'i');

/**
 * At least half of the values fit, so one odd cell does not decide.
 * @param {(cell: Cell) => boolean} fits
 */
function mostly(fits) {
  return (/** @type {Cell[]} */ values) => 2 * values.filter(fits).length >= values.length;
}

/** @param {Cell} cell */
export function isNumber(cell) {
  return /^[a-z]{0,2}[-.]?\d+(?:[-.]\d*|[\s,'’]\d{3})?[a-z]{0,2}$/i.test(bareNumber(String(cell)));
}

/** @param {string} written such as "Lot 12" or "#12" */
export function bareNumber(written) {
  return written.replace(/^(?:#|lo[st]\s+)\s*/i, '');
}

export const areNumbers = mostly(isNumber);
export const areWords = mostly((cell) => !isNumber(cell));
export const areAmounts = mostly((cell) => (
  isNothing(cell) || isAmount(String(cell).replace(/%$/, ''))));
const areEstimates = mostly((cell) => (
  !/\d/.test(String(cell)) || isAmount(cell) || RANGE.test(String(cell))));

const NUMBER_NAMES = [
  'lot number, lot num, lot no, lot nr, losnummer, los nr, katalognummer, katalog nr, '
    + 'kat nr, catalogue number, catalog number',
  'item number, item no, item num, item code, package number, pkg number, listing id, display id, '
    + 'lot, lot id, los, artikelnummer, art nr, position, pos, lfd nr, lote, lotto, kavel',
  'number, no, nummer, nr, item, artikel, objekt, item id, numéro',
];

/** @type {import('../../../../format/sheets/columns.js').Fields} */
export const LOT_COLUMNS = {
  lot_number: {
    label: texts.selling.lotNumber, names: NUMBER_NAMES, fits: areNumbers,
    foreign: 'numéro de lot, n° de lot, n° lot, número de lote, numero lotto, kavelnummer',
  },
  lot_suffix: {
    label: texts.importing.suffix,
    names: ['lot ext, lot extension, lot suffix, lot letter, sublot, loszusatz',
      'ext, suffix, letter, zusatz, buchstabe'],
    fits: mostly((cell) => /^[a-z]{1,2}$/i.test(String(cell))),
  },
  name: {
    label: texts.selling.name,
    fits: areWords,
    foreign: 'titre, désignation, título, titolo',
    names: [
      'title, lot title, item title, item name, lot name, listing name, listing title, titel, '
        + 'product title, package name, donation name, auction item, lostitel, artikelname, '
        + 'name of item, name of the item, name of your item, name des artikels',
      'item, lead, headline, product name, product, prize, bezeichnung, artikelbezeichnung, '
        + 'objekt, artikel, gegenstand',
      'name', 'lot, los', 'description, item description, lot description, beschreibung',
    ],
  },
  artist: {
    label: texts.importing.artist,
    names: ['artist, artist name, maker, creator, painter, künstler, künstlerin, urheber'],
    foreign: 'artiste, artista, kunstenaar',
  },
  starting_bid: {
    label: texts.selling.start,
    isUsual: true,
    foreign: 'mise à prix, prix de départ, precio de salida, precio inicial, puja inicial, '
      + 'base d’asta, prezzo di partenza, startbod, startprijs, openingsbod',
    fits: areAmounts,
    names: [
      'starting bid, start bid, starting price, start price, opening bid, opening price, '
        + 'start bidding from, starting amount, auction start price, startpreis, startgebot, '
        + 'ausrufpreis, aufrufpreis, einstiegspreis, anfangsgebot, first bid, initial bid, '
        + 'erstgebot, eröffnungsgebot',
      'minimum bid, min bid, minimum opening bid, mindestgebot, start, starting, opening, ausruf, '
        + 'aufruf, rufpreis',
      'price, preis, minimum, prix, precio, prezzo, prijs',
    ],
  },
  reserve: {
    label: texts.staff.reserve,
    isSecret: true,
    foreign: 'prix de réserve, precio de reserva, reserva, prezzo di riserva, riserva',
    fits: areAmounts,
    names: [
      'reserve, reserve price, reserve amount, total reserve, auction reserved price, '
        + 'mindestpreis, limit, limitpreis',
    ],
  },
  increments: {
    label: texts.selling.step,
    fits: areAmounts,
    names: [
      'increment, increments, bid increment, minimum increment, min increment, minimum raise, '
        + 'min raise, bid step, auction bid increment, gebotsschritt, bietschritt, steigerung, '
        + 'mindeststeigerung, erhöhung, bid increase, minimum increase, min increase, bid raise, '
        + 'gebotserhöhung, erhöhungsschritt, mindesterhöhung',
      'step, raise, increase, schritt',
    ],
  },
  buy_now_price: {
    label: texts.importing.buyNow,
    names: [
      'buy now, buy now price, buy it now, buy it now price, buy it now for, buyout, buyout price, '
        + 'guaranteed bid, sofortkauf, sofortkaufpreis, sofort kaufen',
    ],
  },
  estimate_low: {
    label: texts.selling.estimateLow,
    fits: areEstimates,
    names: [
      'low estimate, estimate low, low est, lo est, est low, est min, estimate min, min estimate, '
        + 'presale estimate min, lower estimate, schätzpreis von, untere schätzung, schätzung von, '
        + 'unterer schätzpreis',
      'estimate, estimated value, estimated lot value, schätzpreis, schätzung, schätzwert, taxe',
      'estimation, stima',
    ],
  },
  value: {
    label: texts.items.value,
    fits: areEstimates,
    names: [
      'fair market value, fmv, market value, marktwert, verkehrswert',
      'value, valuation, retail value, item value, '
        + 'monetary value of item, wert, retail price, retail, rrp, msrp, list price, ladenpreis, '
        + 'neupreis, uvp, valeur, valor, valore, waarde',
    ],
  },
  estimate_high: {
    label: texts.selling.estimateHigh,
    names: [
      'high estimate, estimate high, high est, hi est, est high, est max, estimate max, '
        + 'max estimate, presale estimate max, upper estimate, schätzpreis bis, obere schätzung, '
        + 'schätzung bis, oberer schätzpreis',
    ],
  },
  description: {
    label: texts.selling.description,
    foreign: 'descripción, descrizione, beschrijving, omschrijving',
    names: [
      'description, lot description, item description, long description, package description, '
        + 'beschreibung, artikelbeschreibung, losbeschreibung',
      'details, desc, text, short description, body',
    ],
  },
  category: {
    label: texts.selling.category,
    foreign: 'catégorie, categoría',
    names: [
      'category, categories, item category, lot category, kategorie, rubrik',
      'department, section, abteilung, warengruppe',
    ],
  },
  ...Object.fromEntries(NOTES.map((name) => (
    [name, { label: texts.selling[name], names: [...LOT_FIELDS[name].columns] }]))),
  seller: {
    label: texts.importing.consignor,
    names: [
      'consignor, consigner, consignor name, consignor number, einlieferer, einlieferer nr',
      'seller, vendor, verkäufer',
    ],
  },
  closes_at: {
    label: texts.selling.end,
    names: [
      'end date, closing date, close date, end day, enddatum, schlussdatum',
      'ends, end, ends at, closes, closes at, closing, auction end, ende, endet, endet am, '
        + 'auktionsende, schluss',
      'end time, closing time, close time, endzeit',
    ],
  },
  end_time: {
    label: texts.importing.endTime,
    names: ['', '', '', 'end time, closing time, close time, endzeit, time, uhrzeit, endet um'],
  },
  hammer_tax_percent: {
    label: texts.importing.taxRate,
    names: ['hammer tax percent, hammer tax, tax rate, vat rate, steuersatz, mwst satz'],
  },
  live: {
    label: texts.lot.live,
    names: ['live, live lot, is live, live auction, live los, live auktion, saalauktion'],
  },
  // "Quantity" is not a name for this field: it usually counts the pieces of a lot with one price.
  units: {
    label: texts.headings.units,
    names: ['times the money, x the money, preis mal stückzahl'],
  },
  images: {
    label: texts.selling.images,
    isMany: true,
    names: [
      'pictures, picture, images, image, photos, photo, image file, image files, image name, '
        + 'image url, image urls, photo url, picture url, pic url, public photo url, file name, '
        + 'item image, bilder, bild, fotos, foto, bilddatei, abbildung',
    ],
  },
};

// The names above are English and German. An export in another language must be readable, too.
for (const [field, heading] of Object.entries(texts.headings)) {
  const column = LOT_COLUMNS[field];
  if (!nameTest({ [field]: column })(heading)) {
    column.names = [`${column.names[0]}, ${heading}`, ...column.names.slice(1)];
  }
}

/**
 * Asks what becomes the starting bid of a catalogue that has only reserves.
 * @param {Column} reserve
 * @param {Column | undefined} estimate
 * @returns {Doubt}
 */
function startDoubt(reserve, estimate) {
  const field = 'starting_bid';
  return {
    field, words: texts.importing.reserveAsStart({ column: nameOf(reserve) }),
    choices: [...[estimate ?? [], reserve].flat().map((column) => ({ column, field })),
      { column: reserve, field: 'reserve', words: texts.importing.startOfForm }],
  };
}

/**
 * The rules of a catalogue beyond assignColumns(): a description can serve as the title, some
 * columns have a second meaning, and a secret becomes public only if the user says so.
 * @param {Column[]} columns
 * @param {(column: Column) => boolean} isGuessed
 * @param {(cell: Cell) => boolean} isAccount
 * @returns {Doubt[]}
 */
export function refineLotColumns(columns, isGuessed, isAccount) {
  const guessed = (/** @type {string} */ wanted) => (
    columns.find((column) => column.field === wanted && isGuessed(column)));
  const has = (/** @type {string} */ wanted) => columns.some(({ field }) => field === wanted);
  const description = guessed('description');
  const number = guessed('lot_number');
  const isNoNumber = (/** @type {Cell} */ cell) => (
    isTooLong('lot_number', bareNumber(String(cell))));
  if (number?.values.length && number.values.every(isNoNumber)) number.field = null;
  if (description && !has('name')) description.field = 'name';
  const reserve = guessed('reserve');
  const start = reserve === undefined || has('starting_bid') ? []
    : [startDoubt(reserve, guessed('estimate_low') ?? guessed('value'))];
  const secrets = columns.filter(isGuessed).flatMap((column) => (
    column.field !== null && !['reserve', 'seller'].includes(column.field)
      && SECRET.test(column.name)
      ? either(column, column.field, texts.importing.secretColumn({ column: nameOf(column) }))
      : []));
  const minimum = columns.find((column) => column.field === null && isGuessed(column)
    && /^(?:min(?:imum)?\.?\W*bid|mindestgebot)/i.test(column.name) && column.values.length > 0);
  const unused = columns.filter((column) => column.field === null && isGuessed(column));
  const kinds = unused.find(({ name, values }) => /typ|art$|au[ck]tion/i.test(name)
    && values.some((cell) => /^(?:live|saal)\b/i.test(String(cell))));
  const units = unused.find(({ name, values }) => /^(?:units|stückzahl)$/i.test(name)
    && values.some((cell) => Number(cell) > 1));
  const seller = guessed('seller');
  const isOfOtherHouse =
    seller !== undefined && seller.values.length > 0 && !seller.values.some(isAccount);
  return [
    ...start, ...secrets, ...priceDoubts(columns.filter(isGuessed), 'starting_bid'),
    ...unitDoubts(columns.filter(isGuessed), fieldsOfKind('amount')),
    ...either(!has('reserve') && minimum, 'reserve'),
    ...either(!has('live') && kinds, 'live'),
    ...either(!has('units') && units, 'units'),
    ...either(isOfOtherHouse && seller, 'seller'),
  ];
}
