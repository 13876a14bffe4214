// The line below the title of the list: the state of the sale, and links to the other sales.

import { element, setText } from '../../../parts/element.js';
import { listHashOf, saleNameOf, saleStateOf } from '../../../parts/sale_words.js';
import { NO_SALE } from '../../../state/sales.js';
import { texts } from '../../../texts/texts.js';

export class SaleHead {
  #sales;
  #state = element('p', { className: 'sale-state' });
  #links = element('ul');
  #others = element('details', { className: 'other-sales' },
    element('summary', { textContent: texts.sales.others }), this.#links);
  #drawn = '';
  root = element('div', { className: 'sale-head', hidden: true }, this.#state, this.#others);

  /** @param {import('../../../state/sales.js').Sales} sales */
  constructor(sales) {
    this.#sales = sales;
    this.#state.setAttribute('role', 'status');
    this.#links.addEventListener('click', () => { this.#others.open = false; });
  }

  draw() {
    const { all, current, hasLooseLots } = this.#sales;
    const links = all.filter((sale) => sale.listed && sale !== current).reverse()
      .map((sale) => [sale.id, saleNameOf(sale)]);
    if (current !== null && hasLooseLots) links.push([NO_SALE, texts.sales.without]);
    this.root.hidden = current === null && links.length === 0;
    this.#others.hidden = links.length === 0;
    const sentences = current === null ? [] : [
      saleStateOf(current), current.listed ? '' : texts.sales.unlisted];
    setText(this.#state, sentences.join(' ').trim());
    const drawn = JSON.stringify(links);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    this.#links.replaceChildren(...links.map(([id, textContent]) => element('li', {},
      element('a', { className: 'data', href: listHashOf(id), textContent }))));
  }
}
