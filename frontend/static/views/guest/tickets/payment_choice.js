// The lower part of the order form: whether the guest pays at once, and whether her card is kept.

import { formatMoneyBriefly } from '../../../format/locale.js';
import { consentWords, proposedConsent } from '../../../parts/card_words.js';
import { element, newId, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/texts.js';

/** @typedef {import('./order.js').Order} Order */

export class PaymentChoice {
  #model;
  #payNow = element('input', { type: 'checkbox', name: 'pay_now' });
  #payNowLabel = element('label', { className: 'check' }, this.#payNow, texts.card.payNow);
  #keep = element('input', { type: 'checkbox', name: 'keep_card' });
  #promise = element('p', { className: 'label data', id: newId('promise') });
  #keepPart = element('div', { className: 'keep-card' },
    element('label', { className: 'check' }, this.#keep, texts.tickets.keepCard), this.#promise);
  #upTo = 0;
  nodes = [this.#payNowLabel, this.#keepPart];
  paysNow = false;
  /** Says when she pays. */
  words = '';

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#keep.setAttribute('aria-describedby', this.#promise.id);
  }

  /** 0 unless she has ticked the box. */
  get keepsCardUpTo() { return this.#keep.checked && !this.#keepPart.hidden ? this.#upTo : 0; }

  /** @param {boolean} prefersCard */
  reset(prefersCard) {
    this.#payNow.checked = prefersCard;
    this.#keep.checked = false;
  }

  /**
   * @param {Api.Sale} sale
   * @param {Order} order
   */
  draw(sale, order) {
    const { identity, house } = this.#model;
    this.#payNowLabel.hidden = !order.mayPayNow || !order.mayPayLater;
    this.paysNow = order.mayPayNow && (this.#payNow.checked || !order.mayPayLater);
    const upTo = proposedConsent(sale, identity);
    if (upTo !== this.#upTo) this.#keep.checked = false; // she has not agreed to this amount
    this.#upTo = upTo;
    const card = identity.account?.card;
    const isKept = Boolean(card && !card.problem && identity.consentIn(sale.id));
    this.#keepPart.hidden = !this.paysNow || upTo === 0 || isKept || sale.state === 'CLOSED';
    setText(this.#promise, consentWords(house, sale, upTo));
    this.words = this.#wordsFor(order, formatMoneyBriefly(order.total, sale.currency));
  }

  /**
   * @param {Order} order
   * @param {string} amount
   */
  #wordsFor(order, amount) {
    if (order.needsApproval) {
      const { account } = this.#model.identity;
      return account === null ? texts.tickets.approvalFirst : texts.items.awaitsApproval;
    }
    if (order.total === 0) return '';
    if (this.paysNow) return texts.tickets.thenCard({ amount });
    return order.mayPayAtDoor ? texts.tickets.atDoor({ amount }) : texts.items.onBill;
  }
}
