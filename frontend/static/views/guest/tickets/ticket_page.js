// A guest's ticket for one sale. The card page returns here, whether she has paid or not.

import { Loader } from '../../../connection/loader.js';
import { SaleWatch } from '../../../connection/sale_watch.js';
import { salePath } from '../../../connection/writes.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { EVENT_POLL_MS, ITEMS_POLL_MS } from '../../../limits.js';
import { submitButton } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { onSubmit } from '../../../parts/form.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { qrCode } from '../../../parts/qr_code.js';
import { hashOf } from '../../../parts/router.js';
import {
  listHashOf, offersTickets, saleHashOf, saleNameOf, whenAndWhere,
} from '../../../parts/sale_words.js';
import { texts } from '../../../texts/texts.js';
import { HeldOrder } from './held_order.js';
import { BuyerFields } from './buyer_fields.js';
import { CodeScreen } from '../../common/account/code_screen.js';
import { readTicket } from './own_ticket.js';
import { SeatList } from './seat_list.js';

/** @typedef {import('./own_ticket.js').Ticket} Ticket */

export class TicketPage {
  title = texts.tickets.yours;
  #model;
  #saleId = '';
  /** @type {Ticket | null} it stays on the screen when the connection is lost */
  #ticket = null;
  /** @type {Loader<Ticket | null>} */
  #loader = new Loader((saleId) => this.#read(saleId),
    { pauseMs: EVENT_POLL_MS, onData: (ticket) => this.#show(ticket) });
  // The organiser may move the event while the ticket is open.
  #sale = new SaleWatch(() => this.#showSale(), ITEMS_POLL_MS);
  #heading = element('h2', { className: 'data' });
  #note = element('p', { role: 'status' });
  #buy = element('a', { className: 'button button-primary', textContent: texts.event.buyTickets });
  #submit = submitButton(texts.account.goOn);
  #sheet = new TicketSheet(() => this.#loader.refresh());
  #held;
  #buyer;
  #code;
  #signIn;
  #content;

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#held = new HeldOrder(model, () => this.#readAgain());
    this.#buyer = new BuyerFields(model.identity);
    this.#code = new CodeScreen(model.identity, this.#buyer.email.control, () => this.draw());
    this.#signIn = this.#signInForm();
    this.#content = element('div', { className: 'ticket-stack' },
      element('header', {}, this.#heading, this.#held.root), this.#note, this.#signIn, this.#buy,
      this.#sheet.root);
    this.root = element('div', { className: 'view ticket-view' }, this.#content, this.#code.root);
    // A payment and a check-in change her account, too.
    model.identity.listen((isOtherUser) => {
      if (isOtherUser) this.#ticket = null;
      this.#readAgain();
    });
  }

  /** @param {{path: string[]}} address */
  open({ path: [, id] }) {
    if (id !== this.#saleId || !this.#ticket?.seats.length) this.#ticket = null;
    this.#saleId = id;
    this.#model.sales.choose(id);
    this.#held.open();
    this.#loader.start(id);
    this.#sale.follow(id);
    this.#code.resume();
    this.draw();
  }

  close() {
    this.#code.close();
  }

  tick() {
    this.#held.tick(this.#model.identity.awaitsApproval(this.#saleId));
  }

  draw() {
    const { account } = this.#model.identity;
    const hasSeats = Boolean(this.#ticket?.seats.length);
    this.#content.hidden = this.#code.isOpen;
    this.#signIn.hidden = account !== null;
    this.#buyer.draw({ needsAccount: true, needsName: false });
    this.#submit.hidden = this.#buyer.mustLeave;
    this.#held.draw();
    const name = this.#ticket?.seats.find(({ own }) => own)?.name ?? account?.name;
    setText(this.#heading, hasSeats && name ? texts.tickets.seeYou({ name }) : this.title);
    const explains = !hasSeats && !this.#held.isPending;
    setText(this.#note, explains ? this.#whyNoTicket() : '');
    this.#buy.hidden = !explains || this.#ticket === null || !offersTickets(this.#ticket.sale);
    this.#sheet.root.hidden = !hasSeats;
  }

  #whyNoTicket() {
    if (this.#model.identity.account === null) {
      return this.#buyer.needsCode ? texts.tickets.whichAddress : '';
    }
    if (this.#ticket === null) return '';
    return this.#ticket.hasReturns ? texts.tickets.returned : texts.tickets.none;
  }

  // A guest who has just paid must not be told, from an earlier answer, that she has no ticket.
  #readAgain() {
    if (!this.#ticket?.seats.length) this.#ticket = null;
    this.#loader.refresh();
  }

  /** @param {string} saleId */
  async #read(saleId) {
    const { account } = this.#model.identity;
    return account === null ? null : readTicket(saleId, account.number);
  }

  /** @param {Ticket | null} ticket */
  #show(ticket) {
    if (ticket === null) return;
    this.#ticket = ticket;
    this.#buy.href = saleHashOf(ticket.sale, 'tickets');
    this.#sheet.draw(ticket, this.#model.house);
    this.draw();
  }

  #showSale() {
    const { sale } = this.#sale;
    if (this.#ticket === null || sale === null) return;
    this.#ticket.sale = sale;
    this.#sheet.draw(this.#ticket, this.#model.house);
    this.draw();
  }

  #signInForm() {
    const form = element('form', { className: 'ticket-stack', noValidate: true },
      ...this.#buyer.nodes, statusLine(), this.#submit);
    const status = new FormStatus(form);
    onSubmit(form, () => {
      if (!this.#buyer.check()) return;
      const page = hashOf(['sales', this.#saleId, 'ticket']);
      const email = this.#buyer.email.value;
      status.follow((onRetry) => this.#code.ask({ email, page }, onRetry), () => '');
    });
    return form;
  }
}

class TicketSheet {
  #card = element('section', { className: 'ticket-card' });
  #atDoor = element('span', { textContent: texts.tickets.payAtDoor });
  #balance = element('b', { className: 'data' });
  #due = element('p', {}, this.#balance, ' ', this.#atDoor, ' ',
    element('a', { href: '#/mine/purchases', textContent: texts.items.seeBill }));
  // Without `download`, the link begins a navigation, for which browsers cancel the event stream.
  #calendar = element('a',
    { className: 'button', download: '', textContent: texts.tickets.calendar });
  #lots = element('a', { className: 'button button-primary', textContent: texts.tickets.seeLots });
  #seller = element('p', { className: 'label data' });
  #seats;

  /** @param {() => Promise<void>} onSaved */
  constructor(onSaved) {
    this.#seats = new SeatList(onSaved);
    this.root = element('div', { className: 'ticket-stack' }, this.#card, this.#due,
      this.#seats.root, element('div', { className: 'event-actions' }, this.#calendar, this.#lots),
      this.#seller);
  }

  /**
   * @param {Ticket} ticket
   * @param {Model['house']} house
   */
  draw({ sale, seats, total, balance, qr }, house) {
    const count = seats.length;
    const isDue = seats.some(({ state }) => state === 'unpaid');
    const counted = texts.tickets.seats({ count });
    const settled = total > 0 ? texts.tickets.paid({ count }) : counted;
    const amount = formatMoneyBriefly(total, sale.currency);
    this.#card.replaceChildren(
      element('div', { className: 'data' }, element('h3', {}, saleNameOf(sale)),
        element('p', {}, whenAndWhere({ ...sale, place: undefined }, house)),
        element('p', {}, sale.place ?? '')),
      element('div', {}, element('p', {}, total > 0 ? texts.tickets.total({ amount }) : ''),
        element('strong', {}, isDue ? texts.tickets.unpaid({ seats: counted }) : settled)),
      qrCode(qr, texts.tickets.qrCode));
    this.#due.hidden = !isDue;
    setText(this.#balance, texts.mine.stillToPay(
      { amount: formatMoneyBriefly(balance, sale.currency), sale: saleNameOf(sale) }));
    this.#atDoor.hidden = !sale.pay_at_door;
    this.#seats.draw(sale, seats);
    this.#calendar.hidden = !sale.starts_at;
    this.#calendar.href = `${salePath(sale.id)}/calendar.ics`;
    this.#lots.hidden = sale.lot_count === 0;
    this.#lots.href = listHashOf(sale.id);
    const { name, address } = house.profile;
    const seller = [...new Set([name, ...address.split('\n')])].filter(Boolean).join(', ');
    setText(this.#seller, seller && texts.tickets.soldBy({ seller }));
  }
}
