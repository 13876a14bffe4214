// Finds the result of a write whose response was lost, as soon as the server answers again.
//
// The write is not repeated for that, since its sender may have given it up. Instead the page
// withdraws its idempotency key. If the write has not arrived, the server then refuses it for good.

import { ORDER_REPEAT_MS, REQUEST_RETRY_MAX_MS, WITHDRAW_RETRY_MS } from '../limits.js';
import { onReconnect } from './reconnects.js';
import { isFailure, send } from './requests.js';

/**
 * @typedef {object} Write
 * @property {string} method
 * @property {string} path
 * @property {string | null} body
 * @property {string} key
 * @property {number} [account] of its sender, or 0 for none
 */
/** @typedef {'withdrawn' | 'received' | 'unknown'} Result */

const WITHOUT_ONE_KEY = new RegExp(
  '^api/(?:sign_in|sign_out|setup|unsubscribe|cards/test|restore/list|auctions/bulk)\\b|/check$');
const TOO_OFTEN = 429;

/**
 * False for the writes that ignore their key, or have one for each lot.
 * @param {string} path
 */
export function canWithdraw(path) {
  return !WITHOUT_ONE_KEY.test(path);
}

/**
 * Waits until the server has answered, or may have forgotten the key.
 * @param {Write} write
 * @returns {Promise<Result>}
 */
export async function withdraw({ path, ...write }) {
  const body = JSON.stringify({ ...write, path: `/${path}` });
  const end = Date.now() + ORDER_REPEAT_MS;
  for (let delay = WITHDRAW_RETRY_MS; Date.now() < end; delay *= 2) {
    /** @type {{response: Response, answer: {result?: Result} | null} | null} */
    const reply = await send('POST', 'api/writes/withdraw', body);
    if (reply && !isFailure(reply.response.status) && reply.response.status !== TOO_OFTEN) {
      return reply.answer?.result ?? 'unknown';
    }
    await reconnectOrPause(Math.min(delay, REQUEST_RETRY_MAX_MS) * (0.5 + Math.random() / 2));
  }
  return 'unknown';
}

/**
 * @param {number} milliseconds
 * @returns {Promise<void>}
 */
function reconnectOrPause(milliseconds) {
  return new Promise((resolve) => {
    const timer = setTimeout(end, milliseconds);
    const stop = onReconnect(end);
    function end() {
      clearTimeout(timer);
      stop();
      resolve();
    }
  });
}
