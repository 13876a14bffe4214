// Finds the guest with a paddle.

import { GuestFinder } from '../../../../connection/guest_finder.js';
import { assertRequestError } from '../../../../connection/requests.js';
import { setAccountName } from '../../../../state/account_names.js';
import { setPaddle } from '../../../../state/sale_paddles.js';
import { texts } from '../../../../texts/staff_texts.js';
import { foundWords } from '../../guests/fields/guest_field.js';
import { Halt } from './keys.js';

/** @typedef {import('./keys.js').Command} Command */

export class Paddles {
  #finder;

  /** @param {() => void} onFound is called when hintFor() can return a new result */
  constructor(onFound) {
    this.#finder = new GuestFinder(onFound);
  }

  /**
   * @param {string | null} saleId
   * @param {string} text
   */
  hintFor(saleId, text) {
    const found = this.#finder.hint(saleId, text);
    return found === undefined ? '…' : foundWords(found) || texts.clerk.noPaddle({ paddle: text });
  }

  forget() { this.#finder.forget(); }

  /**
   * Finds the guest for the command's paddle. Throws a Halt unless exactly one guest matches and
   * that guest may buy. The clerk must confirm a match that is not sure.
   * @param {Command} command
   * @param {LiveLot} lot
   */
  async find(command, lot) {
    const paddle = command.text ?? '';
    const found = await this.#ask(command, lot);
    const { guests, similar, offList } = found;
    const guest = guests[0] ?? similar ?? (offList?.name ? offList : undefined);
    if (guest === undefined) throw new Halt(texts.clerk.noPaddle({ paddle }));
    if (guests.length > 1) throw new Halt(texts.desk.severalGuests);
    if (guest.state !== 'active') throw new Halt(texts.desk.suspended);
    const doubt = `guest ${guest.number}`;
    if (guests.length === 0 && !command.confirmed?.includes(doubt)) {
      const confirmed = [...command.confirmed ?? [], doubt];
      const words = guest === similar ? foundWords(found)
        : texts.clerk.sureOffList({ paddle, name: guest.name ?? '' });
      throw new Halt(words, { again: { ...command, confirmed, meantFor: lot }, needsYes: true });
    }
    setAccountName(guest.number, guest.name);
    setPaddle(lot.sale_id ?? '', guest.number, guest.paddle ?? null);
    return guest;
  }

  /**
   * @param {Command} command
   * @param {LiveLot} lot
   */
  async isOfLeader(command, lot) {
    const { guests, similar } = await this.#ask(command, lot);
    const [guest, other] = similar ? [similar] : guests;
    return guest !== undefined && other === undefined
      && [guest.number, ...guest.merged ?? []].some((one) => `#${one}` === lot.highest_bidder);
  }

  /**
   * @param {Command} command
   * @param {LiveLot} lot
   */
  async #ask(command, lot) {
    try {
      return await this.#finder.find(lot.sale_id, command.text ?? '');
    } catch (error) {
      assertRequestError(error);
      throw new Halt(texts.clerk.unanswered, { again: { ...command, meantFor: lot } });
    }
  }
}
