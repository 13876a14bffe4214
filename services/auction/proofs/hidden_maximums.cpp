#include "services/auction/proofs/hidden_maximums.h"

#include <algorithm>
#include <iterator>

namespace gavel::auction {

Money HiddenMaximums::capped(std::uint64_t act, Money most) const {
    for (const Ceiling& ceiling : guess_.ceilings) {
        if (act < ceiling.first_act || act > ceiling.last_act) continue;
        most.units = std::min(most.units, ceiling.units);
    }
    return most;
}

// Records the alternative that the latest maximums were below the reserve. It covers only the acts
// since the price was last at the ceiling or above, because an earlier maximum cannot both still
// stand and be below the reserve.
void HiddenMaximums::note_unreached_reserve(std::uint64_t act, Money reserve, const Steps& steps) {
    Ceiling ceiling{act + 1, act, steps.below(reserve.units)};
    while (ceiling.first_act > 1 && price_after(ceiling.first_act - 1).units < ceiling.units) {
        --ceiling.first_act;
    }
    choices_.push_back({.act = act, .ceiling = ceiling});
}

Money HiddenMaximums::next(std::uint64_t act, const std::string& bidder, Money most, Money leading,
                           const Steps& steps) {
    const std::size_t number = count_++;
    // The guess says that this maximum is idle. It must be above the price, so the lowest such
    // amount is the one most certain to be idle.
    if (guess_.idle.contains(number)) return {steps.above(price_after(act).units)};
    if (steps_.empty() || bidder != leader_) {
        if (known_act_ == act) leading = std::max(leading, known_);
        leader_ = bidder;
        steps_ = {{first_amount(act, most, leading, steps)}};
        doubtful_ = leading > price_after(act) ? std::optional(number) : std::nullopt;
    } else if (guess_.raises.contains(number)) {
        steps_.push_back({{steps.above(steps_.back().maximum.units)}});
    } else {
        steps_.back().last_idle = number;
    }
    return steps_.back().maximum;
}

// Chooses the amount of a leader's first hidden maximum. It leaves room below `most` for the raises
// that the guess assumes later, but stays above the prices that the maximum may have to withstand.
Money HiddenMaximums::first_amount(std::uint64_t act, Money most, Money leading,
                                   const Steps& steps) const {
    const auto raises = std::distance(guess_.raises.lower_bound(count_), guess_.raises.end());
    if (raises == 0) return most;
    Money highest = leading;
    for (; act <= prices_->size() && price_after(act) < most; ++act) {
        highest = std::max(highest, price_after(act));
    }
    std::int64_t with_room = most.units;
    for (auto raise = raises; raise > 0; --raise) with_room = steps.below(with_room);
    return {std::min(most.units, std::max(with_room, steps.above(highest.units)))};
}

// A maximum with a known amount is below the hidden ones that stand, so it is idle and adds no
// step. A plain bid is never idle.
void HiddenMaximums::note_known(std::uint64_t act, const Offer& offer) {
    if (offer.is_maximum) {
        known_ =
            std::exchange(known_act_, act) == act ? std::max(known_, offer.amount) : offer.amount;
    } else if (!steps_.empty() && offer.bidder == leader_) {
        steps_.push_back({steps_.back().maximum});
    }
}

// Records two alternatives to the guess. The first hidden maximum may have been idle, in which case
// the retraction drops it. And the last idle maximum may have been a raise, which may be recent
// enough to allow a retraction that the rules would otherwise refuse.
void HiddenMaximums::note_retraction(std::uint64_t act, const std::string& bidder) {
    if (steps_.empty() || bidder != leader_) return;
    if (doubtful_) add({.act = act, .idle = std::exchange(doubtful_, std::nullopt)});
    if (steps_.back().last_idle) add({.act = act, .raise = steps_.back().last_idle});
}

// Records an alternative: a maximum after the removed step that was assumed to be idle may have
// been a raise. In that case the act has removed that maximum instead.
void HiddenMaximums::note_removal(std::uint64_t act, const std::string& bidder, std::size_t count) {
    if (steps_.empty() || bidder != leader_) return;
    if (count == 1 && steps_.back().last_idle) add({.act = act, .raise = steps_.back().last_idle});
    steps_.resize(steps_.size() - std::min(count, steps_.size()));
}

void HiddenMaximums::add(const Choice& choice) {
    if (choice.act >= guess_.from_act) choices_.push_back(choice);
}

std::optional<HiddenMaximums::Guess> HiddenMaximums::take_alternative() {
    if (choices_.empty()) return std::nullopt;
    const Choice choice = choices_.back();
    choices_.pop_back();
    Guess other = guess_;
    other.from_act = choice.act;
    if (choice.raise) other.raises.insert(*choice.raise);
    if (choice.idle) other.idle.insert(*choice.idle);
    if (choice.ceiling) other.ceilings.insert(*choice.ceiling);
    return other;
}

}  // namespace gavel::auction
