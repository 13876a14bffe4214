// What "Settle the open bills" does with one bill, and how the list of bills describes it.

import { formatMoneyBriefly, formatRelative } from '../../../format/locale.js';
import { cardWords } from '../../../parts/card_words.js';
import { texts } from '../../../texts/staff_texts.js';
import { reasonWords, resultWords } from './bill/card_charge.js';
import { amountLess } from './bill/unusual_amount.js';
import { moneyOf } from '../../common/bill/bill_tables.js';
import { getsInvoice } from './reminders.js';

/** @typedef {import('../../../connection/unsent_mails.js').MailState} MailState */
/**
 * @typedef {object} Step
 * @property {Api.Invoice} invoice without its lines
 * @property {'charge' | 'mail' | 'asked' | 'sending' | 'unreachable' | 'wait'} action
 * @property {number} amount that is charged or asked for
 * @property {number} balance
 * @property {boolean} [issues] the mail is a new invoice, and not a reminder
 * @property {string} plan the step in words
 * @property {[string, string]} state a few words for the list, and their class
 * @property {string} problem why the saved card is not charged
 */

/** An unchanged bill is mailed again after this time at the earliest. */
const REMINDER_PAUSE_SECONDS = 86_400;

/** @param {Api.DueCharge} card */
export function hasAgreedPart({ obstacle, part }) {
  return part !== undefined && (obstacle === 'above_consent' || obstacle === 'link_sent');
}

/**
 * @param {Api.Invoice} invoice with an open balance
 * @param {Api.DueCharge | undefined} card its row in the preview of charges
 * @param {Api.ListedCharge | undefined} charge the last one
 * @param {{chargesAgreedParts: boolean, mail: MailState, now: number}} options mail: the state of
 *   the last mail that asked her to pay
 * @returns {Step}
 */
export function stepFor(invoice, card, charge, { chargesAgreedParts, mail, now }) {
  const { overview, delivery, currency } = invoice;
  const balance = card?.amount ?? invoice.balance;
  const hasResult = charge && charge.status !== 'succeeded' && charge.status !== 'pending';
  const obstacle = card?.obstacle ? reasonWords(card.obstacle, card.decline_code) : '';
  const step = {
    invoice, balance, amount: balance, plan: '', state: stateOf(invoice, card, charge, mail, now),
    problem: hasResult ? resultWords(charge) : obstacle,
  };
  if (card && hasAgreedPart(card)) step.problem = ''; // its state says so
  if (charge?.status === 'pending' || card?.obstacle === 'charge_pending') {
    return { ...step, action: 'wait', problem: '' };
  }
  const isRefunded = card?.obstacle === 'refunded';
  const takesPart = card && (isRefunded || (chargesAgreedParts && hasAgreedPart(card)));
  const amount = card?.obstacle === null ? balance : (takesPart && card.part) || 0;
  if (card && amount > 0) {
    const partWords = isRefunded ? texts.charging.refundedPart : texts.charging.agreedPart;
    const plan = [
      `${cardWords(card.card)}.`,
      amount < balance && partWords({ rest: moneyOf(amountLess(balance, amount), currency) }),
      card.has_desk_lines && texts.charging.deskLines,
    ].filter(Boolean).join(' ');
    return { ...step, action: 'charge', amount, plan };
  }
  if (invoice.undecided_refund !== undefined) {
    return { ...step, action: 'wait', problem: texts.charging.refundUndecided };
  }
  if (delivery?.state === 'needs_postage' || isRefunded) return { ...step, action: 'wait' };
  if (mail === 'off' || !overview?.has_email) return { ...step, action: 'unreachable' };
  const issues = getsInvoice(invoice);
  const wasAsked = now - (overview.asked_at ?? 0) < REMINDER_PAUSE_SECONDS;
  if (mail === 'sent' && wasAsked && !issues) return { ...step, action: 'asked' };
  if (mail === 'pending' && overview.asked_at && !issues) return { ...step, action: 'sending' };
  const plan = issues ? texts.charging.getsInvoice : texts.charging.getsReminder;
  return { ...step, action: 'mail', issues, plan };
}

/**
 * @param {Api.Invoice} invoice
 * @param {Api.DueCharge | undefined} card
 * @param {Api.ListedCharge | undefined} charge
 * @param {MailState} mail
 * @param {number} now
 * @returns {Step['state']}
 */
function stateOf({ overview, currency }, card, charge, mail, now) {
  if (charge?.status === 'pending') return [texts.charging.pending, 'chip'];
  if (card?.obstacle === null) return [texts.checkout.savedCard, 'chip is-good'];
  if (card && hasAgreedPart(card)) {
    return [texts.charging.agreedTo({ amount: formatMoneyBriefly(card.part ?? 0, currency) }),
      'chip'];
  }
  if (charge?.status === 'failed') return [texts.charging.failed, 'chip is-bad'];
  if (overview?.has_email === false) return [texts.charging.noEmail, 'chip'];
  if (mail === 'failed') return [texts.mails.notDelivered, 'chip is-bad'];
  if (overview?.asked_at === undefined || mail === 'off') return ['', ''];
  if (mail === 'pending') return [texts.mails.notYetSent, 'chip'];
  const time = formatRelative(Math.min(overview.asked_at - now, -1));
  return [texts.charging.mailedAt({ time }), 'badge'];
}
