// The page that a guest left in order to sign in: a lot, or a page of a sale. It is stored, since
// returning from a provider's page and scanning a sign-in slip both reload the dashboard.

import { WANTED_LOT_MS } from '../../../limits.js';
import { addressIn, hashOf } from '../../../parts/router.js';
import { loadText, saveText } from '../../../state/storage.js';

const KEY = 'gavel.wanted_page';
const DOOR_KEY = 'gavel.wanted_door';
const LINK_KEY = 'gavel.awaited_link';

/** @param {string[]} path */
export function wantPage(path) {
  saveText(KEY, `${hashOf(path)} ${Date.now()}`);
}

/** @returns {string[] | null} its path */
export function wantedPage() {
  const hash = storedHash(KEY);
  return hash === null ? null : addressIn(hash).path;
}

/** @param {string} key */
function storedHash(key) {
  const [hash, time] = (loadText(key) ?? '').split(' ');
  return Date.now() - Number(time) < WANTED_LOT_MS ? hash : null;
}

/**
 * Stores the address in a ticket's QR code. It has its own key, since only the desk returns to it.
 * @param {string[]} path
 * @param {string | null} party
 */
export function wantDoor(path, party) {
  saveText(DOOR_KEY, `${hashOf(path, { party })} ${Date.now()}`);
}

/** Goes back to the stored address of the door. Returns false if there is none. */
export function returnToDoor() {
  const hash = storedHash(DOOR_KEY);
  if (hash === null) return false;
  saveText(DOOR_KEY, '');
  location.replace(hash);
  return true;
}

/** Notes that a user who is signed in has asked for a mailed link under "My account". */
export function awaitLink() {
  saveText(LINK_KEY, `#/account ${Date.now()}`);
}

export function isLinkAwaited() {
  return storedHash(LINK_KEY) !== null;
}

/** Forgets the stored page and the awaited link, so that neither redirects the user later. */
export function forgetWishes() {
  saveText(KEY, '');
  saveText(LINK_KEY, '');
}

/**
 * What a mailed link must contain to lead to the stored page on another device, too.
 * @returns {{lot?: string, page?: string}} lot: the id of a lot or of a sale
 */
export function wantedLink() {
  const path = wantedPage();
  if (path === null) return {};
  if (path[0] === 'sales') return { lot: path[1], page: hashOf(path) };
  return path[0] === 'auctions' ? { lot: path[1] } : { page: hashOf(path) };
}

/**
 * The page to which a mailed link leads. The id is unambiguous, since lots and sales never share
 * one.
 * @param {string} id from a mailed link
 * @param {Model['sales']} sales
 */
export function pageOfLink(id, sales) {
  const wanted = wantedPage();
  if (wanted?.[1] === id) return wanted;
  const sale = sales.find(id);
  if (sale === undefined) return ['auctions', id];
  return ['sales', id, sale.item_count ? 'give' : 'card'];
}

/** Goes back to the stored page. Returns false if there is none. */
export function returnToPage() {
  const path = wantedPage();
  if (path === null) return false;
  saveText(KEY, '');
  location.replace(hashOf(path));
  return true;
}
