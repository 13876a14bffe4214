// The desk's pages that import guests, and the results of paper sheets.

import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { LimitField } from '../operators/account_fields.js';
import { cardsOf } from '../operators/cards_page.js';
import { OperatorsHead } from '../operators/operators_head.js';
import { PrintPanel } from '../operators/print_panel.js';
import { RUNNING, SaleField } from '../sales/sale_field.js';
import { GuestImport } from './guest_import.js';
import { ImportForm } from './import_form.js';
import { ResultImport } from './result_import.js';

export class GuestImportPage {
  title = texts.importing.guests;
  #head;
  #form;

  /** @param {Model} model */
  constructor(model) {
    this.#head = new OperatorsHead('people', this.title, model.identity);
    const panel = new PrintPanel();
    // Of all imports, since their codes are not shown again.
    /** @type {import('../operators/cards_page.js').GuestCard[]} */
    const cards = [];
    const limit = new LimitField('100');
    limit.setHint(texts.importing.limitHint);
    this.#form = new ImportForm(new GuestImport(model, limit, (made) => {
      cards.push(...made);
      panel.show(cardsOf(cards, model), cards[0].link);
    }), 'guest-import');
    this.root = element(
      'div',
      { className: 'view sheet print-view' },
      this.#head.root,
      this.#form.root,
      panel.root,
    );
  }

  open() { this.#form.reload(); }
  close() {}
  tick() {}
  draw() { this.#head.draw(); }
}

export class ResultImportPage {
  title = texts.importing.results;
  #head;
  #sale;
  /** @type {ImportForm<import('./result_import.js').ResultRow>} */
  #form;

  /** @param {Model} model */
  constructor(model) {
    this.#head = new OperatorsHead('desk', this.title, model.identity);
    this.#sale = new SaleField(model, [...RUNNING, 'CLOSED'], () => this.#form.reload());
    this.#form = new ImportForm(new ResultImport(model, () => this.#sale.id), 'result-import');
    this.root = element('div', { className: 'view sheet' }, this.#head.root,
      element('div', { className: 'sale-choice' }, this.#sale.root), this.#form.root);
  }

  /** @param {{query: URLSearchParams}} address */
  open({ query }) {
    this.#sale.open(query);
    this.#form.reload();
  }

  close() {}
  tick() {}

  draw() {
    this.#head.draw();
    this.#sale.draw();
  }
}
