#pragma once

#include <string>

#include "services/auction/book/auction_book.h"

namespace gavel::auction {

// Returns the entry to which a refusal applies, like "other_invoices[0]", or "" if there is none.
// An outcome does not record the entry, so it is derived from the present state of the sale.
std::string refused_entry(const Sale& sale, const RecordPayment& payment, OutcomeCode code);

}  // namespace gavel::auction
