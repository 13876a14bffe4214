// The public state of an item: an appeal's sum and goal, or a price and the units that are left.

import { serverClock } from '../../connection/server_clock.js';
import { formatMoneyBriefly, formatWhole } from '../../format/locale.js';
import { AMOUNT_DECIMALS } from '../../limits.js';
import { element, setText } from '../../parts/element.js';
import { isEventOver } from '../../parts/sale_words.js';
import { displayName } from '../../state/account_names.js';
import { sumOfLines } from '../../state/fees.js';
import { texts } from '../../texts/texts.js';

const GIVERS_SHOWN = 6;

/** @param {Pick<Api.Item, 'price'>} item */
export function isAppeal({ price }) {
  return price === undefined;
}

/** @param {Api.Item} item */
export function isTicket(item) {
  return item.admits === true && !isAppeal(item);
}

/**
 * True if the time in which guests could order the item has passed.
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 */
export function isOfferOver(sale, { admits = false, on_sale_until: until }) {
  return serverClock.now() >= (until ?? Infinity) || (admits && isEventOver(sale, until));
}

/**
 * True if the time and the sale's state let guests order the item.
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 */
export function isAvailable(sale, item) {
  const { state } = sale;
  if (isOfferOver(sale, item)) return false;
  if (state === 'PREVIEW') return item.available_in_preview === true;
  if (state === 'CLOSED') return item.available_after_close === true;
  return state === 'OPEN';
}

/**
 * Why guests cannot order the item, if its offer has ended or has not begun; else ''.
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 */
export function unavailableWords(sale, item) {
  if (isOfferOver(sale, item)) return texts.items.offerOver;
  return sale.state === 'PREVIEW' && !isAvailable(sale, item) ? texts.items.later : '';
}

/**
 * What the item's stock and the sale's capacity leave; Infinity without either.
 * @param {Api.Sale} sale
 * @param {Api.Item} item
 */
export function unitsLeft({ seats_left: free = Infinity }, item) {
  const { left = Infinity, seats = 1 } = item;
  return isTicket(item) ? Math.min(left, Math.floor(free / seats)) : left;
}

/**
 * Rounds away the floating-point error of the product, since the server compares it with its own.
 * @param {Api.Item} item
 * @param {number} quantity
 */
export function costOf({ price = 0 }, quantity) {
  return Number((price * quantity).toFixed(AMOUNT_DECIMALS));
}

/**
 * What a guest pays for an order of this amount, with the item's tax.
 * @param {Api.Item} item
 * @param {number} amount
 * @param {string} currency
 */
export function totalWords(item, amount, currency) {
  const { total } = sumOfLines([{ ...item, amount }], currency);
  return formatMoneyBriefly(total, currency);
}

/**
 * The price of one unit, with tax.
 * @param {Api.Item} item
 * @param {string} currency
 */
export function priceWords(item, currency) {
  return item.price ? totalWords(item, item.price, currency) : texts.tickets.free;
}

/**
 * What this gift pays for; '' unless it is a level with a text.
 * @param {Api.Item} item
 * @param {number} amount
 */
export function levelTextOf({ levels = [], level_texts: words = [] }, amount) {
  return words[levels.indexOf(amount)] ?? '';
}

/** @param {Api.Item} item */
export function stockWords({ left, held }) {
  if (left === undefined) return '';
  if (left === 0 && held) return texts.card.allHeld;
  return left === 0 ? texts.items.soldOut : texts.items.left({ count: formatWhole(left) });
}

/**
 * @param {Api.Item} item
 * @param {string | null} saleId
 */
export function thanksWords({ givers }, saleId) {
  const names = [...new Set(givers)].slice(0,
    GIVERS_SHOWN).map((giver) => displayName(giver, saleId));
  return names.length === 0 ? '' : texts.items.thanksTo({ names: names.join(', ') });
}

export class ItemProgress {
  #sum = element('strong');
  #facts = element('span');
  #bar = element('div', { className: 'item-bar' });
  root = element('div', { className: 'item-progress' },
    element('p', {}, this.#sum, ' ', this.#facts), this.#bar);

  /**
   * @param {Api.Item} item
   * @param {string} currency
   */
  draw(item, currency) {
    const { price, total = 0, goal, count } = item;
    const money = (/** @type {number} */ amount) => formatMoneyBriefly(amount, currency);
    const ofGoal = goal && texts.items.ofGoal({ amount: money(goal) });
    const withTax = price && item.tax_percent && texts.items.taxIncluded;
    const facts = isAppeal(item) ? [ofGoal, texts.items.gifts({ count })]
      : [withTax, ofGoal && `${money(total)} ${ofGoal}`];
    const raised = item.total === undefined ? '' : money(total);
    setText(this.#sum, isAppeal(item) ? raised : priceWords(item, currency));
    setText(this.#facts, [...facts, stockWords(item)].filter(Boolean).join(' · '));
    this.#bar.hidden = goal === undefined;
    this.#bar.style.setProperty('--part', String(goal ? Math.min(1, total / goal) : 0));
    this.#bar.classList.toggle('is-reached', total >= (goal ?? Infinity));
  }
}
