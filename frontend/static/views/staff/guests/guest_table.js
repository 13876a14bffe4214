// The rows of the guest list, in which the desk checks guests in and chooses several of them.

import { formatMoney } from '../../../format/locale.js';
import { shortened } from '../../../format/text.js';
import { TEXT_SHOWN } from '../../../limits.js';
import { button } from '../../../parts/button.js';
import { cardWords } from '../../../parts/card_words.js';
import { element } from '../../../parts/element.js';
import { dataText, Table } from '../../../parts/table.js';
import { texts } from '../../../texts/staff_texts.js';
import { guestWords } from './fields/guest_field.js';
import { mark } from './fields/parties.js';

/** @typedef {import('../../../connection/guests.js').Guest} Guest */
/** @typedef {import('../../../connection/unsent_mails.js').MailState} MailState */
/**
 * @typedef {object} Listener
 * @property {(guest: Guest) => void} edit
 * @property {(guest: Guest) => void} checkIn
 * @property {() => void} onChoice
 */

const INVITATIONS = {
  sent: texts.guests.invited, pending: texts.mails.notYetSent, off: texts.guests.invitationAsked,
};

export class GuestTable {
  #identity;
  #listener;
  #table = new Table(texts.guests.title, [
    { name: texts.operators.name, isHeader: true }, { name: texts.invoice.paddle },
    { name: texts.guests.table }, { name: texts.account.limit, isNumber: true },
    { name: texts.guests.arrival },
  ], 'guest-table');
  root = this.#table.root;
  /** @type {Set<number>} accounts */
  chosen = new Set();

  /**
   * @param {Model['identity']} identity
   * @param {Listener} listener
   */
  constructor(identity, listener) {
    this.#identity = identity;
    this.#listener = listener;
  }

  /**
   * @param {Guest[]} guests
   * @param {string} currency
   * @param {(account: number) => MailState} invitationOf
   */
  show(guests, currency, invitationOf) {
    this.root.hidden = guests.length === 0;
    this.#table.show(guests.map((guest) => this.#table.row(guest.number, [
      this.#who(guest, currency, guest.invited ? invitationOf(guest.number) : null),
      dataText([guest.paddle ?? '–', ...guest.other_paddles ?? []].join(', ')),
      dataText(guest.table ?? '–'),
      typeof guest.limit === 'number' ? formatMoney(guest.limit, currency) : texts.account.noLimit,
      this.#arrival(guest),
    ])));
  }

  /** @param {Guest} guest */
  focus(guest) { this.#table.focus(`guest-${guest.number}`); }

  /** @param {Guest} guest */
  mayChange(guest) {
    return guest.state !== 'deleted' && this.#identity.mayManage(guest);
  }

  /**
   * @param {Guest} guest
   * @param {string} currency
   * @param {MailState | null} invitation
   */
  #who(guest, currency, invitation) {
    const name = guest.name ? shortened(guest.name, TEXT_SHOWN) : guestWords(guest);
    const { paid = 0, unpaid = 0, returned = 0 } = guest.seats ?? {};
    const notes = [
      guest.state === 'suspended' && texts.operators.suspended,
      guest.state === 'deleted' && texts.operators.deleted,
      !guest.listed && texts.guests.notListed,
      invitation !== null && invitation !== 'failed' && INVITATIONS[invitation],
      guest.card?.problem && texts.charging.unusable({ card: cardWords(guest.card) }),
      guest.card && !guest.card.problem && (guest.card_consent === undefined
        ? texts.charging.cardOnly({ card: cardWords(guest.card) })
        : texts.charging.cardUpTo(
          { card: cardWords(guest.card), amount: formatMoney(guest.card_consent, currency) })),
      paid + unpaid > 0 ? texts.guests.seats({ count: paid + unpaid })
        : guest.party_size && texts.guests.partyOf({ count: guest.party_size }),
      guest.coming && texts.guests.coming,
    ].flatMap((words) => (
      words ? [' ', element('span', { className: 'badge', textContent: words })] : []));
    if (invitation === 'failed') notes.push(' ', mark(texts.mails.notDelivered, 'bad'));
    if (unpaid > 0) notes.push(' ', mark(texts.guests.unpaid({ count: unpaid }), 'bad'));
    if (returned > 0) notes.push(' ', mark(texts.guests.returned({ count: returned }), 'bad'));
    const email = element('span',
      { className: 'guest-email label data', textContent: guest.email ?? '' });
    if (!this.mayChange(guest)) return [dataText(name), ...notes, email];
    const box = element('input', {
      type: 'checkbox', name: `choose-${guest.number}`, checked: this.chosen.has(guest.number),
      ariaLabel: texts.guests.choose({ name }),
      onchange: () => {
        if (!this.chosen.delete(guest.number)) this.chosen.add(guest.number);
        this.#listener.onChoice();
      },
    });
    const open = button(name, () => this.#listener.edit(guest), 'link-button data');
    open.name = `guest-${guest.number}`;
    return [box, element('span', {}, open, ...notes, email)];
  }

  /** @param {Guest} guest */
  #arrival(guest) {
    const { paid = 0, unpaid = 0, arrived = 0 } = guest.seats ?? {};
    const expected = paid + unpaid;
    if (guest.checked_in && arrived >= expected) return mark(texts.guests.checkedIn, 'good');
    const partly = arrived > 0 ? mark(texts.guests.partly({ arrived, expected }), 'plain') : '';
    if (!this.mayChange(guest)) return partly;
    const node = button(texts.guests.checkIn, () => this.#listener.checkIn(guest));
    node.name = `arrive-${guest.number}`;
    node.setAttribute('aria-label', `${texts.guests.checkIn}: ${guestWords(guest)}`);
    return [node, ' ', partly];
  }
}
