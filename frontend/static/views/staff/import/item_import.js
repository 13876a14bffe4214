// The import of tickets, appeals and fixed prices. A line updates the item of the same name, if
// there is one.

import { readItems } from '../../../connection/items.js';
import { patiently, saveItem } from '../../../connection/staff_requests.js';
import { formatMoney, formatWhole } from '../../../format/locale.js';
import { countIn } from '../../../format/typed_count.js';
import { readPercent } from '../../../parts/percent_field.js';
import { texts } from '../../../texts/staff_texts.js';
import {
  changesOf, ITEM_FIELDS, KIND_WORDS, kindOf, LABELS, problemsOf, splitLevels,
} from '../sales/items/item_fields.js';
import { CellReader, isNothing, isZero, SheetReader } from './cells/cell_reader.js';
import { areAmounts, areWords, LOT_COLUMNS } from './cells/lot_columns.js';
import { ONLY_TOTAL, skippedRow } from './rows/other_lines.js';
import { listed } from './form/summary.js';

/**
 * @typedef {import('./form/import_form.js').Row
 *   & {item?: Api.Item, changes?: Api.ItemFields}} ItemRow
 * @typedef {import('./form/import_form.js').Kind<ItemRow>} Kind
 */

const SHOWN = /** @type {const} */ (['name', 'price', 'levels', 'stock', 'goal', 'value']);
const FREE = /^(?:free|frei|gratis|kostenlos)$/i;

export class ItemImport {
  words = texts.orders.importWords;
  required = [['name'], ['price', 'levels', 'goal']];
  columns = SHOWN.map((name) => (
    { name: LABELS[name], isNumber: name !== 'name' && name !== 'levels' }));
  /** @type {Kind['fields']} */
  fields = {
    name: { label: LABELS.name, fits: areWords, names: [...LOT_COLUMNS.name.names, 'ticket'] },
    price: {
      label: LABELS.price, fits: areAmounts,
      names: ['price, fixed price, unit price, ticket price, preis, festpreis, stückpreis',
        'amount, betrag'],
    },
    levels: { label: LABELS.levels, names: ['levels, giving levels, stufen, spendenstufen'] },
    stock: {
      label: LABELS.stock,
      names: ['stock, quantity available, available, inventory, bestand, verfügbar',
        'quantity, qty, seats, anzahl, menge, plätze'],
    },
    max_per_buyer: {
      label: LABELS.max_per_buyer,
      names: ['most per guest, max per buyer, max per guest, max per person, höchstens je gast'],
    },
    seats: {
      label: LABELS.seats,
      names: ['people per ticket, seats per ticket, admits, personen je karte, plätze je karte'],
    },
    goal: { label: LABELS.goal, names: ['goal, target, ziel, spendenziel'] },
    value: LOT_COLUMNS.value,
    tax_percent: {
      label: LABELS.tax_percent,
      names: ['tax percent, tax rate, tax rate in, vat rate, steuersatz, steuersatz in, mwst satz'],
    },
  };
  #chosen;
  /** @type {Api.Sale | null} */
  #sale = null;
  /** @type {Api.Item[]} */
  #items = [];

  /** @param {() => Api.Sale | null} chosen */
  constructor(chosen) {
    this.#chosen = chosen;
  }

  async load() {
    this.#sale = this.#chosen();
    this.#items = this.#sale === null ? [] : await readItems(this.#sale.id);
  }

  /** @type {Kind['plan']} */
  plan = (grid, answers) => {
    const sheet = new SheetReader(grid, answers, ['price', 'goal', 'value']);
    /** @type {Map<string, number>} the first line of each name */
    const firsts = new Map();
    const rows = grid.lines.map((line) => {
      const cells = new CellReader(sheet, line);
      const key = keyOf(cells.text('name'));
      if (ONLY_TOTAL.test(key)) return skippedRow(cells, texts.invoice.total);
      const first = firsts.get(key);
      if (first === undefined) firsts.set(key, cells.line);
      else cells.refuse('name', texts.importing.sameAs({ line: first }));
      if (this.#sale === null) cells.problems.push(texts.orders.needsSale);
      return this.#rowOf(sheet, cells, this.#items.find(({ name }) => keyOf(name) === key));
    });
    return { rows, question: sheet.question };
  };

  /**
   * @param {SheetReader} sheet
   * @param {CellReader} cells
   * @param {Api.Item | undefined} item
   * @returns {ItemRow}
   */
  #rowOf(sheet, cells, item) {
    const currency = this.#sale?.currency ?? null;
    const fields = readLine(cells, currency);
    for (const name of ITEM_FIELDS) if (!sheet.has(name)) delete fields[name];
    const changes = changesOf({ ...fields, ...ticketFieldsOf(cells, fields, item) }, item);
    const after = { ...item, ...changes };
    for (const [name, problem] of Object.entries(problemsOf(after))) cells.refuse(name, problem);
    const changed = ITEM_FIELDS.filter((name) => name in changes);
    /** @type {(one: Api.ItemFields, name: typeof ITEM_FIELDS[number]) => string} */
    const written = (one, name) => [one[name] ?? []].flat().map((value) => {
      if (typeof value === 'string') return value;
      return /stock|max|tax|seats/.test(name) ? formatWhole(value) : formatMoney(value, currency);
    }).join('; ');
    const words = item === undefined ? [KIND_WORDS[kindOf(after)]]
      : changed.map((name) => texts.importing.change(
        { field: LABELS[name], before: written(item, name) || '–',
          after: written(after, name) || '–' }));
    if (item && changes.admits) words.push(KIND_WORDS.ticket);
    const ofKnown = Object.keys(changes).length > 0 ? 'changed' : 'unchanged';
    const isWrong = cells.problems.length > 0;
    return {
      line: cells.line, item, changes,
      state: isWrong ? 'wrong' : item === undefined ? 'new' : ofKnown,
      // Ask first: a heading, or a ticket whose price was forgotten, would look like an appeal
      // without levels or a goal.
      needsConsent: !item && kindOf(after) === 'appeal' && !after.levels && !after.goal,
      cells: () => SHOWN.map((name) => written(after, name)),
      words: () => (isWrong ? cells.problems : [...words, ...cells.notes]),
    };
  }

  /** @type {Kind['facts']} */
  facts = (rows) => [[texts.orders.appeal, listed(rows.flatMap(({ item, changes }) => (
    item || kindOf(changes ?? {}) !== 'appeal' ? [] : [changes?.name])))]];

  /** @type {Kind['actionWords']} */
  actionWords = (created, changed) => texts.orders.saveItems({ count: created + changed });

  /** @type {Kind['consentWords']} */
  consentWords = (count) => texts.orders.saveBare({ count: formatWhole(count) });

  /** @type {Kind['resultWords']} */
  resultWords = (rows) => texts.orders.imported(
    { count: formatWhole(rows.filter(({ state }) => state === 'unchanged').length),
    all: formatWhole(rows.length) });

  /** @type {Kind['apply']} */
  apply = async (rows, { attempt, onRetry }) => {
    const saleId = this.#sale?.id ?? '';
    for (const row of rows) {
      await attempt(row, async () => {
        await patiently(() => saveItem(saleId, row.item?.id, row.changes ?? {}, onRetry));
        return { words: texts.account.saved };
      });
    }
  };
}

/**
 * A number of people makes a line a ticket, and a ticket stays one. Its price of 0 means free. In
 * other lines, 0 stands for an empty cell, unless they have a stock and nothing of an appeal.
 * @param {CellReader} cells
 * @param {Api.ItemFields} fields
 * @param {Api.Item | undefined} item
 * @returns {Api.ItemFields}
 */
function ticketFieldsOf(cells, { price, seats, stock, levels, goal }, item) {
  const free = price === null && isZero(cells.cell('price')) ? { price: 0 } : {};
  if (!seats && !item?.admits) return stock && !levels && !goal ? free : {};
  return { ...free, admits: true, ...item === undefined && { available_in_preview: true } };
}

/** @param {string} name */
function keyOf(name) {
  return name.replace(/\s+/g, ' ').trim().toLowerCase();
}

/**
 * @param {CellReader} cells
 * @param {string | null} currency
 * @returns {Api.ItemFields}
 */
function readLine(cells, currency) {
  const levels = splitLevels(cells.optionalText('levels'))
    .flatMap((cell) => cells.amount('levels', currency, { cell }) ?? []);
  const tax = readPercent(cells.optionalText('tax_percent'));
  if (tax === undefined) cells.refuse('tax_percent', texts.fees.percentWanted);
  return {
    name: cells.text('name').replace(/\s+/g, ' ').trim(),
    price: FREE.test(cells.text('price')) ? 0 : cells.optionalAmount('price', currency),
    seats: countIn(cells.optionalText('seats')),
    levels: levels.length === 0 ? null : levels,
    stock: countIn(cells.optionalText('stock')),
    max_per_buyer: countIn(cells.optionalText('max_per_buyer')),
    goal: cells.optionalAmount('goal', currency),
    value: isNothing(cells.cell('value')) ? null : cells.amount('value', currency, { zero: true }),
    tax_percent: tax || null,
  };
}
