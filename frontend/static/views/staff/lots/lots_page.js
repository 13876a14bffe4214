// The lots of a sale for operators, with the form of one of them beside the list.

import { button } from '../../../parts/button.js';
import { element } from '../../../parts/element.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { replaceHash } from '../../../parts/router.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { saveCatalogue } from '../import/catalogue_export.js';
import { LotEditor, NEW_LOT } from './lot_editor.js';
import { LotTable } from './lot_table.js';

export class LotsPage {
  #identity;
  #store;
  #sale;
  #table;
  #editor;
  #status;
  #add = button(texts.staff.addLot, () => this.#edit(NEW_LOT, ''), 'button button-primary');
  #import = element('a', { className: 'button', textContent: texts.staff.importLots });
  #export = button(texts.importing.export, () => this.#save());
  #empty = element('p', { className: 'empty', textContent: texts.staff.noLots });

  actions = element('div', { className: 'page-actions' }, this.#export, this.#import, this.#add);

  /** @param {Model} model */
  constructor(model) {
    this.#identity = model.identity;
    this.#store = model.store;
    this.#table = new LotTable(model, (lot) => this.#edit(lot, ''));
    this.#sale = new PageSale(model, () => this.#enterSale());
    const messages = element('div', {}, statusLine());
    this.#status = new FormStatus(messages);
    this.#editor = new LotEditor(model, this.#sale, {
      saved: () => this.#edit(this.#table.editableAfter(this.#editor.id), texts.staff.lotSaved),
      closed: (words) => this.#edit(null, words),
    });
    this.root = element('div', { className: 'view sheet lots-page' },
      messages, this.#empty,
      element('div', { className: 'list-and-box' }, this.#table.root, this.#editor.root));
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  open(address) {
    this.#sale.open(address);
    this.#table.filterBy(address.query.get('show') ?? '');
    this.#editor.open(address.query.get('lot'));
    this.draw();
  }

  draw() {
    const { sale } = this.#sale;
    if (sale === null) return;
    this.#add.hidden = sale.state === 'CLOSED';
    this.#add.classList.toggle('button-primary', this.#editor.id === null);
    this.#import.hidden = sale.state === 'CLOSED';
    const { id } = this.#editor;
    if (id !== null && this.#store.isDiscarded(id)) this.#edit(null, texts.staff.lotIsRemoved);
    this.#table.editedId = this.#editor.id;
    this.#table.draw();
    this.#editor.draw();
    this.#export.hidden = this.#table.root.hidden;
    this.#empty.hidden = sale.lot_count > 0 || !this.#table.root.hidden || id !== null;
  }

  /**
   * @param {string | null} lot
   * @param {string} words about the lot before it
   */
  #edit(lot, words) {
    const before = this.#editor.id;
    replaceHash(saleHash(this.#sale.id, 'lots', { lot }));
    this.#status.show(words, 'done');
    this.#editor.open(lot);
    this.draw();
    if (lot === null && before === NEW_LOT) this.#add.focus();
    else if (lot === null) this.#table.focus(before);
  }

  #enterSale() {
    const { id } = this.#sale;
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
