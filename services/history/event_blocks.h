#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/contract/event.h"

namespace gavel::history {

// An event of the log, with what the history says about it.
struct LogEvent {
    std::uint64_t position = 0;  // in the history
    std::uint64_t index = 0;     // see Event
    std::uint32_t n = 0;
    Event::Type type = Event::Type::created;
    std::uint64_t auction_id = 0;
    std::int64_t time_us = 0;
    std::string bidder;  // "" and 0 if the event describes an auction
    std::int64_t amount_units = 0;
    // Nothing if history_payload() makes it of the members above.
    std::optional<std::string> payload;

    bool has_bidder() const { return type != Event::Type::created && type != Event::Type::edited; }
    friend bool operator==(const LogEvent&, const LogEvent&) = default;
};

LogEvent to_log_event(const Event& event, std::uint64_t position);
void set_payload(LogEvent& event, std::string payload);
std::string payload_of(const LogEvent& event);

// A block with fewer events is still growing. A higher number saves little, and a page of a few
// events needs a whole block.
inline constexpr std::size_t block_events = 1'000;

// Compresses events to a few bytes each. They must be in the order of their positions.
std::string pack_events(const std::vector<LogEvent>& events);
// Returns all events, or those of one auction, in the same order. Throws MalformedBytes.
std::vector<LogEvent> unpack_events(std::string_view block,
                                    std::optional<std::uint64_t> auction_id = std::nullopt);

}  // namespace gavel::history
