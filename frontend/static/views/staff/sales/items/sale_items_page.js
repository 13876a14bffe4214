// The page on which operators enter a sale's tickets, appeals, and other items at a fixed price.

import { ItemWatch } from '../../../../connection/items.js';
import { removeItem } from '../../../../connection/staff_requests.js';
import { formatMoney, formatWhole } from '../../../../format/locale.js';
import { button } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { Table } from '../../../../parts/table.js';
import { texts } from '../../../../texts/staff_texts.js';
import { saleHash } from '../../frame/page_sale.js';
import { TicketPanel } from '../tickets/ticket_panel.js';
import { askForItem } from './item_dialog.js';
import { KIND_WORDS, kindOf } from './item_fields.js';

export class SaleItemsPage {
  #sales;
  #tickets;
  /** @type {string | null} */
  #saleId = null;
  #items = new ItemWatch(() => {
    this.#sales.refresh(); // for the seats that are taken
    this.#draw();
  });
  #table = new Table(texts.orders.itemsPage, [
    { name: texts.operators.name, isHeader: true }, { name: texts.ticketing.kind },
    { name: texts.orders.price, isNumber: true },
    { name: texts.items.quantity, isNumber: true }, { name: texts.invoice.total, isNumber: true },
    { name: texts.operators.action },
  ], 'item-table');
  #import = element('a', { className: 'button', textContent: texts.orders.import });
  #empty = element('p', { className: 'empty', textContent: texts.orders.itemsHint });

  root = element('div', { className: 'view sheet' }, this.#empty, this.#table.root);
  actions = element('div', { className: 'page-actions' }, this.#import,
    button(texts.orders.addFixed, () => this.#change((sale) => askForItem(sale, 'fixed'))),
    button(texts.orders.addAppeal, () => this.#change((sale) => askForItem(sale, 'appeal'))),
    button(texts.ticketing.add, () => this.#change((sale) => askForItem(sale, 'ticket')),
      'button button-primary'));

  /** @param {Model} model */
  constructor({ sales, identity }) {
    this.#sales = sales;
    this.#tickets = new TicketPanel(identity, (ask) => this.#change(ask));
    this.root.append(this.#tickets.root);
  }

  /** @param {import('../../frame/page_sale.js').Address} address */
  open({ saleId }) {
    this.#saleId = saleId;
    this.#import.href = saleHash(saleId, 'item_import');
    this.#items.follow(saleId);
    this.#draw();
  }

  draw() {
    this.#tickets.draw(this.#sales.find(this.#saleId), this.#items.all);
  }

  #draw() {
    const sale = this.#sales.find(this.#saleId);
    this.#table.root.hidden = this.#items.all.length === 0;
    this.#empty.hidden = !this.#table.root.hidden || this.#items.data === null;
    this.#table.show(sale ? this.#items.all.map((item) => this.#rowOf(sale, item)) : []);
    this.draw();
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   */
  #rowOf(sale, item) {
    const { id, name, price, count, stock, total = 0, goal, seats = 1 } = item;
    const money = (/** @type {number} */ amount) => formatMoney(amount, sale.currency);
    /** @type {(words: string, ask: () => Promise<unknown>) => HTMLElement} */
    const action = (words, ask) => button(words, () => this.#change(ask), 'link-button',
      { name: `${words}-${id}`, ariaLabel: `${words}: ${name}` });
    const href = saleHash(sale.id, 'orders', { item: id });
    return this.#table.row(id, [
      element('a', { className: 'data', href, textContent: name }),
      seats > 1 ? texts.ticketing.ticketFor({ count: seats }) : KIND_WORDS[kindOf(item)],
      price === undefined ? '' : money(price),
      [count, stock ?? []].flat().map(formatWhole).join(' / '),
      [total, goal ?? []].flat().map(money).join(' / '),
      element('span', { className: 'item-actions' },
        action(texts.orders.change, () => askForItem(sale, kindOf(item), item)),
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
