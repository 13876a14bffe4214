// The lot from which a guest went to sign in. It is stored, since a provider's page and a scanned
// card both load the dashboard anew.

import { WANTED_LOT_MS } from '../../limits.js';
import { loadText, saveText } from '../../state/storage.js';

const KEY = 'gavel.wanted_lot';

/** @param {string} id */
export function wantLot(id) {
  saveText(KEY, `${id} ${Date.now()}`);
}

export function wantedLot() {
  const [id, time] = (loadText(KEY) ?? '').split(' ');
  return Date.now() - Number(time) < WANTED_LOT_MS ? id : null;
}

/** Returns false if there is none. */
export function returnToLot(id = wantedLot()) {
  if (id === null) return false;
  saveText(KEY, '');
  location.replace(`#/auctions/${encodeURIComponent(id)}`);
  return true;
}
