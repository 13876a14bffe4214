// The standing orders of an item, from all desks and phones. Unknown paddles come first.

import { itemsPath } from '../../../connection/items.js';
import { answerAt, Loader } from '../../../connection/loader.js';
import { isRefusal } from '../../../connection/requests.js';
import { enterOrder, voidOrder } from '../../../connection/staff_requests.js';
import { write } from '../../../connection/writes.js';
import { formatMoney, formatWhole } from '../../../format/locale.js';
import { ITEMS_POLL_MS, ORDERS_SHOWN } from '../../../limits.js';
import { button } from '../../../parts/controls.js';
import { element, replaceKeepingFocus } from '../../../parts/element.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { dataText } from '../../../parts/table.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { GuestField } from '../guests/fields/guest_field.js';
import { biddersOf, hasOwnGift } from './own_gifts.js';

/**
 * @param {{quantity?: number, amount: number}} order
 * @param {string} currency
 */
export function sumWords({ quantity = 1, amount }, currency) {
  const sum = formatMoney(amount, currency);
  return quantity === 1 ? sum
    : texts.orders.unitsFor({ count: formatWhole(quantity), amount: sum });
}

export class OrderList {
  #onGone;
  /** @type {Api.Sale | null} */
  #sale = null;
  #path = '';
  /** @type {Loader<Api.Orders>} */
  #loader = new Loader(answerAt((path) => path, 'orders', ['orders']),
    { pauseMs: ITEMS_POLL_MS, onData: () => this.#draw() });
  #drawn = '';
  root = element('div', { className: 'order-list' });

  /** @param {(saleId: string, order: Api.Order) => void} onGone it was assigned or voided here */
  constructor(onGone) {
    this.#onGone = onGone;
  }

  /**
   * @param {Api.Sale | null} sale
   * @param {Api.Item} [item]
   */
  follow(sale, item) {
    this.#path = sale && item ? itemsPath(sale.id, item.id, 'orders') : '';
    this.#sale = sale;
    this.#loader.follow(this.#path || null);
    this.#draw();
  }

  refresh() {
    this.#loader.refresh();
  }

  /** @param {Api.Order} order */
  #nameOf({ bidder, paddle }) {
    if (bidder === null) return `${texts.invoice.paddle} ${paddle}`;
    return displayName(bidder, this.#sale?.id);
  }

  #draw() {
    const sale = this.#sale;
    if (sale === null) return;
    const newestFirst = [...this.#loader.data?.orders ?? []].reverse();
    const kept = newestFirst.filter(({ bidder }) => bidder === null);
    const counted = newestFirst.filter(({ bidder, held }) => bidder !== null && !held);
    const unpaid = newestFirst.filter(({ held }) => held);
    const shown = counted.slice(0, ORDERS_SHOWN);
    const drawn = String([this.#path, [...kept, ...unpaid, ...shown].map((one) => (
      [one.id, one.held, this.#nameOf(one)]))]);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    /** @type {(title: string, orders: Api.Order[]) => HTMLElement[]} */
    const section = (title, orders) => (orders.length === 0 ? [] : [
      element('h3', {}, title),
      element('ul', { className: 'order-rows', ariaLabel: title },
        ...orders.map((order) => this.#rowOf(sale, order)))]);
    replaceKeepingFocus(this.root, ...section(texts.orders.unknown, kept),
      ...section(texts.charging.heldOrders, unpaid), ...section(texts.orders.all, shown),
      shown.length < counted.length ? element('p', { className: 'note' }, texts.orders.older) : '');
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Order} order
   */
  #rowOf(sale, order) {
    const [name, sum] = [this.#nameOf(order), sumWords(order, sale.currency)];
    /** @type {(words: string, ask: typeof askToVoid) => HTMLElement} */
    const action = (words, ask) => button(words, async () => {
      if (await ask(sale.id, order, `${name}: ${sum}`) !== null) this.#onGone(sale.id, order);
    }, 'link-button', { name: `${words}-${order.id}`, ariaLabel: `${words}: ${name}, ${sum}` });
    return element('li', {}, dataText(name), element('b', {}, sum),
      element('span', { className: 'item-actions' },
        order.bidder === null ? action(texts.orders.assign, askToAssign) : '',
        order.held ? action(texts.charging.release, askToRelease)
          : action(texts.orders.void, askToVoid)));
  }
}

/**
 * @param {string} saleId
 * @param {Api.Order} order
 * @param {string} words
 * @returns {Promise<unknown>}
 */
function askToVoid(saleId, order, words) {
  return askAndSend({
    title: `${texts.orders.void}?`, action: texts.orders.void, danger: true,
    content: [words, texts.orders.voidHint],
    send: (_, onRetry) => voidOrder(saleId, order, onRetry),
  });
}

/** @type {typeof askToVoid} */
function askToRelease(saleId, { id, item_id: itemId }, words) {
  return askAndSend({
    title: `${texts.charging.release}?`, action: texts.charging.release, danger: true,
    content: [words, texts.charging.releaseHint],
    send: (_, onRetry) => (
      write('POST', itemsPath(saleId, itemId, 'orders', id, 'release'), {}, onRetry)),
  });
}

/** @type {typeof askToVoid} */
function askToAssign(saleId, { id, item_id: itemId, amount, paddle }, words) {
  const field = new GuestField(() => saleId);
  // Propose the order's paddle, since a guest may have received it since. Typing replaces it.
  field.control.value = paddle ?? '';
  field.control.addEventListener('focus', () => field.control.select(), { once: true });
  field.draw();
  let warnedOf = 0; // the account that has this gift already, perhaps from the other spotter
  return askAndSend({
    title: texts.orders.assignTitle, action: texts.orders.assign, content: [words, field.root],
    send: async (_, onRetry) => {
      const guest = await field.check();
      if (guest === null) return null;
      if (warnedOf !== guest.number && await hasOwnGift(saleId, itemId, biddersOf(guest), amount)) {
        warnedOf = guest.number;
        field.showProblem(`${texts.orders.givenByPhone} ${texts.orders.assignAgain}`);
        return null;
      }
      return enterOrder(saleId, itemId, {
        bidder: `#${guest.number}`, amount, replaces: id, once: warnedOf !== guest.number,
      }, onRetry).catch((/** @type {unknown} */ error) => {
        if (!isRefusal(error, 'duplicate')) throw error;
        warnedOf = guest.number;
        field.showProblem(texts.orders.assignAgain);
        return null;
      });
    },
  });
}
