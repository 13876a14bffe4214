#pragma once

#include <cstdint>

#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

enum class CardMode : std::uint8_t { off, test, live };

// Which cards the house's sales accept with the present key. A rehearsal accepts only test cards.
// Any other sale accepts only real ones, unless the server has STRIPE_TEST_SALES.
struct CardModes {
    CardMode of_sales = CardMode::off;
    CardMode of_rehearsals = CardMode::off;

    CardMode in(const Sale& sale) const {
        return sale.details.is_rehearsal ? of_rehearsals : of_sales;
    }
};

}  // namespace gavel::auction
