// The check-in of one row of the guest list. During an upgrade, the door's routes may be refused.
// It then marks the guest on the list instead, which gives her no paddle.

import { isOfEarlierRelease, readParty, recordArrival } from '../../connection/door.js';
import { changeGuests, lacksLimit, readGuest } from '../../connection/guests.js';
import { checkIn, expectedOf } from '../door/check_in.js';
import { validSeats } from '../guest_fields/parties.js';

/**
 * Checks in the guest and those who share her paddle, with the questions of the door.
 * @param {Model} model
 * @param {Api.Sale} sale
 * @param {number} number her account
 * @param {OnRetry} onRetry
 */
export async function checkInRow(model, sale, number, onRetry) {
  /** @type {typeof recordArrival} */
  const record = (saleId, arrival) => recordArrival(saleId, arrival, onRetry)
    .catch(async (error) => {
      if (!isOfEarlierRelease(error)) throw error;
      await changeGuests(saleId, [{ account: number, checked_in: true, limit: arrival.limit }],
        onRetry);
      return partyOf(await readGuest(saleId, number));
    });
  const party = await readParty(sale.id, number)
    .catch((error) => (isOfEarlierRelease(error) ? null : Promise.reject(error)));
  if (party === null) {
    const guest = await readGuest(sale.id, number);
    // Her seats are unknown, so nothing must be said about her ticket.
    return checkIn(model, { ...sale, seats_taken: undefined }, expectedOf(partyOf(guest)), onRetry,
      record);
  }
  const seats = validSeats(party).filter(({ account }) => (account ?? party.account) === number);
  return checkIn(model, sale, expectedOf(party, seats), onRetry, record);
}

/**
 * @param {import('../../connection/guests.js').Guest} guest
 * @returns {Api.DoorParty}
 */
function partyOf(guest) {
  const { number, name = null, email = null, paddle = null, table = null } = guest;
  return {
    account: number, name, email, paddle, table, checked_in: Boolean(guest.checked_in),
    awaits_approval: lacksLimit(guest), has_card: Boolean(guest.card_consent), seats: [],
  };
}
