// Keeps a guest from bidding or buying under other fees than she has seen.

import { RequestError } from '../../../connection/requests.js';
import { hasBids } from '../../../state/auction.js';
import { feesOf } from '../../../state/fees.js';
import { texts } from '../../../texts/texts.js';

/**
 * Throws a RequestError if the lot's fees are no longer those that the page has shown. A sale's
 * fees can rise only until its first bid, so until then they are read again.
 * @param {ReturnType<typeof feesOf>} seen
 * @param {Lot} lot
 * @param {Model} model
 */
export async function requireFees(seen, lot, { sales, store }) {
  if (lot.sale_id === null) return;
  const areFixed = hasBids(lot)
    || [...store.auctions.values()].some((one) => one.sale_id === lot.sale_id && hasBids(one));
  if (!areFixed) await sales.refresh();
  if (JSON.stringify(feesOf(store.auction(lot.id) ?? lot, sales)) !== JSON.stringify(seen)) {
    throw new RequestError(texts.bid.feesChanged);
  }
}
