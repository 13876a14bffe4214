// A lot in the list: a link with the image, the number, the name, the price and the time.

import { formatPrice, formatRemaining } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { SOON_SECONDS, TEXT_SHOWN } from '../../../limits.js';
import { element, newId, setData, setText } from '../../../parts/element.js';
import { LotImage } from '../../../parts/lot_image.js';
import { notesOf } from '../../../parts/lot_notes.js';
import { hashOf } from '../../../parts/router.js';
import { standingWordOf } from '../../../parts/standing.js';
import { WatchButton } from '../../../parts/watch_button.js';
import { displayName } from '../../../state/account_names.js';
import { countedBids, isOpen, isSold, lotNumberOf, winnerOf } from '../../../state/auction.js';
import { fallenPrice, isPaused, isScheduled, isSealed } from '../../../state/rules.js';
import { isPlainHouse } from '../../../state/sales.js';
import { texts } from '../../../texts/texts.js';

// The widths of a card in auctions.css.
const IMAGE_SIZES = '(min-width: 68rem) 20rem, 46vw';
const LONG_PRICE = 13;

export class AuctionCard {
  #model;
  #auction = null;
  #image = new LotImage({ sizes: IMAGE_SIZES, isInList: true });
  #number = element('span', { className: 'card-number data' });
  #time = element('span', { className: 'time-left' });
  #link = element('a', { className: 'data' });
  #note = element('p', { className: 'card-note data' }); // for a tile whose name is its picture
  #price = element('span', { className: 'price' });
  #standing = element('span', { className: 'badge badge-standing' });
  #state = element('span', { className: 'card-state' });
  #leader = element('span', { className: 'card-leader data' });
  #watch;
  #isInList;
  #isPlain = false;
  #quick = null; // the controls for bidding and closing
  #selling = null; // the links for the lot's seller

  // isInList: in the main list, where the cards of a plain house have controls.
  constructor(auctionId, model, isInList = false) {
    this.#model = model;
    this.#isInList = isInList;
    this.#watch = new WatchButton(model);
    this.#link.href = hashOf(['auctions', auctionId]);
    const name = element('h3', { className: 'card-name', id: newId('auction') }, this.#link);
    const words = element('div', { className: 'card-words' },
      element('p', { className: 'card-line' }, this.#number, this.#time),
      name, this.#note,
      element('p', { className: 'card-line' },
        this.#price, this.#standing, this.#leader, this.#state));
    this.root = element('article', { className: 'card' },
      this.#image.root, words, this.#watch.root);
    this.root.setAttribute('aria-labelledby', name.id);
    this.root.dataset.auctionId = auctionId;
    this.root.addEventListener('animationend', () => this.root.classList.remove('is-raised'));
  }

  draw(auction) {
    const before = this.#auction;
    this.#auction = auction;
    this.#isPlain = this.#isInList && isPlainHouse(this.#model);
    this.#image.draw(auction);
    setText(this.#number, numberOf(auction) || shortened(auction.category, TEXT_SHOWN));
    if (before?.name !== auction.name) setText(this.#link, shortened(auction.name, TEXT_SHOWN));
    setText(this.#note, auction.images.length > 0 ? '' : notesOf(auction)[0] ?? auction.category);
    setData(this.root, 'status', auction.status);
    setData(this.root, 'picture', String(auction.images.length > 0));
    const standing = this.#model.standings.of(auction);
    this.#standing.hidden = standing === null;
    this.#state.hidden = standing !== null && !(this.#isPlain && isOpen(auction));
    setText(this.#standing, standingWordOf(standing, auction));
    setData(this.#standing, 'standing', standing ?? '');
    setText(this.#state, stateOf(auction));
    this.#watch.draw(auction);
    this.#drawSelling(auction);
    this.#drawPlain(auction);
    this.tick();
    if (before !== null && isOpen(auction) && countedBids(auction) > countedBids(before)) {
      this.root.classList.add('is-raised');
    }
  }

  // LotActions is missing until the deferred features are loaded.
  #drawSelling(auction) {
    const { identity, LotActions } = this.#model;
    if (this.#selling === null && LotActions !== undefined && identity.sells(auction)) {
      this.#selling = new LotActions(this.#model);
      this.root.append(this.#selling.root);
    }
    this.#selling?.draw(auction);
  }

  // QuickActions is missing until the deferred features are loaded.
  #drawPlain(auction) {
    const { identity, QuickActions } = this.#model;
    setData(this.root, 'sold', String(isSold(auction)));
    this.#leader.hidden = !this.#isPlain;
    if (!this.#isPlain) {
      this.#quick?.root.remove();
      this.#quick = null;
      return;
    }
    const leader = isOpen(auction) ? auction.highest_bidder : winnerOf(auction);
    const name = identity.is(leader) ? texts.plain.you : shortened(displayName(leader), TEXT_SHOWN);
    const count = isOpen(auction) ? '' : texts.list.bidCount({ count: countedBids(auction) });
    setText(this.#leader, [name, count].filter(Boolean).join(' · '));
    if (this.#quick === null && QuickActions !== undefined) {
      this.#quick = new QuickActions(auction, this.#model);
      this.#watch.root.before(this.#quick.root);
    }
    this.#quick?.draw(auction);
  }

  // Updates the time left, and the price of a Dutch lot.
  tick() {
    const auction = this.#auction;
    const now = this.#model.clock.now();
    const units = auction.units > 1 ? `${auction.units} × ` : '';
    const price = units + formatPrice(priceOf(auction, now), auction.currency);
    setText(this.#price, price);
    setData(this.#price, 'long', String(price.length > LONG_PRICE));
    const remaining = auction.closing_time - now;
    const isLast = isOpen(auction) && !isPaused(auction) && auction.closing_time > 0
      && remaining < SOON_SECONDS;
    setData(this.root, 'phase', isLast ? 'soon' : '');
    const time = timeOf(auction, remaining, now);
    // Beside cards that count down, "Open" would not say what is different.
    setText(this.#time, this.#isPlain && time === texts.lot.open ? texts.lot.noEnd : time);
  }
}

// "Lot 12", or '' if the number is unknown.
export function numberOf(auction) {
  const number = lotNumberOf(auction);
  return number === '' ? '' : texts.lot.number({ id: number });
}

export function priceOf(auction, now) {
  const { rules, current_bid: price } = auction;
  if (isOpen(auction) && rules?.dutch) return fallenPrice(auction, now).price;
  return rules?.price ?? price;
}

export function timeOf(auction, remaining, now) {
  if (!isOpen(auction)) return texts.lot.ended;
  if (isPaused(auction)) return texts.lot.paused;
  if (isScheduled(auction)) {
    if (auction.rules.opens_at === 0) return texts.lot.preview; // it opens with its sale
    return texts.list.opensIn({ time: formatRemaining(Math.max(1, auction.rules.opens_at - now)) });
  }
  if (auction.live) return stageOf(auction);
  return auction.closing_time > 0 ? formatRemaining(remaining) : texts.lot.open;
}

// Of a live lot that is not final.
export function stageOf({ live }) {
  return { ON_BLOCK: texts.lot.onBlock, KNOCKED_DOWN: texts.lot.sold, PASSED: texts.lot.unsold }[
    live.stage] ?? texts.lot.live;
}

// The result, or how bids are made.
export function stateOf(auction) {
  if (auction.cancelled) return texts.lot.cancelled;
  if (!isOpen(auction)) return isSold(auction) ? texts.lot.sold : texts.lot.unsold;
  if (isSealed(auction)) return texts.list.sealed;
  if (auction.rules?.dutch) return texts.list.falling;
  return texts.list.bidCount({ count: countedBids(auction) });
}
