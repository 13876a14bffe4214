// Reads the lines of bid sheets. All cells of a line must agree on one lot and one person. If a lot
// has several lines, only the highest bid counts.

import { readAmount } from '../../../../format/amounts.js';
import { labelOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';
import { CellReader, isNothing, isZero, nameOf } from '../cells/cell_reader.js';
import { bareNumber } from '../cells/lot_columns.js';
import { hasWordsOf, nameKey } from '../cells/people.js';
import { addTo } from '../cells/picture_files.js';
import { listed } from '../form/summary.js';
import { NO, STRUCK, strikesOf, YES } from './marks.js';
import { currencyIn } from '../cells/notation.js';
import { mayBeHeading, WITH_TOTAL } from './other_lines.js';
import { readAddress, readName } from './person_columns.js';

/**
 * @typedef {object} Room
 * @property {(number: string) => Lot | undefined} findLot
 * @property {Map<string, Lot[]>} titles the lots by the nameKey() of their titles
 * @property {import('../cells/people.js').People} people
 * @property {boolean} takesFreeNames in open mode, a bidder needs no account
 */

/**
 * @typedef {object} BidLine
 * @property {CellReader} cells
 * @property {string} number of the lot as it is written, or the title that stands for it
 * @property {string} skipped why the line awards nothing, or ''
 * @property {string[]} warnings
 * @property {Lot} [lot]
 * @property {string} [bidder]
 * @property {number} [price]
 */

const UNSOLD = new RegExp('^(?:pass(?:ed)?(?: in)?|unsold|not sold|no (?:bids?|sale|winner)|n/?s'
  + '|b/?i|bought in|reserve not met|outbid|lost|unverkauft|nicht verkauft|überboten'
  + '|kein(?: gebot|e gebote| zuschlag)|ohne gebot|rückgang|zurück|invendu(?:to)?|non vendu'
  + `|no vendido|desierto|onverkocht|niet verkocht|${STRUCK})\\.?$`, 'i');
const SOLD = new RegExp('^(?:sold|won|winn(?:er|ing)|awarded|closed|ended|(?:un)?paid|invoiced'
  + '|collected|accepted|valid|active|ok|verkauft|zuschlag|zugeschlagen|gewonnen|(?:un)?bezahlt'
  + '|abgeholt|gültig|vendu(?:to)?|adjugé|vendido|verkocht)\\.?$', 'i');
const OF_WINNER = /win|hammer|final|sold|high|buyer|zuschlag|höchst|käufer|adjug/i;

/**
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {Room} room
 */
export function readBids(sheet, room) {
  const lines = sheet.grid.lines.map((line) => readLine(sheet, new CellReader(sheet, line), room));
  /** @type {Map<string, BidLine[]>} */
  const byLot = new Map();
  /** @type {Lot | undefined} */
  let lot;
  for (const line of lines) {
    // A line without a lot number may belong to the lot above it, and be that lot's highest bid.
    if (line.number !== '') ({ lot } = line);
    if (lot !== undefined && !line.skipped) addTo(byLot, lot.id, line);
  }
  for (const bids of byLot.values()) keepHighest(bids);
  return lines;
}

/**
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {CellReader} cells
 * @param {Room} room
 * @returns {BidLine}
 */
function readLine(sheet, cells, room) {
  const { number, lot, problem } = findLot(sheet, cells, room);
  /** @type {BidLine} */
  const line = { cells, number, lot, skipped: whySkipped(cells, number, lot), warnings: [] };
  const [status] = sheet.columns('status');
  const said = cells.text('status');
  // Where the winners have a tick, an empty cell means no.
  if (!cells.isBroken && said === '' && status?.values.every((cell) => YES.test(String(cell)))
    && status.values.length > 0) line.skipped ||= texts.importing.unsold;
  if (line.skipped) return line;
  if (!isNothing(said) && !SOLD.test(said) && !YES.test(said)) {
    line.warnings.push(texts.importing.inCell({
      column: nameOf(status), cell: said, cause: texts.importing.mayNotCount,
    }));
  }
  line.warnings.push(...strikesOf(cells));
  line.bidder = readBidder(line, room);
  line.price = cells.amount('price', lot?.currency ?? null);
  const named = currencyIn(sheet.columns('price')[0]?.name ?? '');
  if (named !== null && lot?.currency) {
    const { problem: cause } = readAmount(`${named} 1`, { currency: lot.currency });
    if (cause !== undefined && line.price !== undefined) cells.refuse('price', cause);
  }
  if (cells.look('price').spansFrom) line.warnings.push(texts.importing.sharedPrice);
  const title = cells.optionalText('title');
  if (lot === undefined) cells.refuse(problem.field, problem.cause);
  else if (title !== '' && nameKey(title) !== nameKey(lot.name)) {
    const words = texts.importing.otherTitle({ title: lot.name, cell: title });
    if (room.titles.has(nameKey(title))) cells.refuse('lot_number', words);
    else if (!areAlike(lot.name, title)) line.warnings.push(words);
  }
  return line;
}

/**
 * Finds the lot by its number, or by its title if the line has no number. `problem` is for a line
 * whose lot is not found.
 * @param {import('../cells/cell_reader.js').SheetReader} sheet
 * @param {CellReader} cells
 * @param {Room} room
 * @returns {{number: string, lot?: Lot, problem: {field: string, cause: string}}}
 */
function findLot(sheet, cells, room) {
  const number = cells.text('lot_number') + cells.optionalText('lot_suffix');
  const title = cells.optionalText('title');
  const all = cells.text('lot_number') === '' ? room.titles.get(nameKey(title)) ?? [] : [];
  if (all.length === 0 && sheet.has('lot_number')) {
    const lot = room.findLot(number) ?? room.findLot(bareNumber(number).replaceAll(' ', ''));
    return { number, lot, problem: { field: 'lot_number', cause: texts.desk.noLot } };
  }
  // A withdrawn lot is often entered again under the same title.
  const offered = all.filter(({ cancelled }) => !cancelled);
  const lots = offered.length > 0 ? offered : all;
  const cause = lots.length === 0 ? texts.importing.noTitle
    : texts.importing.severalLots({ numbers: listed(lots.map((lot) => lot.lot_number)) });
  return {
    number: title, lot: lots.length === 1 ? lots[0] : undefined, problem: { field: 'title', cause },
  };
}

/** @type {(one: string, other: string) => boolean} */
const areAlike = (one, other) => hasWordsOf(one, other) || hasWordsOf(other, one);

/**
 * @param {CellReader} cells
 * @param {string} number
 * @param {Lot | undefined} lot
 */
function whySkipped(cells, number, lot) {
  if (cells.isBroken) return '';
  const isNone = (/** @type {string} */ field) => (
    isNothing(cells.cell(field)) || isZero(cells.cell(field)) || UNSOLD.test(cells.text(field)));
  const isNobody = ['bidder', 'name', 'last_name', 'email', 'number'].every(isNone);
  if (lot === undefined) {
    if (mayBeHeading(cells)) return texts.importing.heading;
    const isTotal = !/^\d/.test(number) && WITH_TOTAL.test(`${cells.filled[0]} `);
    if (isTotal || (number === '' && isNobody)) return texts.importing.total;
  }
  const hasNoPrice = isNone('price') || !/\d/.test(cells.text('price'));
  const isUnsold = (isNobody && (hasNoPrice || UNSOLD.test(cells.text('bidder'))))
    || UNSOLD.test(cells.text('status')) || NO.test(cells.text('status'));
  return isUnsold ? texts.importing.unsold : '';
}

/**
 * Returns "#42", a name in open mode, or undefined after a problem.
 * @param {BidLine} line
 * @param {Room} room
 */
function readBidder({ cells, warnings }, { people, takesFreeNames }) {
  const [bidder, number] = ['bidder', 'number'].map((field) => cells.optionalText(field));
  const [name, email] = [readName(cells), readAddress(cells)];
  // On paper, "#7" can also be a paddle.
  const holders = new Set([...people.find(bidder), ...people.find(bidder.replace('#', ''))]);
  const facts = [
    { field: 'bidder', text: bidder, found: [...holders] },
    { field: 'number', text: number, found: people.withNumber(number) },
    { field: 'name', text: name, found: people.withName(name) },
    { field: 'email', text: email, found: people.withAddress(email) },
  ].filter(({ text }) => !isNothing(text));
  const [first = { field: 'bidder', text: '', found: [] }, ...others] = facts;
  if (first.found.length === 0) {
    if (takesFreeNames && /^[^#]+$/.test(first.text)) return first.text;
    cells.refuse(first.field, texts.desk.noGuest);
    return undefined;
  }
  let left = first.found;
  for (const { field, text, found } of others) {
    const agreeing = left.filter((one) => {
      if (found.includes(one)) return true;
      if (field === 'name') return found.length === 0 && areAlike(one.name ?? '', text);
      return field === 'email' && found.length === 0 && !one.email;
    });
    const words = texts.importing.otherPerson({ guest: labelOf(left[0]), cell: text });
    if (agreeing.length > 0) left = agreeing;
    else if (field === 'email' && !left[0].email) warnings.push(words); // a family may share it
    else {
      cells.refuse(first.field, words);
      return undefined;
    }
  }
  if (left.length === 1) return `#${left[0].number}`;
  cells.refuse(first.field, texts.importing.severalPeople({ guests: listed(left.map(labelOf)) }));
  return undefined;
}

/** @param {BidLine[]} bids on one lot */
function keepHighest(bids) {
  // An amount that cannot be read may be the highest.
  const height = (/** @type {BidLine} */ { price, cells }) => (
    cells.isBroken || price === undefined ? Number.MAX_VALUE : price);
  const [top, ...others] = [...bids].sort((a, b) => height(b) - height(a));
  const isUnclear = top.cells.problems.length > 0;
  const tied = others.find(({ price, bidder }) => price === top.price && bidder !== top.bidder);
  const valid = others.filter(({ cells }) => cells.problems.length === 0);
  for (const line of valid) {
    const { cells, price } = line;
    if (isUnclear) cells.problems.push(texts.importing.waitsFor({ line: top.cells.line }));
    else if (price !== top.price) line.skipped = texts.importing.outbid({ line: top.cells.line });
    else if (tied) cells.refuse('price', texts.importing.tie({ line: top.cells.line }));
    else line.skipped = texts.importing.sameAs({ line: top.cells.line });
  }
  if (tied && !isUnclear) top.cells.refuse('price', texts.importing.tie({ line: tied.cells.line }));
  // In a list of winners, a second line for a lot is more likely a mistyped lot number than a bid.
  const lower = valid.find(({ price }) => price !== top.price);
  if (lower && ['price', 'bidder'].some((field) => top.cells.isCalled(field, OF_WINNER))) {
    top.warnings.push(texts.importing.secondWinner({ line: lower.cells.line }));
  }
}
