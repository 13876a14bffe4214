#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/house/live_book.h"

namespace gavel::auction {

// Finds the receipt for a repeated write when LiveBook::receipt() no longer has it, since snapshots
// contain no receipts. A receipt's hash depends on all earlier lines of the journal, so a long
// journal is hashed in steps, between which the loop serves other requests. The end of each step is
// remembered as a mark, and later searches begin at the nearest mark.
//
// Loop thread only. Borrows scheduler and book.
class ReceiptSearch {
  public:
    using Found = std::function<void(const std::optional<Receipt>& receipt)>;

    ReceiptSearch(Scheduler& scheduler, const LiveBook& live)
        : scheduler_(scheduler), live_(live) {}

    // Calls `found`, perhaps before it returns, with the receipt of the entry `index`; with nothing
    // if the auction's journal has no act of that entry.
    void find(AuctionId id, std::uint64_t index, Found found) {
        step(id, index, {}, std::move(found));
    }

  private:
    // A place in a journal, and the receipt of the act before it.
    struct Mark {
        JournalPlace place;
        Receipt receipt;
    };

    void step(AuctionId id, std::uint64_t index, Mark mark, Found found);
    // The last known mark up to the entry, if it is after `mark`; otherwise `mark`.
    Mark nearest(AuctionId id, std::uint64_t index, const Mark& mark) const;
    void remember(AuctionId id, const Mark& mark);

    Scheduler& scheduler_;
    const LiveBook& live_;
    std::map<AuctionId, std::vector<Mark>> marks_;  // one for each step, in order
    Lifetime lifetime_;
};

}  // namespace gavel::auction
