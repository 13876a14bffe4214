// The projector's pages without lots: the welcome, the sponsors, and the thanks at the end.

import { shortened } from '../../../../format/text.js';
import {
  SALE_NAME_SHOWN, SCREEN_PAGE_SECONDS, SCREEN_SPONSORS, SCREEN_SPONSORS_EVERY, TEXT_SHOWN,
} from '../../../../limits.js';
import { element, setData, setText } from '../../../../parts/element.js';
import { Picture, pictureOf } from '../../../../parts/picture.js';
import { saleNameOf, whenAndWhere } from '../../../../parts/sale_words.js';
import { texts } from '../../../../texts/staff_texts.js';
import { fitText } from '../../../common/live/lot_board.js';
import { CodeFigure } from './screen_codes.js';

/** @typedef {'welcome' | 'sponsors' | 'thanks'} Message */

export class MessageBoard {
  #model;
  #codes;
  #cover = new Picture('screen-cover');
  #heading = element('h3', { className: 'data' });
  #total = element('p', { className: 'screen-total' });
  #words = element('p', { className: 'screen-story data' });
  #sponsors = element('ol', { className: 'screen-sponsors' });
  #sponsorsDrawn = '';
  #code = new CodeFigure();
  root = element('section', { className: 'screen-message', hidden: true },
    element('div', {}, this.#cover.root, this.#heading, this.#total, this.#words, this.#sponsors),
    this.#code.root);

  /**
   * @param {Model} model
   * @param {import('./screen_codes.js').ScreenCodes} codes
   */
  constructor(model, codes) {
    this.#model = model;
    this.#codes = codes;
  }

  /**
   * @param {Message | null} message
   * @param {Api.Sale | null} sale
   * @param {{total: string, scan: string, now: number}} facts the sentences with the sale's total,
   *   and below the code that leads to its lots
   */
  draw(message, sale, { total, scan, now }) {
    this.root.hidden = message === null || sale === null;
    if (message === null || sale === null) return;
    const { house } = this.#model;
    const [heading, words] = {
      welcome: [saleNameOf(sale), whenAndWhere(sale, house)],
      sponsors: [texts.event.sponsors, ''],
      thanks: [texts.projector.thankYou, house.profile.payment || texts.projector.payAtDesk],
    }[message];
    setData(this.root, 'message', message);
    this.#cover.draw(message === 'welcome' ? sale.cover : null);
    setText(this.#heading, heading);
    fitText(this.#heading);
    setText(this.#total, message === 'thanks' ? total : '');
    setText(this.#words, shortened(words.replace(/\s*\n\s*/g, ' · '), TEXT_SHOWN));
    this.#drawSponsors(message === 'sponsors' ? sale.sponsors ?? [] : [], now);
    if (message === 'thanks') this.#code.draw(this.#codes.find('pay'), texts.projector.scanToPay);
    else this.#code.draw(message === 'welcome' ? this.#codes.find('join') : undefined, scan);
  }

  /**
   * @param {Api.Sponsor[]} all
   * @param {number} now
   */
  #drawSponsors(all, now) {
    // The sponsors appear now and then between the pages of lots. Each appearance starts one page
    // of sponsors later, so that all of them are shown in time.
    const pages = Math.max(1, Math.ceil(all.length / SCREEN_SPONSORS));
    const slot = Math.floor(now / SCREEN_PAGE_SECONDS);
    const turn = Math.floor(slot / SCREEN_SPONSORS_EVERY);
    const page = ((slot % SCREEN_SPONSORS_EVERY) + turn) % pages;
    const shown = all.filter((_, i) => i % pages === page);
    if (JSON.stringify(shown) === this.#sponsorsDrawn) return;
    this.#sponsorsDrawn = JSON.stringify(shown);
    this.#sponsors.replaceChildren(...shown.map(({ name, logo }) => element('li', {},
      pictureOf(logo),
      element('span', { className: 'data', textContent: shortened(name, SALE_NAME_SHOWN) }))));
  }
}
