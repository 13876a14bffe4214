// The questions about columns that several kinds of import ask.

import { plainName } from '../../../../format/sheets/header_words.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isAmount, nameOf } from './cell_reader.js';

/** @typedef {import('../../../../format/sheets/columns.js').Column} Column */
/** @typedef {import('../../../../format/sheets/columns.js').Doubt} Doubt */

const ANY_PRICE = /^(?:price|amount|bid|minimum|preis|betrag|gebot|prix|precio|prezzo|prijs)$/;
const NO_MONEY = new RegExp('^(?:qty|quantity|menge|anzahl|year|jahr|table|tisch|id|no|nr|sku|zip'
  + '|plz|bids)$|phone|telefon|number|nummer');

export const PERCENT = /%|percent|prozent/i;
const OTHER_SUM = new RegExp('\\b(?:cents?|pence|thousands?|tausend|tsd|000s?|in[ck]l\\w*'
  + '|gross|brutto|with premium|mit aufgeld|last year|previous|vorjahr)\\b', 'i');

/**
 * Asks whether the column has this field or none.
 * @param {Column | false | undefined} column
 * @param {string} field
 * @param {string} [words]
 * @returns {Doubt[]}
 */
export function either(column, field, words) {
  return column ? [{ field, words, choices: [{ column, field }, { column, field: null }] }] : [];
}

/**
 * Asks which of the columns has this field.
 * @param {Column[]} columns
 * @param {string} field
 * @param {string} [words]
 * @returns {Doubt[]}
 */
export function whichOf(columns, field, words) {
  const choices = columns.map((column) => ({ column, field }));
  return choices.length === 0 ? [] : [{ field, words, choices }];
}

/**
 * The name of a column can say that its amounts have another unit, or include the fees.
 * @param {Column[]} guessed
 * @param {string[]} amounts the fields that have amounts; an increment may be a percentage
 * @returns {Doubt[]}
 */
export function unitDoubts(guessed, amounts) {
  return guessed.flatMap((column) => {
    const { field, name } = column;
    if (field === null || !amounts.includes(field)) return [];
    const isOther = OTHER_SUM.test(name) || (field !== 'increments' && PERCENT.test(name));
    return either(isOther && column, field, texts.importing.otherSum({ column: nameOf(column) }));
  });
}

/**
 * A column that is only called "Price" can have any price. It is taken without a question if no
 * unused column has amounts, and no note in brackets gives it another meaning.
 * @param {Column[]} guessed the columns that the user has not assigned
 * @param {string} field
 * @returns {Doubt[]}
 */
export function priceDoubts(guessed, field) {
  const price = guessed.find((column) => column.field === field);
  if (price === undefined || !ANY_PRICE.test(plainName(price.name))) return [];
  const rivals = guessed.filter(({ field: other, name, values }) => other === null
    && !NO_MONEY.test(plainName(name)) && values.some(isAmount)
    && 2 * values.filter(isAmount).length >= values.length
    && !values.every((cell, i) => name === '' && Number(cell) === i)); // a program's row index
  if (rivals.length === 0) return either(/[([](?!euro)\p{L}{4}/iu.test(price.name) && price, field);
  return whichOf([price, ...rivals], field);
}
