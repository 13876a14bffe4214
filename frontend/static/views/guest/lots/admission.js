// Tells a visitor who cannot bid in a sale how to be admitted, on a lot's page and the live page.

import { updateIdentity } from '../../../connection/session.js';
import { APPROVAL_POLL_MS } from '../../../limits.js';
import { admissionWords } from '../../../parts/card_words.js';
import { texts } from '../../../texts/texts.js';

let askedAt = -Infinity;

/**
 * Returns null if the user is admitted, and '' for an account whose role cannot bid.
 * @param {Model} model
 * @param {string | null} saleId
 */
export function admissionHint({ identity, sales }, saleId) {
  const byCard = admissionWords(sales.find(saleId));
  if (identity.mayBid) {
    return identity.awaitsApproval(saleId) ? byCard || texts.account.awaitsApproval : null;
  }
  if (identity.account !== null) return '';
  return identity.mayRegister ? `${texts.bid.needsAccount} ${byCard}`.trim() : texts.bid.needsCard;
}

/**
 * An approval is private, so no event announces it. Call this at each tick.
 * @param {Model['identity']} identity
 * @param {string | null} saleId
 */
export function pollApproval(identity, saleId) {
  if (!identity.awaitsApproval(saleId) || performance.now() - askedAt < APPROVAL_POLL_MS) return;
  askedAt = performance.now();
  updateIdentity(identity);
}
