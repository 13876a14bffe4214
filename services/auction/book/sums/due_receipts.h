#pragma once

#include <cstdint>
#include <vector>

#include "services/auction/book/sums/gifts.h"

// Which gift receipts a buyer must get, from format 28 on.
namespace gavel::auction {

// A receipt stays in force as long as its lines are unchanged and paid. Each other receipt gets its
// own correction, so no gift moves to another name or date. A settled invoice gets a further
// receipt for its new gifts. The result also contains the waiting receipts, with their present
// amounts.
//
// `donated_us` is the time of a new donation that a credit pays; 0: a payment came after it.
// `undone_act` is the act that has just been taken back, or 0. Even if the invoice is open, the
// receipts that this act has added are then withdrawn, and those that it has withdrawn return.
std::vector<DueReceipt> due_receipts(const Sale& sale, const Party& buyer, std::int64_t donated_us,
                                     std::uint64_t undone_act = 0);

// The receipts that replace all those in force when the desk asks for it. With `renames`, they take
// the buyer's present name, and those of the same year are joined.
std::vector<DueReceipt> replacements(const Party& buyer, bool renames);

}  // namespace gavel::auction
