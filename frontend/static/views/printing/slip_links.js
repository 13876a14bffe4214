// New sign-in slips for accounts that exist.

import { isRefusal } from '../../connection/requests.js';
import { pause, write } from '../../connection/writes.js';
import { daysAfter } from '../../format/dates.js';
import { formatWhole } from '../../format/locale.js';
import { CARD_DAYS, REQUEST_RETRY_MAX_MS, UNAVAILABLE_ATTEMPTS } from '../../limits.js';
import { texts } from '../../texts/staff_texts.js';

// The server accepts an expiry at most 30 days ahead, and its clock may differ a little from ours.
const MARGIN_SECONDS = 60;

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
   * @param {import('../../connection/guests.js').Guest[]} guests
   * @param {import('../../parts/form_status.js').FormStatus} status shows the progress
   * @returns {Promise<import('./cards_page.js').GuestCard[]>}
   */
  async make(guests, status) {
    const slips = [];
    for (const guest of guests) {
      status.show(texts.setup.slipsMade(
        { made: formatWhole(slips.length), all: guests.length }), 'waiting');
      const { link, qr } = this.#links.get(guest.number) ?? await this.#linkTo(guest.number);
      slips.push({ ...guest, name: guest.name ?? '', paddle: guest.paddle ?? null, link, qr });
    }
    this.#links.clear();
    return slips;
  }

  /**
   * Pauses and retries if the server's rate limit refuses the request.
   * @param {number} account
   * @returns {Promise<Api.Link>}
   */
  async #linkTo(account) {
    const now = this.#clock.now();
    const end = Math.min(daysAfter(now, CARD_DAYS), now + CARD_DAYS * 86_400) - MARGIN_SECONDS;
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
