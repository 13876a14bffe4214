// The newest public bids of a sale, from the events that the page has received.

import { formatMoneyBriefly } from '../../../../format/locale.js';
import { shortened } from '../../../../format/text.js';
import { OVERVIEW_BIDS_SHOWN, SALE_NAME_SHOWN } from '../../../../limits.js';
import {
  element, replaceKeepingFocus, setText, svgElement, timeElement,
} from '../../../../parts/element.js';
import { LotImage } from '../../../../parts/lot_image.js';
import { hashOf } from '../../../../parts/router.js';
import { displayName } from '../../../../state/account_names.js';
import { hasBids } from '../../../../state/auction.js';
import { paddleIn } from '../../../../state/sale_paddles.js';
import { texts } from '../../../../texts/staff_texts.js';
import { agoWords, minuteWords } from '../state_words.js';

/** @typedef {{lot: Lot, timestamp: number, bidder: string, amount: number}} Bid */

// The chart is this many units wide and high, and is stretched to its box.
const SIZE = 100;

export class NewestBids {
  #store;
  #clock;
  #area = svgElement('polygon');
  #line = svgElement('polyline');
  #caption = element('figcaption');
  #chart = element('figure', { className: 'bids-chart' }, this.#caption, svgElement('svg',
    { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    this.#area, this.#line));
  #list = element('ol', { className: 'newest-bids' });
  #box = element('div', { className: 'bids-box' }, this.#chart, this.#list);
  #empty = element('p', { className: 'empty', textContent: texts.overview.noBids });
  #drawn = '';

  root = element('section', {},
    element('h3', { textContent: texts.overview.bids }), this.#box, this.#empty);

  /** @param {Model} model */
  constructor({ store, clock }) {
    this.#store = store;
    this.#clock = clock;
  }

  /** @param {Api.Sale} sale */
  draw({ id, state }) {
    const retractions = this.#store.events.map(({ event }) => event)
      .filter(({ retraction }) => retraction !== null);
    const all = this.#store.events.flatMap(({ event: { auction_id: lotId, bid, timestamp } }) => {
      const lot = this.#store.auction(lotId);
      // A bid above the lot's price, or above that after a later retraction, has been taken back.
      const counts = bid !== null && lot?.sale_id === id && hasBids(lot)
        && bid.amount <= lot.current_bid && !retractions.some((one) => (one.auction_id === lotId
          && one.timestamp >= timestamp && bid.amount > Number(one.retraction?.amount)));
      return counts ? [{ lot, timestamp, ...bid }] : [];
    }).reverse();
    // Drop duplicates, since a bid from the room causes a second event when its bidder is named.
    const known = all.filter(({ lot, amount }, i) => (
      lot !== all[i - 1]?.lot || amount !== all[i - 1].amount));
    const bids = known.slice(0, OVERVIEW_BIDS_SHOWN);
    this.root.hidden = state === 'PREVIEW' || (state === 'CLOSED' && bids.length === 0);
    this.#box.hidden = bids.length === 0;
    this.#empty.hidden = bids.length > 0;
    this.#drawChart(known.map(({ timestamp }) => timestamp).reverse());
    const drawn = JSON.stringify(bids.map(({ lot, timestamp, bidder, amount }) => (
      [lot.id, lot.name, timestamp, displayName(bidder, lot.sale_id), amount])));
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    replaceKeepingFocus(this.#list, ...bids.map(rowOf));
    this.drawTimes();
  }

  drawTimes() {
    for (const time of this.#list.querySelectorAll('time')) {
      if (time.dateTime === '') continue;
      setText(time, agoWords(Date.parse(time.dateTime) / 1000, this.#clock.now()));
    }
  }

  /**
   * Draws how the number of bids has grown.
   * @param {number[]} times oldest first
   */
  #drawChart(times) {
    const [first] = times;
    const span = times[times.length - 1] - first;
    this.#chart.hidden = times.length <= OVERVIEW_BIDS_SHOWN || span <= 0;
    if (this.#chart.hidden) return;
    const points = times.map((time, i) => (
      `${(SIZE * (time - first)) / span},${SIZE - (SIZE * (i + 1)) / times.length}`)).join(' ');
    this.#line.setAttribute('points', points);
    this.#area.setAttribute('points', `0,${SIZE} ${points} ${SIZE},${SIZE}`);
    setText(this.#caption,
      texts.overview.bidsSince({ count: times.length, time: minuteWords(first) }));
  }
}

/** @param {Bid} bid */
function rowOf({ lot, timestamp, bidder, amount }) {
  const image = new LotImage({ sizes: '3rem', isInList: true });
  image.draw(lot);
  const name = displayName(bidder, lot.sale_id);
  const paddle = /^#\d+$/.test(bidder) && lot.sale_id && paddleIn(lot.sale_id, bidder.slice(1));
  return element('li', {}, image.root,
    element('div', {},
      element('a', {
        className: 'data', href: hashOf(['auctions', lot.id]), name: `bid-${lot.id}-${amount}`,
        textContent: `${lot.lot_number} · ${shortened(lot.name, SALE_NAME_SHOWN)}`,
      }),
      element('p', { className: 'label' }, timeElement(timestamp), paddle ? '' : ' · ',
        element('span', { className: paddle ? 'visually-hidden' : 'data' }, ` ${name}`))),
    paddle ? element('span', { className: 'bid-paddle data', ariaHidden: 'true', title: name },
      paddle) : '',
    element('b', { textContent: formatMoneyBriefly(amount, lot.currency) }));
}
