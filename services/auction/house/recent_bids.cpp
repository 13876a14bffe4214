#include "services/auction/house/recent_bids.h"

#include <algorithm>
#include <utility>

#include "services/contract/limits.h"

namespace gavel::auction {

void RecentBids::add(Event&& event) {
    // The events of a long log entry are not kept. Readers parse such an entry in steps, whereas
    // copying all of its events from here at once would block the event loop.
    const bool is_kept = event.n / 2 < limits::parsed_events_at_once &&
                         event.status == AuctionStatus::open && event.retracted_by.empty() &&
                         (event.type == Event::Type::bid || event.type == Event::Type::extended);
    if (!is_kept) {
        start_ = event.index;
        events_.clear();
        return;
    }
    const std::int64_t oldest_us = event.time_us - limits::recent_bids_us;
    events_.push_back({event.index, event.n, event.type, event.automatic, event.stage,
                       event.auction_id, event.time_us, event.closing_time_us, event.amount,
                       std::move(event.bidder), std::move(event.rules),
                       std::move(event.rule_state)});
    while (events_.size() > limits::recent_bids || events_.front().time_us < oldest_us) {
        start_ = events_.front().index;
        events_.pop_front();
    }
}

std::optional<std::vector<Event>> RecentBids::between(std::uint64_t after,
                                                      std::uint64_t through) const {
    if (after < start_) return std::nullopt;
    const auto first_after = [this](std::uint64_t index) {
        return std::partition_point(events_.begin(), events_.end(),
                                    [index](const Kept& event) { return event.index <= index; });
    };
    const auto begin = first_after(after);
    const auto end = first_after(std::max(after, through));
    std::vector<Event> events;
    events.reserve(static_cast<std::size_t>(end - begin));
    for (auto kept = begin; kept != end; ++kept) {
        Event& event = events.emplace_back();
        event.index = kept->index;
        event.n = kept->n;
        event.type = kept->type;
        event.automatic = kept->automatic;
        event.stage = kept->stage;
        event.auction_id = kept->auction_id;
        event.time_us = kept->time_us;
        event.closing_time_us = kept->closing_time_us;
        event.amount = kept->amount;
        event.bidder = kept->bidder;
        if (!kept->rules.empty()) event.rules = kept->rules;
        event.rule_state = kept->rule_state;
    }
    return events;
}

}  // namespace gavel::auction
