// One queue for each clerk and sale. A question, an undo or a slow request of one sale, such as a
// rehearsal, therefore never affects the entries of another.

import { OrderQueue } from './order_queue.js';
import { loadEntries } from './stored_entries.js';

export class OrderQueues {
  #identity;
  #onChange;
  /** @type {Map<string, OrderQueue>} */
  #queues = new Map();

  /**
   * @param {Model['identity']} identity
   * @param {(isAnswer: boolean) => void} onChange
   */
  constructor(identity, onChange) {
    this.#identity = identity;
    this.#onChange = onChange;
  }

  get isSending() { return [...this.#queues.values()].some((queue) => queue.isSending); }

  /**
   * The queue of the present clerk. A new one takes up her stored entries of this sale.
   * @param {string | null} saleId
   */
  of(saleId) {
    const key = `${this.#identity.name} ${saleId}`;
    const known = this.#queues.get(key);
    if (known !== undefined) return known;
    const queue = new OrderQueue(this.#identity, this.#onChange);
    this.#queues.set(key, queue);
    queue.resume(this.#stored.filter(({ sale }) => sale.id === saleId));
    return queue;
  }

  /** Takes up the entries that the present clerk has left unfinished in this browser. */
  resume() {
    for (const { sale } of this.#stored) this.of(sale.id);
  }

  /**
   * The stored entries of other clerks, oldest first. Only their own accounts can send them safely.
   * @param {string | null} saleId
   */
  ofOthers(saleId) {
    return loadEntries().reverse()
      .filter(({ clerk, sale }) => clerk !== this.#identity.name && sale.id === saleId);
  }

  get #stored() { return loadEntries().filter(({ clerk }) => clerk === this.#identity.name); }
}
