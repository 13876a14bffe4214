// Sells or offers copies of a sold lot to its other bidders, when the house has several of the same
// item. The dialog stays open, so that the desk can go down the list.

import { findBidder, readSamePerson } from '../../../../connection/paddles.js';
import { readTaggedAuction } from '../../../../connection/reads.js';
import { explained } from '../../../../connection/staff_requests.js';
import { auctionPath, write } from '../../../../connection/writes.js';
import { formatMoney } from '../../../../format/locale.js';
import { COPY_BIDDERS_SHOWN } from '../../../../limits.js';
import { AmountField } from '../../../../parts/amount_field.js';
import { submitButton } from '../../../../parts/button.js';
import { dialogOf, opened } from '../../../../parts/confirmation.js';
import { button, textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { onSubmit } from '../../../../parts/form.js';
import { FormStatus, statusLine } from '../../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../../parts/keyed_list.js';
import { displayName } from '../../../../state/account_names.js';
import { winnerOf } from '../../../../state/auction.js';
import { isCopyOf } from '../../../../state/copies.js';
import { texts } from '../../../../texts/staff_texts.js';
import { bestBids } from './award.js';
import { unmailedWarning } from './open_offer.js';
import { withPriceDecided } from './reserve_question.js';

/** @typedef {{bidder: string, amount: number}} Buyer */

export class CopiesDialog {
  #model;
  #lot;
  /** @type {Buyer[]} */
  #bids = [];
  /** @type {Map<string, string>} what this dialog has done for each bidder */
  #done = new Map();
  /** @type {(one: string, other: string) => boolean} */
  #isSame = Object.is;
  #list = element('ul', { className: 'copy-bidders' });
  #rows = new KeyedList(this.#list);
  #other = new Field(texts.copies.other, textInput('bidder'), texts.copies.otherHint);
  #price = new AmountField(texts.copies.price, { name: 'price' }, texts.copies.priceHint);
  #status;
  /** @type {HTMLDialogElement} */
  #root;

  /**
   * @param {Model} model
   * @param {Lot} lot
   */
  constructor(model, lot) {
    this.#model = model;
    this.#lot = lot;
    const form = element('form', { noValidate: true }, element('h2', {}, texts.copies.title),
      element('p', { textContent: texts.copies.hint }), this.#price.root, this.#list,
      this.#other.root, statusLine(),
      element('div', { className: 'dialog-actions' },
        button(texts.operators.closeDialog, () => this.#root.close()),
        submitButton(texts.copies.sellToOther, 'button')));
    onSubmit(form, () => this.#sellToOther());
    this.#status = new FormStatus(form);
    this.#root = dialogOf(form);
  }

  /** Throws a RequestError if the bids cannot be read. */
  async show() {
    const { auction } = await readTaggedAuction(this.#lot.id);
    const bids = bestBids(auction);
    const seen = [winnerOf(this.#lot)];
    this.#isSame = await readSamePerson([...seen, ...bids.map(({ bidder }) => bidder)]);
    for (const bid of bids) {
      if (this.#bids.length === COPY_BIDDERS_SHOWN) break;
      if (!seen.some((name) => this.#isSame(name, bid.bidder))) this.#bids.push(bid);
      seen.push(bid.bidder);
    }
    this.draw();
    await opened(this.#root);
  }

  draw() {
    const rows = this.#bids.map((bid) => (
      { bid, name: displayName(bid.bidder, this.#lot.sale_id), note: this.#noteOn(bid.bidder) }));
    this.#rows.show(rows.map(({ bid, name, note }) => keyed(bid.bidder, element('li', {},
      element('span', {
        className: 'data', textContent: `${name}: ${formatMoney(bid.amount, this.#lot.currency)}`,
      }),
      ...note ? [element('span', { className: 'badge', textContent: note })]
        : [this.#button(bid, name, true), this.#button(bid, name, false)]))));
  }

  /**
   * The note on a bidder who already has a copy or an offer, perhaps from another desk.
   * @param {string} bidder
   */
  #noteOn(bidder) {
    const now = this.#model.clock.now();
    for (const copy of this.#model.store.auctions.values()) {
      if (!isCopyOf(copy, this.#lot)) continue;
      const number = copy.lot_number ?? '';
      const { offer } = copy;
      if (this.#isSame(winnerOf(copy), bidder)) return texts.copies.sold({ number });
      if (offer && this.#isSame(offer.bidder, bidder) && !offer.answer && offer.ends_at > now) {
        return texts.copies.offered({ number });
      }
    }
    return this.#done.get(bidder);
  }

  /**
   * @param {Buyer} bid
   * @param {string} name
   * @param {boolean} isOffer
   */
  #button(bid, name, isOffer) {
    const words = isOffer ? texts.copies.offer : texts.copies.sell;
    return button(words, () => {
      const price = this.#readPrice(bid.amount);
      if (price !== undefined) this.#copy(async () => bid.bidder, price, isOffer);
    }, 'button', { name: `${words} ${bid.bidder}`, ariaLabel: `${words}: ${name}` });
  }

  /**
   * Undefined after showing a problem.
   * @param {number} [otherwise]
   */
  #readPrice(otherwise) {
    if (this.#price.value.trim() === '' && otherwise !== undefined) return otherwise;
    return this.#price.read({ currency: this.#lot.currency });
  }

  #sellToOther() {
    const { identity } = this.#model;
    const typed = identity.readBidder(this.#other.value);
    const price = this.#readPrice();
    if (!this.#other.showProblem(typed === null ? texts.actions.bidderWanted : null)) return;
    if (typed === null || price === undefined) return;
    this.#copy(() => findBidder(identity, typed, this.#lot.sale_id), price, false);
  }

  /**
   * @param {() => Promise<string>} findBuyer
   * @param {number} price
   * @param {boolean} offer
   */
  #copy(findBuyer, price, offer) {
    if (this.#status.busy) return;
    this.#status.follow(async (onRetry) => {
      const bidder = await findBuyer();
      const { id, currency } = this.#lot;
      /** @type {{answer: Api.OneAuction} | null} */
      const sent = await withPriceDecided({ id, price, currency }, this.#status, (forced) => (
        explained(write('POST', `${auctionPath(id)}/copies`, { bidder, price, offer, ...forced },
          onRetry))));
      if (sent === null) return '';
      const number = sent.answer.auction.lot_number ?? '';
      const note = offer ? texts.copies.offered({ number }) : texts.copies.sold({ number });
      this.#done.set(bidder, note);
      this.#other.control.value = '';
      this.draw();
      const words = `${displayName(bidder, this.#lot.sale_id)}: ${note}, ${
        formatMoney(price, this.#lot.currency)}`;
      const warning = offer ? await unmailedWarning(this.#model, bidder, this.#lot.sale_id) : [];
      return [words, ...warning].join('. ');
    }, (words) => words);
  }
}
