#pragma once

#include <cstdint>

#include "services/auction/book/auction_book.h"

// What a correction of the clock (SetClockOffset) does to lots.
//
// A lot keeps the Unix time at which it was announced to end. The exception is an open lot that was
// created with a duration, in the ten minutes before the correction and after the log's owner
// started. It keeps its remaining time, because the clock was wrong when its end was announced.
namespace gavel::auction {

// True if the correction would bring the announced time of a lot or a sale nearer. `now_us` is log
// time.
bool hastens_announced_times(const AuctionBook& book, const SetClockOffset& change,
                             std::int64_t now_us);

}  // namespace gavel::auction
