// The form of one lot, beside the list of its sale.

import { button } from '../../parts/button.js';
import { element, setText } from '../../parts/element.js';
import { hashOf } from '../../parts/router.js';
import { texts } from '../../texts/staff_texts.js';
import { LotForm } from '../selling/lot_form.js';
import { askToWithdraw, withdrawalWords } from './lot_changes.js';

export class LotEditor {
  #model;
  #form;
  #title = element('h3', { tabIndex: -1 });
  #forGuests = element('a', {}, texts.staff.asGuestsSeeIt);
  #remove;
  /** @type {string | null} of the lot that is open */
  id = null;

  /**
   * @param {Model} model
   * @param {{saved: () => void, closed: (words: string) => void}} listener
   */
  constructor(model, listener) {
    this.#model = model;
    this.#remove = button('', async () => {
      const lot = model.store.auction(this.id);
      const result = lot && await askToWithdraw(model, [lot]);
      if (result) listener.closed(result.refused.length > 0 ? result.words : '');
    }, 'link-button');
    this.#form = new LotForm(model, { onSaved: listener.saved, actions: this.#remove });
    const close = button('×', () => listener.closed(''), 'button button-quiet');
    close.setAttribute('aria-label', texts.operators.closeDialog);
    this.root = element('section', { className: 'lot-editor', hidden: true },
      element('header', {}, this.#title, this.#forGuests, close), this.#form.root);
  }

  /** @param {string | null} id null closes the form */
  open(id) {
    this.id = id;
    this.root.hidden = id === null;
    if (id === null) return;
    this.#forGuests.href = hashOf(['auctions', id]);
    this.#form.open({ edit: id, again: null });
    this.draw();
    // Deferred, since the heading of the page receives the focus first.
    queueMicrotask(() => this.#title.focus());
  }

  draw() {
    const lot = this.#model.store.auction(this.id);
    this.#form.draw();
    if (lot === undefined) return;
    setText(this.#title, texts.lot.number({ id: lot.lot_number }));
    setText(this.#remove, withdrawalWords(this.#model.sales.find(lot.sale_id)));
  }
}
