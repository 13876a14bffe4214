// The total of lots that belong to no sale. That of a sale comes from the server, as `raised`.

import { hasBids, isOpen, isSold } from './auction.js';
import { amountDue } from './fees.js';
import { isSealed } from './rules.js';
import { sumsOf } from './settlement.js';

// Returns [{ currency, amount }], the largest amount first: the prices of all lots that are sold,
// or would be if they ended now.
export function raisedBy(lots) {
  const sold = lots.filter(counts).map((lot) => (
    { currency: lot.currency, price: amountDue(lot, lot.rules?.price ?? lot.current_bid) }));
  return sumsOf(sold).sort((a, b) => b.amount - a.amount);
}

function counts(lot) {
  if (!isOpen(lot)) return isSold(lot);
  if (lot.live) return lot.live.stage === 'KNOCKED_DOWN';
  return hasBids(lot) && !isSealed(lot) && lot.rules?.reserve_met !== false;
}
