// Hands the watch list and the user's maximums to another device, as text in a sign-in link.
// Lots are separated by "~". "7" is a marked lot, "7b" one with a bid of the user, and
// "7b_12.5-mjm3k0a1" adds an offer with its time, in milliseconds and base 36.

import { DEVICE_STATE_BYTES } from '../limits.js';
import { isOpen } from './auction.js';
import { addOffers, offersOf } from './receipts.js';

const LOT = /^[1-9]\d{0,19}(b(_\d{1,16}(\.\d{1,16})?-[0-9a-z]{1,9})*)?$/;

/**
 * Encodes as many lots as fit. Open lots come first, and among them those with a bid.
 * @param {Model} model
 * @returns {{state: string, isComplete: boolean}}
 */
export function deviceState({ identity, standings, store, watchList }) {
  const offers = offersOf(identity.name);
  const ids = new Set([...watchList.ids, ...offers.map(({ auction_id: id }) => id)]);
  const lots = [...ids].reverse().map((id) => {
    const own = offers.filter((offer) => offer.auction_id === id);
    // An offer that the price has passed no longer matters.
    const counting = own.filter(({ amount }) => amount >= (store.auction(id)?.current_bid ?? 0));
    const hasBid = own.length > 0 || standings.has(id);
    const text = [hasBid ? `${id}b` : id, ...counting.map(({ amount, time }) => (
      `${amount}-${Math.floor(time * 1_000).toString(36)}`))].join('_');
    return { text, rank: 2 * stageOf(store.auction(id)) + (hasBid ? 0 : 1) };
  }).sort((a, b) => a.rank - b.rank);

  const fitting = [];
  let bytes = 0;
  for (const { text } of lots.filter((lot) => LOT.test(lot.text))) {
    bytes += text.length + 1;
    if (bytes > DEVICE_STATE_BYTES) break;
    fitting.push(text);
  }
  return { state: fitting.join('~'), isComplete: fitting.length === lots.length };
}

/** @param {Lot | undefined} lot undefined if it is not in the store; then it may be open */
function stageOf(lot) {
  if (lot === undefined) return 1;
  return isOpen(lot) ? 0 : 2;
}

/**
 * Merges a state from another device into this browser's. Anybody can write a link, so a state that
 * is malformed in any part is ignored entirely.
 * @param {string} state
 * @param {Model} model
 */
export function takeOver(state, { identity, standings, watchList }) {
  if (state.length > DEVICE_STATE_BYTES) return;
  const lots = state.split('~');
  if (!lots.every((lot) => LOT.test(lot))) return;
  const offers = [];
  for (const [head, ...tail] of lots.map((lot) => lot.split('_'))) {
    const id = head.replace('b', '');
    if (head !== id) standings.join(id);
    else if (!watchList.has(id)) watchList.toggle(id);
    for (const [amount, time] of tail.map((offer) => offer.split('-'))) {
      offers.push({
        auction_id: id, bidder: identity.name, amount: Number(amount),
        time: parseInt(time, 36) / 1_000,
      });
    }
  }
  addOffers(offers);
}
