// The staff's pages that import guests, items, and the results of paper sheets.

import { element } from '../../../parts/element.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale } from '../frame/page_sale.js';
import { ItemImport } from './item_import.js';
import { SaleLimitField } from '../guests/fields/sale_limit_field.js';
import { cardsOf } from '../print/cards_page.js';
import { bySurname } from '../print/name_order.js';
import { PrintPanel } from '../print/print_panel.js';
import { GuestImport } from './guest_import.js';
import { ImportForm } from './form/import_form.js';
import { ResultImport } from './result_import.js';

export class GuestImportPage {
  #form;
  #limit;
  #sale;

  /** @param {Model} model */
  constructor(model) {
    const panel = new PrintPanel();
    // The sign-in slips of all imports so far are kept, since their codes cannot be shown again.
    /** @type {import('../print/cards_page.js').GuestCard[]} */
    const cards = [];
    this.#sale = new PageSale(model);
    this.#limit = new SaleLimitField(model);
    this.#limit.setHint(texts.importing.limitHint);
    this.#form = new ImportForm(new GuestImport(model, this.#limit, (made) => {
      cards.push(...made);
      const sorted = bySurname(cards, ({ name }) => name);
      panel.show(cardsOf(sorted, model, this.#sale.sale), cards[0].link);
    }, () => this.#sale.sale), 'guest-import');
    this.root = element('div', { className: 'view sheet print-view' }, this.#form.root, panel.root);
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.draw();
    this.#form.reload();
  }

  draw() { this.#limit.follow(this.#sale.sale); }
}

/** @template {import('./form/import_form.js').Row} Planned */
class SaleImportPage {
  #sale;
  /** @type {ImportForm<Planned>} */
  #form;

  /**
   * @param {Model} model
   * @param {(sale: PageSale) => ImportForm<Planned>} formFor
   */
  constructor(model, formFor) {
    this.#sale = new PageSale(model);
    this.#form = formFor(this.#sale);
    this.root = element('div', { className: 'view sheet' }, this.#form.root);
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#form.reload();
  }
}

/** @extends {SaleImportPage<import('./result_import.js').ResultRow>} */
export class ResultImportPage extends SaleImportPage {
  /** @param {Model} model */
  constructor(model) {
    super(model,
      (chosen) => new ImportForm(new ResultImport(model, () => chosen.id), 'result-import'));
  }
}

/** @extends {SaleImportPage<import('./item_import.js').ItemRow>} */
export class ItemImportPage extends SaleImportPage {
  /** @param {Model} model */
  constructor(model) {
    super(model,
      (chosen) => new ImportForm(new ItemImport(() => chosen.sale), 'item-import'));
  }
}
