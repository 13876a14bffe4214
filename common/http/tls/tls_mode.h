#pragma once

#include <cstdint>

namespace gavel {

// The setting CLUSTER_TLS (docs/operators/cluster.md, "TLS between machines").
enum class TLSMode : std::uint8_t {
    off,
    prefer,    // accepts both; calls a peer that has no TLS in plain HTTP, with the secret
    outgoing,  // accepts both; never sends the secret to another machine without TLS
    require,   // other machines need TLS, except for health checks and metrics
};
inline constexpr TLSMode default_tls_mode = TLSMode::outgoing;

// The code of the 403 for a request that needs TLS.
inline constexpr const char* tls_required_code = "tls_required";

// How a process treats a peer whose secret differs from its own. Services that run with only the
// Python platform's settings each generate their own secret, and must still work together.
enum class OtherSecret : std::uint8_t {
    is_error,     // calls fail, and the warning is repeated
    is_expected,  // of callers, which cause one warning; this process's own calls fail
    falls_back,   // also, its own calls are repeated in plain HTTP, without the secret
};

}  // namespace gavel
