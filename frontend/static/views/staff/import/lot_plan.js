// Compares the lines of a catalogue with the lots on the server, and finds in advance the lines
// that the server would refuse.

import { formatFullTime, formatMoney, formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { DURATION_MAX_SECONDS } from '../../../limits.js';
import { textProblem } from '../../../parts/lot_entries.js';
import { isOpen, numberKey, readAuction } from '../../../state/auction.js';
import { fieldsWhere } from '../../../state/lot_fields.js';
import { texts } from '../../../texts/staff_texts.js';
import { LOT_COLUMNS } from './cells/lot_columns.js';
import { plainPerson } from './cells/people.js';
import { addTo } from './cells/picture_files.js';
import { skippedRow } from './rows/other_lines.js';

/** @typedef {import('./lot_rows.js').ReadLot} ReadLot */
/** @typedef {import('./lot_rows.js').Draft} Draft */
/** @typedef {import('./form/server_lots.js').ServerLot} ServerLot */
/**
 * @typedef {Omit<Draft, 'live'> & Partial<Omit<ServerLot, keyof Draft>>
 *   & {live?: boolean | Api.Live}} Merged a lot, a line, or both
 */

/**
 * @typedef {object} Target
 * @property {ServerLot[]} lots that a line can mean, also withdrawn ones
 * @property {import('../frame/sale_field.js').Sale | null} sale
 * @property {Draft} rules of the form, for new lots
 * @property {number | null} end of the form
 * @property {number | null} start the starting bid of the form
 * @property {number} now
 * @property {number} room for new lots
 * @property {boolean} replacesPictures
 * @property {boolean} mayCorrect
 * @property {boolean} mayPlace whether the page may number new lots
 * @property {(lot: ServerLot) => boolean} isOwn
 * @property {(lot: Lot) => boolean} isEditable whether it can change without a correction
 * @property {import('./cells/people.js').People} people
 */

/**
 * @typedef {import('./form/import_form.js').Row & {lot?: ServerLot, fields: Draft}} LotRow
 *   fields: of the create, or those that change
 */

const OLD_AND_NEW_SHOWN = 60;
const FIXED = fieldsWhere(({ fixed }) => fixed);
const OF_TIMED = /** @type {const} */ ([
  'closes_at', 'soft_close', 'retractions', 'format', 'dutch', 'proxy', 'buy_now_price',
  'buy_now_policy',
]);

/**
 * @param {ReadLot[]} lines
 * @param {Target} target
 * @returns {LotRow[]} those of the file, then the lots that it lacks
 */
export function planLots(lines, target) {
  const { lots, sale } = target;
  if (sale?.rehearsal) lines.forEach(leaveReserveOut);
  const matches = matchLots(lines, target);
  const numbers = new Numbers(lines, lots);
  let { room } = target;
  const rows = lines.map((line) => {
    const lot = matches.get(line);
    if (line.skipped) return { ...skippedRow(line.cells, line.skipped), fields: {} };
    if (sale !== null) numbers.check(line);
    if (lot !== undefined) return changedRow(line, lot, target);
    const fields = newFields(line, target);
    if (!('starting_bid' in line.fields)) addUsualStart(line, fields, target.start);
    line.cells.problems.push(...line.images.problems);
    checkRules(line, { ...sale?.defaults, ...fields }, fields, target);
    if (line.cells.problems.length === 0 && (room -= 1) < 0) {
      line.cells.problems.push(texts.importing.noRoom);
    }
    if (sale !== null && target.mayPlace && line.cells.problems.length === 0) {
      fields.lot_number ??= numbers.next();
    }
    return rowOf(line, 'new', fields, [], target);
  });
  const found = new Set(matches.values());
  const missing = lots.filter((lot) => !found.has(lot) && !isWithdrawn(lot) && target.isOwn(lot));
  return [
    ...rows,
    ...missing.map(
      (lot) =>
        /** @type {LotRow} */ ({
          line: null,
          state: 'missing',
          lot,
          fields: {},
          words: () => [],
          cells: () => cellsOf(lot, lot.images?.length ?? 0),
        }),
    ),
  ];
}

/**
 * Keeps reserves out of a rehearsal. A house rehearses with its real catalogue, and a rehearsal's
 * public proofs would reveal them.
 * @param {ReadLot} line
 */
function leaveReserveOut({ cells, fields }) {
  if (!fields.reserve) return;
  delete fields.reserve;
  cells.notes.push(texts.staff.reservesLeftOut);
}

/** @param {Draft} fields */
function namesOf(fields) {
  return /** @type {(keyof Draft)[]} */ (Object.keys(fields));
}

/** @param {ServerLot} lot */
function isWithdrawn(lot) {
  return lot.cancelled === true;
}

/**
 * Matches lines to existing lots by number, or else by title. Among lots with the same title, those
 * that equal their line in every field are matched first, then those with the same starting bid.
 * @param {ReadLot[]} lines
 * @param {Target} target
 */
function matchLots(lines, { lots, sale }) {
  /** @type {Map<ReadLot, ServerLot>} */
  const matches = new Map();
  const free = new Set(lots.filter((lot) => !isWithdrawn(lot)));
  /** @type {(some: ReadLot[], keyOf: (one: Merged) => string) => void} */
  const match = (some, keyOf) => {
    /** @type {Map<string, ServerLot[]>} */
    const byKey = new Map();
    for (const lot of [...free].reverse()) addTo(byKey, keyOf(lot), lot);
    byKey.delete('');
    for (const line of byKey.size === 0 ? [] : some) {
      const lot = !line.skipped && !matches.has(line) && byKey.get(keyOf(line.fields))?.pop();
      if (!lot) continue;
      matches.set(line, lot);
      free.delete(lot);
    }
  };
  if (sale !== null) match(lines, ({ lot_number: number }) => numberKey(number ?? ''));
  const comparedOf = (/** @type {ReadLot} */ { fields }) => (
    namesOf(fields).filter((name) => name !== 'lot_number'));
  /** @type {Map<string, ReadLot[]>} by the names of their fields */
  const alike = new Map();
  for (const line of lines.filter(({ cells }) => cells.problems.length === 0)) {
    addTo(alike, comparedOf(line).join(), line);
  }
  for (const [, some] of [...alike].sort(([a], [b]) => b.length - a.length)) {
    const names = comparedOf(some[0]);
    match(some, (one) => JSON.stringify(names.map((name) => comparable(name, one))));
  }
  match(lines, ({ name = '', starting_bid: start }) => `${start} ${plainPerson(name)}`);
  match(lines, ({ name = '' }) => plainPerson(name));
  return matches;
}

/**
 * The value of a field, reduced to the precision that a file can express.
 * @param {keyof Draft} name
 * @param {Merged} one
 */
function comparable(name, one) {
  if (name === 'closes_at') return Math.ceil((one.closing_time ?? one.closes_at ?? 0) / 60);
  if (name === 'lot_number') return numberKey(one.lot_number ?? '');
  if (name === 'live') return Boolean(one.live);
  if (name === 'units') return one.units ?? 1;
  const value = one[name] ?? null;
  return typeof value === 'string' ? value.replace(/\r\n?/g, '\n').trim() || null : value;
}

/** The lot numbers of a sale. The page numbers new lots, so the server can take many at once. */
class Numbers {
  /** @type {Map<string, number>} */
  #lines = new Map();
  #withdrawn;
  #last = 0;

  /**
   * @param {ReadLot[]} lines
   * @param {ServerLot[]} lots
   */
  constructor(lines, lots) {
    this.#withdrawn = new Set(
      lots.filter(isWithdrawn).map((lot) => numberKey(lot.lot_number ?? '')),
    );
    const written = lines.filter(({ skipped }) => !skipped).map(({ fields }) => fields);
    for (const { lot_number: number } of [...lots, ...written]) {
      this.#last = Math.max(this.#last, Number(/^\d{1,9}(?!\d)/.exec(number ?? '')?.[0] ?? 0));
    }
  }

  /** @param {ReadLot} line */
  check({ cells, fields: { lot_number: number } }) {
    if (number === undefined) return;
    const key = numberKey(number);
    const problem = textProblem('lot_number', number);
    const first = this.#lines.get(key);
    if (first !== undefined) cells.refuse('lot_number', texts.importing.sameAs({ line: first }));
    else if (this.#withdrawn.has(key)) cells.refuse('lot_number', texts.importing.withdrawn);
    else if (problem !== null) cells.refuse('lot_number', problem);
    this.#lines.set(key, first ?? cells.line);
  }

  next() {
    this.#last += 1;
    return String(this.#last);
  }
}

/**
 * @param {ReadLot} line
 * @param {Target} target
 */
function newFields({ fields, images }, { rules, end, sale }) {
  /** @type {Draft} */
  const all = { description: '', ...rules };
  if (end !== null) all.closes_at = end;
  // In a mixed catalogue each line takes those rules of the form that fit it.
  if (fields.live ?? rules.live ?? sale?.defaults.live) {
    for (const name of OF_TIMED) delete all[name];
  } else delete all.units;
  for (const name of namesOf(fields)) Object.assign(all, { [name]: fields[name] ?? all[name] });
  if (sale === null) delete all.lot_number;
  if (all.units === 1) delete all.units;
  if (images.pictures.length > 0) all.images = images.pictures;
  return all;
}

/**
 * Gives the starting bid of the form to a new lot whose line has none.
 * @param {ReadLot} line
 * @param {Draft} fields of the new lot
 * @param {number | null} start
 */
function addUsualStart({ cells }, fields, start) {
  if (start === null) {
    cells.refuse('starting_bid', texts.importing.startWanted);
    return;
  }
  fields.starting_bid = start;
  if (!fields.reserve || fields.reserve > start) return;
  if (fields.reserve < start) cells.notes.push(texts.importing.reserveTooLow);
  delete fields.reserve; // every bid reaches it
}

/**
 * @param {ReadLot} line
 * @param {ServerLot} lot
 * @param {Target} target
 * @returns {LotRow}
 */
function changedRow(line, lot, target) {
  const { cells, images } = line;
  /** @type {Draft} */
  const changes = {};
  for (const name of namesOf(line.fields)) {
    const value = line.fields[name];
    const counts = name !== 'lot_number' || target.sale !== null;
    if (!counts || value === undefined) continue;
    const isSecret = name === 'reserve' && lot.reserve === undefined;
    if (isSecret || comparable(name, line.fields) !== comparable(name, lot)) {
      Object.assign(changes, { [name]: value });
    }
  }
  const present = lot.images ?? [];
  /** @type {(picture: import('./cells/picture_files.js').Picture, i: number) => boolean} */
  const isOther = (picture, i) => (
    picture instanceof Blob ? target.replacesPictures : picture.large !== present[i].large);
  if (images.count > 0 && (images.count !== present.length || images.pictures.some(isOther))) {
    changes.images = images.pictures;
    cells.problems.push(...images.problems);
  }
  const names = namesOf(changes);
  for (const name of names) if (FIXED.includes(name)) cells.refuse(name, texts.importing.isFixed);
  const auction = readAuction(lot, undefined);
  const needsConsent = names.length > 0 && !target.isEditable(auction);
  const amendable = fieldsWhere(({ amend }) => amend === 'always' || (amend && isOpen(auction)));
  for (const name of needsConsent ? names : []) {
    if (!amendable.includes(name) || !target.mayCorrect) {
      cells.refuse(name, texts.importing.isFinal);
    } else if (name === 'reserve' && (changes.reserve ?? 0) > (lot.reserve ?? 0)) {
      cells.refuse(name, texts.correcting.reserveRises);
    }
  }
  if (names.length > 0) checkRules(line, { ...lot, ...changes }, changes, target);
  if (changes.buy_now_price && !lot.buy_now_price && target.sale?.defaults.buy_now_policy) {
    changes.buy_now_policy = target.sale.defaults.buy_now_policy;
  }
  const words = () => names.map((name) => texts.importing.change(
    { field: LOT_COLUMNS[name]?.label ?? texts.staff.currency,
      before: valueWords(name, lot, target),
    after: valueWords(name, { ...lot, ...changes }, target) }));
  const row = rowOf(
    line,
    names.length === 0 ? 'unchanged' : 'changed',
    changes,
    words,
    target,
    lot,
  );
  return { ...row, needsConsent };
}

/**
 * @param {keyof Draft} name
 * @param {Merged} lot
 * @param {Target} target
 */
function valueWords(name, lot, { people }) {
  const value = name === 'closes_at' ? lot.closes_at ?? (lot.closing_time || null) : lot[name];
  if (name === 'reserve' && value === undefined) return texts.importing.secret;
  if (name === 'images') return formatWhole(lot.images?.length ?? 0);
  if ((value ?? '') === '') return '–';
  if (name === 'closes_at') return formatFullTime(Number(value));
  if (name === 'seller') return people.nameOf(String(value));
  if (name === 'hammer_tax_percent') return `${formatWhole(Number(value))} %`;
  if (typeof value === 'number') return formatMoney(value, lot.currency ?? null);
  if (name === 'increments') return texts.selling.stepsUsual;
  return texts.importing.quoted({ text: shortened(String(value), OLD_AND_NEW_SHOWN) });
}

/**
 * The server's rules for a lot (auction_rules.cpp).
 * @param {ReadLot} line
 * @param {Merged} lot as it would be
 * @param {Draft} given the fields of the request
 * @param {Target} target
 */
function checkRules({ cells }, lot, given, { now, sale }) {
  // A starting bid that could not be read becomes NaN, so that every comparison with it is false.
  const { starting_bid: start = NaN, reserve, buy_now_price: buyNow, format = 'english' } = lot;
  /** @type {(keyof Draft)[]} */
  const excluded = format === 'english' ? [] : ['increments', 'buy_now_price'];
  if (format === 'dutch') excluded.push('reserve');
  for (const name of excluded) {
    if (given[name] && given[name] !== 'none') cells.refuse(name, texts.importing.notInFormat);
  }
  if (reserve && reserve <= start) cells.refuse('starting_bid', texts.importing.aboveReserve);
  if (buyNow && (buyNow <= start || buyNow < (reserve ?? 0))) {
    cells.refuse('buy_now_price', texts.importing.buyNowTooLow);
  }
  if ((lot.dutch?.floor ?? 0) >= start) cells.refuse('starting_bid', texts.importing.belowFloor);
  if (lot.estimate_high && (lot.estimate_low ?? 0) > lot.estimate_high) {
    cells.refuse('estimate_high', texts.selling.estimateReversed);
  }
  if (lot.live) {
    if (sale === null) cells.refuse('live', texts.importing.liveNeedsSale);
    if (given.closes_at) cells.refuse('closes_at', texts.importing.notOfLive);
    if (buyNow) cells.refuse('buy_now_price', texts.importing.notOfLive);
    return;
  }
  if ((lot.units ?? 1) > 1) cells.refuse('units', texts.importing.unitsNeedLive);
  const end = given.closes_at ?? (lot.id === undefined ? sale?.closes_at : null);
  if (!end) return;
  const isOwn = given.closes_at !== undefined;
  // In an open sale, the lots after the first end later.
  const last = isOwn ? end : end + (sale?.interval_seconds ?? 0) * (sale?.lot_count ?? 0);
  if (last <= now) cells.refuse('closes_at', texts.selling.endPassed);
  else if (end <= (lot.opens_at ?? sale?.opens_at ?? 0)) {
    cells.refuse('closes_at', texts.selling.endBeforeOpening);
  } else if (end > now + DURATION_MAX_SECONDS) cells.refuse('closes_at', texts.selling.endTooLate);
  else if (lot.soft_close?.hard_end && end > lot.soft_close.hard_end) {
    cells.refuse('closes_at', texts.importing.afterHardEnd);
  }
}

/**
 * @param {ReadLot} line
 * @param {LotRow['state']} state unless the line has a problem
 * @param {Draft} fields
 * @param {string[] | (() => string[])} words
 * @param {Target} target
 * @param {ServerLot} [lot]
 * @returns {LotRow}
 */
function rowOf({ cells, fields: written, images }, state, fields, words, { sale, people }, lot) {
  const isWrong = cells.problems.length > 0;
  const shown = {
    currency: sale?.currency, live: !lot && sale?.defaults.live, ...lot, ...written, ...fields,
  };
  const notes = () => [
    ...cells.notes,
    ...images.notes,
    ...(state === 'new' && written.seller
      ? [`${LOT_COLUMNS.seller.label}: ${people.nameOf(String(written.seller))}`]
      : []),
  ];
  return {
    line: cells.line,
    state: isWrong ? 'wrong' : state,
    lot,
    fields,
    price: shown.starting_bid,
    currency: shown.currency,
    words: () =>
      isWrong ? cells.problems : [...(Array.isArray(words) ? words : words()), ...notes()],
    cells: () => cellsOf(shown, images.count || (lot?.images?.length ?? 0)),
  };
}

/**
 * @param {Merged} lot
 * @param {number} pictures
 */
function cellsOf(lot, pictures) {
  const end = lot.closes_at ?? lot.closing_time;
  const units = (lot.units ?? 1) > 1 ? `${lot.units} × ` : '';
  const noEnd = lot.live ? texts.lot.live : '';
  return [
    (lot.lot_number ? `${lot.lot_number}. ` : '') + lot.name,
    lot.starting_bid === undefined ? ''
      : units + formatMoney(lot.starting_bid, lot.currency ?? null),
    end ? formatFullTime(end) : noEnd, pictures === 0 ? '' : formatWhole(pictures),
  ];
}
