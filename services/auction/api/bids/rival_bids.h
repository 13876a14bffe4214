#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "services/auction/book/command.h"

namespace gavel::auction {

// Many people bid the ask of a live lot at the same moment, and only one of them can be accepted.
// Until the first bid is applied, the book cannot refuse the others. They wait here for its
// outcome, so that they can be refused without a log entry. Loop thread only.
class RivalBids {
  public:
    // A lot, and an amount in units.
    using Ask = std::pair<AuctionId, std::int64_t>;

    // Returns false if a bid on this ask is under way already. Else decided() must follow.
    bool begin(const Ask& ask) { return waiting_.try_emplace(ask).second; }
    // True if a bid on this ask is under way, and fewer than limits::max_waiting_rivals wait.
    bool can_wait(const Ask& ask) const;
    // REQUIRES: can_wait(ask)
    void wait(const Ask& ask, std::function<void()> resume);
    // The bid of begin() has its outcome, or has failed. Resumes the waiting ones in their order.
    void decided(const Ask& ask);

  private:
    std::map<Ask, std::vector<std::function<void()>>> waiting_;
    std::size_t count_ = 0;
};

}  // namespace gavel::auction
