#pragma once

#include <cstdint>

namespace gavel {

// The setting CLUSTER_TLS (docs/cluster.md, "TLS between machines").
enum class TLSMode : std::uint8_t {
    off,
    prefer,   // accepts both; connects without TLS only to a peer that has none
    require,  // other machines need TLS, except for health checks and metrics
};

// The code of the 403 for a request that needs TLS.
inline constexpr const char* tls_required_code = "tls_required";

}  // namespace gavel
