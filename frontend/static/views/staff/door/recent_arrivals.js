// The last check-ins of this screen, each of which can be undone.

import { DOOR_ARRIVALS_SHOWN } from '../../../limits.js';
import { element } from '../../../parts/element.js';
import { keyed, KeyedList } from '../../../parts/keyed_list.js';
import { texts } from '../../../texts/staff_texts.js';
import { paddleSign } from './party_card.js';

/** @typedef {{who: string, paddle: string | null, undo: Api.Arrival}} Entry */

export class RecentArrivals {
  #onUndo;
  /** @type {Entry[]} the newest first */
  #entries = [];
  #list = element('ul', { className: 'boxed door-box' });
  #rows = new KeyedList(this.#list);
  root = element('section', { className: 'door-recent', hidden: true },
    element('h3', {}, texts.door.justArrived), this.#list);

  /** @param {(arrival: Api.Arrival) => void} onUndo */
  constructor(onUndo) {
    this.#onUndo = onUndo;
  }

  /** @param {import('./check_in.js').Admission} admission */
  add({ who, paddle, undo }) {
    if (undo === null) return;
    this.remove(undo);
    this.#show([{ who, paddle, undo }, ...this.#entries].slice(0, DOOR_ARRIVALS_SHOWN));
  }

  /** @param {Api.Arrival} arrival the entries with any of its people are removed */
  remove({ account, seats = [] }) {
    this.#show(this.#entries.filter(({ undo }) => (seats.length === 0 ? undo.account !== account
      : !undo.seats?.some((id) => seats.includes(id)))));
  }

  clear() { this.#show([]); }

  /** @param {Entry[]} entries */
  #show(entries) {
    this.#entries = entries;
    this.root.hidden = entries.length === 0;
    this.#rows.show(entries.map(({ who, paddle, undo }) => keyed(JSON.stringify(undo),
      element('li', {}, paddleSign(paddle), element('div', { className: 'data' }, who),
        element('button', {
          className: 'link-button', ariaLabel: `${texts.desk.undo}: ${who}`,
          // The second click of a double click would undo the party that has moved up a row.
          onclick: ({ detail }) => { if (detail < 2) this.#onUndo(undo); },
        }, texts.desk.undo)))));
  }
}
