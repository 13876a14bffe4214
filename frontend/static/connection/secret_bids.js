// Keeps the list of the user's maximums and sealed bids up to date. No event announces one that she
// places in another browser, so the list is also read when she returns to this one, or moves to
// another view.

import { ACCOUNT_DELAY_MS } from '../limits.js';
import { isOpen } from '../state/auction.js';
import { isSealed } from '../state/rules.js';
import { updateSecretBids } from './session.js';

/** @param {Model} model with its backlog */
export function followSecretBids({ identity, store, backlog }) {
  /** @type {ReturnType<typeof setTimeout> | null} */
  let timer = null;
  /** @param {Lot} lot */
  const mayHaveOne = (lot) => isOpen(lot) && (isSealed(lot) ? identity.account !== null
    : Boolean(lot.rules?.proxy) && identity.is(lot.highest_bidder));
  const updateSoon = () => {
    timer ??= setTimeout(() => {
      timer = null;
      if ([...store.auctions.values()].some(mayHaveOne)) updateSecretBids(identity);
    }, ACCOUNT_DELAY_MS);
  };
  const readMissingLots = () => {
    const ids = [...identity.secretBids.keys()];
    if (ids.some((id) => store.auction(id) === undefined)) backlog?.readMine();
  };
  // followIdentity() covers these changes for an account.
  const updateForName = () => { if (identity.hasFreeName) updateSoon(); };

  for (const type of ['focus', 'hashchange']) addEventListener(type, updateSoon);
  document.addEventListener('visibilitychange', () => { if (!document.hidden) updateSoon(); });
  store.listen({
    snapshot: updateForName,
    auction: (/** @type {Lot | undefined} */ _, /** @type {Lot} */ lot) => {
      if (mayHaveOne(lot)) updateForName();
    },
  });
  identity.listen((renamed) => {
    if (renamed) updateSoon();
    if (store.loaded) readMissingLots();
  });
  updateForName();
}
