// The field in which the desk names a bidder, by the number on the card or by a part of the name.

import { readAccounts } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { write } from '../../connection/writes.js';
import { shortened } from '../../format/text.js';
import {
  BIDDER_BYTES, GUESTS_SUGGESTED, PEOPLE_UPDATE_MS, SALE_NAME_SHOWN,
} from '../../limits.js';
import { textInput } from '../../parts/controls.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { setAccountName } from '../../state/account_names.js';
import { searchable } from '../../state/auction.js';
import { nameProblem } from '../../state/identity.js';
import { texts } from '../../texts/staff_texts.js';

/** @typedef {{number: number, name: string | null, state: string}} Guest */

/** @extends {Field<HTMLInputElement>} */
export class GuestField extends Field {
  /** @type {Guest[]} */
  #guests = [];
  #readAt = -Infinity;

  constructor() {
    super(texts.staff.bidder, textInput('bidder', { maxLength: BIDDER_BYTES }));
    this.control.addEventListener('input', () => this.draw());
    this.control.addEventListener('focus', () => {
      if (performance.now() - this.#readAt < PEOPLE_UPDATE_MS) return;
      // check() reads them again if it needs to, and shows the error.
      this.#update().catch((error) => { if (!(error instanceof RequestError)) throw error; });
    });
    this.draw();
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
    if (!this.#found[0]?.name) await this.#update();
    const found = this.#found;
    const [guest] = found;
    let problem = found.length === 0 ? texts.desk.bidderWanted : null;
    if (found.length > 1) problem = texts.desk.severalGuests;
    else if (guest?.state === 'suspended') problem = texts.desk.suspended;
    if (!this.showProblem(problem)) return null;
    return guest.name ? guest : askForName(guest);
  }

  get #found() {
    const text = this.value.trim();
    const number = /^#?(\d+)$/.exec(text)?.[1];
    if (text === '') return [];
    if (number !== undefined) return this.#guests.filter((one) => one.number === Number(number));
    return this.#guests.filter(({ name }) => hasName(name ?? '', text));
  }

  async #update() {
    this.#readAt = performance.now();
    this.#guests = (await readAccounts()).filter(({ state }) => state !== 'deleted');
    this.draw();
  }
}

/**
 * True if each word of the text begins a word of the name.
 * @param {string} name
 * @param {string} text
 */
export function hasName(name, text) {
  const parts = wordsOf(name);
  return wordsOf(text).every((word) => parts.some((part) => part.startsWith(word)));
}

/**
 * @param {string} name
 * @returns {string[]}
 */
function wordsOf(name) {
  return searchable(name).split(/[\s-]+/);
}

/** @param {Guest} guest */
export function guestWords({ number, name }) {
  return name ? `${shortened(name, SALE_NAME_SHOWN)} #${number}` : texts.desk.unusedCard(number);
}

/**
 * @param {Guest} guest
 * @returns {Promise<Guest | null>}
 */
function askForName(guest) {
  const name = new Field(texts.desk.guestName, textInput('name', { maxLength: BIDDER_BYTES }));
  return askAndSend({
    title: texts.desk.unusedTitle(guest.number), action: texts.desk.saveName,
    content: [texts.desk.unusedHint, name.root],
    read: () => (name.showProblem(nameProblem(name.value)) ? { name: name.value.trim() } : null),
    send: async (fields, onRetry) => {
      await write('PATCH', `api/accounts/${guest.number}`, fields, onRetry);
      setAccountName(guest.number, fields.name);
      return Object.assign(guest, fields);
    },
  });
}
