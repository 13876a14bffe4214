#pragma once

#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/auction/house/auction_house.h"
#include "services/contract/account.h"

// Reports what the deletion of an account would leave unsettled: debts, credits, proceeds that were
// not paid out, and tickets. Bids are left out, because a sealed bid is secret. The functions
// borrow the house.
namespace gavel::auction {

// {"sales": […], "unpaid_lots": n}, or 503 if the archive cannot be read now.
Task<Response> unsettled_response(AuctionHouse* house, AccountNumber number);

// Throws HTTPError 409 unless all of that is settled, and 503 if the archive cannot be read now.
Task<> require_settled(AuctionHouse* house, AccountNumber number);

}  // namespace gavel::auction
