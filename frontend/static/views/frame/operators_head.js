// The heading of a page for operators, with links to the others, grouped by the steps of a sale.

import { element, newId } from '../../parts/element.js';
import { helpLink } from '../../parts/manual_link.js';
import { hashOf } from '../../parts/router.js';
import { mayOpen } from '../../state/pages.js';
import { texts } from '../../texts/staff_texts.js';

const STEPS = [
  [texts.operators.toPrepare, {
    sales: texts.staff.title, labels: texts.room.labels, house: texts.room.house,
    setup: texts.setup.title,
  }],
  [texts.operators.toInvite, {
    people: texts.operators.people, cards: texts.operators.slips, poster: texts.operators.poster,
  }],
  [texts.operators.toSell,
    { desk: texts.desk.title, live: texts.clerk.title, orders: texts.orders.tab }],
  [texts.operators.toSettle, { checkout: texts.checkout.title, report: texts.checkout.report }],
  [texts.operators.toWatch,
    { mails: texts.mails.title, status: texts.operators.status, audit: texts.operators.audit }],
];

export class OperatorsHead {
  #identity;
  #links = [];
  #nav;

  // page: the name of a page in STEPS.
  constructor(page, title, identity) {
    this.#identity = identity;
    const linkTo = ([name, textContent]) => {
      const path = name === 'sales' ? ['operators'] : ['operators', name];
      const link = element('a', { href: hashOf(path), textContent });
      if (name === page || (name === 'report' && page === 'checkout')) {
        link.setAttribute('aria-current', 'page');
      }
      this.#links.push({ name, link });
      return link;
    };
    this.#nav = element('nav', { className: 'tabs tab-groups' }, ...STEPS.map(([words, pages]) => {
      const label = element('span', { className: 'label', id: newId('step'), textContent: words });
      const group = element('div', {}, label,
        element('div', {}, ...Object.entries(pages).map(linkTo)));
      group.setAttribute('role', 'group');
      group.setAttribute('aria-labelledby', label.id);
      return group;
    }));
    this.#nav.setAttribute('aria-label', texts.operators.title);
    this.root = element('div', { className: 'operators-head' },
      element('div', { className: 'title-row' },
        element('h2', { className: 'page-title', textContent: title }), helpLink(page)),
      this.#nav);
  }

  draw() {
    // The desk finds the report in the checkout.
    const isElsewhere = (name) => name === 'report' && mayOpen('checkout', this.#identity);
    for (const { name, link } of this.#links) {
      link.hidden = !mayOpen(name, this.#identity) || isElsewhere(name);
    }
    for (const group of this.#nav.children) group.hidden = !group.querySelector('a:not([hidden])');
    this.#nav.hidden = this.#links.filter(({ link }) => !link.hidden).length < 2;
  }
}
