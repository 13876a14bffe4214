#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/metrics/metrics_page.h"

namespace gavel {

// Statuses and durations of the requests to one route. Each route owns its metrics, so counting a
// request needs no lookup. Loop thread only.
class RouteMetrics {
  public:
    // `pattern` is the route's pattern, never the path that a client sent, since clients could then
    // create any number of metric labels.
    RouteMetrics(std::string method, std::string pattern)
        : method_(std::move(method)), pattern_(std::move(pattern)) {}

    void note(int status, std::int64_t duration_us);

    const std::string& method() const { return method_; }
    const std::string& pattern() const { return pattern_; }
    // Each status and its number of responses.
    const std::vector<std::pair<int, std::uint64_t>>& by_status() const { return by_status_; }
    const DurationHistogram& durations() const { return durations_; }

    // Adds the counts of another object for the same route.
    void add(const RouteMetrics& other);

  private:
    std::uint64_t& count_of(int status);

    std::string method_;
    std::string pattern_;
    std::vector<std::pair<int, std::uint64_t>> by_status_;
    DurationHistogram durations_;
};

}  // namespace gavel
