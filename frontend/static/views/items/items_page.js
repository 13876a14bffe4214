// The appeals and fixed prices of a sale, for guests.

import { ItemWatch } from '../../connection/items.js';
import { updateIdentity, updateIdentitySoon } from '../../connection/session.js';
import { formatMoneyBriefly, formatWhole } from '../../format/locale.js';
import { APPROVAL_POLL_MS, ITEMS_POLL_MS } from '../../limits.js';
import { button } from '../../parts/button.js';
import { CardLink } from '../../parts/card_words.js';
import { element, setText } from '../../parts/element.js';
import { showStatus, statusLine } from '../../parts/form_status.js';
import { Story } from '../../parts/paragraphs.js';
import { Picture } from '../../parts/picture.js';
import { itemsTabOf, saleNameOf } from '../../parts/sale_words.js';
import { texts } from '../../texts/texts.js';
import { goToPayOrder, HeldOrder } from './held_order.js';
import { isAppeal, ItemProgress, levelTextOf, thanksWords, totalWords } from './item_progress.js';
import { askToOrder } from './order_dialog.js';

export class ItemsPage {
  #model;
  #saleId = '';
  #saleReadAt = 0;
  #accountReadAt = 0;
  #items = new ItemWatch(() => this.draw());
  /** @type {Map<string, ItemCard>} */
  #cards = new Map();
  #areTicketsFirst = false;
  #sale = element('p', { className: 'label data' });
  #heading = element('h2', { className: 'page-title' });
  #note = element('p', { className: 'lead', role: 'status' });
  #signIn = element('a', { className: 'button button-primary', textContent: texts.items.signIn });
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
      this.#note, this.#signIn, this.#held.root, this.#list, this.#bill, this.#cardLink.root);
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
    this.#signIn.href = `#/in?items=${encodeURIComponent(id)}`;
    this.#areTicketsFirst = query.get('first') === 'tickets';
    this.#cards.clear();
    this.#list.replaceChildren();
    this.#items.follow(null);
    this.#items.follow(id);
    this.#model.sales.choose(id);
    this.#readSale();
    this.#held.open();
  }

  close() {
    this.#items.follow(null);
  }

  /**
   * Polls, since no event announces an approval, a payment, or the opening of a sale without open
   * lots.
   */
  tick() {
    const { identity } = this.#model;
    if ((identity.awaitsApproval(this.#saleId) || identity.account?.held_order)
      && performance.now() - this.#accountReadAt > APPROVAL_POLL_MS) {
      this.#accountReadAt = performance.now();
      updateIdentity(identity);
    }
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
    this.#signIn.hidden = identity.mayBid || identity.account !== null;
    this.#bill.hidden = !identity.mayBid || identity.account === null;
    this.#held.draw(this.#items.all);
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
    for (const item of [...this.#items.all].sort((a, b) => isFirst(b) - isFirst(a))) {
      const card = this.#cards.get(item.id) ?? new ItemCard(identity, () => this.#items.refresh());
      if (!this.#cards.has(item.id)) this.#list.append(card.root);
      this.#cards.set(item.id, card);
      card.draw(sale, item, sales.isRestoreWaiting);
    }
  }

  #readSale() {
    this.#saleReadAt = performance.now();
    this.#model.sales.refresh();
  }

  /** @param {Api.Sale | undefined} sale */
  #noteOn(sale) {
    const { state, all } = this.#items;
    if (state === 'unreachable') return texts.errors.unreachable;
    if (state === 'loading' || !this.#model.sales.loaded) return texts.shell.loading;
    if (sale === undefined) return texts.sales.missing;
    if (all.length === 0) return texts.items.none;
    if (!all.some((item) => isAvailable(sale, item))) return texts.items.notOpen;
    return mustWait(this.#model.identity, sale) ? texts.items.awaitsApproval : '';
  }
}

/**
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 */
function isAvailable({ state }, item) {
  if (state === 'PREVIEW') return item.available_in_preview === true;
  if (state === 'CLOSED') return item.available_after_close === true;
  return state === 'OPEN';
}

/**
 * A guest who is not yet approved can order only if she can pay by card at once.
 * @param {Model['identity']} identity
 * @param {Api.Sale} sale
 */
function mustWait(identity, sale) {
  return identity.awaitsApproval(sale.id) && !sale.takes_cards;
}

class ItemCard {
  #identity;
  #onOrder;
  /** @type {{sale: Api.Sale, item: Api.Item} | null} */
  #shown = null;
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
   * @param {Model['identity']} identity
   * @param {() => void} onOrder
   */
  constructor(identity, onOrder) {
    this.#identity = identity;
    this.#onOrder = onOrder;
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item} item
   * @param {boolean} isRestoreWaiting
   */
  draw(sale, item, isRestoreWaiting) {
    this.#shown = { sale, item };
    const { levels = [], value, max_per_buyer: most } = item;
    const money = (/** @type {number} */ amount) => formatMoneyBriefly(amount, sale.currency);
    setText(this.#name, item.name);
    this.#picture.draw(item.image);
    this.#story.draw(item.description ?? '');
    this.#progress.draw(item, sale.currency);
    setText(this.#facts, [
      value && texts.lot.value({ amount: money(value) }),
      most && texts.items.most({ count: formatWhole(most) }),
      thanksWords(item, sale.id),
      sale.state === 'PREVIEW' && !isAvailable(sale, item) && texts.items.later,
    ].filter(Boolean).join(' · '));
    const canOrder = isAvailable(sale, item) && item.left !== 0 && this.#identity.mayBid
      && !mustWait(this.#identity, sale) && !isRestoreWaiting;
    // Redraw the buttons only if they change: other guests' gifts arrive all the time, and a button
    // must not be replaced during a tap.
    const offer = JSON.stringify([canOrder, isAppeal(item), levels.map(money), item.level_texts]);
    if (offer === this.#offer) return;
    this.#offer = offer;
    const hasTexts = Boolean(item.level_texts?.some(Boolean));
    this.#buttons.classList.toggle('has-texts', hasTexts);
    // A visitor who cannot give yet still learns what each level pays for.
    this.#buttons.hidden = !canOrder && !hasTexts;
    const primary = 'button button-primary';
    const rows = levels.map((level) => {
      const amount = canOrder ? button(money(level), () => this.#order(level), primary)
        : element('b', { textContent: money(level) });
      return hasTexts ? element('p', {}, amount,
        element('span', { className: 'data', textContent: levelTextOf(item, level) })) : amount;
    });
    const other = levels.length > 0 ? button(texts.items.otherAmount, () => this.#order())
      : button(isAppeal(item) ? texts.items.give : texts.items.buy, () => this.#order(), primary);
    this.#buttons.replaceChildren(...rows, canOrder ? other : '');
  }

  /** @param {number} [level] */
  async #order(level) {
    if (this.#shown === null) return;
    const { sale, item } = this.#shown;
    showStatus(this.#status, '', 'none');
    const placed = await askToOrder(this.#identity, sale, item, level);
    this.#onOrder();
    if (placed === null) return;
    if (this.#identity.account !== null) updateIdentitySoon(this.#identity);
    if (placed.answer.order.held) {
      goToPayOrder(sale.id, placed.answer);
      return;
    }
    const { amount, quantity } = placed.answer.order;
    const sum = totalWords(item, amount, sale.currency);
    const effect = levelTextOf(item, amount);
    showStatus(this.#status, [
      isAppeal(item) ? texts.items.given({ amount: sum })
        : texts.items.bought({ count: formatWhole(quantity), amount: sum }),
      effect && `${sum} – ${effect}`,
      item.admits && this.#identity.account !== null && texts.items.admitted,
    ].filter(Boolean).join('\n'), 'done');
    this.#status.scrollIntoView({ block: 'nearest' });
  }
}
