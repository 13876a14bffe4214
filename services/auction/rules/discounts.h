#pragma once

#include <cstdint>
#include <vector>

#include "services/auction/rules/invoice_sums.h"

// The arithmetic of discounts. `step` is as in invoice_sums.h.
namespace gavel::auction {

// What a discount takes off a net sum and its tax.
Units saved_by(Units discount, LinesAtRate lines, std::int64_t step);

// The largest discount up to `most` that takes at most `gross` off a net sum and its tax.
Units largest_discount(const LinesAtRate& lines, Units most, Units gross, std::int64_t step);

// The part of a discount of `gross` that is tax, on a line whose price includes tax. `line` is what
// earlier discounts have left of it. REQUIRES: 0 <= gross <= line.priced_units()
std::int64_t tax_of_discount(const InvoiceLine& line, std::int64_t gross, std::int64_t step);

// Discounts, without ids, that lower the total by exactly `gross`. Each tax rate bears its share,
// and any remainder from rounding becomes an untaxed discount. REQUIRES: `gross` is at most the
// total
std::vector<InvoiceLine> discounts_for(const Charges& position, Units gross, std::int64_t step);

// Discounts, without ids, that add up to `net`. Each tax rate bears its share of the net sums.
std::vector<InvoiceLine> divided_discount(const Charges& position, std::int64_t net,
                                          std::int64_t step);

}  // namespace gavel::auction
