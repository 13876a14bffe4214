#pragma once

#include <algorithm>
#include <cstdint>

#include "common/base/money.h"
#include "services/auction/rules/auction_rules.h"

namespace gavel::auction {

// The amounts that a bid on a lot can have, in units of Money. With the rule `bids_on_steps`, these
// are the starting bid and each amount that is one increment above another of them. Without it,
// they are all amounts that the currency can express.
class Steps {
  public:
    // Borrows the rules.
    Steps(const AuctionRules& rules, Money starting_bid)
        : rules_(rules), first_(starting_bid.units) {}

    // The highest step that is not above the amount. Below the first step, the rule does not apply.
    std::int64_t at_most(std::int64_t units) const {
        if (!applies_at(units)) return units - units % rules_.smallest_units();
        std::int64_t step = first_;
        for (const Increments::Row& row : rules_.increments.rows) {
            if (step >= row.below_units) continue;
            step += (std::min(units, row.below_units - 1) - step) / row.step_units * row.step_units;
            if (row.step_units > units - step) break;
            step += row.step_units;
        }
        return step;
    }
    std::int64_t above(std::int64_t units) const {
        const std::int64_t step = at_most(units);
        return step + (applies_at(units) ? rules_.increments.step_units_at({step})
                                         : rules_.smallest_units());
    }
    std::int64_t below(std::int64_t units) const { return at_most(units - 1); }
    bool has(std::int64_t units) const { return at_most(units) == units; }
    // The lowest bid that meets the reserve.
    std::int64_t for_reserve() const {
        const std::int64_t reserve = rules_.reserve.value_or(Money()).units;
        return !applies_at(reserve) || has(reserve) ? reserve : above(reserve);
    }

  private:
    bool applies_at(std::int64_t units) const { return rules_.bids_on_steps && units >= first_; }

    const AuctionRules& rules_;
    std::int64_t first_;
};

}  // namespace gavel::auction
