// Puts somebody who comes without a ticket on the guest list, and sells her tickets if the sale has
// any. The check-in that follows takes the payment, and gives her a paddle and a limit.

import { readDoor } from '../../connection/door.js';
import { changeGuests, createAccount, nameAccount } from '../../connection/guests.js';
import { readItems } from '../../connection/items.js';
import { RequestError } from '../../connection/requests.js';
import { explained } from '../../connection/staff_requests.js';
import { salePath, write } from '../../connection/writes.js';
import { formatMoneyBriefly } from '../../format/locale.js';
import { BIDDER_BYTES } from '../../limits.js';
import { textInput } from '../../parts/controls.js';
import { element } from '../../parts/element.js';
import { Field } from '../../parts/field.js';
import { askAndSend } from '../../parts/form_dialog.js';
import { nameProblem } from '../../state/identity.js';
import { texts } from '../../texts/staff_texts.js';
import { EmailFields } from '../guest_fields/email_fields.js';
import { QuantityField } from '../items/quantity_field.js';
import { askForKnownAccount } from './known_account.js';
import { askAnyway } from './questions.js';

/** @typedef {{name: string, item: Api.Item | undefined, quantity: number}} Entries */

/**
 * Resolves with her account, or with null if the user cancels. Throws a RequestError.
 * @param {Model} model
 * @param {Api.Sale} sale
 * @param {string} typed a name for which the search has found nobody
 */
export async function askForWalkIn(model, sale, typed) {
  const [items] = await Promise.all([readItems(sale.id), model.sales.refresh()]);
  const tickets = items.filter(({ admits }) => admits);
  const name = new Field(texts.operators.name,
    textInput('name', { maxLength: BIDDER_BYTES, value: typed }));
  const email = new EmailFields(model.identity, null);
  const ticket = new Field(texts.door.ticket, element('select', { name: 'ticket' },
    ...tickets.map(({ id, name: words, price = 0, price_with_tax: total = price }) => (
      new Option(`${words} · ${formatMoneyBriefly(total, sale.currency)}`, id))),
    new Option(texts.door.noTicket, '')));
  const units = new QuantityField();
  ticket.control.addEventListener('change', () => { units.root.hidden = ticket.value === ''; });
  const walkIn = new WalkIn(model.sales.find(sale.id) ?? sale, email);
  return askAndSend({
    title: texts.door.walkIn, action: texts.guests.checkIn,
    content: [name.root, email.root, ...tickets.length > 0 ? [ticket.root, units.root] : []],
    read: () => {
      const item = tickets.find(({ id }) => id === ticket.value);
      const quantity = item ? units.read(item)?.quantity : 1;
      const areRight = [name.showProblem(nameProblem(name.value)), email.check()].every(Boolean);
      return areRight && quantity ? { name: name.value.trim(), item, quantity } : null;
    },
    send: (entries, onRetry) => walkIn.save(entries, onRetry),
  });
}

// After a failure, the next attempt continues with the same account. The purchase comes last, so
// that no later failure can lead to a second one.
class WalkIn {
  #sale;
  #email;
  /** @type {{number: number, name?: string | null, email?: string | null} | null} */
  #account = null;
  #exceeds = false; // the user has agreed to exceed the capacity

  /**
   * @param {Api.Sale} sale
   * @param {EmailFields} email
   */
  constructor(sale, email) {
    this.#sale = sale;
    this.#email = email;
  }

  /**
   * Resolves with null if the user does not want to exceed the capacity.
   * @param {Entries} entries
   * @param {OnRetry} onRetry
   */
  async save({ name, item, quantity }, onRetry) {
    const { id, capacity } = this.#sale;
    // The server compares only seats with the capacity, but guests without tickets need room too.
    if (capacity && this.#account === null) {
      const { counts } = await readDoor(id, { limit: '1' });
      const isFull = counts.expected + quantity * (item?.seats ?? 1) > capacity;
      if (isFull && !await this.#mayExceed()) return null;
    }
    this.#account ??= await askForKnownAccount(id, { name, email: this.#email.firstAddress })
      ?? await createAccount(0, onRetry);
    const { number, name: knownName, email: knownEmail } = this.#account;
    if (!knownName) await nameAccount(number, name, onRetry);
    if (!knownEmail) await this.#email.save(number, onRetry);
    if (item === undefined) await changeGuests(id, [{ account: number }], onRetry);
    else if (!await this.#buy(number, { item_id: item.id, quantity }, onRetry)) return null;
    return number;
  }

  async #mayExceed() {
    this.#exceeds ||= await askAnyway(texts.door.fullTitle, texts.door.full, texts.door.exceed);
    return this.#exceeds;
  }

  /**
   * @param {number} account
   * @param {{item_id: string, quantity: number}} line
   * @param {OnRetry} onRetry
   * @returns {Promise<boolean>}
   */
  async #buy(account, line, onRetry) {
    try {
      await explained(write('POST', `${salePath(this.#sale.id)}/purchases`,
        { bidder: `#${account}`, lines: [line], over_capacity: this.#exceeds }, onRetry));
      return true;
    } catch (error) {
      const isFull = error instanceof RequestError && error.code === 'over_capacity';
      if (!isFull || this.#exceeds) throw error;
      return await this.#mayExceed() && this.#buy(account, line, onRetry);
    }
  }
}
