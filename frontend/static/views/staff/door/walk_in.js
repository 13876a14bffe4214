// Puts somebody who comes without a ticket on the guest list, and sells her tickets if the sale has
// any. The check-in that follows takes the payment, and gives her a paddle and a limit.

import { readDoor } from '../../../connection/door.js';
import { changeGuests, createAccount, nameAccount } from '../../../connection/guests.js';
import { readItems } from '../../../connection/items.js';
import { isRefusal } from '../../../connection/requests.js';
import { explained } from '../../../connection/staff_requests.js';
import { mailsTickets } from '../../../connection/ticket_mails.js';
import { salePath, write } from '../../../connection/writes.js';
import { formatMoneyBriefly } from '../../../format/locale.js';
import { BIDDER_BYTES } from '../../../limits.js';
import { textInput } from '../../../parts/controls.js';
import { Field } from '../../../parts/field.js';
import { askAndSend } from '../../../parts/form_dialog.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/staff_texts.js';
import { EmailFields } from '../guests/fields/email_fields.js';
import { costOf, isTicket } from '../../common/item_progress.js';
import { QuantityField } from '../sales/items/quantity_field.js';
import { askForKnownAccount } from './known_account.js';
import { askAnyway } from './questions.js';

/** @typedef {{item: Api.Item, quantity: number}} Line */
/** @typedef {{name: string, lines: Line[]}} Entries */
/**
 * Her party, and the ids of new orders. owesTicket: the caller must send her the ticket once she
 * has paid, or has chosen to pay later.
 * @typedef {{account: number, orders: string[], owesTicket?: boolean}} Saved
 */

/**
 * Resolves with null if the user cancels. Throws a RequestError.
 * @param {Model} model
 * @param {Api.Sale} sale
 * @param {string} typed a name for which the search has found nobody
 */
export async function askForWalkIn(model, sale, typed) {
  const [items] = await Promise.all([readItems(sale.id), model.sales.refresh()]);
  const tickets = items.filter(isTicket).map((item, i) => {
    const price = formatMoneyBriefly(item.price_with_tax ?? item.price ?? 0, sale.currency);
    return { item, field: new QuantityField(`${item.name} · ${price}`, i === 0 ? '1' : '0') };
  });
  const name = new Field(texts.operators.name,
    textInput('name', { maxLength: BIDDER_BYTES, value: typed }));
  const email = new EmailFields(model.identity, null);
  const walkIn = new WalkIn(model.sales.find(sale.id) ?? sale, email);
  return askAndSend({
    title: texts.door.walkIn, action: texts.guests.checkIn,
    content: [name.root, email.root, ...tickets.length > 0 ? [texts.door.howMany] : [],
      ...tickets.map(({ field }) => field.root)],
    read: () => {
      const lines = tickets.filter(({ field }) => !/^0*$/.test(field.value.trim()))
        .map(({ item, field }) => ({ item, quantity: field.read(item)?.quantity ?? 0 }));
      const areRight = [name.showProblem(nameProblem(name.value)), email.check(),
        ...lines.map(({ quantity }) => quantity > 0)].every(Boolean);
      return areRight ? { name: name.value.trim(), lines } : null;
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
   * Resolves with null if the user cancels a question.
   * @param {Entries} entries
   * @param {OnRetry} onRetry
   * @returns {Promise<Saved | null>}
   */
  async save({ name, lines }, onRetry) {
    if (this.#account === null) {
      const known = await askForKnownAccount(this.#sale, { name, email: this.#email.firstAddress });
      if (known === null) return null;
      if (known.host) return { account: known.host, orders: [] };
      if (!await this.#hasRoom(lines, known.guest)) return null;
      this.#account = known.guest ?? await createAccount({ limit: 0 }, onRetry);
    }
    const { number, name: knownName, email: knownEmail } = this.#account;
    if (!knownName) await nameAccount(number, name, onRetry);
    if (!knownEmail) await this.#email.save(number, onRetry);
    if (lines.length > 0) return this.#buy(number, lines, onRetry);
    await changeGuests(this.#sale.id, [{ account: number }], onRetry);
    return { account: number, orders: [] };
  }

  /**
   * The server's capacity leaves out those who were let in without a ticket, but they need room.
   * @param {Line[]} lines
   * @param {{number: number} | undefined} known her account, if she has one
   */
  async #hasRoom(lines, known) {
    const { id, capacity } = this.#sale;
    if (!capacity) return true;
    const { counts, parties } = await readDoor(id,
      known ? { party: String(known.number) } : { limit: '1' });
    const counted = (known && parties[0]?.coming_without_seat) ?? 0;
    const seats = lines.reduce((sum, { item, quantity }) => sum + quantity * (item.seats ?? 1), 0);
    const more = Math.max(1, seats) - counted;
    return more <= 0 || counts.coming + more <= capacity || this.#mayExceed();
  }

  async #mayExceed() {
    this.#exceeds ||= await askAnyway(texts.door.fullTitle, texts.door.full, texts.door.exceed);
    return this.#exceeds;
  }

  /**
   * @param {number} account
   * @param {Line[]} lines
   * @param {OnRetry} onRetry
   * @returns {Promise<Saved | null>}
   */
  async #buy(account, lines, onRetry) {
    const owesTicket = mailsTickets(this.#sale);
    try {
      /** @type {{answer: Api.Purchase}} */
      const { answer } = await explained(write('POST', `${salePath(this.#sale.id)}/purchases`, {
        bidder: `#${account}`, over_capacity: this.#exceeds, ...owesTicket && { notify: false },
        lines: lines.map(({ item, quantity }) => (
          { item_id: item.id, quantity, amount: costOf(item, quantity) })),
      }, onRetry));
      return { account, orders: answer.orders.map(({ id }) => id), owesTicket };
    } catch (error) {
      const isFull = isRefusal(error, 'over_capacity');
      if (!isFull || this.#exceeds) throw error;
      return await this.#mayExceed() ? this.#buy(account, lines, onRetry) : null;
    }
  }
}
