// Carries the thanks for an order from the form to the cards of its items.

import { formatWhole } from '../../../format/locale.js';
import { texts } from '../../../texts/texts.js';
import { isAppeal, levelTextOf, totalWords } from '../../common/item_progress.js';

/** @type {Map<string, string>} by the item's id */
const waiting = new Map();

/**
 * @param {{item: Api.Item, quantity: number, amount: number}[]} lines
 * @param {string} currency
 */
export function leaveThanks(lines, currency) {
  for (const { item, quantity, amount } of lines) {
    const sum = totalWords(item, amount, currency);
    const effect = levelTextOf(item, amount);
    const thanks = isAppeal(item) ? texts.items.given({ amount: sum })
      : texts.items.bought({ count: formatWhole(quantity), amount: sum });
    waiting.set(item.id, effect === '' ? thanks : `${thanks}\n${sum} – ${effect}`);
  }
}

/**
 * Returns the words once, and otherwise ''.
 * @param {string} itemId
 */
export function takeThanks(itemId) {
  const words = waiting.get(itemId) ?? '';
  waiting.delete(itemId);
  return words;
}
