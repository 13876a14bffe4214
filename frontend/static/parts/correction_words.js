// Describes the house's corrections of a lot.

import { formatPrice } from '../format/locale.js';
import { shortened } from '../format/text.js';
import { TEXT_SHOWN } from '../limits.js';
import { displayName } from '../state/account_names.js';
import { texts } from '../texts/texts.js';

/** @type {Record<Api.CorrectionReason, string>} By the server's code. */
export const REASON_WORDS = {
  typing_error: texts.corrections.typing_error,
  bidder_request: texts.corrections.bidder_request,
  not_paid: texts.corrections.not_paid,
  item_problem: texts.corrections.item_problem,
  paper_bid: texts.corrections.paper_bid,
  misconduct: texts.corrections.misconduct,
  other: texts.corrections.other,
};

/** @type {Record<string, string>} The fields that an amendment can change. */
export const FIELD_WORDS = {
  name: texts.corrections.name,
  description: texts.corrections.description,
  category: texts.corrections.category,
  images: texts.corrections.images,
  closes_at: texts.corrections.end,
  reserve: texts.corrections.reserve,
};

/**
 * The effect and its reason, as in "Result voided (not paid)".
 * @param {Pick<LotCorrection, 'kind' | 'reason'> & Partial<LotCorrection>} correction
 * @param {string | null} currency
 * @param {string | null} [saleId] whose paddles name the bidder
 */
export function correctionInWords(correction, currency, saleId = null) {
  const { reason } = correction;
  const effect = effectOf(correction, currency, saleId);
  return Object.hasOwn(REASON_WORDS, reason) ? `${effect} (${REASON_WORDS[reason]})` : effect;
}

/**
 * @param {Parameters<typeof correctionInWords>[0]} correction
 * @param {string | null} currency
 * @param {string | null} saleId
 */
function effectOf({ kind, bidder = '', price = null, all = false, changed = [] }, currency,
  saleId) {
  const name = shortened(displayName(bidder, saleId), TEXT_SHOWN);
  const fields = changed.filter((field) => Object.hasOwn(FIELD_WORDS, field));
  if (kind === 'void_bid') {
    return all ? texts.corrections.voidAll({ bidder: name })
      : texts.corrections.voidBid({ bidder: name });
  }
  if (kind === 'award') {
    return texts.corrections.award({ bidder: name, price: formatPrice(price ?? 0, currency) });
  }
  if (kind === 'void_result') return texts.corrections.voidResult;
  return fields.length === 0 ? texts.corrections.corrected
    : texts.corrections.amend({ fields: fields.map((field) => FIELD_WORDS[field]).join(', ') });
}
