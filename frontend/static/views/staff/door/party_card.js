// One party at the door, with a box for each person who is still expected.

import { button } from '../../../parts/button.js';
import { element, setText } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { texts } from '../../../texts/staff_texts.js';
import {
  keyOfParty, lacksTicket, mark, partyName, SEAT_STATES, validSeats,
} from '../guests/fields/parties.js';
import { expectedOf, hasArrived, sizeOf } from './check_in.js';

/** @typedef {import('./check_in.js').Group} Group */
/**
 * @typedef {object} Listener
 * @property {() => Api.Sale | null} sale
 * @property {() => void} checkIn
 * @property {(group: Group) => void} undo
 * @property {(seat: Api.Seat) => void} editSeat
 * @property {(party: Api.DoorParty, seat: Api.Seat) => void} givePaddle
 */

/** @param {string | null} paddle */
export function paddleSign(paddle) {
  return paddle === null ? '' : element('b', { className: 'door-paddle data' },
    element('span', { className: 'visually-hidden' }, `${texts.invoice.paddle} `), paddle);
}

/**
 * @param {Api.Sale | null} sale
 * @param {Api.DoorParty} party
 */
export function marksOf(sale, party) {
  const seats = validSeats(party);
  const returned = party.seats.length - seats.length;
  const owes = seats.some(({ state }) => state === 'unpaid');
  const state = seats.length === 0 ? 'returned' : 'unpaid';
  const payment = owes || seats.length === 0 ? mark(SEAT_STATES[state], 'bad')
    : mark(SEAT_STATES.paid, 'good');
  return element('span', { className: 'row door-marks' }, party.seats.length > 0 ? payment : '',
    seats.length > 0 && returned > 0 ? mark(texts.guests.returned({ count: returned }), 'bad') : '',
    lacksTicket(sale, party) ? mark(texts.door.noTicket, 'bad') : '',
    party.has_card ? mark(texts.door.hasCard, 'good') : '',
    hasArrived({ party, seats }) ? mark(texts.guests.checkedIn, 'plain') : '');
}

export class PartyCard {
  #listener;
  /** @type {Api.DoorParty | null} */
  #party = null;
  /** @type {Set<string>} the seats whose boxes the clerk has cleared */
  #absent = new Set();
  #head = element('header');
  #list = element('ul');
  #rows = new KeyedList(this.#list);
  #toggle = button('', () => this.#toggleAll(), 'link-button');
  #admit = button('', () => this.#listener.checkIn(), 'button button-primary door-admit');
  root = element('section', { className: 'boxed door-box door-party', hidden: true },
    this.#head, this.#list, element('footer', {}, this.#admit, this.#toggle));

  /** @param {Listener} listener */
  constructor(listener) {
    this.#listener = listener;
    this.#list.addEventListener('keydown', ({ key, target }) => {
      if (key === 'Enter' && target instanceof HTMLInputElement) listener.checkIn();
    });
  }

  /** @returns {Group | null} null if nobody is ticked */
  get group() {
    if (this.#party === null) return null;
    const all = expectedOf(this.#party);
    if (all.seats.length === 0 || hasArrived(all)) return all;
    const seats = all.seats.filter(({ id }) => !this.#absent.has(id));
    return seats.length === 0 ? null : { ...all, seats };
  }

  focus() { this.#admit.focus(); }

  /** @param {Api.DoorParty | null} party */
  show(party) {
    if (!party || !this.#party || keyOfParty(party) !== keyOfParty(this.#party)) {
      this.#absent.clear();
    }
    this.#party = party;
    this.root.hidden = party === null;
    if (party === null) return;
    const name = partyName(party);
    const seats = validSeats(party);
    this.#head.replaceChildren(paddleSign(party.paddle), element('div', { className: 'data' },
      element('h3', {}, sizeOf({ party, seats }) > 1 ? texts.door.partyOf({ name }) : name),
      [party.table && `${texts.guests.table} ${party.table}`, party.email]
        .filter(Boolean).join(' · ')), marksOf(this.#listener.sale(), party));
    const returned = party.seats.filter(({ state }) => state === 'returned');
    const rows = [...seats, ...returned].map((seat) => keyed(seat.id, this.#row(party, seat)));
    if (seats.length === 0 && party.checked_in) {
      rows.push(keyed('guest', element('li', {}, this.#undoButton({ party, seats }, name))));
    }
    this.#rows.show(rows);
    const { group } = this;
    this.#admit.disabled = group === null;
    setText(this.#admit, group && hasArrived(group) ? texts.door.checkInAgain
      : texts.door.checkIn({ count: group === null ? 0 : sizeOf(group) }));
    this.#toggle.hidden = seats.filter(({ arrived }) => !arrived).length < 3;
    setText(this.#toggle, this.#absent.size > 0 ? texts.guests.chooseAll : texts.guests.chooseNone);
  }

  #toggleAll() {
    this.#absent = new Set(this.#absent.size > 0 ? [] : this.#party?.seats.map(({ id }) => id));
    this.show(this.#party);
  }

  /**
   * @param {Api.DoorParty} party
   * @param {Api.Seat} seat
   */
  #row(party, seat) {
    const name = seat.name || texts.door.noName;
    const isValid = seat.state !== 'returned';
    const box = element('input', {
      type: 'checkbox', name: `seat-${seat.id}`, ariaLabel: texts.guests.choose({ name }),
      checked: isValid && (seat.arrived || !this.#absent.has(seat.id)),
      disabled: !isValid || seat.arrived,
      onchange: () => {
        if (!this.#absent.delete(seat.id)) this.#absent.add(seat.id);
        this.show(this.#party);
      },
    });
    // Names are stored with the buyer's account.
    const isEditable = isValid && party.account !== null;
    const give = button(seat.paddle && seat.arrived ? texts.door.slip : texts.door.ownPaddle,
      () => this.#listener.givePaddle(party, seat));
    give.setAttribute('aria-label', `${give.textContent}: ${name}`);
    return element('li', {}, box,
      element('div', { className: 'data' },
        isEditable ? button(name, () => this.#listener.editSeat(seat), 'link-button') : name,
        element('small', {}, [seat.item_name, seat.answer].filter(Boolean).join(' · '))),
      seat.state === 'paid' ? '' : mark(SEAT_STATES[seat.state], 'bad'), paddleSign(seat.paddle),
      ...seat.arrived && isValid
        ? [mark(texts.door.here, 'good'), this.#undoButton({ party, seats: [seat] }, name)] : [],
      isEditable && !seat.own ? give : '');
  }

  /**
   * @param {Group} group
   * @param {string} name
   */
  #undoButton(group, name) {
    return button(texts.desk.undo, () => this.#listener.undo(group), 'link-button',
      { ariaLabel: `${texts.desk.undo}: ${name}` });
  }
}
