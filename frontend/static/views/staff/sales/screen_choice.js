// The desk chooses what the projectors of a sale show. The choice is stored in the sale, so every
// desk sees the same one.

import { ItemWatch } from '../../../connection/items.js';
import { SaleWatch } from '../../../connection/sale_watch.js';
import { chooseScreen } from '../../../connection/staff_requests.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { ITEMS_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { texts } from '../../../texts/staff_texts.js';

/** @typedef {[words: string, screen: Api.Screen]} Choice */

export class ScreenChoice {
  #whole = new SaleWatch(() => this.#draw(), ITEMS_POLL_MS);
  #items = new ItemWatch(() => this.#draw());
  #rows = element('div', { className: 'screen-choices' });
  #list = new KeyedList(this.#rows);
  root = element('section', { className: 'panel screen-choice', hidden: true },
    element('h3', { textContent: texts.projector.title }),
    element('p', { className: 'note', textContent: texts.projector.hint }), this.#rows,
    statusLine());
  #status = new FormStatus(this.root);

  /** @param {Api.Sale | null} sale null stops the requests */
  follow(sale) {
    this.#whole.follow(sale?.id ?? null);
    this.#items.follow(sale?.item_count ? sale.id : null);
    this.root.hidden = sale === null;
    this.#draw();
  }

  #draw() {
    const { sale } = this.#whole;
    const rows = sale === null ? [] : choicesOf(sale, this.#items.all);
    this.#list.show(rows.map((row, i) => keyed(i, element('div', {},
      ...row.map(([words, screen]) => {
        const node = button(words, () => this.#choose(screen), 'button data');
        node.name = keyOf(screen);
        node.setAttribute('aria-pressed', String(node.name === keyOf(sale?.screen)));
        return node;
      })))));
  }

  /** @param {Api.Screen} screen */
  #choose(screen) {
    const id = this.#whole.sale?.id;
    if (id === undefined) return;
    this.#status.follow((onRetry) => chooseScreen(id, screen, onRetry), () => {
      this.#whole.refresh();
      return '';
    });
  }
}

/** @param {Api.Screen | undefined} screen */
function keyOf(screen) {
  return [screen?.show, screen?.item, screen?.level].join('-');
}

/**
 * One row for the whole sale, and one for each item with its levels, the highest first.
 * @param {Api.Sale} sale
 * @param {Api.Item[]} items
 * @returns {Choice[][]}
 */
function choicesOf({ sponsors = [], currency }, items) {
  /** @type {Choice[]} */
  const general = [
    [texts.projector.auto, { show: 'auto' }], [texts.projector.welcome, { show: 'welcome' }],
    [texts.shell.lots, { show: 'lots' }], [texts.announcing.sponsors, { show: 'sponsors' }],
    [texts.projector.thanks, { show: 'thanks' }],
  ];
  return [
    general.filter(([, { show }]) => show !== 'sponsors' || sponsors.length > 0),
    ...items.map(({ id: item, name, levels = [] }) => /** @type {Choice[]} */ ([
      [name, { show: 'item', item }],
      ...[...levels].sort((a, b) => b - a).map((level) => (
        [formatMoneyBriefly(level, currency), { show: 'item', item, level }])),
    ])),
  ];
}
