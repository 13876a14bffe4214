// Finds the guest with a paddle, and keeps the paddle of the last hammer.
//
// The hammer is sent before its paddle is typed, so that no bid slips in. After that only `finish`
// can name the winner, and it is final. So the browser keeps the paddle until the next lot, and the
// clerk can still correct it.

import { readAccounts } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { GUESTS_SUGGESTED } from '../../limits.js';
import { isUnnamed } from '../../state/live.js';
import { findPeople } from '../../state/people.js';
import { loadJson, saveText } from '../../state/storage.js';
import { texts } from '../../texts/staff_texts.js';
import { guestWords } from '../guest_fields/guest_field.js';
import { Halt } from './keys.js';

/** @typedef {{state: string, number: number}} Winner */

const WINNER = 'gavel.winner';

export class Paddles {
  /** @type {Account[]} */
  #guests = [];
  #winner = /** @type {Winner | null} */ (loadJson(WINNER));

  /** Without an answer the guests stay as they are. */
  async update() {
    try {
      this.#guests = (await readAccounts()).filter(({ state }) => state !== 'deleted');
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
    }
  }

  /** @param {string} text */
  hintFor(text) {
    return findPeople(this.#guests, text).slice(0, GUESTS_SUGGESTED).map(guestWords).join(', ')
      || texts.clerk.noPaddle({ paddle: text });
  }

  /**
   * Throws a Halt unless exactly one guest fits, and may buy.
   * @param {string} text
   */
  async find(text) {
    await this.update(); // the desk may just have given the paddle to somebody
    const found = findPeople(this.#guests, text);
    if (found.length === 0) throw new Halt(texts.clerk.noPaddle({ paddle: text }));
    if (found.length > 1) throw new Halt(texts.desk.severalGuests);
    if (found[0].state === 'suspended') throw new Halt(texts.desk.suspended);
    return found[0];
  }

  /**
   * @param {string} text
   * @param {string} bidder such as "#42"
   */
  async belongsTo(text, bidder) {
    await this.update();
    const found = findPeople(this.#guests, text);
    return found.length === 1 && `#${found[0].number}` === bidder;
  }

  /** @param {LiveLot} lot */
  winnerOf(lot) {
    if (!isUnnamed(lot) || this.#winner?.state !== stateOf(lot)) return null;
    const bidder = `#${this.#winner.number}`;
    const [guest] = findPeople(this.#guests, bidder);
    return { bidder, name: guest === undefined ? bidder : guestWords(guest) };
  }

  /**
   * @param {LiveLot} lot
   * @param {Account | null} guest
   */
  keep(lot, guest) {
    this.#winner = guest && { state: stateOf(lot), number: guest.number };
    saveText(WINNER, JSON.stringify(this.#winner));
  }
}

/**
 * Another console can undo the hammer, and take further bids.
 * @param {LiveLot} lot
 */
function stateOf({ id, bid_count: count, current_bid: price }) {
  return `${id} ${count} ${price}`;
}
