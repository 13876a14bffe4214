#pragma once

#include <cstddef>
#include <cstdint>

#include "services/auction/book/auction_book.h"

// The wait after a restore. It only refuses commands, and never changes what an accepted one does
// to a lot. So the proof of a lot can be checked without knowing of the wait.
namespace gavel::auction {

// A server that finds at its start that the house was restored elsewhere is superseded, and waits
// in the same way. The owner of the log enforces that wait, and records it in this setting. Its
// value is the log time at which the wait began.
inline constexpr const char* superseded_setting = "superseded";
bool is_superseded(const AuctionBook& book);
// The house waits for one of the two reasons.
bool waits_for_operator(const AuctionBook& book);

// True if the command is refused with `restore_waiting`.
// REQUIRES: waits_for_operator(book)
bool must_wait_for_restore(const AuctionBook& book, const Command& command);

// True if the wait postpones what this auction or sale would next do by itself. It postpones ends,
// but not openings, because only open lots can be given more time.
bool is_held_by_restore(const AuctionBook& book, AuctionId id);

// The lots that an extension at this log time would move.
struct RunningLots {
    std::size_t count = 0;
    std::size_t overdue = 0;            // their end has passed
    std::int64_t proposed_seconds = 0;  // 0 without the wait, since that counts as an outage
};
RunningLots running_lots(const AuctionBook& book, std::int64_t now_us);

// The number of invoices whose gift receipts are held.
std::size_t count_held_receipts(const AuctionBook& book);

}  // namespace gavel::auction
