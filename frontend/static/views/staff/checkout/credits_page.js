// The buyers to whom the house owes money, and the refunds and disputes of cards, in all sales.

import { answerAt, Loader } from '../../../connection/loader.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { element, setText, timeElement } from '../../../parts/element.js';
import { dataText, Table } from '../../../parts/table.js';
import { texts } from '../../../texts/staff_texts.js';
import { partyHash } from '../frame/page_sale.js';
import { moneyOf, partyWords } from '../../common/bill/bill_tables.js';
import { saleWords } from '../../common/bill/papers.js';
import { caseWords, isTrouble } from './bill/card_cases.js';
import { CardStatusPanel } from './card_status.js';
import { FoundPayments } from './found_payments.js';

const OF_BUYER = [{ name: texts.checkout.buyer, isHeader: true }, { name: texts.invoice.sale }];

export class CreditsPage {
  #cardStatus;
  #found;
  #note = element('p', { className: 'note', role: 'status' });
  #credits = new Table(texts.paying.credits,
    [...OF_BUYER, { name: texts.invoice.amount, isNumber: true }]);
  #cases = new Table(texts.paying.cases,
    [...OF_BUYER, { name: texts.operators.time }, { name: texts.operators.state }]);
  #casePanel = element('section', { className: 'panel', hidden: true },
    element('h3', { textContent: texts.paying.cases }), this.#cases.root);
  /** @type {Loader<Api.CreditList>} */
  #loader = new Loader(answerAt('api/credits', 'credits', ['credits', 'card_cases']),
    { pauseMs: INVOICES_POLL_MS, onData: (answer) => this.#show(answer) });

  /** @param {Model} model */
  constructor(model) {
    this.#credits.root.hidden = true;
    this.#cardStatus = new CardStatusPanel(model);
    this.#found = new FoundPayments(model);
    this.root = element('div', { className: 'view sheet checkout credits' }, this.#cardStatus.root,
      element('section', { className: 'panel' },
        element('h3', { textContent: texts.paying.allCredits }), this.#note, this.#credits.root),
      this.#casePanel, this.#found.asPanel());
  }

  open() {
    this.#loader.start();
    this.#cardStatus.open();
    this.#found.open();
  }

  /** @param {Api.CreditList} answer */
  #show({ credits, card_cases: cases }) {
    setText(this.#note, credits.length === 0 ? texts.paying.noCredits : texts.paying.creditsHint);
    this.#credits.root.hidden = credits.length === 0;
    this.#credits.show(credits.map((one) => this.#credits.row(`${one.sale_id} ${one.bidder}`,
      [...buyerCells(one), moneyOf(-one.balance, one.currency)])));
    this.#casePanel.hidden = cases.length === 0;
    cases.sort((a, b) => Number(isTrouble(b)) - Number(isTrouble(a)) || b.time - a.time);
    this.#cases.show(cases.map((one) => this.#cases.row(`${one.payment} ${one.time}`, [
      ...buyerCells(one), timeElement(one.time), dataText(caseWords(one, one.currency)),
    ], isTrouble(one) ? 'bad' : '')));
  }
}

/** @param {Api.Credit | Api.ListedCardCase} one */
function buyerCells(one) {
  const href = partyHash(one.sale_id, one.bidder);
  return [element('a', { className: 'data', href }, partyWords(one)), dataText(saleWords(one))];
}
