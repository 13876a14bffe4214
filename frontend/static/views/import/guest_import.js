// The import of a guest list: it makes an account and a card for each new guest, and updates the
// others.

import { readAccounts } from '../../connection/reads.js';
import { write } from '../../connection/writes.js';
import { formatWhole } from '../../format/locale.js';
import { nameProblem } from '../../state/identity.js';
import { texts } from '../../texts/staff_texts.js';
import { limitWords } from '../sales/sale_field.js';
import { CellReader, isNothing, SheetReader } from './cell_reader.js';
import { areAmounts, areNumbers } from './lot_columns.js';
import { People, plainPerson } from './people.js';
import { patiently } from './server_lots.js';

/** @typedef {import('../operators/cards_page.js').GuestCard} GuestCard */
/** @typedef {{name?: string, email?: string, limit?: number | null}} Guest */
/** @typedef {import('./import_form.js').Row & {account?: Account, fields: Guest}} GuestRow */

// What common/mail accepts: ASCII without quotes and comments.
const ADDRESS =
  /^[\w!#$%&'*+/=?^`{|}~-]+(?:\.[\w!#$%&'*+/=?^`{|}~-]+)*@[a-z\d-]+(?:\.[a-z\d-]+)+$/i;
const NO_LIMIT = /^(?:any|unlimited|no limit|unbegrenzt|ohne limit)$/i;

export const BIDDER_NUMBER_NAMES = 'bidder number, bidder no, bid no, bid number, paddle, '
  + 'paddle number, card, card number, bieternummer, bieter nr, karte, kartennummer';

export class GuestImport {
  words = texts.importing.guestWords;
  required = ['name'];
  columns = [
    { name: texts.operators.name }, { name: texts.account.email },
    { name: texts.account.limit, isNumber: true },
  ];
  /** @type {import('../../format/sheets/columns.js').Fields} */
  fields = {
    name: {
      label: texts.operators.name,
      names: ['full name, guest full name, guest name, bidder name',
        'name, guest, bidder, gast, bieter',
        'last name, last, surname, family name, guest last name, nachname, familienname'],
      fits: (values) => !areNumbers(values),
    },
    first_name: {
      label: texts.importing.firstName,
      names: ['first name, first, given name, guest first name, vorname'],
    },
    email: {
      label: texts.account.email,
      names: ['email, email address, email primary, primary email, mail, '
        + 'email adresse, mailadresse'],
    },
    limit: {
      label: texts.account.limit, fits: areAmounts,
      names: ['limit, spending limit, bid limit, credit limit, bietlimit, höchstbetrag', 'budget'],
    },
    number: { label: texts.importing.card, names: [BIDDER_NUMBER_NAMES] },
  };
  #model;
  #limit;
  #onCards;
  #people = new People([]);

  /**
   * @param {Model} model
   * @param {import('../operators/account_fields.js').LimitField} limit for guests without one
   * @param {(cards: GuestCard[]) => void} onCards
   */
  constructor(model, limit, onCards) {
    this.#model = model;
    this.#limit = limit;
    this.#onCards = onCards;
    this.options = [limit.root];
  }

  /**
   * A full name has the first name already. The card numbers of another product mean nobody here.
   * @type {import('./import_form.js').Kind<GuestRow>['refine']}
   */
  refine = (columns, isGuessed) => {
    const [name, first, column] = ['name', 'first_name', 'number'].map((wanted) => (
      columns.find((one) => one.field === wanted && isGuessed(one))));
    if (first && /full/i.test(name?.name ?? '')) first.field = null;
    if (first && !columns.some(({ field }) => field === 'name')) first.field = 'name';
    if (column === undefined) return [];
    const isCard = column.values.some((cell) => this.#people.find(cell)[0]?.role === 'bidder');
    if (!isCard) column.field = null;
    const choices = ['number', null].map((field) => ({ column, field }));
    return isCard ? [{ field: 'number', choices }] : [];
  };

  async load() {
    this.#people = new People(await readAccounts());
  }

  /** @type {import('./import_form.js').Kind<GuestRow>['plan']} */
  plan = (grid, answers) => {
    const sheet = new SheetReader(grid, answers, ['limit']);
    const usualLimit = this.#limit.read();
    /** @type {Map<unknown, number>} the lines of addresses and accounts */
    const seen = new Map();
    const lines = grid.lines.map((line) => {
      const cells = new CellReader(sheet, line);
      return {
        cells,
        guest: this.#read(cells),
        account: /** @type {Account | undefined} */ (undefined),
      };
    });
    // A name finds only the accounts that no card or address has found.
    for (const line of lines) line.account = this.#byCardOrAddress(line.cells, line.guest);
    const claimed = new Set(lines.map(({ account }) => account));
    const rows = lines.map(({ cells, guest, account: known }) => {
      const account = known ?? this.#people.find(guest.name).find((one) => (
        !claimed.has(one) && one.role === 'bidder' && !(one.email && guest.email)));
      claimed.add(account);
      for (const [field, key] of Object.entries({
        email: guest.email?.toLowerCase(),
        number: account,
      })) {
        if (key === undefined) continue;
        const first = seen.get(key);
        if (first !== undefined && cells.problems.length === 0)
          cells.refuse(field, texts.importing.sameAs(first));
        seen.set(key, first ?? cells.line);
      }
      return this.#rowOf(cells, account ? guest : { limit: usualLimit, ...guest }, account);
    });
    return { rows, question: sheet.question, isBlocked: usualLimit === undefined };
  };

  /** @param {CellReader} cells */
  #read(cells) {
    /** @type {Guest & {name: string}} */
    const guest = {
      name: `${cells.text('first_name')} ${cells.text('name')}`.replace(/\s+/g, ' ').trim(),
    };
    const problem = nameProblem(guest.name);
    if (problem !== null) cells.refuse('name', problem);
    if (!isNothing(cells.cell('email'))) {
      [guest.email] = cells.text('email').replace(/^.*<|>$|^mailto:/g, '').split(/\s*[,;]\s*/);
      if (!ADDRESS.test(guest.email) || guest.email.length > 254) {
        cells.refuse('email', texts.importing.emailWanted);
      }
    }
    if (NO_LIMIT.test(cells.text('limit'))) guest.limit = null;
    else if (!isNothing(cells.cell('limit')))
      guest.limit = cells.amount('limit', null, { zero: true });
    return guest;
  }

  /**
   * @param {CellReader} cells
   * @param {Guest} guest
   */
  #byCardOrAddress(cells, { email }) {
    const [owner] = email === undefined ? [] : this.#people.find(email);
    if (isNothing(cells.cell('number'))) return owner;
    const [holder] = this.#people.find(cells.cell('number'));
    if (holder === undefined) cells.refuse('number', texts.desk.noGuest);
    else if (owner !== undefined && owner !== holder) {
      cells.refuse('email', texts.importing.emailTaken(owner.number));
    }
    return holder;
  }

  /**
   * @param {CellReader} cells
   * @param {Guest} guest
   * @param {Account | undefined} account
   * @returns {GuestRow}
   */
  #rowOf(cells, guest, account) {
    const limitOf = (/** @type {number | null | undefined} */ limit) => (
      typeof limit === 'number' ? limitWords(this.#model, limit) : '–');
    const { name, email, limit } = guest;
    /** @type {Guest} */
    const fields = account === undefined ? guest : {};
    /** @type {string[]} */
    const words = [];
    /** @type {(field: keyof Guest, before: string, after: string | undefined) => void} */
    const change = (field, before, after = '') => {
      Object.assign(fields, { [field]: guest[field] });
      words.push(texts.importing.change(this.fields[field].label, before, after));
    };
    if (account !== undefined) {
      if (name !== account.name) change('name', account.name ?? '–', name);
      if (limit !== undefined && limit !== account.limit)
        change('limit', limitOf(account.limit), limitOf(limit));
      if (email && !account.email) change('email', '–', email);
      else if (email && plainPerson(email) !== plainPerson(account.email ?? '')) {
        cells.refuse('email', texts.importing.hasEmail);
      }
      if (account.role !== 'bidder' && words.length > 0) {
        cells.problems.push(texts.importing.noGuest(account.number));
      }
    }
    const isChanged = words.length > 0 ? 'changed' : 'unchanged';
    const isWrong = cells.problems.length > 0;
    return {
      line: cells.line,
      account,
      fields,
      words: () => (isWrong ? cells.problems : words),
      state: isWrong ? 'wrong' : account === undefined ? 'new' : isChanged,
      cells: () => [
        account ? `${name} #${account.number}` : (name ?? ''),
        email ?? account?.email ?? '',
        limitOf(limit === undefined ? account?.limit : limit),
      ],
    };
  }

  /**
   * @param {number} created
   * @param {number} changed
   */
  actionWords(created, changed) {
    return texts.importing.addGuests(created + changed, formatWhole(created + changed));
  }

  /** @param {GuestRow[]} rows */
  resultWords(rows) {
    const present = rows.filter(({ state }) => state === 'unchanged').length;
    return texts.importing.haveAccounts(formatWhole(present), formatWhole(rows.length));
  }

  /**
   * An interruption between an account and its name leaves an unused card.
   * @param {GuestRow[]} rows
   * @param {import('./import_form.js').Progress} progress
   */
  async apply(rows, { attempt, onRetry }) {
    /**
     * @type {<Answer>(method: 'POST' | 'PATCH' | 'PUT', path: string, fields: object) =>
     *   Promise<{answer: Answer}>}
     */
    const send = (method, path, fields) =>
      patiently(() => write(method, `api/accounts${path}`, fields, onRetry));
    /** @type {() => Promise<{answer: Api.Cards}>} */
    const makeCard = () => send('POST', '', { count: 1, limit: 0 });
    /** @type {GuestCard[]} */
    const cards = [];
    try {
      for (const row of rows) {
        await attempt(row, async () => {
          const { email, ...fields } = row.fields;
          const card = row.account ?? (await makeCard()).answer.accounts[0];
          if (Object.keys(fields).length > 0) await send('PATCH', `/${card.number}`, fields);
          if ('link' in card) cards.push({ ...card, ...fields });
          if (email !== undefined) await send('PUT', `/${card.number}/email`, { email });
          return { words: texts.account.saved };
        });
      }
    } finally {
      if (cards.length > 0) this.#onCards(cards);
    }
  }
}
