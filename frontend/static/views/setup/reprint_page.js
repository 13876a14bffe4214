// New sign-in slips for all guests, after the dashboard's address has changed.

import { readAccounts } from '../../connection/reads.js';
import { RequestError } from '../../connection/requests.js';
import { pause, write } from '../../connection/writes.js';
import { daysAfter } from '../../format/dates.js';
import { formatWhole } from '../../format/locale.js';
import { CARD_DAYS, REQUEST_RETRY_MAX_MS, UNAVAILABLE_ATTEMPTS } from '../../limits.js';
import { element } from '../../parts/element.js';
import { texts } from '../../texts/staff_texts.js';
import { cardsOf } from '../printing/cards_page.js';
import { PrintForm, PrintPanel } from '../printing/print_panel.js';

// The server allows 30 days, and its clock may differ a little.
const MARGIN_SECONDS = 60;

export class ReprintPage {
  #model;
  #form = new PrintForm([], texts.setup.makeSlips, () => this.#make());
  #result = new PrintPanel();
  /** @type {Map<number, Api.Link>} by account; they are kept if the work is interrupted */
  #links = new Map();

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
    const others = [
      ['poster', texts.operators.poster], ['labels', texts.room.labels],
      ['recovery', texts.account.printRecovery],
    ].map(([page, textContent]) => (
      element('li', {}, element('a', { href: `#/operators/${page}`, textContent }))));
    this.root = element('div', { className: 'view sheet print-view' },
      element('p', { className: 'lead', textContent: texts.setup.reprintHint }), this.#form.root,
      this.#result.root, element('section', { className: 'panel' },
        element('h3', { textContent: texts.setup.alsoOutdated }),
        element('ul', { className: 'setup-list' }, ...others)));
  }

  open() {}
  close() {}
  tick() {}

  draw() {}

  #make() {
    this.#form.status.follow(async () => {
      const guests = (await readAccounts())
        .filter(({ role, state }) => role === 'bidder' && state === 'active');
      const slips = [];
      for (const guest of guests) {
        this.#form.status.show(texts.setup.slipsMade(
          { made: formatWhole(slips.length), all: formatWhole(guests.length) }), 'waiting');
        const { link, qr } = this.#links.get(guest.number) ?? await this.#linkTo(guest.number);
        slips.push({ ...guest, name: guest.name ?? '', paddle: guest.paddle ?? null, link, qr });
      }
      this.#links.clear();
      return slips;
    }, (slips) => {
      if (slips.length === 0) return texts.setup.noGuests;
      this.#result.show(cardsOf(slips, this.#model), slips[0].link);
      return texts.operators.cardsReady({ count: slips.length });
    });
  }

  /**
   * Waits if the operator's requests exceed their rate limit.
   * @param {number} account
   * @returns {Promise<Api.Link>}
   */
  async #linkTo(account) {
    const now = this.#model.clock.now();
    const end = Math.min(daysAfter(now, CARD_DAYS), now + CARD_DAYS * 86_400) - MARGIN_SECONDS;
    for (let attempt = 1; ; attempt += 1) {
      try {
        /** @type {{answer: Api.Link}} */
        const { answer } = await write('POST', 'api/links', { account, expires_at: end });
        this.#links.set(account, answer);
        return answer;
      } catch (error) {
        const isLimited = error instanceof RequestError && error.status === 429;
        if (!isLimited || attempt === UNAVAILABLE_ATTEMPTS) throw error;
        await pause(REQUEST_RETRY_MAX_MS);
      }
    }
  }
}
