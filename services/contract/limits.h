#pragma once

// The limits of the services, in addition to common/limits.h. Each comment says what happens at the
// limit; a number is the status of the response. The last word of a name is the unit. The limits of
// single fields and query parameters are in the API's description (api/README.md).

#include <cstddef>
#include <cstdint>

#include "common/limits.h"
#include "services/contract/request_limits.h"

namespace gavel::limits {

// Tests fill the largest tables. With sanitizers this takes minutes, so their builds have a tenth.
#ifdef GAVEL_SMALL_TABLES
inline constexpr std::size_t table_divisor = 10;
#else
inline constexpr std::size_t table_divisor = 1;
#endif

// ---- The gateway's status page --------------------------------------------------------------
inline constexpr std::int64_t cluster_status_timeout_ms = 1'000;  // node is listed as unreachable
inline constexpr std::int64_t probe_timeout_ms = 1'000;           // service is listed as unhealthy
inline constexpr std::int64_t probe_keep_ms = 1'000;  // requests in this time get the same result
// The activity of the last fifteen minutes. The oldest sample is dropped.
inline constexpr std::int64_t activity_start_ms = 1'000;
inline constexpr std::int64_t activity_sample_ms = 10'000;
inline constexpr std::size_t activity_samples = 90;

// ---- Fields of requests ---------------------------------------------------------------------
static_assert(max_amount * 10'000 == max_money_units);
// The limit of a line, such as a name or a paddle, applies to its normalised form. A line that is
// longer than this before it is normalised: 400.
inline constexpr std::size_t max_raw_line_bytes = 4 * 1024;
inline constexpr std::size_t cached_spellings = 100'000;  // then spelling_hash() forgets them all
// The answer to a bulk request contains the auction after each bid, so its size grows with the
// square of the bids. Above the limit the answer leaves out the field `bids` of the auctions and
// has the header Gavel-Truncated.
inline constexpr std::size_t max_bulk_response_bytes = 64 * 1024 * 1024;

// ---- Edits of an auction --------------------------------------------------------------------
inline constexpr std::size_t max_edits = 100;  // of one auction; a further one: 409
// After an edit, bids are refused for this time with 409: they may have been sent before the bidder
// saw it.
inline constexpr std::int64_t bid_pause_after_edit_us = 5'000'000;

// ---- Sales and corrections ------------------------------------------------------------------
inline constexpr std::size_t max_defaults_bytes = 20'000;  // of a sale, as JSON; more: 400
inline constexpr std::size_t max_sales = 10'000;           // a further one: 409
inline constexpr std::size_t max_sale_lots = 20'000;       // of one sale; a further one: 409
// Changes of a preview's order that follow each other within this time are a burst. Once it has
// displaced so many lots, the others get their new ends after it. Both are part of the format.
inline constexpr std::int64_t burst_pause_us = 200'000;
inline constexpr std::uint64_t displaced_in_burst = 1'000;
inline constexpr std::size_t max_sale_bidders = 100'000;  // who accept its terms; then 409
inline constexpr std::size_t max_corrections = 200;       // of one lot; a further one: 409
// A sale's end, or a corrected one, that is further away: 400.
inline constexpr std::int64_t max_time_to_end_us = 3'653LL * 24 * 3'600 * 1'000'000;
inline constexpr std::int64_t clerk_undo_us = 60 * 1'000'000;  // a later undo by a clerk: 403
// Corrected lots whose bids a gateway sends past the bidding service. The oldest is dropped.
inline constexpr std::size_t max_unscreened_lots = 1'000;

// ---- Live sales -----------------------------------------------------------------------------
inline constexpr std::size_t max_passed_out = 200;  // copies of one lot; a further one: 409

// ---- Items ----------------------------------------------------------------------------------
inline constexpr std::size_t max_items = 200;       // of a sale; a further one: 409
inline constexpr std::size_t max_orders = 100'000;  // likewise, with the voided ones
inline constexpr std::size_t shown_givers = 20;     // of an item; the oldest is dropped

// Tickets and purchases.
inline constexpr std::int64_t max_seats_of_buyer = 1'000;  // in a sale; more: 409
// Free, held and unpaid seats of a guest who is not approved, unless they are one unit; more: 409.
inline constexpr std::int64_t max_unpaid_seats = 10;
inline constexpr std::size_t max_released_orders = 1'000;  // by one request; the others stay

// ---- The archive ----------------------------------------------------------------------------
// Auctions leave the book so long after their end, unless the house has another setting. It is at
// least a day, so repeated requests and the heads of the day still find them.
inline constexpr std::int64_t archive_after_days = 7;
inline constexpr std::int64_t max_archive_days = 36'500;  // a longer setting: 400
// While the ended auctions in the book have more bids, they leave after a day.
inline constexpr std::int64_t ended_bids_in_book = 1'000'000 / table_divisor;
// They leave in groups: all that are due, once the first of them has waited for this time.
inline constexpr std::int64_t archive_delay_us = 60 * 1'000'000;
// An auction with a longer state stays in the book, because it would not fit into a RecallAuction.
inline constexpr std::size_t max_archived_bytes = 500 * 1024;
// The ledger of a settled sale stays in the book if it is longer: 10,000 lots take about 3 MB.
inline constexpr std::size_t max_archived_ledger_bytes = 32 * 1024 * 1024;
// Ledgers read from the archive that stay in memory for further requests. The oldest is dropped.
inline constexpr std::size_t archived_ledgers_in_memory = 4;
inline constexpr std::size_t max_waiting_for_ledger = 1'000;  // commands during a recall; more: 503
// States of auctions in a page that nodes send to each other. It ends after the entry at which it
// reaches this size.
inline constexpr std::size_t archive_page_bytes = 4 * 1024 * 1024;
// Auctions read from the archive that stay in memory for further requests. The oldest is dropped.
inline constexpr std::size_t archived_in_memory = 100;
// Rendered auctions that are over, but in the book. The oldest is dropped, and rendered again when
// it is read.
inline constexpr std::size_t ended_in_memory = 100;
// When a large sale closes, each later log entry frees this many of its rendered lots.
inline constexpr std::size_t documents_freed_at_once = 256;
// An auction keeps the text of so many bids after a read in pieces, and renders later ones again.
inline constexpr std::size_t quickly_rendered_bids = 10'000;

// ---- Settlements ----------------------------------------------------------------------------
// The answer as CSV has the lots up to this number, and the header Gavel-Truncated.
inline constexpr std::size_t max_settlement_csv_lots = 100'000;

// ---- The file of settings ---------------------------------------------------------------------
inline constexpr std::size_t max_settings_file_bytes = 1024 * 1024;  // a longer one is refused

// ---- Invoices -------------------------------------------------------------------------------
inline constexpr std::size_t max_free_lines = 200;   // of a buyer in a sale; a further one: 409
inline constexpr std::size_t max_payments = 1'000;   // likewise
inline constexpr std::size_t max_documents = 1'000;  // likewise
inline constexpr std::size_t max_invoiced_title_bytes = 200;   // of a lot; a longer one is cut
inline constexpr std::size_t parties_published_at_once = 200;  // to PostgreSQL

// Payment providers.
inline constexpr std::int64_t max_payment_age_days = 360;  // an earlier received_on: 400
inline constexpr std::size_t max_provider_payments = 10 * max_payments;  // of a buyer; then 409
inline constexpr std::size_t max_checkouts = 5'000;          // that are open; a further one: 409
inline constexpr std::size_t max_checkouts_of_buyer = 10;    // likewise
inline constexpr std::int64_t checkout_seconds = 3'600;      // then a card page expires
inline constexpr std::int64_t unknown_refund_seconds = 600;  // after a 500; then it has failed
inline constexpr std::int64_t card_case_seconds = 30LL * 86'400;      // in the list of credits
inline constexpr std::int64_t listed_cases_seconds = 400LL * 86'400;  // older ones are not read
inline constexpr std::int64_t stripe_message_seconds = 300;  // an older webhook message: 400
// Stripe demands that a new page lasts 30 minutes, so an older intention gets none.
inline constexpr std::int64_t checkout_intention_seconds = checkout_seconds - 35LL * 60;
// A held order lapses after the first time. Stripe ends its page by itself after the second, which
// must be at least 30 minutes away when the call arrives: an older intention gets no page.
inline constexpr std::int64_t held_order_seconds = 30LL * 60;
inline constexpr std::int64_t order_page_seconds = 35LL * 60;
inline constexpr std::int64_t order_intention_seconds = 4LL * 60;
inline constexpr std::int64_t max_held_units = 10;  // of an order; more: 400
// Against the testing of stolen cards. A further card page gets 429.
inline constexpr std::size_t max_bill_pages_a_day = 30;        // that a buyer opens herself
inline constexpr std::size_t max_order_pages_a_day = 20;       // of an account
inline constexpr std::size_t max_saving_pages_a_day = 10;      // likewise
inline constexpr std::size_t max_lapsed_orders_a_day = 3;      // likewise
inline constexpr std::size_t max_house_pages_an_hour = 6'000;  // for orders and for saving cards
inline constexpr std::size_t max_pending_charges = 20'000;     // more: 409
inline constexpr std::size_t max_charges_of_guest = 20;  // in a sale; a further one is skipped
// A request waits so long for Stripe, and the work goes on. Each is below the gateway's timeout.
inline constexpr std::int64_t stripe_wait_ms = 4'500;
inline constexpr std::int64_t stripe_wait_in_cluster_ms = 3'000;
// Further calls wait. Stripe takes 25 a second for each endpoint, and in test mode for all.
inline constexpr std::int64_t stripe_calls_a_second = 23;
inline constexpr std::size_t stripe_calls_at_once = 24;
inline constexpr std::size_t max_stripe_message_bytes = 500;  // of an error; the rest is cut
// Beyond these a call has failed, and is repeated.
inline constexpr std::int64_t stripe_time_limit_ms = 10'000;
inline constexpr std::size_t max_stripe_response_bytes = 16'000'000;
inline constexpr std::size_t max_stripe_pages = 100;       // of a list
inline constexpr std::size_t max_stripe_text_bytes = 500;  // of metadata or a name; longer: ignored
inline constexpr std::size_t max_marked_lines =
    20;  // in Stripe's metadata; the oldest are left out
inline constexpr std::size_t max_listed_findings =
    200;  // after a restore; the rest is only counted
inline constexpr std::size_t max_checkout_url_bytes = 4'000;

// ---- Idempotency keys -----------------------------------------------------------------------
// Before format 19, which has batches of keys. A new key: 503.
inline constexpr std::size_t max_idempotency_keys = 1'000'000 / table_divisor;
// Keys leave the book for the disk when there are so many, or their outcomes are so long.
inline constexpr std::size_t key_batch_keys = 16'384;
inline constexpr std::size_t key_batch_bytes = 2 * 1024 * 1024;
// Within a day, which makes 134 million keys. A new key: 503.
inline constexpr std::size_t max_key_batches = 8'192;
inline constexpr std::int64_t idempotency_keep_us = 24LL * 3600 * 1'000'000;  // then forgotten
// New keys of one client: a token bucket of this size, refilled at this rate. Above it: 429.
inline constexpr std::uint64_t new_keys_at_once = 100'000;
inline constexpr std::uint64_t new_keys_per_second = 1;
inline constexpr std::size_t key_quota_buckets = 16'384;  // with more clients, some share a bucket

// ---- Write numbers, which a gateway adds to writes without an idempotency key ---------------
inline constexpr std::size_t max_sessions = 1'000;              // a new gateway: 503
inline constexpr std::int64_t session_keep_us = 3'600'000'000;  // then removed for a new gateway
inline constexpr std::size_t max_session_outcomes = 65'536;     // of one gateway; a new write: 503

// ---- Transactions of two-phase commit -------------------------------------------------------
inline constexpr std::size_t max_transaction_id_bytes = 128;                  // a longer id: 400
inline constexpr std::size_t max_participants = 16;                           // more: 400
inline constexpr std::int64_t transaction_keep_us = 24LL * 3600 * 1'000'000;  // then forgotten
// Committed ones, and as many aborted ones. Above the limit the oldest is forgotten.
inline constexpr std::size_t max_decided_transactions = 100'000 / table_divisor;
inline constexpr std::int64_t max_vote_time_ms = 60'000;            // a longer vote_time_ms: 400
inline constexpr std::size_t max_transaction_reason_bytes = 1'000;  // a longer reason is truncated

// ---- Settings in the log --------------------------------------------------------------------
inline constexpr std::size_t max_settings = 1'000;              // a new setting: 409
inline constexpr std::size_t max_setting_name_bytes = 64;       // a longer name: 400
inline constexpr std::size_t max_setting_value_bytes = 16'384;  // a longer value: 400
// Of the house's profile as JSON; more: 400. Before format 24 it had the limit of other settings.
inline constexpr std::size_t max_profile_bytes = 96 * 1'024;
inline constexpr std::size_t max_mailed_logo_bytes = 100'000;  // mails leave a larger one out

// ---- The log and its owner ------------------------------------------------------------------
inline constexpr std::size_t max_batch_commands = 1'024;     // the others go into the next batch
inline constexpr std::int64_t command_timeout_ms = 7'000;    // 504; it may still take effect
inline constexpr std::size_t max_record_bytes = 512 * 1024;  // every command is shorter
inline constexpr std::size_t max_ended_at_once = 1'024;      // further auctions end after these
// A shorter interruption is no outage. After one, bidders get at least the second time.
inline constexpr std::int64_t least_outage_us = 10'000'000;
inline constexpr std::int64_t least_given_back_us = 120'000'000;
// A clock that was set ahead must stay there for this time before it can end a lot or open a sale.
inline constexpr std::int64_t clock_probation_us = 15LL * 60 * 1'000'000;
inline constexpr std::size_t clock_changes_kept = 1'000;  // older times are not corrected

// Bids that wait for another bid on the same ask of a live lot, and how often each does so. Further
// ones go to the log, which refuses them.
inline constexpr std::size_t max_waiting_rivals = 20'000;
inline constexpr int max_waits_for_rivals = 3;

// ---- The feed -------------------------------------------------------------------------------
inline constexpr std::size_t feed_window_events = 65'536;  // in memory; older ones are on disk
inline constexpr std::size_t feed_window_bytes = 64 * 1024 * 1024;  // likewise
// Readers within the process get the newest bids as values. Both limits cover the longest pause of
// a stored view, also at full load. A reader that is further behind gets JSON.
inline constexpr std::size_t recent_bids = 32'768;
inline constexpr std::int64_t recent_bids_us = 2'000'000;
// Events are written to the disk when there are so many new entries, or after this time.
inline constexpr std::uint64_t feed_store_batch_entries = 2'000;
inline constexpr std::int64_t feed_store_delay_ms = 200;
// Events and archived auctions that are not on the disk yet. Then no entry is applied until some
// are, and new commands: 503.
inline constexpr std::size_t max_unstored_bytes = 64 * 1024 * 1024;
// A reader of the feed lets other work go first after so many events of one entry.
inline constexpr std::size_t parsed_events_at_once = 512;
// Readers get an entry with more events after a pause, so that the bids that it has held up go
// first.
inline constexpr std::size_t long_entry_events = 2'000;
inline constexpr std::int64_t long_entry_pause_us = 10'000;
// A page of the feed ends soon after this size, but never within an entry.
inline constexpr std::size_t feed_page_bytes = 4 * 1024 * 1024;
inline constexpr std::size_t max_feed_page_entries = 5'000;  // a higher ?limit=: 400
inline constexpr std::int64_t max_feed_wait_ms = 25'000;     // a higher ?wait_ms=: 400
// A view that needs no past reads a feed up to this entry from its beginning, and then has all
// events that browsers may have missed. If the feed is longer it begins with the auctions in the
// book, in pages of this size.
inline constexpr std::uint64_t short_feed_entries = 200'000;
inline constexpr std::size_t book_page_bytes = 2 * 1024 * 1024;
inline constexpr std::size_t max_feed_waiters = 1'000;  // further requests: 503
// An answer takes a quarter of this time. If more readers wait, they get the events together, and
// the next ones after this time for each reader.
inline constexpr std::int64_t feed_us_per_reader = 100;
inline constexpr std::size_t feed_readers_at_once = 8;

// ---- Views, history and notices -------------------------------------------------------------
// Between two writes of a view. Above 500 events a second the pause grows to the longest one.
inline constexpr std::int64_t stored_view_pause_ms = 100;
inline constexpr std::int64_t stored_view_pause_ms_per_event = 2;
inline constexpr std::int64_t longest_stored_view_pause_ms = 500;
// Pages in the write-ahead log of a view before it is merged. A merge syncs all of them, and delays
// the sync of bids on the same disk.
inline constexpr std::uint64_t view_merge_pages = 250;
// Of a page that the auction service makes; it ends after the auction that reaches one of these.
inline constexpr std::size_t auction_page_bytes = 8 * 1024 * 1024;
inline constexpr std::size_t auction_page_bids = 50'000;  // which may have to be rendered: 25 ms
// A list without ?limit= has the newest auctions up to this number, and Gavel-Truncated.
inline constexpr std::size_t indexed_at_once = 4'000;  // terms of lots, between bids
inline constexpr std::uint64_t max_listed_auctions = 10'000;
// Auctions that are over in a gateway. It forgets the oldest, and reads them from the auction
// service when it needs them.
inline constexpr std::size_t max_remembered_auctions = 10'000;
inline constexpr std::int64_t read_wait_ms = 1'000;       // view still behind: 503
inline constexpr std::size_t max_waiting_reads = 10'000;  // further reads: 503
// A history without ?limit= has the newest events up to one of these limits; a page ends at the
// second one.
inline constexpr std::size_t max_history_response_events = 100'000 / table_divisor;
inline constexpr std::size_t max_history_response_bytes = 64 * 1024 * 1024 / table_divisor;
// The Go dialect translates so many in one turn of the event loop; then bids get their turn.
inline constexpr std::size_t go_piece_events = 1'000;
inline constexpr std::size_t go_piece_auctions = 100;
inline constexpr std::size_t max_queued_history_reads = 256;  // further reads: 503
inline constexpr std::size_t max_waiting_posts = 10'000;      // further POST /events: 503
inline constexpr std::size_t notice_page = 1'000;             // the page size without ?limit=
inline constexpr std::size_t max_queued_notice_tasks = 256;   // further requests: 503
// The notices of winners are kept for ever. Of all others the oldest are deleted.
inline constexpr std::size_t max_other_notices = 100'000;
inline constexpr std::size_t max_notified_bidders = 10'000;  // of one auction; others get no notice
// Losers that the event stream names, and how many of the newest bids are searched for them.
inline constexpr std::size_t max_streamed_losers = 1'000;
inline constexpr std::uint32_t max_bids_searched_for_losers = 10'000;
inline constexpr std::size_t max_event_field_bytes = 1'000;  // a longer field of POST /events: 400
inline constexpr std::size_t max_payload_bytes = 10'000;     // a longer payload: 400
// Bids on older auctions go to the auction service without a check by the bidding service.
inline constexpr std::size_t max_screened_auctions = 100'000;

// ---- Accounts -------------------------------------------------------------------------------
inline constexpr std::size_t max_accounts = 1'000'000;     // a new account: 503
inline constexpr std::size_t max_credentials = 1'000'000;  // a new credential: 503
// Of an account. A further link or token: 409. A further session ends the one that expires first.
inline constexpr std::size_t max_account_credentials = 100;
inline constexpr std::size_t max_invitations = 10'000;  // links that create accounts; more: 409
inline constexpr std::size_t max_merged_accounts = 20;  // into one; more: 409
inline constexpr std::size_t max_guests = 50'000;       // entries of a sale's list; then 409
inline constexpr std::size_t open_work_examples = 20;   // of each kind; `count` has all
inline constexpr std::int64_t max_link_seconds = 30 * 24 * 3'600;    // a longer lifetime: 400
inline constexpr std::int64_t max_token_seconds = 366 * 24 * 3'600;  // likewise
inline constexpr std::int64_t cookie_seconds = 30 * 24 * 3'600;
inline constexpr std::int64_t privileged_cookie_seconds = 12 * 3'600;  // of the staff
// The highest sum of what an account without a limit has committed to pay. A further bid: 409.
inline constexpr std::int64_t max_committed_units = 1'000 * max_money_units;
inline constexpr std::uint32_t max_open_auctions = 1'000;  // of an account; a new one: 409
// The same if an operator creates the auction, or names the account as its seller.
inline constexpr std::uint32_t max_open_auctions_by_house = 100'000;
inline constexpr std::uint64_t max_desk_keys_a_day = 100'000;    // of an operator or clerk
inline constexpr std::uint64_t max_account_keys_a_day = 10'000;  // idempotency keys; a new one: 429
// Names of an auction in which another spelling of a bidder's name is searched.
inline constexpr std::size_t max_compared_names = 1'000;
// The check of a proof gives up its search for the order of secret maximums after so many acts.
inline constexpr std::size_t max_replayed_acts = 10'000'000;

// ---- Images of lots -------------------------------------------------------------------------
// A file has at most max_body_bytes.
inline constexpr std::uint32_t max_image_pixels = 4'096;    // on each side; more: 400
inline constexpr std::size_t max_removed_images = 100'000;  // by operators; a further removal: 409
// Of all images together; a new one: 409 (IMAGES_MAX_MB). With the log in memory, so are they.
inline constexpr std::uint64_t max_images_mb = 4'000;
inline constexpr std::uint64_t max_images_in_memory_bytes = 100'000'000;
// Uploads of an account, or of an address without one: a token bucket of this size, which is full
// again after a day. Each KiB is a token, and each image counts as at least 16. Above it: 429.
inline constexpr std::uint64_t image_tokens_a_day = 512 * 1'024;
inline constexpr std::uint64_t min_image_tokens = 16;
inline constexpr std::size_t max_image_uploads = 64;          // at a time; further ones: 503
inline constexpr std::size_t max_queued_image_tasks = 1'000;  // further requests: 503
inline constexpr std::size_t max_image_fetches = 100;         // from other nodes; further ones: 503
inline constexpr std::int64_t image_copy_timeout_ms = 3'000;  // then the node counts as down
// An image that no auction names expires after the first time, and is deleted after both.
inline constexpr std::int64_t unused_image_us = 86'400LL * 1'000'000;
inline constexpr std::int64_t unused_image_grace_us = 3'600LL * 1'000'000;
inline constexpr std::int64_t image_comparison_ms =
    10'000;  // between two comparisons with the book
inline constexpr std::size_t auctions_compared_at_once = 1'000;  // in a turn of the loop
// In a gateway. Of the images that it has, those are dropped that were not asked for longest.
inline constexpr std::size_t image_cache_bytes = 64 * 1024 * 1024;
inline constexpr std::int64_t image_cache_us = 10 * 1'000'000;  // then it asks for a removal
// The JPEG that a gateway makes of an image, for the preview of a link.
inline constexpr int preview_image_pixels = 1'200;        // on each side; a larger one is scaled
inline constexpr std::size_t max_image_conversions = 16;  // waiting in a gateway; more: 503

// ---- Seats ----------------------------------------------------------------------------------
// Of a buyer's record, so that it keeps room for her passkeys and cards; more: 409.
inline constexpr std::size_t max_seat_texts_bytes = 48 * 1024;

// ---- People's records -----------------------------------------------------------------------
inline constexpr std::size_t max_record_of_person_bytes = 64 * 1024;  // a longer one: 409
// In one entry of the log, and in one request between nodes. Others go into the next one.
inline constexpr std::size_t max_changed_people = 500;
inline constexpr std::size_t record_batch_bytes = 512 * 1024;
inline constexpr std::size_t max_waiting_people = 5'000;    // changes; further ones: 503
inline constexpr std::int64_t people_wait_ms = 3'000;       // for records of other nodes; then 503
inline constexpr std::size_t people_indexed_at_once = 500;  // in a turn of the loop

// ---- Accounts, at the gateway ---------------------------------------------------------------
inline constexpr std::int64_t device_link_seconds = 600;
inline constexpr std::int64_t link_seconds = 3'600;             // unless a request has expires_at
inline constexpr std::int64_t token_seconds = 90 * 24 * 3'600;  // likewise
inline constexpr std::int64_t names_timeout_ms = 1'000;         // then accounts have no names
inline constexpr std::int64_t guess_timeout_ms = 1'000;         // then the caller has no account
inline constexpr std::size_t max_queued_account_tasks = 5'000;  // further requests: 503

// ---- Public sign-in -------------------------------------------------------------------------
inline constexpr std::int64_t mailed_link_us = 15LL * 60 * 1'000'000;  // then the link is invalid
// Within an hour. Further requests for an address get no mail, those of a client: 429.
inline constexpr std::uint64_t max_mailed_links_to_address = 5;
inline constexpr std::uint64_t max_mailed_links_of_client = 2'000;  // a whole hall has one address
inline constexpr std::int64_t mailed_links_period_us = 3'600LL * 1'000'000;
inline constexpr std::uint64_t max_mailed_links = 100'000;  // within an hour; further requests: 503
// The codes in sign-in mails. Beyond each of their limits, only the link works.
inline constexpr std::size_t code_digits = 8;
inline constexpr std::int64_t code_us = 10LL * 60 * 1'000'000;
inline constexpr std::size_t max_open_codes = 20'000;
inline constexpr std::int64_t max_wrong_codes_of_challenge = 5;
inline constexpr std::int64_t max_wrong_codes_of_mailbox = 10;  // within the period
inline constexpr std::int64_t max_wrong_codes = 500;            // likewise
inline constexpr std::int64_t wrong_codes_period_us = 86'400LL * 1'000'000;
// Passkeys, and the links in other mails.
inline constexpr std::int64_t challenge_us = 5LL * 60 * 1'000'000;  // then a passkey's answer: 401
inline constexpr std::uint64_t max_passkeys = 20;                   // of an account; a new one: 409
inline constexpr std::size_t max_passkey_field_bytes = 4'096;       // a longer field: 400
inline constexpr std::int64_t message_link_us = 7LL * 86'400 * 1'000'000;  // then it is invalid
// The OpenID Connect provider.
inline constexpr std::int64_t provider_time_limit_ms = 3'000;  // of one call; then 502
inline constexpr std::int64_t provider_keep_us =
    3'600LL * 1'000'000;  // then its URLs are read again
inline constexpr std::size_t provider_threads = 32;
inline constexpr std::size_t max_provider_calls = 1'000;      // at a time; further: 503
inline constexpr std::size_t max_subject_bytes = 255;         // a longer one: 400
inline constexpr std::int64_t provider_cookie_seconds = 600;  // then 400
// The link that signs a person in after the proof of identity. Then it is invalid.
inline constexpr std::int64_t admission_seconds = 60;

// ---- Mails about lots -----------------------------------------------------------------------
// A notice waits so long for others to the same person, which then share its mail.
inline constexpr std::int64_t win_delay_us = 3'000'000;
inline constexpr std::int64_t message_delay_us = 500'000;
inline constexpr std::size_t max_notices_of_mail = 100;  // others go into the next mail
// Mails that are written and wait for the mail server; the others wait in the outbox. The upper
// limit applies while the server takes half as many within mail_record_delay_ms.
inline constexpr std::size_t usual_mail_calls = 4;
inline constexpr std::size_t max_mail_calls = 128;
// Results wait so long for those of further mails. A crash in that time repeats their mails.
inline constexpr std::int64_t mail_record_delay_ms = 20;
// When all due mails were taken, the next ones are taken no sooner.
inline constexpr std::int64_t mail_round_us = 100'000;
// Bidders are informed of an extension only if the last one was so long ago.
inline constexpr std::int64_t extension_pause_us = 10LL * 60 * 1'000'000;
inline constexpr std::int64_t message_keep_us = 5LL * 86'400 * 1'000'000;  // then it is given up
// At the first start with a mail server, lots may end this long before the accounts service runs.
inline constexpr std::int64_t start_spread_us = 10'000'000;
// Web Push. A further browser of an account replaces the oldest one.
inline constexpr std::size_t max_push_subscriptions = 5;
inline constexpr std::int64_t push_time_limit_ms = 5'000;  // of one browser; then it is tried again
inline constexpr std::size_t max_push_calls = 16;          // accounts at a time; the others wait
inline constexpr std::size_t max_pushed_title_bytes = 120;    // of a lot; a longer one is cut
inline constexpr std::size_t max_pushed_lots = 3;             // that a notification names
inline constexpr std::int64_t mail_call_timeout_ms = 28'000;  // then the attempt has failed
inline constexpr std::size_t max_queued_recipients = 1'000;   // in one entry of the log
inline constexpr std::size_t max_message_entries = 1'000;     // within message_keep_us; more: 409
inline constexpr std::size_t max_ticket_entries = 10'000;     // likewise, for tickets by mail
inline constexpr std::size_t max_announcements = 20;          // likewise
// Facts in the warning about a deleted account. Further ones become "and more".
inline constexpr std::size_t max_deletion_warnings = 10;

// ---- The audit log --------------------------------------------------------------------------
// Then the account that has the most rows loses its oldest ones, so that nobody can push out the
// rows of others. Callers without an account count as one.
inline constexpr std::size_t max_audit_rows = 1'000'000;
inline constexpr std::int64_t audit_keep_us = 90LL * 86'400 * 1'000'000;  // then deleted
inline constexpr std::int64_t audit_cleaning_ms = 600'000;
inline constexpr std::size_t max_expired_rows_at_once = 10'000;  // the next write deletes others
inline constexpr std::size_t audit_page = 100;                   // the page size without ?limit=
// A gateway sends its rows together. Rows beyond the limit are counted, but not stored. Bids for
// others and callers without an account get fewer places, so that they cannot hide other acts.
inline constexpr std::int64_t audit_delay_ms = 1'000;
inline constexpr std::size_t max_waiting_audit_rows = 12'000;
inline constexpr std::size_t max_waiting_audit_bids = 2'000;
inline constexpr std::size_t max_waiting_audit_strangers = 500;
inline constexpr std::size_t audit_request_bytes = 512 * 1'024;  // further rows go into the next
inline constexpr std::size_t copied_audit_rows = 1'000;      // in one response to another machine
inline constexpr std::size_t max_audit_value_bytes = 1'000;  // a longer value is only "set"
inline constexpr std::size_t max_audit_table_bytes = 8'000;  // the same for steps, levels and fees
// The same for a list, such as that of a change of max_changed_guests. A longer list first loses
// its texts above max_audit_entry_text_bytes.
inline constexpr std::size_t max_audit_list_bytes = 200 * 1'024;
inline constexpr std::size_t max_audit_entry_text_bytes = 32;
// Of the values that wait in a gateway. Further rows with long lists are stored without values.
inline constexpr std::size_t max_waiting_audit_bytes = 32 * 1'024 * 1'024;
inline constexpr std::size_t audit_page_bytes = 4 * 1'024 * 1'024;  // then the next page begins
// Members of a body beyond these limits are left out, unless their route shows their values.
inline constexpr std::size_t max_audit_members = 40;
inline constexpr std::size_t max_audit_name_bytes = 32;
inline constexpr std::size_t max_audit_target_bytes = 200;   // a longer path is truncated
inline constexpr std::size_t max_known_addresses = 100'000;  // of accounts; others replace them

// ---- Backups --------------------------------------------------------------------------------
inline constexpr std::size_t backup_page_bytes = 4 * 1024 * 1024;  // then another request follows
inline constexpr std::size_t generation_digits = 12;  // 48 random bits tell restores apart
// Of compressed log entries; further ones go into a new file.
inline constexpr std::size_t backup_file_bytes = 16 * 1024 * 1024;

// ---- Webhooks -------------------------------------------------------------------------------
inline constexpr std::size_t max_webhooks = 100;  // a new webhook: 409
// Of one webhook, pending or not. Above the limit the oldest are forgotten.
inline constexpr std::size_t max_deliveries = 100'000;
// Threads that call webhooks, and calls of one webhook at a time. Further calls wait.
inline constexpr std::size_t max_webhook_calls = 32;
inline constexpr std::size_t max_calls_of_webhook = 4;
inline constexpr std::int64_t webhook_time_limit_ms = 10'000;      // then the attempt has failed
inline constexpr std::int64_t webhook_test_time_limit_ms = 4'000;  // of a test message
// After so many failures in a row a webhook is paused, and one call at a time tests its server.
inline constexpr int webhook_failures_before_pause = 5;
// After failures only for so long a webhook is turned off.
inline constexpr std::int64_t webhook_failing_us = 5LL * 86'400 * 1'000'000;
// Replaced secrets of a webhook that still sign. Above the limit the oldest ends at once.
inline constexpr std::size_t max_old_secrets = 4;
inline constexpr std::size_t delivery_page = 100;  // the page size without ?limit=
// Entries of the log with pending notices that another node learns. After a change of the leader,
// notices of later entries are sent again.
inline constexpr std::size_t max_open_entries = 200;

// ---- The event stream -----------------------------------------------------------------------
inline constexpr std::size_t max_subscribers = 15'000;  // further ones: 503 (SSE_MAX_SUBSCRIBERS)
// Where bidders need accounts. A further stream ends at once, and its browser tries again later.
inline constexpr std::size_t max_streams_of_account = 6;
inline constexpr std::size_t max_streams_of_address = 1'000;
inline constexpr std::int64_t stream_ping_ms = 5'000;        // an idle stream gets a ping
inline constexpr std::size_t stream_window_events = 65'536;  // older Last-Event-ID: a new snapshot
// A viewer with more lots and unsent notices is disconnected.
inline constexpr std::size_t max_viewer_backlog = 2'000;
// A returning viewer gets its missed notices if they are among so many newest ones.
inline constexpr std::size_t notices_kept_for_viewers = 10'000;
// With more viewed sales, they take turns.
inline constexpr std::size_t max_totals_read_each_second = 100;
// A snapshot has the newest auctions and events. When auctions are missing it has
// "truncated": true.
inline constexpr std::size_t snapshot_auctions = 1'000;
inline constexpr std::size_t snapshot_lots_of_sale = 60;
inline constexpr std::size_t snapshot_events = 1'000;
inline constexpr std::size_t snapshot_bytes = 8 * 1024 * 1024;

// ---- The rules of an auction ----------------------------------------------------------------
// The year 2242; later: 400. Up to here a double distinguishes microseconds.
inline constexpr std::int64_t max_opens_at_us = max_time_seconds * 1'000'000;

// ---- Receipts and proofs --------------------------------------------------------------------
inline constexpr std::size_t seed_bytes = 32;
inline constexpr std::size_t salt_bytes = 16;          // of a commitment: 128 bits resist a search
inline constexpr std::size_t max_long_responses = 64;  // proofs and heads at a time; further: 503
inline constexpr std::uint64_t heads_page = 31;        // the page size without ?limit=
inline constexpr std::size_t receipts_kept = 100'000;  // repeats of older writes get no receipt
// A longer list of bids gets no salts, because proxies limit a response's headers to about 4 KB.
inline constexpr std::size_t max_salted_bids = 50;
inline constexpr std::size_t max_receipt_keys = 1'000;  // a further key: 409
// A signed receipt has the bidder's newest lines up to these limits, and always the last one.
inline constexpr std::size_t max_receipt_lines = 1'000;
inline constexpr std::size_t max_receipt_line_bytes = 256 * 1024;
// `gavel verify` refuses a receipt with more bytes or more openings.
inline constexpr std::size_t max_receipt_file_bytes = 4 * 1024 * 1024;
inline constexpr std::size_t max_receipt_openings = 10'000;

// ---- The notifier ---------------------------------------------------------------------------
// Bidders in memory that are also in the file. Above the limit the memory is cleared, and the file
// is searched again.
inline constexpr std::size_t max_known_bidders = 100'000;

// Keys that sign webhooks (Standard Webhooks). A shorter or longer one: 400.
inline constexpr std::size_t min_webhook_key_bytes = 24;
inline constexpr std::size_t max_webhook_key_bytes = 64;

}  // namespace gavel::limits
