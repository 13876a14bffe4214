// The checkout's list of lots by winner, for handing them over and offering them to the next
// bidder. A lot of a sale is paid on its invoice. Only the others have a mark and a bill here.

import { Loader } from '../../connection/loader.js';
import { readSettlement } from '../../connection/reads.js';
import { markLots } from '../../connection/staff_requests.js';
import { changeAuction } from '../../connection/writes.js';
import { formatForField } from '../../format/amounts.js';
import { formatWhole } from '../../format/locale.js';
import { INVOICES_POLL_MS } from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { button } from '../../parts/controls.js';
import { element, setText } from '../../parts/element.js';
import { dueWords } from '../../parts/fee_words.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { followRequest, showStatus, statusLine } from '../../parts/form_status.js';
import { keyed, KeyedList } from '../../parts/keyed_list.js';
import { dataText, Table } from '../../parts/table.js';
import { displayName } from '../../state/account_names.js';
import { labelOf, resembling } from '../../state/people.js';
import { hasDebt, isCollected, isPaid } from '../../state/settlement.js';
import { texts } from '../../texts/staff_texts.js';
import { confirmPrice } from '../corrections/reserve_question.js';
import { partyHash } from '../frame/page_sale.js';
import { CheckoutFrame } from './checkout_frame.js';
import { askToRemindEverybody } from './reminders.js';
import { statement, sumWords, titleOf } from '../settlement/statement.js';

const CHOICES = {
  all: () => true,
  owing: ({ lots }) => lots.some(hasDebt),
  waiting: ({ lots }) => lots.some((lot) => !isCollected(lot)),
};

export class SettlementPage {
  #model;
  #frame;
  #printAll = button(texts.settlement.printAll, () => this.#print(this.#billed),
    'button button-primary');
  #remind = button(texts.settlement.remind,
    async () => showStatus(this.#status, await askToRemindEverybody() ?? '', 'done'));
  #csv = element('a', {
    className: 'button', download: 'settlement.csv', textContent: texts.settlement.csv,
  });
  #headline = element('p', { className: 'headline' });
  #search = new Field(texts.operators.search, element('input', {
    type: 'search', name: 'search', autocomplete: 'off',
  }), texts.operators.searchHint);
  #choice = new Field(texts.operators.show, element('select', { name: 'choice' },
    element('option', { value: 'all', textContent: texts.settlement.everybody }),
    element('option', { value: 'owing', textContent: texts.settlement.owing }),
    element('option', { value: 'waiting', textContent: texts.settlement.notCollected })));
  #status = statusLine();
  #list = element('div');
  #panels = new KeyedList(this.#list);
  #paper = element('div', { className: 'paper' });
  #winners = [];
  #loader = new Loader(() => readSettlement(this.#saleId), {
    onData: (winners) => this.#take(winners),
    // Payments and marks in a sale are private, and have no events.
    pauseMs: (winners) => (
      winners?.some(({ lots }) => lots.some((lot) => lot.sale_id)) ? INVOICES_POLL_MS : null),
  });

  constructor(model) {
    this.#model = model;
    this.#frame = new CheckoutFrame(model, { show: () => {
      const id = this.#saleId;
      this.#csv.href = `api/settlement?format=csv${id === null ? '' : `&sale_id=${id}`}`;
      this.#winners = [];
      this.#paper.replaceChildren();
      this.#loader.stop();
      this.#show();
    } });
    for (const { control } of [this.#search, this.#choice]) {
      control.addEventListener('input', () => this.#show());
    }
    this.#frame.body.append(this.#headline,
      element('p', { className: 'table-end settlement-files' },
        this.#printAll, this.#csv, this.#remind),
      element('div', { className: 'filters' }, this.#search.root, this.#choice.root),
      this.#status, this.#list);
    this.root = this.#frame.root;
    this.root.classList.add('paper-view');
    this.root.append(this.#paper);
    model.house.listen(() => this.#show());
  }

  open(address) {
    this.#frame.open(address);
    this.#loader.start();
  }

  close() {
    this.#frame.close();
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

  get #saleId() { return this.#frame.sale?.id ?? null; }

  get #billed() { return this.#winners.flatMap(billsOf); }

  #take(winners) {
    const id = this.#saleId;
    // Nobody owes anything for a rehearsal, so its lots are only in its own list.
    this.#winners = winners.map((winner) => (
      { ...winner, lots: winner.lots.filter((lot) => id !== null || !lot.rehearsal) }
    )).filter(({ lots }) => lots.length > 0);
    this.#show();
  }

  #show() {
    const billed = this.#billed;
    const owed = billed.flatMap(({ lots }) => lots.filter((lot) => !isPaid(lot)));
    const owing = billed.filter(CHOICES.owing).length;
    const debts = owed.length === 0 ? texts.settlement.nothingOwed
      : texts.settlement.owed({ sum: sumWords(owed), count: owing });
    setText(this.#headline, this.#debtWords(debts));
    this.#headline.hidden = this.#loader.data === null
      || (this.#model.sales.all.length > 0 && billed.length === 0);
    this.#printAll.hidden = billed.length === 0;
    this.#remind.hidden = this.#saleId !== null;
    const fits = resembling(this.#search.value);
    const found = this.#winners.filter((winner) => CHOICES[this.#choice.value](winner)
      && fits(personOf(winner)));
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
      this.#next(lot, isSold ? title : null),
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

  // The lot's offer to another bidder, or a button that makes one.
  #next(lot, winner) {
    const { settlement, next_offer: next, currency = null } = lot;
    const offer = settlement?.offer;
    const money = (price) => dueWords(lot, price);
    if (offer !== undefined && offer.answer === undefined && next === undefined) {
      return texts.settlement.isOffered({
        name: displayName(offer.bidder, lot.sale_id), price: money(offer.price),
      });
    }
    if (next === undefined || isPaid(lot) || !this.#model.identity.isOperator) return '';
    const words = texts.settlement.offerTo({
      name: displayName(next.bidder, lot.sale_id), price: money(next.price),
    });
    return button(words, async () => {
      const field = new AmountField(texts.settlement.price, {
        name: 'price', value: formatForField(next.price, currency),
      }, lot.units > 1 ? texts.settlement.perUnit({ units: formatWhole(lot.units) }) : '');
      await askAndSend({
        title: texts.settlement.offerTitle({ name: displayName(next.bidder, lot.sale_id) }),
        action: texts.settlement.offer,
        content: [titleOf(lot, this.#model.store),
          winner === null ? texts.settlement.unsold
            : texts.bid.soldTo({ name: winner, price: money(lot.price) }),
          texts.settlement.offerHint, field.root],
        read: () => field.read({ currency }) ?? null,
        send: async (price, onRetry, status) => {
          if (!await confirmPrice(lot.auction_id, price, currency, status)) return null;
          return changeAuction(lot.auction_id, 'offer', {
            bidder: next.bidder, price: price === next.price ? undefined : price,
          }, onRetry);
        },
      });
      await this.#loader.refresh();
    }, 'link-button');
  }

  async #change(lots, marks) {
    await followRequest(this.#status,
      (onRetry) => markLots(lots.map((lot) => lot.auction_id), marks, onRetry));
    await this.#loader.refresh();
  }

  // Each winner has a page.
  #print(winners) {
    const { house } = this.#model;
    this.#paper.replaceChildren(...winners.map((winner) => element('section', {},
      element('p', { className: 'data', textContent: house.name }),
      element('h2', { className: 'data', textContent: nameOf(winner) }),
      statement(winner.lots, this.#model))));
    window.print();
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
