// The server's refusals in the user's language. RequestErrors have the result as their message.
//
// The server's own sentences are English, and written for programmers. The guests' pages never show
// them. The English pages of the staff do, where they say more than a text of the page.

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
  off_step: texts.errors.offStep,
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
  wrong_code: texts.tickets.wrongCode,
  link_only: texts.tickets.linkOnly,
  code_session: texts.account.codeSession,
  provider_refused: texts.account.providerExpired,
  too_many_passkeys: texts.errors.tooManyPasskeys,
  checkout_ended: texts.card.notOpened,
};

// The server's sentences for these have details, such as the amount that is left.
const WITHOUT_DETAILS = {
  not_open: texts.errors.notOpen,
  too_low: texts.errors.tooLow,
  over_limit: texts.errors.overLimit,
  lots_end_too_early: texts.errors.endsTooEarly,
  no_maximums: texts.errors.edited,
  too_high: texts.errors.tooHigh,
  no_lot_offer: texts.errors.noOffer,
  identity_taken: texts.errors.identityTaken,
  account_unsettled: texts.deletion.changed,
  sale_full: texts.errors.saleFull,
  items_full: texts.errors.saleFull,
  guests_full: texts.errors.saleFull,
  offer_over: texts.items.offerOver,
  over_capacity: texts.items.tooFew,
  too_many_seats: texts.tickets.tooMany,
  no_such_seat: texts.errors.seatGone,
  seat_returned: texts.errors.seatGone,
  too_many_names: texts.errors.tooManyNames,
  card_mismatch: texts.errors.cardChecked,
};

const BY_STATUS = {
  401: texts.errors.signedOut,
  403: texts.errors.forbidden,
  404: texts.errors.missing,
  408: texts.errors.unavailable,
  409: texts.errors.conflict,
  410: texts.errors.missing,
  412: texts.errors.conflict,
  413: texts.errors.tooLarge,
  422: texts.errors.conflict,
  429: texts.errors.tooOften,
};

const MINUTE_SECONDS = 60;

let isForStaff = () => false;

// isStaffPage() says whether the open page is for the staff or for sellers.
export function showDetailsIf(isStaffPage) {
  isForStaff = isStaffPage;
}

// message: the server's sentence, or null. waitSeconds: from Retry-After.
export function refusalText({ code, status, message, waitSeconds = 0 }) {
  if (Object.hasOwn(BY_CODE, code)) return BY_CODE[code];
  if (message === null && isForStaff()) return texts.errors.unreadable({ status });
  if (language === 'en' && isForStaff()) return message;
  if (Object.hasOwn(WITHOUT_DETAILS, code)) return WITHOUT_DETAILS[code];
  if (status === 429 && waitSeconds > MINUTE_SECONDS) {
    return texts.errors.tooOftenFor({ minutes: Math.ceil(waitSeconds / MINUTE_SECONDS) });
  }
  // A proxy has answered, or the server has failed.
  if (message === null || status >= 500) return texts.errors.unavailable;
  return BY_STATUS[status] ?? texts.errors.invalid;
}
