// A guest's e-mail address in the staff's dialogs. The desk enters the first one, and an operator
// corrects one that the desk has entered. After a merge, each of the guest's addresses has a field.

import { assertRequestError, read, reworded } from '../../../../connection/requests.js';
import { sendTicketsAgain } from '../../../../connection/ticket_mails.js';
import { write } from '../../../../connection/writes.js';
import { confirm } from '../../../../parts/confirmation.js';
import { textInput } from '../../../../parts/controls.js';
import { element } from '../../../../parts/element.js';
import { Field } from '../../../../parts/field.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { excludeFromEntries } from '../../../../parts/form_entries.js';
import { texts } from '../../../../texts/staff_texts.js';
import { emailField, emailProblem } from '../../../common/account/sign_in_ways.js';

/** @typedef {Pick<Api.Account, 'number' | 'email' | 'email_from_desk'>} Owner */
/** @typedef {{field: Field<HTMLInputElement>, number?: number, saved: string}} Address */

const explainRefusal = reworded(
  { identity_taken: texts.emails.taken, has_address: texts.emails.changed });

export class EmailFields {
  #isOperator;
  /** @type {Address} that to which mails go */
  #main = { field: emailField(texts.guests.emailHint), saved: '' };
  /** @type {Address[]} those of merged accounts, which only sign in */
  #others = [];
  #hasAccount;
  #owesTickets = false;

  root = element('div', { className: 'stack email-fields' }, this.#main.field.root);

  /**
   * @param {Model['identity']} identity
   * @param {Owner | null} guest null if the account is not created yet
   */
  constructor(identity, guest) {
    excludeFromEntries(this.root); // the server itself refuses to replace a changed address
    this.#isOperator = identity.isOperator;
    this.#hasAccount = guest !== null;
    this.#main.field.control.autocomplete = 'off'; // the browser would offer the user's own
    if (guest === null || !guest.email) return;
    this.#show(this.#main, guest);
    this.#main.field.setHint('');
    this.#readAddresses(guest.number).catch((error) => {
      assertRequestError(error);
      this.#main.field.setHint(error.message);
    });
  }

  /** @returns {string} what is typed for a guest without an address; otherwise '' */
  get firstAddress() {
    return this.#main.saved === '' ? this.#main.field.value.trim() : '';
  }

  /** @returns {boolean} */
  get isChanged() {
    return this.#changed.length > 0;
  }

  /** @returns {boolean} whether saving replaces an address, which ends the guest's links */
  get isCorrected() {
    return this.#changed.some(({ saved }) => saved !== '');
  }

  /** @returns {boolean} false after showing a problem */
  check() {
    return this.#changed.map(({ field }) => field.showProblem(emailProblem(field.control)))
      .every(Boolean);
  }

  /**
   * Asks before a correction, because it signs the guest out.
   * @param {string} wayBack says how she can sign in again
   * @returns {Promise<boolean>}
   */
  async confirm(wayBack = texts.emails.inviteAgain) {
    const corrections = this.#changed.filter(({ saved }) => saved !== '');
    const paragraphs = [...corrections.map(({ field, saved }) => (
      texts.emails.replaces({ wrong: saved, right: field.value.trim() }))),
    texts.emails.ends, wayBack];
    return corrections.length === 0 || confirm({
      title: texts.emails.question, action: texts.emails.correct, danger: true,
      body: element('div', {}, ...paragraphs.map(
        (textContent) => element('p', { className: 'data', textContent }))),
    });
  }

  /**
   * Her tickets follow to a new address. Throws a RequestError, also if another desk has changed
   * the address meanwhile.
   * @param {number} account
   * @param {OnRetry} onRetry
   */
  async save(account, onRetry) {
    for (const address of this.#changed) {
      const email = address.field.value.trim();
      await write('PUT', `api/accounts/${address.number ?? account}/email`,
        { email, replaces: address.saved || null }, onRetry).catch(explainRefusal);
      address.saved = email;
      this.#owesTickets ||= this.#hasAccount && address === this.#main;
    }
    if (this.#owesTickets) await sendTicketsAgain(account, onRetry);
    this.#owesTickets = false;
  }

  /**
   * The main address is last, because its correction removes the others that the desk has entered.
   * @returns {Address[]}
   */
  get #changed() {
    return [...this.#others, this.#main].filter(
      ({ field, saved }) => field.value.trim().toLowerCase() !== saved.toLowerCase());
  }

  /**
   * A guest list omits the origin of each address, and may be out of date. What the user types
   * meanwhile stays.
   * @param {number} number
   */
  async #readAddresses(number) {
    const shown = this.#main.saved;
    const [account] = await readAccounts([number]);
    if (!account?.email) return;
    if (this.#main.field.control.value === shown) this.#show(this.#main, account);
    const known = new Set([account.email]);
    for (const other of await readAccounts(account.merged ?? [])) {
      if (!other.email || known.has(other.email)) continue;
      known.add(other.email);
      const control = textInput(`email_${other.number}`, { type: 'email', maxLength: 254 });
      const address = { field: new Field(texts.emails.other, control), saved: '' };
      this.#show(address, other);
      this.#others.push(address);
      this.root.append(address.field.root);
    }
  }

  /**
   * @param {Address} address
   * @param {Owner} owner
   */
  #show(address, { number, email, email_from_desk: isFromDesk = false }) {
    const { field } = Object.assign(address, { number, saved: email ?? '' });
    field.control.value = address.saved;
    field.control.readOnly = !isFromDesk || !this.#isOperator;
    const fromDesk = this.#isOperator ? texts.emails.fromDesk : texts.emails.askOperator;
    field.setHint(isFromDesk ? fromDesk : texts.emails.own);
  }
}

/**
 * @param {number[]} numbers
 * @returns {Promise<Api.Account[]>}
 */
async function readAccounts(numbers) {
  if (numbers.length === 0) return [];
  /** @type {{accounts: Api.Account[]}} */
  const { accounts } = await read(`api/accounts?numbers=${numbers}`);
  return accounts;
}

/**
 * Resolves with true if the address was corrected. Throws a RequestError.
 * @param {Model['identity']} identity
 * @param {number} number of an account, which may have been merged into another
 * @returns {Promise<boolean>}
 */
export async function askToCorrectEmail(identity, number) {
  const [named] = await readAccounts([number]);
  const [guest] = named.merged_into ? await readAccounts([named.merged_into]) : [named];
  const fields = new EmailFields(identity, guest);
  const wasChanged = await askAndSend({
    title: guest.name || `#${guest.number}`, action: texts.emails.correct,
    content: [fields.root,
      ...guest.email_from_desk ? [texts.emails.ends, texts.emails.inviteAgain] : []],
    read: () => (fields.check() ? { isChanged: fields.isChanged } : null),
    send: async ({ isChanged }, onRetry) => {
      await fields.save(guest.number, onRetry);
      return isChanged;
    },
  });
  return wasChanged === true;
}
