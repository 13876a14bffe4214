// The choice of a sale outside the staff's frame, where sellers add their lots. A house without
// sales does not see it.

import { formatMoney } from '../../../format/locale.js';
import { element } from '../../../parts/element.js';
import { Field } from '../../../parts/field.js';
import { addressIn, hashOf, replaceHash } from '../../../parts/router.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { defaultSale } from '../../../state/sales.js';
import { texts } from '../../../texts/staff_texts.js';

/** @typedef {import('../../../state/sales.js').Sale} Sale */

export const RUNNING = ['OPEN', 'PAUSED'];

/** @extends {Field<HTMLSelectElement>} */
export class SaleField extends Field {
  #sales;
  #preferred;
  #onChange;
  /** @type {string | null} '' for no sale; null until the sales are known */
  #id = null;
  /** @type {string | null} the choice of the user or of a link */
  #wanted = null;
  #drawn = '';
  #opened = 0;

  /**
   * @param {Model} model
   * @param {string[]} preferred the states of the sales that are offered, the likeliest first
   * @param {() => void} onChange
   */
  constructor({ sales }, preferred, onChange) {
    super(texts.staff.sale, element('select', { name: 'sale', className: 'data' }));
    this.#sales = sales;
    this.#preferred = preferred;
    this.#onChange = onChange;
    this.root.hidden = true;
    this.control.addEventListener('change', () => {
      this.#opened += 1;
      this.#wanted = this.value;
      const { path, query } = addressIn(location.hash);
      replaceHash(hashOf(path, { ...Object.fromEntries(query), sale: this.value }));
      this.#choose(this.value);
    });
  }

  /** @returns {Sale | null} */
  get sale() { return this.#sales.find(this.#id) ?? null; }

  /** @returns {string | null} */
  get id() { return this.sale?.id ?? null; }

  /**
   * Chooses the sale in the address, or else the user's last choice, or else the likeliest. The
   * choice is then fixed, so that an entry cannot go into another sale that has opened meanwhile.
   * @param {URLSearchParams} query
   */
  async open(query) {
    this.#opened += 1;
    const opened = this.#opened;
    this.#wanted = query.get('sale') ?? this.#wanted;
    const wanted = this.#wanted;
    const choose = () => (
      this.#choose(likeliestSale(this.#sales.all, wanted, this.#preferred) ?? ''));
    choose();
    await this.#sales.refresh();
    if (opened === this.#opened) choose();
  }

  draw() {
    const offered = this.#offered.reverse();
    const options = [...offered.map((sale) => [sale.id, saleNameOf(sale)]),
      ['', texts.staff.withoutSale]];
    this.root.hidden = offered.length === 0;
    const drawn = JSON.stringify(options);
    if (drawn !== this.#drawn) {
      this.#drawn = drawn;
      this.control.replaceChildren(...options.map(([id, words]) => new Option(words, id)));
    }
    if (this.#id && this.sale === null) this.#choose(''); // it was discarded
    else this.control.value = this.#id ?? '';
  }

  /** @returns {Sale[]} */
  get #offered() {
    return this.#sales.all.filter((/** @type {Sale} */ { id, state }) => (
      this.#preferred.includes(state) || id === this.#id));
  }

  /** @param {string} id */
  #choose(id) {
    const hasChanged = id !== this.#id;
    this.#id = id;
    this.draw();
    if (hasChanged) this.#onChange();
  }
}

/**
 * Returns the id of the wanted sale if it is in one of the states, and else that of the likeliest.
 * @param {Sale[]} all
 * @param {string | null} wanted '' for no sale
 * @param {string[]} states the likeliest first
 * @param {(sale: Sale) => boolean} fits such sales are likelier than others
 */
export function likeliestSale(all, wanted, states, fits = () => true) {
  if (wanted === '') return null;
  if (all.some(({ id, state }) => id === wanted && states.includes(state))) return wanted;
  const fitting = defaultSale(all.filter((sale) => !sale.rehearsal && fits(sale)), states);
  return (fitting ?? defaultSale(all, states))?.id ?? null;
}

/**
 * The lots of a sale that the store has. The others are read, and then the page is drawn again.
 * @param {Model} model
 * @param {string | null} saleId null for the lots without a sale
 * @returns {Lot[]}
 */
export function lotsOf({ store, backlog }, saleId) {
  backlog?.need(saleId);
  return [...store.auctions.values()].filter((lot) => lot.sale_id === saleId);
}

/**
 * A limit is stored without a currency. It is shown in that of the sale in which guests bid next.
 * @param {Model} model
 * @returns {string | null}
 */
export function limitCurrency({ sales, house }) {
  const sale = defaultSale(sales.all, [...RUNNING, 'PREVIEW']);
  return sale?.currency ?? house.currency ?? sales.current?.currency ?? null;
}

/**
 * @param {Model} model
 * @param {number} limit
 */
export function limitWords(model, limit) {
  return formatMoney(limit, limitCurrency(model));
}
