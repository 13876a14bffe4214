// The page from which a guest went to sign in: a lot, or the items of a sale. It is stored, since a
// provider's page and a scanned card both load the dashboard anew.

import { WANTED_LOT_MS } from '../../limits.js';
import { addressIn, hashOf } from '../../parts/router.js';
import { loadText, saveText } from '../../state/storage.js';

const KEY = 'gavel.wanted_page';

/** @param {string[]} path */
export function wantPage(path) {
  saveText(KEY, `${hashOf(path)} ${Date.now()}`);
}

/** @returns {string[] | null} its path */
export function wantedPage() {
  const [hash, time] = (loadText(KEY) ?? '').split(' ');
  return Date.now() - Number(time) < WANTED_LOT_MS ? addressIn(hash).path : null;
}

/** A mailed link can name a lot, so that it leads there on another device, too. */
export function wantedLot() {
  const [section, id] = wantedPage() ?? [];
  return section === 'auctions' ? id : null;
}

/** Returns false if there is none. */
export function returnToPage(path = wantedPage()) {
  if (path === null) return false;
  saveText(KEY, '');
  location.replace(hashOf(path));
  return true;
}
