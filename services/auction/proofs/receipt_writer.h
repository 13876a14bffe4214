#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "services/auction/book/journal/journal.h"

namespace gavel::auction {

// Writes the statement that the house signs for a bidder: her lines of a lot's journal, and after
// the end also the head and the result. bid_receipt.h describes its form. It has the state at the
// time of the constructor, and depends only on the book.
class ReceiptWriter {
  public:
    // `bidders`: all names of one person. `generation`: the log's newest one, or "".
    // REQUIRES: the auction has a journal.
    ReceiptWriter(const Auction& auction, std::vector<std::string> bidders, std::string log_id,
                  std::string generation);

    bool finished() const { return place_.n == acts_; }
    // Reads the next acts, for about a millisecond. `auction` is that of the constructor, and may
    // have changed.
    void read_piece(const Auction& auction);

    // These two REQUIRE: finished()
    bool has_bids() const { return !found_.empty(); }
    std::string statement() const;

  private:
    void read_public_act(const Auction& auction);
    void read_sealed_act(const Auction& auction);
    bool is_own(const std::string& bidder) const;
    bool is_own(const Action& action) const;
    void keep(std::string text);

    std::vector<std::string> bidders_;
    std::string log_id_;
    std::string generation_;
    AuctionId auction_id_;
    std::uint32_t acts_;
    bool is_sealed_;
    std::string end_;  // JSON; "" if the lot is not over

    JournalPlace place_;
    Digest before_{};  // the hash of the last line; of a sealed lot, of the last one with its terms
    std::deque<std::string> found_;  // lines, or the JSON of sealed bids
    std::size_t found_bytes_ = 0;
};

}  // namespace gavel::auction
