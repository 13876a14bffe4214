#include "evaluation/real_bids/slices.h"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <ostream>
#include <utility>

#include "common/base/json.h"
#include "evaluation/measurement.h"

namespace gavel::evaluation {
namespace {

constexpr double bucket_ratio = 1.01;

// 0 for a process that has ended. Unlike smaps_rollup, statm does not make the kernel walk through
// the pages of the process, which would delay both it and the load.
std::int64_t resident_bytes(const std::string& pid) {
    std::int64_t all_pages = 0;
    std::int64_t resident_pages = 0;
    std::ifstream("/proc/" + pid + "/statm") >> all_pages >> resident_pages;
    return resident_pages * ::sysconf(_SC_PAGESIZE);
}

}  // namespace

Slices::Slices(std::uint64_t size, std::vector<std::string> pids, std::ostream& out)
    : size_(size), pids_(std::move(pids)), out_(out) {}

void Slices::record(int status, std::int64_t latency_ns) {
    if (began_ns_ == 0) began_ns_ = now_ns() - latency_ns;
    const bool accepted = (status >= 200 && status < 300) || status == 304;
    if (accepted || status == 409) {
        ++(accepted ? slice_.accepted : slice_.refused);
        const double latency_us = std::max(static_cast<double>(latency_ns) / 1e3, 1.0);
        const auto bucket =
            static_cast<std::size_t>(std::ceil(std::log(latency_us) / std::log(bucket_ratio)));
        ++slice_.histogram[std::min(bucket, slice_.histogram.size() - 1)];
    } else {
        ++slice_.failed;
    }
    slice_.max_ns = std::max(slice_.max_ns, latency_ns);
    if (slice_.requests() == size_) finish();
}

void Slices::finish() {
    if (slice_.requests() == 0) return;
    const std::int64_t now = now_ns();
    std::vector<std::pair<std::int64_t, std::uint64_t>> histogram;
    for (std::size_t bucket = 0; bucket < slice_.histogram.size(); ++bucket) {
        if (slice_.histogram[bucket] == 0) continue;
        histogram.emplace_back(std::llround(std::pow(bucket_ratio, static_cast<double>(bucket))),
                               slice_.histogram[bucket]);
    }
    std::vector<std::int64_t> resident;
    for (const std::string& pid : pids_) resident.push_back(resident_bytes(pid));
    const nlohmann::ordered_json line = {{"seconds", static_cast<double>(now - began_ns_) / 1e9},
                                         {"accepted", slice_.accepted},
                                         {"refused", slice_.refused},
                                         {"failed", slice_.failed},
                                         {"max_us", slice_.max_ns / 1'000},
                                         {"histogram_us", histogram},
                                         {"resident_bytes", resident}};
    out_ << json_text(line) << '\n' << std::flush;
    began_ns_ = now;
    slice_ = {};
}

}  // namespace gavel::evaluation
