// The screen at the entrance. A clerk types a name or scans a ticket, and Enter admits the party.

import { readParty, recordArrival } from '../../../connection/door.js';
import { changeGuests, readGuest } from '../../../connection/guests.js';
import { orNull, RequestError } from '../../../connection/requests.js';
import { formatWhole } from '../../../format/locale.js';
import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { onSubmit } from '../../../parts/form.js';
import { FormStatus, statusLine } from '../../../parts/form_status.js';
import { redirect, replaceHash } from '../../../parts/router.js';
import { resembling } from '../../../state/people.js';
import { texts } from '../../../texts/staff_texts.js';
import { PageSale, saleHash } from '../frame/page_sale.js';
import { keyOfParty, validSeats } from '../guests/fields/parties.js';
import { cardsOf } from '../print/cards_page.js';
import { PrintPanel } from '../print/print_panel.js';
import { SlipLinks } from '../print/slip_links.js';
import { askForSeat } from '../../common/seat_dialog.js';
import { arrivalOf, checkIn, expectedOf, hasArrived } from './check_in.js';
import { chooseDoor, doorFor, otherEventNotice, ticketIn } from './own_door.js';
import { OwnPaddles } from './own_paddles.js';
import { PartyCard } from './party_card.js';
import { PartySearch } from './party_search.js';
import { askAnyway } from './questions.js';
import { RecentArrivals } from './recent_arrivals.js';
import { askForWalkIn } from './walk_in.js';

/** @typedef {import('./check_in.js').Group} Group */
/** @typedef {import('./party_search.js').Search} Search */

export class DoorPage {
  #model;
  /** @type {PageSale} */
  #sale;
  #paddles;
  #links;
  #status;
  #search = new PartySearch(() => this.#sale.sale, (party, counts) => this.#show(party, counts));
  #card = new PartyCard({
    sale: () => this.#sale.sale,
    checkIn: () => this.#checkIn(true),
    undo: (group) => this.#undo(arrivalOf(group)),
    editSeat: (seat) => this.#do(
      (sale) => askForSeat(sale, seat, texts.door.whoseSeat).then(() => '')),
    givePaddle: (party, seat) => this.#givePaddle(party, seat),
  });
  #recent = new RecentArrivals((arrival) => this.#undo(arrival));
  #printer = new PrintPanel();
  /** @type {import('../print/cards_page.js').GuestCard[]} of the party that was shown last */
  #slips = [];
  #partyOfSlips = '';
  /** @type {{search: Search, done: Promise<void>} | null} the last action, and its search */
  #action = null;
  #arrived = element('strong');
  #expected = element('span');
  #bar = element('div');
  #otherEvent = element('div', { role: 'alert' });

  actions = element('div', { className: 'page-actions' },
    element('p', { className: 'door-count label' }, this.#arrived, ' ', this.#expected),
    button(texts.door.walkIn, () => this.#addWalkIn()));

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    this.#sale = new PageSale(model, () => this.#recent.clear());
    this.#paddles = new OwnPaddles(model);
    this.#links = new SlipLinks(model, true);
    const form = element('form', { className: 'field door-search' },
      this.#search.field, statusLine(), this.#otherEvent);
    this.#status = new FormStatus(form);
    onSubmit(form, () => this.#enter());
    // The last party's paddle must not stand above the next party.
    form.addEventListener('input', () => {
      this.#otherEvent.replaceChildren();
      if (form.querySelector('[data-outcome="done"]') !== null) this.#status.show('');
    });
    this.root = element('div', { className: 'view print-view door-page' },
      element('div', { className: 'door-bar' }, this.#bar), form,
      element('div', { className: 'stack door-columns' },
        element('div', {}, this.#search.results, this.#card.root), this.#recent.root),
      this.#printer.root);
    // The next guest's name goes to the field, wherever the last press has left the focus.
    this.root.addEventListener('keydown', (event) => {
      const { key, repeat, ctrlKey, metaKey, target } = event;
      if (key === 'Enter' && repeat) event.preventDefault();
      if (target !== this.#search.field && /^\S$/u.test(key) && !ctrlKey && !metaKey) this.#focus();
    });
  }

  /** @param {import('../frame/page_sale.js').Address} address */
  async open(address) {
    const { saleId, query } = address;
    const party = query.get('party') ?? undefined;
    const { sales } = this.#model;
    const door = party === undefined ? saleId : doorFor(sales, saleId);
    if (door !== saleId) {
      this.#search.reset(door ?? '');
      redirect(saleHash(door, 'door', { ticket_of: saleId, holder: party ?? null }));
      return;
    }
    if (party === undefined) chooseDoor(saleId);
    this.#sale.open(address);
    this.#status.show('');
    const [{ sale }, other] = [this.#sale, sales.find(query.get('ticket_of'))];
    this.#otherEvent.replaceChildren(
      ...sale && other ? otherEventNotice(sale, other, query.get('holder') ?? '') : []);
    // Without this, scanning the same ticket again would not change the address.
    replaceHash(saleHash(saleId, 'door'));
    this.#search.reset(saleId ?? '', party);
    queueMicrotask(() => this.#focus()); // after the frame has focused the heading
    const search = this.#search.current;
    await this.#search.refresh();
    // A phone's keyboard would cover the party of a scanned ticket.
    if (party !== undefined && search === this.#search.current) this.#card.focus();
  }

  close() { this.#keepSlipsOf(''); }
  tick() { this.#search.poll(); }

  #focus() {
    this.#search.field.focus();
    this.#search.field.select();
  }

  /**
   * @param {Api.DoorParty | null} party
   * @param {Api.DoorCounts} [counts]
   */
  #show(party, counts) {
    this.#card.show(party);
    if (party !== null) this.#keepSlipsOf(keyOfParty(party));
    if (counts === undefined) return;
    const { coming, here } = counts;
    setText(this.#arrived, formatWhole(here));
    setText(this.#expected, texts.door.ofExpected({ count: coming }));
    this.#bar.style.width = `${100 * here / Math.max(1, coming)}%`;
  }

  /**
   * Runs one action at a time, and then shows the present state, also after a failure.
   * @param {(sale: Api.Sale, onRetry: OnRetry) => Promise<string>} action resolves with words
   */
  #do(action) {
    const { sale } = this.#sale;
    if (sale === null || this.#status.busy) return;
    chooseDoor(sale.id);
    this.#otherEvent.replaceChildren();
    // A dialog returns the focus to where it was. On a phone, the focus would open the keyboard.
    if (matchMedia('(pointer: coarse)').matches) scrollTo({ top: 0 });
    else this.#focus();
    const search = this.#search.current;
    const done = this.#status.follow((onRetry) => action(sale, onRetry)
      .finally(() => Promise.all([this.#search.refresh(), this.#drawSlips(sale)])),
    (words) => words);
    this.#action = { search, done };
  }

  /** An Enter for the next party waits for the running action. A repeated Enter is ignored. */
  async #enter() {
    const search = this.#search.current;
    if (this.#status.busy && search.text && search !== this.#action?.search) {
      await this.#action?.done;
      // The clerk must see a refusal, which the next result would replace.
      if (this.root.querySelector('[data-outcome="refused"]') !== null) return;
    }
    if (search !== this.#search.current || !(search.text || search.chosen)) return;
    const ticket = ticketIn(search.text);
    if (ticket === null || ticket.saleId === this.#sale.id) {
      this.#checkIn(this.#search.isAnswered && !this.#card.root.hidden);
    } else {
      const query = { ticket_of: ticket.saleId, holder: ticket.party };
      redirect(saleHash(this.#sale.id, 'door', query));
    }
  }

  /** @param {boolean} usesCard false if the card may still show the result of earlier typing */
  #checkIn(usesCard) {
    const search = this.#search.current;
    this.#do(async (sale, onRetry) => {
      const party = usesCard ? null : await this.#search.read();
      const group = usesCard ? this.#card.group : party && expectedOf(party);
      if (group === null) throw new RequestError(texts.door.nobodyChosen, 409);
      if (!await isMeant(group, search.text)) return '';
      return await this.#admit(sale, group, search, onRetry) ?? '';
    });
  }

  /**
   * Resolves with words, or with null if the user cancels.
   * @param {Api.Sale} sale
   * @param {Group} group
   * @param {Search} search is cleared, unless the clerk has typed on
   * @param {OnRetry} onRetry
   */
  async #admit(sale, group, search, onRetry) {
    const admission = await checkIn(this.#model, sale, group, onRetry);
    if (admission === null || sale.id !== this.#sale.id) return null;
    this.#recent.add(admission);
    if (search === this.#search.current) this.#search.reset(sale.id);
    return admission.words;
  }

  /** @param {Api.Arrival} arrival */
  #undo(arrival) {
    this.#do(async (sale, onRetry) => {
      await recordArrival(sale.id, { ...arrival, undo: true }, onRetry);
      this.#recent.remove(arrival);
      return texts.door.undone;
    });
  }

  /**
   * @param {Api.DoorParty} party
   * @param {Api.Seat} seat
   */
  #givePaddle(party, seat) {
    this.#do(async (sale, onRetry) => {
      // The card stays for the rest of the party, whoever was searched for.
      this.#search.current = { text: '', chosen: keyOfParty(party) };
      const given = await this.#paddles.give(sale, party, seat, onRetry);
      if (given === null) return '';
      this.#recent.add(given.admission);
      await this.#addSlip(sale, party, given.account);
      return given.admission.words;
    });
  }

  #addWalkIn() {
    const { text } = this.#search.current;
    const name = this.#card.root.hidden && !/[\d@#]/.test(text) ? text : '';
    this.#do(async (sale, onRetry) => {
      const walkIn = await askForWalkIn(this.#model, sale, name);
      if (walkIn === null) return '';
      const { account, orders, owesTicket } = walkIn;
      // If the check-in is cancelled or fails, her card stays for another attempt.
      this.#search.reset(sale.id, String(account));
      const party = await readParty(sale.id, account);
      // The people on her earlier seats may not have come with her.
      const seats = validSeats(party).filter((seat) => orders.includes(seat.order_id));
      if (seats.length === 0 && validSeats(party).length > 0) return texts.door.nobodyChosen;
      const group = { party, seats, isWalkIn: true };
      const words = await this.#admit(sale, group, this.#search.current, onRetry).finally(() => (
        owesTicket && party.email
        && changeGuests(sale.id, [{ account, send_ticket: true }], onRetry)));
      await this.#addSlip(sale, party, account);
      return words ?? '';
    });
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.DoorParty} party
   * @param {number} account
   */
  async #addSlip(sale, party, account) {
    const [slip] = await this.#links.make(sale, [await readGuest(sale.id, account)], this.#status);
    this.#keepSlipsOf(keyOfParty(party));
    this.#slips = [slip, ...this.#slips.filter(({ number }) => number !== account)];
  }

  /**
   * A check-in and its undo change the paddle and the limit. If these cannot be read, the slips are
   * hidden until the next action.
   * @param {Api.Sale} sale
   */
  async #drawSlips(sale) {
    const slips = this.#slips;
    if (slips.length === 0) return;
    const present = await orNull(Promise.all(slips.map(async (slip) => {
      const { name, paddle, limit } = await readGuest(sale.id, slip.number);
      return { ...slip, name: name ?? '', paddle: paddle ?? null, limit };
    })));
    if (slips !== this.#slips) return;
    if (present === null) return this.#printer.clear();
    this.#printer.show(cardsOf(present, this.#model, sale), slips[0].link);
    this.#printer.root.scrollIntoView({ block: 'nearest' });
  }

  /**
   * A slip signs its guest in, so the next party must not see it.
   * @param {string} party from keyOfParty()
   */
  #keepSlipsOf(party) {
    if (party === this.#partyOfSlips) return;
    this.#partyOfSlips = party;
    this.#slips = [];
    this.#printer.clear();
  }
}

/**
 * Asks if the typed name is on a used or returned seat, while others are still expected.
 * @param {Group} group
 * @param {string} typed
 */
async function isMeant(group, typed) {
  const fits = resembling(typed);
  const fitting = group.party.seats
    .filter(({ name, account, paddle }) => fits({ name, number: account, paddle }));
  const named = fitting.filter(({ state }) => state !== 'returned');
  if (named.length === 0 && fitting.length > 0 && group.seats.length > 0) {
    return askAnyway(texts.door.returned,
      texts.door.seatReturned({ name: fitting[0].name ?? typed }),
      texts.door.checkIn({ count: group.seats.length }));
  }
  return named.length === 0 || named.some(({ arrived }) => !arrived) || hasArrived(group)
    || askAnyway(texts.door.usedTitle, texts.door.isHere({ name: named[0].name ?? typed }),
      texts.door.checkIn({ count: group.seats.length }));
}
