#include "services/auction/api/bids/bid_metrics.h"

#include <numeric>
#include <utility>
#include <variant>

namespace gavel::auction {
namespace {

// The outcomes that have their own count; all others are counted as `other`.
constexpr std::pair<OutcomeCode, const char*> counted_outcomes[] = {
    {OutcomeCode::accepted, "accepted"},     {OutcomeCode::not_found, "not_found"},
    {OutcomeCode::not_open, "not_open"},     {OutcomeCode::too_low, "too_low"},
    {OutcomeCode::key_reused, "key_reused"}, {OutcomeCode::over_limit, "over_limit"},
};

}  // namespace

bool BidMetrics::counts(const Command& command) {
    return std::holds_alternative<PlaceBid>(command.action) ||
           std::holds_alternative<PlaceBids>(command.action);
}

void BidMetrics::note(const Outcome* outcome) {
    if (outcome == nullptr) {
        ++unavailable_;
    } else if (outcome->code != OutcomeCode::bulk) {
        ++by_code_.at(static_cast<std::size_t>(outcome->code));
    } else {
        for (const auto& bid : outcome->bids) ++by_code_.at(static_cast<std::size_t>(bid.code));
    }
}

void BidMetrics::append_to(MetricsPage& page) const {
    const auto append = [&page](const char* outcome, std::uint64_t count) {
        page.counter("gavel_bids_total", "Bids that the auction service decided, by outcome.",
                     {{"outcome", outcome}}, count);
    };
    std::uint64_t other = std::accumulate(by_code_.begin(), by_code_.end(), std::uint64_t{0});
    for (const auto& [code, name] : counted_outcomes) {
        const std::uint64_t count = by_code_.at(static_cast<std::size_t>(code));
        append(name, count);
        other -= count;
    }
    append("other", other);
    append("unavailable", unavailable_);
    page.histogram(
        "gavel_bid_duration_seconds",
        "Time from the arrival of a bid at the auction service to its answer, for bids that were "
        "written to the log.",
        {}, durations_);
}

}  // namespace gavel::auction
