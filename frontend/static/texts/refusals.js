// The server's refusals in the user's language. Its own sentences are English, and the user sees
// them only where the page is English, too. RequestErrors have the result as their message.

import { language, texts } from './texts.js';

const BY_CODE = {
  no_credential: texts.errors.signedOut,
  unknown_credential: texts.errors.credential,
  link_used: texts.errors.link,
  wrong_passkey: texts.errors.passkey,
  suspended: texts.errors.suspended,
  other_account: texts.errors.otherAccount,
  reserved_name: texts.errors.reservedName,
  not_owner: texts.errors.notOwner,
  forbidden: texts.errors.forbidden,
  seller_bids: texts.errors.ownLot,
  too_fine: texts.errors.tooFine,
  account_bound: texts.errors.accountBound,
  last_operator: texts.errors.lastOperator,
  not_for_sale: texts.errors.notForSale,
  no_retractions: texts.errors.noRetractions,
  nothing_to_retract: texts.errors.nothingToRetract,
  too_late_to_retract: texts.errors.tooLateToRetract,
  too_many_auctions: texts.errors.tooManyLots,
  too_many_credentials: texts.errors.tooManyCredentials,
  has_bids: texts.errors.hasBids,
  ends_too_early: texts.errors.endsTooEarly,
  breaks_rules: texts.errors.breaksRules,
  too_many_edits: texts.errors.tooManyEdits,
  too_many_images: texts.errors.tooManyImages,
  images_full: texts.errors.imagesFull,
  edited: texts.errors.edited,
  maximums_only: texts.live.maximumsOnly,
  after_hammer: texts.live.afterHammer,
  on_block: texts.live.onBlock,
  winner_unnamed: texts.live.winnerUnnamed,
  sale_paused: texts.errors.salePaused,
  restore_waiting: texts.errors.restoreWaiting,
  not_upgraded: texts.errors.notUpgraded,
  terms_not_accepted: texts.errors.termsNotAccepted,
  not_approved: texts.errors.donationAtDesk,
  donation_over_limit: texts.errors.donationAtDesk,
  invoice_full: texts.errors.invoiceFull,
  paddle_taken: texts.errors.paddleTaken,
  account_merged: texts.errors.accountMerged,
  not_mergeable: texts.errors.notMergeable,
  leads_own_lot: texts.errors.leadsOwnLot,
  copy_changed: texts.errors.copyChanged,
  sold_out: texts.items.tooFew,
  price_changed: texts.items.priceChanged,
  not_settled: texts.items.notSettled,
  cards_off: texts.paying.noCards,
  card_refused: texts.paying.noCards,
  too_many_checkouts: texts.paying.noCards,
  rehearsal: texts.paying.rehearsal,
  test_key: texts.paying.noTestCard,
  refund_undecided: texts.paying.refundChecked,
  nothing_to_pay: texts.paying.nothing,
  card_amount: texts.paying.cardAmount,
  charge_pending: texts.card.pending,
  desk_session: texts.card.otherSession,
  unconfirmed_email: texts.card.otherSession,
  no_delivery: texts.delivery.notOffered,
  address_needed: texts.delivery.addressWanted,
  postage_pending: texts.delivery.waits,
  order_held: texts.card.otherHeld,
  order_paid: texts.card.paidAlready,
  too_many_attempts: texts.card.tooOften,
  too_many_lapses: texts.card.tooManyLapses,
  has_address: texts.errors.hasAddress,
};

// The server's sentences for these have details, such as the amount that is left.
const WITHOUT_DETAILS = {
  not_open: texts.errors.notOpen,
  too_low: texts.errors.tooLow,
  over_limit: texts.errors.overLimit,
  lots_end_too_early: texts.errors.endsTooEarly,
};

const BY_STATUS = {
  403: texts.errors.forbidden,
  404: texts.errors.missing,
  409: texts.errors.conflict,
  410: texts.errors.missing,
  412: texts.errors.conflict,
  413: texts.errors.tooLarge,
  429: texts.errors.tooOften,
  502: texts.errors.unavailable,
  503: texts.errors.unavailable,
  504: texts.errors.unavailable,
};

// message: the server's sentence, or null.
export function refusalText({ code, status, message }) {
  if (Object.hasOwn(BY_CODE, code)) return BY_CODE[code];
  if (message === null) return texts.errors.unreadable({ status });
  if (language === 'en') return message;
  return WITHOUT_DETAILS[code] ?? BY_STATUS[status] ?? texts.errors.invalid;
}
