// How long a sign-in slip works: until 30 days after its sale, and at least for 30 days.

import { CARD_DAYS, CARD_MAX_DAYS } from '../../../limits.js';

const DAY_SECONDS = 86_400;
// The server's clock may differ a little from our estimate of it.
const MARGIN_SECONDS = 60;

/**
 * The `expires_at` of new accounts. Undefined if the server's default of 30 days is enough. It does
 * not change from one second to the next, so a request that is sent again has the same content.
 * @param {Api.Sale | null} sale
 * @param {number} now
 */
export function laterExpiry(sale, now) {
  const last = Math.max(
    ...[sale?.opens_at, sale?.closes_at, sale?.starts_at, sale?.ends_at].map((time) => time ?? 0));
  if (last <= now) return undefined;
  const latest = (Math.floor(now / DAY_SECONDS) + CARD_MAX_DAYS - 1) * DAY_SECONDS;
  return Math.min(last + CARD_DAYS * DAY_SECONDS, latest);
}

/**
 * @param {Api.Sale | null} sale
 * @param {number} now
 */
export function slipExpiry(sale, now) {
  return laterExpiry(sale, now) ?? now + CARD_DAYS * DAY_SECONDS - MARGIN_SECONDS;
}
