// A text field that selects an auction by its name, number or id. The browser suggests auctions
// that match the typed text.

import { shortened } from '../format/text.js';
import { PICKER_CHOICES } from '../limits.js';
import { byNewest, lotNumberOf } from '../state/auction.js';
import { matcher } from '../state/list_order.js';
import { element, newId } from './element.js';
import { Field } from './field.js';

const NAME_SHOWN = 80;

export class AuctionPicker {
  #store;
  #accepts;
  #choices = element('datalist', { id: newId('auctions') });
  #field;

  // accepts(auction) returns whether an auction is suggested.
  constructor(store, { label, hint, accepts = () => true }) {
    this.#store = store;
    this.#accepts = accepts;
    const input = element('input', { name: 'auction', autocomplete: 'off', spellcheck: false });
    input.setAttribute('list', this.#choices.id);
    this.#field = new Field(label, input, hint);
    this.root = element('div', {}, this.#field.root, this.#choices);
    input.addEventListener('focus', () => this.#offer());
    input.addEventListener('input', () => this.#offer());
  }

  get input() { return this.#field.control; }

  // '' if the field is empty, null if the text matches no auction.
  get id() {
    const text = this.input.value.trim();
    if (text === '') return '';
    const written = /(?:^|\(|\s)#(\d+)\)?$/.exec(text) ?? /^(\d{6,})$/.exec(text);
    const auctions = [...this.#store.auctions.values()];
    if (written !== null) {
      // Each sale has its own numbers.
      const numbered = auctions.filter((auction) => lotNumberOf(auction) === written[1]);
      const lot = numbered.find(({ sale_id: saleId }) => saleId === null) ?? numbered[0];
      if (numbered.length > 1 && lot.sale_id !== null) return null;
      return lot?.id ?? written[1];
    }
    const named = auctions.filter(({ name }) => name.trim() === text);
    return named.length === 1 ? named[0].id : null;
  }

  set id(id) {
    const auction = this.#store.auction(id);
    if (id === '') this.input.value = '';
    else this.input.value = auction === undefined ? `#${id}` : labelOf(auction);
  }

  showProblem(problem) {
    return this.#field.showProblem(problem);
  }

  #offer() {
    const matches = matcher(this.input.value.replace(/\s*\(#\d+\)$/, ''));
    const found = [...this.#store.auctions.values()]
      .filter((auction) => this.#accepts(auction) && matches(auction))
      .sort(byNewest).slice(0, PICKER_CHOICES);
    const labels = found.map(labelOf);
    const offered = [...this.#choices.children].map(({ value }) => value);
    if (labels.join('\n') === offered.join('\n')) return;
    this.#choices.replaceChildren(...labels.map((value) => element('option', { value })));
  }
}

function labelOf({ id, lot, lot_number: inSale, name }) {
  if (inSale !== '') return `${inSale}. ${shortened(name, NAME_SHOWN)} (#${id})`;
  return `${shortened(name, NAME_SHOWN)} (#${lot || id})`;
}
