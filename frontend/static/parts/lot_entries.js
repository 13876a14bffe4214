// Checks the texts and finds the lot numbers that the staff enters.

import { formatWhole } from '../format/locale.js';
import { LOT_UNITS } from '../limits.js';
import { lotNumberOf, numberKey } from '../state/auction.js';
import { isTooLong } from '../state/lot_fields.js';
import { texts } from '../texts/staff_texts.js';

/**
 * Returns an error message if the server would refuse this value for the lot's field, or else null.
 * @param {LotFieldName<'text' | 'note'> | 'lot_number'} name
 * @param {string} text
 */
export function textProblem(name, text) {
  if (name === 'name' && text === '') return texts.selling.nameWanted;
  return isTooLong(name, text) ? texts.selling.tooLong : null;
}

/** @param {string} text the number of a live lot's units */
export function unitsProblem(text) {
  return /^[1-9]\d*$/.test(text) && Number(text) <= LOT_UNITS ? null
    : texts.selling.unitsWanted({ most: formatWhole(LOT_UNITS) });
}

/**
 * Returns a function that finds a lot by its number. A leading "#" is ignored, unless it is part of
 * a lot's number.
 * @param {Lot[]} lots of one sale
 * @returns {(text: string) => Lot | undefined}
 */
export function finderByNumber(lots) {
  const byKey = new Map(lots.map((lot) => [lot.order || numberKey(lotNumberOf(lot)), lot]));
  byKey.delete('');
  return (text) => {
    const key = numberKey(text.trim());
    return byKey.get(key) ?? byKey.get(key.replace(/^#/, ''));
  };
}
