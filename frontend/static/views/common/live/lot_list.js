// A few live lots below a heading.

import { element } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { askWords, priceWords } from '../../../parts/live_words.js';

export class LotList {
  #list = element('ol', { className: 'live-list' });
  #rows = new KeyedList(this.#list);
  #controlOf;

  /**
   * @param {string} title
   * @param {(lot: LiveLot) => HTMLElement} controlOf returns a link or a button
   */
  constructor(title, controlOf) {
    this.#controlOf = controlOf;
    this.#list.setAttribute('aria-label', title);
    this.root = element('section', { className: 'panel', hidden: true },
      element('h3', { textContent: title }), this.#list);
  }

  /**
   * @param {LiveLot[]} lots
   * @param {(lot: LiveLot) => string} noteOf
   */
  draw(lots, noteOf = () => '') {
    this.root.hidden = lots.length === 0;
    const amounts = lots.map((lot) => (lot.live.stage === 'UPCOMING' ? askWords : priceWords)(lot));
    this.#rows.show(lots.map((lot, i) => keyed(lot.id, element('li', {},
      element('div', {}, this.#controlOf(lot), element('p', { className: 'label' }, noteOf(lot))),
      element('span', { className: 'amount' }, amounts[i])))));
  }
}
