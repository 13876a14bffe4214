#pragma once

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
void answer_with_unsettled(AuctionHouse& house, AccountNumber number, const Responder& respond);

// Wraps `respond`, so that a successful deletion reports the same in the header Gavel-Warning.
Responder with_deletion_warning(AuctionHouse& house, AccountNumber number,
                                const Responder& respond);

}  // namespace gavel::auction
