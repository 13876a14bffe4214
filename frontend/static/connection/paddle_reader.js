// Reads the paddles of the bidders whom the page shows, many at once. It needs no account.

import { NAMES_A_REQUEST, NAMES_DELAY_MS, NAMES_RETRY_MS } from '../limits.js';
import { audience, pathFor } from '../state/audience.js';
import { followPaddles, setPaddle, takeMissingPaddles } from '../state/sale_paddles.js';
import { assertRequestError, read } from './requests.js';

export class PaddleReader {
  #onPaddles;
  #isWaiting = false;

  /**
   * @param {Model['sales']} sales
   * @param {() => void} onPaddles draws the page again, which also asks for what is still missing
   */
  constructor(sales, onPaddles) {
    this.#onPaddles = onPaddles;
    followPaddles(() => this.#readIn(NAMES_DELAY_MS), (id) => sales.find(id)?.has_paddles === true);
  }

  /** @param {number} milliseconds */
  #readIn(milliseconds) {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    setTimeout(async () => {
      const isDone = await this.#readAll();
      this.#isWaiting = false;
      if (isDone) return;
      this.#readIn(NAMES_RETRY_MS);
      this.#onPaddles();
    }, milliseconds);
  }

  /** Returns false if the server has not answered. */
  async #readAll() {
    for (let wanted; (wanted = takeMissingPaddles(NAMES_A_REQUEST)) !== null;) {
      const { saleId, numbers } = wanted;
      if (numbers.length === 0) continue;
      const readers = audience();
      /** @type {Api.Paddles['paddles']} */
      let paddles;
      try {
        ({ paddles } = await read(
          pathFor(`api/sales/${encodeURIComponent(saleId)}/paddles?accounts=${numbers}`)));
      } catch (error) {
        assertRequestError(error);
        if (error.status !== 404) return false;
        // The sale was discarded.
        paddles = Object.fromEntries(numbers.map((number) => [number, number]));
      }
      const changes = numbers.map((number) => (
        setPaddle(saleId, number, paddles[number] ?? null, readers)));
      if (changes.includes(true)) this.#onPaddles();
    }
    return true;
  }
}
