// The screen on the rostrum, readable from two metres.

import { shortened } from '../../../format/text.js';
import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { askWords, titleOf } from '../../../parts/live_words.js';
import { WakeLock } from '../../../parts/wake_lock.js';
import { texts } from '../../../texts/staff_texts.js';
import { saleHash } from '../frame/page_sale.js';
import { Block } from '../../common/live/block.js';
import { fitText, LotBoard } from '../../common/live/lot_board.js';
import { Pulse } from '../../common/live/pulse.js';
import { StaffFlags } from './staff_flags.js';

const DESCRIPTION_SHOWN = 700;

export class AuctioneerPage {
  title = texts.clerk.auctioneer;
  #block;
  #pulse;
  /** @type {string | null} */
  #saleId = null;
  #wakeLock = new WakeLock();
  #board = new LotBoard('12vw');
  #description = element('p', { className: 'live-description data' });
  #flags = new StaffFlags();
  #empty = element('p', { className: 'screen-empty', textContent: texts.clerk.noLot });
  #next = element('p', { className: 'live-next data' });
  #leave = element('a', { className: 'button', textContent: texts.room.leave });

  /** @param {Model} model */
  constructor(model) {
    this.#block = new Block(model);
    this.#pulse = new Pulse(model);
    this.#board.root.append(this.#description);
    /** @type {HTMLElement} */
    this.root = element('div', { className: 'view screen' },
      element('div', { className: 'live-wall live-rostrum' },
        element('h2', { className: 'visually-hidden', textContent: this.title }),
        this.#empty, this.#board.root, this.#flags.root,
        element('div', { className: 'row live-head' }, this.#next, this.#pulse.root,
          button(texts.room.fullScreen, () => this.root.requestFullscreen?.()), this.#leave)));
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open({ saleId }) {
    this.#saleId = saleId;
    this.#leave.href = saleHash(saleId, 'live');
    this.#wakeLock.hold();
  }

  close() {
    this.#pulse.close();
    this.#flags.draw(null);
    this.#wakeLock.release();
    if (document.fullscreenElement === this.root) document.exitFullscreen();
  }

  draw() {
    this.#block.follow(this.#saleId);
    const { current, coming: [next] } = this.#block;
    this.#empty.hidden = current !== null;
    this.#board.draw(current);
    setText(this.#description, shortened(current?.description ?? '', DESCRIPTION_SHOWN));
    fitText(this.#description);
    setText(this.#next, next === undefined ? ''
      : texts.clerk.next({ lot: titleOf(next), ask: askWords(next) }));
    this.tick();
  }

  tick() {
    this.#pulse.tick();
    this.#flags.draw(this.#block.current);
  }
}
