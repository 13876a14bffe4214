// The lots of a sale, for operators.

import { button } from '../../parts/button.js';
import { element } from '../../parts/element.js';
import { FormStatus, statusLine } from '../../parts/form_status.js';
import { texts } from '../../texts/staff_texts.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { saveCatalogue } from '../import/catalogue_export.js';
import { LotTable } from './lot_table.js';

export class LotsPage {
  #identity;
  #sale;
  #table;
  #status;
  #add = element('a', { className: 'button button-primary', textContent: texts.staff.addLot });
  #import = element('a', { className: 'button', textContent: texts.staff.importLots });
  #export = button(texts.importing.export, () => this.#save());
  #empty = element('p', { className: 'empty', textContent: texts.staff.noLots });

  actions = element('div', { className: 'page-actions' }, this.#export, this.#import, this.#add);

  /** @param {Model} model */
  constructor(model) {
    this.#identity = model.identity;
    this.#table = new LotTable(model);
    this.#sale = new PageSale(model, () => this.#enterSale());
    const messages = element('div', {}, statusLine());
    this.#status = new FormStatus(messages);
    this.root = element('div', { className: 'view sheet lots-page' },
      messages, this.#empty, this.#table.root);
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#table.sortBy(address.query.get('sort') ?? '');
  }

  draw() {
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#add.hidden = sale.state === 'CLOSED';
    this.#import.hidden = sale.state === 'CLOSED';
    this.#table.draw();
    this.#export.hidden = this.#table.root.hidden;
    this.#empty.hidden = sale.lot_count > 0 || !this.#table.root.hidden;
  }

  #enterSale() {
    const { id } = this.#sale;
    this.#add.href = saleHash(id, 'sell');
    this.#import.href = saleHash(id, 'sell/import');
    this.#status.show('');
    this.#table.open(id ?? '');
  }

  #save() {
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#status.follow(() => saveCatalogue(sale, this.#identity), () => texts.importing.exported);
  }
}
