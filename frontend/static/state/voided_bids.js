// Finds the entries in a lot's list of bids that the house has voided. The server counts them by
// the same rule for `uncounted_bids` (services/auction/lot_json/uncounted_bids.cpp).

/** @typedef {{bidder: string, amount: number, automatic: boolean}} Bid */
/** @typedef {{bidder: string, all: boolean, bid_number: number | null}} Correction */

/**
 * @param {Bid[]} bids oldest first
 * @param {Correction[]} corrections oldest first
 * @returns {Set<Bid>} without the entries that the corrections have added
 */
export function voidedBids(bids, corrections) {
  /** @type {Set<Bid>} */
  const voided = new Set();
  /** @type {Bid[]} */
  let standing = [];
  let read = 0;
  for (const { bidder, all, bid_number: number } of corrections) {
    if (number === null || number >= bids.length) continue;
    const lead = bids[number];
    standing = standing.concat(bids.slice(read, number));
    read = number + 1;
    // The latest offer is the last bid that the bidder placed, and the automatic ones after it.
    const first = all ? 0
      : standing.findLastIndex((bid) => bid.bidder === bidder && !bid.automatic);
    standing.forEach((bid, i) => {
      const isAbove = bid.amount > lead.amount;
      const isOffer = i >= first && bid.bidder === bidder && (lead.bidder !== bidder || isAbove);
      if (isOffer || (bid.automatic && isAbove)) voided.add(bid);
    });
    standing = standing.filter((bid) => !voided.has(bid));
  }
  return voided;
}
