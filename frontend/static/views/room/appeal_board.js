// The projector's part for an appeal: a strip below the lots, or the whole screen.

import { ItemWatch } from '../../connection/items.js';
import { POLL_MS, SCREEN_APPEAL_MS } from '../../limits.js';
import { element, setText } from '../../parts/element.js';
import { isAppeal, ItemProgress, thanksWords } from '../items/item_progress.js';

export class AppealBoard {
  /** @type {Api.Item[]} */
  #before = [];
  #latest = { id: '', at: -Infinity }; // the appeal with the newest gift
  #items;
  #name = element('h3', { className: 'data' });
  #progress = new ItemProgress();
  #thanks = element('p', { className: 'screen-thanks data' });
  root = element('section', { className: 'screen-appeal', hidden: true },
    this.#name, this.#progress.root, this.#thanks);

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.#items = new ItemWatch(() => {
      const grown = this.#items.all.filter(isAppeal).find(({ id, count }) => (
        this.#before.some((old) => old.id === id && old.count < count)));
      if (grown) this.#latest = { id: grown.id, at: performance.now() };
      this.#before = this.#items.all;
      onChange();
    }, POLL_MS);
  }

  /** Of all items. */
  get total() { return this.#items.all.reduce((sum, { total }) => sum + total, 0); }

  /** @param {string | null} saleId */
  follow(saleId) {
    this.#items.follow(saleId);
    this.#before = this.#items.all;
  }

  /**
   * Returns how much of the screen it takes. Only a chosen item displaces lots that are running.
   * @param {Api.Sale | null} sale
   * @param {string | null} chosenId
   * @param {boolean} hasRunningLots
   * @returns {'chosen' | 'large' | 'strip'}
   */
  draw(sale, chosenId, hasRunningLots) {
    const { all } = this.#items;
    const [chosen, latest] = [chosenId, this.#latest.id].map((wanted) => (
      all.find(({ id }) => id === wanted)));
    const item = chosen ?? latest ?? all.find(isAppeal) ?? all.find(({ goal }) => goal);
    this.root.hidden = item === undefined;
    if (item === undefined || sale === null) return 'strip';
    setText(this.#name, item.name);
    this.#progress.draw(item, sale.currency);
    setText(this.#thanks, thanksWords(item, sale.id));
    if (chosen) return 'chosen';
    const isRecent = performance.now() - this.#latest.at < SCREEN_APPEAL_MS;
    return isRecent && !hasRunningLots ? 'large' : 'strip';
  }
}
