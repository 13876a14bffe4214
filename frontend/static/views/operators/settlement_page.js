// The page for the cashier: the lots of each winner, with marks for payment and collection.

import { readSettlement } from '../../connection/reads.js';
import { Refresh } from '../../connection/refresh.js';
import { RequestError } from '../../connection/requests.js';
import { markLots } from '../../connection/staff_requests.js';
import { changeAuction, write } from '../../connection/writes.js';
import { formatForField } from '../../format/amounts.js';
import { formatMoney, formatWhole } from '../../format/locale.js';
import { INVOICES_POLL_MS } from '../../limits.js';
import { AmountField } from '../../parts/amount_field.js';
import { confirm } from '../../parts/confirmation.js';
import { button } from '../../parts/controls.js';
import { element, replaceKeepingFocus, setText } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { showError, showStatus, statusLine } from '../../parts/form_status.js';
import { dataText, Table } from '../../parts/table.js';
import { displayName } from '../../state/account_names.js';
import { searchable } from '../../state/auction.js';
import { isCollected, isPaid } from '../../state/settlement.js';
import { texts } from '../../texts/staff_texts.js';
import { RUNNING, SaleField } from '../sales/sale_field.js';
import { statement, sumWords, titleOf } from '../settlement/statement.js';
import { OperatorsHead } from './operators_head.js';

const CHOICES = {
  all: () => true,
  owing: ({ lots }) => lots.some((lot) => !isPaid(lot)),
  waiting: ({ lots }) => lots.some((lot) => !isCollected(lot)),
};

export class SettlementPage {
  title = texts.settlement.title;
  #model;
  #head;
  #sale;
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
  #paper = element('div', { className: 'paper' });
  #winners = [];
  #readAt = 0;
  #isPoll = false;
  #refresh = new Refresh(() => this.#read(), (error) => showError(this.#status, error));

  constructor(model) {
    this.#model = model;
    this.#head = new OperatorsHead('settlement', texts.settlement.title, model.identity);
    const print = button(texts.settlement.printAll, () => this.#print(this.#sold));
    print.classList.add('button-primary');
    this.#sale = new SaleField(model, [...RUNNING, 'CLOSED', 'PREVIEW'], () => {
      const { id } = this.#sale;
      this.#csv.href = `api/settlement?format=csv${id === null ? '' : `&sale_id=${id}`}`;
      this.#winners = [];
      this.#list.replaceChildren();
      this.#refresh.now();
    }, texts.staff.allSales);
    const remind = button(texts.settlement.remind, async () => {
      const sure = await confirm({
        title: texts.settlement.remindTitle, action: texts.settlement.remind,
        body: element('p', { textContent: texts.settlement.remindHint }),
      });
      if (sure) this.#send((onRetry) => this.#remind(onRetry), (words) => words);
    });
    for (const { control } of [this.#search, this.#choice]) {
      control.addEventListener('input', () => this.#show());
    }
    this.root = element('div', { className: 'view sheet paper-view' }, this.#head.root,
      this.#headline,
      element('p', { className: 'table-end settlement-files' }, print, this.#csv, remind),
      element('div', { className: 'filters' },
        this.#sale.root, this.#search.root, this.#choice.root),
      this.#status, this.#list, this.#paper);
    model.house.listen(() => this.#show());
  }

  open({ query }) {
    this.#sale.open(query);
    this.#refresh.open();
  }

  close() {
    this.#refresh.close();
  }

  // Payments and marks in a sale are private, and have no events.
  tick() {
    if (document.hidden || performance.now() < this.#readAt + INVOICES_POLL_MS) return;
    this.#readAt = performance.now();
    if (!this.#winners.some(({ lots }) => lots.some((lot) => lot.sale_id))) return;
    this.#isPoll = true;
    this.#refresh.now();
  }

  // Reads the winners again after the end of an auction, a mark of another operator, or the answer
  // to an offer.
  draw({ ids, ends }) {
    this.#head.draw();
    this.#sale.draw();
    const hasChanged = ({ lots }) => lots.some(({ auction_id: id }) => ids.has(id));
    // A correction can give a lot that had no bids a winner.
    const { store } = this.#model;
    const isCorrected = [...ids].some((id) => store.auction(id)?.corrections.length > 0);
    if (ends || isCorrected || this.#winners.some(hasChanged)) this.#refresh.now();
  }

  get #sold() { return this.#winners.filter(({ bidder }) => bidder !== ''); }

  async #read() {
    const { id } = this.#sale;
    const before = this.#isPoll ? JSON.stringify(this.#winners) : null;
    this.#isPoll = false;
    const winners = await readSettlement(id);
    if (id !== this.#sale.id) return;
    this.#readAt = performance.now();
    // Nobody owes anything for a rehearsal, so its lots are only in its own list.
    this.#winners = winners.map((winner) => (
      { ...winner, lots: winner.lots.filter((lot) => id !== null || !lot.rehearsal) }
    )).filter(({ lots }) => lots.length > 0);
    // Drawing takes the focus from buttons without a name.
    if (JSON.stringify(this.#winners) !== before) this.#show();
  }

  #show() {
    const owed = this.#sold.flatMap(({ lots }) => lots.filter((lot) => !isPaid(lot)));
    const owing = this.#sold.filter(CHOICES.owing).length;
    setText(this.#headline, owed.length === 0 ? texts.settlement.nothingOwed
      : texts.settlement.owed(sumWords(owed), owing, formatWhole(owing)));
    const wanted = searchable(this.#search.value.trim());
    const found = this.#winners.filter((winner) => CHOICES[this.#choice.value](winner)
      && searchable(`${winner.name} ${winner.bidder} ${winner.email ?? ''}`).includes(wanted));
    replaceKeepingFocus(this.#list, ...found.map((winner) => this.#winner(winner)));
  }

  #winner(winner) {
    const { bidder, lots } = winner;
    const isSold = bidder !== '';
    const title = isSold ? nameOf(winner) : texts.settlement.unsold;
    const table = new Table(title, [
      { name: texts.settlement.lot, isHeader: true },
      { name: texts.settlement.price, isNumber: true },
      { name: texts.settlement.paid }, { name: texts.settlement.collected },
      { name: texts.settlement.next },
    ], 'settlement-table');
    table.show(lots.map((lot) => table.row([
      dataText(titleOf(lot, this.#model.store)),
      lot.price === undefined ? '' : formatMoney(lot.price, lot.currency ?? null),
      isSold ? this.#mark(bidder, lot, 'paid', isPaid(lot)) : '',
      isSold ? this.#mark(bidder, lot, 'collected', isCollected(lot)) : '',
      this.#next(lot),
    ])));
    const head = element('div', { className: 'panel-head' },
      element('h3', { className: 'data', textContent: title }));
    if (isSold) head.append(...this.#actionsFor(winner));
    const email = element('p', {
      className: 'note data', textContent: winner.email ?? '', hidden: !winner.email,
    });
    return element('section', { className: 'panel' }, head, email, table.root);
  }

  #actionsFor(winner) {
    const unpaid = winner.lots.filter((lot) => !isPaid(lot));
    const state = element('span', { textContent: unpaid.length === 0
      ? texts.settlement.paid : texts.settlement.owes(sumWords(unpaid)) });
    const pay = button(texts.settlement.payAll,
      () => this.#change(unpaid, { bidder: winner.bidder, paid: true }));
    pay.name = `pay-${winner.bidder}`;
    pay.hidden = unpaid.length === 0;
    return [state, pay, button(texts.operators.print, () => this.#print([winner]))];
  }

  #mark(bidder, lot, name, checked) {
    const box = element('input', { type: 'checkbox', name: `${name}-${lot.auction_id}`, checked });
    box.ariaLabel = `${texts.settlement[name]}: ${lot.name}`;
    box.addEventListener('change', () => this.#change([lot], { bidder, [name]: box.checked }));
    return box;
  }

  // The lot's offer to another bidder, or a button that makes one.
  #next(lot) {
    const { settlement, next_offer: next, currency = null } = lot;
    const offer = settlement?.offer;
    const money = (price) => formatMoney(price, currency);
    if (offer !== undefined && offer.answer === undefined && next === undefined) {
      return texts.settlement.isOffered(displayName(offer.bidder), money(offer.price));
    }
    if (next === undefined || isPaid(lot) || !this.#model.identity.isOperator) return '';
    const words = texts.settlement.offerTo(displayName(next.bidder), money(next.price));
    return button(words, async () => {
      const field = new AmountField(texts.settlement.price, {
        name: 'price', value: formatForField(next.price, currency),
      });
      await askAndSend({
        title: texts.settlement.offerTitle(displayName(next.bidder)),
        action: texts.settlement.offer, content: [texts.settlement.offerHint, field.root],
        read: () => field.read({ currency }) ?? null,
        send: (price, onRetry) => changeAuction(lot.auction_id, 'offer', {
          bidder: next.bidder, price: price === next.price ? undefined : price,
        }, onRetry),
      });
      await this.#refresh.now();
    }, 'link-button');
  }

  #change(lots, marks) {
    return this.#send((onRetry) => markLots(lots.map((lot) => lot.auction_id), marks, onRetry));
  }

  // Returns the result in words.
  async #remind(onRetry) {
    const { answer } = await write('POST', 'api/settlement/reminders', {}, onRetry)
      .catch((error) => {
        throw error.status === 404 ? new RequestError(texts.mails.noServer, 404) : error;
      });
    const { reminded, unreachable = [] } = answer;
    const words = texts.settlement.reminded(reminded, formatWhole(reminded));
    if (unreachable.length === 0) return words;
    const names = new Map(this.#winners.map((winner) => [winner.bidder, nameOf(winner)]));
    const list = unreachable.map((bidder) => names.get(bidder) ?? bidder).join(', ');
    return `${words} ${texts.settlement.unreachable(list)}`;
  }

  // wordsOf(result) returns the text for success.
  async #send(request, wordsOf = () => '') {
    showStatus(this.#status, texts.shell.sending, 'waiting');
    try {
      const words = wordsOf(
        await request(() => showStatus(this.#status, texts.errors.retrying, 'waiting')));
      showStatus(this.#status, words, words === '' ? 'none' : 'done');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      showError(this.#status, error);
    }
    this.#isPoll = false; // a refused mark must be drawn again
    await this.#refresh.now();
  }

  // Each winner has a page.
  #print(winners) {
    const { house } = this.#model;
    this.#paper.replaceChildren(...winners.map((winner) => element('section', {},
      element('p', { className: 'data', textContent: house.name }),
      element('p', { className: 'data', textContent: this.#sale.sale?.name ?? '' }),
      element('h2', { className: 'data', textContent: nameOf(winner) }),
      statement(winner.lots, this.#model))));
    window.print();
  }
}

function nameOf({ bidder, name }) {
  return name === '' ? bidder : `${name} ${bidder}`;
}
