#pragma once

#include <cstddef>
#include <optional>

#include "services/auction/book/billing/context.h"
#include "services/auction/book/outcome.h"

// Takes back the desk's mistakes. An *act* is all that one request has entered: payments on one or
// more bills, a round-up, the discounts of a refund with the seats that they return, and a
// hand-over. Each of them has the index of the request's log entry as its `act`.
namespace gavel::auction {

// Takes back the whole act of an entry, or nothing. An entry from before format 35 is an act by
// itself. `sale` is null if there is none.
Outcome decide(Sale* sale, const UndoPayment& undo, const BillingContext& context);

// Makes the party's last entry the undo of the one at `position`. From format 35 on, it announces
// that, and returns the undone entry as webhooks get it.
std::optional<UndoneEntry> pair_undo(const Sale& sale, Party& party, Side side,
                                     std::size_t position, const BillingContext& context);

}  // namespace gavel::auction
