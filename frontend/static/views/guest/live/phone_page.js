// A guest follows the block, and bids the ask with one button.

import { LIVE_COMING_SHOWN, LIVE_WAITING_MS } from '../../../limits.js';
import { CardLink } from '../../../parts/card_words.js';
import { element, setData, setText } from '../../../parts/element.js';
import { isKnockedDown, priceWords, titleOf } from '../../../parts/live_words.js';
import { hashOf } from '../../../parts/router.js';
import { listHashOf, saleNameOf } from '../../../parts/sale_words.js';
import { withReserve } from '../../../parts/standing_strip.js';
import { WakeLock } from '../../../parts/wake_lock.js';
import { hasBids } from '../../../state/auction.js';
import { texts } from '../../../texts/texts.js';
import { admissionHint, pollApproval } from '../lots/admission.js';
import { AskButton } from './ask_button.js';
import { Block } from '../../common/live/block.js';
import { LotBoard } from '../../common/live/lot_board.js';
import { LotList } from '../../common/live/lot_list.js';
import { Pulse } from '../../common/live/pulse.js';

const OTHERS = {
  room: texts.live.roomHasIt, online: texts.live.onlineHasIt, absentee: texts.live.absenteeHasIt,
};

export class PhonePage {
  title = texts.live.title;
  #model;
  #block;
  #pulse;
  #button;
  #cardLink;
  #saleId = '';
  #wakeLock = new WakeLock();
  #heading = element('h2', { className: 'data', textContent: this.title });
  #board = new LotBoard('12rem');
  #empty = element('p', { className: 'empty' });
  #standing = element('p', { className: 'standing', role: 'status' });
  #admission = element('p', { className: 'form-hint label live-admission' });
  #waiting = element('p', { className: 'note', textContent: texts.live.waiting, hidden: true });
  #details = element('a', { textContent: texts.live.details });
  #catalogue = element('a', { textContent: texts.live.catalogue });
  #items = element('a', { textContent: texts.sales.items });
  #video = element('a', { textContent: texts.live.video, target: '_blank', rel: 'noreferrer' });
  #coming = new LotList(texts.live.coming, linkTo);
  #won = new LotList(texts.live.won, linkTo);
  #changed = { state: '', at: 0 };

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#block = new Block(model);
    this.#pulse = new Pulse(model);
    this.#button = new AskButton(model);
    this.#cardLink = new CardLink(model.identity);
    this.root = element('div', { className: 'view live-phone' },
      element('div', { className: 'live-main' },
        element('div', { className: 'row live-head' }, this.#heading, this.#pulse.root),
        this.#empty, this.#board.root, this.#standing, this.#cardLink.root, this.#button.root,
        this.#admission, this.#waiting,
        element('p', { className: 'live-links' },
          this.#details, this.#video, this.#catalogue, this.#items)),
      element('div', {}, this.#coming.root, this.#won.root));
  }

  /** The page itself says where the user stands in this lot. */
  get auctionId() { return this.#block.current?.id ?? null; }

  /** @param {{path: string[]}} address */
  open({ path: [, id] }) {
    this.#saleId = id;
    this.#catalogue.href = listHashOf(id);
    this.#items.href = `${listHashOf(id)}/give`;
    this.#model.sales.choose(id);
    this.#model.sales.refresh();
    this.#wakeLock.hold();
  }

  close() {
    this.#pulse.close();
    this.#wakeLock.release();
  }

  draw() {
    this.#items.hidden = !this.#model.sales.find(this.#saleId)?.item_count;
    const { identity, standings } = this.#model;
    this.#block.follow(this.#saleId);
    const { sale, current: lot, coming, lots } = this.#block;
    setText(this.#heading, sale === undefined ? this.title : saleNameOf(sale));
    setText(this.#empty, this.#emptyWords());
    this.#cardLink.draw(sale, { onlyIfNeeded: true, lot: 'live' });
    const isBiddingAhead = coming.length > 0 || lot?.live.stage === 'ON_BLOCK';
    setText(this.#admission, isBiddingAhead ? admissionHint(this.#model, this.#saleId) ?? '' : '');
    this.#board.draw(lot);
    this.#standing.hidden = lot === null;
    this.#details.hidden = lot === null;
    if (lot !== null) {
      const [standing, words] = this.#standingIn(lot);
      setData(this.#standing, 'standing', standing);
      setText(this.#standing, words);
      this.#details.href = hashOf(['auctions', lot.id]);
    }
    const video = sale?.video_url ?? '';
    this.#video.hidden = !/^https?:\/\//i.test(video);
    if (!this.#video.hidden) this.#video.href = video;
    this.#coming.draw(coming.slice(0, LIVE_COMING_SHOWN), (one) => {
      if (identity.is(one.highest_bidder)) return texts.lot.leading;
      if (standings.of(one) === 'voided') return texts.lot.bidVoided;
      return standings.has(one.id) ? texts.lot.outbid : texts.live.leaveMaximum;
    });
    this.#won.draw(lots.filter((one) => isKnockedDown(one) && identity.is(one.highest_bidder)));
    this.tick();
  }

  tick() {
    const lot = this.#block.current;
    this.#pulse.tick();
    pollApproval(this.#model.identity, this.#saleId);
    this.#button.draw(lot, this.#pulse.isLost);
    const state = `${lot?.id} ${lot?.live.sequence}`;
    if (state !== this.#changed.state) this.#changed = { state, at: performance.now() };
    this.#waiting.hidden = lot?.live.stage !== 'ON_BLOCK' || this.#pulse.isLost
      || performance.now() - this.#changed.at < LIVE_WAITING_MS;
  }

  #emptyWords() {
    const { sales } = this.#model;
    const { sale, current, coming } = this.#block;
    if (current !== null && current.live.stage !== 'FINAL') return '';
    if (sales.loaded && sale === undefined) return texts.errors.missing;
    if (this.#block.isLoading) return texts.shell.loading;
    if (coming.length === 0) return texts.live.over;
    return current === null ? texts.live.noLot : '';
  }

  /** @param {LiveLot} lot */
  #standingIn(lot) {
    const { identity, standings } = this.#model;
    const isOwn = identity.is(lot.highest_bidder);
    const price = priceWords(lot);
    if (isKnockedDown(lot)) {
      if (isOwn) return ['won', texts.live.soldToYou({ price })];
      const isInRoom = lot.live.source === 'room';
      return ['lost', (isInRoom ? texts.live.soldInRoom : texts.live.soldToOther)({ price })];
    }
    if (lot.live.stage !== 'ON_BLOCK') return ['lost', texts.lot.unsoldWords];
    if (isOwn) return ['leading', withReserve(texts.live.youHaveIt({ price }), lot)];
    const words = hasBids(lot)
      ? OTHERS[lot.live.source ?? 'room']({ price }) : texts.live.nobodyHasIt;
    if (standings.of(lot) === 'voided') return ['', `${texts.lot.ownVoided} ${words}`];
    const isOutbid = hasBids(lot) && standings.has(lot.id);
    return isOutbid ? ['outbid', `${texts.live.outbid} ${words}`] : ['', words];
  }
}

/** @param {LiveLot} lot */
function linkTo(lot) {
  return element('a', {
    className: 'data lone-link', name: lot.id, href: hashOf(['auctions', lot.id]),
    textContent: titleOf(lot),
  });
}
