// The first part of "My lots": lots that the house offers to the user, and the user's bills.

import { Loader } from '../../../connection/loader.js';
import { readPurchases } from '../../../connection/reads.js';
import { changeAuction } from '../../../connection/writes.js';
import { formatFullTime } from '../../../format/locale.js';
import { INVOICES_POLL_MS } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { confirm } from '../../../parts/confirmation.js';
import { element } from '../../../parts/element.js';
import { costWords, dueWords } from '../../../parts/fee_words.js';
import { followRequest, showStatus, statusLine } from '../../../parts/form_status.js';
import { saleNameOf } from '../../../parts/sale_words.js';
import { isOpen } from '../../../state/auction.js';
import { amountDue, feesOf } from '../../../state/fees.js';
import { isCollected, isPaid } from '../../../state/settlement.js';
import { texts } from '../../../texts/texts.js';
import { BillBoxes } from './bill_box.js';
import { OwnPapers } from './own_papers.js';
import { clearPapers, printPapers } from '../../common/bill/papers.js';
import { owedWords, statement } from '../../common/bill/statement.js';

export class Purchases {
  #model;
  #onChange;
  #papers;
  #status = statusLine();
  #offers = element('div', { className: 'own-papers' });
  #boxes = new BillBoxes();
  #statements = element('div', { className: 'own-papers' });
  #answer = null;
  #drawn = '';
  #loader = new Loader(() => this.#read(), {
    onData: (answer) => this.#take(answer), onChange: () => this.#onChange(),
    // The marks of an account's lots are private, and have no events.
    pauseMs: (answer) => (answer?.winners.some(({ lots }) => lots.some(awaitsMark))
      ? INVOICES_POLL_MS : null),
  });

  constructor(model, onChange) {
    this.#model = model;
    this.#onChange = onChange;
    this.#papers = new OwnPapers(model, onChange);
    this.root = element('div', { className: 'purchases' },
      this.#offers, this.#status, this.#papers.root, this.#statements);
    this.otherPapers = this.#papers.others;
    model.identity.listen((renamed) => { if (renamed) this.#loader.refresh(); });
    model.house.listen(() => this.#show());
    model.sales.listen(() => this.#loader.invalidate());
  }

  get invoices() { return this.#papers.invoices; }

  get isEmpty() {
    return this.#loader.data !== null && this.#papers.isEmpty && !this.#offers.hasChildNodes()
      && !this.#statements.hasChildNodes();
  }

  open(areUnfolded) {
    this.#boxes.unfold(areUnfolded);
    showStatus(this.#status, '', 'none');
    this.#loader.start();
    this.#papers.open(areUnfolded);
  }

  close() {
    clearPapers();
  }

  // Each win and each offer is a change of an auction.
  draw({ ids }) {
    const { store, standings } = this.#model;
    const lots = this.#answer?.winners.flatMap((winner) => winner.lots) ?? [];
    const offers = this.#answer?.offers ?? [];
    const isOwnAndOver = (id) => (
      standings.has(id) && store.auction(id) !== undefined && !isOpen(store.auction(id)));
    const isConcerned = [...lots, ...offers].some(({ auction_id: id }) => ids.has(id));
    if (isConcerned || [...ids].some(isOwnAndOver)) this.#loader.invalidate();
  }

  async #read() {
    const { identity } = this.#model;
    return identity.name === '' ? { winners: [], offers: [] } : readPurchases(identity);
  }

  #take(answer) {
    this.#answer = answer;
    this.#show();
  }

  #show() {
    if (this.#answer === null) return;
    const { identity, house, sales } = this.#model;
    // An account has an invoice for the lots of each sale.
    const lots = this.#answer.winners.flatMap((winner) => winner.lots)
      .filter((lot) => !lot.sale_id || identity.account === null);
    const drawn = JSON.stringify([lots, this.#answer.offers, house.profile, sales.all.length]);
    if (drawn === this.#drawn) return;
    this.#drawn = drawn;
    this.#boxes.draw(this.#statements, this.#billsOf(lots));
    this.#offers.replaceChildren(...this.#answer.offers.map((lot) => this.#offer(lot)));
    this.#onChange();
  }

  // One for each sale, the newest first, and one for the lots without a sale.
  #billsOf(lots) {
    const { sales } = this.#model;
    const saleOf = (lot) => sales.find(lot.sale_id ?? null) ?? null;
    return [null, ...sales.all].reverse().flatMap((sale) => {
      const own = lots.filter((lot) => saleOf(lot) === sale);
      if (own.length === 0) return [];
      const heading = sale === null ? texts.settlement.purchases : saleNameOf(sale);
      const print = button(texts.operators.print, () => printPapers([
        element('h2', { className: 'data', textContent: heading }), statement(own, this.#model),
      ]));
      return {
        key: sale?.id ?? '', heading, balance: owedWords(own), summary: texts.mine.seeBill,
        folded: [statement(own, this.#model), element('div', { className: 'bill-actions' }, print)],
      };
    });
  }

  #offer(lot) {
    const { price, ends_at: end } = lot.settlement.offer;
    const { currency = null, auction_id: id } = lot;
    const { store, sales } = this.#model;
    const fees = feesOf(store.auction(id) ?? lot, sales);
    const cost = costWords(amountDue(lot, price), fees, currency, lot.cost);
    const due = dueWords(lot, price);
    const words = cost !== null && lot.units > 1 ? `${due} (${cost})` : cost ?? due;
    const isMeant = () => confirm({
      title: texts.settlement.acceptTitle, action: texts.settlement.accept,
      body: element('p', { className: 'data' },
        texts.settlement.acceptHint({ lot: lot.name, price: words })),
    });
    const answer = (name, textContent, className) => button(textContent, async () => {
      if (name === 'decline' || await isMeant()) await this.#answerOffer(lot, name);
    }, className);
    return element('section', { className: 'lot-offer' },
      element('h3', { className: 'data', textContent: lot.name }),
      element('p',
        { textContent: texts.settlement.offered({ price: words, end: formatFullTime(end) }) }),
      element('div', { className: 'bill-actions' },
        answer('accept', texts.settlement.accept, 'button button-primary'),
        answer('decline', texts.settlement.decline, 'button')));
  }

  async #answerOffer({ auction_id: id, settlement }, name) {
    const { identity } = this.#model;
    const fields = {
      bidder: identity.account === null ? identity.name : undefined,
      amount: name === 'accept' ? settlement.offer.price : undefined,
    };
    await followRequest(this.#status,
      (onRetry) => changeAuction(id, `offer/${name}`, fields, onRetry));
    this.#papers.refresh();
    this.#loader.refresh();
  }
}

function awaitsMark(lot) {
  return !lot.sale_id && !(isPaid(lot) && isCollected(lot));
}
