// The state of a sale's tickets, with everything that keeps a stranger from buying one.

import { formatWhole } from '../../../../format/locale.js';
import { button } from '../../../../parts/controls.js';
import { element, setText } from '../../../../parts/element.js';
import { showStatus, statusLine } from '../../../../parts/form_status.js';
import { texts } from '../../../../texts/staff_texts.js';
import { isOfferOver } from '../../../common/item_progress.js';
import { askToMailGuests } from './guest_mail.js';
import { askToReleaseTickets } from './ticket_release.js';
import { askForTicketSettings, lacksWayToPay } from './ticket_settings.js';

export class TicketPanel {
  #identity;
  #facts = element('p', { className: 'data' });
  #obstacles = element('p', { className: 'field-warning data' });
  #status = statusLine();

  /**
   * @param {Model['identity']} identity
   * @param {(ask: (sale: Api.Sale) => Promise<unknown>) => void} change opens a dialog
   */
  constructor(identity, change) {
    this.#identity = identity;
    /** @type {(words: string, ask: (sale: Api.Sale) => Promise<string | null>) => HTMLElement} */
    const action = (words, ask) => button(words, () => change(async (sale) => {
      const result = await ask(sale);
      showStatus(this.#status, result ?? '', 'done');
      return result;
    }));
    this.root = element('section', { className: 'ticket-panel', hidden: true },
      element('h3', {}, texts.ticketing.title), this.#facts, this.#obstacles,
      element('div', { className: 'sale-actions' },
        button(texts.ticketing.settings, () => change(askForTicketSettings)),
        action(texts.ticketing.mail, askToMailGuests),
        action(texts.ticketing.release, askToReleaseTickets), this.#status));
  }

  /**
   * @param {Api.Sale | undefined} sale
   * @param {Api.Item[]} items
   */
  draw(sale, items) {
    const tickets = items.filter(({ admits }) => admits);
    this.root.hidden = tickets.length === 0;
    if (sale === undefined || this.root.hidden) {
      showStatus(this.#status, '', 'none');
      return;
    }
    const count = formatWhole(sale.seats_taken ?? 0);
    setText(this.#facts, [
      sale.capacity ? texts.ticketing.takenOf({ count, capacity: formatWhole(sale.capacity) })
        : texts.ticketing.taken({ count }),
      sale.seat_question && texts.ticketing.asks({ question: sale.seat_question.text }),
      sale.pay_at_door && texts.ticketing.payAtDoor,
    ].filter(Boolean).join(' · '));
    setText(this.#obstacles, this.#obstaclesIn(sale, tickets).join(' '));
    this.#obstacles.hidden = this.#obstacles.textContent === '';
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Item[]} tickets
   */
  #obstaclesIn(sale, tickets) {
    if (sale.state === 'CLOSED') return [];
    const { isOpenMode, mayRegister } = this.#identity;
    const names = tickets.filter((ticket) => !ticket.available_in_preview)
      .map(({ name }) => name).join(', ');
    const over = tickets.filter((one) => isOfferOver(sale, one)).map(({ name }) => name).join(', ');
    return [
      over !== '' && texts.ticketing.over({ names: over }),
      sale.state === 'PREVIEW' && names !== '' && texts.ticketing.notOnSale({ names }),
      lacksWayToPay(sale) && tickets.some(({ price }) => price) && texts.ticketing.noWayToPay,
      !isOpenMode && !mayRegister && texts.ticketing.noSignUp,
    ].filter(Boolean);
  }
}
