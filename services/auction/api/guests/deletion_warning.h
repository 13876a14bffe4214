#pragma once

#include <cstdint>

#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/account.h"

// Reports what the deletion of an account leaves unsettled: debts, credits, proceeds that were not
// paid out, and tickets. Bids are left out, because a sealed bid is secret. The functions borrow
// the house.
namespace gavel::auction {

// {"sales": […], "unpaid_lots": n}, or 503 if the archive cannot be read now.
Task<Response> unsettled_response(AuctionHouse* house, AccountNumber number);

// The number of gift receipts that a deletion would drop.
std::int64_t waiting_receipts_of(const AuctionBook& book, AccountNumber number);
// Reports the same as unsettled_response() in the header Gavel-Warning of a successful deletion.
// `receipts`: waiting_receipts_of() before the deletion.
Task<Response> with_deletion_warning(AuctionHouse* house, AccountNumber number,
                                     std::int64_t receipts, Response deleted);

}  // namespace gavel::auction
