// The saved card on a buyer's bill at the desk: how it is charged, and the results.

import { chargeCard, giveUpCharges } from '../../../../connection/charges.js';
import { RequestError } from '../../../../connection/requests.js';
import { formatFullTime } from '../../../../format/locale.js';
import { cardWords } from '../../../../parts/card_words.js';
import { element } from '../../../../parts/element.js';
import { askAndSend } from '../../../../parts/form_dialog.js';
import { texts } from '../../../../texts/staff_texts.js';
import { moneyOf, partyWords } from '../../../common/bill/bill_tables.js';
import { amountLess } from './unusual_amount.js';

/**
 * @typedef {object} Charge of the balance, or of its agreed part, to a saved card
 * @property {string} action the words of the button
 * @property {(onRetry: OnRetry) => Promise<string>} send resolves with words once it has succeeded
 */

/** @type {Record<string, string>} Gavel's own reasons, and the usual ones of Stripe */
const REASONS = {
  no_card: texts.charging.noCard, no_consent: texts.charging.noConsent,
  amount_changed: texts.charging.amountChanged, above_consent: texts.charging.aboveConsent,
  charge_pending: texts.charging.undecided, card_mismatch: texts.charging.mismatch,
  card_amount: texts.paying.cardAmount, card_refused: texts.charging.refused,
  disputed: texts.charging.disputed, too_many_charges: texts.charging.tooMany,
  given_up: texts.charging.givenUp, restored: texts.charging.restored,
  link_sent: texts.charging.linkSent, refunded: texts.charging.refunded,
  failed_before: texts.charging.failedBefore, card_declined: texts.charging.declined,
  authentication_required: texts.charging.needsGuest, expired_card: texts.charging.expired,
  postage_pending: texts.parcels.needsPostage, delivery_unchosen: texts.parcels.needsChoice,
  card_unknown: texts.charging.unknownCard, card_unusable: texts.charging.unusableCard,
  refund_undecided: texts.charging.refundUndecided,
};

/**
 * @param {string} reason why a card is not charged
 * @param {string} [declineCode]
 */
export function reasonWords(reason, declineCode) {
  const words = Object.hasOwn(REASONS, reason) ? REASONS[reason]
    : texts.charging.otherReason({ code: reason });
  if (declineCode === undefined || declineCode === reason) return words;
  return `${words} ${texts.charging.declineCode({ code: declineCode })}`;
}

/** @param {Api.Charge & Pick<Api.ListedCharge, 'decline_code'>} charge */
export function resultWords({ status, reason, decline_code: declineCode }) {
  if (status === 'succeeded') return texts.charging.succeeded;
  if (status === 'pending') return texts.charging.pending;
  if (status === 'given_up') return texts.charging.givenUpOpen;
  const words = reasonWords(reason ?? '', declineCode);
  return status === 'failed' ? `${words} ${texts.charging.askedToPay}` : words;
}

/**
 * The consent on which a charge has taken money; '' if it has taken none, or lacks that record.
 * @param {Api.Charge} charge
 * @param {string} currency
 */
function consentWords(charge, currency) {
  const { status, consent_up_to: upTo, consent_time: time } = charge;
  if (status !== 'succeeded' || upTo === undefined) return '';
  const [charged, amount] = [moneyOf(charge.amount, currency), moneyOf(upTo, currency)];
  const chargedAt = formatFullTime(charge.time);
  return time === undefined ? texts.charging.consent({ charged, chargedAt, amount })
    : texts.charging.consentAt({ charged, chargedAt, amount, time: formatFullTime(time) });
}

/**
 * @param {string} saleId
 * @param {number | undefined} account undefined: all pending charges of the sale
 */
export function askToGiveUpCharges(saleId, account) {
  const action = account === undefined ? texts.charging.giveUpAll : texts.charging.giveUp;
  return askAndSend({
    title: `${action}?`, action, danger: true, content: [texts.charging.giveUpWarning],
    send: (_, onRetry) => giveUpCharges(saleId, account, onRetry),
  });
}

/**
 * @param {import('./party_panel.js').PartyPanel<Invoice>} panel
 * @param {Invoice} invoice
 * @param {boolean} isOperator
 * @returns {(Node | string)[]}
 */
export function savedCardNotes(panel, invoice, isOperator) {
  const { saved_card: card, charges = [], charge_by: chargeBy, account, balance } = invoice;
  const last = charges.filter(({ status }) => status !== 'skipped').at(-1);
  const note = (/** @type {string} */ textContent) => (
    element('p', { className: 'note data', textContent }));
  const consents = charges.map((one) => consentWords(one, invoice.currency))
    .filter(Boolean).map(note);
  if (account === null || balance <= 0) return consents;
  if (last?.status === 'pending') {
    return [note(texts.charging.wait), !isOperator ? '' : panel.dialogButton(
      texts.charging.giveUp, 'give-up-charge', () => askToGiveUpCharges(invoice.sale_id, account))];
  }
  if (card === undefined) return consents;
  const failure = last?.status === 'failed' && last.reason !== 'above_consent'
    ? note(resultWords(last)) : '';
  const obstacle = chargeBy === 'operator' && !isOperator ? texts.charging.needsOperator
    : invoice.charge_obstacle && reasonWords(invoice.charge_obstacle);
  if (obstacle) {
    return [note(`${cardWords(card)}: ${obstacle}`), agreedPartButton(panel, invoice, isOperator),
      ...consents];
  }
  return failure === '' ? consents : [failure, ...consents];
}

/**
 * For a bill that exceeds the guest's consent.
 * @param {import('./party_panel.js').PartyPanel<Invoice>} panel
 * @param {Invoice} invoice
 * @param {boolean} isOperator
 */
function agreedPartButton(panel, invoice, isOperator) {
  const { agreed_part: part, balance, currency } = invoice;
  const charge = part && savedCardCharge(invoice, isOperator, part);
  if (!charge) return '';
  const rest = moneyOf(amountLess(balance, part.amount), currency);
  return panel.dialogButton(texts.charging.chargeAgreed({ amount: moneyOf(part.amount, currency) }),
    'charge-agreed', () => askAndSend({
      title: `${charge.action}?`, action: charge.action, danger: true,
      content: [partyWords(invoice), texts.checkout.staysOpen({ amount: rest })],
      send: (_, onRetry) => charge.send(onRetry),
    }));
}

/**
 * Returns null unless this user can charge a saved card now.
 * @param {Invoice} invoice
 * @param {boolean} isOperator
 * @param {Invoice['agreed_part']} [part] is charged instead of the whole balance
 * @returns {Charge | null}
 */
export function savedCardCharge(invoice, isOperator, part) {
  const { sale_id: saleId, saved_card: card, account, balance } = invoice;
  const chargeBy = (part ?? invoice).charge_by;
  const mayCharge = chargeBy === 'desk' || (chargeBy === 'operator' && isOperator);
  if (!mayCharge || card === undefined || account === null) return null;
  const wanted = part ? { account, amount: part.amount, balance } : { account, amount: balance };
  const [amount, name] = [moneyOf(wanted.amount, invoice.currency), cardWords(card)];
  return {
    action: texts.charging.charge({ amount, card: name }),
    send: async (onRetry) => {
      const charge = await chargeCard(saleId, wanted, onRetry)
        .catch((/** @type {unknown} */ error) => { throw inWords(error); });
      if (charge?.status === 'succeeded') return texts.charging.charged({ amount, card: name });
      const trouble = charge?.status === 'pending' ? texts.charging.wait
        : `${texts.charging.notCharged} ${charge ? resultWords(charge) : ''}`;
      throw new RequestError(trouble.trim(), 409);
    },
  };
}

/** @param {unknown} error */
export function inWords(error) {
  if (!(error instanceof RequestError)) return error;
  if (error.code === 'restore_unconfirmed') error.message = texts.charging.afterRestore;
  if (error.code === 'needs_operator') error.message = texts.charging.needsOperator;
  return error;
}
