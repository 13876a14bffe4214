// The projector's part for an appeal: a strip below the lots, or the whole screen.

import { ItemWatch } from '../../../../connection/items.js';
import { formatMoneyBriefly } from '../../../../format/locale.js';
import { POLL_MS, SCREEN_APPEAL_MS } from '../../../../limits.js';
import { element, setText } from '../../../../parts/element.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isAppeal, ItemProgress, levelTextOf, thanksWords } from '../../../common/item_progress.js';
import { fitText } from '../../../common/live/lot_board.js';
import { CodeFigure } from './screen_codes.js';

export class AppealBoard {
  /** @type {Api.Item[]} */
  #before = [];
  #latest = { id: '', at: -Infinity }; // the appeal with the newest gift
  #items;
  #codes;
  #code = new CodeFigure();
  #level = element('p', { className: 'screen-level data' });
  #name = element('h3', { className: 'data' });
  #progress = new ItemProgress();
  #thanks = element('p', { className: 'screen-thanks data' });
  root = element('section', { className: 'screen-appeal', hidden: true },
    element('div', {}, this.#name, this.#progress.root, this.#level, this.#thanks),
    this.#code.root);

  /**
   * @param {import('./screen_codes.js').ScreenCodes} codes
   * @param {() => void} onChange
   */
  constructor(codes, onChange) {
    this.#codes = codes;
    this.#items = new ItemWatch(() => {
      const grown = this.#items.all.filter(isAppeal).find(({ id, count }) => (
        this.#before.some((old) => old.id === id && old.count < count)));
      if (grown) this.#latest = { id: grown.id, at: performance.now() };
      this.#before = this.#items.all;
      onChange();
    }, POLL_MS);
  }

  /** @param {string | null} saleId */
  follow(saleId) {
    this.#items.follow(saleId);
    this.#before = this.#items.all;
  }

  /**
   * Returns how much of the screen the appeal takes. While the lots or the thanks need the screen,
   * only an item that the desk has chosen displaces them.
   * @param {Api.Sale | null} sale
   * @param {Api.Screen} screen
   * @param {boolean} isTaken whether those need the screen
   * @returns {'chosen' | 'large' | 'strip'}
   */
  draw(sale, { item: chosenId, level }, isTaken) {
    const { all } = this.#items;
    const [chosen, latest] = [chosenId, this.#latest.id].map((wanted) => (
      all.find(({ id }) => id === wanted)));
    const item = chosen ?? latest ?? all.find(isAppeal) ?? all.find(({ goal }) => goal);
    this.root.hidden = item === undefined;
    if (item === undefined || sale === null) return 'strip';
    setText(this.#name, item.name);
    fitText(this.#name);
    this.#progress.draw(item, sale.currency);
    setText(this.#level, chosen && level ? [
      texts.projector.level({ amount: formatMoneyBriefly(level, sale.currency) }),
      levelTextOf(item, level),
    ].filter(Boolean).join(' – ') : '');
    this.#code.draw(this.#codes.find('give'),
      isAppeal(item) ? texts.projector.scanToGive : texts.projector.scanToBuy);
    setText(this.#thanks, thanksWords(item, sale.id));
    if (chosen) return 'chosen';
    const isRecent = performance.now() - this.#latest.at < SCREEN_APPEAL_MS;
    return isRecent && !isTaken ? 'large' : 'strip';
  }
}
