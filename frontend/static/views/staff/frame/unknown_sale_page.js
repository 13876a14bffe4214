// Takes the place of a page while the sales are loaded, and if its sale does not exist.

import { element, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';

export class UnknownSalePage {
  #sales;
  #note = element('p', { className: 'empty', role: 'status' });
  root = element('div', { className: 'view sheet' }, this.#note);

  /** @param {Model} model */
  constructor({ sales }) {
    this.#sales = sales;
  }

  draw() {
    setText(this.#note, this.#sales.loaded ? texts.frame.noSuchSale : texts.shell.loading);
  }
}
