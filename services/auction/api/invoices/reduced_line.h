#pragma once

#include <string>

#include "services/auction/rules/invoice_sums.h"

namespace gavel {
class Fields;
}

// How requests and responses name the line that a discount or a refund reduces.
namespace gavel::auction {

// Reads `line` with `quantity` and `seats`, or `auction_id` with `premium`. Throws HTTPError 400.
ReducedLine read_reduced_line(const Fields& fields);
// The same for a refund. Without the field `premium`, it may return a lot's price and its premium.
ReducedLine read_refunded_line(const Fields& fields);
// Reads `reduce_price`. If the refund names a line, the field defaults to true and must not be
// false. Throws HTTPError 400.
bool read_reduce_price(const Fields& fields, const ReducedLine& reduced);
// True if the request for a refund does not say whether the buyer owes the amount again.
bool is_refund_undecided(const Fields& fields, const ReducedLine& reduced);
// Appends an object with the members that read_reduced_line() reads, except `seats`.
// REQUIRES: reduced.names_line()
void append_reduced_line(std::string& out, const ReducedLine& reduced);

}  // namespace gavel::auction
