// The server's error codes that have no text of their own in texts/refusals.js, by the reason.

// A guest can get these, and the text for their status tells her what to do.
export const GENERAL = [
  'invalid', 'not_found', 'timeout', 'conflict', 'gone', 'changed', 'key_reused', 'too_large',
  'too_many', 'in_transaction', 'aborted', 'internal', 'bad_gateway', 'unavailable', 'no_answer',
  'data_replaced', 'sale_state', 'vetoed', 'participant_silent',
];

// Only requests of the staff or of sellers are refused with these.
export const OF_STAFF = [
  'setup_link_needed', 'plain_http', 'setting_locked', 'setup_read_only', 'not_saved', 'no_room',
  'backup_failed', 'hard_end_before_end', 'not_sold', 'settled', 'offered', 'not_next_bidder',
  'not_an_image', 'image_removed', 'unknown_image', 'not_live', 'stale', 'wrong_stage',
  'block_taken', 'below_ask', 'ask_too_low', 'no_bid', 'no_online_bid', 'nothing_to_undo',
  'consignor_deleted', 'too_many_copies', 'has_no_end', 'sale_has_bids', 'sale_has_lots',
  'lot_number_taken', 'breaks_sale', 'ends_too_late', 'no_journal', 'too_many_corrections',
  'sealed', 'nothing_to_void', 'below_price', 'reserve_not_met', 'sold_twice', 'not_over',
  'reserve_rises', 'not_own_entry', 'fees_rise', 'above_balance', 'payment_day', 'same_invoice',
  'above_paid', 'has_orders', 'needs_guest_limit', 'duplicate', 'provider_id_taken',
  'other_currency', 'above_refundable', 'no_pending_charge', 'charge_may_arrive', 'needs_operator',
  'restore_unconfirmed', 'seat_taken', 'no_ticket', 'already_arrived', 'unfit_seats', 'no_parcel',
  'too_many_announcements', 'needs_reduce_price', 'no_undecided_refund', 'payment_disputed',
  'needs_advance', 'refund_may_arrive', 'above_total', 'above_line', 'above_quantity',
  'own_invoice', 'no_such_guest', 'merge_too_large', 'no_payment_to_undo', 'money_moved',
  'refunded_since', 'nothing_to_replace', 'other_winner', 'local_address',
];

// The page sends no request that is refused with these.
export const OF_PROGRAMS = [
  'method', 'needs_if_match', 'unknown_host', 'not_prepared', 'contradicts', 'tls_required',
  'buyer_without_account', 'needs_transaction',
];
