// Prints the paddles that guests hold up, two on a page.

import { readGuests } from '../../../connection/guests.js';
import { formatWhole } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { PADDLES_AT_ONCE, SALE_NAME_SHOWN } from '../../../limits.js';
import { textInput } from '../../../parts/controls.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { numberKey } from '../../../state/auction.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import { houseLine, printForm, PrintPanel } from './print_panel.js';

export class PaddlesPage {
  #model;
  #sale;
  #numbers = new Field(texts.room.paddles, textInput('paddles'), texts.room.paddlesHint);
  #form = printForm([this.#numbers], texts.room.prepare, () => this.#prepare());
  #result = new PrintPanel(texts.room.cutPaddles);
  root = element('div', { className: 'view sheet print-view' }, this.#form.root, this.#result.root);

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.#result.clear());
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
  }

  #prepare() {
    const typed = paddlesIn(this.#numbers.value);
    const problem = texts.room.paddlesWanted({ most: formatWhole(PADDLES_AT_ONCE) });
    if (!this.#numbers.showProblem(typed === null ? problem : null) || typed === null) return;
    const { sale } = this.#sale;
    this.#form.status.follow(async () => (sale === null ? [] : readGuests(sale.id)), (guests) => {
      const names = new Map(guests.flatMap(({ paddle, name, listed, state }) => (
        paddle && listed && state !== 'deleted' ? [[paddle, name ?? '']] : [])));
      const all = typed.length > 0 ? typed
        : [...names.keys()].sort((a, b) => (numberKey(a) < numberKey(b) ? -1 : 1));
      this.#result.clear();
      if (all.length === 0) return texts.room.noPaddles;
      const paddles = all.slice(0, PADDLES_AT_ONCE);
      this.#result.show(element('ol', { className: 'paddles' }, ...paddles.map((paddle) => (
        paddleOf(paddle, names.get(paddle) ?? '', houseLine(this.#model, sale))))), null);
      const ready = texts.room.paddlesReady({ count: paddles.length });
      return all.length > paddles.length ? `${ready} ${texts.room.moreToPrint}` : ready;
    });
  }
}

/**
 * Reads paddles and ranges, as in "101-150, A7". Returns null for other text, and for too many.
 * @param {string} text
 */
function paddlesIn(text) {
  const paddles = [];
  for (const part of text.split(/[,;]/).map((one) => one.trim()).filter(Boolean)) {
    const range = /^(\d{1,9})\s*[-–]\s*(\d{1,9})$/.exec(part);
    const count = range === null ? 1 : Number(range[2]) - Number(range[1]) + 1;
    if (count < 1 || paddles.length + count > PADDLES_AT_ONCE) return null;
    if (range === null && !/^\S*\d\S*$/.test(part)) return null;
    paddles.push(...Array.from({ length: count }, (_, i) => (
      range === null ? part : String(Number(range[1]) + i).padStart(range[1].length, '0'))));
  }
  return paddles;
}

/**
 * @param {string} paddle
 * @param {string} name of its guest, so that the desk hands it to the right one
 * @param {HTMLElement} head
 */
function paddleOf(paddle, name, head) {
  const number = element('strong', { textContent: paddle });
  number.style.setProperty('--signs', String(Math.max(3, paddle.length)));
  return element('li', { className: 'paddle' }, head, number,
    element('p', { className: 'data', textContent: shortened(name, SALE_NAME_SHOWN) }));
}
