// Reads the lines of a catalogue into the fields of lots.

import { readAmount } from '../../../format/amounts.js';
import { decimalsOf, formatMoney } from '../../../format/locale.js';
import { unitsProblem } from '../../../parts/lot_entries.js';
import {
  fieldsOfKind, isTooLong, LOT_FIELDS, NOTES, TEXT_FIELDS,
} from '../../../state/lot_fields.js';
import { texts } from '../../../texts/staff_texts.js';
import { CellReader, isNothing, isZero, SheetReader } from './cells/cell_reader.js';
import { bareNumber, LIVE, RANGE, TIMED } from './cells/lot_columns.js';
import { PERCENT } from './cells/doubts.js';
import { withoutHtml } from './rows/html_text.js';
import { isAnonymous, strikesOf } from './rows/marks.js';
import { currencyIn } from './cells/notation.js';
import { mayBeHeading, ONLY_TOTAL, WITH_TOTAL } from './rows/other_lines.js';

/**
 * @typedef {object} Reading what the form and the house add to the file
 * @property {string | null} currency null: the file may name one
 * @property {number} now
 * @property {number | null} start the starting bid of new lots that have none
 * @property {string} day for a time without one, like 2026-12-24; '' if there is none
 * @property {string} timeOfDay for a day without one
 * @property {import('./cells/picture_files.js').PictureFiles} pictures
 * @property {import('./cells/people.js').People} people
 * @property {Set<string | undefined>} [numbers] of the sale's lots, which are read as written
 */

/**
 * The fields of a create or an edit, with pictures that may still be files.
 * @typedef {Omit<Partial<Api.NewAuction>, keyof Api.AuctionChange | 'reference'>
 *   & Omit<Api.AuctionChange, 'images' | 'lot_number'> & {lot_number?: string}
 *   & {images?: import('./cells/picture_files.js').Picture[]}} Draft
 */

/**
 * @typedef {object} ReadLot
 * @property {CellReader} cells with the problems
 * @property {With<Draft, 'name'>} fields those that the file has. null: the lot has none;
 *   undefined: the cell has a problem. `starting_bid` is absent if the line has none
 * @property {ReturnType<import('./cells/picture_files.js').PictureFinder['find']>} images
 * @property {string} skipped why the line is no lot, or ''
 */

const PERSONAL = NOTES.filter((name) => 'personal' in LOT_FIELDS[name]);
const AMOUNTS = fieldsOfKind('amount');
const NO_ARTIST = /^(?:unknown|anonym(?:ous)?|unbekannt)$/i;
const OPTIONAL_TEXTS = TEXT_FIELDS.filter((field) => field !== 'name');

/**
 * @param {CellReader} cells
 * @param {string} field
 */
function currencyAt(cells, field) {
  return currencyIn(cells.look(field).currency ?? cells.cell(field));
}

/**
 * @param {import('./cells/cell_reader.js').Grid} grid
 * @param {import('./cells/cell_reader.js').Answers} answers
 * @param {Reading} reading
 */
export function readLots(grid, answers, reading) {
  const sheet = new SheetReader(grid, answers, AMOUNTS, ['closes_at']);
  const rows = grid.lines.map((line) => new CellReader(sheet, line));
  const finder = reading.pictures.finder(
    rows.flatMap((cells) => cells.cells('images').map(String)),
  );
  const named = rows.map((cells) => currencyOf(sheet, cells));
  const signs = named.filter(Boolean);
  const priced = rows.filter((cells) => cells.cell('starting_bid') !== '').length;
  // If most priced lines name a currency, and all the same one, it also applies to the other lines.
  const isUsual = 2 * signs.length > priced;
  const usual = isUsual && new Set(signs).size === 1 ? signs[0] : null;
  const headings = headingsOf(sheet, rows);
  const lots = rows.map((cells, i) => {
    const currency = readCurrency(cells, named[i] ?? usual, reading.currency);
    if (currency !== reading.currency && !isUsual) {
      cells.refuse('starting_bid', texts.importing.chooseCurrency);
    }
    const fields = {
      ...readTexts(sheet, cells, reading), ...readAmounts(sheet, cells, currency, reading.start),
      ...readLive(cells),
    };
    cells.problems.push(...strikesOf(cells));
    if (currency !== reading.currency) fields.currency = currency;
    const end = readEnd(cells, reading);
    if (end !== null) fields.closes_at = end;
    const images = finder.find(cells.cells('images').map(String), fields.lot_number ?? '');
    return { cells, fields, images, skipped: headings.has(cells) ? texts.importing.heading : '' };
  });
  findTotals(lots);
  const { question, tickings } = sheet;
  return { lots, question, tickings, usedPictures: finder.used.size };
}

/**
 * The lines that are headings. A line with only a title can be a lot too, so the user ticks those.
 * @param {SheetReader} sheet
 * @param {CellReader[]} rows
 */
function headingsOf(sheet, rows) {
  const bare = rows.filter(mayBeHeading);
  const titles = bare.map((cells) => cells.text('name'))
    .filter((title) => title !== '' && !ONLY_TOTAL.test(title));
  const isProposed = 2 * titles.length > rows.length;
  const lots = rows.every(({ filled }) => filled.length === 1) ? new Set(titles)
    : sheet.askToTick('titles', texts.importing.whichLots,
      [...new Set(titles)].map((text) => ({ text, isProposed })));
  return new Set(bare.filter((cells) => !lots.has(cells.text('name'))));
}

/**
 * @param {SheetReader} sheet
 * @param {CellReader} cells
 */
function currencyOf(sheet, cells) {
  return AMOUNTS.map((field) => currencyAt(cells, field)).find(Boolean)
    ?? currencyIn(sheet.columns('starting_bid')[0]?.name ?? '');
}

/**
 * @param {CellReader} cells
 * @param {string | null} named by the file
 * @param {string | null} given by the sale, the house or the form
 */
function readCurrency(cells, named, given) {
  if (named === null || named === given) return given;
  const sign = readAmount(`${named} 1`, { currency: given ?? 'USD' });
  if (sign.problem === undefined) return given;
  // Accept the file's currency only if it has cents, since the default increments need them.
  if (given === null && named.length === 3 && decimalsOf(named) >= 2) return named;
  const isInCell = currencyAt(cells, 'starting_bid') !== null;
  if (given === null) cells.refuse('starting_bid', texts.importing.chooseCurrency);
  else if (!isInCell) cells.refuse('starting_bid', texts.format.otherCurrency({ currency: given }));
  return given;
}

/**
 * @param {SheetReader} sheet
 * @param {CellReader} cells
 * @param {Reading} reading
 */
function readTexts(sheet, cells, { people, numbers }) {
  const textOf = (/** @type {typeof TEXT_FIELDS[number]} */ field) => {
    const own = withoutHtml(cells.text(field));
    const artist = field === 'name' ? cells.optionalText('artist').replace(NO_ARTIST, '') : '';
    const text = own === '' || own.includes(artist) ? own : `${artist}: ${own}`;
    if (isTooLong(field, text)) cells.refuse(field, texts.selling.tooLong);
    return text;
  };
  const { spansFrom = cells.line } = cells.look('name');
  if (spansFrom < cells.line && cells.look('starting_bid').spansFrom === spansFrom) {
    cells.refuse('name', texts.importing.sameAs({ line: spansFrom }));
  }
  /** @type {ReadLot['fields']} */
  const fields = { name: textOf('name') };
  if (fields.name === '') cells.refuse('name', texts.selling.nameWanted);
  for (const field of OPTIONAL_TEXTS) {
    if (sheet.has(field)) fields[field] = textOf(field) || null;
  }
  for (const field of PERSONAL.filter((name) => fields[name] && isAnonymous(cells))) {
    fields[field] = null;
    cells.notes.push(texts.importing.anonymous);
  }
  const written = cells.text('lot_number') + cells.text('lot_suffix');
  const number = numbers?.has(written) ? written : bareNumber(written);
  if (number !== '') fields.lot_number = number;
  if (sheet.has('seller')) {
    fields.seller = isNothing(cells.cell('seller')) ? null : people.read(cells, 'seller');
  }
  if (sheet.has('hammer_tax_percent')) {
    const percent = cells.text('hammer_tax_percent').replace(/\s*%$/, '').replace(',', '.');
    fields.hammer_tax_percent = isNothing(percent) ? null : Number(percent);
    // A spreadsheet stores 19 % as 0.19, so a value between 0 and 1 is accepted only with a "%".
    const isPercent = /^(?:0(?:\.0+)?|[1-9]\d?(?:\.\d{1,3})?|100)$/.test(percent)
      || /^0[.,]\d{1,3}\s*%$/.test(cells.text('hammer_tax_percent'));
    if (!isNothing(percent) && !isPercent) {
      cells.refuse('hammer_tax_percent', texts.importing.percentWanted);
    }
  }
  return fields;
}

/**
 * @param {SheetReader} sheet
 * @param {CellReader} cells
 * @param {string | null} currency
 * @param {number | null} usualStart
 */
function readAmounts(sheet, cells, currency, usualStart) {
  const start = cells.optionalAmount('starting_bid', currency);
  /** @type {Pick<Draft, LotFieldName<'amount'>>} */
  const fields = start === null ? {} : { starting_bid: start };
  const [, low, high] = RANGE.exec(cells.text('estimate_low')) ?? [];
  for (const field of AMOUNTS) {
    if (field === 'starting_bid' || !sheet.has(field)) continue;
    const isPercent = field === 'increments' && cells.isCalled(field, PERCENT)
      && /^[\d.,]+$/.test(cells.text(field)) && !isZero(cells.cell(field));
    const text = cells.text(field) + (isPercent ? '%' : '');
    if (field.startsWith('estimate') && !isNothing(text) && !/\p{Nd}/u.test(text)) {
      cells.notes.push(texts.importing.noEstimate({ cell: text })); // such as "Priceless"
      fields[field] = null;
    } else if (field === 'value' && !isNothing(text)) {
      const isOne = /\p{Nd}/u.test(text) && !RANGE.test(text);
      if (!isOne) cells.notes.push(texts.importing.noValue({ cell: text }));
      fields.value = isOne ? cells.amount(field, currency, { zero: true }) : null;
    } else if (field === 'increments' && /^[1-9]\d?(?:[.,]\d\d?)?\s*%$/.test(text)) {
      const unit = 10 ** Math.min(decimalsOf(currency), 2);
      if (start === null && usualStart === null) cells.refuse(field, texts.importing.startWanted);
      const part = (start ?? usualStart ?? 0) * parseFloat(text.replace(',', '.')) / 100;
      const step = Math.max(1, Math.round(part * unit)) / unit;
      cells.notes.push(
        texts.importing.percentStep({ percent: text, step: formatMoney(step, currency) }));
      fields[field] = step;
    } else {
      const cell = isPercent ? text : field === 'estimate_low' ? low : undefined;
      fields[field] = cells.optionalAmount(field, currency, cell);
    }
  }
  if (high !== undefined)
    fields.estimate_high ??= cells.optionalAmount('estimate_low', currency, high);
  if (fields.increments === null) delete fields.increments; // the form's, or the sale's
  if (fields.reserve && fields.reserve <= (fields.starting_bid ?? 0)) {
    if (fields.reserve !== fields.starting_bid) cells.notes.push(texts.importing.reserveTooLow);
    fields.reserve = null; // every bid reaches it
  }
  return fields;
}

/**
 * An empty cell leaves the choice to the form, or to the sale.
 * @param {CellReader} cells
 */
function readLive(cells) {
  /** @type {Pick<Draft, 'live' | 'units'>} */
  const fields = {};
  const [live, units] = [cells.text('live'), cells.optionalText('units')];
  // An exported catalogue writes these words in the page's language, so accept those too.
  const isLive = LIVE.test(live) || live === texts.importing.liveYes;
  if (isLive || TIMED.test(live) || live === texts.importing.liveNo) fields.live = isLive;
  else if (live !== '') cells.refuse('live', texts.importing.liveWanted);
  const problem = unitsProblem(units);
  if (problem === null) fields.units = Number(units);
  else if (units !== '') cells.refuse('units', problem);
  return fields;
}

/**
 * Null if the line has none.
 * @param {CellReader} cells
 * @param {Reading} reading
 */
function readEnd(cells, { day, timeOfDay, now }) {
  const [date, time] = ['closes_at', 'end_time'].map((field) => {
    const text = isNothing(cells.cell(field)) ? '' : cells.text(field);
    if (!/^0[.,]\d+$/.test(text)) return text;
    // A spreadsheet stores a time of day as a fraction of a day.
    const minutes = Math.round(Number(text.replace(',', '.')) * 1_440);
    return new Date(minutes * 60_000).toISOString().slice(11, 16);
  });
  if (date === '' && time === '') return null;
  const options = { day, timeOfDay, now };
  const clock = /^\d{1,2}\.\d\d$/.test(time) ? time.replace('.', ':') : time;
  if (date === '' || time === '') {
    return cells.time(date === '' ? 'end_time' : 'closes_at', date || clock, options);
  }
  const days = /^\d{5}$/.test(date)
    ? new Date(Date.UTC(1899, 11, 30 + Number(date))).toISOString().slice(0, 10) : date;
  return cells.time('closes_at', `${days.replace(/[ T]0?0:00(?::00)?$/, '')} ${clock}`, options);
}

/**
 * Marks the lines that are totals. A line is one if its title is only a word such as "Total", or if
 * the title contains such a word and the amount is the sum of lines above it. The sum alone
 * suffices in a line without a title, and in a last line without a lot number.
 * @param {ReadLot[]} lots
 */
function findTotals(lots) {
  const cents = (/** @type {ReadLot} */ { fields }) =>
    Math.round((fields.starting_bid ?? 0) * 10_000);
  const hasNumbers = lots.some(({ fields }) => fields.lot_number !== undefined);
  let sum = 0;
  const starts = [0]; // the sums at which a group of lines may begin
  for (const lot of lots) {
    const { name, lot_number: number } = lot.fields;
    const words = name === '' ? lot.cells.filled[0] ?? '' : name;
    const isSum = () => (cents(lot) > 0 && starts.includes(sum - cents(lot)))
      || (hasNumbers && (number === undefined || name === ''));
    const isTotal = ONLY_TOTAL.test(words) || ONLY_TOTAL.test(number ?? '')
      || (WITH_TOTAL.test(words) && isSum())
      || (number === undefined && sum > 0 && cents(lot) === sum
        && (name === '' || (hasNumbers && lots.length > 2 && lot === lots.at(-1))));
    if (isTotal) lot.skipped = texts.importing.total;
    if (lot.skipped) starts.push(sum);
    else sum += cents(lot);
    if (!lot.skipped && WITH_TOTAL.test(words)) lot.cells.notes.push(texts.importing.mayBeTotal);
  }
}
