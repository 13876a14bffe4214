// The items on the operators' page of a sale.

import { ItemWatch } from '../../connection/items.js';
import { removeItem } from '../../connection/staff_requests.js';
import { formatMoney, formatWhole } from '../../format/locale.js';
import { button } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { hashOf } from '../../parts/router.js';
import { Table } from '../../parts/table.js';
import { texts } from '../../texts/staff_texts.js';
import { isAppeal } from '../items/item_progress.js';
import { askForItem } from './item_dialog.js';

export class ItemTable {
  #sales;
  /** @type {string | null} */
  #saleId = null;
  #items = new ItemWatch(() => this.#draw());
  #table = new Table(texts.orders.items, [
    { name: texts.operators.name, isHeader: true }, { name: texts.orders.price, isNumber: true },
    { name: texts.items.quantity, isNumber: true }, { name: texts.invoice.total, isNumber: true },
    { name: texts.operators.action },
  ]);
  #import = element('a', { className: 'button', textContent: texts.orders.import });
  root = element('section', { className: 'panel item-table' },
    element('h4', { textContent: texts.orders.items }), this.#table.root,
    element('div', { className: 'sale-actions' },
      button(texts.orders.addAppeal, () => this.#change((sale) => askForItem(sale, true))),
      button(texts.orders.addFixed, () => this.#change((sale) => askForItem(sale, false))),
      this.#import));

  /** @param {Model} model */
  constructor({ sales }) {
    this.#sales = sales;
  }

  /** @param {string | null} saleId of a known sale */
  follow(saleId) {
    if (saleId === this.#saleId) return;
    this.#saleId = saleId;
    this.#import.href = hashOf(['operators', 'items'], { sale: saleId });
    this.#items.follow(saleId);
    this.#draw();
  }

  #draw() {
    const sale = this.#sales.find(this.#saleId);
    this.#table.root.hidden = this.#items.all.length === 0;
    this.#table.show(sale ? this.#items.all.map((item) => this.#rowOf(sale, item)) : []);
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   */
  #rowOf(sale, item) {
    const { id, name, price, count, stock, total, goal } = item;
    const money = (/** @type {number} */ amount) => formatMoney(amount, sale.currency);
    /** @type {(words: string, ask: () => Promise<unknown>) => HTMLElement} */
    const action = (words, ask) => {
      const node = button(words, () => this.#change(ask), 'link-button');
      node.name = `${words}-${id}`;
      node.setAttribute('aria-label', `${words}: ${name}`);
      return node;
    };
    const href = hashOf(['operators', 'orders'], { sale: sale.id, item: id });
    return this.#table.row([
      element('a', { className: 'data', href, textContent: name }),
      price === undefined ? texts.orders.appeal : money(price),
      [count, stock ?? []].flat().map(formatWhole).join(' / '),
      [total, goal ?? []].flat().map(money).join(' / '),
      element('span', { className: 'item-actions' },
        action(texts.orders.change, () => askForItem(sale, isAppeal(item), item)),
        count > 0 ? '' : action(texts.operators.remove, () => askAndSend({
          title: texts.operators.removeQuestion({ name }), action: texts.operators.remove,
          danger: true, content: [], send: (_, onRetry) => removeItem(sale.id, id, onRetry),
        }))),
    ]);
  }

  /** @param {(sale: Api.Sale) => Promise<unknown>} ask */
  async #change(ask) {
    const sale = this.#sales.find(this.#saleId);
    if (sale === undefined || await ask(sale) === null) return;
    this.#items.refresh();
    this.#sales.refresh();
  }
}
