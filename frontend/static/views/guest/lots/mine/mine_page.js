// "My lots": where the user is outbid, what she owes, what she leads, what is hers, and her
// bids. The addresses #/mine/purchases and #/mine/bids unfold the bills and the bids.

import { formatMoneyBriefly } from '../../../../format/locale.js';
import { OWN_LOTS_SHOWN } from '../../../../limits.js';
import { button } from '../../../../parts/button.js';
import { CardLink } from '../../../../parts/card_words.js';
import { element, setText } from '../../../../parts/element.js';
import { TicketLink } from '../../../../parts/ticket_link.js';
import { inOrder } from '../../../../state/list_order.js';
import { ownOffer } from '../../../../state/own_offers.js';
import { texts } from '../../../../texts/texts.js';
import { CardList } from '../../../common/lots/card_list.js';
import { BidReceipts } from './bids_page.js';
import { Purchases } from '../../bill/purchases_page.js';

/** In the order of the page. */
const HEADINGS = {
  outbid: texts.mine.outbid, voided: texts.mine.voided, leading: texts.mine.leading,
  waiting: texts.mine.sealed, won: texts.mine.yours, watching: texts.list.watching,
  selling: texts.list.selling, lost: texts.mine.lost,
};
/** @typedef {keyof typeof HEADINGS} Kind */

export class MinePage {
  title = texts.shell.mine;
  #model;
  #purchases;
  #bids;
  #cardLink;
  #ticket;
  /** @type {Map<string, Group>} by kind */
  #groups = new Map();
  #orders = element('ol', { className: 'own-orders' });
  #ordersDrawn = '';
  #empty = element('p', { className: 'empty' });

  /**
   * @param {Model} model
   * @param {() => void} requestDraw
   * @param {() => void} drawEverything
   */
  constructor(model, requestDraw, drawEverything) {
    this.#model = model;
    this.#purchases = new Purchases(model, drawEverything);
    this.#bids = new BidReceipts(model, requestDraw);
    this.#cardLink = new CardLink(model.identity);
    this.#ticket = new TicketLink(model.identity);
    for (const kind of /** @type {Kind[]} */ (Object.keys(HEADINGS))) {
      this.#groups.set(kind, new Group(model, kind, drawEverything));
    }
    this.#groups.get('won')?.root.append(this.#orders);
    const notify = document.getElementById('notify-place') ?? element('div');
    notify.hidden = false;
    const [outbid, ...others] = [...this.#groups.values()].map(({ root }) => root);
    /** @type {HTMLElement} */
    this.root = element('div', { className: 'view mine' },
      element('h2', { textContent: this.title }), outbid, this.#purchases.root,
      this.#cardLink.root, this.#ticket.root, this.#empty, ...others,
      this.#purchases.otherPapers, this.#bids.root, notify);
  }

  /**
   * @param {{path: string[], query: URLSearchParams}} address
   * @param {boolean} isReturn the user has come back through the browser's history
   */
  open(address, isReturn) {
    const [, part] = address.path;
    this.#purchases.open(part === 'purchases');
    this.#bids.open(address, part === 'bids', isReturn); // it also finds bids from other browsers
  }

  close() {
    this.#purchases.close();
    this.#ticket.draw(null);
    for (const group of this.#groups.values()) group.draw([], { all: true });
  }

  tick() {
    for (const { cards } of this.#groups.values()) cards.tick();
  }

  /** @param {Changes} changes */
  draw(changes) {
    const { store, identity, standings, watchList } = this.#model;
    this.#cardLink.draw(this.#model.sales.current);
    this.#ticket.draw(this.#saleOfTicket());
    const marked = watchList.auctions;
    const sold = identity.maySell
      ? [...store.auctions.values()].filter((lot) => identity.sells(lot)) : [];
    for (const [kind, group] of this.#groups) {
      group.draw(kind === 'selling' ? sold
        : marked.filter((lot) => (standings.of(lot) ?? 'watching') === kind), changes);
    }
    this.#drawOrders();
    this.#purchases.draw({ ids: changes.ids ?? new Set() });
    const isEmpty = this.#purchases.isEmpty && !this.#bids.hasFailed
      && [...this.#groups.values()].every(({ root }) => root.hidden);
    const reason = identity.name === '' ? texts.list.noName : texts.list.noneOfMine;
    const words = store.loaded ? reason : texts.list.waiting;
    setText(this.#empty, isEmpty ? words : '');
    this.#bids.draw();
  }

  // Her next event may be another sale than the one that is running.
  #saleOfTicket() {
    const { sales, identity } = this.#model;
    return [sales.current, ...sales.all].find((sale) => sale?.ticket_count
      && sale.state !== 'CLOSED' && identity.saleIds.includes(sale.id)) ?? sales.current;
  }

  // Lists gifts, tickets and other orders, except those of a closed sale whose bill is paid.
  #drawOrders() {
    const rows = this.#purchases.invoices
      .filter(({ balance, sale_id: id }) => (
        balance > 0 || this.#model.sales.find(id)?.state !== 'CLOSED'))
      .flatMap(({ lines, currency }) => lines.filter((line) => line.order_id !== undefined)
        .map(({ id, kind, text = '', amount, amount_with_tax: gross }) => {
          const discounts = lines.filter(({ reduces }) => reduces?.line === id);
          const count = discounts.reduce((sum, { reduces }) => sum + (reduces?.quantity ?? 0), 0);
          return {
            kind, currency, text: count > 0 ? texts.mine.returned({ order: text, count }) : text,
            amount: discounts.reduce((sum, one) => sum + (one.amount_with_tax ?? one.amount),
              gross ?? amount),
          };
        }))
      .filter(({ amount }) => amount > 0);
    const group = this.#groups.get('won');
    if (group !== undefined && rows.length > 0) group.root.hidden = false;
    if (JSON.stringify(rows) === this.#ordersDrawn) return;
    this.#ordersDrawn = JSON.stringify(rows);
    this.#orders.replaceChildren(...rows.map(({ kind, text, amount, currency }) => element('li', {},
      element('span', {
        className: 'data', textContent: kind === 'gift' ? texts.mine.gift({ name: text }) : text,
      }),
      element('b', { className: 'amount', textContent: formatMoneyBriefly(amount, currency) }))));
  }
}

class Group {
  #model;
  #kind;
  #most = OWN_LOTS_SHOWN;
  #more;

  /**
   * @param {Model} model
   * @param {Kind} kind
   * @param {() => void} drawEverything
   */
  constructor(model, kind, drawEverything) {
    this.#model = model;
    this.#kind = kind;
    this.cards = new CardList(model, 'rows');
    this.#more = button(texts.mine.showMore, () => {
      this.#most += OWN_LOTS_SHOWN;
      drawEverything();
    });
    this.root = element('section', { hidden: true },
      element('h3', { textContent: HEADINGS[kind] }), this.cards.root, this.#more);
    this.root.dataset.kind = kind;
  }

  /**
   * @param {Lot[]} lots
   * @param {Changes} changes
   */
  draw(lots, changes) {
    this.root.hidden = lots.length === 0;
    this.#more.hidden = lots.length <= this.#most;
    this.cards.draw(inOrder(lots, 'ending').slice(0, this.#most), changes,
      (card, lot) => this.#decorate(card, lot));
  }

  /**
   * @param {HTMLElement} card
   * @param {Lot} lot
   */
  #decorate(card, lot) {
    if (this.#kind !== 'outbid' && this.#kind !== 'leading') return;
    const note = card.querySelector('.own-note')
      ?? card.appendChild(element('span', { className: 'own-note label' }));
    const { amount = 0 } = ownOffer(lot, this.#model.identity) ?? {};
    let maximum = amount === null ? texts.mine.hasMaximum : '';
    if (amount !== null && amount > lot.current_bid) {
      maximum = texts.mine.maximum({ amount: formatMoneyBriefly(amount, lot.currency) });
    }
    // Plain text suffices, since the whole card is already a link.
    setText(note, this.#kind === 'outbid' ? texts.mine.bidAgain : maximum);
  }
}
