// The check-in of one row of the guest list.

import { readParty } from '../../../connection/door.js';
import { checkIn, expectedOf } from '../door/check_in.js';
import { validSeats } from './fields/parties.js';

/**
 * Checks in the guest and those who share her paddle, with the questions of the door.
 * @param {Model} model
 * @param {Api.Sale} sale
 * @param {number} number her account
 * @param {OnRetry} onRetry
 */
export async function checkInRow(model, sale, number, onRetry) {
  const party = await readParty(sale.id, number);
  const seats = validSeats(party).filter(({ account }) => (account ?? party.account) === number);
  return checkIn(model, sale, expectedOf(party, seats), onRetry);
}
