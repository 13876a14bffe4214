// The parts of a sale's public page that the form for editing it also shows as a preview.

import { formatMoneyBriefly } from '../../format/locale.js';
import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { isLink, outsideLink, Story } from '../../parts/paragraphs.js';
import { Picture, pictureOf } from '../../parts/picture.js';
import { offersTickets, saleHashOf, saleNameOf, whenAndWhere } from '../../parts/sale_words.js';
import { isForCharity } from '../../state/sales.js';
import { texts } from '../../texts/texts.js';

/** The cover, the progress, the buttons for tickets and gifts, and the story. */
export class EventIntro {
  #house;
  #cover = new Picture();
  #name;
  #facts = element('p', { className: 'data' });
  #sum = element('strong');
  #ofGoal = element('span');
  #bar = element('div', { className: 'item-bar' });
  #progress = element('div', { className: 'event-progress' },
    element('p', {}, this.#sum, ' ', this.#ofGoal), this.#bar);
  #tickets = element('a', { textContent: texts.event.buyTickets });
  #give = element('a', { textContent: texts.items.give });
  #actions = element('div', { className: 'event-actions' }, this.#tickets, this.#give);
  #offerNote = element('p');
  #story = new Story();
  #more = button(texts.event.more, () => this.#unfold(), 'text-button');
  #words = element('div', { className: 'event-story' }, this.#story.root, this.#more);

  /**
   * @param {Model['house']} house
   * @param {'h2' | 'h3'} heading
   * @param {HTMLElement[]} ownLinks are shown above the buttons
   */
  constructor(house, heading, ...ownLinks) {
    this.#house = house;
    this.#name = element(heading, { className: 'data' });
    this.root = element('div', { className: 'event-intro' },
      element('header', { className: 'event-hero' }, this.#cover.root,
        element('div', {}, this.#name, this.#facts)),
      element('div', { className: 'event-side' },
        this.#progress, ...ownLinks, this.#offerNote, this.#actions), this.#words);
  }

  /** @param {Api.Sale} sale without a description while that is being read */
  draw(sale) {
    this.#cover.draw(sale.cover);
    setText(this.#name, saleNameOf(sale));
    setText(this.#facts, whenAndWhere(sale, this.#house));
    this.#drawProgress(sale);
    const isOver = sale.state === 'CLOSED';
    this.#tickets.hidden = !offersTickets(sale);
    this.#give.hidden = isOver ? !sale.takes_gifts_after_close : !sale.appeal_count;
    this.#actions.hidden = this.#tickets.hidden && this.#give.hidden;
    this.#tickets.className = 'button button-primary';
    this.#give.className = this.#tickets.hidden ? 'button button-primary' : 'button';
    this.#tickets.href = saleHashOf(sale, 'tickets');
    this.#give.href = saleHashOf(sale, 'give');
    setText(this.#offerNote, offerWords(sale));
    this.#offerNote.hidden = this.#offerNote.textContent === '';
    this.#words.hidden = !sale.has_description;
    this.#story.draw(sale.description ?? '');
    this.#more.hidden = this.#story.root.childElementCount < 2;
  }

  /** @param {Api.Sale} sale */
  #drawProgress(sale) {
    const { goal, currency, raised } = sale;
    this.#progress.hidden = !goal || !raised;
    if (!goal || !raised) return;
    const { total } = raised;
    const amount = formatMoneyBriefly(goal, currency);
    setText(this.#sum, formatMoneyBriefly(total, currency));
    setText(this.#ofGoal, isForCharity(sale, this.#house)
      ? texts.event.raisedOf({ amount }) : texts.event.soldOf({ amount }));
    this.#bar.style.setProperty('--part', String(Math.min(1, total / goal)));
    this.#bar.classList.toggle('is-reached', total >= goal);
  }

  // Shows the whole story. Until this is called, a phone shows only its first paragraph.
  #unfold() {
    this.#words.classList.add('is-unfolded');
    const next = this.#story.root.querySelector('p + p');
    next?.setAttribute('tabindex', '-1');
    if (next instanceof HTMLElement) next.focus({ preventScroll: true });
  }
}

/** @param {Api.Sale} sale */
function offerWords(sale) {
  if (sale.state === 'CLOSED') return sale.takes_gifts_after_close ? texts.items.stillOpen : '';
  return sale.ticket_count && !offersTickets(sale) ? texts.tickets.notOnSale : '';
}

export class SponsorList {
  #list = element('ol', { className: 'sponsors' });
  #drawn = '';
  root = element('section', { hidden: true },
    element('h3', { textContent: texts.event.sponsors }), this.#list);

  /** @param {Api.Sponsor[]} sponsors */
  draw(sponsors) {
    const drawn = JSON.stringify(sponsors);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    this.root.hidden = sponsors.length === 0;
    this.#list.replaceChildren(...sponsors.map(({ name, logo, url }) => {
      const content = [pictureOf(logo), element('span', { className: 'data', textContent: name })];
      return element('li', {},
        url && isLink(url) ? outsideLink(url, ...content) : element('div', {}, ...content));
    }));
  }
}
