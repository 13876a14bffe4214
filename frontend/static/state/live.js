// The stages of a lot that an auctioneer calls (docs/api/live-api.md).

/** The bidder in the room, until the clerk enters a paddle. */
export const ROOM = '#room';

/**
 * @param {Lot} lot
 * @returns {lot is LiveLot}
 */
export function isLive(lot) {
  return Boolean(lot.live);
}

/**
 * The lot takes no bids, but the clerk can still undo its result.
 * @param {Lot} lot
 */
export function isAfterHammer({ live }) {
  return live?.stage === 'KNOCKED_DOWN' || live?.stage === 'PASSED';
}

/** @param {Lot} lot */
export function isUnnamed({ live, highest_bidder: leader }) {
  return live?.stage === 'KNOCKED_DOWN' && leader === ROOM;
}

/**
 * The hammer has fallen for a bidder in the room, whom the clerk can still name or correct.
 * @param {Lot} lot
 */
export function isSoldInRoom({ live }) {
  return live?.stage === 'KNOCKED_DOWN' && live.source === 'room';
}
