// Shows a lot as the list will show it, while the seller writes.

import { element } from '../../../../parts/element.js';
import { readAuction } from '../../../../state/auction.js';
import { texts } from '../../../../texts/staff_texts.js';
import { CardList } from '../../../common/lots/card_list.js';

export class LotPreview {
  #cards;
  #id;

  constructor(model) {
    // The server makes the id from the time, too.
    this.#id = String(Math.round(model.clock.now() * 1_000));
    this.#cards = new CardList(model, 'tiles');
    this.#cards.root.inert = true;
    this.root = element('section', { className: 'lot-preview' },
      element('h3', { className: 'label', textContent: texts.selling.preview }), this.#cards.root);
    this.root.setAttribute('aria-hidden', 'true'); // the form has all of it
  }

  // lot: fields of an auction of the server.
  draw(lot) {
    this.#cards.draw([readAuction({
      id: this.#id, status: 'OPEN', state: 'OPEN', bid_count: 0, current_bid: lot.starting_bid,
      ...lot,
    })]);
    // For browsers without `inert`.
    for (const control of this.root.querySelectorAll('a, button')) control.tabIndex = -1;
  }
}
