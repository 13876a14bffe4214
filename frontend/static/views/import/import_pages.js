// The staff's pages that import guests, items, and the results of paper sheets.

import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { ItemImport } from './item_import.js';
import { LimitField } from '../guest_fields/account_fields.js';
import { cardsOf } from '../printing/cards_page.js';
import { OperatorsHead } from '../frame/operators_head.js';
import { PrintPanel } from '../printing/print_panel.js';
import { RUNNING, SaleField } from '../frame/sale_field.js';
import { GuestImport } from './guest_import.js';
import { ImportForm } from '../sheets/import_form.js';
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
    /** @type {import('../printing/cards_page.js').GuestCard[]} */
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

/** @template {import('../sheets/import_form.js').Row} Planned */
class SaleImportPage {
  #head;
  #sale;
  /** @type {ImportForm<Planned>} */
  #form;

  /**
   * @param {Model} model
   * @param {{title: string, tab: string, states: string[]}} page states: see SaleField
   * @param {(sale: SaleField) => ImportForm<Planned>} formFor
   */
  constructor(model, { title, tab, states }, formFor) {
    this.title = title;
    this.#head = new OperatorsHead(tab, title, model.identity);
    this.#sale = new SaleField(model, states, () => this.#form.reload());
    this.#form = formFor(this.#sale);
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

/** @extends {SaleImportPage<import('./result_import.js').ResultRow>} */
export class ResultImportPage extends SaleImportPage {
  /** @param {Model} model */
  constructor(model) {
    super(model, { title: texts.importing.results, tab: 'desk', states: [...RUNNING, 'CLOSED'] },
      (field) => new ImportForm(new ResultImport(model, () => field.id), 'result-import'));
  }
}

/** @extends {SaleImportPage<import('./item_import.js').ItemRow>} */
export class ItemImportPage extends SaleImportPage {
  /** @param {Model} model */
  constructor(model) {
    const states = ['PREVIEW', ...RUNNING, 'CLOSED'];
    super(model, { title: texts.orders.import, tab: 'sales', states },
      (field) => new ImportForm(new ItemImport(() => field.sale), 'item-import'));
  }
}
