// The page of one lot: images, the box for bids, description, bids, rules and proof.

import { BidList } from '../../../connection/bid_list.js';
import { auctionPath } from '../../../connection/writes.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { element, setData, setText } from '../../../parts/element.js';
import { fold } from '../../../parts/fold.js';
import { unitWords } from '../../../parts/live_words.js';
import { notesOf, worthOf } from '../../../parts/lot_notes.js';
import { publishHeight } from '../../../parts/published_height.js';
import { hashOf } from '../../../parts/router.js';
import { listHashOf, saleNameOf } from '../../../parts/sale_words.js';
import { ShareLink } from '../../../parts/share_link.js';
import { StandingStrip } from '../../../parts/standing_strip.js';
import { WatchButton } from '../../../parts/watch_button.js';
import { isOpen } from '../../../state/auction.js';
import { feesOf } from '../../../state/fees.js';
import { ownOffer } from '../../../state/own_offers.js';
import { isSealed } from '../../../state/rules.js';
import { NO_SALE } from '../../../state/sales.js';
import { texts } from '../../../texts/texts.js';
import { LotActions } from '../../common/lots/lot_actions.js';
import { AuctionActions } from './auction_actions.js';
import { numberOf } from '../../common/lots/auction_card.js';
import { AuctionPrice, AuctionTime, endWords } from '../../common/lots/auction_facts.js';
import { BidForm } from './bid_form.js';
import { BidsPanel } from './bids_panel.js';
import { CorrectionsPanel } from './corrections_panel.js';
import { Gallery } from './gallery.js';
import { RulesPanel, SellerPanel } from './rules_panel.js';

export class AuctionPage {
  #model;
  #requestDraw;
  #id = null;
  #parts = null; // the nodes for the current lot
  #heading = element('h2', { className: 'lot-title data' });
  #back = element('a', { className: 'back data' });
  #trouble = element('p', { className: 'empty' });
  #body = element('div', { className: 'lot' });

  constructor(model, requestDraw) {
    this.#model = model;
    this.#requestDraw = requestDraw;
    this.root = element('div', { className: 'view auction-page' },
      this.#back, this.#trouble, this.#body);
  }

  get title() {
    const auction = this.#model.store.auction(this.#id);
    if (auction !== undefined) return shortened(auction.name, TEXT_SHOWN);
    return [texts.lot.missing, texts.lot.removed].find((one) => one === this.#trouble.textContent)
      ?? null;
  }

  get auctionId() { return this.#id; }

  open({ path: [, id] }) {
    if (this.#id === id) return;
    this.#leave();
    this.#id = id;
    setText(this.#heading, texts.list.title); // an id is no name, and no number in the catalogue
    this.#parts = new Parts(id, this.#model, this.#requestDraw, this.#heading);
    this.#body.replaceChildren(...this.#parts.nodes);
  }

  close() {
    this.#leave();
  }

  draw(changes) {
    const auction = this.#model.store.auction(this.#id);
    const missing = auction === undefined;
    setData(this.root, 'status', missing ? 'MISSING' : auction.status);
    setData(document.body, 'lot', this.root.dataset.status);
    this.#drawSale(auction);
    this.#trouble.hidden = !missing;
    this.#parts.show(!missing);
    if (missing) {
      setText(this.#trouble, this.#parts.emptyMessage());
      return;
    }
    setText(this.#heading, auction.name);
    this.#parts.draw(auction, changes);
  }

  tick() {
    this.#parts?.tick();
  }

  // The lot's sale becomes the one that the page shows.
  #drawSale(auction) {
    const { sales } = this.#model;
    if (auction !== undefined && sales.loaded && auction.sale_id !== (sales.current?.id ?? null)) {
      sales.choose(auction.sale_id ?? NO_SALE);
    }
    const { current, chosen } = sales;
    this.#back.setAttribute('href', listHashOf(chosen));
    setText(this.#back, `← ${current === null ? texts.lot.back : saleNameOf(current)}`);
  }

  #leave() {
    delete document.body.dataset.lot;
    this.#parts?.close();
    this.#parts = null;
    this.#id = null;
  }
}

class Parts {
  #id;
  #model;
  #gallery = new Gallery();
  #number = element('p', { className: 'lot-number data' });
  #estimate = element('p', { className: 'lot-note' });
  #units = element('p', { className: 'lot-note' });
  #notes = element('p', { className: 'lot-note data' });
  #end = element('p', { className: 'lot-end' });
  #watch;
  #standing;
  #price;
  #time;
  #bidForm;
  #seller = new SellerPanel();
  #actions;
  #selling;
  #bar;
  #stopMeasuring;
  #description = element('p', { className: 'lot-description data' });
  #bids;
  #bidsPanel;
  #corrections = new CorrectionsPanel();
  #rules = new RulesPanel();
  #proof;
  #receipts;
  #sale;
  #details;

  constructor(id, model, requestDraw, heading) {
    this.#id = id;
    this.#model = model;
    this.#watch = new WatchButton(model);
    this.#standing = new StandingStrip(model.standings);
    this.#price = new AuctionPrice(model.clock);
    this.#time = new AuctionTime(model.clock);
    this.#bidForm = new BidForm(id, model);
    this.#actions = new AuctionActions(id, model);
    this.#selling = new LotActions(model);
    this.#bids = new BidList(model.store, id, requestDraw);
    this.#bidsPanel = new BidsPanel(this.#bids, requestDraw);
    const link = (href, textContent, more = {}) => element('a', { href, textContent, ...more });
    this.#proof = link(`${auctionPath(id)}/proof`, texts.lot.proof, {
      download: `proof-${id}.jsonl`,
    });
    this.#receipts = link(hashOf(['mine', 'bids'], { auction: id }), texts.lot.receipts);
    // Fixed to the lower edge of phones.
    this.#bar = element('div', { className: 'bid-bar' },
      this.#standing.root, this.#price.root, this.#time.root, this.#bidForm.main,
      this.#bidForm.cost);
    this.#stopMeasuring = publishHeight(this.#bar, '--bid-bar-height');
    const title = element('h3', { className: 'visually-hidden', textContent: texts.bid.section });
    this.#sale = element('section', { className: 'sale' }, title,
      this.#bar, this.#bidForm.root, this.#actions.buy, this.#seller.root,
      this.#selling.root, this.#actions.root);
    this.#details = element('div', { className: 'lot-details' },
      this.#description, this.#corrections.root,
      element('div', {}, this.#bidsPanel.root, this.#rules.root, fold(texts.lot.more,
        element('p', { textContent: texts.lot.proofWords }),
        element('p', { className: 'proof-links' }, this.#proof, this.#receipts,
          link('#/verify', texts.lot.verify),
          link(hashOf(['history'], { auction: id }), texts.lot.events)))));
    this.nodes = [
      this.#gallery.root,
      element('div', { className: 'lot-side' },
        element('div', { className: 'lot-line label' }, this.#number, this.#watch.root,
          new ShareLink(() => `lots/${encodeURIComponent(id)}`).root),
        heading, this.#notes, this.#estimate, this.#units, this.#end, this.#sale),
      this.#details,
    ];
  }

  show(isThere) {
    for (const node of [this.#gallery.root, this.#number, this.#end, this.#sale, this.#details]) {
      node.hidden = !isThere;
    }
  }

  emptyMessage() {
    const { problem } = this.#bids;
    const { store } = this.#model;
    if (store.isDiscarded(this.#id)) return texts.lot.removed;
    if (!store.loaded || problem === null) return texts.list.waiting;
    return problem.status === 404 ? texts.lot.missing : problem.message;
  }

  draw(auction, changes) {
    setText(this.#number,
      [numberOf(auction), auction.category].filter((text) => text !== '').join(' · '));
    setText(this.#estimate, worthOf(auction).join(' · '));
    setText(this.#units, unitWords(auction, auction.rules?.price ?? auction.current_bid));
    setText(this.#notes, notesOf(auction).join(' · '));
    setText(this.#end, endWords(auction));
    this.#watch.draw(auction);
    this.#gallery.draw(auction);
    const fees = feesOf(auction, this.#model.sales);
    const { identity, sales } = this.#model;
    const paysOnline = identity.account !== null
      && Boolean(sales.find(auction.sale_id)?.takes_cards);
    this.#standing.draw(auction, ownOffer(auction, identity), fees, paysOnline);
    this.#price.draw(auction);
    this.#time.draw(auction);
    this.#bidForm.draw(auction);
    this.#seller.draw(auction, this.#model.identity);
    this.#rules.draw(auction, fees);
    this.#corrections.draw(auction, changes.all || changes.people);
    this.#actions.draw(auction);
    this.#selling.draw(auction);
    // A proof shows the number of bids, which is secret until the end.
    this.#proof.hidden = isOpen(auction) && isSealed(auction);
    this.#receipts.hidden = !this.#model.identity.mayBid;
    setText(this.#description, auction.description);
    this.#bidsPanel.draw(auction, changes.all || changes.people || changes.ids.has(this.#id));
  }

  tick() {
    this.#price.tick();
    this.#time.tick();
    this.#bidForm.tick();
  }

  close() {
    this.#bids.close();
    this.#stopMeasuring();
  }
}
