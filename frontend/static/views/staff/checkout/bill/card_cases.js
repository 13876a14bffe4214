// Words for the refunds, disputes and mismatches of card payments.

import { texts } from '../../../../texts/staff_texts.js';
import { moneyOf } from '../../../common/bill/bill_tables.js';

/** @type {Record<Api.CardCase['status'], (values: {amount: string}) => string>} */
const BY_STATUS = {
  pending: texts.paying.refundPending, succeeded: texts.paying.refunded,
  failed: texts.paying.refundFailed, open: texts.paying.disputed, won: texts.paying.disputeWon,
  lost: texts.paying.disputeLost,
};

/**
 * For a case that needs attention, adds the provider's reason and the id under which the provider's
 * dashboard lists the payment.
 * @param {Api.CardCase} one
 * @param {string} currency
 */
export function caseWords(one, currency) {
  const words = sentenceFor(one)({ amount: moneyOf(one.amount, one.amount_currency ?? currency) });
  const details = [one.reason, one.payment].filter(Boolean).join(', ');
  const advice = one.amount_currency && one.status === 'lost'
    ? ` ${texts.paying.otherCurrency({ id: one.provider_id ?? '' })}` : '';
  return isTrouble(one) ? `${words} (${details})${advice}` : words;
}

/** @param {Api.CardCase} one */
function sentenceFor({ kind, status, reason, inquiry, given_up: isGivenUp }) {
  if (kind === 'mismatch') return texts.paying.mismatch;
  if (isGivenUp) return texts.paying.givenUp;
  if (inquiry) return status === 'open' ? texts.paying.inquiry : texts.paying.inquiryClosed;
  return status === 'lost' && reason === 'prevented' ? texts.paying.resolved : BY_STATUS[status];
}

/**
 * A pending refund counts too if it has a `reason`, which means that Stripe refuses to report on
 * it.
 * @param {Api.CardCase} one
 */
export function isTrouble({ status, reason }) {
  return ['failed', 'open', 'lost'].includes(status) || (status === 'pending' && reason !== null);
}
