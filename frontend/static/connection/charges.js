// The staff's requests about the charges of saved cards.

import { CHARGE_POLL_MS, CHARGE_WAIT_MS, CHARGES_AT_ONCE } from '../limits.js';
import { orNull, read } from './requests.js';
import { salePath, write } from './writes.js';

/**
 * With `balance`, which the user has seen, the amount is only a part of it.
 * @typedef {{account: number, amount: number, balance?: number}} Wanted
 */

/** @param {string} saleId */
export function chargesPath(saleId) {
  return `${salePath(saleId)}/charges`;
}

/**
 * Resolves once the server has accepted all the charges. Their results arrive later.
 * @param {string} saleId
 * @param {Wanted[]} wanted
 * @param {OnRetry} onRetry
 */
export async function chargeCards(saleId, wanted, onRetry) {
  for (let first = 0; first < wanted.length; first += CHARGES_AT_ONCE) {
    const charges = wanted.slice(first, first + CHARGES_AT_ONCE);
    await write('POST', chargesPath(saleId), { charges }, onRetry);
  }
}

/**
 * Resolves with the charge, which is still pending only if Stripe takes very long or the server
 * cannot be reached.
 * @param {string} saleId
 * @param {Wanted} wanted
 * @param {OnRetry} onRetry
 * @returns {Promise<Api.ListedCharge | undefined>}
 */
export async function chargeCard(saleId, wanted, onRetry) {
  /** @type {{answer: Api.ChargeList}} */
  const { answer } = await write('POST', chargesPath(saleId), { charges: [wanted] }, onRetry);
  const until = performance.now() + CHARGE_WAIT_MS;
  let { charges } = answer;
  while (charges[0]?.status === 'pending' && performance.now() < until) {
    await new Promise((resolve) => { setTimeout(resolve, CHARGE_POLL_MS); });
    /** @type {Api.ChargeList | null} the charge goes on even if this request fails */
    const list = await orNull(read(`${chargesPath(saleId)}?batch=${answer.batch}`));
    charges = list?.charges ?? charges;
  }
  return charges[0];
}

/**
 * @param {string} saleId
 * @param {number | undefined} account undefined: all pending charges of the sale
 * @param {OnRetry} onRetry
 */
export function giveUpCharges(saleId, account, onRetry) {
  return write('POST', `${chargesPath(saleId)}/give_up`, { account, force: true }, onRetry);
}
