// What a guest has chosen in the order form: how she can pay for it, and the request that places
// it. The server decides; the form uses these rules to explain a refusal before she meets it.

import { itemsPath, readItems } from '../../../connection/items.js';
import { RequestError } from '../../../connection/requests.js';
import { askForCardPage } from '../../../connection/saved_card.js';
import { updateIdentity } from '../../../connection/session.js';
import { salePath, write } from '../../../connection/writes.js';
import { formatWhole } from '../../../format/locale.js';
import { HELD_UNITS, PURCHASE_LINES, UNAPPROVED_SEATS } from '../../../limits.js';
import { hashOf } from '../../../parts/router.js';
import { saleHashOf } from '../../../parts/sale_words.js';
import { sumOfLines } from '../../../state/fees.js';
import { texts } from '../../../texts/texts.js';
import { goToPayOrder } from './held_order.js';
import { isAppeal, isAvailable, isOfferOver, unitsLeft } from '../../common/item_progress.js';
import { leaveThanks } from './thanks.js';
import { keepTypedName } from './typed_name.js';

/**
 * The amount includes tax only if the item's price does.
 * @typedef {{item: Api.Item, quantity: number, amount: number}} Line
 */
/** @typedef {{paysNow: boolean, showsName: boolean, keepsCardUpTo: number}} Options */

export class Order {
  #identity;
  #sale;
  #lines;

  /**
   * @param {Model['identity']} identity
   * @param {Api.Sale} sale
   * @param {Line[]} lines
   * @param {boolean} isOfTickets
   */
  constructor(identity, sale, lines, isOfTickets) {
    this.#identity = identity;
    this.#sale = sale;
    this.#lines = lines;
    this.isOfTickets = isOfTickets;
    this.units = lines.reduce((sum, { quantity }) => sum + quantity, 0);
    const { priced, tax, total } = sumOfLines(
      lines.map(({ item, amount }) => ({ ...item, amount })), sale.currency);
    this.priced = priced;
    this.tax = tax;
    this.total = total;
    this.isFree = this.units > 0 && this.total === 0;
  }

  /** Plain data from which the order can be made again. */
  get content() { return { sale: this.#sale, lines: this.#lines }; }

  /** A visitor who has not signed in counts as new. A ticket's limit buys no further tickets. */
  get isUnapproved() {
    const { id } = this.#sale;
    return !this.#identity.mayBid || this.#identity.awaitsApproval(id)
      || (this.isOfTickets && this.#identity.hasLimitByTicket(id));
  }

  get mayPayNow() {
    const { account, isOpenMode } = this.#identity;
    return Boolean(this.#sale.takes_cards) && !this.isFree && (account !== null || !isOpenMode);
  }

  get mayPayAtDoor() { return this.isOfTickets && Boolean(this.#sale.pay_at_door); }

  get mayPayLater() {
    if (this.isFree || this.mayPayAtDoor) return true;
    if (this.isUnapproved) return false;
    const { id, currency } = this.#sale;
    return this.priced <= (this.#identity.leftFor({ sale_id: id, currency }) ?? Infinity);
  }

  get needsApproval() {
    return this.total > 0 && this.isUnapproved && !this.mayPayNow && !this.mayPayLater;
  }

  /**
   * Why the server would refuse these quantities, or ''.
   * @param {boolean} paysNow
   */
  problem(paysNow) {
    const sale = this.#sale;
    const lines = this.#lines;
    const seats = lines.reduce((sum, { item, quantity }) => sum + quantity * (item.seats ?? 0), 0);
    if (lines.some(({ item }) => isOfferOver(sale, item))) return texts.items.offerOver;
    if (lines.some(({ item }) => !isAvailable(sale, item))) return texts.items.notOpen;
    if (seats > (sale.seats_left ?? seats)
      || lines.some(({ item, quantity }) => quantity > unitsLeft(sale, item))) {
      return texts.items.tooFew;
    }
    const isTooMany = lines.length > PURCHASE_LINES
      || (paysNow && lines.some(({ quantity }) => quantity > HELD_UNITS))
      || lines.some(({ item, quantity }) => quantity > (item.max_per_buyer ?? quantity))
      || (this.isUnapproved && seats > UNAPPROVED_SEATS && this.units > 1);
    return isTooMany ? texts.tickets.tooMany : '';
  }

  /**
   * Places the order, and goes to the card page or to the result. Throws a RequestError.
   * @param {Options} options
   * @param {string} typedName in the form; '' if it has not asked
   * @param {OnRetry} onRetry
   */
  async place(options, typedName, onRetry) {
    const hasTicketPage = this.isOfTickets && this.#identity.account !== null;
    const result = hasTicketPage ? saleHashOf(this.#sale, 'ticket')
      : hashOf(['sales', this.#sale.id, 'give'], { first: this.isOfTickets ? 'tickets' : null });
    const { order, orders = [], url } = await this.#send(options, result, onRetry)
      .catch((/** @type {unknown} */ error) => {
        if (error instanceof RequestError) error.message = this.#refusalOf(error);
        throw error;
      }).finally(() => updateIdentity(this.#identity));
    const ids = (order ? [order] : orders).map(({ id }) => id);
    if (hasTicketPage) keepTypedName(this.#identity, this.#sale.id, ids, typedName);
    if (url) {
      goToPayOrder(this.#sale.id, ids, url, result);
      return;
    }
    if (!hasTicketPage) leaveThanks(this.#lines, this.#sale.currency);
    location.replace(result); // the Back button must not lead to the filled form
  }

  /**
   * @param {Options} options
   * @param {string} returnHash
   * @param {OnRetry} onRetry
   * @returns {Promise<{order?: Api.Order, orders?: Api.Order[], url?: string}>}
   */
  async #send({ paysNow, showsName, keepsCardUpTo }, returnHash, onRetry) {
    await this.#requireSeenTax();
    // With the amount, the server refuses a price that the guest has not seen.
    const lines = this.#lines.map(({ item, quantity, amount }) => (
      { item_id: item.id, quantity: isAppeal(item) ? undefined : quantity, amount }));
    const [{ item_id: itemId, ...only }] = lines;
    const isSingle = lines.length === 1 && only.amount > 0 && keepsCardUpTo === 0;
    const { id } = this.#sale;
    const path = isSingle ? itemsPath(id, itemId, 'orders') : `${salePath(id)}/purchases`;
    const fields = {
      ...isSingle ? only : { lines },
      show_name: showsName,
      bidder: this.#identity.account === null ? this.#identity.name : undefined,
      keep_card: keepsCardUpTo > 0 ? { up_to: keepsCardUpTo } : undefined,
    };
    if (paysNow) return askForCardPage(path, { ...fields, pay_now: true }, returnHash, onRetry);
    /** @type {{answer: {order?: Api.Order, orders?: Api.Order[]}}} */
    const { answer } = await write('POST', path, fields, onRetry);
    return answer;
  }

  // The amount of a line does not cover a tax that is added to it.
  async #requireSeenTax() {
    const items = await readItems(this.#sale.id);
    const { total } = sumOfLines(this.#lines.map(({ item, amount }) => (
      { ...items.find(({ id }) => id === item.id) ?? item, amount })), this.#sale.currency);
    if (total > this.total) throw new RequestError(texts.items.priceChanged);
  }

  /** @param {RequestError} error */
  #refusalOf({ code, message }) {
    if (code === 'sale_state') return texts.items.notOpen;
    if (code !== 'over_limit') return message;
    const most = this.#lines.find(({ item }) => item.max_per_buyer)?.item.max_per_buyer;
    return most ? texts.items.overMost({ count: formatWhole(most) }) : texts.items.overLimit;
  }
}
