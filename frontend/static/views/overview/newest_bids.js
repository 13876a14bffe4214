// The newest public bids of a sale, from the events that the page has received.

import { formatMoneyBriefly } from '../../format/locale.js';
import { shortened } from '../../format/text.js';
import { OVERVIEW_BIDS_SHOWN, SALE_NAME_SHOWN } from '../../limits.js';
import { element, replaceKeepingFocus, timeElement } from '../../parts/element.js';
import { LotImage } from '../../parts/lot_image.js';
import { hashOf } from '../../parts/router.js';
import { displayName } from '../../state/account_names.js';
import { hasBids } from '../../state/auction.js';
import { texts } from '../../texts/staff_texts.js';

export class NewestBids {
  #store;
  #list = element('ol', { className: 'newest-bids' });
  #empty = element('p', { className: 'empty', textContent: texts.overview.noBids });
  #drawn = '';

  root = element('section', {},
    element('h3', { textContent: texts.overview.bids }), this.#list, this.#empty);

  /** @param {Model} model */
  constructor({ store }) {
    this.#store = store;
  }

  /** @param {Api.Sale} sale */
  draw({ id, state }) {
    const all = this.#store.events.flatMap(({ event: { auction_id: lotId, bid, timestamp } }) => {
      const lot = this.#store.auction(lotId);
      // A bid above the lot's price has been retracted or voided.
      const counts = bid !== null && lot?.sale_id === id && hasBids(lot)
        && bid.amount <= lot.current_bid;
      return counts ? [{ lot, timestamp, ...bid }] : [];
    }).reverse();
    // Drop duplicates, since a bid from the room causes a second event when its bidder is named.
    const bids = all.filter(({ lot, amount }, i) => (
      lot !== all[i - 1]?.lot || amount !== all[i - 1].amount)).slice(0, OVERVIEW_BIDS_SHOWN);
    this.root.hidden = state === 'PREVIEW' || (state === 'CLOSED' && bids.length === 0);
    this.#list.hidden = bids.length === 0;
    this.#empty.hidden = bids.length > 0;
    const drawn = JSON.stringify(bids.map(({ lot, timestamp, bidder, amount }) => (
      [lot.id, lot.name, timestamp, displayName(bidder, lot.sale_id), amount])));
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    replaceKeepingFocus(this.#list, ...bids.map(rowOf));
  }
}

/** @param {{lot: Lot, timestamp: number, bidder: string, amount: number}} bid */
function rowOf({ lot, timestamp, bidder, amount }) {
  const image = new LotImage({ sizes: '3rem', isInList: true });
  image.draw(lot);
  return element('li', {}, image.root,
    element('div', {},
      element('a', {
        className: 'data', href: hashOf(['auctions', lot.id]), name: `bid-${lot.id}-${amount}`,
        textContent: `${lot.lot_number} · ${shortened(lot.name, SALE_NAME_SHOWN)}`,
      }),
      element('p', {}, timeElement(timestamp), ' · ',
        element('span', { className: 'data', textContent: displayName(bidder, lot.sale_id) }))),
    element('b', { textContent: formatMoneyBriefly(amount, lot.currency) }));
}
