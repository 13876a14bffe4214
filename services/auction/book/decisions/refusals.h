#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/auction/book/auction_book.h"

// Checks that several decisions share. They only read the book.
namespace gavel::auction {

// The end of an auction that opens at that time; 0: none.
std::int64_t end_of(const CreateAuction& create, std::int64_t opened_us);

// A lot of this sale, which may be null, would end at that log time before the sale opens.
bool ends_before_opening(const AuctionBook& book, const Sale* sale, std::int64_t end_us);

// REQUIRES: the times of the create are log time
std::optional<OutcomeCode> refusal_of(const AuctionBook& book, const CreateAuction& create,
                                      const Command& command);

// `end_us` is the end after the edit, by the auction's own clock.
std::optional<OutcomeCode> refusal_of(const AuctionBook& book, const Auction& auction,
                                      const EditAuction& edit, std::int64_t end_us);

// Nothing if `bidder` may bid on the lot as far as its sale is concerned.
std::optional<BidOutcome> refusal_by_sale(const AuctionBook& book, const Auction& auction,
                                          const std::string& bidder, const Command& command);

// A transaction that has locked a lot of the sale; null if there is none.
const std::string* lock_on_sale(const AuctionBook& book, const Sale& sale);

// True if the account of the lot's consignor is deleted. No further copy of the lot is sold then,
// because nobody could supply it or be paid for it. Always false before format 28.
bool has_lost_consignor(const AuctionBook& book, const Auction& auction);

}  // namespace gavel::auction
