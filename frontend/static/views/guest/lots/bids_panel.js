// All bids of a lot. Automatic bids are folded, except the one that made the current price.

import { formatPrice } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { element, setText, timeElement } from '../../../parts/element.js';
import { fold } from '../../../parts/fold.js';
import { VirtualList } from '../../../parts/virtual_list.js';
import { displayName } from '../../../state/account_names.js';
import { countedBids, isOpen } from '../../../state/auction.js';
import { isSealed } from '../../../state/rules.js';
import { voidedBids } from '../../../state/voided_bids.js';
import { texts } from '../../../texts/texts.js';
import { countOfBids } from '../../common/lots/auction_facts.js';

export class BidsPanel {
  #list;
  #auction = null;
  #drawnBids = -1;
  #showsAutomatic = false;
  #title = element('h3');
  #none = element('p', { className: 'empty' });
  #fold = element('button', {
    className: 'button button-quiet', type: 'button', hidden: true,
  });
  #rows = new VirtualList(texts.lot.bidsTitle, bidRow);

  // list: a BidList.
  constructor(list, requestDraw) {
    this.#list = list;
    this.root = fold(this.#title, this.#none, this.#rows.root, this.#fold);
    this.root.classList.add('bids');
    this.root.open = matchMedia('(min-width: 60rem)').matches;
    this.#fold.addEventListener('click', () => {
      this.#showsAutomatic = !this.#showsAutomatic;
      this.#drawRows();
      requestDraw();
    });
  }

  draw(auction, hasChanged) {
    this.#auction = auction;
    const { bids, loaded, problem } = this.#list;
    const isHidden = isOpen(auction) && isSealed(auction);
    setText(this.#title, isHidden || countedBids(auction) === 0
      ? texts.lot.bidsTitle : countOfBids(countedBids(auction)));
    const none = isHidden ? texts.lot.bidsHidden : texts.lot.noBids;
    this.#none.hidden = bids.length > 0 || (!loaded && problem === null);
    setText(this.#none, loaded || problem === null ? none : problem.message);
    if (!loaded || (bids.length === this.#drawnBids && !hasChanged)) return;
    this.#drawnBids = bids.length;
    this.#drawRows();
  }

  #drawRows() {
    const { bids } = this.#list;
    const { currency, corrections, live, sale_id: saleId } = this.#auction;
    // In the list of bids a correction looks like a retraction.
    const voidings = new Set(corrections.map(({ bid_number: number }) => bids[number]));
    // Only the house takes bids on a live lot back.
    for (const bid of live ? bids : []) if (bid.retracted_by !== '') voidings.add(bid);
    const voided = voidedBids(bids, corrections);
    const isFolded = ({ automatic }, i) => automatic && i < bids.length - 1;
    const count = bids.filter(isFolded).length;
    this.#fold.hidden = count === 0;
    setText(this.#fold, this.#showsAutomatic
      ? texts.lot.hideAutomatic : texts.lot.showAutomatic({ count }));
    this.#rows.root.hidden = bids.length === 0;
    this.#rows.draw(bids.filter((bid, i) => this.#showsAutomatic || !isFolded(bid, i))
      .map((bid) => ({
        ...bid, currency, saleId, isVoiding: voidings.has(bid), isVoided: voided.has(bid),
      })).reverse());
  }
}

function bidRow(bid) {
  return element('li', { className: bid.retracted_by === '' ? '' : 'bid-retraction' },
    element('span', { className: 'bid-bidder data' }, ...bidderCell(bid)),
    timeElement(bid.timestamp),
    element('span', { className: 'bid-amount' }, ...amountCell(bid)));
}

function amountCell({ amount, currency, retracted_by: retractedBy, isVoided }) {
  const money = formatPrice(amount, currency);
  const mark = (textContent) => element('span', { className: 'bid-mark label', textContent });
  if (isVoided) return [mark(texts.lot.bidVoided), element('s', {}, money)];
  return retractedBy === '' ? [money] : [mark(texts.lot.newPrice), money];
}

function bidderCell({ bidder, automatic, retracted_by: retractedBy, isVoiding, saleId }) {
  const nameOf = (one) => shortened(displayName(one, saleId), TEXT_SHOWN);
  if (isVoiding) return [texts.lot.voided({ bidder: nameOf(retractedBy) })];
  if (retractedBy !== '') {
    return [bidder === '' ? texts.lot.retractedAll({ bidder: nameOf(retractedBy) })
      : texts.lot.retracted({ bidder: nameOf(retractedBy), leader: nameOf(bidder) })];
  }
  const name = nameOf(bidder);
  const mark = element('span', { className: 'label', textContent: texts.lot.automatic });
  return automatic ? [name, ' ', mark] : [name];
}
