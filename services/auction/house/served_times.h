#pragma once

#include <cstdint>

namespace gavel::auction {

// The last moments at which bids could reach the log, as far as one node knows. Log times.
struct ServedTimes {
    std::int64_t direct_us = 0;   // at the auction service's own port; 0: unknown
    std::int64_t gateway_us = 0;  // through a gateway; 0: the house has never had one
};

}  // namespace gavel::auction
