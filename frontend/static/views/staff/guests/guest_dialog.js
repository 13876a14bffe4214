// Adds a guest who walks in, and changes one entry of the guest list. It saves only what the user
// has decided: a limit on the list overrides a saved card, and another desk may change the entry
// while the dialog is open.

import {
  changeGuests, createAccount, lacksLimit, nameAccount, readGuest, readGuestPage, saleOfLimit,
} from '../../../connection/guests.js';
import { BIDDER_BYTES, TABLE_BYTES, USUAL_EVENT_SECONDS } from '../../../limits.js';
import { check, checkLength, textInput } from '../../../parts/controls.js';
import { Field } from '../../../parts/field.js';
import { registerEntry } from '../../../parts/form_entries.js';
import { nameProblem } from '../../../state/identity.js';
import { paddleKey, paddleProblem } from '../../../state/people.js';
import { setPaddle } from '../../../state/sale_paddles.js';
import { texts } from '../../../texts/staff_texts.js';
import { askForKnownAccount } from '../door/known_account.js';
import { askAnyway as ask } from '../door/questions.js';
import { askToEdit } from '../frame/forms/edit_dialog.js';
import { EmailFields } from './fields/email_fields.js';
import { SaleLimitField } from './fields/sale_limit_field.js';
import { guestWords } from './fields/guest_field.js';
import { laterExpiry } from '../print/slip_expiry.js';
import { PartyFields } from './party_fields.js';

/** @typedef {import('../../../connection/guests.js').Guest} Guest */
/** @typedef {import('../../../state/sales.js').Sale} Sale */
/** @typedef {import('../print/cards_page.js').GuestCard} GuestCard */
/**
 * @typedef {object} Entries
 * @property {string} name
 * @property {string} email '': none, or no change
 * @property {string} paddle
 * @property {number | null} limit
 * @property {boolean} isLimitTyped
 * @property {string} table
 * @property {boolean} isHere
 * @property {Pick<Api.GuestChange, 'coming' | 'party_size'>} party
 */

/** @param {string} value */
export function tableField(value) {
  return new Field(texts.guests.table, textInput('table', { value })).sentAs('guests[0].table');
}

/**
 * Resolves with null if the user cancels. card: the sign-in slip of a new account.
 * isSignedOut: her address was corrected, so her earlier slips no longer work.
 * host: nothing was saved, because she has a seat in this account's party.
 * @param {Model} model
 * @param {Sale} sale
 * @param {Guest | null} guest null for one who walks in
 * @returns {Promise<{name: string, card?: GuestCard, isSignedOut: boolean} | {host: number}
 *   | null>}
 */
export function askForGuest(model, sale, guest) {
  let present = guest; // as it was last read
  const listedPaddle = () => (sale.has_paddles ? present?.paddle ?? '' : '');
  const name = new Field(texts.operators.name, textInput('name', { maxLength: BIDDER_BYTES }));
  const email = new EmailFields(model.identity, guest);
  const paddle = new Field(texts.invoice.paddle, textInput('paddle'),
    sale.has_paddles ? '' : texts.guests.firstPaddleHint).sentAs('guests[0].paddle');
  const limit = new SaleLimitField(model).sentAs('limit', 'guests[0].limit');
  limit.follow(sale);
  // A proposed limit is no change of the user's.
  registerEntry({
    name: 'limit', node: limit.root,
    read: () => (limit.isTyped ? limit.value : present?.limit ?? null),
    write: (value) => limit.type(typeof value === 'string' ? value : null),
    describe: (value) => String(value ?? ''),
  });
  const table = tableField('');
  const here = check('checked_in', texts.guests.checkedIn);
  const partyFields = new PartyFields();
  const proposesLimit = () => (
    present === null || getsUsualLimit(sale, present, here.control.checked));
  const drawLimit = () => limit.showPresent(proposesLimit() ? undefined : present?.limit);
  here.control.addEventListener('input', drawLimit);
  const saver = new Saver(sale, email, laterExpiry(sale, model.clock.now()));
  return askToEdit({
    title: guest ? guestWords(guest) : texts.guests.add,
    action: guest ? texts.account.save : texts.guests.add,
    content: [name.root, email.root, paddle.root, limit.root, table.root, ...partyFields.nodes,
      here.root],
    stored: guest,
    reread: async (stored) => stored && readGuest(sale.id, stored.number),
    fill: (stored) => {
      present = stored;
      saver.follow(stored);
      name.control.value = stored?.name ?? '';
      paddle.control.value = listedPaddle();
      table.control.value = stored?.table ?? '';
      here.control.checked = stored?.checked_in ?? areDoorsOpen(sale, model.clock.now());
      partyFields.show(sale, stored);
      drawLimit();
    },
    read: (edits) => {
      const [amount, party] = [limit.read(), partyFields.read()];
      const needsName = guest === null || Boolean(guest.name) || name.value.trim() !== '';
      const areRight = [
        name.showProblem(needsName ? nameProblem(name.value) : null),
        email.check(),
        paddle.showProblem(paddleProblem(paddle.value.trim())), checkLength(table, TABLE_BYTES),
      ].every(Boolean);
      return !areRight || amount === undefined || party === null ? null : {
        name: name.value.trim(), email: email.firstAddress, paddle: paddle.value.trim(),
        limit: amount, isLimitTyped: limit.isTyped, table: table.value.trim(),
        isHere: here.control.checked, party: edits.changedOf(party),
      };
    },
    send: async (entries, onRetry) => {
      const wayBack = saver.renewsInvitation ? texts.emails.sendsInvitation : undefined;
      if (!await email.confirm(wayBack)) return null;
      const saved = await saver.save(entries, listedPaddle(), onRetry);
      if (saved !== null && !('host' in saved) && proposesLimit() && entries.limit !== 0) {
        await limit.keep(entries.limit, onRetry);
      }
      return saved;
    },
  });
}

/**
 * Without a date, the opening of the sale stands for the event.
 * @param {Sale} sale
 * @param {number} now
 */
function areDoorsOpen({ starts_at: start, state }, now) {
  return start ? now >= start - USUAL_EVENT_SECONDS : state !== 'PREVIEW';
}

/**
 * The sale's usual limit is for a guest without one who arrives or joins the list. It also raises
 * the limit that a guest who joins the list has kept from an earlier year.
 * @param {Sale} sale
 * @param {Guest} guest
 * @param {boolean} isHere
 */
function getsUsualLimit({ guest_limit: usual = 0 }, guest, isHere) {
  if (lacksLimit(guest)) return !guest.listed || (isHere && !guest.checked_in);
  return !guest.listed && !guest.has_bid && !guest.limit_by_card
    && (guest.limit ?? Infinity) < (usual ?? Infinity);
}

// Saving a guest takes several requests. After a refusal, the next attempt continues with the same
// account instead of creating another.
class Saver {
  #sale;
  #email;
  #expiry;
  /** @type {Pick<Guest, 'number' | 'name' | 'email' | 'has_bid'> | null} */
  #guest = null;
  /** @type {Api.Cards['accounts'][number] | undefined} */
  #card;
  #isNew = false;
  #owesInvitation = false;
  #isSignedOut = false;
  /** @type {Guest | null} the entry of an account that existed before */
  #before = null;
  /** @type {{table: string, isHere: boolean}} as it was last read or saved */
  #saved = { table: '', isHere: false };

  /**
   * @param {Sale} sale
   * @param {EmailFields} email
   * @param {number | undefined} expiry of a new account's sign-in slip
   */
  constructor(sale, email, expiry) {
    this.#expiry = expiry;
    this.#sale = sale;
    this.#email = email;
  }

  /** @param {Guest | null} guest as the server has her */
  follow(guest) {
    this.#guest = guest && { ...guest };
    this.#before = guest;
    this.#saved = { table: guest?.table ?? '', isHere: guest?.checked_in ?? false };
  }

  /** A correction of the address ends the invitation's link. A rehearsal sends no mails. */
  get renewsInvitation() {
    return Boolean(this.#before?.invited) && !this.#sale.rehearsal && this.#sale.state !== 'CLOSED';
  }

  /**
   * Resolves with null if the user answers a question with no.
   * @param {Entries} entries
   * @param {string} paddleBefore
   * @param {OnRetry} onRetry
   * @returns {ReturnType<typeof askForGuest>}
   */
  async save(entries, paddleBefore, onRetry) {
    const { name, paddle, limit, table, isHere } = entries;
    if (this.#guest === null && !this.#isNew) {
      const known = await askForKnownAccount(this.#sale, entries);
      if (known === null) return null;
      if (known.host) return { host: known.host };
      this.#before = known.guest ?? null;
      this.#guest = this.#before;
      this.#isNew = this.#before === null;
      // The mark on the list would check in all her seats, also of those who are absent.
      const { paid = 0, unpaid = 0 } = known.guest?.seats ?? {};
      if (known.guest && isHere && paid + unpaid > 1) return { host: known.guest.number };
    }
    const isOtherPaddle = paddleKey(paddle) !== paddleKey(paddleBefore);
    const others = isOtherPaddle ? await this.#makeRoom(paddle, paddleBefore) : [];
    if (others === null) return null;
    const guest = this.#guest ?? await this.#create(limit, onRetry);
    if (name !== (guest.name ?? '')) await nameAccount(guest.number, name, onRetry);
    guest.name = name;
    const setsLimit = this.#setsLimit(entries);
    await changeGuests(this.#sale.id, [...others, {
      account: guest.number,
      ...entries.party,
      ...setsLimit && { limit },
      ...table !== this.#saved.table && { table: table || null },
      ...isHere !== this.#saved.isHere && { checked_in: isHere },
      ...isOtherPaddle && { paddle: paddle || null },
    }], onRetry);
    this.#saved = { table, isHere };
    if (setsLimit) this.#before &&= { ...this.#before, limit };
    if (paddle !== '') setPaddle(this.#sale.id, guest.number, paddle);
    this.#isSignedOut ||= this.#email.isCorrected;
    this.#owesInvitation ||= this.renewsInvitation && this.#email.isCorrected;
    await this.#email.save(guest.number, onRetry);
    if (this.#owesInvitation) {
      await changeGuests(this.#sale.id, // saving the address has sent her ticket
        [{ account: guest.number, invite: true, send_ticket: false }], onRetry);
      this.#owesInvitation = false;
    }
    const shown = paddle || (this.#sale.has_paddles ? null : this.#card?.paddle ?? null);
    const card = this.#card && { ...this.#card, name, limit, paddle: shown };
    return { name, card, isSignedOut: this.#isSignedOut };
  }

  /** @param {Entries} entries */
  #setsLimit({ limit, isLimitTyped, isHere }) {
    const guest = this.#before;
    if (guest === null) return true;
    return limit !== guest.limit && (isLimitTyped || getsUsualLimit(this.#sale, guest, isHere));
  }

  /**
   * @param {number | null} limit
   * @param {OnRetry} onRetry
   */
  async #create(limit, onRetry) {
    this.#card = await createAccount(
      { limit, sale_id: saleOfLimit(this.#sale), expires_at: this.#expiry }, onRetry);
    this.#guest = { number: this.#card.number, name: null, email: null };
    return this.#guest;
  }

  /**
   * Returns the changes to other guests that are needed to free the paddle, or null if the user
   * declines them.
   * @param {string} paddle
   * @param {string} before
   * @returns {Promise<Api.GuestChange[] | null>}
   */
  async #makeRoom(paddle, before) {
    const { guests: [holder], counts } = await readGuestPage(this.#sale.id, { paddle });
    const move = texts.guests.movePaddle;
    if (!this.#sale.has_paddles) {
      const isSure = !counts?.with_bids
        || await ask(texts.guests.firstPaddleTitle, texts.guests.firstPaddle, texts.account.save);
      return isSure ? [] : null;
    }
    if (this.#guest?.has_bid && before !== ''
      && !await ask(texts.guests.moveTitle({ paddle: before }),
      texts.guests.hasBid({ name: this.#guest.name ?? '', paddle: before }), move)) return null;
    if (holder === undefined || holder.number === this.#guest?.number) return [];
    const words = [texts.guests.belongsTo({ guest: guestWords(holder) }),
      holder.has_bid ? texts.guests.hasBid({ name: holder.name ?? '', paddle }) : '',
      before === '' ? texts.guests.losesPaddle : texts.guests.swaps({ paddle: before })];
    return await ask(texts.guests.moveTitle({ paddle }), words.filter(Boolean).join(' '), move)
      ? [{ account: holder.number, paddle: before || null }] : null;
  }
}
