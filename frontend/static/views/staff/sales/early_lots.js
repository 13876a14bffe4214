// Finds the timed lots of a sale that end before its guests can bid on them.

import { readLotsOf } from '../../../connection/reads.js';
import { formatEventTime } from '../../../format/locale.js';
import { LOTS_IN_QUESTION } from '../../../limits.js';
import { isOpen, lotNumberOf, readAuction } from '../../../state/auction.js';
import { texts } from '../../../texts/staff_texts.js';

/**
 * Resolves with sentences that name these lots; with none if all is well. Throws a RequestError.
 * @param {Api.Sale} sale
 * @param {number} now
 */
export async function readEarlyLots({ id, starts_at: start }, now) {
  const lots = (await readLotsOf(id)).map((raw) => readAuction(raw, undefined))
    .filter((lot) => isOpen(lot) && lot.closing_time > 0);
  const past = lots.filter(({ closing_time: end }) => end <= now);
  const early = lots.filter(({ closing_time: end }) => end > now && end <= (start ?? 0));
  return [...sentenceOn(past, texts.announcing.endsPassed),
    ...sentenceOn(early, texts.announcing.endsEarly)];
}

/**
 * @param {Lot[]} lots
 * @param {typeof texts.announcing.endsEarly} words
 */
function sentenceOn(lots, words) {
  if (lots.length === 0) return [];
  const numbers = lots.slice(0, LOTS_IN_QUESTION).map(lotNumberOf);
  const first = Math.min(...lots.map(({ closing_time: end }) => end));
  return [words({
    count: lots.length, time: formatEventTime(first, undefined),
    lots: [...numbers, ...lots.length > numbers.length ? ['…'] : []].join(', '),
  })];
}
