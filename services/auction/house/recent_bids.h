#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "services/contract/event.h"

namespace gavel::auction {

// The newest events as values, for readers of the feed within this process, which then parse no
// JSON. Under load nearly all events are bids and extensions, so only the stretch since the last
// other event is kept, and of that at most limits::recent_bids events or limits::recent_bids_us.
class RecentBids {
  public:
    // `index`: the last entry that was applied before.
    explicit RecentBids(std::uint64_t index = 0) : start_(index) {}

    // Takes each event of the log, in order.
    void add(Event&& event);
    // The events after entry `after` and up to `through`, equal to those that a reader parses;
    // nothing if some are not kept. REQUIRES: all events up to `through` were added
    std::optional<std::vector<Event>> between(std::uint64_t after, std::uint64_t through) const;

  private:
    // Only the members that bids and extensions use. A whole Event is three times as large, so
    // keeping those would push the book out of the CPU's cache.
    struct Kept {
        std::uint64_t index = 0;
        std::uint32_t n = 0;
        Event::Type type = Event::Type::bid;
        bool automatic = false;
        Event::Stage stage = Event::Stage::none;
        std::uint64_t auction_id = 0;
        std::int64_t time_us = 0;
        std::int64_t closing_time_us = 0;
        Money amount;
        std::string bidder;
        std::string rules;
        std::string rule_state;
    };

    std::uint64_t start_;  // all events after this entry are kept
    std::deque<Kept> events_;
};

}  // namespace gavel::auction
