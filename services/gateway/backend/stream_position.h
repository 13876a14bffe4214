#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace gavel::gateway {

// The place of an event in the stream of one log.
struct StreamPosition {
    std::uint64_t index = 0;
    std::uint32_t n = 0;
    auto operator<=>(const StreamPosition&) const = default;
};

// An event's id: "<log>-<index>.<n>"; see log_part().
struct StreamEventId {
    std::string log_id;
    StreamPosition position;

    // Nothing for any other text.
    static std::optional<StreamEventId> parse(std::string_view text);
};

}  // namespace gavel::gateway
