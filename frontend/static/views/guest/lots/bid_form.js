// Bidding on one lot: a button with the next amount, and a form for a maximum or another amount.
// Each button names the amount that it sends.

import { describeBidder, findBidder } from '../../../connection/paddles.js';
import { assertRequestError, RequestError } from '../../../connection/requests.js';
import { formatForField, readAmount } from '../../../format/amounts.js';
import { decimalsOf, formatFullTime, formatMoneyBriefly } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { DOUBLE_PRESS_MS, TEXT_SHOWN } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { CardLink } from '../../../parts/card_words.js';
import { element, newId, setText } from '../../../parts/element.js';
import { costWords } from '../../../parts/fee_words.js';
import { statusLine } from '../../../parts/form_status.js';
import { unitWords } from '../../../parts/live_words.js';
import { guarded, PressGuard } from '../../../parts/press_guard.js';
import { hashOf } from '../../../parts/router.js';
import { saleStateOf } from '../../../parts/sale_words.js';
import { displayName } from '../../../state/account_names.js';
import { isOpen } from '../../../state/auction.js';
import { amountDue, feesOf } from '../../../state/fees.js';
import { isAfterHammer, isLive } from '../../../state/live.js';
import { nextBid } from '../../../state/next_bids.js';
import { ownOffer } from '../../../state/own_offers.js';
import {
  fallenPrice, incrementAt, isPaused, isScheduled, isSealed, isSeller,
} from '../../../state/rules.js';
import { nearestSteps, stepsAround } from '../../../state/steps.js';
import { texts } from '../../../texts/texts.js';
import { admissionHint, pollApproval } from './admission.js';
import { askAmount, confirmBid, confirmIfFarAbove, confirmPurchase } from './ask_amount.js';
import { identifyBidder } from './ask_name.js';
import { requireFees } from './seen_fees.js';
import { leastBidInWords, refused, sendBid, stepsInWords } from '../../common/lots/send_bid.js';

export class BidForm {
  #auctionId;
  #model;
  #auction = null;
  #next = button('', () => this.#press(this.#offered), 'button button-primary');
  #guard = new PressGuard(this.#next, { onChanged: () => this.#showChanged() });
  #offered = null; // the amount on that button
  #written = ''; // the same in words
  #signIn = element('a', {
    className: 'button button-primary', textContent: texts.bid.signIn,
  });
  #cardLink;
  #live = element('a', { className: 'button' });
  #other = button('', () => this.#openForm(true), 'button bid-other');
  // On a phone it appears under the finger that has opened the form.
  #cancel = guarded(button(texts.shell.cancel, () => this.#openForm(false), 'button button-quiet'));
  #form;
  #guest = element('input', {
    name: 'guest', autocomplete: 'off', maxLength: 255, placeholder: texts.bid.guest,
  });
  #label = element('label');
  #amount = element('input', {
    name: 'amount', inputMode: 'decimal', autocomplete: 'off', maxLength: 40, required: true,
  });
  #submit = guarded(element('button', { className: 'button button-primary' }));
  #typedCost = element('p', { className: 'typed-cost' });
  #hint = element('p', { className: 'form-hint label' });
  #status = statusLine();
  #isFormOpen = false;
  #paddleWords = '';
  #pressedAt = -Infinity;
  // resultFor(auction) returns { words, outcome }; null before the first bid.
  #resultFor = null;
  #isSending = false;
  // The amount of the main button with its fees. It belongs beside that button.
  cost = element('p', { className: 'bid-cost' });

  constructor(auctionId, model) {
    this.#auctionId = auctionId;
    this.#model = model;
    this.#signIn.href = `#/in?lot=${encodeURIComponent(auctionId)}`;
    this.#cardLink = new CardLink(model.identity);
    const id = newId('amount');
    this.#amount.id = id;
    this.#label.htmlFor = id;
    this.cost.id = `${id}-cost`;
    this.#typedCost.id = `${id}-typed`;
    this.#next.setAttribute('aria-describedby', this.cost.id);
    this.#hint.id = `${id}-hint`;
    this.#status.id = `${id}-status`;
    this.#amount.setAttribute('aria-describedby',
      `${this.#typedCost.id} ${this.#hint.id} ${this.#status.id}`);
    this.#guest.setAttribute('aria-label', texts.bid.guestLabel);
    this.#form = element('form', { className: 'bid-form', noValidate: true },
      this.#guest, this.#label, this.#stepButton(-1), this.#amount, this.#stepButton(1),
      this.#submit, this.#cancel);
    // The ways to bid, for the most prominent place.
    this.main = element('div', { className: 'bid-main' },
      this.#other, this.#next, this.#signIn, this.#cardLink.root, this.#live);
    this.root = element('div', { className: 'bid-box' },
      this.#form, this.#typedCost, this.#hint, this.#status);
    this.#listen();
  }

  #listen() {
    this.#guest.addEventListener('input', () => this.#findPaddle());
    this.#form.addEventListener('submit', (event) => {
      event.preventDefault();
      this.#readAndPress();
    });
    this.#form.addEventListener('input', () => {
      this.#pressedAt = -Infinity;
      this.#setResult(null);
    });
    // Otherwise "80" typed behind "79.00" would become 7,900.80. The browser sets the cursor at the
    // end of the click, which would remove the selection.
    this.#amount.addEventListener('focus', () => {
      this.#amount.select();
      this.#amount.addEventListener('mouseup', (event) => event.preventDefault(), { once: true });
    });
  }

  /** @param {1 | -1} sign */
  #stepButton(sign) {
    const node = button(sign > 0 ? '+' : '−', () => {
      const own = this.#guestText === '' ? this.#ownOffer : null;
      const { amount = own } = this.#readAmount();
      const stepped = Math.max(steppedBid(this.#auction, amount, sign), own ?? 0);
      this.#amount.value = formatForField(stepped, this.#auction.currency);
      this.#amount.dispatchEvent(new Event('input', { bubbles: true }));
    });
    node.setAttribute('aria-label', sign > 0 ? texts.bid.stepUp : texts.bid.stepDown);
    return node;
  }

  // The user's maximum or sealed bid; null if she has none, or this browser does not know it.
  get #ownOffer() {
    return ownOffer(this.#auction, this.#model.identity)?.amount ?? null;
  }

  #openForm(isOpened) {
    this.#isFormOpen = isOpened;
    this.#amount.value = '';
    this.#setResult(null);
    (isOpened ? this.#amount : this.#other).focus();
  }

  draw(auction) {
    this.#auction = auction;
    const { identity } = this.#model;
    const open = isOpen(auction) && !isAfterHammer(auction);
    const mayBid = open && identity.mayBid && !isScheduled(auction) && !isPaused(auction);
    const forGuests = mayBid && identity.isAtDesk;
    const own = mayBid && !this.#sellsToItself && !this.#awaitsApproval;
    this.#drawNext(own && !this.#leads ? this.#nextAmount() : null);
    // Auditors have an account, but it cannot bid.
    this.#signIn.hidden = !open || identity.mayBid || identity.account !== null;
    this.#cardLink.draw(open || isScheduled(auction) ? this.#sale : null,
      { onlyIfNeeded: true, lot: auction.id });
    const isFixed = Boolean(auction.rules?.dutch);
    const isTypedOnly = isSealed(auction) || isLive(auction);
    const showsForm = !isFixed && (forGuests || (own && (this.#isFormOpen || isTypedOnly)));
    this.#other.hidden = isFixed || !own || showsForm;
    this.#cancel.hidden = !showsForm || forGuests || isTypedOnly;
    this.root.parentElement.classList.toggle('has-open-form', !this.#cancel.hidden);
    this.#guest.hidden = !forGuests;
    this.#form.hidden = !showsForm;
    // One button is filled. The desk always has the form, and it counts once something is typed.
    const isTyped = this.#guestText !== '' || this.#amount.value !== '';
    const isFormFirst = showsForm && (!forGuests || isTyped || this.#offered === null);
    this.#submit.classList.toggle('button-primary', isFormFirst);
    this.#next.classList.toggle('button-primary', !isFormFirst);
    this.#drawLive(auction, own && this.#leads);
    this.#drawWords(auction);
    this.#drawCosts(auction);
    this.#showStatus();
  }

  get #sale() {
    return this.#model.sales.find(this.#auction.sale_id);
  }

  get #awaitsApproval() {
    return this.#model.identity.awaitsApproval(this.#auction?.sale_id);
  }

  // The price of a Dutch auction falls.
  tick() {
    pollApproval(this.#model.identity, this.#auction?.sale_id);
    if (this.#auction?.rules?.dutch && isOpen(this.#auction)) this.draw(this.#auction);
  }

  // amount: null for no button.
  #drawNext(amount) {
    this.#next.hidden = amount === null;
    if (amount === this.#offered) return;
    const { rules } = this.#auction;
    this.#guard.setOffer(rules?.dutch ? null : amount); // a Dutch price only falls
    this.#offered = amount;
    if (amount === null) return;
    this.#written = formatMoneyBriefly(amount, this.#auction.currency);
    setText(this.#next, rules?.dutch ? texts.bid.buyFor({ price: this.#written })
      : texts.bid.bidAmount({ amount: this.#written }));
  }

  // This form takes maximums. Bids at the ask need the page that follows the block.
  #drawLive(auction, leads) {
    const isOnBlock = auction.live?.stage === 'ON_BLOCK';
    this.#live.hidden = !isLive(auction) || !isOpen(auction) || !this.#signIn.hidden
      || leads || !this.#cardLink.root.hidden;
    this.#live.href = hashOf(['sales', auction.sale_id, 'live']);
    this.#live.classList.toggle('button-primary', isOnBlock);
    if (isOnBlock) this.#submit.classList.remove('button-primary');
    setText(this.#live, isOnBlock ? texts.live.bidLive : texts.live.follow);
  }

  #drawWords({ rules, currency }) {
    const takesMost = Boolean(rules?.proxy);
    let other = takesMost ? texts.bid.setMost : texts.bid.other;
    if (this.#leads) other = takesMost ? texts.bid.raiseMost : texts.bid.raise;
    setText(this.#other, other);
    setText(this.#label, takesMost ? texts.bid.most : texts.bid.amount);
    const { amount } = this.#amount.value === '' ? {} : this.#readAmount();
    const words = takesMost ? texts.bid.bidUpTo : texts.bid.bidAmount;
    setText(this.#submit,
      amount === undefined || this.#stepsNear(amount).length > 0 ? texts.bid.bid
        : words({ amount: formatMoneyBriefly(amount, currency) }));
  }

  #drawCosts(auction) {
    const { current_bid: price, currency } = auction;
    const typed = this.#form.hidden ? undefined : this.#readAmount().amount;
    const next = this.#leads ? price : this.#nextAmount() ?? price;
    const hasButton = isOpen(auction) && !isLive(auction);
    setText(this.cost, hasButton ? this.#costOf(next, currency) ?? '' : '');
    setText(this.#typedCost, this.#costOf(typed, currency) ?? '');
  }

  #costOf(amount, currency) {
    const auction = this.#auction;
    const fees = feesOf(auction, this.#model.sales);
    const cost = costWords(amountDue(auction, amount), fees, currency);
    return [amount && unitWords(auction, amount), cost].filter(Boolean).join('. ') || null;
  }

  // Sellers cannot bid on their lots, but operators can enter the bid of a guest there.
  get #sellsToItself() {
    return isSeller(this.#auction, this.#model.identity) && this.#guestText === '';
  }

  get #guestText() {
    return this.#model.identity.isAtDesk ? this.#guest.value.trim() : '';
  }

  // True if the next bid would be one against the user's own.
  get #leads() {
    return !isSealed(this.#auction) && this.#guestText === ''
      && this.#model.identity.is(this.#auction.highest_bidder);
  }

  #nextAmount() {
    const auction = this.#auction;
    if (isSealed(auction) || isLive(auction)) return null;
    return auction.rules?.dutch ? fallenPrice(auction, this.#model.clock.now()).price
      : nextBid(auction);
  }

  #showStatus() {
    const { words, outcome } = this.#resultFor?.(this.#auction) ?? { words: '', outcome: 'none' };
    this.#status.dataset.outcome = outcome;
    setText(this.#status, words);
    setText(this.#hint, words === '' || outcome === 'spoken' ? this.#hintInWords() : '');
    if (outcome === 'refused') this.#amount.setAttribute('aria-invalid', 'true');
    else this.#amount.removeAttribute('aria-invalid');
  }

  #hintInWords() {
    const auction = this.#auction;
    const { rules } = auction;
    const { identity, stream, sales } = this.#model;
    if (!isOpen(auction)) return '';
    if (stream.state === 'paused') return texts.bid.paused;
    if (sales.isRestoreWaiting) return texts.errors.restoreWaiting;
    if (isPaused(auction)) return texts.sales.paused;
    if (isScheduled(auction) && rules.opens_at === 0) {
      return saleStateOf({ ...sales.find(auction.sale_id), state: 'PREVIEW' });
    }
    if (isScheduled(auction)) return texts.bid.opens({ time: formatFullTime(rules.opens_at) });
    const admission = admissionHint(this.#model, auction.sale_id);
    if (admission !== null) return admission;
    if (this.#sellsToItself) {
      return identity.isAtDesk ? texts.bid.ownLotForGuests : texts.bid.ownLot;
    }
    if (this.#guestText !== '') return this.#guestInWords();
    if (rules?.dutch) return texts.bid.firstWins;
    if (this.#form.hidden) return '';
    return this.#amount.value === '' ? this.#hintForForm() : this.#hintForTyped();
  }

  #hintForForm() {
    if (this.#auction.live?.stage === 'UPCOMING') return texts.live.maximumHint;
    if (this.#auction.rules?.proxy) return texts.bid.mostHint;
    if (isSealed(this.#auction) && this.#model.identity.hasFreeName) return texts.bid.sealedHint;
    return this.#leads ? texts.bid.againstYourself : '';
  }

  #hintForTyped() {
    const { amount, problem } = this.#readAmount();
    if (problem !== undefined) return problem;
    const { rules, currency, current_bid: price } = this.#auction;
    const takesMost = Boolean(rules?.proxy);
    const standing = this.#ownOffer;
    if (standing !== null && amount < standing) {
      return (takesMost ? texts.bid.stands : texts.bid.higherStands)(
        { amount: formatMoneyBriefly(standing, currency) });
    }
    if (this.#stepsNear(amount).length > 0) return stepsInWords(this.#stepsNear(amount), currency);
    if (rules?.min_next_bid && amount < rules.min_next_bid && !(takesMost && this.#leads)) {
      return texts.bid.bidThat({ least: leastBidInWords(this.#auction) });
    }
    if (!rules?.min_next_bid && amount <= price) {
      return texts.bid.bidThat(
        { least: texts.bid.moreThan({ amount: formatMoneyBriefly(price, currency) }) });
    }
    return this.#hintForForm();
  }

  #stepsNear(amount) {
    return nearestSteps(this.#auction, amount, Boolean(this.#auction.rules?.proxy) && this.#leads);
  }

  // Of two meanings, one below the price cannot be meant.
  #readAmount() {
    const { current_bid: price, currency, rules } = this.#auction;
    const fits = (amount) => (rules === null ? amount > price : amount >= price);
    return readAmount(this.#amount.value, { currency, fits });
  }

  async #findPaddle() {
    const typed = this.#guestText;
    this.#paddleWords = '';
    const words = await describeBidder(this.#model.identity, typed, this.#auction?.sale_id ?? null,
      (guest) => texts.bid.forGuest({ guest }));
    if (typed !== this.#guestText) return;
    this.#paddleWords = words;
    this.draw(this.#auction);
  }

  // With the name, so that the operator notices a wrong number.
  #guestInWords() {
    if (this.#model.identity.isPaddle(this.#guestText)) return this.#paddleWords;
    const guest = this.#model.identity.readBidder(this.#guestText);
    return guest === null ? texts.bid.guestWanted
      : texts.bid.forGuest(
        { guest: shortened(displayName(guest, this.#auction?.sale_id), TEXT_SHOWN) });
  }

  async #readAndPress() {
    const read = this.#readAmount();
    if (read.problem !== undefined && read.choices === undefined) {
      this.#setResult(refused(read.problem));
      this.#amount.focus();
      return;
    }
    const { currency } = this.#auction;
    const typed = read.amount ?? await askAmount(read, currency);
    const choices = typed === null ? [] : this.#stepsNear(typed);
    const amount = choices.length === 0 ? typed
      : await askAmount({ problem: stepsInWords(choices, currency), choices }, currency);
    if (amount === null) return;
    if (amount !== read.amount) this.#amount.value = formatForField(amount, currency);
    await this.#press(amount);
  }

  #showChanged() {
    const words = texts.bid.changed({ amount: this.#written });
    this.#setResult(() => ({ words, outcome: 'done' }));
  }

  async #press(amount) {
    const now = performance.now();
    if (this.#isSending || now - this.#pressedAt < DOUBLE_PRESS_MS) return;
    this.#pressedAt = now;
    const fees = feesOf(this.#auction, this.#model.sales);
    const bidder = await this.#isMeant(amount) ? await this.#bidder() : null;
    if (bidder === null) {
      this.#pressedAt = -Infinity;
      return;
    }
    const takesMost = Boolean(this.#auction.rules?.proxy);
    await this.#send({ bidder, [takesMost ? 'max_amount' : 'amount']: amount }, fees);
  }

  // Asks before a purchase, a bid against the user's own, and an amount that looks like an error.
  async #isMeant(amount) {
    const { currency, rules } = this.#auction;
    if (rules?.dutch) return confirmPurchase(amount, currency, this.#costOf(amount, currency));
    if (this.#leads && !rules?.proxy) {
      return confirmBid(amount, currency, texts.bid.againstYourself);
    }
    return confirmIfFarAbove(amount, this.#auction);
  }

  // Returns null if it is unknown.
  async #bidder() {
    const { identity } = this.#model;
    if (this.#guestText === '') return identifyBidder(identity);
    const guest = identity.readBidder(this.#guestText);
    this.#isSending = true;
    try {
      if (guest === null) throw new RequestError(texts.bid.guestWanted);
      return await findBidder(identity, guest, this.#auction.sale_id);
    } catch (error) {
      assertRequestError(error);
      this.#setResult(refused(error.message));
      this.#guest.focus();
      return null;
    } finally {
      this.#isSending = false;
    }
  }

  async #send(bid, fees) {
    const wait = (words) => this.#setResult(() => ({ words, outcome: 'waiting' }));
    const onRetry = (words) => {
      const isNews = words !== this.#status.textContent;
      wait(words);
      if (isNews) this.#status.scrollIntoView({ block: 'nearest' });
    };
    const hadFocus = [this.main, this.root].some((node) => node.contains(document.activeElement));
    this.#isSending = true;
    this.root.setAttribute('aria-busy', 'true');
    wait(texts.shell.sending);
    const sentAt = this.#model.clock.now();
    try {
      const { accepted, resultFor } = await sendBid(
        this.#auctionId, bid, this.#model.identity, () => this.#latest, onRetry,
        () => requireFees(fees, this.#latest, this.#model));
      if (accepted) this.#finish(bid, sentAt);
      this.#setResult(resultFor);
      if (accepted && hadFocus) this.#focusNext();
    } finally {
      this.#isSending = false;
      this.root.setAttribute('aria-busy', 'false');
    }
  }

  #finish({ bidder }, sentAt) {
    this.#isFormOpen = false;
    this.#amount.value = '';
    this.#guest.value = '';
    const { identity, standings, store } = this.#model;
    if (identity.is(bidder)) standings.join(this.#auctionId, sentAt);
    // A sealed bid or a higher maximum changes what the page says, but not the lot.
    store.redraw(this.#auctionId);
  }

  // The button that was pressed may be hidden by now.
  #focusNext() {
    const next = [this.#guest, this.#other].find((node) => !node.hidden);
    next?.focus({ preventScroll: true });
  }

  // The store has the effect of a bid one frame before draw() gets it.
  get #latest() {
    return this.#model.store.auction(this.#auctionId) ?? this.#auction;
  }

  #setResult(resultFor) {
    this.#resultFor = resultFor;
    this.draw(this.#latest);
    // On phones the button is fixed to the lower edge, and may be far from this line.
    const isForUser = ['refused', 'beaten', 'done'].includes(this.#status.dataset.outcome);
    if (isForUser) this.#status.scrollIntoView({ block: 'nearest' });
  }
}

/**
 * One increment above or below an amount, and at least the lot's next bid. A lot without increments
 * has round steps of up to a tenth.
 * @param {Lot} auction
 * @param {number | null} amount
 * @param {1 | -1} sign
 */
function steppedBid(auction, amount, sign) {
  const least = nextBid(auction) ?? auction.current_bid;
  if (amount === null || amount < least) return least;
  if (auction.rules?.bids_on_steps) {
    return Math.max(least, stepsAround(auction, amount)[sign > 0 ? 'above' : 'below']);
  }
  const decimals = decimalsOf(auction.currency);
  const inRange = sign > 0 ? amount : amount - 10 ** -decimals;
  const step = incrementAt(inRange, auction.rules?.increments ?? null)
    || 10 ** Math.floor(Math.log10(Math.max(inRange / 10, 1)));
  return Math.max(least, Number((amount + sign * step).toFixed(decimals)));
}
