#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/auction/book/actions/ledger_actions.h"
#include "services/auction/book/outcome.h"
#include "services/auction/book/sale/sale.h"

// The discounts that a command gives a buyer. One that names a line has that line's tax rate, and
// lasts only as long as the line.
namespace gavel::auction {

struct CardTable;

// True for a discount that names no line.
bool is_for_bill(const InvoiceLine& line);
// Null if the discount is for the whole bill, or the lines lack the one that it names.
const InvoiceLine* find_reduced(const std::vector<InvoiceLine>& lines, const ReducedLine& reduced);
// The sum of the buyer's discounts that name this line; positive.
std::int64_t reduction_of(const Party& buyer, const InvoiceLine& line);
// The text of an order's line for another quantity, like "2 × Seat".
std::string text_of_units(const Ledger& ledger, const InvoiceLine& line, std::int64_t quantity);

struct Discounts {
    OutcomeCode code = OutcomeCode::accepted;
    // The lines have no ids yet. If `code` is a refusal, they hold the part that is still possible,
    // because a refund to a card must be recorded even if its line has changed in the meantime.
    std::vector<InvoiceLine> lines = {};
};

// If the command gives neither a line nor a tax rate, the discount applies to the invoice's only
// line. If there is no such line, it is divided among the tax rates.
Discounts discounts_for_line(const Sale& sale, const Party& buyer, const AddInvoiceLine& add);
// They lower the total by `gross`, which is positive. REQUIRES: reduced.names_line()
Discounts discounts_for_refund(const Sale& sale, const Party& buyer, std::int64_t gross,
                               const ReducedLine& reduced);
// The discounts that a refund with `reduces_price` gives; none for other payments. Unless the
// refund refers to a line, the part that only returns an overpayment gives no discount.
Discounts discounts_for_payment(const Sale& sale, const Party& buyer, const RecordPayment& payment);

// The buyer with the discounts that pending refunds to cards will give on single lines.
Party with_pending_refunds(const Sale& sale, Party buyer, const CardTable& cards);

// These two adjust the discounts after a line was removed, or its amount or tax rate changed.
void fit_discounts_to_lines(const Sale& sale, Party& buyer);
// The part of a discount for the whole bill that would make a tax negative moves to other rates.
void fit_discounts_to_rates(const Sale& sale, Party& buyer);

}  // namespace gavel::auction
