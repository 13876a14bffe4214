#pragma once

#include <vector>

#include "services/auction/book/auction_book.h"

// A lot that is sold again and the new lot are linked, since they stand for one object.
namespace gavel::auction {

// The lot that this one sells again, and those that sell this one again.
std::vector<AuctionId> linked_lots(const Auction& lot);

// True if another lot for the same object is for sale, on offer or sold. A lot that has left the
// book counts as sold, since its result is unknown.
bool may_sell_twice(const AuctionBook& book, const Auction& lot);

}  // namespace gavel::auction
