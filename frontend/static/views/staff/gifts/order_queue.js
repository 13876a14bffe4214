// Sends one clerk's entries for one sale in turn, so that the clerk never waits for an answer. An
// entry is kept, with its idempotency key, and repeated until the server has answered it. It is
// stored before each request, so after a reload the same request is repeated.
//
// An entry that may be a mistyped level is not sent until the clerk has said what it is. All later
// entries are held until then, since their amounts depend on the answer.

import { findGuests } from '../../../connection/guests.js';
import { assertRequestError, RequestError } from '../../../connection/requests.js';
import { updateIdentity } from '../../../connection/session.js';
import { enterOrder, voidOrder } from '../../../connection/staff_requests.js';
import { newIdempotencyKey, pause } from '../../../connection/writes.js';
import {
  DESK_ENTRIES_SHOWN, ORDER_REPEAT_MS, ORDER_RETRY_MS, ORDERS_AHEAD,
} from '../../../limits.js';
import { isUnusedSlip, paddleKey, paddleProblem } from '../../../state/people.js';
import { texts } from '../../../texts/staff_texts.js';
import { guestWords } from '../guests/fields/guest_field.js';
import { isAppeal } from '../../common/item_progress.js';
import { biddersOf, hasOwnGift } from './own_gifts.js';
import { storeEntries } from './stored_entries.js';

/**
 * @typedef {object} Entry
 * @property {string} id
 * @property {string} clerk the account that entered it, and to which its idempotency key belongs
 * @property {number} typedAt in milliseconds since 1970
 * @property {Pick<Api.Sale, 'id' | 'currency'>} sale
 * @property {{id: string, isAppeal: boolean}} item
 * @property {string} who as typed, and then the guest's label
 * @property {string} [pledge] equal for entries that may be duplicates of each other
 * @property {With<Api.NewOrder, 'amount'>} fields
 * @property {'waiting' | 'counted' | 'kept' | 'passed' | 'duplicate' | 'refused' | 'unsent'
 *   | 'unknown' | 'undone' | 'asked' | 'held' | 'level' | 'full'} state
 *   passed: kept for somebody who may enter it. full: its seats would exceed the capacity.
 *   unknown: it has no answer, and is not sent again. asked: the clerk must settle its
 *   `doubt`. held: behind such an entry. level: the clerk has answered that it is a level
 * @property {import('./level_doubt.js').Doubt} [doubt] until it is settled
 * @property {string} [levelId] changes whenever the clerk sets the level
 * @property {string} note
 * @property {{bidders: string[], paddle: string}} [guest] once it is known
 * @property {boolean} [wasSent] the server may have it
 * @property {boolean} [insists] it is to count even as a duplicate
 * @property {'queued' | 'stalled'} [undoing] stalled: it is repeated with the unsent entries
 * @property {Api.Order} [order]
 */

/** @param {Entry} entry */
const isUnsaved = ({ state }) => ['waiting', 'unsent', 'asked', 'held'].includes(state);
/** @param {Entry} entry */
const isInDoubt = (entry) => isUnsaved(entry) && entry.doubt !== undefined;
/** @param {Entry} entry */
const isUnfinished = (entry) => isUnsaved(entry) || entry.undoing !== undefined;
/** @param {Entry} entry */
const isStalled = ({ state, undoing }) => state === 'unsent' || undoing === 'stalled';
/** @param {RequestError} error */
const mayPass = (error) => error.isTemporary || [401, 408, 429].includes(error.status);

/**
 * The idempotency key. Each variant of an entry's request has its own, the same in every tab.
 * @param {Entry} entry
 */
function keyOf({ id, fields }) {
  return [id, fields.once && 'once', fields.paddle && 'kept', fields.over_capacity && 'over']
    .filter(Boolean).join('-');
}

export class OrderQueue {
  #identity;
  #onChange;
  #clerk;
  #last = Promise.resolve();
  #isRetrying = false;
  /** @type {Entry[]} newest first */
  entries = [];

  /**
   * @param {Model['identity']} identity its present account is the clerk
   * @param {(isAnswer: boolean) => void} onChange
   */
  constructor(identity, onChange) {
    this.#identity = identity;
    this.#clerk = identity.name;
    this.#onChange = onChange;
  }

  get isFull() { return this.entries.filter(isUnsaved).length >= ORDERS_AHEAD; }

  /** The entry about which the clerk is asked. Questions come in the order of their entries. */
  get question() {
    const oldest = this.entries.findLast(isInDoubt);
    return oldest?.state === 'asked' ? oldest : undefined;
  }

  /** The question, if the clerk has entered nothing after it. */
  get newestQuestion() {
    const { question } = this;
    return question === this.entries.find(({ state }) => state !== 'undone') ? question : undefined;
  }

  /** The number of entries and undos that the server has not confirmed. */
  get unfinishedCount() { return this.entries.filter(isUnfinished).length; }

  /** True if some of them wait for the server, and not for the clerk. */
  get isSending() {
    return this.entries.some((one) => one.state === 'waiting' || one.undoing || isStalled(one));
  }

  /** @param {Entry[]} stored newest first */
  resume(stored) {
    this.entries = stored;
    for (const entry of [...stored].reverse()) this.#repeat(entry);
  }

  /**
   * @param {{sale: Api.Sale, item: Api.Item}
   *   & Pick<Entry, 'who' | 'fields' | 'doubt' | 'levelId'>} typed
   */
  add({ sale, item, ...typed }) {
    /** @type {Entry} */
    const entry = {
      id: newIdempotencyKey(), clerk: this.#clerk, typedAt: Date.now(), ...typed,
      sale: { id: sale.id, currency: sale.currency },
      item: { id: item.id, isAppeal: isAppeal(item) }, note: '',
      pledge: typed.fields.once ? `${item.id} ${paddleKey(typed.who)}` : undefined,
      state: typed.doubt?.unlessKnown === false ? 'asked' : 'waiting',
    };
    this.entries = [entry, ...this.entries].filter((one, i) => (
      i < (['refused', 'unknown', 'full'].includes(one.state) ? ORDERS_AHEAD : DESK_ENTRIES_SHOWN)
      || isUnfinished(one)));
    this.#then(() => this.#send(entry));
  }

  /**
   * A level applies to the entries that were typed after it, until the clerk set another.
   * @param {Entry} entry the question
   * @param {number | null} level null: the entry is a paddle
   */
  answer(entry, level) {
    delete entry.doubt;
    entry.state = level === null ? 'held' : 'level';
    for (const one of this.entries.slice(0, this.entries.indexOf(entry) + 1)) {
      if (level !== null && one.levelId === entry.levelId) one.fields.amount = level;
    }
    this.#then(() => this.#send(entry));
  }

  /**
   * Counts a duplicate after all, also if the entry is not yet known to be one. An entry exceeds
   * the capacity only after the clerk has been asked.
   */
  insist(entry = this.entries.at(0)) {
    if (entry === undefined) return;
    entry.insists = true;
    if (entry.state === 'duplicate') this.#dropOnce(entry);
    if (entry.state === 'full') {
      entry.fields.over_capacity = true;
      entry.state = 'waiting';
    }
    this.#then(() => this.#send(entry));
  }

  /** Repeats the unconfirmed entries without waiting for the next retry. */
  sendAgain() {
    for (const entry of this.entries.filter(isStalled).reverse()) {
      if (entry.state === 'unsent') entry.state = 'waiting';
      this.#repeat(entry);
    }
  }

  /** Takes back the newest entry that is not undone. For a duplicate, the first gift stays. */
  undo() {
    const entry = this.entries.find(({ state, undoing }) => (
      state !== 'undone' && state !== 'level' && undoing !== 'queued'));
    if (entry === undefined || entry.state === 'unknown') return;
    entry.undoing = 'queued';
    this.#then(() => this.#takeBack(entry));
  }

  /**
   * Drops the entry of an order that was assigned or voided in the list.
   * @param {Api.Order} order
   */
  forget({ id }) {
    this.entries = this.entries.filter(({ order }) => order?.id !== id);
    this.#onChange(true);
  }

  /** @param {Entry} entry */
  #repeat(entry) {
    if (isUnsaved(entry) && Date.now() - entry.typedAt > ORDER_REPEAT_MS) {
      Object.assign(entry, { state: 'unknown', note: texts.orders.tooOld, undoing: undefined });
    }
    this.#then(() => (entry.undoing ? this.#takeBack(entry) : this.#send(entry)));
  }

  /**
   * Repeats the stalled entries until none is left. Each round first asks who is signed in, since
   * another tab may have changed that. While the server is down, this is the only request.
   */
  async #retry() {
    if (this.#isRetrying) return;
    this.#isRetrying = true;
    while (this.entries.some(isStalled)) {
      await pause(ORDER_RETRY_MS);
      if (!await updateIdentity(this.#identity)) continue;
      for (const entry of this.entries.filter(isStalled).reverse()) this.#repeat(entry);
      await this.#last;
    }
    this.#isRetrying = false;
  }

  /** @param {() => Promise<void>} step */
  #then(step) {
    this.#last = this.#last.then(step).then(() => this.#sendHeld()).then(() => {
      this.#store();
      this.#onChange(true);
      this.#retry();
    }).catch(reportError);
    this.#store();
    this.#onChange(false);
  }

  #store() {
    storeEntries(this.entries, this.entries.filter(isUnfinished));
  }

  /** @param {Entry} entry */
  #olderThan(entry) {
    return this.entries.slice(this.entries.indexOf(entry) + 1);
  }

  /** @param {Entry} entry */
  #mustHold(entry) {
    return isUnsaved(entry) && !entry.wasSent
      && this.#olderThan(entry).some((one) => isInDoubt(one) || one.state === 'held');
  }

  /**
   * An idempotency key is valid only for its account, so under another one an entry could count
   * twice. And an entry must not overtake one that it repeats, since + and - depend on their order.
   * @param {Entry} entry
   */
  #mustPostpone(entry) {
    const isTwin = (/** @type {Entry} */ one) => (
      one.state === 'unsent' && one.pledge !== undefined && one.pledge === entry.pledge);
    return this.#identity.name !== this.#clerk
      || (!entry.wasSent && this.#olderThan(entry).some(isTwin));
  }

  async #sendHeld() {
    for (const entry of this.entries.filter(({ state }) => state === 'held').reverse()) {
      const isNext = this.#olderThan(entry).every(({ state }) => state !== 'waiting');
      if (!isNext || this.#mustHold(entry)) return;
      await this.#send(entry);
      this.#onChange(false);
    }
  }

  /** @param {Entry} entry */
  async #takeBack(entry) {
    if (entry.undoing === undefined) return;
    if (isInDoubt(entry) || this.#mustHold(entry)) entry.state = 'undone';
    // Send it again first, since only an answer shows whether the server has recorded the entry.
    await this.#send(entry);
    try {
      if (isUnsaved(entry)) throw new RequestError(entry.note);
      if (entry.order) await voidOrder(entry.sale.id, entry.order, () => {});
      Object.assign(entry, { state: 'undone', note: '' });
    } catch (error) {
      assertRequestError(error);
      entry.note = error.isTemporary ? texts.orders.undoUnsent
        : texts.orders.notUndone({ reason: error.message });
      if (error.status === 404) Object.assign(entry, { state: 'undone', note: '' });
      if (mayPass(error)) {
        entry.undoing = 'stalled';
        return;
      }
    }
    delete entry.undoing;
  }

  /** @param {Entry} entry a duplicate */
  #dropOnce(entry) {
    delete entry.fields.once;
    Object.assign(entry, { state: 'waiting', note: '' });
  }

  /** @param {Entry} entry */
  async #send(entry) {
    if (!isUnsaved(entry) || entry.state === 'asked') return;
    if (this.#mustHold(entry)) {
      entry.state = 'held';
      return;
    }
    if (this.#mustPostpone(entry)) {
      entry.state = 'unsent';
      return;
    }
    if (entry.state === 'held') entry.state = 'waiting';
    const { fields } = entry;
    try {
      await this.#enter(entry);
    } catch (error) {
      assertRequestError(error);
      if (error.status === 403 && entry.item.isAppeal && entry.guest && fields.bidder) {
        // Clerks cannot order for the staff or for themselves, so record the pledge under its
        // paddle, for somebody else to assign.
        delete fields.bidder;
        fields.paddle = entry.guest.paddle;
        await this.#send(entry);
        return;
      }
      entry.state = mayPass(error) ? 'unsent' : 'refused';
      entry.note = error.code === 'over_limit' ? texts.orders.aboveMost : error.message;
      if (error.code === 'duplicate') Object.assign(entry, { state: 'duplicate', note: '' });
      if (error.code === 'over_capacity') Object.assign(entry, { state: 'full', note: '' });
    }
    if (entry.state === 'duplicate' && entry.insists && fields.once) {
      this.#dropOnce(entry);
      await this.#send(entry);
    }
  }

  /**
   * Throws a RequestError.
   * @param {Entry} entry
   */
  async #enter(entry) {
    const { sale, item, fields } = entry;
    if (!fields.bidder && !fields.paddle) await this.#name(entry);
    const { guest } = entry;
    if (entry.doubt && !guest) {
      Object.assign(entry, { state: 'asked', note: '' });
      return;
    }
    delete entry.doubt;
    // Once it was sent, only the server's answer tells whether the entry counts.
    if (guest && fields.once && !entry.wasSent
      && await hasOwnGift(sale.id, item.id, guest.bidders, fields.amount)) {
      Object.assign(entry, { state: 'duplicate', note: texts.orders.givenByPhone });
      return;
    }
    entry.wasSent = true;
    this.#store();
    const sent = { ...fields, amount: fields.amount || undefined }; // none for a free ticket
    const { order, warning } = await enterOrder(sale.id, item.id, sent, () => {}, keyOf(entry));
    entry.order = order;
    if (order.bidder !== null) entry.state = 'counted';
    else entry.state = guest ? 'passed' : 'kept';
    entry.note = warning ? texts.orders.aboveLimit : '';
  }

  /**
   * Finds the guest of an entry. The number of an unused sign-in slip counts as an unknown paddle,
   * since it is likely a typo. So does an account's own paddle that is not on the guest list, and
   * a name that matches only loosely.
   * @param {Entry} entry
   */
  async #name(entry) {
    const { guests, similar } = await findGuests(entry.sale.id, entry.who);
    const found = guests.filter((guest) => !isUnusedSlip(guest));
    if (found.length === 1) {
      const [guest] = found;
      const paddle = [guest.paddle, guest.name].find((one) => one && paddleProblem(one) === null);
      entry.guest = { bidders: biddersOf(guest), paddle: paddle ?? String(guest.number) };
      entry.fields.bidder = `#${guest.number}`;
      entry.who = guestWords(guest);
    } else if (entry.item.isAppeal && paddleProblem(entry.who) === null) {
      entry.fields.paddle = entry.who;
    } else if (similar) {
      throw new RequestError(texts.desk.didYouMean({ name: guestWords(similar) }), 404);
    } else {
      throw new RequestError(found.length > 0 ? texts.desk.severalGuests : texts.desk.noGuest, 404);
    }
  }
}
