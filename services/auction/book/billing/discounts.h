#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "services/auction/book/actions/ledger_actions.h"
#include "services/auction/book/outcome.h"
#include "services/auction/book/sale/sale.h"

// The discounts that a command gives a buyer. One that names a line has that line's tax rate, and
// lasts only as long as the line.
namespace gavel::auction {

struct CardTable;

struct Discounts {
    OutcomeCode code = OutcomeCode::accepted;
    // The lines have no ids yet. If `code` is a refusal, they hold the part that is still possible,
    // because a refund to a card must be recorded even if its line has changed in the meantime.
    std::vector<InvoiceLine> lines = {};
};

// If the command gives neither a line nor a tax rate, the discount applies to the invoice's only
// line. If there is no such line, it is divided among the tax rates. With `includes_tax`, which is
// true from format 36 on, such a discount lowers the total by exactly its amount.
Discounts discounts_for_line(const Sale& sale, const Party& buyer, const AddInvoiceLine& add,
                             bool includes_tax);
// They lower the total by `gross`, which is positive. REQUIRES: reduced.names_line()
Discounts discounts_for_refund(const Sale& sale, const Party& buyer, std::int64_t gross,
                               const ReducedLine& reduced);
// The discounts that a refund with `reduces_price` gives; none for other payments. Unless the
// refund refers to a line, the part that only returns an overpayment gives no discount.
Discounts discounts_for_payment(const Sale& sale, const Party& buyer, const RecordPayment& payment);

// The buyer with the discounts that pending refunds to cards will give on single lines.
Party with_pending_refunds(const Sale& sale, Party buyer, const CardTable& cards);

// Call it when the buyer keeps a lot at a lower price. The new price already contains the
// reductions that she was given on the lot, so they shrink by as much as its price and its premium
// have fallen. This includes the reductions that pending refunds to cards would give.
void absorb_discounts(const Sale& sale, Party& buyer, AuctionId lot, std::int64_t former_price,
                      CardTable& cards);

// The buyer's discounts on the whole bill by tax rate, as positive sums. Those that this act has
// added are left out.
std::map<Percent, std::int64_t> discounts_beside(const Party& buyer, std::uint64_t act);
// Gives the buyer back a refund's Payment::displaced_discounts.
void restore_discounts(Party& buyer, const std::map<Percent, std::int64_t>& displaced);

// Shrinks or removes the buyer's discounts, the newest first, until neither a line nor the total is
// negative.
void shrink_discounts(const Sale& sale, Party& buyer);

}  // namespace gavel::auction
