// Leads guests to the block: a banner on their pages, and a notice shortly before a watched lot.

import { LIVE_NOTICE_LOTS, TICK_MS } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { loadStyle } from '../../../parts/load_style.js';
import { addressIn, hashAt, hashOf } from '../../../parts/router.js';
import { isOpen } from '../../../state/auction.js';
import { texts } from '../../../texts/texts.js';
import { Block } from '../../common/live/block.js';

const WITH_BANNER = [undefined, 'auctions', 'sales', 'mine'];

export class LiveAlerts {
  #model;
  #notices;
  #block;
  #lot = element('span', { className: 'data' });
  #banner = element('a', { className: 'live-banner', hidden: true },
    element('strong', { textContent: texts.live.now }), this.#lot,
    element('span', { textContent: texts.live.join }));
  /** @type {Set<string>} */
  #announced = new Set();
  #isDue = false;

  /**
   * @param {Model} model
   * @param {import('../../common/notices.js').Notices} notices
   */
  constructor(model, notices) {
    this.#model = model;
    this.#notices = notices;
    this.#block = new Block(model);
    const update = () => this.#updateSoon();
    model.store.listen({ auction: update, snapshot: update, discarded: update });
    model.sales.listen(update);
    addEventListener('hashchange', () => this.#update());
    loadStyle('live.css').then(() => document.getElementById('main')?.prepend(this.#banner));
    update();
  }

  // Uses a timer, since a hidden page gets no animation frames and is where the notice matters
  // most.
  #updateSoon() {
    if (this.#isDue) return;
    this.#isDue = true;
    setTimeout(() => {
      this.#isDue = false;
      this.#update();
    }, TICK_MS);
  }

  #update() {
    const { sales, watchList } = this.#model;
    this.#block.follow(sales.current?.id ?? null);
    const { current: lot, coming } = this.#block;
    const [section, , page] = addressIn(hashAt()).path;
    // The banner stays between two lots, so that the page does not jump.
    const isRunning = lot !== null && (isOpen(lot) || coming.length > 0);
    this.#banner.hidden = !isRunning || !WITH_BANNER.includes(section) || page === 'live';
    if (lot === null) return;
    const href = hashOf(['sales', lot.sale_id ?? '', 'live']);
    this.#banner.href = href;
    setText(this.#lot, texts.lot.number({ id: lot.lot_number }));
    if (lot.live.stage !== 'ON_BLOCK' || section === 'screen' || section === 'operators') return;
    for (const [ahead, { id, name }] of [lot, ...coming.slice(0, LIVE_NOTICE_LOTS)].entries()) {
      if (this.#announced.has(id) || !watchList.has(id)) continue;
      this.#announced.add(id);
      if (ahead > 0) this.#notices.show('coming', { id, name, href },
        texts.live.comesIn({ lots: ahead }));
      else if (page !== 'live') this.#notices.show('coming', { id, name, href }, texts.live.isUp);
    }
  }
}
