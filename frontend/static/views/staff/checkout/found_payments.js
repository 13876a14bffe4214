// The payments and refunds that Gavel has found at Stripe after a restore. It is hidden while there
// are none.

import { answerAt, Loader } from '../../../connection/loader.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/controls.js';
import { element, setText, timeElement } from '../../../parts/element.js';
import { dataText, Table } from '../../../parts/table.js';
import { displayName } from '../../../state/account_names.js';
import { texts } from '../../../texts/staff_texts.js';
import { partyHash } from '../frame/page_sale.js';
import { moneyOf } from '../../common/bill/bill_tables.js';
import { askToAssignPayment, purchaseWords } from './assign_dialog.js';

/** @typedef {Pick<Api.FoundAtStripe, 'found' | 'payments' | 'refunds'>} Found */

export class FoundPayments {
  #model;
  #isPanel = false;
  #table = new Table(texts.found.title, [
    { name: texts.checkout.buyer, isHeader: true }, { name: texts.found.purpose },
    { name: texts.operators.time }, { name: texts.invoice.amount, isNumber: true },
    { name: texts.operators.state },
  ]);
  #more = element('p', { className: 'note' });
  root = element('div', { className: 'found-payments', hidden: true },
    this.#table.root, this.#more);
  /** @type {Loader<Found>} */
  #loader = new Loader(answerAt('api/cards/found', 'found'), {
    ifAbsent: { found: [], payments: 0, refunds: 0 }, pauseMs: INVOICES_POLL_MS,
    onData: (answer) => this.#show(answer),
  });

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
  }

  /** For a page about something else: the list gets a heading, and moves up if it needs work. */
  asPanel() {
    this.#isPanel = true;
    this.root.classList.add('panel');
    this.root.prepend(element('h3', { textContent: texts.found.title }));
    return this.root;
  }

  open() {
    this.#loader.start();
  }

  refresh() {
    this.#loader.refresh();
  }

  /** @param {Found} answer */
  #show({ found, payments, refunds }) {
    const count = payments + refunds - found.length;
    setText(this.#more, count === 0 ? '' : texts.found.more({ count }));
    this.root.hidden = found.length === 0;
    if (this.#isPanel && found[0]?.to_assign && this.root.previousElementSibling !== null) {
      this.root.parentElement?.prepend(this.root);
    }
    this.#table.show(found.map((one) => this.#row(one)));
  }

  /** @param {Api.FoundMoney} one */
  #row(one) {
    const name = one.bidder === null ? texts.found.noBuyer : displayName(one.bidder, one.sale_id);
    const href = partyHash(one.sale_id, one.bidder ?? '');
    return this.#table.row(one.id, [
      one.bidder === null ? name : element('a', { className: 'data', href }, name),
      element('div', {}, ...purchaseWords(one).map((words) => element('div', {}, dataText(words)))),
      timeElement(one.time),
      moneyOf(one.kind === 'refund' ? -one.amount : one.amount, one.currency),
      this.#stateOf(one),
    ], one.to_assign || one.check_invoice ? 'bad' : '');
  }

  /** @param {Api.FoundMoney} one */
  #stateOf(one) {
    if (one.check_invoice) return texts.found.checkBill;
    if (!one.to_assign) return one.bidder === null ? texts.paying.returned : texts.found.recorded;
    if (!this.#model.identity.isAtDesk) return texts.found.waits;
    const control = button(one.bidder === null ? texts.work.assign : texts.work.check, async () => {
      const answer = await askToAssignPayment(one, this.#model.sales.all);
      if (answer === null) return;
      this.#show(answer);
      this.#model.openWork?.refresh();
    });
    control.name = `assign-${one.id}`;
    return control;
  }
}
