// What a catalogue says of a lot beside its title and description.

import { formatPrice } from '../format/locale.js';
import { NOTES } from '../state/lot_fields.js';
import { texts } from '../texts/texts.js';

/**
 * A sentence for each of its notes that is not empty.
 * @param {Lot} lot
 */
export function notesOf(lot) {
  return NOTES.filter((name) => lot[name] !== '')
    .map((name) => texts.lot[name]({ name: lot[name] }));
}

/**
 * The estimate and the value, as far as the lot has them.
 * @param {Lot} lot
 */
export function worthOf({ estimate_low: low, estimate_high: high, value, currency }) {
  const [from, to, worth] = [low, high, value]
    .map((amount) => (amount ? formatPrice(amount, currency) : ''));
  return [estimateWords(from, to), worth && texts.lot.value({ amount: worth })].filter(Boolean);
}

/**
 * Notes, estimate and value in one line.
 * @param {Lot} lot
 */
export function factsOf(lot) {
  return [...notesOf(lot), ...worthOf(lot)].join(' · ');
}

/**
 * @param {string} from
 * @param {string} to
 */
function estimateWords(from, to) {
  if (from === '') return to && texts.lot.estimateUpTo({ amount: to });
  if (to === '') return texts.lot.estimateFrom({ amount: from });
  return texts.lot.estimate({ range: from === to ? from : `${from} – ${to}` });
}
