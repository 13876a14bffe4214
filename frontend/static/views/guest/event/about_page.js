// The auction house: how to reach it, its opening hours, payment and terms, and its legal notices.

import { Loader } from '../../../connection/loader.js';
import { readHouse } from '../../../connection/reads.js';
import { element, setText } from '../../../parts/element.js';
import { Story } from '../../../parts/paragraphs.js';
import { texts } from '../../../texts/texts.js';

const SECTIONS = {
  contact: texts.room.contact, opening_hours: texts.room.openingHours, payment: texts.room.payment,
  terms: texts.room.terms, legal_notice: texts.room.legalNotice,
  privacy_notice: texts.room.privacyNotice,
};

export class AboutPage {
  title = texts.room.about;
  #model;
  #name = element('h2', { className: 'page-title data' });
  #sections;
  #only = null; // the section that the address names
  // The first response of the page leaves the legal notices out.
  #loader = new Loader(readHouse, { onData: (house) => this.#model.house.update(house) });
  #edit = element('a', {
    className: 'button', href: '#/operators/house', textContent: texts.room.edit,
  });

  constructor(model) {
    this.#model = model;
    this.#sections = Object.entries(SECTIONS).map(([key, textContent]) => {
      const story = new Story();
      story.root.classList.add('house-text');
      const root = element('section', { className: 'panel' },
        element('h3', { textContent }), story.root);
      return { key, story, root };
    });
    this.root = element('div', { className: 'view sheet' }, this.#name,
      ...this.#sections.map(({ root }) => root), element('p', {}, this.#edit));
    model.house.listen(() => this.draw());
  }

  open({ path: [, part] }) {
    this.#only = Object.hasOwn(SECTIONS, part) ? part : null;
    this.#loader.start();
    this.draw();
  }

  draw() {
    const { house, identity } = this.#model;
    setText(this.#name, house.name);
    for (const { key, story, root } of this.#sections) {
      root.hidden = !house.has(key) || (this.#only !== null && key !== this.#only);
      story.draw(house.profile[key]);
    }
    this.#edit.hidden = !identity.isOperator;
  }
}
