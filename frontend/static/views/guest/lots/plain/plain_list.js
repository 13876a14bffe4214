// What the list of lots adds in a house without accounts and sales: the totals, the button that
// starts an auction, and the newest events. Without any lot, the welcome replaces the list.

import { REORDER_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/texts.js';
import { RecentEvents } from './recent_events.js';
import { ShortForm } from './short_form.js';
import { Welcome } from './welcome.js';

export class PlainList {
  #view;
  #model;
  #welcome;
  #recent;
  #start;
  #totals = element('p', { className: 'list-totals label' });
  #isShown = false;
  #drawnAt = -Infinity;

  /**
   * @param {HTMLElement} view the root of the list
   * @param {Model} model
   * @param {(id: string) => void} onCreated
   */
  constructor(view, model, onCreated) {
    this.#view = view;
    this.#model = model;
    const form = new ShortForm(model, (id) => {
      if (!this.#isShown) return; // the user has gone on to another view
      this.draw(true);
      this.#start.focus(); // in place of the welcome's button
      onCreated(id);
    });
    this.#welcome = new Welcome(model.identity, form);
    this.#recent = new RecentEvents(model);
    this.#start = this.#part('.list-start');
    this.#start.addEventListener('click', () => form.ask());
    this.#start.removeAttribute('disabled');
  }

  /** @param {boolean} isShown false while another view is open, and once the house has a sale */
  draw(isShown) {
    const { store } = this.#model;
    const isEmpty = isShown && store.loaded && !store.truncated && store.auctions.size === 0;
    if (isEmpty) this.#welcome.showIn(this.#view);
    else this.#welcome.root.remove();
    this.#part('.floor').hidden = isEmpty;
    if (isShown === this.#isShown) return;
    this.#isShown = isShown;
    if (isShown) {
      this.#part('.toolbar').append(this.#totals);
      this.#part('.list-body').append(this.#recent.root);
      this.#drawnAt = -Infinity;
      this.tick();
    } else {
      this.#totals.remove();
      this.#recent.root.remove();
    }
  }

  /** Totals and events change no more often than the order, so they stay readable in a flood. */
  tick() {
    if (!this.#isShown || performance.now() - this.#drawnAt < REORDER_MS) return;
    const { store } = this.#model;
    const { auctions, open, bids } = store.totals;
    const hasLots = auctions > 0;
    if (hasLots) this.#drawnAt = performance.now();
    setText(this.#totals, hasLots && !store.truncated
      ? texts.plain.totals({ open, ended: auctions - open, bids }) : '');
    this.#recent.draw();
  }

  /** @param {string} selector of a node in index.html */
  #part(selector) {
    return /** @type {HTMLElement} */ (this.#view.querySelector(selector));
  }
}
