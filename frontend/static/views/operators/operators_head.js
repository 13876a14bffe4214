// The heading of a page for operators, with links to the others.

import { element } from '../../parts/element.js';
import { hashOf } from '../../parts/router.js';
import { texts } from '../../texts/staff_texts.js';
import { mayOpen } from '../views.js';

const PAGES = {
  sales: texts.staff.title, desk: texts.desk.title, checkout: texts.checkout.title,
  report: texts.checkout.report, settlement: texts.settlement.title,
  people: texts.operators.people, cards: texts.operators.cards, poster: texts.operators.poster,
  labels: texts.room.labels,
  house: texts.room.house, mails: texts.mails.title, status: texts.operators.status,
  audit: texts.operators.audit,
};

export class OperatorsHead {
  #identity;
  #links;
  #nav;

  // page: a key of PAGES.
  constructor(page, title, identity) {
    this.#identity = identity;
    this.#links = Object.entries(PAGES).map(([name, textContent]) => {
      const path = name === 'sales' ? ['operators'] : ['operators', name];
      const link = element('a', { href: hashOf(path), textContent });
      if (name === page || (name === 'report' && page === 'checkout')) {
        link.setAttribute('aria-current', 'page');
      }
      return { name, link };
    });
    this.#nav = element('nav', { className: 'tabs' }, ...this.#links.map(({ link }) => link));
    this.#nav.setAttribute('aria-label', texts.operators.title);
    this.root = element('div', { className: 'operators-head' },
      element('h2', { className: 'page-title', textContent: title }), this.#nav);
  }

  draw() {
    // The desk finds the report in the checkout.
    const isElsewhere = (name) => name === 'report' && mayOpen('checkout', this.#identity);
    for (const { name, link } of this.#links) {
      link.hidden = !mayOpen(name, this.#identity) || isElsewhere(name);
    }
    this.#nav.hidden = this.#links.filter(({ link }) => !link.hidden).length < 2;
  }
}
