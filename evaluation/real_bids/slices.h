#pragma once

#include <array>
#include <cstdint>
#include <iosfwd>
#include <string>
#include <vector>

namespace gavel::evaluation {

// Divides a long load into slices of equally many requests, and prints a line of JSON for each:
//
//   {"seconds", "accepted", "refused", "failed", "max_us", "histogram_us", "resident_bytes"}
//
// The histogram has pairs of an upper bound and a count, for accepted and refused requests. Each
// bound is 1% above the one before. So the load does not pause to sort latencies, and a reader can
// compute the percentiles of several slices together.
class Slices {
  public:
    // Reports the resident memory of each of the processes. Borrows `out`.
    Slices(std::uint64_t size, std::vector<std::string> pids, std::ostream& out);

    // The status is 0 for a request without an answer.
    void record(int status, std::int64_t latency_ns);
    // Ends the current slice, unless it is empty.
    void finish();

  private:
    struct Slice {
        std::uint64_t accepted = 0;
        std::uint64_t refused = 0;
        std::uint64_t failed = 0;
        std::int64_t max_ns = 0;
        std::array<std::uint64_t, 2'000> histogram = {};  // from 1 us to seven minutes
        std::uint64_t requests() const { return accepted + refused + failed; }
    };

    const std::uint64_t size_;
    const std::vector<std::string> pids_;
    std::ostream& out_;
    std::int64_t began_ns_ = 0;  // 0: before the first request
    Slice slice_;
};

}  // namespace gavel::evaluation
