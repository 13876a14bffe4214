// The appeals and fixed prices of a sale, for guests.

import { ItemWatch } from '../../../connection/items.js';
import { formatMoneyBriefly, formatWhole } from '../../../format/locale.js';
import { ITEMS_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { CardLink } from '../../../parts/card_words.js';
import { element, setText } from '../../../parts/element.js';
import { showStatus, statusLine } from '../../../parts/form_status.js';
import { Story } from '../../../parts/paragraphs.js';
import { Picture } from '../../../parts/picture.js';
import { hashOf } from '../../../parts/router.js';
import { itemsTabOf, saleNameOf } from '../../../parts/sale_words.js';
import { isAnnounced } from '../../../state/sales.js';
import { texts } from '../../../texts/texts.js';
import { HeldOrder } from './held_order.js';
import {
  isAppeal, isAvailable, isOfferOver, isTicket, ItemProgress, levelTextOf, thanksWords, totalWords,
  unavailableWords, unitsLeft,
} from '../../common/item_progress.js';
import { takeThanks } from './thanks.js';

export class ItemsPage {
  #model;
  #saleId = '';
  #saleReadAt = 0;
  #items = new ItemWatch(() => this.#showItems());
  #ticketsTaken = '';
  /** @type {Map<string, ItemCard>} */
  #cards = new Map();
  #areTicketsFirst = false;
  #sale = element('p', { className: 'label data' });
  #heading = element('h2', { className: 'page-title' });
  #note = element('p', { className: 'lead', role: 'status' });
  #list = element('div', { className: 'item-cards' });
  #bill = element('a', { href: '#/mine/purchases', textContent: texts.items.seeBill });
  #held;
  #cardLink;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#held = new HeldOrder(model, () => this.#items.refresh());
    this.#cardLink = new CardLink(model.identity);
    this.root = element('div', { className: 'view sheet items-view' }, this.#sale, this.#heading,
      this.#note, this.#held.root, this.#list, this.#bill, this.#cardLink.root);
  }

  get title() {
    const sale = this.#model.sales.find(this.#saleId);
    if (sale === undefined) return texts.items.buy;
    const hasBoth = sale.appeal_count && sale.appeal_count !== sale.item_count;
    return hasBoth ? texts.sales.items : itemsTabOf(sale);
  }

  /** @param {{path: string[], query: URLSearchParams}} address */
  open({ path: [, id], query }) {
    this.#saleId = id;
    this.#areTicketsFirst = query.get('first') === 'tickets';
    this.#cards.clear();
    this.#list.replaceChildren();
    this.#items.start(id);
    this.#model.sales.choose(id);
    this.#readSale();
    this.#held.open();
  }

  /** Polls, since no event announces the opening of a sale without open lots. */
  tick() {
    this.#held.tick();
    const state = this.#model.sales.find(this.#saleId)?.state;
    const isDue = !document.hidden && performance.now() - this.#saleReadAt > ITEMS_POLL_MS;
    if (isDue && (state === 'PREVIEW' || state === 'PAUSED')) this.#readSale();
  }

  draw() {
    const { sales, identity } = this.#model;
    const sale = sales.find(this.#saleId);
    setText(this.#sale, sale ? saleNameOf(sale) : '');
    setText(this.#heading, this.title);
    setText(this.#note, this.#noteOn(sale));
    this.#bill.hidden = !identity.mayBid || identity.account === null;
    this.#held.draw();
    this.#cardLink.draw(sale?.lot_count ? sale : null, { onlyIfNeeded: true });
    this.#cardLink.root.classList.remove('button-primary');
    for (const [id, card] of this.#cards) {
      if (this.#items.all.some((item) => item.id === id)) continue;
      card.root.remove();
      this.#cards.delete(id);
    }
    if (sale === undefined) return;
    const isFirst = (/** @type {Api.Item} */ item) => (
      Number(this.#areTicketsFirst ? item.admits === true : isAppeal(item)));
    // The page of an announced event offers the tickets.
    const hidesTickets = isAnnounced(sale) && sale.appeal_count && !this.#areTicketsFirst;
    const shown = this.#items.all.filter((item) => !hidesTickets || !isTicket(item));
    for (const item of shown.sort((a, b) => isFirst(b) - isFirst(a))) {
      const card = this.#cards.get(item.id) ?? new ItemCard();
      if (!this.#cards.has(item.id)) this.#list.append(card.root);
      this.#cards.set(item.id, card);
      card.draw(sale, item, sales.isRestoreWaiting);
    }
  }

  // The seats that are left belong to the sale, so it is read again when tickets were ordered.
  #showItems() {
    const taken = this.#items.all.filter(isTicket).map(({ count, held }) => [count, held]).join();
    if (taken !== this.#ticketsTaken) this.#readSale();
    this.#ticketsTaken = taken;
    this.draw();
  }

  #readSale() {
    this.#saleReadAt = performance.now();
    this.#model.sales.refresh();
  }

  /** @param {Api.Sale | undefined} sale */
  #noteOn(sale) {
    const { data, all } = this.#items;
    if (data === null) return '';
    if (!this.#model.sales.loaded) return texts.shell.loading;
    if (sale === undefined) return texts.sales.missing;
    if (all.length === 0) return texts.items.none;
    if (all.every((item) => isOfferOver(sale, item))) return '';
    if (!all.some((item) => isAvailable(sale, item))) return texts.items.notOpen;
    return sale.state === 'CLOSED' ? texts.items.stillOpen : '';
  }
}

/**
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 * @param {number} [level]
 */
function openForm({ id }, item, level) {
  location.hash = isTicket(item) ? hashOf(['sales', id, 'tickets'], { [`q${item.id}`]: '1' })
    : hashOf(['sales', id, 'order', item.id], { amount: level ? String(level) : null });
}

class ItemCard {
  #offer = '';
  #name = element('h3', { className: 'data' });
  #picture = new Picture('item-picture');
  #story = new Story();
  #progress = new ItemProgress();
  #facts = element('p', { className: 'note data' });
  #buttons = element('div', { className: 'item-levels' });
  #status = statusLine();
  root = element('section', { className: 'panel item-card' },
    this.#picture.root, this.#name, this.#story.root, this.#progress.root, this.#status,
    this.#buttons, this.#facts);

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   * @param {boolean} isRestoreWaiting
   */
  draw(sale, item, isRestoreWaiting) {
    const { value, max_per_buyer: most } = item;
    const money = (/** @type {number} */ amount) => formatMoneyBriefly(amount, sale.currency);
    setText(this.#name, item.name);
    this.#picture.draw(item.image);
    this.#story.draw(item.description ?? '');
    const left = unitsLeft(sale, item);
    this.#progress.draw(Number.isFinite(left) ? { ...item, left } : item, sale.currency);
    setText(this.#facts, [
      value && texts.lot.value({ amount: money(value) }),
      most && texts.items.most({ count: formatWhole(most) }),
      thanksWords(item, sale.id),
      unavailableWords(sale, item),
    ].filter(Boolean).join(' · '));
    this.#drawOffer(sale, item, isAvailable(sale, item) && left > 0 && !isRestoreWaiting);
    const thanks = takeThanks(item.id);
    if (thanks === '') return;
    showStatus(this.#status, thanks, 'done');
    this.#status.scrollIntoView({ block: 'nearest' });
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   * @param {boolean} canOrder
   */
  #drawOffer(sale, item, canOrder) {
    const { levels = [] } = item;
    const money = (/** @type {number} */ amount) => totalWords(item, amount, sale.currency);
    const order = (/** @type {number} */ level = 0) => openForm(sale, item, level);
    // Redraw the buttons only if they change: other guests' gifts arrive all the time, and a button
    // must not be replaced during a tap.
    const offer = JSON.stringify(
      [canOrder, isAppeal(item), item.admits, levels.map(money), item.level_texts]);
    if (offer === this.#offer) return;
    this.#offer = offer;
    const hasTexts = Boolean(item.level_texts?.some(Boolean));
    this.#buttons.classList.toggle('has-texts', hasTexts);
    // A visitor who cannot give yet still learns what each level pays for.
    this.#buttons.hidden = !canOrder && !hasTexts;
    const primary = 'button button-primary';
    const rows = levels.map((level) => {
      const amount = canOrder ? button(money(level), () => order(level), primary)
        : element('b', { textContent: money(level) });
      return hasTexts ? element('p', {}, amount,
        element('span', { className: 'data', textContent: levelTextOf(item, level) })) : amount;
    });
    const other = levels.length > 0 ? button(texts.items.otherAmount, () => order())
      : button(isAppeal(item) ? texts.items.give : texts.items.buy, () => order(), primary);
    this.#buttons.replaceChildren(...rows, canOrder ? other : '');
  }
}
