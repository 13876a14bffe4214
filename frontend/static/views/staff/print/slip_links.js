// New sign-in slips for accounts that exist.

import { isRefusal } from '../../../connection/requests.js';
import { pause, write } from '../../../connection/writes.js';
import { formatWhole } from '../../../format/locale.js';
import { REQUEST_RETRY_MAX_MS, UNAVAILABLE_ATTEMPTS } from '../../../limits.js';
import { texts } from '../../../texts/staff_texts.js';
import { bySurname } from './name_order.js';
import { slipExpiry } from './slip_expiry.js';

export class SlipLinks {
  #clock;
  #keepsOthers;
  /** @type {Map<number, Api.Link>} by account; they are kept if the work is interrupted */
  #links = new Map();

  /**
   * @param {Model} model
   * @param {boolean} keepsOthers the guests' unused slips and mailed links go on working
   */
  constructor({ clock }, keepsOthers) {
    this.#keepsOthers = keepsOthers;
    this.#clock = clock;
  }

  /**
   * The slips are in the order of the surnames. Those without a name follow by their paddles.
   * @param {Api.Sale | null} sale
   * @param {import('../../../connection/guests.js').Guest[]} guests
   * @param {import('../../../parts/form_status.js').FormStatus} status shows the progress
   * @returns {Promise<import('./cards_page.js').GuestCard[]>}
   */
  async make(sale, guests, status) {
    const byPaddle = [...guests].sort((a, b) => (
      (a.paddle ?? '').localeCompare(b.paddle ?? '', undefined, { numeric: true })));
    const slips = [];
    for (const guest of bySurname(byPaddle, ({ name }) => name)) {
      status.show(texts.setup.slipsMade(
        { made: formatWhole(slips.length), all: guests.length }), 'waiting');
      // The server lets only a bidder's link last longer than 30 days.
      const end = slipExpiry(guest.role === 'bidder' ? sale : null, this.#clock.now());
      const made = this.#links.get(guest.number) ?? await this.#linkTo(guest.number, end);
      slips.push({
        ...guest, name: guest.name ?? '', paddle: guest.paddle ?? null, link: made.link,
        qr: made.qr, expires_at: made.expires_at,
      });
    }
    this.#links.clear();
    return slips;
  }

  /**
   * Pauses and retries if the server's rate limit refuses the request.
   * @param {number} account
   * @param {number} end
   * @returns {Promise<Api.Link>}
   */
  async #linkTo(account, end) {
    for (let attempt = 1; ; attempt += 1) {
      try {
        /** @type {{answer: Api.Link}} */
        const { answer } = await write('POST', 'api/links',
          { account, expires_at: end, keep_others: this.#keepsOthers });
        this.#links.set(account, answer);
        return answer;
      } catch (error) {
        const isLimited = isRefusal(error, 429);
        if (!isLimited || attempt === UNAVAILABLE_ATTEMPTS) throw error;
        await pause(REQUEST_RETRY_MAX_MS);
      }
    }
  }
}
