#pragma once

#include <cstdint>

#include "common/http/json_request.h"
#include "services/auction/api/submitter.h"

// Warns the desk when it sells or offers a lot, or a copy of it, below the consignor's reserve.
namespace gavel::auction {

enum class ReserveWarning : std::uint8_t { none, below, may_be_below };

// Only for an operator is the price compared with the reserve. A clerk may not read the reserve,
// and could find it by trying prices. So she gets `may_be_below` for every price that the lot's
// public price and `reserve_met` do not show to be high enough.
ReserveWarning reserve_warning(const Auction& lot, Money price, const CallingAccount& caller);

// Wraps `render`, so that an accepted request on the lot in its path gets the header Gavel-Warning.
// `price_of` reads the price from the outcome's lot, which can be a new copy. Borrows the house.
Render with_reserve_warning(AuctionHouse& house, const JSONRequest& request,
                            Money (*price_of)(const Auction&), Render render);

}  // namespace gavel::auction
