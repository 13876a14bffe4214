#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "common/http/piece_stream.h"
#include "services/auction/api/authorization.h"
#include "services/auction/house/live_book.h"
#include "services/contract/input.h"

namespace gavel::auction {

// The caller of `GET /auctions`. It determines which references and sealed bids the list includes.
struct ListReader {
    Caller sender;
    CallingAccount account;  // see find_reader()
    AccessMode mode = AccessMode::open;
};

// A page of `GET /auctions`. Its auctions are chosen at once, and rendered piece by piece, so that
// a long list holds up no bid. Borrows the book.
class AuctionPage {
  public:
    AuctionPage(const LiveBook& live, const AuctionListQuery& query, std::size_t limit,
                ListReader reader);

    // Both return false if the page is full. `place` is the `after` with which the list continues
    // behind this auction; by default, its id.
    bool add(const Auction& in_book, std::string place = {});
    bool add_archived(Auction auction, std::string place = {});

    Response response(Scheduler& scheduler) &&;

  private:
    struct Listed {
        AuctionId id = 0;
        std::string reference;
        // Of an auction that is not over, as it was when it was chosen. Others are rendered late.
        std::shared_ptr<const AuctionDocument> document = nullptr;
        AuctionDocument::Version version = {};
        std::unique_ptr<Auction> archived = nullptr;
    };

    Piece append_piece(std::string& out);
    // False if the auction has left the book since it was chosen.
    bool append(std::string& out, Listed listed) const;

    const LiveBook& live_;
    bool is_paged_;
    bool without_bids_;
    std::size_t limit_;
    ListReader reader_;
    std::vector<Listed> listed_;
    std::size_t text_bytes_ = 0;
    std::size_t bids_ = 0;
    std::size_t rendered_ = 0;
    std::string last_place_;
    std::string next_;  // "": no auction was left out
};

}  // namespace gavel::auction
