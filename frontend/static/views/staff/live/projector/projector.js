// The part of the projector's page that covers the list while the auctioneer calls lots.

import { shortened } from '../../../../format/text.js';
import { SALE_NAME_SHOWN, SCREEN_RESULT_SECONDS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { titleOf } from '../../../../parts/live_words.js';
import { isOpen } from '../../../../state/auction.js';
import { isAfterHammer } from '../../../../state/live.js';
import { texts } from '../../../../texts/texts.js';
import { Block } from '../../../common/live/block.js';
import { LotBoard } from '../../../common/live/lot_board.js';
import { Pulse } from '../../../common/live/pulse.js';

export class Projector {
  #block;
  #pulse;
  #board = new LotBoard('50vw');
  #next = element('p', { className: 'live-next data' });
  #sponsor = element('p', { className: 'live-sponsor data' });
  #calledAt = -Infinity;
  #isCalling = false;

  /** @param {Model} model */
  constructor(model) {
    this.#block = new Block(model);
    this.#pulse = new Pulse(model);
    this.root = element('div', { className: 'live-wall live-projector', hidden: true },
      this.#board.root,
      element('div', { className: 'row live-head' }, this.#next, this.#sponsor, this.#pulse.root));
  }

  /** As of the last draw(). It stays true after the hammer until the room has read the result. */
  get isCalling() { return this.#isCalling; }

  /** True after a live lot, if further ones follow. */
  get isBetweenLots() { return this.#block.current !== null && this.#block.coming.length > 0; }

  /**
   * @param {string | null} saleId
   * @param {number} now
   * @param {Api.Sponsor[]} sponsors one of them is thanked after each hammer
   */
  draw(saleId, now, sponsors) {
    this.#block.follow(saleId);
    const { current: lot, coming: [next], lots } = this.#block;
    if (lots.length > 0) this.#pulse.tick();
    if (lot?.live.stage === 'ON_BLOCK') this.#calledAt = now;
    this.#isCalling = lot !== null && now - this.#calledAt <= SCREEN_RESULT_SECONDS;
    this.root.hidden = lot === null
      || (!isOpen(lot) && now - lot.closing_time > SCREEN_RESULT_SECONDS);
    this.#board.draw(lot);
    const sponsor = lot !== null && isAfterHammer(lot)
      ? sponsors[lots.indexOf(lot) % sponsors.length] : undefined;
    setText(this.#sponsor, sponsor === undefined ? ''
      : texts.items.thanksTo({ names: shortened(sponsor.name, SALE_NAME_SHOWN) }));
    setText(this.#next, next === undefined ? '' : texts.live.next({ lot: titleOf(next) }));
  }

  close() {
    this.#pulse.close();
  }
}
