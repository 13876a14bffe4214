#include "services/auction/house/recent_bids.h"

#include <algorithm>
#include <utility>

#include "services/contract/limits.h"

namespace gavel::auction {

void RecentBids::add(Event&& event) {
    // The events of a long log entry are not kept. Readers parse such an entry in steps, which
    // lets the event loop do other work in between.
    const bool is_kept = event.n / 2 < limits::parsed_events_at_once &&
                         event.status == AuctionStatus::open && event.retracted_by.empty() &&
                         (event.type == Event::Type::bid || event.type == Event::Type::extended);
    if (!is_kept) {
        start_ = event.index;
        blocks_.clear();
        event_count_ = 0;
        return;
    }
    const std::int64_t oldest_us = event.time_us - limits::recent_bids_us;
    event.bid_number = 0;  // the feed omits it
    Block& block = block_with_room(event.index);
    block.push_back(std::move(event));
    ++event_count_;
    while (event_count_ > limits::recent_bids || blocks_.front()->back().time_us < oldest_us) {
        start_ = blocks_.front()->back().index;
        event_count_ -= blocks_.front()->size();
        blocks_.pop_front();
    }
}

RecentBids::Block& RecentBids::block_with_room(std::uint64_t index) {
    constexpr std::size_t usual_entry_events = 4;
    if (blocks_.empty() ||
        (blocks_.back()->size() >= block_events && blocks_.back()->back().index != index)) {
        blocks_.push_back(std::make_shared<Block>());
        blocks_.back()->reserve(block_events + usual_entry_events);
    } else if (const Block& last = *blocks_.back(); last.size() == last.capacity()) {
        // An entry must stay in one block. Readers keep the old block, and a copy replaces it here.
        auto larger = std::make_shared<Block>();
        larger->reserve(2 * last.size());
        for (const Event& event : last) larger->push_back(event);
        blocks_.back() = std::move(larger);
    }
    return *blocks_.back();
}

std::optional<EventList> RecentBids::between(std::uint64_t after, std::uint64_t through) const {
    if (after < start_) return std::nullopt;
    const auto first_after = [](const Block& block, std::uint64_t index) {
        return std::partition_point(block.begin(), block.end(),
                                    [index](const Event& event) { return event.index <= index; });
    };
    EventList events;
    if (through <= after) return events;
    auto block = std::partition_point(blocks_.begin(), blocks_.end(), [after](const auto& one) {
        return one->back().index <= after;
    });
    for (; block != blocks_.end() && (*block)->front().index <= through; ++block) {
        events.share(*block, {first_after(**block, after), first_after(**block, through)});
    }
    return events;
}

}  // namespace gavel::auction
