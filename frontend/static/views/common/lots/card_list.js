// The cards of a few lots, all of them on the page. The long list has a virtual grid instead.

import { element } from '../../../parts/element.js';
import { AuctionCard } from './auction_card.js';

export class CardList {
  #model;
  #grid = element('div', { className: 'auction-grid' });
  /** @type {Map<string, AuctionCard>} */
  #cards = new Map();
  root = element('div', { className: 'lots' }, this.#grid);

  /**
   * @param {Model} model
   * @param {'tiles' | 'rows'} layout
   */
  constructor(model, layout) {
    this.#model = model;
    this.#grid.dataset.layout = layout;
  }

  /**
   * @param {Lot[]} lots
   * @param {Changes} [changes] without them, all cards are drawn again
   * @param {(card: HTMLElement, lot: Lot) => void} [decorate] is called after drawing a card
   */
  draw(lots, changes = { all: true }, decorate = () => {}) {
    const before = this.#cards;
    this.#cards = new Map(lots.map((lot) => {
      const card = before.get(lot.id) ?? new AuctionCard(lot.id, this.#model);
      if (!before.has(lot.id) || changes.all || changes.people || changes.ids?.has(lot.id)) {
        card.draw(lot);
        decorate(card.root, lot);
      }
      return [lot.id, card];
    }));
    if ([...before.keys()].join() === [...this.#cards.keys()].join()) return;
    const focused = document.activeElement;
    this.#grid.replaceChildren(...[...this.#cards.values()].map(({ root }) => root));
    if (focused instanceof HTMLElement && this.#grid.contains(focused)) {
      focused.focus({ preventScroll: true });
    }
  }

  tick() {
    for (const card of this.#cards.values()) card.tick();
  }
}
