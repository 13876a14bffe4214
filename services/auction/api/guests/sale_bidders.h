#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "common/runtime/task.h"
#include "services/auction/house/auction_house.h"

namespace gavel::auction {

// Finds the accounts that have taken part in a sale. Sealed bids count only after their lot has
// ended, since they enter its list of bids only then. That list only grows, so this class remembers
// how far it has read it, for the most recently used sales. Not thread-safe.
class SaleBidders {
  public:
    // True if the sale has archived lots whose bidders are not known yet.
    bool needs_archive(const AuctionBook& book, SaleId id);
    // Reads those lots. Throws HTTPError 503 if the archive cannot be read now.
    Task<> read_archive(AuctionHouse* house, SaleId id);

    // The sale must have its ledger. While it needs_archive(), some bidders can be missing.
    //
    // Everybody can see this holder: as a bidder, the buyer of a lot, or a giver who shows her
    // name.
    bool is_public(const AuctionBook& book, const Sale& sale, AccountNumber holder);
    // The holders who have bid, or have an order or a bill.
    std::set<AccountNumber> all(const AuctionBook& book, const Sale& sale);

  private:
    struct Known {
        std::unordered_map<AuctionId, std::size_t> read_bids;
        std::set<AccountNumber> bidders;
        std::unordered_set<AuctionId> read_from_archive;
        std::vector<AuctionId> unread;  // the other archived lots
        std::uint64_t read_index = 0;   // the log's last index at the last scan
        std::uint64_t last_use = 0;
    };
    Known& read_new_bids(const AuctionBook& book, SaleId id);

    std::map<SaleId, Known> sales_;
    std::uint64_t uses_ = 0;
};

}  // namespace gavel::auction
