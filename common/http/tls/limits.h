#pragma once

// The limits of TLS between machines, in the form of common/limits.h.

#include <cstddef>
#include <cstdint>

namespace gavel::limits {

// The server closes the connection, and the client reports ServiceFailure::unreachable.
inline constexpr std::int64_t handshake_timeout_ms = 5'000;
// Least time between two plain notices to one peer. Further failed handshakes send none.
inline constexpr std::int64_t notice_interval_ms = 1'000;
// Least time between two log lines about failed handshakes. Further failures are not logged.
inline constexpr std::int64_t handshake_warning_interval_ms = 10'000;
// A secret with fewer characters, or fewer different ones, causes a warning at the start.
inline constexpr std::size_t strong_secret_bytes = 32;
inline constexpr std::size_t strong_secret_distinct_bytes = 8;

}  // namespace gavel::limits
