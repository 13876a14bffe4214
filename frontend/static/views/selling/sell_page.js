// The pages for sellers: one lot, many lots from a file, and many bids at once. The last one is
// only for users who may bid under any name.

import { element, setText } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { RUNNING, SaleField } from '../sales/sale_field.js';
import { BulkForm } from './bulk_form.js';
import { ImportForm } from './import_form.js';
import { LotForm } from './lot_form.js';

export class SellPage {
  #identity;
  #house;
  #title = element('h2', { className: 'page-title' });
  #parts;
  #tabs;
  #sale;
  #choice = element('div', { className: 'sale-choice' });

  constructor(model) {
    this.#identity = model.identity;
    this.#house = model.house;
    this.#house.listen(() => this.#setCurrency());
    this.#parts = {
      lot: new LotForm(model), import: new ImportForm(model), bids: new BulkForm(model),
    };
    this.#sale = new SaleField(model, ['PREVIEW', ...RUNNING], () => this.#setSale());
    this.#choice.append(this.#sale.root);
    this.#tabs = {
      lot: element('a', { href: '#/sell', textContent: texts.selling.oneLot }),
      import: element('a', { href: '#/sell/import', textContent: texts.selling.manyLots }),
      bids: element('a', { href: '#/sell/bids', textContent: texts.selling.manyBids }),
    };
    const tabs = element('nav', { className: 'tabs' }, ...Object.values(this.#tabs));
    tabs.ariaLabel = texts.shell.sell;
    this.root = element('div', { className: 'view' },
      this.#title, tabs, this.#choice, ...Object.values(this.#parts).map(({ root }) => root));
  }

  get title() { return this.#title.textContent; }

  open({ path: [, chosen], query }) {
    const open = Object.hasOwn(this.#parts, chosen) ? chosen : 'lot';
    for (const [name, { root }] of Object.entries(this.#parts)) {
      root.hidden = name !== open;
      this.#tabs[name].ariaCurrent = name === open ? 'page' : null;
    }
    const edit = query.get('edit');
    setText(this.#title, edit === null ? texts.shell.sell : texts.selling.editTitle);
    this.#choice.hidden = edit !== null || open === 'bids';
    // The choice stays while the seller goes from one form to the other.
    this.#sale.open(query, { keeps: true });
    if (open === 'lot') this.#parts.lot.open({ edit, again: query.get('again') });
    this.#setCurrency();
    if (query.has('auction')) this.#parts.bids.choose(query.get('auction'));
  }

  draw() {
    this.#sale.draw();
    this.#setSale();
    this.#parts.lot.draw();
    this.#parts.import.draw();
    this.#tabs.bids.hidden = !this.#identity.isOpenMode && !this.#identity.isOperator;
  }

  close() {}
  tick() {}

  #setSale() {
    this.#parts.lot.sale = this.#sale.sale;
    this.#parts.import.sale = this.#sale.sale;
  }

  #setCurrency() {
    this.#parts.lot.houseCurrency = this.#house.currency;
    this.#parts.import.houseCurrency = this.#house.currency;
  }
}
