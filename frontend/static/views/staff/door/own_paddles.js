// Gives a companion an account and a paddle of her own, and checks her in. This takes several
// requests. Each is skipped or harmless once it has succeeded, so after a failure the clerk presses
// the button again.

import { changeSeatAtDoor } from '../../../connection/door.js';
import { createAccount, lacksLimit, nameAccount, readGuest } from '../../../connection/guests.js';
import { nameProblem } from '../../../state/identity.js';
import { texts } from '../../../texts/staff_texts.js';
import { askForSeat } from '../../common/seat_dialog.js';
import { admit } from './check_in.js';
import { askForPayment, chooseLimit } from './questions.js';

export class OwnPaddles {
  #model;
  /** @type {number | null} an account that was created, but may not have reached its seat */
  #spare = null;
  #seatOfSpare = '';

  /** @param {Model} model */
  constructor(model) {
    this.#model = model;
  }

  /**
   * Resolves with null if the user cancels a question. Throws a RequestError.
   * @param {Api.Sale} sale
   * @param {Api.DoorParty} party
   * @param {Api.Seat} seat
   * @param {OnRetry} onRetry
   */
  async give(sale, party, seat, onRetry) {
    const name = nameProblem(seat.name ?? '') === null ? seat.name
      : await askForSeat(sale, seat, texts.door.whoseSeat, { needsName: true });
    if (name === null) return null;
    if (seat.state === 'unpaid' && !seat.arrived
      && !await askForPayment(this.#model, sale, party)) return null;
    const guest = seat.account === null ? null : await readGuest(sale.id, seat.account);
    const approval = guest === null || lacksLimit(guest)
      ? await chooseLimit(this.#model, sale, name) : {};
    if (approval === null) return null;
    const account = guest?.number ?? await this.#attachAccount(sale, seat, onRetry);
    // The name comes after the seat, so that losing against another door leaves no namesake.
    if (!guest?.name) await nameAccount(account, name, onRetry);
    const group = { party, seats: [{ ...seat, name, account }] };
    return { account, admission: await admit(sale, group, approval, onRetry) };
  }

  /**
   * @param {Api.Sale} sale
   * @param {Api.Seat} seat
   * @param {OnRetry} onRetry
   */
  async #attachAccount(sale, { id }, onRetry) {
    const key = `${sale.id}/${id}`;
    if (this.#spare === null || this.#seatOfSpare !== key) {
      this.#spare = (await createAccount({ limit: 0 }, onRetry)).number;
      this.#seatOfSpare = key;
    }
    const account = this.#spare;
    await changeSeatAtDoor(sale.id, { id, account }, onRetry);
    this.#spare = null;
    return account;
  }
}
