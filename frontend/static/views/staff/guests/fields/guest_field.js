// The field in which the desk types a bidder, as any text that findPeople() accepts.

import { GuestFinder } from '../../../../connection/guest_finder.js';
import { nameAccount } from '../../../../connection/guests.js';
import { BIDDER_BYTES, GUESTS_SUGGESTED, SALE_NAME_SHOWN } from '../../../../limits.js';
import { confirm } from '../../../../parts/confirmation.js';
import { textInput } from '../../../../parts/controls.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { nameProblem } from '../../../../state/identity.js';
import { isUnusedSlip, labelOf, ownPaddleOf } from '../../../../state/people.js';
import { texts } from '../../../../texts/staff_texts.js';

/** @typedef {import('../../../../connection/guests.js').Found} Found */
/** @typedef {import('../../../../connection/guests.js').Guest} Guest */

const DOUBTS = { companion: texts.desk.alsoCompanion, offList: texts.desk.offList };

/** @extends {Field<HTMLInputElement>} */
export class GuestField extends Field {
  #saleOf;
  finder = new GuestFinder(() => this.draw());

  /** @param {() => string | null} saleOf the id of the sale whose paddles count */
  constructor(saleOf) {
    super(texts.staff.bidder, textInput('bidder', { maxLength: BIDDER_BYTES }));
    this.control.addEventListener('input', () => this.draw());
    this.#saleOf = saleOf;
    this.draw();
  }

  draw() {
    if (this.value.trim() === '') {
      this.finder.forget();
      this.setHint(texts.desk.bidderHint);
      return;
    }
    const found = this.finder.hint(this.#saleOf(), this.value);
    this.setHint(found === undefined ? '…' : foundWords(found) || texts.desk.noGuest);
  }

  /**
   * Resolves with the guest, or with null after showing a problem. The number of an unused sign-in
   * slip is likely a typo, so the desk must enter a name for it first.
   * @returns {Promise<Guest | null>}
   */
  async check() {
    const typed = this.value.trim();
    const found = typed === '' ? []
      : await confirmedGuests(await this.finder.find(this.#saleOf(), typed), typed);
    const [guest] = found;
    let problem = found.length === 0 ? texts.desk.bidderWanted : null;
    if (found.length > 1) problem = texts.desk.severalGuests;
    else if (guest && guest.state !== 'active') problem = texts.desk.suspended;
    if (!this.showProblem(problem)) return null;
    return isUnusedSlip(guest) ? askForName(guest) : guest;
  }
}

/**
 * The names of the first guests; '' if there are none.
 * @param {Found} found
 */
export function foundWords({ guests, similar, doubt }) {
  if (similar) {
    const question = texts.desk.didYouMean({ name: guestWords(similar) });
    return doubt ? `${question} ${DOUBTS[doubt]}` : question;
  }
  const names = guests.slice(0, GUESTS_SUGGESTED).map(guestWords).join(', ');
  return guests.length > GUESTS_SUGGESTED ? `${names}, …` : names;
}

/**
 * Returns the guests that were found. An unsure match is returned only after a confirmation. So is
 * an account that has the paddle, but is not on the guest list.
 * @param {Found} found
 * @param {string} typed
 */
export async function confirmedGuests({ guests, similar, offList, doubt }, typed) {
  if (similar) return await askIfMeant(guestWords(similar), typed, doubt) ? [similar] : [];
  if (!offList?.name) return guests;
  const { name } = offList;
  return await ask(texts.guests.offListTitle({ paddle: typed }), texts.guests.offList({ name }),
    name) ? [offList] : [];
}

/**
 * @param {string} name of an unsure match
 * @param {string} typed
 * @param {Found['doubt']} doubt
 */
export function askIfMeant(name, typed, doubt) {
  return ask(texts.desk.didYouMean({ name }),
    doubt ? DOUBTS[doubt] : texts.desk.onlySimilar({ typed }), name);
}

/**
 * Cancel has the focus, so an Enter that was typed ahead chooses nobody.
 * @param {string} title
 * @param {string} body
 * @param {string} name
 */
function ask(title, body, name) {
  return confirm({ title, body, danger: true, action: texts.guests.useAccount({ name }) });
}

/** @param {Guest} guest */
function cardOf(guest) {
  return ownPaddleOf(guest) ?? `#${guest.number}`;
}

/** @param {Guest} guest */
export function guestWords(guest) {
  return isUnusedSlip(guest) ? texts.desk.unusedCard({ card: cardOf(guest) })
    : labelOf({ ...guest, name: guest.name || guest.email }, SALE_NAME_SHOWN);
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
      await nameAccount(guest.number, fields.name, onRetry);
      return Object.assign(guest, fields);
    },
  });
}
