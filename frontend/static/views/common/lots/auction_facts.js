// Price and time on the page of a lot.

import {
  formatEventTime, formatPrice, formatRemaining, formatSpan, formatTime, formatWhole,
} from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { EXTENDED_SHOWN_SECONDS, SOON_SECONDS, TEXT_SHOWN } from '../../../limits.js';
import { element, setData, setText } from '../../../parts/element.js';
import { displayName } from '../../../state/account_names.js';
import { countedBids, hasBids, isOpen } from '../../../state/auction.js';
import {
  fallenPrice, isAtItsLastEnd, isPaused, isScheduled, isSealed,
} from '../../../state/rules.js';
import { texts } from '../../../texts/texts.js';
import { stageOf } from './auction_card.js';

// The price, the leading bidder and the number of bids.
export class AuctionPrice {
  #clock;
  #auction = null;
  #label = element('span', { className: 'label' });
  #price = element('span', { className: 'price' });
  #leader = element('span', { className: 'leader' });
  #leaderName = element('span', { className: 'data' });
  #before = element('span');
  #count = element('span', { className: 'bid-count' });

  constructor(clock) {
    this.#clock = clock;
    this.#leader.append(this.#before, this.#leaderName, this.#count);
    this.root = element('div', { className: 'price-box' }, this.#label, this.#price, this.#leader);
  }

  draw(auction) {
    this.#auction = auction;
    const { label, price, before, name, count } = factsOf(auction);
    setText(this.#label, label);
    setText(this.#before, name === undefined ? before : `${before} `);
    setText(this.#leaderName, name === undefined ? ''
      : shortened(displayName(name, auction.sale_id), TEXT_SHOWN));
    setText(this.#count, count ? ` · ${countOfBids(count)}` : '');
    setText(this.#price, formatPrice(price, auction.currency));
    this.tick();
  }

  // Updates the price of a Dutch auction.
  tick() {
    const auction = this.#auction;
    if (!auction?.rules?.dutch || !isOpen(auction)) return;
    const { price } = fallenPrice(auction, this.#clock.now());
    setText(this.#price, formatPrice(price, auction.currency));
  }
}

function factsOf(auction) {
  const { current_bid: price, starting_bid: start, highest_bidder: leader, rules } = auction;
  const count = countedBids(auction);
  if (!isOpen(auction)) return resultOf(auction);
  if (rules?.dutch) {
    const floor = formatPrice(rules.dutch.floor, auction.currency);
    return { label: texts.lot.priceNow, price: start, before: texts.lot.fallsTo({ floor }) };
  }
  if (isSealed(auction)) {
    return { label: texts.lot.lowestBid, price: start, before: texts.lot.hiddenBids };
  }
  if (auction.live?.stage === 'KNOCKED_DOWN') {
    return { label: texts.lot.soldFor, price, before: texts.lot.to, name: leader, count };
  }
  if (hasBids(auction)) {
    return { label: texts.lot.highestBid, price, before: texts.lot.by, name: leader, count };
  }
  const before = isScheduled(auction) ? texts.lot.notOpen : texts.lot.noBids;
  return { label: texts.lot.startingBid, price, before };
}

// The same for a lot that is over.
function resultOf(auction) {
  const { current_bid: price, highest_bidder: leader, rules } = auction;
  const count = countedBids(auction);
  if (rules?.outcome === 'SOLD') {
    return { label: texts.lot.soldFor, price: rules.price ?? price, before: texts.lot.to,
      name: rules.winner, count };
  }
  if (auction.isVoided) {
    return { label: texts.lot.unsold, price, before: texts.corrections.voidResult, count };
  }
  const bids = hasBids(auction);
  const label = bids ? texts.lot.highestBid : texts.lot.startingBid;
  if (auction.cancelled) return { label, price, before: texts.lot.withdrawn, count };
  if (bids && !rules?.outcome) {
    return { label: texts.lot.soldFor, price, before: texts.lot.to, name: leader, count };
  }
  let before = texts.lot.nobodyBid;
  if (bids) before = rules.reserve_met === false ? texts.lot.reserveNotMet : texts.lot.unsold;
  return { label, price, before, count };
}

export function countOfBids(count) {
  return texts.lot.bids({ count });
}

// The day and time of the end, by the clock of this device. A pause moves the end by an unknown
// time. The bid form says when a lot opens.
export function endWords(auction) {
  const end = auction.closing_time;
  return isOpen(auction) && !isPaused(auction) && end > 0
    ? texts.rules.ends({ time: formatEventTime(end, undefined) }) : '';
}

// The time left, or the end. tick() updates it.
export class AuctionTime {
  #clock;
  #auction = null;
  #extension = null; // { seconds, until }: shown for a while after an extension
  #label = element('span', { className: 'label' });
  #time = element('span', { className: 'time-left' });

  constructor(clock) {
    this.#clock = clock;
    this.root = element('div', { className: 'time' }, this.#label, this.#time);
  }

  draw(auction) {
    const before = this.#auction;
    if (before?.rules && before.rules.extensions < (auction.rules?.extensions ?? 0)) {
      this.#extension = {
        seconds: Math.round(auction.closing_time - before.closing_time),
        until: this.#clock.now() + EXTENDED_SHOWN_SECONDS,
      };
    }
    this.#auction = auction;
    this.tick();
  }

  tick() {
    const auction = this.#auction;
    if (auction === null) return;
    if (!isOpen(auction)) {
      const label = auction.status === 'ENDED' ? texts.lot.ended : texts.lot.closed;
      this.#show(label, auction.closing_time > 0 ? formatTime(auction.closing_time) : '', 'over');
    } else if (isPaused(auction)) {
      this.#show(texts.lot.bidding, texts.lot.paused, 'endless');
    } else if (isScheduled(auction) && auction.rules.opens_at === 0) {
      this.#show(texts.lot.bidding, texts.lot.notOpen, 'endless'); // it opens with its sale
    } else if (isScheduled(auction)) {
      const remaining = auction.rules.opens_at - this.#clock.now();
      this.#show(texts.lot.opensIn, formatRemaining(remaining, texts.lot.openingNow), 'endless');
    } else if (auction.live) {
      this.#show(texts.lot.bidding, stageOf(auction), 'endless');
    } else if (auction.rules?.dutch) {
      this.#countFall(auction);
    } else if (auction.closing_time > 0) {
      this.#count(auction);
    } else {
      this.#show(texts.lot.timeLeft, texts.lot.noEnd, 'endless');
    }
  }

  #countFall(auction) {
    const now = this.#clock.now();
    const { fallsAt } = fallenPrice(auction, now);
    if (fallsAt === null) this.#show(texts.lot.lowestPrice, texts.lot.reached, 'endless');
    else this.#show(texts.lot.fallsIn, formatRemaining(fallsAt - now), 'endless');
  }

  #count(auction) {
    const now = this.#clock.now();
    const remaining = auction.closing_time - now;
    const phase = remaining < SOON_SECONDS ? 'soon' : 'running';
    let label = phase === 'running' ? texts.lot.timeLeft : texts.lot.endingSoon;
    if (now < this.#extension?.until) {
      const span = formatSpan(this.#extension.seconds);
      label = isAtItsLastEnd(auction) ? texts.lot.lastExtension({ span })
        : texts.lot.extendedBy({ span });
    }
    this.#show(label, formatRemaining(remaining, texts.lot.endingNow), phase);
  }

  #show(label, words, phase) {
    setText(this.#label, label);
    setText(this.#time, words);
    setData(this.root, 'phase', phase);
  }
}
