// The reserve, a new online bid and a bid after the hammer, for the clerk and the auctioneer.

import { answerAt, Loader } from '../../../connection/loader.js';
import { auctionPath } from '../../../connection/writes.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { LIVE_NEW_BID_MS, POLL_MS } from '../../../limits.js';
import { element, setData, setText } from '../../../parts/element.js';
import { displayName } from '../../../state/account_names.js';
import { isAfterHammer } from '../../../state/live.js';
import { texts } from '../../../texts/staff_texts.js';

export class StaffFlags {
  #reserve = element('p', { className: 'live-reserve' });
  #news = element('p', { className: 'live-news data', role: 'status' });
  /** @type {LiveLot | null} */
  #lot = null;
  #bidAt = -Infinity;
  /** @type {Loader<Api.LateBid>} */
  #loader = new Loader(
    answerAt((id) => `${auctionPath(id)}/live`, (answer) => answer.late_bid !== undefined), {
      isQuiet: true, pauseMs: POLL_MS,
      onData: (answer) => { this.#late = answer.late_bid ?? this.#late; },
    });
  /** @type {Api.LateBid['late_bid']} */
  #late = null;
  root = element('div', { className: 'live-flags' }, this.#reserve, this.#news);

  /** @param {LiveLot | null} lot null also ends the requests */
  draw(lot) {
    if (lot?.id !== this.#lot?.id || lot?.live.sequence !== this.#lot?.live.sequence) {
      this.#follow(lot);
    }
    this.root.hidden = lot === null;
    if (lot === null) return;
    const isMet = lot.rules?.reserve_met ?? null;
    const reserve = isMet ? texts.clerk.reserveMet : texts.clerk.reserveNotMet;
    setText(this.#reserve, isMet === null ? texts.clerk.noReserve : reserve);
    setData(this.#reserve, 'met', String(isMet));
    const late = this.#late && texts.clerk.lateBid(
      { amount: formatMoneyBriefly(this.#late.amount, lot.currency),
        name: displayName(this.#late.bidder, lot.sale_id) });
    const bid = lot.live.source === 'online' ? texts.clerk.newOnline : texts.clerk.newAbsentee;
    setText(this.#news, late ?? (performance.now() - this.#bidAt < LIVE_NEW_BID_MS ? bid : ''));
    this.#reserve.hidden = late !== null;
    setData(this.#news, 'late', String(late !== null));
  }

  /** @param {LiveLot | null} lot */
  #follow(lot) {
    const before = this.#lot;
    const isNewBid = lot !== null && lot.id === before?.id && lot.bid_count > before.bid_count
      && (lot.current_bid > before.current_bid || before.highest_bidder === '');
    this.#bidAt = isNewBid && lot.live.source !== 'room' ? performance.now() : -Infinity;
    this.#lot = lot;
    this.#late = null;
    this.#loader.start(lot !== null && isAfterHammer(lot) ? lot.id : null);
  }
}
