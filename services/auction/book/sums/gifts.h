#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "services/auction/book/sale/sale.h"

// What a buyer has given, and which receipt that needs.
namespace gavel::auction {

// The gifts on the invoice as it is now, paid or not. For a consigned lot, only the part that the
// house keeps can be a gift.
Gifts gifts_of(const Sale& sale, const Party& buyer);

// The next receipt of a buyer.
struct DueReceipt {
    Gifts gifts;
    std::vector<std::size_t> replaces;  // positions in Party::receipts
};
// A receipt stays in force as long as its lines are unchanged and paid. A settled invoice gets a
// further receipt for its new gifts only. Nothing if the receipts in force are right.
//
// `donated_us` is the time of a new donation that a credit pays; 0: a payment came after it.
// `allocates_payments`: as in GiftDates.
// `replaces_all`: no receipt stays, as after a correction of the name.
std::optional<DueReceipt> due_receipt(const Sale& sale, const Party& buyer, std::int64_t donated_us,
                                      bool allocates_payments, bool replaces_all = false);

// ---- Before format 22, when receipts were computed on each read --------------------------------

// The gift as format 21 computed it, which included the part of a price that goes to the consignor.
Units gift_of_format_21(const Sale& sale, const Party& buyer);

// True if the buyer's credit covers a gift that was made after the last payment. Receipts were sent
// on payment, so no payment has triggered one for this gift.
bool has_prepaid_gift(const Sale& sale, const Party& buyer);

// The receipt of a settled invoice with gifts, without a number, an addressee and a profile.
std::optional<GiftReceipt> unnumbered_receipt(const Sale& sale, const Party& buyer);

}  // namespace gavel::auction
