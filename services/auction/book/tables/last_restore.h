#pragma once

#include <cstdint>

#include "services/auction/book/format/codec.h"

namespace gavel::auction {

// The last restore from a backup, and what an operator has confirmed since
// (docs/operators/restore.md). All members are at their defaults until a restore of format 29 or
// later. Part of the book.
struct LastRestore {
    std::uint64_t index = 0;      // of its BeginGeneration
    std::int64_t backup_us = 0;   // Unix time from which changes may be missing
    bool is_unconfirmed = false;  // until FinishRestore, also after a restore without the wait
    bool is_waiting = false;
    bool awaits_numbers = false;  // until FinishRestore or SkipInvoiceNumbers
    // All series of documents should continue above this number.
    std::uint64_t last_lost_number = 0;
    std::int64_t extended_seconds = 0;  // that ExtendAuctions has given the lots during the wait

    // These two outlast a further restore.
    std::int64_t resumed_us = 0;  // Unix time at which the last wait ended
    // Unsent mails and push messages of the entries up to this one are dropped.
    std::uint64_t mails_dropped_through = 0;

    bool operator==(const LastRestore&) const = default;
    friend void fields(Is<LastRestore> auto& restore, auto& codec) {
        codec(restore.index, restore.backup_us, restore.is_unconfirmed, restore.is_waiting,
              restore.awaits_numbers, restore.last_lost_number, restore.extended_seconds,
              restore.resumed_us, restore.mails_dropped_through);
    }
};

}  // namespace gavel::auction
