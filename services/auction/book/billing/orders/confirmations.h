#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "services/auction/book/billing/context.h"

// Which purchases, refunds and other changes of her seats are confirmed to the buyer by mail.
namespace gavel::auction {

// Queues the one mail about a purchase, if it was paid at once, has a ticket, or has a gift that
// was made after the close. Call it once, when the orders are on the bill. `first` is the first of
// them, and `paid_units` is the amount of its card page, or 0 if it had none.
void confirm_purchase(const Sale& sale, OrderId first, std::int64_t paid_units,
                      const BillingContext& context);

// Queues a mail if this new entry in the buyer's payments refunds tickets. A refund that names no
// line counts if she has ever had tickets in the sale, because a void removes their line.
void confirm_if_ticket_refund(const Sale& sale, Party& buyer, std::size_t position,
                              const RecordPayment& payment, const BillingContext& context);

// Queues a correction if the buyer was mailed about this entry of hers, which has been undone.
void correct_if_confirmed(const Sale& sale, const Party& buyer, std::size_t position,
                          const BillingContext& context);

// The standing seats that each holder has bought. It reads all orders.
using SeatsByBuyer = std::map<AccountNumber, std::int64_t>;
SeatsByBuyer seats_by_buyer(const Sale& sale, const AccountTable& accounts);

// Queues one mail for each buyer whose number of seats differs from `before`.
void confirm_changed_seats(const Sale& sale, SeatsByBuyer before, const BillingContext& context);

}  // namespace gavel::auction
