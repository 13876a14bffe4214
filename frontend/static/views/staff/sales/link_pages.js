// The pages Print and Screens, which lead to other pages. Screens also steers the projectors.

import { element } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { hashOf } from '../../../parts/router.js';
import { listHashOf, saleHashOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { isOffered, STAFF_PAGES } from '../frame/staff_pages.js';
import { ScreenChoice } from './screen_choice.js';

/** @typedef {{name: string, hint: string, href: string, isShown: boolean}} Link */

class LinkPage {
  #sale;
  #linksOf;
  #list = element('ul', { className: 'link-list' });
  #rows = new KeyedList(this.#list);

  root = element('div', { className: 'view sheet' }, this.#list);

  /**
   * @param {Model} model
   * @param {(sale: Api.Sale | null) => Link[]} linksOf
   */
  constructor(model, linksOf) {
    this.#sale = new PageSale(model);
    this.#linksOf = linksOf;
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
  }

  get sale() { return this.#sale.sale; }

  draw() {
    const links = this.#linksOf(this.#sale.sale).filter(({ isShown }) => isShown);
    this.#rows.show(links.map(({ name, hint, href }) => keyed(name, element('li', {},
      element('a', { href, textContent: name }), element('p', { textContent: hint })))));
  }
}

export class PrintPage extends LinkPage {
  /** @param {Model} model */
  constructor(model) {
    super(model, (sale) => [
      linkTo('cards', texts.frame.slipsHint, sale, model),
      linkTo('paddles', texts.frame.paddlesHint, sale, model),
      linkTo('guest_sheet', texts.door.sheetHint, sale, model),
      linkTo('labels', texts.frame.labelsHint, sale, model),
      linkTo('poster', texts.frame.posterHint, sale, model),
    ]);
  }
}

export class ScreensPage extends LinkPage {
  #identity;
  #choice = new ScreenChoice();

  /** @param {Model} model */
  constructor(model) {
    super(model, (sale) => {
      const id = sale?.id ?? null;
      return [{
        name: texts.room.screen, hint: texts.frame.projectorHint,
        href: hashOf(['screen'], { sale: id }), isShown: true,
      }, linkTo('auctioneer', texts.frame.auctioneerHint, sale, model), {
        name: texts.staff.forGuests, hint: texts.frame.guestsHint, href: listHashOf(id),
        isShown: true,
      }, {
        name: texts.clerk.phone, hint: texts.frame.phoneHint,
        href: hashOf(['sales', id ?? '', 'live']), isShown: Boolean(sale?.live_lots),
      }, {
        name: texts.frame.givePage, hint: texts.frame.giveHint,
        href: hashOf(['sales', id ?? '', 'give']), isShown: Boolean(sale?.item_count),
      }, {
        name: texts.announcing.open, hint: texts.frame.eventHint,
        href: sale === null ? '' : saleHashOf(sale, 'event'), isShown: sale !== null,
      }];
    });
    this.#identity = model.identity;
    this.root.append(this.#choice.root);
  }

  draw() {
    super.draw();
    this.#choice.follow(this.#identity.isAtDesk ? this.sale : null);
  }
}

/**
 * @param {string} key of STAFF_PAGES
 * @param {string} hint
 * @param {Api.Sale | null} sale
 * @param {Model} model
 * @returns {Link}
 */
function linkTo(key, hint, sale, model) {
  return {
    name: STAFF_PAGES[key].name, hint, href: saleHash(sale?.id ?? null, key),
    isShown: isOffered(key, sale, model),
  };
}
