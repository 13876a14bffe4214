#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <unordered_map>

#include "services/auction/book/auction_book.h"

namespace gavel::auction {

// Finds the accounts that have taken part in a sale. Sealed bids count only after their lot has
// ended, since the list of bids does not have them before. That list only grows, so this class
// remembers how far it has read, for the sales that were asked for last. Not thread-safe.
class SaleBidders {
  public:
    // These two return holders. The sale must have its ledger.
    //
    // Those whom everybody can see: bidders, buyers of lots, and givers who show their names.
    std::set<AccountNumber> in_public(const AuctionBook& book, const Sale& sale);
    // The same, and all others who have ordered or have a bill.
    std::set<AccountNumber> all(const AuctionBook& book, const Sale& sale);

  private:
    struct Known {
        std::unordered_map<AuctionId, std::size_t> read_bids;
        std::set<AccountNumber> bidders;
        std::uint64_t last_use = 0;
    };
    const Known& read_new_bids(const AuctionBook& book, SaleId id);

    std::map<SaleId, Known> sales_;
    std::uint64_t uses_ = 0;
};

}  // namespace gavel::auction
