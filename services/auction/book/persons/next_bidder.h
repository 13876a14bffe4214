#pragma once

#include <string>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

// The bidders whom next_lot_offer() must pass over, the highest first. Each is another number of
// the lot's consignor, or of somebody who has won the lot, was awarded it or has had an offer.
std::vector<std::string> bidders_to_pass_over(const Auction& lot, const AccountTable& accounts);

}  // namespace gavel::auction
