// A guest's requests about her saved card, her consents to charges, and an order that is held until
// she pays.

import { CARD_CHECK_PAUSE_MS, CARD_CHECKS } from '../limits.js';
import { texts } from '../texts/texts.js';
import { itemsPath } from './items.js';
import { isRefusal, orNull, reworded } from './requests.js';
import { updateIdentity } from './session.js';
import { pause, salePath, tryWrite, write } from './writes.js';

/** @typedef {Model['identity']} Identity */

/**
 * Sends a request for one of the provider's pages, and resolves with the answer. The page is not
 * awaited for long, since a guest who has given up must not be taken there later. Nobody can pay
 * without its address, so every failure means the same to her.
 * @template {{url?: string}} Answer
 * @param {string} path
 * @param {object} fields
 * @param {string} hash the address to which the guest returns
 * @param {OnRetry} onRetry
 * @returns {Promise<Answer>}
 */
export async function askForCardPage(path, fields, hash, onRetry) {
  onRetry(texts.card.opening);
  /** @type {() => Promise<{answer: Answer}>} */
  const ask = () => tryWrite('POST', path, { ...fields, return_to: `/${hash}` },
    () => onRetry(texts.card.stillOpening));
  const notOpened = texts.card.notOpened;
  const { answer } = await ask().catch((/** @type {unknown} */ error) => {
    // The idempotency key belonged to an earlier, unanswered request whose checkout has ended. The
    // second request uses a new key.
    if (isRefusal(error, 'checkout_ended')) return ask();
    throw error;
  }).catch(reworded({ checkout_ended: notOpened, not_done: notOpened, result_unknown: notOpened }));
  return answer;
}

/**
 * Leaves the dashboard for the provider's page that saves a card.
 * @param {string} hash the address to which the guest returns
 * @param {OnRetry} onRetry
 */
export async function goToSaveCard(hash, onRetry) {
  /** @type {Api.Checkout} */
  const { url } = await askForCardPage('api/me/card', {}, hash, onRetry);
  location.assign(url);
}

/**
 * Asks the server for the result after the guest returns from the provider, and again while it is
 * unknown. Resolves with true once the identity has the result, and with false after giving up.
 * @param {Identity} identity
 * @param {() => void} onUnknown is called after each attempt without a result
 */
export async function checkOwnPages(identity, onUnknown) {
  for (let attempt = 0; attempt < CARD_CHECKS; attempt += 1) {
    /** @type {{answer: Api.OwnCard} | null} */
    const check = await orNull(write('POST', 'api/me/card/check', {}));
    const isKnown = check !== null && !check.answer.result_unknown;
    if (await updateIdentity(identity) && (isKnown || identity.account === null)) return true;
    onUnknown();
    await pause(CARD_CHECK_PAUSE_MS);
  }
  return false;
}

/**
 * @param {Identity} identity
 * @param {OnRetry} onRetry
 */
export async function removeCard(identity, onRetry) {
  await write('DELETE', 'api/me/card', null, onRetry);
  await updateIdentity(identity);
}

/**
 * @param {Identity} identity
 * @param {string} saleId
 * @param {number} amount 0 ends the consent
 * @param {OnRetry} onRetry
 */
export async function consentTo(identity, saleId, amount, onRetry) {
  await write('PUT', `${salePath(saleId)}/card_consent`, { up_to: amount }, onRetry);
  await updateIdentity(identity);
}

/**
 * @param {Identity} identity
 * @param {Api.HeldOrder} order
 * @param {OnRetry} onRetry
 */
export async function releaseOrder(identity, { sale_id: saleId, item_id: itemId, id }, onRetry) {
  try {
    await write('POST', itemsPath(saleId, itemId, 'orders', id, 'release'), {}, onRetry);
  } finally {
    await updateIdentity(identity);
  }
}
