// The paddles of the bidders whom the page shows. Lots name a bidder by the account, and each sale
// has its own paddles (connection/paddle_reader.js).

import { PADDLES_KEPT_MS } from '../limits.js';
import { audience } from './audience.js';

/** @type {Map<string, {paddle: string | null, at: number}>} by audience, sale and account */
const known = new Map();
/** @type {Map<string, Set<string>>} the accounts, by sale */
const missing = new Map();
let onMissing = () => {};
/** @type {(saleId: string) => boolean} */
let hasList = () => false;

/**
 * @param {() => void} listener is called when the page has shown a paddle that must be read
 * @param {(saleId: string) => boolean} hasPaddles whether the sale's guest list has paddles
 */
export function followPaddles(listener, hasPaddles) {
  onMissing = listener;
  hasList = hasPaddles;
  if (missing.size > 0) listener();
}

/**
 * Returns the account's paddle, or null if it has none. Until the server has answered, returns the
 * likeliest value: the account's number, or undefined in a sale whose guest list has paddles.
 * @param {string} saleId
 * @param {string} number
 */
export function paddleIn(saleId, number) {
  const entry = known.get(`${audience()} ${saleId} ${number}`);
  if (entry === undefined || performance.now() - entry.at > PADDLES_KEPT_MS) {
    missing.set(saleId, (missing.get(saleId) ?? new Set()).add(number));
    onMissing();
  }
  return entry === undefined ? likelyPaddle(saleId, number) : entry.paddle;
}

/**
 * @param {string} saleId
 * @param {string} number
 */
function likelyPaddle(saleId, number) {
  return hasList(saleId) ? undefined : number;
}

/**
 * Removes and returns at most `count` accounts of one sale, whose paddles the caller must read.
 * Returns null if no paddle is missing.
 * @param {number} count
 */
export function takeMissingPaddles(count) {
  const [[saleId, all] = []] = missing;
  if (saleId === undefined || all === undefined) return null;
  const numbers = [...all].slice(0, count);
  for (const number of numbers) all.delete(number);
  if (all.size === 0) missing.delete(saleId);
  return { saleId, numbers };
}

/**
 * Returns true if the paddle differs from the one that the page has shown so far.
 * @param {string} saleId
 * @param {string | number} number
 * @param {string | null} paddle
 * @param {import('./audience.js').Audience} [readers]
 */
export function setPaddle(saleId, number, paddle, readers = 'user') {
  const key = `${readers} ${saleId} ${number}`;
  const before = known.has(key) ? known.get(key)?.paddle : likelyPaddle(saleId, String(number));
  known.set(key, { paddle, at: performance.now() });
  if (readers === audience()) missing.get(saleId)?.delete(String(number));
  return before !== paddle;
}
