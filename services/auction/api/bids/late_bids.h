#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "services/auction/book/auction_book.h"

namespace gavel::auction {

// The highest bid that came after the hammer, for the current lot of each sale. Only the leader
// knows it: it is in no log and never counts, but the clerk may want to undo the hammer.
class LateBids {
  public:
    struct Late {
        AuctionId auction_id = 0;
        std::uint64_t sequence = 0;  // of the lot when the bid came
        std::string bidder;
        Money amount;  // for a maximum bid, the ask instead of the secret amount
    };

    // Keeps the command's bid if the lot would have accepted it before the hammer.
    void note(const AuctionBook& book, const Command& command);
    // Null if there was none since the lot's last act.
    const Late* find(const Auction& auction) const;

  private:
    std::map<SaleId, Late> of_sales_;
};

}  // namespace gavel::auction
