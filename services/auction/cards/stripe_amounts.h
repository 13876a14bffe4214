#pragma once

#include <cstdint>
#include <optional>

#include "common/base/currency.h"
#include "services/auction/rules/invoice_sums.h"

namespace gavel::auction {

// Converts between units of Money and Stripe's amounts (https://docs.stripe.com/currencies).
class StripeAmounts {
  public:
    explicit StripeAmounts(const Currency& currency);

    bool can_express(std::int64_t units) const { return units % step_units_ == 0; }
    // Rounds up to the next amount that Stripe takes.
    std::int64_t amount_of(std::int64_t units) const;
    // Nothing unless it is a positive amount that the ledger can hold.
    std::optional<std::int64_t> units_of(std::int64_t amount) const;
    // Stripe may still refuse it, since its limits also depend on the house's bank account.
    bool can_charge(Units balance) const;

  private:
    std::int64_t smallest_units_;  // units of Money in the currency's smallest amount
    std::int64_t units_in_one_;    // units of Money in a Stripe amount of 1
    std::int64_t step_units_;
    std::int64_t least_amount_ = 1;
    std::int64_t most_amount_ = 99'999'999;
};

}  // namespace gavel::auction
