#pragma once

#include <cstdint>
#include <map>

#include "services/auction/book/format/clock_offset.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/format/encoding.h"
#include "services/contract/event.h"

namespace gavel::auction {

// The last outage that has moved a lot (decisions/outages.h). Times are log time. Part of the book.
struct LastOutage {
    struct Move {
        std::int64_t by_us = 0;
        bool was_overdue = false;  // the lot's end had passed
        bool operator==(const Move&) const = default;
        friend void fields(Is<Move> auto& move, auto& codec) {
            codec(move.by_us, move.was_overdue);
            require_clock_offset(move.by_us, codec);
        }
    };

    std::int64_t from_us = 0;
    std::int64_t until_us = 0;
    // Lots and sales. Empty if a correction of the clock has taken their time away again.
    std::map<AuctionId, Move> moved;
    // The time up to these moments has been given back, so a repeated GiveTimeBack changes nothing.
    std::int64_t direct_until_us = 0;
    std::int64_t gateway_until_us = 0;

    bool operator==(const LastOutage&) const = default;
    friend void fields(Is<LastOutage> auto& outage, auto& codec) {
        codec(outage.from_us, outage.until_us, outage.moved, outage.direct_until_us,
              outage.gateway_until_us);
        require_time(outage.from_us, codec);
        require_time(outage.until_us, codec);
    }
};

}  // namespace gavel::auction
