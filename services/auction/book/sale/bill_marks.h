#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/auction/rules/invoice_sums.h"

// What a card payment or refund tells the provider about the buyer's bill, so that a restored house
// can read it back (services/auction/cards/README.md).
namespace gavel::auction {

// One line of the bill. It describes a state and not a change, so applying it twice does no harm.
// After a restore the same number can belong to another order, line or item. The time at which each
// was made tells them apart.
struct LineMark {
    LineKind kind = LineKind::item;
    std::uint64_t id = 0;      // the first id of an order, or InvoiceLine::id
    std::int64_t time_us = 0;  // Order::time_us, or InvoiceLine::added_us
    std::int64_t units = 0;    // without tax and discounts
    Percent tax = 0;
    std::int64_t reduced = 0;  // the sum of its discounts
    // The refund is for this line, and the mark shows the line after the refund has succeeded.
    bool is_refunded = false;
    // The rest is for orders, as in Order and Item.
    std::uint32_t item = 0;
    std::int64_t item_created_us = 0;
    std::string name = {};
    std::int64_t quantity = 1;
    std::int64_t returned = 0;
    bool is_void = false;
    bool is_prepaid = false;
    bool shows_name = false;
    bool is_by_desk = false;
    std::int64_t seats = 0;     // never 0 for a free ticket, which is the only line without `units`
    bool includes_tax = false;  // then so do `units` and `reduced`

    std::int64_t seats_per_unit() const { return seats == 0 ? 1 : seats; }
    bool is_order() const { return kind == LineKind::item || kind == LineKind::gift; }
    bool is_same_line(const LineMark& other) const;
    // The provider's dashboard can edit metadata, so a mark that was read there may be anything.
    bool is_valid() const;
    bool operator==(const LineMark&) const = default;
};

struct BillMarks {
    std::vector<LineMark> lines = {};  // at most limits::max_marked_lines
    // The rest is for refunds.
    bool reduces_price = false;
    std::int64_t quantity = 0;  // of the units that the refund returns
    bool is_of_credit = false;  // the invoice had a credit of at least the refund's amount
    bool operator==(const BillMarks&) const = default;
};

}  // namespace gavel::auction
