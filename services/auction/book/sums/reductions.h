#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/sale/ledger.h"

// Which line of an invoice a discount reduces, and by how much.
namespace gavel::auction {

bool is_named_by(const InvoiceLine& line, const ReducedLine& reduced);
// True for a discount that names no line.
bool is_for_bill(const InvoiceLine& line);
// Null if the discount is for the whole bill, or the lines lack the one that it names.
const InvoiceLine* find_reduced(const std::vector<InvoiceLine>& lines, const ReducedLine& reduced);
// The sum of the buyer's discounts that name this line, without tax; positive.
std::int64_t reduction_of(const Party& buyer, const InvoiceLine& line);
// The line as these discounts have left it.
InvoiceLine after_reductions(const Party& buyer, InvoiceLine line);
// What each line of the buyer's position still costs with tax, by kind and id: the most that a
// refund of it can return. The cost of a lot's price includes that of its premium.
using LineCosts = std::map<std::pair<LineKind, std::uint64_t>, Units>;
LineCosts costs_of_lines(const Party& buyer, const Charges& position, std::int64_t step);
// The text of an order's line for another quantity, like "2 × Seat".
std::string text_of_units(const Ledger& ledger, const InvoiceLine& line, std::int64_t quantity);

}  // namespace gavel::auction
