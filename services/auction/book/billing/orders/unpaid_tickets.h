#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/auction/book/billing/context.h"

// Free, held and unpaid tickets take seats at no cost to their buyer. So a stranger can have only a
// few of them, and the desk can take them back.
namespace gavel::auction {

// False for a buyer without an account, since nobody could approve her.
bool is_unapproved_buyer(const Sale& sale, const AccountTable& accounts, const std::string& buyer);

// True if these further orders of one buyer would exceed limits::max_unpaid_seats.
bool has_too_many_unpaid_seats(const Sale& sale, const std::vector<Order>& further,
                               const AccountTable& accounts, const CardTable& cards);

struct ReleasedTickets {
    std::vector<OrderId> orders;
    std::int64_t seats = 0;
};

// The oldest tickets of the requested kinds and buyers. A buyer loses only held tickets if she has
// arrived, has paid anything or is paying now, or if the desk has waived her bill. Without a list
// of buyers, the desk's own entries stay. `caller` is as in BillingContext.
ReleasedTickets tickets_to_release(const Sale& sale, const ReleaseTickets& release,
                                   const AccountTable& accounts, const CardTable& cards,
                                   const std::string& caller);

Outcome decide(Sale& sale, const ReleaseTickets& release, const BillingContext& context);

}  // namespace gavel::auction
