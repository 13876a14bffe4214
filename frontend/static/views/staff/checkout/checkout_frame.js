// The frame of the pages that settle a sale. It tracks their sale and polls one resource of that
// sale, since invoices have no events.

import { answerAt, Loader } from '../../../connection/loader.js';
import { salePath } from '../../../connection/writes.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { element, setText } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import { clearPapers } from '../../common/bill/papers.js';

/** @template Answer */
export class CheckoutFrame {
  #sale;
  #source;
  #note = element('p', { className: 'empty', role: 'status' });
  /** @type {Loader<Record<string, Answer>>} */
  #loader;

  /** Holds the page's content. It is hidden if the address has no sale. */
  body = element('div');
  root = element('div', { className: 'view sheet checkout' }, this.#note, this.body);

  /**
   * @param {Model} model
   * @param {{member: string, query?: string, lists?: string[],
   *   show: (answer: Answer | null) => void}} source lists: as for readList().
   *   member: the last part of the path, and the member of its answer. show() is called when
   *   the answer changes, and with null when the sale does.
   */
  constructor(model, source) {
    const { member, query = '', lists, show } = source;
    this.#source = source;
    this.#loader = new Loader(answerAt((id) => `${salePath(id)}/${member}${query}`,
      (answer) => typeof answer[member] === 'object', lists), {
      pauseMs: INVOICES_POLL_MS,
      onChange: () => {
        const { state, data } = this.#loader;
        if (state === 'current' && data !== null) show(data[member]);
      },
    });
    this.#sale = new PageSale(model, () => this.#forget());
  }

  get sale() { return this.#sale.sale; }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#loader.start(address.saleId);
    this.body.hidden = address.saleId === null;
    if (this.body.hidden) setText(this.#note, texts.checkout.noSale);
  }

  close() {
    this.#forget();
  }

  /** Reads the answer now. */
  refresh() {
    this.#loader.refresh();
  }

  #forget() {
    setText(this.#note, '');
    clearPapers();
    this.#source.show(null);
  }
}
