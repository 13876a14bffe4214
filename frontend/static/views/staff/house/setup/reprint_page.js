// New sign-in slips for all guests, after the dashboard's address has changed.

import { readPeopleOf } from '../../../../connection/guests.js';
import { element } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { PageSale } from '../../frame/page_sale.js';
import { cardsOf } from '../../print/cards_page.js';
import { printForm, PrintPanel } from '../../print/print_panel.js';
import { SlipLinks } from '../../print/slip_links.js';

export class ReprintPage {
  #model;
  #form = printForm([], texts.setup.makeSlips, () => this.#make());
  #result = new PrintPanel();
  #links;
  #sale;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#links = new SlipLinks(model, false);
    this.#sale = new PageSale(model);
    const others = [
      ['poster', texts.operators.poster], ['labels', texts.room.labels],
      ['recovery', texts.account.printRecovery],
    ].map(([page, textContent]) => (
      element('li', {}, element('a', { href: `#/operators/${page}`, textContent }))));
    this.root = element('div', { className: 'view sheet print-view' },
      element('p', { className: 'lead', textContent: texts.setup.reprintHint }), this.#form.root,
      this.#result.root, element('section', { className: 'panel' },
        element('h3', { textContent: texts.setup.alsoOutdated }),
        element('ul', { className: 'setup-list' }, ...others)));
  }

  /** @param {import('../../frame/page_sale.js').Address} address */
  open(address) { this.#sale.open(address); }

  #make() {
    this.#form.status.follow(async () => {
      const guests = (await readPeopleOf(this.#sale.id))
        .filter(({ role, state }) => role === 'bidder' && state === 'active');
      return this.#links.make(this.#sale.sale, guests, this.#form.status);
    }, (slips) => {
      if (slips.length === 0) return texts.setup.noGuests;
      this.#result.show(cardsOf(slips, this.#model, this.#sale.sale), slips[0].link);
      return texts.operators.cardsReady({ count: slips.length });
    });
  }
}
