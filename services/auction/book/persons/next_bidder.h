#pragma once

#include <string>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

// Returns the bidders whom next_lot_offer() must skip, the highest first. Their accounts were
// merged with that of the consignor, of the winner, or of a bidder to whom the house has already
// awarded or offered the lot.
std::vector<std::string> bidders_to_pass_over(const Auction& lot, const AccountTable& accounts);

}  // namespace gavel::auction
