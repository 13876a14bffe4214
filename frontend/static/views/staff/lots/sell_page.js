// The pages for sellers: one lot, many lots from a file, and many bids at once. The last one is
// only for users who may bid under any name.

import { element, setText } from '../../../parts/element.js';
import { helpLink } from '../../../parts/manual_link.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { STAFF_PAGES } from '../frame/staff_pages.js';
import { LotImport } from '../import/lot_import.js';
import { SaleField } from '../frame/sale_field.js';
import { BulkForm } from './bids/bulk_form.js';
import { LotForm } from './form/lot_form.js';

// These are made when they are first opened.
const ON_DEMAND = { import: LotImport, bids: BulkForm };

export class SellPage {
  #model;
  #identity;
  #house;
  #title = element('h2', { className: 'page-title' });
  #parts;
  #tabs;
  #field;
  #ofFrame;
  #sale; // the seller's field, or the sale of the staff's frame
  #help = element('p', { className: 'help-row' }, helpLink(STAFF_PAGES.sell.help));
  #choice = element('div', { className: 'sale-choice' });

  constructor(model) {
    this.#identity = model.identity;
    this.#house = model.house;
    this.#house.listen(() => this.#setCurrency());
    this.#model = model;
    this.#parts = { lot: new LotForm(model) };
    this.#field = new SaleField(model, STAFF_PAGES.sell.states, () => this.#setSale());
    this.#ofFrame = new PageSale(model);
    this.#sale = this.#field;
    this.#choice.append(this.#field.root);
    this.#tabs = {
      lot: element('a', { textContent: texts.selling.oneLot }),
      import: element('a', { textContent: texts.selling.manyLots }),
      bids: element('a', { textContent: texts.selling.manyBids }),
    };
    const tabs = element('nav', { className: 'tabs' }, ...Object.values(this.#tabs));
    tabs.setAttribute('aria-label', texts.shell.sell);
    this.root = element('div', { className: 'view' },
      this.#title, tabs, this.#choice, ...Object.values(this.#parts).map(({ root }) => root),
      this.#help);
  }

  get title() { return this.#title.textContent; }

  open(address) {
    const { path, query, saleId, rest: [chosen] = path.slice(1) } = address;
    const isFramed = saleId !== undefined;
    const open = Object.hasOwn(ON_DEMAND, chosen) ? chosen : 'lot';
    if (!(open in this.#parts)) this.#add(open);
    for (const [name, tab] of Object.entries(this.#tabs)) {
      if (name in this.#parts) this.#parts[name].root.hidden = name !== open;
      const page = name === 'lot' ? 'sell' : `sell/${name}`;
      tab.href = isFramed ? saleHash(saleId, page) : `#/${page}`;
      if (name === open) tab.setAttribute('aria-current', 'page');
      else tab.removeAttribute('aria-current');
    }
    const edit = query.get('edit');
    const title = open === 'import' ? texts.staff.importLots : texts.shell.sell;
    setText(this.#title, edit === null ? title : texts.selling.editTitle);
    this.#choice.hidden = isFramed || edit !== null || open === 'bids';
    this.#help.hidden = isFramed;
    this.#sale = isFramed ? this.#ofFrame : this.#field;
    this.#sale.open(isFramed ? address : query);
    this.#setSale();
    if (open === 'lot') this.#parts.lot.open({ edit, again: query.get('again') });
    this.#setCurrency();
    if (open === 'import') this.#parts.import?.open();
    if (query.has('auction')) this.#parts.bids?.choose(query.get('auction'));
    this.draw();
  }

  #add(name) {
    this.#parts[name] = new ON_DEMAND[name](this.#model);
    this.root.append(this.#parts[name].root);
  }

  draw() {
    this.#field.draw();
    this.#setSale();
    this.#parts.lot.draw();
    this.#parts.import?.draw();
    this.#tabs.bids.hidden = !this.#identity.isOpenMode && !this.#identity.isOperator;
  }

  #setSale() {
    this.#parts.lot.sale = this.#sale.sale;
    if (this.#parts.import) this.#parts.import.sale = this.#sale.sale;
  }

  #setCurrency() {
    this.#parts.lot.houseCurrency = this.#house.currency;
    if (this.#parts.import) this.#parts.import.houseCurrency = this.#house.currency;
  }
}
