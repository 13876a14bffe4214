// All lots of the house by winner, for handing them over and offering them to the next bidder.
// A lot of a sale is paid on its invoice. Only the others have a mark and a bill here.

import { Loader } from '../../../connection/loader.js';
import { readSettlement } from '../../../connection/reads.js';
import { markLots } from '../../../connection/staff_requests.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { dueWords } from '../../../parts/fee_words.js';
import { Field } from '../../../parts/field.js';
import { followRequest, showStatus, statusLine } from '../../../parts/form_status.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { ListFilter } from '../../../parts/list_filter.js';
import { dataText, Table } from '../../../parts/table.js';
import { labelOf, resembling } from '../../../state/people.js';
import { hasDebt, isCollected, isPaid } from '../../../state/settlement.js';
import { texts } from '../../../texts/staff_texts.js';
import { partyHash } from '../frame/page_sale.js';
import { offerOf } from './offers.js';
import { askToRemindEverybody } from './reminders.js';
import { clearPapers, printPapers } from '../../common/bill/papers.js';
import { statement, sumWords, titleOf } from '../../common/bill/statement.js';

const owes = ({ lots }) => lots.some(hasDebt);
const FILTERS = {
  all: [texts.checkout.all, () => true],
  pay: [texts.checkout.toPay, owes],
  collect: [texts.checkout.toCollect, ({ lots }) => lots.some((lot) => !isCollected(lot))],
};

export class SettlementPage {
  #model;
  #printAll = button(texts.settlement.printAll, () => this.#print(this.#billed),
    'button button-primary');
  #remind = button(texts.settlement.remind,
    async () => showStatus(this.#status, await askToRemindEverybody() ?? '', 'done'));
  #csv = element('a', {
    className: 'button', download: 'settlement.csv', href: 'api/settlement?format=csv',
  }, texts.settlement.csv);
  #headline = element('p', { className: 'headline' });
  #search = new Field(texts.operators.search, element('input', {
    type: 'search', name: 'search', autocomplete: 'off',
  }), texts.operators.searchHint);
  #filter = new ListFilter(FILTERS, () => this.#show());
  #status = statusLine();
  #list = element('div');
  #panels = new KeyedList(this.#list);
  #winners = [];
  #loader = new Loader(() => readSettlement(null), {
    onData: (winners) => this.#take(winners),
    pauseMs: INVOICES_POLL_MS, // private payments and marks have no events
  });

  constructor(model) {
    this.#model = model;
    this.#search.control.addEventListener('input', () => this.#show());
    this.actions = element('div', { className: 'page-actions' },
      this.#remind, this.#csv, this.#printAll);
    this.root = element('div', { className: 'view sheet checkout' }, this.#headline,
      element('div', { className: 'filters' }, this.#search.root),
      element('div', { className: 'parties' }, this.#filter.root, this.#status, this.#list));
    model.house.listen(() => this.#show());
  }

  open() {
    this.#loader.start();
    this.#take([]);
  }

  close() {
    clearPapers();
  }

  // Reads the winners again after the end of an auction, a mark of another operator, or the answer
  // to an offer.
  draw({ ids, ends }) {
    const hasChanged = ({ lots }) => lots.some(({ auction_id: id }) => ids.has(id));
    // A correction can give a lot that had no bids a winner.
    const { store } = this.#model;
    const isCorrected = [...ids].some((id) => store.auction(id)?.corrections.length > 0);
    if (ends || isCorrected || this.#winners.some(hasChanged)) this.#loader.invalidate();
  }

  get #billed() { return this.#winners.flatMap(billsOf); }

  #take(winners) {
    // Nobody owes anything for a rehearsal.
    this.#winners = winners.map((winner) => (
      { ...winner, lots: winner.lots.filter((lot) => !lot.rehearsal) }
    )).filter(({ lots }) => lots.length > 0);
    this.#show();
  }

  #show() {
    const billed = this.#billed;
    const owed = billed.flatMap(({ lots }) => lots.filter((lot) => !isPaid(lot)));
    const owing = billed.filter(owes).length;
    const debts = owed.length === 0 ? texts.settlement.nothingOwed
      : texts.settlement.owed({ sum: sumWords(owed), count: owing });
    setText(this.#headline, this.#debtWords(debts));
    this.#headline.hidden = this.#loader.data === null
      || (this.#model.sales.all.length > 0 && billed.length === 0);
    this.#printAll.hidden = billed.length === 0;
    const fits = resembling(this.#search.value);
    const found = this.#filter.apply(this.#winners).filter((winner) => fits(personOf(winner)));
    this.#panels.show(found.map((winner) => keyed(winner.bidder, this.#winner(winner))));
  }

  #debtWords(words) {
    return this.#model.sales.all.length > 0 ? texts.settlement.outsideSales({ debts: words })
      : words;
  }

  #winner(winner) {
    const { bidder, lots } = winner;
    const isSold = bidder !== '';
    const title = isSold ? nameOf(winner) : texts.settlement.unsold;
    const table = new Table(title, [
      { name: texts.settlement.lot, isHeader: true },
      { name: texts.invoice.hammer, isNumber: true },
      { name: texts.settlement.paid }, { name: texts.settlement.collected },
      { name: texts.settlement.next },
    ], 'settlement-table');
    table.show(lots.map((lot) => table.row(lot.auction_id, [
      dataText(titleOf(lot, this.#model.store)),
      lot.price === undefined ? '' : dueWords(lot, lot.price),
      isSold ? this.#payment(bidder, lot) : '',
      isSold ? this.#mark(bidder, lot, 'collected', isCollected(lot)) : '',
      offerOf(lot, bidder, this.#model, () => this.#loader.refresh()),
    ])));
    const head = element('div', { className: 'panel-head' },
      element('h3', { className: 'data', textContent: title }));
    head.append(...billsOf(winner).flatMap((bill) => this.#actionsFor(bill)));
    const email = element('p', {
      className: 'note data', textContent: winner.email ?? '', hidden: !winner.email,
    });
    return element('section', { className: 'panel' }, head, email, table.root);
  }

  #actionsFor(winner) {
    const unpaid = winner.lots.filter((lot) => !isPaid(lot));
    const state = element('span', { textContent: this.#debtWords(unpaid.length === 0
      ? texts.settlement.paid : texts.settlement.owes({ sum: sumWords(unpaid) })) });
    const pay = button(texts.settlement.payAll,
      () => this.#change(unpaid, { bidder: winner.bidder, paid: true }));
    pay.name = `pay-${winner.bidder}`;
    pay.hidden = unpaid.length === 0;
    return [state, pay, button(texts.operators.print, () => this.#print([winner]))];
  }

  #payment(bidder, lot) {
    if (!lot.sale_id) return this.#mark(bidder, lot, 'paid', isPaid(lot));
    return element('a', {
      href: partyHash(lot.sale_id, bidder),
      textContent: isPaid(lot) ? texts.settlement.paid : texts.settlement.owing,
    });
  }

  #mark(bidder, lot, name, checked) {
    const box = element('input', { type: 'checkbox', name: `${name}-${lot.auction_id}`, checked });
    box.setAttribute('aria-label', `${texts.settlement[name]}: ${lot.name}`);
    box.onchange = ({ target }) => this.#change([lot], { bidder, [name]: target.checked });
    return box;
  }

  async #change(lots, marks) {
    await followRequest(this.#status,
      (onRetry) => markLots(lots.map((lot) => lot.auction_id), marks, onRetry));
    await this.#loader.refresh();
  }

  // Each winner has a page.
  #print(winners) {
    const { house } = this.#model;
    printPapers(winners.map((winner) => element('section', {},
      element('p', { className: 'data', textContent: house.name }),
      element('h2', { className: 'data', textContent: nameOf(winner) }),
      statement(winner.lots, this.#model))));
  }
}

// The winner with the lots outside sales, or nothing if there are none.
function billsOf(winner) {
  const lots = winner.lots.filter((lot) => !lot.sale_id);
  return winner.bidder === '' || lots.length === 0 ? [] : [{ ...winner, lots }];
}

function personOf(winner) {
  if (!winner.bidder.startsWith('#')) return { number: null, name: winner.bidder };
  // The paddle of the newest sale with a guest list replaces the account's own.
  const lot = winner.lots.findLast(({ paddle }) => paddle !== undefined);
  return {
    ...winner, number: Number(winner.bidder.slice(1)),
    ...lot && { paddle: lot.paddle, listed: true },
  };
}

function nameOf(winner) {
  const person = personOf(winner);
  return person.number === null ? winner.bidder : labelOf(person, Infinity);
}
