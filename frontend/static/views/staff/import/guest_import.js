// The import of a guest list: it creates an account and a sign-in slip for each new guest, and
// updates the others. In a sale, paddles, limits and tables go into its guest list.

import { marksComing, readPeopleOf } from '../../../connection/guests.js';
import { readList } from '../../../connection/lists.js';
import { salePath } from '../../../connection/writes.js';
import { formatMoney, formatWhole } from '../../../format/locale.js';
import { bytesOf } from '../../../format/text.js';
import { TABLE_BYTES } from '../../../limits.js';
import { paddleKey } from '../../../state/people.js';
import { texts } from '../../../texts/staff_texts.js';
import { limitCurrency } from '../frame/sale_field.js';
import { nameOf, SheetReader } from './cells/cell_reader.js';
import { nameKey, People, plainPerson } from './cells/people.js';
import { either } from './cells/doubts.js';
import {
  bareTable, COMPANIONS_COLUMN, GUEST_COLUMNS, PARTY_COLUMN, refineGuestColumns, TABLE_COLUMN,
} from './rows/guest_columns.js';
import { isAbsent, readGuests } from './rows/guest_lines.js';
import { joinHeader } from './rows/header_rows.js';
import { skippedRow } from './rows/other_lines.js';
import { listed } from './form/summary.js';
import { GuestSaver } from './guest_saver.js';

/** @typedef {import('../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../print/cards_page.js').GuestCard} GuestCard */
/** @typedef {import('./rows/guest_lines.js').Guest} Guest */
/** @typedef {import('../../../connection/guests.js').Guest} Person */
/** @typedef {import('../../../state/sales.js').Sale} Sale */
/** @typedef {import('./form/import_form.js').Row} Row */
/** @typedef {Row & {account?: Person, releases?: Person, fields: Guest}} GuestRow */

export class GuestImport {
  words = texts.importing.guestWords;
  required = [['name', 'first_name', 'last_name']];
  /** @type {import('../../../format/sheets/columns.js').Fields} */
  fields = { ...GUEST_COLUMNS };
  joinHeader = joinHeader;
  #model;
  #limit;
  #onCards;
  #saleOf;
  #people = new People([]);
  /** @type {Set<string>} the names on the sale's seats */
  #seated = new Set();
  /** @type {Map<number, string>} the postal addresses that this page has sent */
  #addresses = new Map();

  /**
   * @param {Model} model
   * @param {import('../guests/fields/sale_limit_field.js').SaleLimitField} limit for guests
   *   without one
   * @param {(cards: GuestCard[]) => void} onCards
   * @param {() => Sale | null} [saleOf]
   */
  constructor(model, limit, onCards, saleOf = () => null) {
    this.#saleOf = saleOf;
    this.#model = model;
    this.#limit = limit;
    this.#onCards = onCards;
    this.options = [limit.root];
  }

  get columns() {
    return [
      { name: texts.operators.name }, { name: texts.importing.paddle, isNumber: true },
      { name: texts.account.email }, { name: texts.account.limit, isNumber: true },
      ...this.#saleOf() === null ? []
        : [{ name: texts.guests.table }, { name: texts.door.people, isNumber: true }],
    ];
  }

  /** @type {import('./form/import_form.js').Kind<GuestRow>['refine']} */
  refine = (columns, isGuessed) => {
    const doubts = refineGuestColumns(columns, isGuessed, this.fields);
    const guessed = columns.filter((column) => isGuessed(column) && column.values.length > 0);
    return [...doubts, ...this.#numberDoubts(guessed)];
  };

  /**
   * A column of numbers can hold paddles, the numbers of this house's sign-in slips, or neither.
   * @param {Column[]} guessed those with values that the user has not assigned
   * @returns {import('../../../format/sheets/columns.js').Doubt[]}
   */
  #numberDoubts(guessed) {
    const [paddle, number] = ['paddle', 'number'].map((wanted) => (
      guessed.find(({ field }) => field === wanted)));
    const isBlankCard = (/** @type {string | number} */ cell) => (
      this.#people.withNumber(String(cell)).some((one) => (
        !one.name && one.role === 'bidder' && one.paddle === String(one.number))));
    if (!number && paddle?.values.some(isBlankCard)) {
      return [{
        field: 'paddle',
        words: texts.importing.whichNumbers({ column: nameOf(paddle) }),
        choices: ['paddle', 'number'].map((field) => (
          { column: paddle, field, words: this.fields[field].label })),
      }];
    }
    return either(number, 'number');
  }

  get #currency() { return this.#saleOf()?.currency ?? limitCurrency(this.#model); }

  async load() {
    const sale = this.#saleOf();
    this.fields = {
      ...GUEST_COLUMNS,
      ...sale && { table: TABLE_COLUMN, party_size: PARTY_COLUMN, companions: COMPANIONS_COLUMN },
    };
    /** @type {Pick<Api.Seats, 'seats'>} */
    const { seats } = sale && marksComing(sale) && sale.seats_taken
      ? await readList(`${salePath(sale.id)}/seats`, ['seats']) : { seats: [] };
    this.#seated = new Set(
      seats.filter(({ state }) => state !== 'returned').map(({ name }) => nameKey(name)));
    const people = await readPeopleOf(sale?.id ?? null);
    // While the sale has no paddles of its own, the accounts' paddles are ignored, so that they
    // cannot conflict with those in the file. Only a blank sign-in slip keeps its number.
    this.#people = new People(sale === null || sale.has_paddles ? people
      : people.map((one) => (one.name ? { ...one, paddle: null } : one)));
  }

  /** @type {import('./form/import_form.js').Kind<GuestRow>['plan']} */
  plan = (grid, answers) => {
    const sheet = new SheetReader(grid, answers, ['limit']);
    const usualLimit = this.#limit.read();
    const rows = readGuests(sheet, this.#people, this.#currency).map((line) => (line.skipped
      ? { ...skippedRow(line.cells, line.skipped), fields: {} } : this.#rowOf(line, usualLimit)));
    const { question, tickings } = sheet;
    return { rows, question, tickings, isBlocked: usualLimit === undefined };
  };

  /**
   * @param {import('./rows/guest_lines.js').GuestLine} line
   * @param {Guest['limit']} usualLimit
   * @returns {GuestRow}
   */
  #rowOf(line, usualLimit) {
    const { cells, guest: written, account, releases, warnings } = line;
    const sale = this.#saleOf();
    const joins = sale !== null && account?.listed === false;
    // A limit from an earlier year may be too low for this sale, so it is raised to the usual one.
    // A higher limit stays.
    const needsLimit = account === undefined
      || (sale !== null && account.role === 'bidder'
      && !account.has_sale_limit && (account.limit ?? Infinity) < (usualLimit ?? Infinity));
    const guest = needsLimit ? { limit: usualLimit, ...written } : written;
    const table = sale === null ? '' : bareTable(cells.optionalText('table')) || line.table;
    if (table && bytesOf(table).length > TABLE_BYTES) cells.refuse('table', texts.selling.tooLong);
    if (table) guest.table = table;
    if (releases?.has_bid && guest.paddle) {
      warnings.push(texts.guests.hasBid({ name: releases.name ?? '', paddle: guest.paddle }));
    }
    const limitOf = (/** @type {number | null | undefined} */ limit) => (
      typeof limit === 'number' ? formatMoney(limit, this.#currency) : '–');
    const { name, email, limit, paddle, address, party_size: size } = guest;
    /** @type {Guest} */
    const fields = account === undefined ? guest : {};
    /** @type {string[]} */
    const words = [];
    /** @type {(field: keyof Guest, before: string, after: string | undefined) => void} */
    const change = (field, before, after = '') => {
      Object.assign(fields, { [field]: guest[field] });
      words.push(texts.importing.change({ field: this.fields[field].label, before, after }));
    };
    const inOneLine = address?.replaceAll('\n', ', ') ?? '';
    const coming = this.#markOf(line);
    if (coming !== undefined) {
      fields.coming = coming;
      words.push(coming ? texts.guests.coming : texts.guests.onlyInvited);
    }
    if (account === undefined) {
      if (address) words.push(texts.importing.postalAddress({ address: inOneLine }));
    } else {
      if (joins) words.push(texts.guests.joins);
      if (table && table !== account.table) change('table', account.table ?? '–', table);
      if (size && size !== (account.party_size ?? 1)) {
        change('party_size', formatWhole(account.party_size ?? 1), formatWhole(size));
      }
      if (address && address !== (account.address ?? this.#addresses.get(account.number))) {
        fields.address = address;
        words.push(texts.importing.replacesAddress({ address: inOneLine }));
      }
      if (name !== account.name) change('name', account.name ?? '–', name);
      if (paddle && paddleKey(paddle) !== paddleKey(account.paddle ?? '')) {
        change('paddle', account.paddle ?? '–', paddle);
      }
      if (limit !== undefined && limit !== account.limit)
        change('limit', limitOf(account.limit), limitOf(limit));
      if (email && !account.email) change('email', '–', email);
      else if (email && plainPerson(email) !== plainPerson(account.email ?? '')) {
        cells.refuse('email', texts.importing.hasEmail);
      }
      if (account.role !== 'bidder' && words.length > 0) {
        cells.problems.push(texts.importing.noGuest({ number: account.number }));
      }
    }
    const isChanged = words.length > 0 ? 'changed' : 'unchanged';
    const isWrong = cells.problems.length > 0;
    return {
      line: cells.line,
      account,
      fields,
      releases,
      needsConsent: warnings.length > 0,
      words: () => (
        isWrong ? cells.problems : [...new Set([...words, ...warnings, ...cells.notes])]),
      state: isWrong ? 'wrong' : account === undefined ? 'new' : isChanged,
      cells: () => [
        account && sale === null ? `${name} #${account.number}` : name,
        paddle ?? account?.paddle ?? '',
        email ?? account?.email ?? '',
        limitOf(limit === undefined ? account?.limit : limit),
        table || (account?.table ?? ''),
        formatWhole(size ?? account?.party_size ?? 1),
      ],
    };
  }

  /**
   * The guest's new mark "coming", or undefined if it stays.
   * @param {import('./rows/guest_lines.js').GuestLine} line
   */
  #markOf(line) {
    const { account, guest, cells } = line;
    const sale = this.#saleOf();
    if (sale === null || !marksComing(sale)) {
      if (isAbsent(line) && account?.listed) cells.notes.push(texts.importing.staysListed);
      return undefined;
    }
    if (isAbsent(line)) return account?.coming ? false : undefined;
    if (!line.saysYes || account?.tickets || account?.coming) return undefined;
    if (!this.#seated.has(nameKey(guest.name))) return true;
    cells.notes.push(texts.importing.hasSeat);
    return undefined;
  }

  /**
   * @param {number} created
   * @param {number} changed
   */
  actionWords(created, changed) {
    return texts.importing.addGuests({ count: created + changed });
  }

  /** @param {number} count */
  consentWords(count) { return texts.importing.saveAnyway({ count }); }

  /** @param {GuestRow[]} rows */
  facts(rows) {
    const postal = rows.filter(({ fields }) => fields.address).length;
    const limits = [...new Set(rows.flatMap(({ fields }) => fields.limit ?? []))];
    const paddles = rows.filter(({ fields }) => fields.paddle).map(({ fields, account }) => (
      `${fields.paddle} ${fields.name ?? account?.name}`));
    const sale = this.#saleOf();
    const people = rows
      .filter(({ fields, account }) => !sale?.ticket_count || (fields.coming ?? account?.coming))
      .map(({ fields, account }) => fields.party_size ?? account?.party_size ?? 1)
      .reduce((sum, size) => sum + size, 0);
    return [
      [texts.importing.peopleComing, sale ? formatWhole(people) : ''],
      [texts.importing.paddles, listed(paddles)],
      [texts.importing.withAddress, formatWhole(rows.filter(({ fields }) => fields.email).length)],
      [texts.importing.withPostalAddress, postal === 0 ? '' : formatWhole(postal)],
      [texts.account.limit,
        listed(limits.sort((a, b) => b - a).map((limit) => formatMoney(limit, this.#currency)))],
    ];
  }

  /** @param {GuestRow[]} rows */
  resultWords(rows) {
    const present = rows.filter(({ state }) => state === 'unchanged').length;
    return texts.importing.haveAccounts({
      done: formatWhole(present), all: rows.length,
    });
  }

  /**
   * @param {GuestRow[]} rows
   * @param {import('./form/import_form.js').Progress} progress
   */
  async apply(rows, progress) {
    const sale = this.#saleOf();
    const saver = new GuestSaver(sale, progress, (...entry) => this.#addresses.set(...entry),
      this.#model.clock.now());
    try {
      await saver.save(rows);
      const usualLimit = this.#limit.read();
      if (usualLimit !== undefined) await this.#limit.keep(usualLimit, progress.onRetry);
    } finally {
      if (sale !== null) await this.#model.sales.refresh();
      if (saver.cards.length > 0) this.#onCards(saver.cards);
    }
  }
}
