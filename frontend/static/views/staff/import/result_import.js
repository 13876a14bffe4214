// The import of results from paper bid sheets: each line awards a lot of the sale.

import { readPeopleOf } from '../../../connection/guests.js';
import { correct, patiently } from '../../../connection/staff_requests.js';
import { formatMoney, formatWhole } from '../../../format/locale.js';
import { nameTest } from '../../../format/sheets/columns.js';
import { FAR_ABOVE } from '../../../limits.js';
import { finderByNumber } from '../../../parts/lot_entries.js';
import { isOpen, isSold, readAuction } from '../../../state/auction.js';
import { isUnusedSlip } from '../../../state/people.js';
import { isScheduled, isSealed } from '../../../state/rules.js';
import { texts } from '../../../texts/staff_texts.js';
import { SheetReader } from './cells/cell_reader.js';
import { areAmounts, areWords, LOT_COLUMNS } from './cells/lot_columns.js';
import { nameKey, People } from './cells/people.js';
import { addTo } from './cells/picture_files.js';
import { readBids } from './rows/bid_lines.js';
import { companionDoubts } from './rows/companions.js';
import { either, priceDoubts, unitDoubts, whichOf } from './cells/doubts.js';
import { areTicks } from './rows/marks.js';
import { skippedRow } from './rows/other_lines.js';
import { isPaymentCard } from './rows/payment_cards.js';
import { PADDLE_NAMES, PERSON_COLUMNS } from './rows/person_columns.js';
import { readLotsOf } from './form/server_lots.js';
import { listed, pricesOf } from './form/summary.js';

/** @typedef {import('../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('./form/import_form.js').Row} Row */
/**
 * @typedef {object} Award
 * @property {string} id of the lot
 * @property {string} [bidder]
 * @property {boolean} [force]
 * @property {boolean} [compete]
 * @property {boolean} [ends] the lot is open
 * @property {string} [rival] the name of another guest who leads
 */
/** @typedef {Row & Award} ResultRow */

const WINNER_NAMES = 'bidder, winner, buyer, winning bidder, high bidder, highest bidder, sold to, '
  + 'won by, purchaser, bieter, käufer, gewinner, höchstbietender, ersteigerer, acheteur, '
  + 'adjudicataire, comprador, acquirente, koper';
const isWinner = nameTest({ bidder: { label: '', names: [WINNER_NAMES] } });
const isOfCatalogue = nameTest(LOT_COLUMNS);

export class ResultImport {
  words = texts.importing.resultWords;
  required = [
    ['lot_number', 'title'], ['bidder', 'name', 'last_name', 'email', 'number'], ['price'],
  ];
  columns = [
    { name: texts.selling.lot }, { name: texts.staff.bidder },
    { name: texts.settlement.price, isNumber: true },
  ];
  /** @type {import('../../../format/sheets/columns.js').Fields} */
  fields = {
    lot_number: LOT_COLUMNS.lot_number,
    lot_suffix: LOT_COLUMNS.lot_suffix,
    title: { ...LOT_COLUMNS.name, names: [...LOT_COLUMNS.name.names.slice(0, 2), 'lot, los'] },
    bidder: {
      label: texts.staff.bidder, fits: (values) => !areTicks(values),
      excludes: isPaymentCard,
      names: [`${PADDLE_NAMES}, winner number, buyer number, buyer no, winning paddle, käufer nr, `
        + 'winning bidder number, käufernummer', WINNER_NAMES, 'guest, gast'],
    },
    ...PERSON_COLUMNS,
    name: {
      label: texts.operators.name, fits: (values) => areWords(values) && !areTicks(values),
      names: [PERSON_COLUMNS.name.names[0], WINNER_NAMES, ...PERSON_COLUMNS.name.names.slice(1)],
    },
    price: {
      label: texts.settlement.price, fits: areAmounts,
      foreign: 'adjudication, prix d’adjudication, prix marteau, remate, precio de remate, '
        + 'aggiudicazione, hamerprijs',
      names: ['hammer price, hammer, winning bid, winning amount, final bid, final price, '
        + 'sold for, sold price, sale price, high bid, highest bid, top bid, last bid, zuschlag, '
        + 'zuschlagspreis, hammerpreis, höchstgebot, endpreis, verkaufspreis, winning price, '
        + 'winning bid amount, final amount, closing bid, closing price, selling price, '
        + 'purchase price, price realized, price realised, kaufpreis, erzielter preis, endgebot, '
        + 'schlussgebot, siegergebot, letztes gebot',
      'price, amount, bid, bid amount, current bid, preis, betrag, gebot, prix, precio, prezzo, '
        + 'prijs'],
    },
    status: {
      label: texts.importing.soldOrNot,
      fits: (values) => areWords(values) || values.every((cell) => /^[01]$/.test(String(cell))),
      names: ['status, lot status, bid status',
        'sold, won, winning, result, outcome, verkauft, gewonnen, ergebnis'],
    },
  };
  #model;
  #saleOf;
  #findLot = finderByNumber([]);
  /** @type {Map<string, Lot[]>} */
  #titles = new Map();
  #people = new People([]);

  /**
   * @param {Model} model
   * @param {() => string | null} saleOf returns the id of the chosen sale
   */
  constructor(model, saleOf) {
    this.#model = model;
    this.#saleOf = saleOf;
  }

  /** @type {import('./form/import_form.js').Kind<ResultRow>['refine']} */
  refine = (columns, isGuessed) => {
    const guessed = columns.filter(isGuessed);
    const has = (/** @type {string} */ wanted) => columns.some(({ field }) => field === wanted);
    const ticks = guessed.find(({ field, name: header, values }) => (
      field === null && isWinner(header) && areTicks(values)));
    if (ticks && !has('status')) ticks.field = 'status';
    // A column "Name" may hold the titles of lots instead of the names of guests.
    const name = guessed.find(({ field }) => field === 'name');
    const areTitles = (/** @type {Column} */ { values }) => (
      2 * values.filter((cell) => this.#titles.has(nameKey(String(cell)))).length > values.length);
    if (name && areTitles(name)) name.field = 'title';
    const titles = guessed.find((column) => column.field === null && areTitles(column));
    if (titles && !has('title')) titles.field = 'title';
    /** @type {(field: string, fits: (cell: string) => boolean) => Column | undefined} */
    const unusedFor = (field, fits) => guessed.find(({ field: own, name: header, values }) => (
      own === null && !isOfCatalogue(header) && !has(field)
      && 2 * values.map(String).filter(fits).length > values.length));
    // A column of guests' names is recognised by its values, whatever its header. That is safe,
    // since beside the bidder's column it is only a cross-check, which can at worst refuse a line.
    const bidder = columns.find(({ field }) => field === 'bidder');
    const guests = unusedFor('name', (cell) => this.#people.withName(cell).length > 0);
    if (guests && bidder && bidder.values.length >= guests.values.length) guests.field = 'name';
    const letters = unusedFor('lot_suffix', (cell) => /^[a-h]$/i.test(cell));
    const rival = guessed.find(({ field, name: header, values }) => (
      field === null && isWinner(header) && values.length > 0 && !areWords(values)));
    const choices = bidder && rival && isGuessed(bidder) ? [bidder, rival] : [];
    return [
      ...priceDoubts(guessed, 'price'), ...either(letters, 'lot_suffix'),
      ...unitDoubts(guessed, ['price']), ...whichOf(choices, 'bidder'), ...companionDoubts(guessed),
    ];
  };

  async load() {
    const id = this.#saleOf();
    const lots = (id === null ? [] : await readLotsOf(id))
      .map((lot) => readAuction(lot, undefined));
    this.#findLot = finderByNumber(lots);
    this.#people = new People(await readPeopleOf(id));
    this.#titles = new Map();
    for (const lot of lots) addTo(this.#titles, nameKey(lot.name), lot);
  }

  /** @type {import('./form/import_form.js').Kind<ResultRow>['plan']} */
  plan = (grid, answers) => {
    const sheet = new SheetReader(grid, answers, ['price']);
    const rows = readBids(sheet, {
      findLot: this.#findLot, titles: this.#titles, people: this.#people,
      takesFreeNames: this.#model.identity.isOpenMode,
    }).map((line) => this.#rowOf(line));
    return {
      rows,
      question: sheet.question,
      note: this.#saleOf() === null ? texts.importing.numbersNeedSale : '',
    };
  };

  /**
   * @param {import('./rows/bid_lines.js').BidLine} line
   * @returns {ResultRow}
   */
  #rowOf({ cells, number, lot, bidder, price, skipped, warnings }) {
    if (lot === undefined && skipped) return { ...skippedRow(cells, skipped), id: '' };
    const title = lot === undefined ? number : `${lot.lot_number}. ${lot.name}`;
    const money = (/** @type {number | undefined} */ amount) => (
      amount === undefined ? '' : formatMoney(amount, lot?.currency ?? null));
    const row = {
      line: cells.line, id: lot?.id ?? '', currency: lot?.currency,
      cells: () => [title, this.#people.nameOf(bidder ?? ''), money(price)],
    };
    if (skipped) return { ...row, state: 'skipped', words: () => [skipped] };
    if (lot === undefined) return { ...row, state: 'wrong', words: () => cells.problems };
    if (lot.cancelled) cells.refuse('lot_number', texts.importing.withdrawn);
    else if (isScheduled(lot)) cells.refuse('lot_number', texts.desk.notOpen);
    else if (isOpen(lot) && isSealed(lot)) cells.refuse('lot_number', texts.correcting.sealed);
    else if (this.#people.areSame(bidder, lot.rules?.seller)) {
      cells.refuse('bidder', texts.correcting.sellerBids);
    }
    const [account] = bidder?.startsWith('#') ? this.#people.find(bidder) : [];
    if (account?.state === 'suspended') cells.refuse('bidder', texts.desk.suspended);
    if (cells.problems.length > 0 || price === undefined) {
      return { ...row, state: 'wrong', words: () => cells.problems };
    }
    const present = lot.rules?.price ?? lot.current_bid;
    const isLeader = this.#people.areSame(bidder, lot.highest_bidder);
    if (isSold(lot) && isLeader && present === price) {
      return { ...row, state: 'unchanged', words: () => [] };
    }
    const rival = isOpen(lot) && !isLeader ? this.#people.nameOf(lot.highest_bidder) : '';
    if (rival && price <= present) {
      const words = () => [texts.importing.beaten({ name: rival, price: money(present) })];
      return { ...row, state: 'skipped', words };
    }
    if (rival) {
      cells.notes.push(texts.importing.leads({ name: rival, price: money(present) }),
        texts.importing.competes);
    }
    if (account !== undefined && isUnusedSlip(account)) warnings.push(texts.importing.unusedSlip);
    const doubts = [
      isSold(lot)
        && texts.importing.replaces({
          name: this.#people.nameOf(lot.highest_bidder), price: money(present),
        }),
      price < lot.current_bid && texts.correcting.belowPrice,
      lot.rules?.reserve_met === false && texts.correcting.reserveNotMet,
      price > (account?.limit ?? Infinity) && texts.correcting.overLimit,
      price >= FAR_ABOVE * lot.current_bid
        && texts.desk.farAbove({ price: money(lot.current_bid) }),
    ].filter((doubt) => doubt !== false);
    return {
      ...row, bidder, price, state: isSold(lot) ? 'changed' : 'new', force: doubts.length > 0,
      rival, ends: isOpen(lot), compete: isOpen(lot) && price >= present,
      words: () => [...warnings, ...doubts, ...cells.notes],
      needsConsent: doubts.length + warnings.length > 0,
    };
  }

  /**
   * @param {number} created
   * @param {number} changed
   */
  actionWords(created, changed) {
    return texts.importing.award({ count: created + changed });
  }

  /** @param {number} count */
  consentWords(count) { return texts.importing.awardAnyway({ count }); }

  /** @param {ResultRow[]} rows */
  facts(rows) {
    /** @type {Map<string, string[]>} */
    const byWinner = new Map();
    for (const [lot, winner, price] of rows.map((row) => row.cells())) {
      addTo(byWinner, winner, `${lot} (${price})`);
    }
    const ending = rows.filter(({ ends }) => ends).length;
    return [
      [texts.importing.ending, ending === 0 ? '' : formatWhole(ending)],
      [texts.importing.contested,
        listed(rows.flatMap(({ rival, cells }) => (rival ? `${cells()[0]} (${rival})` : [])))],
      ...pricesOf(rows).flatMap(({ range, total }) => (
        [[texts.importing.prices, range], [texts.importing.sum, total]])),
      ...[...byWinner].map(([winner, lots]) => [winner, listed(lots)]),
    ];
  }

  /** @param {ResultRow[]} rows */
  resultWords(rows) {
    const present = rows.filter(({ state }) => state === 'unchanged').length;
    return texts.importing.areSold({ done: formatWhole(present), all: rows.length });
  }

  /**
   * @param {ResultRow[]} rows
   * @param {import('./form/import_form.js').Progress} progress
   */
  async apply(rows, { attempt, onRetry }) {
    for (const row of rows) {
      const { id, bidder, price, force, compete } = row;
      await attempt(row, async () => {
        const { auction } = await patiently(() => correct(id, {
          kind: 'award', reason: 'paper_bid', bidder, price, force, ...compete && { compete },
        }, onRetry));
        const lot = readAuction(auction, undefined);
        if (this.#people.areSame(bidder, lot.highest_bidder)) {
          return { words: texts.account.saved };
        }
        const words = texts.importing.beaten(
          { name: this.#people.nameOf(lot.highest_bidder),
            price: formatMoney(lot.current_bid, lot.currency) });
        return { words, isRefused: true };
      });
    }
  }
}
