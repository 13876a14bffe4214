#include "common/http/routing/route_metrics.h"

namespace gavel {

// A linear search is enough: a route returns few different statuses, and the first one in the list
// is usually the most frequent.
std::uint64_t& RouteMetrics::count_of(int status) {
    for (auto& [known, count] : by_status_) {
        if (known == status) return count;
    }
    return by_status_.emplace_back(status, 0).second;
}

void RouteMetrics::note(int status, std::int64_t duration_us) {
    ++count_of(status);
    durations_.add_us(duration_us);
}

void RouteMetrics::add(const RouteMetrics& other) {
    for (const auto& [status, count] : other.by_status_) count_of(status) += count;
    durations_.add(other.durations_);
}

}  // namespace gavel
