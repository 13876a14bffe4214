// The field in which the desk names a bidder, by anything that findPeople() knows.

import { readAccounts } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { write } from '../../connection/writes.js';
import {
  BIDDER_BYTES, GUESTS_SUGGESTED, PEOPLE_UPDATE_MS, SALE_NAME_SHOWN,
} from '../../limits.js';
import { textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { setAccountName } from '../../state/account_names.js';
import { nameProblem } from '../../state/identity.js';
import { findPeople, labelOf, ownPaddleOf } from '../../state/people.js';
import { texts } from '../../texts/staff_texts.js';

/** @typedef {Account} Guest */

/** @extends {Field<HTMLInputElement>} */
export class GuestField extends Field {
  /** @type {Guest[]} */
  #guests = [];
  #readAt = -Infinity;
  #knownAt = -Infinity;
  #onRead;

  /** @param {(accounts: Account[]) => void} [onRead] */
  constructor(onRead) {
    super(texts.staff.bidder, textInput('bidder', { maxLength: BIDDER_BYTES }));
    this.control.addEventListener('input', () => this.draw());
    this.control.addEventListener('focus', () => this.refresh());
    this.#onRead = onRead;
    this.draw();
  }

  /** Reads the accounts, unless that was done within this time. Only check() shows an error. */
  async refresh(withinMs = PEOPLE_UPDATE_MS) {
    if (performance.now() - this.#readAt < withinMs) return;
    await this.#update().catch((error) => { if (!(error instanceof RequestError)) throw error; });
  }

  draw() {
    const found = this.#found;
    const names = found.slice(0, GUESTS_SUGGESTED).map(guestWords).join(', ');
    if (this.value.trim() === '') this.setHint(texts.desk.bidderHint);
    else if (found.length === 0) this.setHint(texts.desk.noGuest);
    else this.setHint(found.length > GUESTS_SUGGESTED ? `${names}, …` : names);
  }

  /**
   * Resolves with null after showing a problem. A card that nobody has used needs a name first,
   * since its number is more likely a slip.
   * @returns {Promise<Guest | null>}
   */
  async check() {
    const mayHaveMoved = performance.now() - this.#knownAt > PEOPLE_UPDATE_MS; // a paddle
    if (mayHaveMoved || !this.#found[0]?.name) await this.#update();
    const found = this.#found;
    const [guest] = found;
    let problem = found.length === 0 ? texts.desk.bidderWanted : null;
    if (found.length > 1) problem = texts.desk.severalGuests;
    else if (guest?.state === 'suspended') problem = texts.desk.suspended;
    if (!this.showProblem(problem)) return null;
    return guest.name ? guest : askForName(guest);
  }

  get #found() { return findPeople(this.#guests, this.value); }

  async #update() {
    this.#readAt = performance.now();
    this.#guests = (await readAccounts()).filter(({ state }) => state !== 'deleted');
    this.#knownAt = performance.now();
    this.#onRead?.(this.#guests);
    this.draw();
  }
}

/** @param {Guest} guest */
function cardOf(guest) {
  return ownPaddleOf(guest) ?? `#${guest.number}`;
}

/** @param {Guest} guest */
export function guestWords(guest) {
  return guest.name ? labelOf(guest, SALE_NAME_SHOWN)
    : texts.desk.unusedCard({ card: cardOf(guest) });
}

/**
 * @param {Guest} guest
 * @returns {Promise<Guest | null>}
 */
function askForName(guest) {
  const name = new Field(texts.desk.guestName, textInput('name', { maxLength: BIDDER_BYTES }));
  return askAndSend({
    title: texts.desk.unusedTitle({ card: cardOf(guest) }), action: texts.desk.saveName,
    content: [texts.desk.unusedHint, name.root],
    read: () => (name.showProblem(nameProblem(name.value)) ? { name: name.value.trim() } : null),
    send: async (fields, onRetry) => {
      await write('PATCH', `api/accounts/${guest.number}`, fields, onRetry);
      setAccountName(guest.number, fields.name);
      return Object.assign(guest, fields);
    },
  });
}
