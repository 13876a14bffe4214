#pragma once

#include <cstdint>

#include "common/base/money.h"

namespace gavel {

// The prices of a lot with `units` are per unit, and the buyer takes all units. Limits, totals,
// invoices, the settlement and mails all use this function for the amount owed.
inline Money amount_due(Money price, std::int64_t units) {
    price.units *= units;
    return price;
}

}  // namespace gavel
