#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "services/auction/book/sale/sale.h"

// What a buyer has given, and which receipt that needs.
namespace gavel::auction {

// Returns the part of a sold lot's price that goes to its consignor. Only the commission is
// deducted, not the tax on it, because the house does not keep that tax either.
std::int64_t passed_on(const Sale& sale, const LedgerLot& lot);

// The gifts on the invoice as it is now, paid or not. For a consigned lot, only the part that the
// house keeps can be a gift. A fee that the house keeps of returned units is not a gift.
Gifts gifts_of(const Sale& sale, const Party& buyer);

// True if each certified line is among the present ones, with the same amounts.
bool has_unchanged_lines(const Gifts& certified, const Gifts& now);

// The sum of the gifts whose receipts wait for the buyer's name.
Units waiting_gift(const Party& buyer);

// A receipt that a buyer must get (due_receipts.h).
struct DueReceipt {
    Gifts gifts;
    std::vector<std::size_t> replaces = {};  // positions in Party::receipts
    // The position of the receipt whose name and address it keeps. Otherwise a small refund would
    // be enough to get a receipt for the same gift in a second name.
    std::optional<std::size_t> named_as = {};
};

// ---- Before format 28, when one receipt replaced all wrong ones ---------------------------------

// Nothing if the receipts in force are right. `donated_us` is as in due_receipts().
// `replaces_all`: no receipt stays, as after a correction of the name.
std::optional<DueReceipt> joint_receipt(const Sale& sale, const Party& buyer,
                                        std::int64_t donated_us, bool replaces_all = false);

// ---- Before format 22, when receipts were computed on each read --------------------------------

// The gift as format 21 computed it, which included the part of a price that goes to the consignor.
Units gift_of_format_21(const Sale& sale, const Party& buyer);

// True if the buyer's credit covers a gift that was made after the last payment. Receipts were sent
// on payment, so no payment has triggered one for this gift.
bool has_prepaid_gift(const Sale& sale, const Party& buyer);

// The receipt of a settled invoice with gifts, without a number, an addressee and a profile.
std::optional<GiftReceipt> unnumbered_receipt(const Sale& sale, const Party& buyer);

}  // namespace gavel::auction
