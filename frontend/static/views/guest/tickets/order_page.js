// The form in which a guest orders: all tickets of a sale at `sales/ID/tickets`, and a gift or
// another item at `sales/ID/order/ITEM`. The query can fill it in, but never sends it, and never
// ticks a consent.

import { ItemWatch } from '../../../connection/items.js';
import { SaleWatch } from '../../../connection/sale_watch.js';
import { updateIdentity } from '../../../connection/session.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { ITEMS_POLL_MS, SIGN_IN_PAGE_BYTES } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { onSubmit } from '../../../parts/form.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { PressGuard } from '../../../parts/press_guard.js';
import { hashOf, replaceHash } from '../../../parts/router.js';
import { saleNameOf, whenAndWhere } from '../../../parts/sale_words.js';
import { TicketLink } from '../../../parts/ticket_link.js';
import { texts } from '../../../texts/texts.js';
import { HeldOrder } from './held_order.js';
import {
  isAppeal, isAvailable, isOfferOver, isTicket, stockWords, unitsLeft,
} from '../../common/item_progress.js';
import { BuyerFields } from './buyer_fields.js';
import { GiftAmount, Quantities } from './choices.js';
import { CodeScreen } from '../../common/account/code_screen.js';
import { Order } from './order.js';
import { PaymentChoice } from './payment_choice.js';

/**
 * What she has confirmed with the button.
 * @typedef {object} Wish
 * @property {Order['content'] | null} content null if she must first wait for the approval
 * @property {import('./order.js').Options} options
 * @property {string} [typedName]
 */

export class OrderPage {
  #model;
  #address = { path: [''], query: new URLSearchParams() };
  #items = new ItemWatch(() => this.draw());
  #whole = new SaleWatch(() => this.draw(), ITEMS_POLL_MS);
  /** @type {Quantities | GiftAmount | null} null until the items are known */
  #choice = null;
  /** @type {Order | null} what the form shows */
  #order = null;
  #isPlacing = false;
  #heading = element('h2', { className: 'data' });
  #facts = element('p', { className: 'label data' });
  #obstacle = element('p', { role: 'status' });
  #choicePlace = element('div');
  #seatsLeft = element('p', { className: 'label' });
  #terms = element('a', { href: '#/about/terms', target: '_blank', textContent: texts.room.terms });
  #submit = element('button', { className: 'button button-primary', ariaLive: 'polite' });
  #guard = new PressGuard(this.#submit);
  #note = element('p', { className: 'label' });
  #buyer;
  #payment;
  #held;
  #ticket;
  #code;
  #form;
  #status;
  #content;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#buyer = new BuyerFields(model.identity);
    this.#payment = new PaymentChoice(model);
    this.#held = new HeldOrder(model, () => this.#refresh());
    this.#ticket = new TicketLink(model.identity);
    this.#code = new CodeScreen(model.identity, this.#buyer.email.control, () => this.draw(),
      (/** @type {Wish} */ wish) => this.#fulfil(wish));
    this.#form = element('form', { className: 'ticket-stack', noValidate: true, hidden: true },
      this.#choicePlace, this.#seatsLeft, ...this.#buyer.nodes, ...this.#payment.nodes,
      this.#note, this.#terms, statusLine(), this.#submit);
    this.#status = new FormStatus(this.#form);
    this.#form.addEventListener('input', () => {
      if (!this.#status.busy) this.#status.show('');
      this.draw();
    });
    onSubmit(this.#form, () => {
      if (!this.#status.busy && !this.#isPlacing && !this.#submit.hidden) this.#send();
    });
    this.#content = element('div', { className: 'ticket-stack' },
      element('header', {}, this.#heading, this.#facts, this.#held.root), this.#ticket.root,
      this.#obstacle, this.#form);
    this.root = element('div', { className: 'view ticket-view order-view' },
      this.#content, this.#code.root);
    // The browser may restore this page when she comes back from the card page.
    addEventListener('pageshow', () => {
      if (this.#isPlacing && !this.root.hidden) location.reload();
    });
  }

  get title() {
    return this.#isOfTickets ? texts.items.tickets : this.#offered[0]?.name ?? texts.items.buy;
  }

  get #isOfTickets() { return this.#address.path[2] === 'tickets'; }

  get #offered() {
    return this.#items.all.filter((item) => (
      this.#isOfTickets ? isTicket(item) : !isTicket(item) && item.id === this.#address.path[3]));
  }

  /** She would otherwise order the same again, and could end up paying for both. */
  get #mustSettleHeld() {
    const held = this.#model.identity.account?.held_order;
    return held?.sale_id === this.#address.path[1]
      && this.#offered.some(({ id }) => id === held.item_id);
  }

  /** @param {{path: string[], query: URLSearchParams}} address */
  open(address) {
    const { path: [, id], query } = address;
    this.close();
    this.#address = address;
    this.#choice = null;
    this.#guard.setOffer(null);
    this.#isPlacing = false;
    this.#buyer.name.control.value = query.get('name') ?? this.#model.identity.chosenName;
    this.#payment.reset(query.has('pay') ? query.get('pay') === 'now' : this.#isOfTickets);
    this.#status.show('');
    this.#items.start(id);
    this.#whole.start(id);
    this.#model.sales.choose(id);
    this.#held.open();
    this.#code.resume();
    this.draw();
  }

  close() {
    this.#code.close();
    this.#ticket.draw(null);
  }

  tick() {
    this.#held.tick(this.#order?.needsApproval);
  }

  draw() {
    // Her own order would otherwise show up as "sold out" or "not paid yet" before she has left.
    if (this.#isPlacing) return;
    const { sale } = this.#whole;
    const name = sale ? saleNameOf(sale) : this.title;
    const obstacle = this.#obstacleIn(sale);
    this.#content.hidden = this.#code.isOpen;
    setText(this.#heading, this.#isOfTickets ? name : this.title);
    setText(this.#facts, sale && this.#isOfTickets ? whenAndWhere(sale, this.#model.house) : name);
    setText(this.#obstacle, obstacle ?? '');
    this.#held.draw();
    this.#ticket.draw(this.#isOfTickets ? sale : null);
    this.#form.hidden = obstacle !== '';
    if (sale !== null && obstacle === '') this.#drawForm(sale);
  }

  /**
   * Why there is no form, or ''. Null until the sale and its items are read.
   * @param {Api.Sale | null} sale
   */
  #obstacleIn(sale) {
    const { sales, identity } = this.#model;
    if (this.#items.data === null) return null;
    if (sale === null) return this.#whole.data === null ? null : texts.sales.missing;
    if (sales.isRestoreWaiting) return texts.errors.restoreWaiting;
    if (identity.account !== null && !identity.mayBid) return texts.errors.forbidden;
    if (this.#mustSettleHeld) return texts.card.otherHeld;
    const items = this.#offered.filter((item) => isAvailable(sale, item));
    if (items.length === 0) {
      if (this.#isOfTickets) return texts.tickets.notOnSale;
      return this.#offered.some((item) => isOfferOver(sale, item)) ? texts.items.offerOver
        : texts.items.notOpen;
    }
    return items.some((item) => unitsLeft(sale, item) > 0) ? ''
      : stockWords({ ...items.find(({ held }) => held) ?? items[0], left: 0 });
  }

  /** @param {Api.Sale} sale */
  #drawForm(sale) {
    const { identity, house } = this.#model;
    const items = this.#offered;
    if (this.#choice === null) {
      const { query } = this.#address;
      this.#choice = isAppeal(items[0])
        ? new GiftAmount(query, sale.currency) : new Quantities(query);
      this.#choicePlace.replaceChildren(this.#choice.root);
    }
    const order = new Order(identity, sale, this.#choice.draw(sale, items), this.#isOfTickets);
    const money = (/** @type {number} */ amount) => formatMoneyBriefly(amount, sale.currency);
    this.#order = order;
    this.#buyer.draw({ needsAccount: !identity.isOpenMode, needsName: true });
    this.#payment.draw(sale, order);
    setText(this.#seatsLeft, this.#isOfTickets && sale.seats_left
      ? texts.tickets.seatsLeft({ count: sale.seats_left }) : '');
    setText(this.#note, this.#buyer.mustLeave ? '' : [
      order.tax > 0 && texts.tickets.includesTax({ amount: money(order.tax) }),
      this.#payment.words, sale.rehearsal && texts.paying.rehearsal,
    ].filter(Boolean).join(' '));
    this.#terms.hidden = !house.has('terms');
    this.#submit.hidden = this.#buyer.mustLeave || (order.needsApproval && !this.#buyer.isAsking);
    this.#guard.setOffer(items.map(({ price }) => price).join());
    setText(this.#submit, actionWords(order, items[0], money(order.total)));
  }

  #refresh() {
    this.#items.refresh();
    this.#whole.refresh();
  }

  #send() {
    const order = this.#order;
    const choice = this.#choice;
    if (order === null || choice === null) return;
    const { paysNow, keepsCardUpTo, words: outlook } = this.#payment;
    const isValid = choice.check();
    const problem = isValid && order.units > 0 ? order.problem(paysNow) : texts.tickets.choose;
    if (isValid || choice instanceof Quantities) this.#status.show(problem, 'refused');
    if (!this.#buyer.check() || problem !== '') {
      /** @type {HTMLElement | null} */ (this.#form.querySelector('[aria-invalid=true]'))?.focus();
      return;
    }
    // The code confirms exactly what the button has said, whatever changes in the meantime.
    const wish = {
      typedName: this.#buyer.isAsking || this.#address.query.has('name')
        ? this.#buyer.name.value.trim() : '',
      content: order.needsApproval ? null : order.content,
      options: { paysNow, keepsCardUpTo, showsName: choice.showsName },
    };
    if (!this.#buyer.needsCode) {
      this.#fulfil(wish);
      return;
    }
    const name = this.#buyer.name.value.trim();
    const page = this.#filledHash({ ...choice.parameters(), pay: paysNow ? 'now' : 'later' }, name);
    replaceHash(page); // a phone may reload the page while she reads her mail
    const question = { email: this.#buyer.email.value, name, page, outlook, wish };
    this.#status.follow((onRetry) => this.#code.ask(question, onRetry), () => '');
  }

  /**
   * @param {Record<string, string>} parameters
   * @param {string} name is left out if it does not fit into the mailed link
   */
  #filledHash(parameters, name) {
    const whole = hashOf(this.#address.path, { ...parameters, name });
    return whole.length <= SIGN_IN_PAGE_BYTES ? whole : hashOf(this.#address.path, parameters);
  }

  /** @param {Wish} wish */
  #fulfil(wish) {
    this.#status.follow((onRetry) => this.#place(wish, onRetry), () => '');
  }

  /**
   * @param {Wish} wish
   * @param {OnRetry} onRetry
   */
  async #place({ content, options, typedName = '' }, onRetry) {
    const { identity } = this.#model;
    const order = content && new Order(identity, content.sale, content.lines, this.#isOfTickets);
    await this.#buyer.saveName(onRetry);
    if (this.#isOfTickets) await updateIdentity(identity); // another device may hold an order
    if (order === null || this.#mustSettleHeld) return;
    this.#isPlacing = true;
    try {
      await order.place(options, typedName, onRetry);
    } catch (error) {
      this.#isPlacing = false;
      this.#refresh();
      this.draw();
      throw error;
    }
  }
}

/**
 * @param {Order} order
 * @param {Api.Item} item one of those that the form offers
 * @param {string} amount the total
 */
function actionWords({ units: count, isFree, isOfTickets, needsApproval }, item, amount) {
  if (needsApproval) return texts.account.goOn;
  if (isAppeal(item)) return count === 0 ? texts.items.give : texts.items.giveSum({ amount });
  if (count === 0) return isOfTickets ? texts.event.buyTickets : texts.items.buy;
  if (!isOfTickets) return texts.items.buyFor({ amount });
  return isFree ? texts.tickets.getFree({ count }) : texts.tickets.buy({ count, amount });
}
