// The frame of the pages for buyers, consignors and the report: links between them, the choice of
// the sale, and an answer about that sale. Invoices have no events, so the answer is polled.

import { Poll } from '../../connection/poll.js';
import { salePath } from '../../connection/writes.js';
import { INVOICES_POLL_MS } from '../../limits.js';
import { element, setText } from '../../parts/element.js';
import { hashOf } from '../../parts/router.js';
import { texts } from '../../texts/staff_texts.js';
import { OperatorsHead } from '../operators/operators_head.js';
import { RUNNING, SaleField } from '../sales/sale_field.js';
import { clearPapers } from '../settlement/papers.js';
import { mayOpen } from '../views.js';

/** @type {Record<string, string>} */
const PAGES = {
  checkout: texts.checkout.buyers, consignors: texts.checkout.consignors,
  report: texts.checkout.report,
};

/** @template Answer */
export class CheckoutFrame {
  #model;
  #head;
  #sale;
  #source;
  #links;
  #nav = element('nav', { className: 'tabs' });
  #note = element('p', { className: 'empty' });
  #isOpen = false;
  /** @type {Poll<Record<string, Answer>> | null} */
  #poll = null;
  #answer = '';

  /** For the content, which is hidden without a sale. */
  body = element('div');

  /**
   * @param {Model} model
   * @param {string} page a key of PAGES
   * @param {{member: string, query?: string, show: (answer: Answer | null) => void}} source
   *   member: the last part of the path, and the member of its answer. show() is called when
   *   the answer changes, and with null when the sale does.
   */
  constructor(model, page, source) {
    this.#model = model;
    this.#source = source;
    this.#head = new OperatorsHead('checkout', texts.checkout.title, model.identity);
    this.#sale = new SaleField(model, [...RUNNING, 'CLOSED', 'PREVIEW'], () => {
      this.#forget();
      this.refresh();
      this.draw();
    });
    this.#links = Object.entries(PAGES).map(([name, textContent]) => {
      const link = element('a', { textContent });
      if (name === page) link.setAttribute('aria-current', 'page');
      return { name, link };
    });
    this.#nav.append(...this.#links.map(({ link }) => link));
    this.#nav.setAttribute('aria-label', texts.checkout.title);
    this.#note.setAttribute('role', 'status');
    this.root = element('div', { className: 'view sheet checkout' }, this.#head.root,
      element('div', { className: 'checkout-choice' }, this.#sale.root, this.#nav),
      this.#note, this.body);
  }

  get sale() { return this.#sale.sale; }

  /** @param {URLSearchParams} query */
  open(query) {
    this.#isOpen = true;
    this.#sale.open(query, { keeps: true });
    this.refresh();
    this.draw();
  }

  close() {
    this.#isOpen = false;
    this.refresh();
    this.#forget();
  }

  draw() {
    this.#head.draw();
    this.#sale.draw();
    const { id } = this.#sale;
    for (const { name, link } of this.#links) {
      link.href = hashOf(['operators', name], { sale: id });
    }
    this.#nav.hidden = !mayOpen('checkout', this.#model.identity); // auditors have only the report
    this.body.hidden = id === null;
    if (id !== null) return;
    setText(this.#note, this.#model.sales.loaded ? texts.checkout.noSale : texts.shell.loading);
  }

  /** Reads the answer now. */
  refresh() {
    this.#poll?.stop();
    const { id } = this.#sale;
    if (!this.#isOpen || id === null) return;
    const { member, query = '', show } = this.#source;
    this.#poll = new Poll(`${salePath(id)}/${member}${query}`, {
      isAnswer: (answer) => typeof answer[member] === 'object',
      pauseMs: INVOICES_POLL_MS,
      show: (answer) => {
        const trouble = answer === null ? texts.errors.unreachable : texts.errors.forbidden;
        setText(this.#note, answer ? '' : trouble);
        const text = JSON.stringify(answer);
        if (!answer || text === this.#answer) return;
        this.#answer = text;
        show(answer[member]);
      },
    });
    this.#poll.start();
  }

  #forget() {
    this.#answer = '';
    setText(this.#note, '');
    clearPapers();
    this.#source.show(null);
  }
}
