// All limits and times of the dashboard. Those of a lot's texts are in state/lot_fields.js.

import { EXTENSION_MAX_SECONDS, SOFT_CLOSE_MAX_SECONDS } from './request_limits.js';

export * from './request_limits.js';

// ---- Requests --------------------------------------------------------------------
export const REQUEST_TIMEOUT_MS = 10_000;
// How often a request is sent at most: after lost connections, and while the server is unavailable.
export const LOST_ATTEMPTS = 2;
export const UNAVAILABLE_ATTEMPTS = 4;
export const REQUEST_RETRY_FIRST_MS = 300;
export const REQUEST_RETRY_MAX_MS = 5_000;
// A write is not repeated so long after its last attempt, for example after a phone has slept.
export const REQUEST_STALE_MS = 20_000;
export const WITHDRAW_RETRY_MS = 1_000; // doubles up to REQUEST_RETRY_MAX_MS
export const UNANSWERED_KEPT = 100;
export const REFRESH_RETRY_MS = 3_000;
// The page says that it is loading only after this time, so that the message does not flash.
export const SLOW_LOAD_MS = 700;
// The lots of a sale change together, and one request for the sales follows all of them.
export const SALES_DELAY_MS = 250;
export const SEARCH_DELAY_MS = 200;
export const SEARCH_RESULTS = 200;

// ---- Accounts --------------------------------------------------------------------
export const ACCOUNT_DELAY_MS = 250;
export const ROLE_CHECK_MS = 5000;
export const NAMES_A_REQUEST = 100;
export const NAMES_DELAY_MS = 50;
export const NAMES_RETRY_MS = 5_000;
export const ROOM_NAMES_KEPT_MS = 5_000; // then a name on the projector is read again
export const APPROVAL_POLL_MS = 5_000;
export const WAITING_POLL_MS = 15_000;
export const WAITING_SHOWN = 10;
export const WANTED_LOT_MS = 1_800_000;
export const PEOPLE_SHOWN = 500;
export const PEOPLE_UPDATE_MS = 5_000;
export const PADDLES_KEPT_MS = 60_000; // then a shown paddle is read again
// The form proposes this length for an event. Without an end, tickets are offered for a day.
export const USUAL_EVENT_SECONDS = 5 * 3_600;
export const LONGEST_EVENT_SECONDS = 24 * 3_600;
export const GUESTS_SEARCHED = 200; // a name that fits more people is never taken for one of them
export const GUESTS_SHOWN = 200;
export const GUEST_HINT_DELAY_MS = 120; // a fast typist's paddle takes one request
export const DOOR_MATCHES_SHOWN = 10;
export const DOOR_ARRIVALS_SHOWN = 8;
export const DOOR_POLL_MS = 2_000;
export const DOOR_KEPT_MS = 12 * 3_600_000; // a browser stays at the door where it last worked
export const GUEST_KEPT_MS = 3_000;
export const COPY_BIDDERS_SHOWN = 50;
export const LEAST_PROPOSED_LIMIT = 100;
export const POSTER_SECONDS = [12 * 3_600, 24 * 3_600, 7 * 24 * 3_600];
export const AUDIT_ROWS = 50;
export const AUDIT_ROWS_SEARCHED = 5_000;
export const CREATED_KEPT = 500;
export const DRAFTS_KEPT = 100; // forms with unsaved changes

// ---- The stream ------------------------------------------------------------------
// A connection that has been silent for this long is replaced.
export const STREAM_SILENCE_MS = 40_000;
// After this silence the page tries to poll instead: while it waits for a snapshot, while the
// server pings every 5 s, and while it pings every second.
export const STREAM_HELD_FIRST_MS = 3_000;
export const STREAM_HELD_MS = 7_000;
export const STREAM_HELD_QUICK_MS = 2_000;
export const UPDATES_POLL_MS = 2_000;
export const UPDATES_QUICK_POLL_MS = 1_000;
// A page that polls opens a stream for PROBE_MS in each PROBE_EVERY_MS. It returns to streams if
// that delivers so many pings, each at least PROBE_SPACING_MS after the one before.
export const PROBE_EVERY_MS = 15_000;
export const PROBE_MS = 5_000;
export const PROBE_PINGS = 3;
export const PROBE_SPACING_MS = 250;
export const STREAM_CHECK_MS = 1_000;
// If neither data nor a check came for this long, the computer has slept.
export const STREAM_SLEPT_MS = 20_000;
export const STREAM_RETRY_FIRST_MS = 500;
export const STREAM_RETRY_MAX_MS = 10_000;
// After so many invalid messages in a row the page requests a new snapshot.
export const STREAM_INVALID_MAX = 2;
// A server that cannot serve a stream now ends it within this time.
export const STREAM_REFUSED_MS = 300;

// A guest's page names its lots (connection/screen_focus.js) if the sale has this many. A smaller
// sale fits into one snapshot.
export const FOCUS_FROM_LOTS = 61;
export const FOCUS_EVERY_MS = 250;
// With more lots that the page no longer needs, it opens another stream.
export const FOCUS_SPARE_LOTS = 20;
// After a longer time, the whole stream begins with a snapshot instead of the missed events.
export const FOCUS_RESUMED_MS = 10_000;
// Guests read a changed catalogue at a random moment within this time.
export const CATALOGUE_SPREAD_MS = 2_000;

// With other tabs (connection/shared_stream.js): how many events each tab keeps for them, and how
// many checks may pass without an answer of the tab that has the stream.
export const SHARED_EVENTS_KEPT = 1_000;
export const SHARED_UNANSWERED_MAX = 1;

// ---- The server's clock ----------------------------------------------------------
// The assumed maximum drift between two clocks, as a fraction. RFC 5905 assumes 15 ppm.
export const CLOCK_DRIFT = 100e-6;
export const CLOCK_FIRST_MS = 1_000;
export const CLOCK_MEASURED_MS = 60_000;
// A jump of more than this means that the computer slept or that its clock was set.
export const CLOCK_JUMP_MS = 500;

// ---- Stored data -----------------------------------------------------------------
export const AUCTIONS_KEPT = 20_000;
// In addition, for the sales that the user opens.
export const SALE_LOTS_KEPT = 20_000;
export const AUCTIONS_PER_PAGE = 1_000;
export const LIST_PAGE = 1_000;
export const SHORT_ENTRIES_PAGE = 10_000; // for short entries, whose pages each cost a whole sale
export const EVENTS_KEPT = 200;
export const MINE_KEPT = 2_000;
export const OWN_BIDS_KEPT = 1_000;
export const RECEIPTS_KEPT = 500;
export const SIGNED_RECEIPT_CHARACTERS = 1_000_000; // of all stored ones together
// A public bid's receipt is fetched this long after the last bid, and a failed request is repeated.
export const RECEIPT_IDLE_MS = 5_000;
export const RECEIPT_ATTEMPTS = 4;
export const RECEIPT_FETCH_SECONDS = 7 * 24 * 3_600; // older bids get a receipt only on request
// The server allows 1,500, but a longer link makes a finer QR code on a phone's screen.
export const DEVICE_STATE_BYTES = 1_000;
export const LATENCIES_KEPT = 500;
export const RATE_SECONDS = 10;

// ---- Display ---------------------------------------------------------------------
export const REORDER_MS = 1_000;
// A new lot appears at once in a list that is shorter, and otherwise with the next reordering.
export const CALM_FROM_LOTS = 12;
export const RECENT_EVENTS_SHOWN = 7;
export const OVERSCAN_ROWS = 2;
// More of them would delay the frame.
export const NEW_CARDS_A_FRAME = 8;
// A focused card stays on the page up to this distance from the visible cards.
export const FOCUS_REACH_CARDS = 120;
export const TICK_MS = 100;
// The last minutes of a lot.
export const SOON_SECONDS = 300;
export const CATEGORIES_SHOWN = 12;
// Entries of the browser's history whose place on the page is remembered, and the time that a page
// has to become as long as it was.
export const PLACES_KEPT = 100;
export const RETURN_MS = 5_000;
export const TEXT_SHOWN = 300;
export const NOTICES_SHOWN = 3;
export const NOTICES_REMEMBERED = 200;
// Of all users, while the code that shows notices is still loading.
export const EARLY_NOTICES_KEPT = 1_000;
export const EXTENDED_SHOWN_SECONDS = 30;
export const NOTICE_MS = 12_000;
export const NOTIFICATION_MS = 5_000;
export const ANNOUNCE_MS = 3_000;
export const PICKER_CHOICES = 50;
export const OWN_BIDS_SHOWN = 50;

// ---- A lot's page ----------------------------------------------------------------
// A second press within this time is part of a double click.
export const DOUBLE_PRESS_MS = 500;
// A control that shifts by no more than this has not moved under the finger.
export const MOVED_PX = 8;
// An amount this many times the next bid needs a confirmation. It may have a digit too many, or
// lack its decimal sign.
export const FAR_ABOVE = 10;
export const BIDS_RELOAD_MS = 500;

// ---- Selling: the server's limits ------------------------------------------------
export const AMOUNT_DECIMALS = 4;
export const SOFT_CLOSE_MAX_MINUTES = SOFT_CLOSE_MAX_SECONDS / 60;
export const IMAGE_BYTES = 1024 * 1024;
export const BULK_LINES = 10_000;
export const BULK_FILE_BYTES = 2 * 1024 * 1024;

// A photograph before the browser shrinks it.
export const IMAGE_FILE_BYTES = 50 * 1024 * 1024;
export const UPLOAD_TIMEOUT_MS = 60_000;

// ---- Importing a spreadsheet -----------------------------------------------------
export const IMPORT_LINES = 20_000;
export const IMPORT_COLUMNS = 300;
export const IMPORT_IMAGES = 50_000;
export const IMPORT_FILE_BYTES = 32 * 1024 * 1024;
// Without its pictures; and rows times columns of one sheet.
export const WORKBOOK_UNPACKED_BYTES = 48 * 1024 * 1024;
export const WORKBOOK_CELLS = 5_000_000;
// The choices that one question of the preview lists, and the answers that the browser keeps.
export const IMPORT_TICKS = 300;
export const IMPORT_ROWS_SHOWN = 200;
export const LOTS_REQUEST_BYTES = 512 * 1024;
// The server limits the lots of a sale, and the open lots of a seller without the operator role.
export const SALE_LOTS = 20_000;
export const OPEN_LOTS_OF_SELLER = 1_000;
// After the server has asked for fewer requests.
export const SLOW_DOWN_MS = 1_000;
export const SLOW_DOWN_TIMES = 5;

// ---- Invoices --------------------------------------------------------------------
export const INVOICES_POLL_MS = 5_000;
export const OPEN_WORK_POLL_MS = 5_000;
export const GUEST_COUNTS_POLL_MS = 10_000;
export const OVERVIEW_BIDS_SHOWN = 4;
export const PAYMENTS_SHOWN = 100; // at first, and with each press on "Show more payments"
export const BUYERS_SHOWN = 50;

export const PROOF_FILE_BYTES = 64 * 1024 * 1024;
export const RECEIPT_FILE_BYTES = 4 * 1024 * 1024;

// ---- History ---------------------------------------------------------------------
export const HISTORY_ROWS = 50;
export const HISTORY_WINDOW = 500;
export const HISTORY_WINDOWS_A_SEARCH = 20;
export const HISTORY_EXPORT_MAX = 1_000_000;

// ---- The screen in the room ------------------------------------------------------
export const SCREEN_LOTS = 8; // also in screen.css
export const SCREEN_PAGES = 12;
export const SCREEN_PAGE_SECONDS = 10;
// A lot is alone on the screen before its end, and its result after it.
export const SCREEN_LAST_SECONDS = 60;
export const SCREEN_RESULT_SECONDS = 8;
export const SCREEN_CONTROLS_MS = 3_000;

// A live sale. Its stream pings each second.
export const LIVE_SILENCE_MS = 1_800;
export const LIVE_RECONNECT_MS = 4_000;
export const LIVE_SEEN_MS = 400; // the clerk's time to notice a change
export const LIVE_WORD_MS = 500; // letters closer than this may be a name instead of keys
export const LIVE_TAP_MS = 600; // a guest's
export const LIVE_KEYS_AHEAD = 50;
export const LIVE_JUMP_STEPS = 5;
export const LIVE_NEW_BID_MS = 4_000;
export const LIVE_WAITING_MS = 20_000;
export const LIVE_NOTICE_LOTS = 3;
export const LIVE_COMING_SHOWN = 5;
export const LIVE_ACTS_SHOWN = 6;

// ---- Appeals and fixed prices ----------------------------------------------------
export const ITEMS_POLL_MS = 3_000;
export const ORDERS_AHEAD = 500;
// The server remembers an idempotency key for a day, so an older entry might count twice.
export const ORDER_REPEAT_MS = 23 * 3_600_000;
export const ORDER_RETRY_MS = 2_000;
export const ORDERS_SHOWN = 100;
export const SCREEN_APPEAL_MS = 120_000;

// ---- Operators -------------------------------------------------------------------
export const POLL_MS = 1_000;
export const ACTIVITY_POLL_MS = 10_000;
export const MAILS_POLL_MS = 3_000;
export const SETUP_POLL_MS = 2_000;
export const SETUP_NOTICES_POLL_MS = 15_000;
// A test of settings, and one attempt at a download, take less than this time.
export const SETUP_TIMEOUT_MS = 40_000;
// After a change of the settings, the page asks this often and this long if the server is back.
export const RESTART_POLL_MS = 250;
export const RESTART_WAIT_MS = 120_000;
export const DOWNLOAD_ATTEMPTS = 60;
export const OFF_SITE_PASSWORD_LEAST = 16;
// No event announces the confirmation of a restore, so pages ask this often while it is missing.
export const RESTORE_POLL_MS = 3_000;
export const LISTING_POLL_MS = 500; // while an operator waits for a listing of the repository
export const PROBLEM_POLL_MS = 15_000; // for the line that shows a problem to the staff
export const RESTORE_MAX_MINUTES = EXTENSION_MAX_SECONDS / 60;
// For paths and lists that the server does not have.
export const ABSENT_POLL_MS = 30_000;
// Longer than the gateway waits for each node (1 s).
export const POLL_TIMEOUT_MS = 4_000;
export const CLUSTER_NODES_SHOWN = 50;
export const TRANSACTIONS_SHOWN = 50;
export const STATUS_ROWS_SHOWN = 5;
export const NOTICES_LISTED = 50;
export const LABELS_AT_ONCE = 1_000;
export const BID_SHEET_LINES = 20;

// ---- Sales, for the staff --------------------------------------------------------
export const SALE_NAME_SHOWN = 80;
// How long the server knows an idempotency key.
export const KEYS_VALID_SECONDS = 86_400;
// How long a sign-in slip works after its sale, and the most that it can work in all.
export const CARD_DAYS = 30;
export const CARD_MAX_DAYS = 366;
// Of an operator's links, only a recovery code works for longer.
export const LINK_MAX_SECONDS = 31 * 86_400;
// The sign-in form waits this long to learn whether its link still works.
export const LINK_CHECK_MS = 3_000;
export const TABLE_LOTS = 200;
export const REFUSALS_SHOWN = 5;
export const LOTS_IN_QUESTION = 5;
export const LOTS_WITH_BIDS_A_REQUEST = 200;
export const GUESTS_SUGGESTED = 4;
export const DESK_ENTRIES_SHOWN = 20;
export const DESK_KEYS_AHEAD = 2_000;
export const UNDO_SECONDS = 60;
// For lots that end together; also in screen.css.
export const SCREEN_COLUMNS = 3;

// A sale's public page.
export const EVENT_LOTS_SHOWN = 8;
export const EVENT_POLL_MS = 60_000;
// "My lots" shows so many of each kind, and as many more after each press.
export const OWN_LOTS_SHOWN = 30;
// The projector shows so many sponsors at once. While lots run, they get one page in so many.
export const SCREEN_SPONSORS = 6;
export const SCREEN_SPONSORS_EVERY = 6;
export const PADDLES_AT_ONCE = 1_000;

// Saved cards.
export const HELD_UNITS = 10; // of an order that is paid at once
export const UNAPPROVED_SEATS = 10; // free, held or unpaid, unless they are one unit
export const CHARGES_SHOWN = 300;
export const CARD_CHECKS = 20; // after a return from the provider, while the result is unknown
export const CARD_CHECK_PAUSE_MS = 2_000;
export const CHARGE_POLL_MS = 1_000;
export const CHARGE_WAIT_MS = 20_000; // at the checkout; then the bill shows the charge as pending
