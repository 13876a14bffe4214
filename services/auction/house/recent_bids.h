#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "services/contract/event.h"

namespace gavel::auction {

// The newest events as values. Readers of the feed within this process share them, so they neither
// parse JSON nor copy an event. Under load nearly all events are bids and extensions, so only the
// stretch since the last other event is kept. Its oldest events are dropped, a block at a time,
// when they exceed limits::recent_bids or limits::recent_bids_us.
class RecentBids {
  public:
    // A block ends with the entry that reaches this number of events.
    static constexpr std::size_t block_events = 64;

    // `index`: the last entry that was applied before.
    explicit RecentBids(std::uint64_t index = 0) : start_(index) {}

    // Takes each event of the log, in order.
    void add(Event&& event);
    // The events after entry `after` and up to `through`, equal to those that a reader parses;
    // nothing if some are not kept. REQUIRES: all events up to `through` were added
    std::optional<EventList> between(std::uint64_t after, std::uint64_t through) const;

  private:
    // Other threads read a block's events while further ones are appended, so a block never grows
    // beyond its capacity.
    using Block = std::vector<Event>;

    Block& block_with_room(std::uint64_t index);

    std::uint64_t start_;                        // all events after this entry are kept
    std::deque<std::shared_ptr<Block>> blocks_;  // none is empty
    std::size_t event_count_ = 0;
};

}  // namespace gavel::auction
