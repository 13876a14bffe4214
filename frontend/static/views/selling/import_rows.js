// Reads the lots of a spreadsheet. Its first line has the names of the columns, in English or
// German.

import { decimalSignIn, readAmount } from '../../format/amounts.js';
import { readCsv } from '../../format/csv.js';
import { dateOrderIn, readWrittenTime } from '../../format/dates.js';
import { bytesOf } from '../../format/text.js';
import {
  CATEGORY_BYTES, DESCRIPTION_BYTES, NAME_BYTES, IMAGES_A_LOT, LOT_NUMBER,
} from '../../limits.js';
import { texts } from '../../texts/staff_texts.js';

const COLUMNS = {
  name: ['title', 'name', 'lot', 'item', 'lot title', 'titel', 'bezeichnung', 'objekt', 'artikel'],
  lot_number: [
    'number', 'no', 'no.', 'lot number', 'lot no', 'lot no.', 'nummer', 'nr', 'nr.', 'los',
    'losnummer',
  ],
  description: ['description', 'details', 'beschreibung'],
  category: ['category', 'department', 'kategorie', 'rubrik'],
  starting_bid: [
    'starting bid', 'starting price', 'start price', 'opening bid', 'price', 'start', 'startpreis',
    'startgebot', 'ausrufpreis', 'aufrufpreis', 'preis',
  ],
  closes_at: [
    'ends', 'end', 'ends at', 'end date', 'closes', 'closes at', 'closing time', 'ende', 'endet',
    'endet am', 'enddatum',
  ],
  reserve: ['reserve', 'reserve price', 'mindestpreis', 'limit'],
  images: [
    'pictures', 'picture', 'images', 'image', 'photos', 'photo', 'bilder', 'bild', 'fotos', 'foto',
  ],
};
const REQUIRED = ['name', 'starting_bid'];
// Spreadsheets often end with the sum of the prices.
const TOTAL = /^(?:grand )?(?:total|sum|summe|gesamt|gesamtsumme):?$/i;
const LINES_ABOVE_NAMES = 20; // a title and empty lines, for example

// text: of a CSV file. Options:
//   currency, now
//   isOfSale   only lots of a sale have numbers of their own
//   end        { at, timeOfDay } for lots without an end, and for days without a time
//   decimal, order   the user's answers to an earlier question, or null
// Returns { problem }, or { rows, ignored, question }:
//   rows      { line, fields, images, problems }; images are names of files
//   ignored   names of unknown columns
//   question  null, or { text, problem, choices } of an amount or a time with two meanings. A
//             choice is an amount, or { order, at }.
export function readLots(text, options) {
  const lines = readCsv(text);
  const first = lines.slice(0, LINES_ABOVE_NAMES).findIndex(({ cells }) => (
    REQUIRED.every((column) => columnsIn(cells).includes(column))));
  if (first < 0) return { problem: texts.selling.columnsMissing };
  const columns = columnsIn(lines[first].cells)
    .map((column) => (column === 'lot_number' && !options.isOfSale ? null : column));
  const ignored = lines[first].cells.filter((name, i) => name !== '' && columns[i] === null);
  if (lines.length === first + 1) return { problem: texts.selling.noLots };
  const table = lines.slice(first + 1).map(({ number, cells }) => ({
    number, cells: Object.fromEntries(columns.map((column, i) => [column, cells[i] ?? ''])),
  }));
  const cellsOf = (column) => table.map(({ cells }) => cells[column] ?? '');
  const notation = {
    ...options,
    decimal: decimalSignIn([...cellsOf('starting_bid'), ...cellsOf('reserve')]) ?? options.decimal,
    order: dateOrderIn(cellsOf('closes_at')) ?? options.order,
  };
  const rows = table.map(({ number, cells }) => new RowReader(cells, notation).read(number));
  return { rows, ignored, question: rows.find(({ question }) => question)?.question ?? null };
}

// Returns the key of COLUMNS for each cell, or null. Each column counts once.
function columnsIn(cells) {
  const found = [];
  const names = cells.map((cell) => (
    cell.toLowerCase().replace(/\(.*?\)|[*:?]/g, '').replace(/[\s_-]+/g, ' ').trim()));
  // Beside a title, "Lot" is the number.
  const hasTitle = names.some((name) => name !== 'lot' && COLUMNS.name.includes(name));
  for (const written of names) {
    const name = written === 'lot' && hasTitle ? 'number' : written;
    const column = Object.keys(COLUMNS).find((key) => COLUMNS[key].includes(name)) ?? null;
    found.push(found.includes(column) ? null : column);
  }
  return found;
}

class RowReader {
  #cells;
  #notation;
  #problems = [];
  #question = null;

  constructor(cells, notation) {
    this.#cells = cells;
    this.#notation = notation;
  }

  read(line) {
    const fields = {
      name: this.#text('name', NAME_BYTES),
      description: this.#text('description', DESCRIPTION_BYTES),
      starting_bid: this.#amount('starting_bid'),
    };
    const category = this.#text('category', CATEGORY_BYTES);
    if (category !== '') fields.category = category;
    if (this.#has('lot_number')) {
      fields.lot_number = this.#cells.lot_number.trim();
      if (!LOT_NUMBER.test(fields.lot_number)) this.#problems.push(texts.selling.lotNumberWanted);
    }
    if (this.#has('reserve')) fields.reserve = this.#amount('reserve');
    const end = this.#end();
    if (end !== null) fields.closes_at = end;
    if (TOTAL.test(fields.name)) this.#problems.push(texts.selling.totalLine);
    if (fields.name === '') this.#problems.unshift(texts.selling.nameWanted);
    const images = (this.#cells.images ?? '').split(/[;,|\n]/).map((name) => name.trim())
      .filter((name) => name !== '');
    if (images.length > IMAGES_A_LOT) {
      this.#problems.push(texts.selling.tooManyImages(IMAGES_A_LOT));
    }
    return { line, fields, images, problems: this.#problems, question: this.#question };
  }

  #has(column) {
    return (this.#cells[column] ?? '').trim() !== '';
  }

  #text(column, mostBytes) {
    const text = (this.#cells[column] ?? '').trim();
    if (bytesOf(text).length > mostBytes) this.#problems.push(texts.selling.tooLong);
    return text;
  }

  #amount(column) {
    const text = this.#cells[column] ?? '';
    return this.#take(text, readAmount(text, this.#notation)).amount;
  }

  #end() {
    const { end, now } = this.#notation;
    if (!this.#has('closes_at')) return end.at;
    const text = this.#cells.closes_at;
    const { at } = this.#take(text, readWrittenTime(text, {
      order: this.#notation.order, timeOfDay: end.timeOfDay,
    }));
    if (at <= now) this.#problems.push(texts.selling.endPassed);
    return at ?? null;
  }

  // read: { problem, choices } or a value.
  #take(text, read) {
    if (read.problem === undefined) return read;
    this.#problems.push(text === '' ? read.problem : `${text}: ${read.problem}`);
    if (read.choices !== undefined) this.#question ??= { text, ...read };
    return read;
  }
}

// Finds files by the names in a spreadsheet, which may have a folder, other capitals or no ending.
export class ImageFiles {
  #files = new Map();

  get size() { return this.#files.size; }
  get names() { return [...this.#files.keys()]; }

  add(file) {
    this.#files.set(plainName(file.name), file);
  }

  // Returns undefined if no file, or more than one, has this name.
  find(name) {
    const plain = plainName(name);
    const exact = this.#files.get(plain);
    if (exact !== undefined) return exact;
    const found = this.names.filter((key) => key.replace(/\.[^.]+$/, '') === plain);
    return found.length === 1 ? this.#files.get(found[0]) : undefined;
  }
}

// macOS writes "é" in file names as two characters.
function plainName(name) {
  return name.split(/[/\\]/).at(-1).trim().normalize('NFC').toLowerCase();
}

const HASH_BEGINS = [0x811c9dc5, 0x050c5d1f];
const HASH_PRIME = 0x01000193;

// An idempotency key for each row. A repeated import has the same keys, so the server creates
// nothing twice. Equal rows of one file are different lots. The hash is FNV-1a, since browsers
// offer SHA-256 only with HTTPS.
export function importKeys(rows, saleId = null) {
  const seen = new Map();
  return rows.map(({ fields, images }) => {
    const content = JSON.stringify([fields, images]);
    const earlier = seen.get(content) ?? 0;
    seen.set(content, earlier + 1);
    const bytes = bytesOf(`${earlier} ${content}`);
    const parts = HASH_BEGINS.map((begin) => (
      bytes.reduce((hash, byte) => Math.imul(hash ^ byte, HASH_PRIME) >>> 0, begin)));
    const prefix = saleId === null ? 'import' : `import-${saleId}`;
    return `${prefix}-${parts.map((part) => part.toString(16).padStart(8, '0')).join('')}`;
  });
}
