// The frame of the checkout's parts: links between them, the choice of the sale, and an answer
// about that sale. Invoices have no events, so the answer is polled.

import { Poll } from '../../connection/poll.js';
import { salePath } from '../../connection/writes.js';
import { INVOICES_POLL_MS } from '../../limits.js';
import { element, setText } from '../../parts/element.js';
import { hashOf } from '../../parts/router.js';
import { mayOpen } from '../../state/pages.js';
import { texts } from '../../texts/staff_texts.js';
import { OperatorsHead } from '../frame/operators_head.js';
import { RUNNING, SaleField } from '../frame/sale_field.js';
import { clearPapers } from '../settlement/papers.js';

/** @type {Record<string, string>} */
const PAGES = {
  checkout: texts.checkout.buyers, settlement: texts.settlement.title,
  consignors: texts.checkout.consignors, credits: texts.paying.credits,
  report: texts.checkout.report,
};
const ALL_LOTS = '#/operators/settlement?sale=';

/** @template Answer */
export class CheckoutFrame {
  #model;
  #page;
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

  /** For the content, which is hidden while its answer lacks a sale. */
  body = element('div');

  /**
   * @param {Model} model
   * @param {string} page a key of PAGES
   * @param {{member?: string, query?: string, show: (answer: Answer | null) => void}} source
   *   member: the last part of the path, and the member of its answer; without it nothing is
   *   polled. show() is called when the answer changes, and with null when the sale does.
   */
  constructor(model, page, source) {
    this.#model = model;
    this.#page = page;
    this.#source = source;
    this.#head = new OperatorsHead('checkout', texts.checkout.title, model.identity);
    this.#sale = new SaleField(model, [...RUNNING, 'CLOSED', 'PREVIEW'], () => {
      this.#forget();
      this.refresh();
      this.draw();
    }, texts.staff.allSales);
    this.#sale.control.addEventListener('change', () => this.#leaveWithoutSale());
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

  /**
   * Resolves when the sale is chosen.
   * @param {URLSearchParams} query
   */
  async open(query) {
    this.#isOpen = true;
    const choosing = this.#sale.open(query, { keeps: true });
    this.refresh();
    this.draw();
    await choosing;
    this.#leaveWithoutSale();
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
      if (id === null && name === 'settlement') link.href = ALL_LOTS;
    }
    const needsSale = this.#source.member !== undefined;
    // Auditors have only the report.
    this.#nav.hidden = !mayOpen('checkout', this.#model.identity) || (id === null && !needsSale);
    this.body.hidden = id === null && needsSale;
    if (!this.body.hidden) return;
    setText(this.#note, this.#model.sales.loaded ? texts.checkout.noSale : texts.shell.loading);
  }

  /** Reads the answer now. */
  refresh() {
    this.#poll?.stop();
    const { id } = this.#sale;
    const { member, query = '', show } = this.#source;
    if (!this.#isOpen || id === null || member === undefined) return;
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

  /** Lots outside sales have no invoices. Their buyers pay in the list of all lots. */
  #leaveWithoutSale() {
    const isWithout = this.#model.sales.loaded && this.#sale.id === null;
    if (this.#isOpen && this.#page === 'checkout' && isWithout) location.replace(ALL_LOTS);
  }

  #forget() {
    this.#answer = '';
    setText(this.#note, '');
    clearPapers();
    this.#source.show(null);
  }
}
