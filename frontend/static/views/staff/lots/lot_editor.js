// The form of a lot or of a new one, beside the list of its sale.

import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { hashOf } from '../../../parts/router.js';
import { texts } from '../../../texts/staff_texts.js';
import { LotForm } from './form/lot_form.js';
import { askToWithdraw, withdrawalWords } from './lot_changes.js';

/** Stands for the id of a lot that does not exist yet. */
export const NEW_LOT = 'new';

export class LotEditor {
  #model;
  #sale;
  #form;
  #title = element('h3', { tabIndex: -1 });
  #forGuests = element('a', {}, texts.staff.asGuestsSeeIt);
  #remove;
  /** @type {string | null} of the lot that is open */
  id = null;

  /**
   * @param {Model} model
   * @param {import('../frame/page_sale.js').PageSale} sale
   * @param {{saved: () => void, closed: (words: string) => void}} listener
   */
  constructor(model, sale, listener) {
    this.#model = model;
    this.#sale = sale;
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
    this.#form.sale = this.#sale.sale;
    this.#form.open({ edit: id === NEW_LOT ? null : id, again: null });
    this.draw();
    // Deferred, since the heading of the page receives the focus first.
    queueMicrotask(() => {
      this.#fitWindow();
      this.#title.focus();
    });
  }

  // Leaves room for what stands above the list, so that the form's button is in sight at once.
  #fitWindow() {
    const above = (this.root.parentElement?.getBoundingClientRect().top ?? 0) + scrollY;
    this.root.style.setProperty('--above', `${above}px`);
  }

  draw() {
    const lot = this.#model.store.auction(this.id);
    this.#form.sale = this.#sale.sale;
    this.#form.draw();
    for (const node of [this.#forGuests, this.#remove]) node.hidden = this.id === NEW_LOT;
    if (this.id === NEW_LOT) setText(this.#title, texts.staff.addLot);
    if (lot === undefined) return;
    setText(this.#title, texts.lot.number({ id: lot.lot_number }));
    setText(this.#remove, withdrawalWords(this.#model.sales.find(lot.sale_id)));
  }
}
