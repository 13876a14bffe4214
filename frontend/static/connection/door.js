// The parties at the door of a sale. A party is a buyer with her seats, or a guest without a seat.

import { DOOR_MATCHES_SHOWN } from '../limits.js';
import { texts } from '../texts/staff_texts.js';
import { readList } from './lists.js';
import { read, RequestError, reworded } from './requests.js';
import { changeSeat } from './seats.js';
import { salePath, write } from './writes.js';

const explained = reworded(
  { already_arrived: texts.door.otherDoor, seat_taken: texts.door.seatTaken });

/**
 * @param {string} saleId
 * @param {{q?: string, party?: string, limit?: string}} parameters
 * @returns {Promise<Api.Door>}
 */
export function readDoor(saleId, parameters) {
  const query = new URLSearchParams({ limit: String(DOOR_MATCHES_SHOWN), ...parameters });
  return read(`${salePath(saleId)}/door?${query}`);
}

/**
 * @param {string} saleId
 * @param {number} account of a buyer, a companion or any other guest
 */
export async function readParty(saleId, account) {
  const { parties: [party] } = await readDoor(saleId, { party: String(account) });
  if (party === undefined) throw new RequestError(texts.desk.noGuest, 404);
  return party;
}

/**
 * @param {string} saleId
 * @returns {Promise<Api.Door>}
 */
export function readAllParties(saleId) {
  return readList(`${salePath(saleId)}/door`, ['parties']);
}

/**
 * @param {string} saleId
 * @param {Api.Arrival} arrival
 * @param {OnRetry} onRetry
 */
export async function recordArrival(saleId, arrival, onRetry) {
  const { answer } = await write('POST', `${salePath(saleId)}/arrivals`, arrival, onRetry)
    .catch(explained);
  return /** @type {Api.ArrivedParty} */ (answer).party;
}

/**
 * @param {string} saleId
 * @param {Api.SeatChange} change
 * @param {OnRetry} onRetry
 */
export async function changeSeatAtDoor(saleId, change, onRetry) {
  await changeSeat(saleId, change, onRetry).catch(explained);
}
