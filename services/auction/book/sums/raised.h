#pragma once

#include <map>
#include <vector>

#include "services/auction/book/sale/sale.h"

// What a sale has raised, as far as its ledger has it. api/sales/raised.h adds the open lots.
namespace gavel::auction {

// The lines of the buyer's bill without its discounts. Each is lowered by the discounts that name
// it, and by its share of those on the whole bill, which are divided in proportion.
std::vector<InvoiceLine> discounted_lines(const Sale& sale, const Party& buyer);

// By how much refunds and discounts have lowered the prices of her lots, as in discounted_lines().
// Lots without a reduction are left out.
std::map<AuctionId, Units> reductions_of_lots(const Sale& sale, const Party& buyer);

// The discounted lines of all bills, and the pledges that wait for their giver.
Raised raised_in_ledger(const Sale& sale);

// The pledges of unknown paddles, which are on no bill yet, without tax.
Units waiting_pledges(const Sale& sale);

}  // namespace gavel::auction
