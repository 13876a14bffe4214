// The current lot, as all four screens show it. live.css gives each its own sizes.

import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { element, setData, setText } from '../../../parts/element.js';
import {
  askWords, callWords, isKnockedDown, leaderWords, priceWords, unitWords,
} from '../../../parts/live_words.js';
import { LotImage } from '../../../parts/lot_image.js';
import { factsOf } from '../../../parts/lot_notes.js';
import { hasBids } from '../../../state/auction.js';
import { texts } from '../../../texts/texts.js';

const SIGNS_AT_FULL_SIZE = 6.5;
const LETTERS_AT_FULL_SIZE = 50;

/**
 * Sets --fit, by which a style sheet shrinks a long title so that it takes no more room.
 * @param {HTMLElement} node
 */
export function fitText(node) {
  const letters = node.textContent?.length ?? 0;
  const fit = Math.min(1, Math.sqrt(LETTERS_AT_FULL_SIZE / letters)).toFixed(2);
  if (node.style.getPropertyValue('--fit') !== fit) node.style.setProperty('--fit', fit);
}

export class LotBoard {
  #image;
  #number = element('p', { className: 'live-number data' });
  #name = element('h3', { className: 'live-name data' });
  #facts = element('p', { className: 'live-facts data' });
  #priceLabel = element('dt');
  #price = element('dd', { className: 'live-price' });
  #ask = element('dd', { className: 'live-ask' });
  #asking = element('div', {}, element('dt', { textContent: texts.live.ask }), this.#ask);
  #leader = element('p', { className: 'live-leader data' });
  #units = element('p', { className: 'live-units' });
  #call = element('p', { className: 'live-call', role: 'status' });

  /** @param {string} sizes the width of the picture */
  constructor(sizes) {
    this.#image = new LotImage({ sizes, isFirst: true, isInList: true });
    this.root = element('section', { className: 'live-board', hidden: true }, this.#image.root,
      element('div', { className: 'live-title' }, this.#number, this.#name, this.#facts),
      element('div', { className: 'live-state' },
        element('dl', { className: 'live-amounts' },
          element('div', {}, this.#priceLabel, this.#price), this.#asking),
        this.#leader, this.#units, this.#call));
  }

  /** @param {LiveLot | null} lot */
  draw(lot) {
    this.root.hidden = lot === null;
    if (lot === null) return;
    const isOnBlock = lot.live.stage === 'ON_BLOCK';
    const isSold = isKnockedDown(lot);
    const counts = isOnBlock || isSold;
    this.#image.draw(lot);
    setText(this.#number, texts.lot.number({ id: lot.lot_number }));
    setText(this.#name, shortened(lot.name, TEXT_SHOWN));
    fitText(this.#name);
    setText(this.#facts, factsOf(lot));
    setData(this.root, 'picture', String(lot.images.length > 0));
    setText(this.#priceLabel, isSold ? texts.lot.soldFor : texts.lot.highestBid);
    setText(this.#price, hasBids(lot) ? priceWords(lot) : '–');
    this.#asking.hidden = !isOnBlock;
    setText(this.#ask, askWords(lot));
    const signs = Math.max(askWords(lot).length, priceWords(lot).length);
    this.root.style.setProperty('--fit', String(Math.min(1, SIGNS_AT_FULL_SIZE / signs)));
    setText(this.#leader, counts ? leaderWords(lot) : '');
    setData(this.#leader, 'source', lot.live.source ?? '');
    setText(this.#units, counts ? unitWords(lot, isOnBlock ? lot.live.ask : lot.current_bid) : '');
    setText(this.#call, callWords(lot));
    setData(this.#call, 'call', isSold ? 'sold' : lot.live.call ?? '');
  }
}
