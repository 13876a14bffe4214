// The controls on a card in a house without accounts and sales: an amount, "Bid" and "Close". A lot
// whose bids need an explanation, such as maximums, takes them only on its own page.

import { formatForField, readAmount } from '../../../../format/amounts.js';
import { formatMoneyBriefly } from '../../../../format/locale.js';
import { DOUBLE_PRESS_MS } from '../../../../limits.js';
import { element, newId, setText } from '../../../../parts/element.js';
import { statusLine } from '../../../../parts/form_status.js';
import { PressGuard } from '../../../../parts/press_guard.js';
import { isOpen } from '../../../../state/auction.js';
import { nextBid } from '../../../../state/next_bids.js';
import { isPaused, isScheduled, isSealed, isSeller } from '../../../../state/rules.js';
import { texts } from '../../../../texts/texts.js';
import { askAmount, confirmBid, confirmIfFarAbove } from '../ask_amount.js';
import { askName } from '../ask_name.js';
import { CloseAction } from '../auction_actions.js';
import { sendBid } from '../../../common/lots/send_bid.js';

/** @typedef {(lot: Lot) => {words: string, outcome: string}} Result */

export class QuickActions {
  #lot;
  #model;
  #close;
  #amount = element('input', {
    name: 'amount', inputMode: 'decimal', autocomplete: 'off', maxLength: 40,
    ariaLabel: texts.plain.yourBid,
  });

  #submit = element('button', { className: 'button button-primary', textContent: texts.bid.bid });
  #guard = new PressGuard(this.#submit, { onChanged: () => this.#showChanged() });
  #form = element('form', { noValidate: true }, this.#amount, this.#submit);
  // The card's own link lies over these words.
  #more = element('span', { className: 'quick-more', ariaHidden: 'true' });
  #status = statusLine();
  /** @type {Result | null} */
  #resultFor = null;
  #isKept = false; // the amount is the user's, and no longer follows the price
  #pressedAt = -Infinity;
  #isBusy = false;

  /**
   * @param {Lot} lot
   * @param {Model} model
   */
  constructor(lot, model) {
    this.#lot = lot;
    this.#model = model;
    this.#close = new CloseAction(lot.id, model.identity, texts.plain.close);
    this.root = element('div', { className: 'quick-actions' },
      this.#form, this.#more, this.#close.root, this.#status);
    this.#status.id = newId('quick');
    this.#amount.setAttribute('aria-describedby', this.#status.id);
    this.#amount.addEventListener('focus', () => this.#amount.select());
    this.#amount.addEventListener('input', () => {
      this.#keep();
      this.#pressedAt = -Infinity;
      this.#show(null);
    });
    this.#amount.addEventListener('blur', () => { this.#isKept &&= this.#amount.value !== ''; });
    this.#form.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#press();
    });
  }

  /** @param {Lot} lot */
  draw(lot) {
    this.#lot = lot;
    const takesAmounts = isOpen(lot) && !isScheduled(lot) && !isPaused(lot) && !isSealed(lot)
      && !lot.live && !lot.rules?.dutch && !lot.rules?.proxy
      && !isSeller(lot, this.#model.identity);
    this.#form.hidden = !takesAmounts;
    this.#more.hidden = takesAmounts;
    setText(this.#more, isOpen(lot) ? texts.plain.seeLot : texts.plain.allBids);
    this.#close.draw(lot);
    if (takesAmounts && !this.#isKept && !this.#isBusy) this.#propose();
    const { words, outcome } = this.#resultFor?.(lot) ?? { words: '', outcome: 'none' };
    // The user's standing on the card says that she was outbid, or that the lot is over.
    const isOutdated = outcome === 'beaten' || (!isOpen(lot) && outcome !== 'waiting');
    setText(this.#status, isOutdated ? '' : words);
    this.#status.dataset.outcome = outcome;
    this.#status.classList.toggle('visually-hidden', outcome === 'spoken');
  }

  #propose() {
    const next = nextBid(this.#lot) ?? undefined;
    const text = next === undefined ? '' : formatForField(next, this.#lot.currency);
    if (text === this.#amount.value) return;
    this.#guard.setOffer(text);
    this.#amount.value = text;
    if (document.activeElement === this.#amount) this.#amount.select(); // typing replaces it
  }

  #keep() {
    this.#isKept = true;
    this.#guard.setOffer(null);
  }

  /** The amount stays for the next press, however fast the price rises. */
  #showChanged() {
    const { currency } = this.#lot;
    const { amount = 0 } = readAmount(this.#amount.value, { currency });
    const words = texts.bid.changed({ amount: formatMoneyBriefly(amount, currency) });
    this.#keep();
    this.#show(() => ({ words, outcome: 'done' }));
  }

  async #press() {
    const now = performance.now();
    if (this.#isBusy || now - this.#pressedAt < DOUBLE_PRESS_MS) return;
    this.#pressedAt = now;
    this.#isBusy = true;
    try {
      const amount = await this.#readAmount();
      const bidder = amount === null ? null : await this.#bidderOf(amount);
      if (amount === null || bidder === null) this.#pressedAt = -Infinity;
      else await this.#send({ bidder, amount });
    } finally {
      this.#isBusy = false;
      this.draw(this.#latest);
    }
  }

  /** Resolves with null if there is no amount that the user means. */
  async #readAmount() {
    const { currency, current_bid: price } = this.#lot;
    const read = readAmount(this.#amount.value, { currency, fits: (amount) => amount >= price });
    if (read.amount === undefined && read.choices === undefined) {
      this.#show(() => ({ words: read.problem ?? '', outcome: 'refused' }));
      this.#amount.focus();
      return null;
    }
    const amount = read.amount ?? await askAmount(read, currency);
    return amount !== null && await confirmIfFarAbove(amount, this.#lot) ? amount : null;
  }

  /**
   * A second window begins with the name of the first, so a leader is offered another name.
   * @param {number} amount
   */
  async #bidderOf(amount) {
    const { identity } = this.#model;
    const leads = identity.is(this.#lot.highest_bidder);
    if (!leads && identity.name !== '') return identity.name;
    const isMeant = identity.account === null
      ? await askName(identity, leads ? texts.plain.otherName : '', texts.bid.bid)
      : await confirmBid(amount, this.#lot.currency, texts.bid.againstYourself);
    return isMeant ? identity.name : null;
  }

  /** @param {{bidder: string, amount: number}} bid */
  async #send(bid) {
    const { identity, standings, clock } = this.#model;
    /** @type {OnRetry} */
    const wait = (words = '') => this.#show(() => ({ words, outcome: 'waiting' }));
    wait(texts.shell.sending);
    const sentAt = clock.now();
    const { accepted, resultFor } = await sendBid(
      this.#lot.id, bid, identity, () => this.#latest, wait);
    if (accepted) standings.join(this.#lot.id, sentAt);
    this.#isKept = false;
    this.#show(resultFor);
  }

  /** The store has the effect of a bid one frame before draw() gets it. */
  get #latest() {
    return this.#model.store.auction(this.#lot.id) ?? this.#lot;
  }

  /** @param {Result | null} resultFor */
  #show(resultFor) {
    this.#resultFor = resultFor;
    this.draw(this.#latest);
  }
}
