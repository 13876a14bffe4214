// Returns the user to the same place of a page: each entry of the browser's history remembers how
// far the page was scrolled, and which link had the focus or was followed. This also works after a
// reload, and for lists that grow while they load.

import { PLACES_KEPT, RETURN_MS } from '../limits.js';
import { loadForTab, saveForTab } from '../state/storage.js';
import { hashAt } from './router.js';

const KEY = 'gavel.places';
const INPUTS = ['wheel', 'touchstart', 'pointerdown', 'keydown'];

export class ScrollMemory {
  #main = document.getElementById('main');
  #places = loadPlaces(); // { top, link } by the id of the history's entry, oldest first
  #entry = null;
  #wanted = null; // the place to which the user returns
  #until = 0;

  // requestDraw leads to a call of restore().
  constructor(requestDraw) {
    history.scrollRestoration = 'manual';
    new ResizeObserver(() => { if (this.#wanted !== null) requestDraw(); }).observe(this.#main);
    for (const type of INPUTS) {
      addEventListener(type, () => { this.#wanted = null; }, { capture: true, passive: true });
    }
    addEventListener('pagehide', () => {
      this.#keep(document.activeElement?.closest('a')?.hash);
      saveForTab(KEY, JSON.stringify([...this.#places]));
    });
    this.#main.addEventListener('click', (event) => this.#goBack(event));
  }

  // Call this after each change of the address, before the page changes. before: the earlier
  // address, if there is one. Returns true if the user has returned to an entry of the history.
  enter(before) {
    if (this.#entry !== null) this.#keep(hashAt());
    this.#entry = history.state?.entry ?? null;
    if (this.#entry === null) {
      this.#entry = `${Date.now()}-${Math.random()}`;
      const from = before ? hashAt(new URL(before)) : null;
      history.replaceState({ entry: this.#entry, from }, '');
    }
    this.#wanted = this.#places.get(this.#entry) ?? null;
    this.#until = performance.now() + RETURN_MS;
    return this.#wanted !== null;
  }

  // Call this before and after each draw. The page may not be long enough yet, and the link not
  // drawn.
  restore() {
    if (this.#wanted === null) return;
    const { top, link } = this.#wanted;
    scrollTo({ top, behavior: 'instant' });
    const isThere = Math.abs(scrollY - top) < 1 && (link === '' || this.#focus(link));
    if (isThere || performance.now() > this.#until) this.#wanted = null;
  }

  #focus(hash) {
    const link = [...this.#main.querySelectorAll('a')]
      .find((node) => node.hash === hash && node.offsetParent !== null);
    link?.focus({ preventScroll: true });
    return link !== undefined;
  }

  #keep(link = '') {
    const place = this.#wanted ?? { top: scrollY, link };
    this.#places.delete(this.#entry);
    this.#places.set(this.#entry, place);
    if (this.#places.size > PLACES_KEPT) this.#places.delete(this.#places.keys().next().value);
  }

  // A link back to the list that the user came from keeps its search and its place.
  #goBack(event) {
    const link = event.target.closest('a.back');
    const from = history.state?.from?.split('?')[0];
    if (link === null || link.hash !== from || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    history.back();
  }
}

// In the storage of the tab, since each tab has a history of its own.
function loadPlaces() {
  try {
    return new Map(JSON.parse(loadForTab(KEY)) ?? []);
  } catch {
    return new Map();
  }
}
