// The fields of an item and their rules, for the form and the import.

import { formatWhole } from '../../../../format/locale.js';
import { bytesOf } from '../../../../format/text.js';
import { ITEM_LEVELS, ITEM_NAME_BYTES, ITEM_UNITS, TICKET_SEATS } from '../../../../limits.js';
import { texts } from '../../../../texts/staff_texts.js';

/** The fields that files do not have. */
const ONLY_IN_FORM = /** @type {const} */ ([
  'description', 'image', 'level_texts', 'available_in_preview', 'available_after_close', 'admits',
  'price_includes_tax', 'on_sale_until',
]);
/** @typedef {Exclude<keyof Api.ItemFields, typeof ONLY_IN_FORM[number]>} Column */

/** @type {Record<Column, string>} */
export const LABELS = {
  name: texts.operators.name, price: texts.orders.price, levels: texts.orders.levels,
  stock: texts.orders.stock, max_per_buyer: texts.orders.most, goal: texts.orders.goal,
  value: texts.items.value, tax_percent: texts.checkout.lineRate, seats: texts.ticketing.seats,
};
export const ITEM_FIELDS = /** @type {Column[]} */ (Object.keys(LABELS));

export const KIND_WORDS = {
  ticket: texts.ticketing.ticket, fixed: texts.orders.fixed, appeal: texts.orders.appeal,
};
/** @typedef {keyof typeof KIND_WORDS} ItemKind */

/**
 * @param {Api.ItemFields} item
 * @returns {ItemKind}
 */
export function kindOf({ price, admits }) {
  if (typeof price !== 'number') return 'appeal';
  return admits ? 'ticket' : 'fixed';
}

/**
 * A comma separates levels only before a blank, since amounts have commas, too.
 * @param {string} text
 */
export function splitLevels(text) {
  return text.split(/[;/|\n]|,\s/).map((part) => part.trim()).filter(Boolean);
}

/**
 * @param {Api.ItemFields} fields
 * @returns {Partial<Record<keyof Api.ItemFields, string>>} a sentence for each wrong field
 */
export function problemsOf({
  name = '', price, levels, stock, max_per_buyer: most, seats, admits,
}) {
  /** @type {ReturnType<typeof problemsOf>} */
  const problems = {};
  const units = formatWhole(ITEM_UNITS);
  if (name === '') problems.name = texts.orders.nameWanted;
  if (bytesOf(name).length > ITEM_NAME_BYTES) problems.name = texts.selling.tooLong;
  if (levels && levels.length > ITEM_LEVELS) {
    problems.levels = texts.orders.mostLevels({ most: ITEM_LEVELS });
  }
  if (levels && typeof price === 'number') problems.levels = texts.orders.levelsWithPrice;
  if (price === 0 && !admits) problems.price = texts.ticketing.onlyTicketsFree;
  if (admits && typeof price !== 'number') problems.price = texts.ticketing.priceWanted;
  if (seats === 0 || !((seats ?? 1) <= TICKET_SEATS)) {
    problems.seats = texts.items.quantityWanted({ most: formatWhole(TICKET_SEATS) });
  }
  if (!((stock ?? 0) <= ITEM_UNITS)) problems.stock = texts.orders.stockWanted({ most: units });
  if (most === 0 || !((most ?? 1) <= ITEM_UNITS)) {
    problems.max_per_buyer = texts.items.quantityWanted({ most: units });
  }
  return problems;
}

/**
 * The given fields that differ from those of the item, or for a new one those with a value.
 * @param {Api.ItemFields} fields
 * @param {Api.Item} [item]
 * @returns {Api.ItemFields}
 */
export function changesOf(fields, item) {
  const written = (/** @type {unknown} */ value) => JSON.stringify(value ?? '');
  // One seat is the default, which the form gives as 1 for a ticket and as null for other items.
  const isUsual = (fields.seats ?? 1) === 1 && (item?.seats ?? 1) === 1;
  return Object.fromEntries([...ITEM_FIELDS, ...ONLY_IN_FORM].filter((name) => (
    fields[name] !== undefined && written(fields[name]) !== written(item?.[name])
    && !(name === 'seats' && isUsual)
  )).map((name) => [name, fields[name]]));
}
