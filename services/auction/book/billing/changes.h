#pragma once

#include <cstdint>

#include "services/auction/book/billing/context.h"
#include "services/auction/book/sale/sale.h"

// How a ledger follows the changes of its sale and its lots.
namespace gavel::auction {

// After a change of a lot that is over.
void note_result(Sale& sale, const Auction& auction, const BillingContext& context);

// Gives the sale these details. Its issued documents keep the former name and time zone.
void change_details(Sale& sale, SaleDetails details, std::uint64_t index,
                    std::uint8_t rules_version);

}  // namespace gavel::auction
