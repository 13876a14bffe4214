// The import of results from paper bid sheets: each line awards a lot of the sale.

import { readAccounts } from '../../connection/reads.js';
import { correct } from '../../connection/staff_requests.js';
import { formatMoney, formatWhole } from '../../format/locale.js';
import { FAR_ABOVE } from '../../limits.js';
import { finderByNumber } from '../../parts/lot_entries.js';
import { isOpen, isSold, numberKey, readAuction } from '../../state/auction.js';
import { isScheduled, isSealed } from '../../state/rules.js';
import { texts } from '../../texts/staff_texts.js';
import { CellReader, isNothing, SheetReader } from './cell_reader.js';
import { BIDDER_NUMBER_NAMES } from './guest_import.js';
import { areAmounts, areNumbers, NUMBER_NAMES } from './lot_columns.js';
import { People } from './people.js';
import { patiently, readLotsOf } from './server_lots.js';

/** @typedef {import('./import_form.js').Row} Row */
/** @typedef {Row & {id: string, bidder?: string, price?: number}} ResultRow */

export class ResultImport {
  words = texts.importing.resultWords;
  required = ['lot_number', 'bidder', 'price'];
  columns = [
    { name: texts.selling.lot }, { name: texts.staff.bidder },
    { name: texts.settlement.price, isNumber: true },
  ];
  /** @type {import('../../format/sheets/columns.js').Fields} */
  fields = {
    lot_number: { label: texts.selling.lotNumber, names: NUMBER_NAMES, fits: areNumbers },
    bidder: {
      label: texts.staff.bidder,
      names: [BIDDER_NUMBER_NAMES, 'bidder, winner, buyer, winning bidder, bidder name, sold to, '
        + 'bieter, käufer, gewinner', 'guest, name, gast'],
    },
    price: {
      label: texts.settlement.price, fits: areAmounts,
      names: ['hammer price, hammer, winning bid, final bid, final price, sold for, zuschlag, '
        + 'zuschlagspreis, hammerpreis, höchstgebot', 'price, amount, bid, preis, betrag, gebot'],
    },
  };
  #model;
  #saleOf;
  #findLot = finderByNumber([]);
  #people = new People([]);

  /**
   * @param {Model} model
   * @param {() => string | null} saleOf returns the id of the chosen sale
   */
  constructor(model, saleOf) {
    this.#model = model;
    this.#saleOf = saleOf;
  }

  async load() {
    const id = this.#saleOf();
    const lots = id === null ? [] : await readLotsOf(id);
    this.#findLot = finderByNumber(lots.map((lot) => readAuction(lot, undefined)));
    this.#people = new People(await readAccounts(), this.#model.identity.isOpenMode);
  }

  /** @type {import('./import_form.js').Kind<ResultRow>['plan']} */
  plan = (grid, answers) => {
    const sheet = new SheetReader(grid, answers, ['price']);
    /** @type {Map<string, number>} */
    const seen = new Map();
    const rows = grid.lines.map((line) => {
      const cells = new CellReader(sheet, line);
      const lot = this.#findLot(cells.text('lot_number'));
      const number = lot?.order ?? numberKey(cells.text('lot_number'));
      const first = seen.get(number);
      if (first !== undefined) cells.refuse('lot_number', texts.importing.sameAs(first));
      seen.set(number, first ?? cells.line);
      return this.#rowOf(cells, lot);
    });
    return {
      rows,
      question: sheet.question,
      note: this.#saleOf() === null ? texts.importing.numbersNeedSale : '',
    };
  };

  /**
   * @param {CellReader} cells
   * @param {Lot | undefined} lot undefined if the sale has none with this number
   * @returns {ResultRow}
   */
  #rowOf(cells, lot) {
    const title = lot === undefined ? cells.text('lot_number') : `${lot.lot_number}. ${lot.name}`;
    const row = { line: cells.line, id: lot?.id ?? '', cells: () => [title, '', ''] };
    if (isNothing(cells.cell('bidder')) && isNothing(cells.cell('price'))) {
      return { ...row, state: 'skipped', words: () => [] };
    }
    const bidder = this.#people.read(cells, 'bidder');
    const price = cells.amount('price', lot?.currency ?? null);
    const money = (/** @type {number | undefined} */ amount) => (
      amount === undefined ? '' : formatMoney(amount, lot?.currency ?? null));
    row.cells = () => [title, this.#people.nameOf(bidder ?? ''), money(price)];
    if (lot === undefined) cells.refuse('lot_number', texts.desk.noLot);
    else if (lot.cancelled) cells.refuse('lot_number', texts.importing.withdrawn);
    else if (isScheduled(lot)) cells.refuse('lot_number', texts.desk.notOpen);
    else if (isOpen(lot) && isSealed(lot)) cells.refuse('lot_number', texts.correcting.sealed);
    else if (bidder === lot.rules?.seller) cells.refuse('bidder', texts.correcting.sellerBids);
    const [account] = bidder?.startsWith('#') ? this.#people.find(bidder) : [];
    if (account?.state === 'suspended') cells.refuse('bidder', texts.desk.suspended);
    if (cells.problems.length > 0 || lot === undefined || price === undefined) {
      return { ...row, state: 'wrong', words: () => cells.problems };
    }
    const present = lot.rules?.price ?? lot.current_bid;
    if (
      isSold(lot) &&
      lot.highest_bidder.toLowerCase() === bidder?.toLowerCase() &&
      present === price
    ) {
      return { ...row, state: 'unchanged', words: () => [] };
    }
    const doubts = [
      isSold(lot)
        && texts.importing.replaces(this.#people.nameOf(lot.highest_bidder), money(present)),
      price < lot.current_bid && texts.correcting.belowPrice,
      lot.rules?.reserve_met === false && texts.correcting.reserveNotMet,
      price > (account?.limit ?? Infinity) && texts.correcting.overLimit,
      price >= FAR_ABOVE * lot.current_bid && texts.desk.farAbove(money(lot.current_bid)),
    ].filter((doubt) => doubt !== false);
    return {
      ...row, bidder, price, state: isSold(lot) ? 'changed' : 'new', words: () => doubts,
      needsConsent: doubts.length > 0,
    };
  }

  /**
   * @param {number} created
   * @param {number} changed
   */
  actionWords(created, changed) {
    return texts.importing.award(created + changed, formatWhole(created + changed));
  }

  /** @param {number} count */
  consentWords(count) { return texts.importing.awardAnyway(count, formatWhole(count)); }

  /** @param {ResultRow[]} rows */
  resultWords(rows) {
    const present = rows.filter(({ state }) => state === 'unchanged').length;
    return texts.importing.areSold(formatWhole(present), formatWhole(rows.length));
  }

  /**
   * @param {ResultRow[]} rows
   * @param {import('./import_form.js').Progress} progress
   */
  async apply(rows, { attempt, onRetry }) {
    for (const row of rows) {
      const { id, bidder, price, needsConsent: force } = row;
      await attempt(row, async () => {
        await patiently(() =>
          correct(id, { kind: 'award', reason: 'paper_bid', bidder, price, force }, onRetry),
        );
        return { words: texts.account.saved };
      });
    }
  }
}
