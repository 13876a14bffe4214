#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "services/contract/limits.h"

namespace gavel::auction {

// The lots to which an account's limit applies together: those of one sale, or those of one
// currency that have no sale. The value is a sale's id, or comes from scope_of_currency().
// Snapshots store these values.
using LimitScope = std::uint64_t;

// Lots that left the book before there were scopes.
inline constexpr LimitScope unknown_currency = 0;
inline constexpr LimitScope first_currency_scope = LimitScope{1} << 63;
// Added to the scope of a currency for its lots that are marked as paid.
inline constexpr LimitScope paid_lots = LimitScope{1} << 62;

// REQUIRES: a code of ISO 4217, or "" for lots without a currency.
inline LimitScope scope_of_currency(std::string_view code) {
    LimitScope letters = 0;
    for (const char letter : code) letters = letters << 8 | static_cast<unsigned char>(letter);
    return first_currency_scope | letters;
}

inline bool is_sale(LimitScope scope) {
    return scope != unknown_currency && scope < first_currency_scope;
}

// True if the lots of this scope no longer use up a limit.
inline bool is_released(LimitScope scope) {
    return scope == unknown_currency || (!is_sale(scope) && (scope & paid_lots) != 0);
}

// REQUIRES: !is_sale(scope) && !is_released(scope)
inline std::string currency_of_scope(LimitScope scope) {
    std::string code;
    for (scope &= ~first_currency_scope; scope != 0; scope >>= 8) {
        code.insert(code.begin(), static_cast<char>(scope & 0xff));
    }
    return code;
}

// The sums that one account has committed to pay, in units of Money.
class Commitments {
  public:
    struct Sum {
        LimitScope scope = unknown_currency;
        std::int64_t units = 0;  // never 0
    };

    void add(LimitScope scope, std::int64_t units) {
        auto sum = std::partition_point(sums_.begin(), sums_.end(),
                                        [scope](const Sum& other) { return other.scope < scope; });
        if (sum == sums_.end() || sum->scope != scope) sum = sums_.insert(sum, {scope, 0});
        sum->units += units;
        if (sum->units == 0) sums_.erase(sum);
    }
    // What counts against the limit for a lot of this scope.
    std::int64_t open_in(LimitScope scope) const {
        return sum_if([scope](LimitScope other) { return other == scope; });
    }
    // The same with the released lots, which counted before format 36.
    std::int64_t in(LimitScope scope) const {
        return sum_if([scope](LimitScope other) {
            return other == scope ||
                   (!is_sale(scope) && (other == unknown_currency || other == (scope | paid_lots)));
        });
    }
    // Of all currencies together.
    std::int64_t without_sales() const {
        return sum_if([](LimitScope scope) { return !is_sale(scope); });
    }
    // By scope.
    const std::vector<Sum>& sums() const { return sums_; }

  private:
    // The sum is capped far above any limit, so that adding many currencies cannot overflow.
    template <class Counts>
    std::int64_t sum_if(Counts counts) const {
        std::int64_t units = 0;
        for (const Sum& sum : sums_) {
            if (counts(sum.scope))
                units = std::min(units + sum.units, 2 * limits::max_committed_units);
        }
        return units;
    }

    std::vector<Sum> sums_;
};

}  // namespace gavel::auction
