// The door's field, and the list from which the clerk chooses unless the match is sure.

import { readDoor } from '../../../connection/door.js';
import { readGuestPage } from '../../../connection/guests.js';
import { assertRequestError } from '../../../connection/requests.js';
import {
  DOOR_MATCHES_SHOWN, DOOR_POLL_MS, DOOR_SEARCH_LENGTH, GUEST_HINT_DELAY_MS,
} from '../../../limits.js';
import { textInput } from '../../../parts/controls.js';
import { element, setText } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { findPeople, isSureMatch } from '../../../state/people.js';
import { texts } from '../../../texts/staff_texts.js';
import { keyOfParty, mark, partyName } from '../guests/fields/parties.js';
import { ticketIn } from './own_door.js';
import { marksOf, paddleSign } from './party_card.js';

/** @typedef {import('../../../connection/guests.js').Guest} Guest */
/**
 * Each keystroke and each choice makes a new one, so an answer is current if its search still is.
 * @typedef {{text: string, chosen?: string}} Search chosen: from keyOfParty()
 */
/**
 * @typedef {object} Matches
 * @property {Api.DoorParty | null} party the one that is meant, if there is no doubt
 * @property {Guest[]} others accounts of the house, if no party matches surely
 */

/**
 * @param {string} saleId
 * @param {Search} search
 * @returns {Promise<Api.Door & Matches>}
 */
async function find(saleId, { text, chosen = '' }) {
  const ticket = ticketIn(text);
  const account = ticket?.saleId === saleId ? ticket.party : chosen;
  if (/^\d+$/.test(account)) {
    const door = await readDoor(saleId, { party: account });
    return { ...door, party: door.parties[0] ?? null, others: [] };
  }
  if (text === '' || ticket !== null) {
    const { counts } = await readDoor(saleId, { limit: '1' });
    return { counts, parties: [], party: null, others: [] };
  }
  const door = await readDoor(saleId, { q: text });
  const { parties } = door;
  // The server finds any part of a name, so it also returns Joanna Leeson for "Ann Lee".
  const people = parties.flatMap(peopleOf);
  const fitting = findPeople(people, text);
  const [only, second] = text.startsWith('#') ? parties : new Set(fitting.map((one) => one.party));
  const hasSureMatch = text.startsWith('#') || fitting.some((one) => isSureMatch(one, text));
  const isSure = hasSureMatch && second === undefined && !door.next;
  const party = chosen === '' ? isSure && only : parties.find((one) => keyOfParty(one) === chosen);
  const { guests } = hasSureMatch || door.next || /^\d+$/.test(text) ? { guests: [] }
    : await readGuestPage(saleId, { q: text, all: 1, limit: DOOR_MATCHES_SHOWN });
  const others = guests.filter((guest) => !people.some(({ number }) => number === guest.number));
  return { ...door, party: party || null, others };
}

/**
 * The buyer, also under the names of her merged accounts, and the people on her seats.
 * @param {Api.DoorParty} party
 */
function peopleOf(party) {
  const merged = (party.other_names ?? []).map((name) => ({ ...party, name }));
  return [party, ...merged, ...party.seats].map(({ account, name, paddle }, i) => (
    { number: account, name, paddle: paddle ?? null, email: i === 0 ? party.email : null, party }));
}

/** @param {Api.DoorParty} party */
function companionsOf(party) {
  return party.seats.filter(({ name }) => name && name !== party.name)
    .map(({ name, state }) => (state === 'returned' ? `${name} (${texts.door.returned})` : name));
}

export class PartySearch {
  #sale;
  #onFound;
  #saleId = '';
  /** @type {Search} */
  current = { text: '' };
  /** @type {Search | null} the search whose answer is on the screen */
  #shown = null;
  #reads = 0;
  #nextPoll = 0;
  #timer = 0;
  #note = element('p', { className: 'empty', role: 'status' });
  #list = element('ul', { className: 'boxed door-box door-matches', hidden: true });
  #rows = new KeyedList(this.#list);
  results = element('div', {}, this.#note, this.#list);
  field = textInput('search', {
    type: 'search', ariaLabel: texts.guests.search, placeholder: texts.guests.search,
    maxLength: DOOR_SEARCH_LENGTH, spellcheck: false, enterKeyHint: 'go',
  });

  /**
   * @param {() => Api.Sale | null} sale
   * @param {(party: Api.DoorParty | null, counts?: Api.DoorCounts) => void} onFound
   */
  constructor(sale, onFound) {
    this.#sale = sale;
    this.#onFound = onFound;
    this.field.addEventListener('input', () => {
      this.current = { text: this.field.value.trim() };
      clearTimeout(this.#timer);
      this.#timer = window.setTimeout(() => this.refresh(), GUEST_HINT_DELAY_MS);
    });
    this.field.addEventListener('keydown', (event) => this.#moveFocus(event));
    this.#list.addEventListener('keydown', (event) => this.#moveFocus(event));
  }

  get isAnswered() { return this.#shown === this.current; }

  /**
   * Empties the field and the results. Call refresh() next.
   * @param {string} saleId
   * @param {string} [chosen] the account whose party is to be shown
   */
  reset(saleId, chosen) {
    this.#saleId = saleId;
    this.current = { text: '', chosen };
    this.field.value = '';
    this.#showRows([], '');
    this.#onFound(null);
  }

  /** Follows the other doors. It never overtakes a slow read, which would then be discarded. */
  poll() {
    if (performance.now() >= this.#nextPoll) this.refresh();
  }

  async refresh() {
    const search = this.current;
    try {
      await this.read();
    } catch (error) {
      assertRequestError(error);
      if (search !== this.current) return;
      if (!this.isAnswered) this.#onFound(null);
      this.#showRows([], error.message);
    }
  }

  /** Resolves with the party that the search means at the time of the call, or with null. */
  async read() {
    clearTimeout(this.#timer);
    const search = this.current;
    const read = ++this.#reads;
    this.#nextPoll = Infinity;
    const found = await find(this.#saleId, search).finally(() => {
      if (read === this.#reads) this.#nextPoll = performance.now() + DOOR_POLL_MS;
    });
    if (read === this.#reads && search === this.current) this.#show(found);
    return found.party;
  }

  /** @param {Api.Door & Matches} found */
  #show({ party, parties, others, next, counts }) {
    this.#shown = this.current;
    const rows = party !== null ? [] : [
      ...parties.map((one) => this.#row(keyOfParty(one), one.paddle, partyName(one),
        [one.email, ...companionsOf(one)], marksOf(this.#sale(), one))),
      ...others.map(({ number, name, email }) => this.#row(String(number), null,
        name || texts.door.noName, [email], mark(texts.guests.notListed, 'bad'))),
    ];
    const { text, chosen } = this.current;
    if (rows.length > 0) this.#showRows(rows, next ? texts.door.moreMatches : '');
    else if (party !== null) this.#showRows([], '');
    else this.#showRows([], text || chosen ? texts.desk.noGuest : texts.door.hint);
    this.#onFound(party, counts);
  }

  /**
   * @param {HTMLElement[]} rows
   * @param {string} note
   */
  #showRows(rows, note) {
    this.#rows.show(rows);
    this.#list.hidden = rows.length === 0;
    setText(this.#note, note);
  }

  /**
   * @param {string} chosen
   * @param {string | null} paddle
   * @param {string} name
   * @param {(string | null | undefined)[]} details tell namesakes apart
   * @param {HTMLElement} marks
   */
  #row(chosen, paddle, name, details, marks) {
    const onclick = () => {
      this.current = { ...this.current, chosen };
      this.field.focus();
      this.refresh();
    };
    return keyed(chosen, element('li', {}, paddleSign(paddle),
      element('div', { className: 'data' },
        element('button', { className: 'link-button', name: 'party', onclick }, name),
        element('small', {}, details.filter(Boolean).join(' · '))), marks));
  }

  /** @param {KeyboardEvent} event */
  #moveFocus(event) {
    if (event.key !== 'ArrowDown' && event.key !== 'ArrowUp') return;
    event.preventDefault();
    const stops = [this.field, ...this.#list.querySelectorAll('button')];
    const at = stops.findIndex((one) => one === event.target);
    stops[at + (event.key === 'ArrowDown' ? 1 : -1)]?.focus();
  }
}
