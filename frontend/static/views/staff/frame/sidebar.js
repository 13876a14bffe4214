// The choice of the sale and the links to the staff's pages. They are part of the masthead, which
// frame.css turns into a sidebar, or into a bar with a menu.

import { formatWhole } from '../../../format/locale.js';
import { button } from '../../../parts/button.js';
import { element, newId, setText } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { helpLink } from '../../../parts/manual_link.js';
import { hashOf } from '../../../parts/router.js';
import { listHashOf, saleNameOf } from '../../../parts/sale_words.js';
import { texts } from '../../../texts/staff_texts.js';
import { countOfWork } from './open_work.js';
import { saleHash } from './page_sale.js';
import { GROUPS, isOffered, nameOfPage, STAFF_PAGES } from './staff_pages.js';

/** @typedef {{key: string, name: string, href: string, group: string, isCurrent: boolean}} Entry */

// If a role may open at most this many pages of the house, they are listed with the sale's pages
// instead of on a level of their own.
const FEW_PAGES = 2;

export class Sidebar {
  #model;
  #saleName = element('p', { className: 'frame-sale data label' });
  #toggle = button(texts.frame.menu, () => this.#setOpen(!this.#isOpen), 'button frame-toggle');
  #choice = element('select', { name: 'sale', className: 'data', ariaLabel: texts.staff.sale });
  #pages = element('nav', { className: 'frame-pages', ariaLabel: texts.operators.title });
  #end = element('div', { className: 'frame-end' });
  #menu = element('div', { className: 'frame-menu', id: newId('menu') },
    element('div', { className: 'field' }, this.#choice), this.#pages, this.#end);
  #pageList = new KeyedList(this.#pages);
  #endList = new KeyedList(this.#end);
  #drawnChoice = '';

  nodes = [this.#saleName, this.#toggle, this.#menu];

  /**
   * @param {Model} model
   * @param {(saleId: string | null) => void} onChoice
   */
  constructor(model, onChoice) {
    this.#model = model;
    this.#toggle.setAttribute('aria-controls', this.#menu.id);
    this.#choice.addEventListener('change', () => onChoice(this.#choice.value || null));
    // Close the menu here, since a link to the page that is already open causes no navigation.
    this.#menu.addEventListener('click', ({ target }) => {
      if (target instanceof Element && target.closest('a') !== null) this.closeMenu();
    });
    for (const node of [this.#toggle, this.#menu]) {
      node.addEventListener('keydown', (event) => {
        if (!(event instanceof KeyboardEvent) || event.key !== 'Escape' || !this.#isOpen) return;
        event.stopPropagation(); // the console has its own use for this key
        this.closeMenu();
        this.#toggle.focus();
      });
    }
  }

  closeMenu() {
    this.#setOpen(false);
  }

  /**
   * @param {{page: import('./staff_pages.js').StaffPage, key: string, sale: Api.Sale | null}} place
   */
  draw({ page, key, sale }) {
    const { sales, identity, openWork } = this.#model;
    const ofHouse = Object.keys(STAFF_PAGES).filter((one) => (
      STAFF_PAGES[one].group === 'house' && !STAFF_PAGES[one].under
      && STAFF_PAGES[one].may(identity)));
    const hasLevels = sales.all.length > 0 && ofHouse.length > FEW_PAGES;
    const isUp = page.group === 'house';
    const entries = this.#entriesOf(key, sale).filter(({ group }) => (
      !hasLevels || group === 'overview' || (group === 'house') === isUp));
    setText(this.#saleName, sale === null || (isUp && !page.readsSale) ? '' : saleNameOf(sale));
    this.#drawChoice(sale, key === 'settlement' ? texts.staff.allSales : texts.staff.withoutSale);
    const count = sale === null ? 0 : countOfWork(openWork?.entries ?? [], sale);
    this.#drawPages(entries, count);
    const up = hashOf(['operators', ofHouse[0]]);
    this.#endList.show([
      ...hasLevels && !isUp ? [element('a', { href: up }, GROUPS.house)] : [],
      element('a', { href: listHashOf(sale?.id ?? null) }, texts.staff.forGuests),
      helpLink(page.help),
    ].map((link) => keyed(link.textContent ?? '', link)));
    this.#toggle.toggleAttribute('data-has-work', count > 0);
  }

  get #isOpen() { return this.#toggle.getAttribute('aria-expanded') === 'true'; }

  /** @param {boolean} isOpen */
  #setOpen(isOpen) {
    this.#toggle.setAttribute('aria-expanded', String(isOpen));
  }

  /**
   * @param {string} open the key of the open page
   * @param {Api.Sale | null} sale
   * @returns {Entry[]}
   */
  #entriesOf(open, sale) {
    /** @type {(key: string) => boolean} */
    const isListed = (key) => {
      const { under } = STAFF_PAGES[key];
      if (under === undefined) return key === open || isOffered(key, sale, this.#model);
      // For example, the lots without a sale have the page Sell, but not the page Lots.
      const standsIn = sale === null && STAFF_PAGES[under]?.withoutSale === key;
      return standsIn && isOffered(key, sale, this.#model);
    };
    const keys = Object.keys(STAFF_PAGES).filter(isListed);
    const current = keys.includes(open) ? open : STAFF_PAGES[open]?.under;
    return keys.map((key) => {
      const { group } = STAFF_PAGES[key];
      const name = nameOfPage(STAFF_PAGES[key], sale, this.#model);
      const href = group === 'house' ? hashOf(['operators', key]) : saleHash(sale?.id ?? null, key);
      return { key, name, group, href, isCurrent: key === current };
    });
  }

  /**
   * @param {Api.Sale | null} sale
   * @param {string} none the words for no sale
   */
  #drawChoice(sale, none) {
    const { all } = this.#model.sales;
    const options = [...all.map((one) => [saleNameOf(one), one.id]).reverse(), [none, '']];
    this.#choice.hidden = all.length === 0;
    // An unchanged list is left alone, since the user may have it open.
    const drawn = JSON.stringify([options, sale?.id, location.hash]);
    if (drawn === this.#drawnChoice) return;
    this.#drawnChoice = drawn;
    this.#choice.replaceChildren(...options.map(([words, id]) => new Option(words, id)));
    this.#choice.value = sale?.id ?? '';
  }

  /**
   * @param {Entry[]} entries
   * @param {number} count of the open work
   */
  #drawPages(entries, count) {
    // The count goes into the link's title, so that it is not part of the link's accessible name.
    const badge = element('span', { className: 'chip frame-badge', ariaHidden: 'true' },
      formatWhole(count));
    const linkOf = (/** @type {Entry} */ { key, name, href, isCurrent }) => {
      const title = key === 'overview' && count > 0 ? texts.work.count({ count }) : '';
      return keyed(key, element('a', { href, title, ariaCurrent: isCurrent ? 'page' : null },
        name, title && badge));
    };
    this.#pageList.show(Object.entries(GROUPS).flatMap(([group, words]) => {
      /** @type {HTMLElement[]} */
      const links = entries.filter((entry) => entry.group === group).map(linkOf);
      if (links.length === 0 || words === '') return links;
      return keyed(group, element('div', { role: 'group', ariaLabel: words },
        element('span', { className: 'frame-group label', ariaHidden: 'true' }, words), ...links));
    }));
  }
}
