// The three figures of the overview: the total, the guests, and the lots with bids.

import { SaleWatch } from '../../../../connection/sale_watch.js';
import { formatMoneyBriefly, formatWhole } from '../../../../format/locale.js';
import { POLL_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { hasBids } from '../../../../state/auction.js';
import { isForCharity } from '../../../../state/sales.js';
import { texts } from '../../../../texts/staff_texts.js';
import { saleHash } from '../../frame/page_sale.js';

/** Stands for a figure whose data has not been read. */
const UNKNOWN = '–';

class Figure {
  #label = element('h3');
  #value = element('span', { className: 'figure-value' });
  #goal = element('span', { className: 'figure-goal' });
  #detail = element('span');
  #link = element('a');
  #foot = element('p', { className: 'figure-detail' }, this.#detail, ' ', this.#link);

  /** @param {HTMLElement | string} bar */
  constructor(bar = '') {
    this.root = element('section', { className: 'figure' },
      this.#label, element('p', {}, this.#value, ' ', this.#goal), bar, this.#foot);
  }

  /** @param {string} words */
  drawGoal(words) {
    setText(this.#goal, words);
  }

  /**
   * @param {string} label
   * @param {string} value
   * @param {string} detail
   * @param {{words: string, href: string} | null} link
   */
  draw(label, value, detail, link = null) {
    setText(this.#label, label);
    setText(this.#value, value);
    setText(this.#detail, detail);
    this.#link.hidden = link === null;
    if (link === null) return;
    setText(this.#link, link.words);
    if (this.#link.hash !== link.href) this.#link.href = link.href;
  }
}

export class Figures {
  #model;
  #whole;
  #shares = [element('span'), element('span'), element('span')];
  #bar = element('div', { className: 'figure-bar' }, ...this.#shares);
  #total = new Figure(this.#bar);
  #guests = new Figure();
  #lots = new Figure();

  root = element('div', { className: 'figures' },
    this.#total.root, this.#guests.root, this.#lots.root);

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   */
  constructor(model, requestDraw) {
    this.#model = model;
    this.#whole = new SaleWatch(requestDraw, POLL_MS);
  }

  /**
   * @param {Api.Sale} sale
   * @param {Lot[]} lots
   * @param {Api.Guests['counts']} guests
   */
  draw(sale, lots, guests) {
    // Items and tickets can be sold before the sale opens.
    const isEarly = sale.state === 'PREVIEW';
    this.#whole.follow(isEarly && !sale.item_count ? null : sale.id);
    const raised = this.#whole.data?.sale?.raised;
    this.root.hidden = isEarly && !raised?.total && !sale.seats_taken;
    if (this.root.hidden) return;
    this.#drawRaised(sale, raised);
    this.#drawGuests(sale, guests);
    this.#drawLots(sale, lots);
  }

  /** @param {string} saleId */
  #hasAllLots(saleId) {
    const { store, backlog } = this.#model;
    return store.loaded && (backlog?.has(saleId) ?? !store.truncated);
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Sale['raised']} raised undefined until it is read
   */
  #drawRaised(sale, raised) {
    const { currency, item_count: all = 0, appeal_count: appeals = 0 } = sale;
    const parts = [raised?.lots ?? 0, raised?.gifts ?? 0, raised?.tickets ?? 0];
    const ofPrices = sale.ticket_count === all - appeals ? texts.overview.ofTickets
      : texts.overview.ofPrices;
    const words = [texts.overview.ofLots, texts.overview.ofGifts, ofPrices]
      .map((sentence, i) => sentence({ amount: formatMoneyBriefly(parts[i], currency) }))
      .filter((_, i) => parts[i] > 0);
    this.#drawBar(parts, sale);
    const [atEnd, soFar] = isForCharity(sale, this.#model.house)
      ? [texts.overview.raised, texts.overview.raisedSoFar]
      : [texts.overview.sold, texts.overview.soldSoFar];
    this.#total.draw(sale.state === 'CLOSED' ? atEnd : soFar,
      raised ? formatMoneyBriefly(raised.total, currency) : UNKNOWN,
      raised?.total === raised?.lots ? '' : words.join(' · '));
  }

  /**
   * The whole bar stands for the sale's goal, or for the total if that is higher.
   * @param {number[]} parts
   * @param {Api.Sale} sale
   */
  #drawBar(parts, { goal, currency }) {
    const whole = Math.max(goal ?? 0, parts.reduce((sum, part) => sum + part));
    this.#bar.hidden = !goal && parts.filter((part) => part > 0).length < 2;
    for (const [i, share] of this.#shares.entries()) {
      share.style.width = `${whole === 0 ? 0 : (100 * (parts[i] ?? 0)) / whole}%`;
    }
    this.#total.drawGoal(
      goal ? texts.overview.ofAll({ count: formatMoneyBriefly(goal, currency) }) : '');
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Guests['counts']} counts
   */
  #drawGuests({ id, state, ticket_count: tickets }, counts) {
    if (counts === undefined) {
      this.#guests.draw(texts.overview.guests, UNKNOWN, '');
      return;
    }
    const { coming, here } = counts;
    // Without tickets, those who bid without being on the list are guests too.
    const guests = tickets ? coming : Math.max(coming, counts.guests);
    const haveBid = texts.overview.haveBid({ count: counts.with_bids });
    if (here > 0) {
      this.#guests.draw(texts.overview.guestsHere, formatWhole(here),
        `${texts.overview.ofAll({ count: formatWhole(guests) })} · ${haveBid}`);
    } else if (guests > 0 || state === 'CLOSED') {
      this.#guests.draw(texts.overview.guests, formatWhole(guests), haveBid);
    } else {
      this.#guests.draw(texts.overview.guests, formatWhole(0), '',
        { words: texts.operators.cards, href: saleHash(id, 'cards') });
    }
  }

  /**
   * @param {Api.Sale} sale
   * @param {Lot[]} lots
   */
  #drawLots({ id }, lots) {
    if (!this.#hasAllLots(id)) {
      this.#lots.draw(texts.overview.lotsWithBids, UNKNOWN, '');
      return;
    }
    const offered = lots.filter(({ cancelled }) => !cancelled);
    const { length } = offered.filter(hasBids);
    const all = texts.overview.ofAll({ count: formatWhole(offered.length) });
    const without = offered.length - length;
    const link = without === 0 || !this.#model.identity.isOperator ? null : {
      words: texts.overview.without({ count: formatWhole(without) }),
      href: saleHash(id, 'lots', { show: 'unbid' }),
    };
    this.#lots.draw(texts.overview.lotsWithBids, formatWhole(length), link ? `${all} ·` : all,
      link);
  }
}
