// Recognises the copies that the desk has made of a sold lot.

import { isOpen } from './auction.js';

/**
 * A copy has the title of its original, that lot's number with a letter, and no bids. It was sold
 * or offered when it was made.
 * @param {Lot} copy
 * @param {Lot} original
 */
export function isCopyOf(copy, original) {
  return copy.sale_id === original.sale_id && copy.name === original.name
    && copy.lot_number?.slice(0, -1) === original.lot_number && isLikeCopy(copy);
}

/** @param {Lot} lot */
export function isLikeCopy(lot) {
  return /[A-Z]$/.test(lot.lot_number ?? '') && !isOpen(lot) && lot.bid_count === 0
    && (lot.corrections[0]?.kind === 'award' || lot.offer !== null);
}
