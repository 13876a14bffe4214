#pragma once

// The limits of the HTTP server and client, of JSON, and of the storage. Those of the services are
// in services/contract/limits.h. Each comment says what happens at the limit; a number is the
// status of the response. The last word of a name is the unit. Operators can change some limits
// with settings (docs/operators/configuration.md); the defaults stand here.

#include <cstddef>
#include <cstdint>

namespace gavel::limits {

// ---- HTTP server: one request ---------------------------------------------------------------
inline constexpr std::size_t max_body_bytes = 1024 * 1024;  // a larger request body: 413
inline constexpr std::size_t max_method_bytes = 16;         // a longer method: 400
inline constexpr std::size_t max_target_bytes = 8 * 1024;   // a longer path with query: 414
inline constexpr std::size_t max_head_bytes = 16 * 1024;    // larger headers: 431
inline constexpr std::size_t max_header_count = 100;        // more headers: 431
inline constexpr std::size_t max_empty_line_bytes = 16;     // longer empty lines before it: 400
inline constexpr std::int64_t request_read_timeout_ms = 10'000;  // request still incomplete: 408
inline constexpr std::int64_t response_timeout_ms = 30'000;      // no response by the service: 504

// ---- HTTP server: one connection ------------------------------------------------------------
// The server reads no further requests from the connection until it has responded to some.
inline constexpr std::size_t max_pipelined_bytes = 64 * 1024;
inline constexpr std::int64_t keep_alive_idle_ms = 75'000;       // an idle connection is closed
inline constexpr std::int64_t write_stall_timeout_ms = 30'000;   // client reads nothing: closed
inline constexpr std::size_t response_piece_bytes = 256 * 1024;  // a larger response is streamed
inline constexpr std::size_t min_gzip_bytes = 4 * 1024;          // a shorter one: not compressed
inline constexpr int max_unsent_bytes = 128 * 1024;  // in the kernel; others wait in the server
// After an error the server reads and drops the rest of the request, then closes the connection.
inline constexpr std::int64_t linger_timeout_ms = 2'000;
inline constexpr std::size_t max_lingering_bytes = 8 * 1024 * 1024;

// ---- HTTP server: all connections -----------------------------------------------------------
inline constexpr std::size_t max_connections = 20'000;  // further ones: one request, gets 503
// Above max_connections plus this number: 503 without reading the request.
inline constexpr std::size_t refused_connections = 1'000;
// With a high SSE_MAX_SUBSCRIBERS, max_connections is that setting plus this number.
inline constexpr std::size_t connections_beside_subscribers = 5'000;
// At the start the process raises its limit of open files to SSE_MAX_SUBSCRIBERS plus this number.
inline constexpr std::size_t descriptors_beside_subscribers = 1'000;
// Without a free file descriptor the server accepts no connection for this time.
inline constexpr std::int64_t accept_pause_ms = 100;
// Browsers whose event streams end because the server stops return after this time, and one
// millisecond later for each other connection: a thousand in a second.
inline constexpr std::int64_t stream_return_ms = 2'000;

// ---- HTTP server: one client ----------------------------------------------------------------
// Responses that a client has not read yet, over all of its connections. Above the limit its next
// request waits until it has read enough, and gets 503 after unread_wait_ms. A whole hall can share
// one address, so the limit has room for dozens of phones that have lost their signal.
inline constexpr std::size_t max_unread_bytes = 16 * 1024 * 1024;
// While such a request waits, the client's connections that read nothing for this long are closed.
inline constexpr std::int64_t crowded_stall_timeout_ms = 2'000;
// Pictures have their own limit, which is higher, because the responses share their bytes.
inline constexpr std::size_t max_unread_picture_bytes = 8 * max_unread_bytes;
inline constexpr std::int64_t unread_wait_ms = write_stall_timeout_ms + 5'000;
// Requests of one account a second with accounts, unless RATE_LIMIT_PER_SECOND is set: 429. An
// address may send as many as 20 accounts, since a whole hall can share one.
inline constexpr std::int64_t account_requests_per_second = 50;
inline constexpr std::uint64_t accounts_of_address = 20;
// For the rate limit. Above this number a client of the less recently active half is forgotten.
inline constexpr std::size_t max_rate_limited_clients = 100'000;
// Then a credential counts as an address again, until the auction service has accepted it again.
inline constexpr std::int64_t known_account_us = 60'000'000;
// A larger error response is sent as it is, and not as problem details (RFC 9457).
inline constexpr std::size_t max_problem_bytes = 64 * 1024;
// Log lines about failed requests (5xx) of one port. Further ones have the level debug.
inline constexpr std::uint64_t logged_failures_per_second = 1;
inline constexpr std::uint64_t logged_failures_at_once = 10;

// ---- HTTP client ----------------------------------------------------------------------------
inline constexpr std::size_t max_pooled_connections = 128;            // further requests are queued
inline constexpr std::size_t max_queued_requests = 4'096;             // ServiceFailure::overloaded
inline constexpr std::int64_t connect_timeout_ms = 1'000;             // ServiceFailure::unreachable
inline constexpr std::int64_t service_timeout_ms = 5'000;             // ServiceFailure::timed_out
inline constexpr std::size_t max_response_head_bytes = 64 * 1024;     // ServiceFailure::lost
inline constexpr std::size_t max_response_bytes = 256 * 1024 * 1024;  // ServiceFailure::too_large
// An idle connection is closed. Shorter than the server's keep_alive_idle_ms.
inline constexpr std::int64_t client_idle_ms = 30'000;
// A proxied response that its client reads slowly: reading from the service pauses.
inline constexpr std::size_t max_proxied_queue_bytes = 256 * 1024;

// ---- Batches of requests between services ---------------------------------------------------
inline constexpr std::int64_t batch_patience_ms = 20;    // then finished responses are sent first
inline constexpr std::size_t max_batch_requests = 256;   // the others go into the next batch
inline constexpr std::size_t max_batches_under_way = 4;  // further requests wait for a response
inline constexpr std::size_t max_batch_request_bytes = 64 * 1024;  // a larger one is sent alone

// ---- HTTP client of a cluster ---------------------------------------------------------------
// A write may take as long as an election (3 s) and the requests after it. Then: 503, or 504 when
// it may have taken effect.
inline constexpr std::int64_t cluster_timeout_ms = 8'000;
inline constexpr std::int64_t cluster_try_timeout_ms = 2'000;    // then another node is asked
inline constexpr std::int64_t cluster_write_timeout_ms = 3'500;  // one try of a write
// For requests to a service that itself waits for the cluster.
inline constexpr std::int64_t behind_cluster_timeout_ms = cluster_timeout_ms + 1'500;
static_assert(behind_cluster_timeout_ms < response_timeout_ms);

// ---- JSON and text --------------------------------------------------------------------------
inline constexpr int max_json_depth = 64;                      // deeper nesting: 400
inline constexpr std::size_t max_idempotency_key_bytes = 255;  // a longer Idempotency-Key: 400
inline constexpr std::size_t max_request_id_bytes = 128;       // a longer one is replaced
// Members and list items in a client's body, at all levels; more: 400. The gateway allows the
// higher number only for a list of lots, which can need about 43,000. A guest list needs 7,000.
inline constexpr std::size_t max_usual_json_values = 15'000;
inline constexpr std::size_t max_json_values = 50'000;
inline constexpr std::size_t max_json_members = 1'000;  // of one object in it; more: 400
// 100 thousand million, in ten-thousandths; a higher amount: 400. Up to here every multiple of
// 1/10,000 has its own double (doubles near 1e11 are 1.5e-5 apart), so a JSON number is exact.
inline constexpr std::int64_t max_money_units = 1'000'000'000'000'000;

// ---- Transactions of two-phase commit -------------------------------------------------------
inline constexpr std::size_t max_prepared_transactions = 10'000;  // further ones at a time: 503

// ---- Storage of a Raft server ---------------------------------------------------------------
// A checkpoint copies the write-ahead log into the database when the server is idle; from the
// second limit on, as part of a write.
inline constexpr std::size_t raft_wal_pages = 1'000;
inline constexpr std::size_t raft_overdue_wal_pages = 2'000;
inline constexpr std::size_t raft_wal_bytes = 16 * 1024 * 1024;      // truncated after a checkpoint
inline constexpr std::size_t raft_snapshot_row_bytes = 256 * 1024;   // continues in the next row
inline constexpr std::size_t raft_small_snapshot_bytes = 16 * 1024;  // longer: stored in steps
// Entries after the snapshot of a single node. Longer logs are replayed while the server runs, and
// requests get 503 until that is done.
inline constexpr std::uint64_t raft_replayed_at_once = 500'000;
// Entries are read from the disk in pages. A page ends with the row that reaches one of these.
inline constexpr std::size_t raft_read_page_entries = 1'000;
inline constexpr std::size_t raft_read_page_bytes = 4 * 1024 * 1024;
// So many applied entries are compressed together, with the rest of the last one's row, or fewer
// with raft_read_page_bytes.
inline constexpr std::uint64_t raft_block_entries = 2'000;
// So many blocks are deleted at once, while bids wait.
inline constexpr std::size_t raft_dropped_blocks = 10;

// ---- Webhooks -------------------------------------------------------------------------------
inline constexpr std::size_t max_web_addresses = 32;  // further addresses of a name are not tried
inline constexpr std::int64_t longest_retry_after_seconds = 86'400;  // a longer one counts as this
inline constexpr std::size_t max_push_tokens = 1'000;  // by push service; then all are signed anew

// ---- E-mail ---------------------------------------------------------------------------------
inline constexpr std::size_t max_waiting_mails = 10'000;       // a further one is not accepted
inline constexpr std::size_t max_mail_address_bytes = 254;     // a longer one is invalid
inline constexpr std::int64_t longest_mail_pause_ms = 30'000;  // then a failing server is tried
// Then the server counts as failing, but the attempt continues.
inline constexpr std::int64_t slow_mail_ms = 20'000;
// Then the attempt has failed (RFC 5321, section 4.5.3.2).
inline constexpr std::int64_t mail_greeting_time_limit_ms = 300'000;
inline constexpr std::int64_t mail_reply_time_limit_ms = 600'000;
inline constexpr std::int64_t mail_token_time_limit_ms = 10'000;  // of the OAuth server; likewise
// Of late outcomes of mails, and of pauses of push subscriptions. Then all are forgotten.
inline constexpr std::size_t max_remembered_deliveries = 50'000;

// ---- Server of the dashboard ----------------------------------------------------------------
inline constexpr std::size_t max_static_bytes = 16 * 1024 * 1024;  // more: it does not start
inline constexpr std::int64_t gateway_timeout_ms = 35'000;  // 504; above the gateway's own 30 s
inline constexpr std::int64_t house_in_page_timeout_ms = 1'000;  // the page comes without it
inline constexpr std::size_t kept_formatters = 1'000;  // of one kind and thread; all are made again
inline constexpr std::int64_t gateway_ready_timeout_ms = 2'000;  // /readyz answers 503

}  // namespace gavel::limits
