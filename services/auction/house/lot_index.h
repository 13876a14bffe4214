#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/house/lot_terms.h"

namespace gavel::auction {

// The lots in the book by their terms (lot_terms.h). A change only marks its lot, which is read
// again before the next search, so the index hardly slows a bid. Not thread-safe.
class LotIndex {
  public:
    explicit LotIndex(const AuctionBook& book);

    // The id need not be that of a lot.
    void note_change(AuctionId id) { changed_.insert(id); }
    void remove(AuctionId id);
    // Reads at most about limits::indexed_at_once terms of changed lots. Returns true if none is
    // left.
    bool update(const AuctionBook& book);

    // REQUIRES: update() has returned true, and nothing has changed since.
    void search(const LotSearch& search, const VisitPlace& visit) const;

  private:
    struct Lot {
        LotPlace by_id;
        LotPlace by_end;
        std::vector<Term> terms = {};
        std::vector<Term> bidders = {};
        std::size_t bids_read = 0;
        std::size_t sealed_read = 0;
    };
    using Postings = std::set<std::pair<Term, LotPlace>>;

    // Returns false if it has used up `budget` before the last bid.
    bool read(const Auction& auction, std::size_t& budget);
    void insert(const Lot& lot, const std::vector<Term>& terms);
    void erase(const Lot& lot);

    std::unordered_map<AuctionId, Lot> lots_;
    std::unordered_set<AuctionId> changed_;
    Postings by_id_;
    Postings by_end_;
};

}  // namespace gavel::auction
