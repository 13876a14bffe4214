#pragma once

#include <cstdint>

#include "services/auction/book/auction_book.h"

// The time that bidders get back after an outage (docs/api/auction-rules.md). The owner of the log
// measures outages, and these rules decide which lots move, and how far.
namespace gavel::auction {

// Anonymous clients can bid on a lot without rules at the auction service's own port.
inline bool needs_gateway(const Auction& lot) {
    return lot.rule_state != nullptr || lot.needs_account;
}

// The time that bidders get after an outage of this length, if their lot's duration allows it.
std::int64_t time_given_back_us(std::int64_t outage_us);

// True if the command would move a lot at this log time.
bool moves_lots(const AuctionBook& book, const GiveTimeBack& outage, std::int64_t now_us);

}  // namespace gavel::auction
