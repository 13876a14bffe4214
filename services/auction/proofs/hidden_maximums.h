#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/money.h"
#include "services/auction/rules/rising_price.h"
#include "services/auction/rules/steps.h"

namespace gavel::auction {

// Chooses amounts for the maximums that a proof does not open, in one replay of a lot. Pure.
//
// No price has reached such a maximum while it stood, so its bidder led all that time. The highest
// possible amount gives the same prices, with two exceptions:
//
// - A reserve that was lowered later, and did not lift the price, is above the maximum.
// - A late retraction takes back the bidder's latest offer that was not idle, and the proof does
//   not show which maximums were raises. It also drops the idle ones, which decides what a later
//   void removes. The first guess takes the first hidden maximum of a leader as a raise, and the
//   following ones as idle.
//
// Each of these places gives another Guess, which the check tries if the replay fails. A guess that
// leads to all prices of the proof shows that the lines can be true.
class HiddenMaximums {
  public:
    // The maximums of the acts from `first_act` to `last_act` are at most `units`.
    struct Ceiling {
        std::uint64_t first_act = 0;
        std::uint64_t last_act = 0;
        std::int64_t units = 0;
        bool operator<(const Ceiling& other) const {
            return std::tie(first_act, last_act, units) <
                   std::tie(other.first_act, other.last_act, other.units);
        }
    };
    // The differences from the first guess. Maximums are numbered among the hidden ones.
    struct Guess {
        std::set<std::size_t> raises = {};
        std::set<std::size_t> idle = {};
        std::set<Ceiling> ceilings = {};
        std::uint64_t from_act = 0;  // other guesses cover the choices of earlier acts
        bool operator<(const Guess& other) const {
            return std::tie(raises, idle, ceilings) <
                   std::tie(other.raises, other.idle, other.ceilings);
        }
    };

    // Borrows `prices`, which has the price after each act, or 0 where nobody leads.
    HiddenMaximums(Guess guess, const std::vector<Money>& prices)
        : guess_(std::move(guess)), prices_(&prices) {}

    // The lower one of `most` and the ceilings for a maximum of this act.
    Money capped(std::uint64_t act, Money most) const;
    // In the replay, a maximum has lifted the price to the reserve. In the proof, none has.
    void note_unreached_reserve(std::uint64_t act, Money reserve, const Steps& steps);

    // The other functions are for lots with retractions.

    // The amount of the next hidden maximum. `most` is the highest possible one, and `leading` the
    // leader's maximum before the act.
    Money next(std::uint64_t act, const std::string& bidder, Money most, Money leading,
               const Steps& steps);
    // The next offer, if its amount is known.
    void note_known(std::uint64_t act, const Offer& offer);
    // Before a retraction is applied.
    void note_retraction(std::uint64_t act, const std::string& bidder);
    // A retraction or a correction has removed so many offers of the bidder that were not idle.
    void note_removal(std::uint64_t act, const std::string& bidder, std::size_t count);

    // Each call returns another guess to try if this one has failed, the latest choice first.
    std::optional<Guess> take_alternative();

  private:
    // An offer of the leader that was not idle, from the first hidden maximum on.
    struct Step {
        Money maximum;                              // the leader's after it
        std::optional<std::size_t> last_idle = {};  // the last hidden maximum before the next step
    };
    struct Choice {
        std::uint64_t act = 0;
        std::optional<std::size_t> raise = {};
        std::optional<std::size_t> idle = {};
        std::optional<Ceiling> ceiling = {};
    };

    Money price_after(std::uint64_t act) const { return prices_->at(act - 1); }
    Money first_amount(std::uint64_t act, Money most, Money leading, const Steps& steps) const;
    void add(const Choice& choice);

    Guess guess_;
    const std::vector<Money>* prices_;
    std::size_t count_ = 0;
    std::string leader_;
    std::vector<Step> steps_;
    // The hidden maximum of the first step, if a known one of its bidder may have been higher.
    std::optional<std::size_t> doubtful_;
    // The highest known maximum of this act, which `leading` does not include yet.
    std::uint64_t known_act_ = 0;
    Money known_;
    std::vector<Choice> choices_;
};

}  // namespace gavel::auction
