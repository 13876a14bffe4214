#include "services/auction/book/decisions/reserve_warning.h"

#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

// True if everybody can see that the lot's own price meets its reserve. A copy never shows that.
bool shows_reserve_met(const Auction& lot) {
    const std::optional<Money>& reserve = lot.rules_or_plain().reserve;
    const bool has_price = is_over(lot.status) || !lot.highest_bidder().empty();
    return reserve && has_price && hammer_price(lot) >= *reserve;
}

}  // namespace

ReserveWarning reserve_warning(const Auction& lot, Money price, bool is_for_clerk) {
    const std::optional<Money> reserve = agreed_reserve(lot);
    if (!reserve) return ReserveWarning::none;
    if (!is_for_clerk) return price < *reserve ? ReserveWarning::below : ReserveWarning::none;
    const bool is_high_enough = shows_reserve_met(lot) && price >= hammer_price(lot);
    return is_high_enough ? ReserveWarning::none : ReserveWarning::may_be_below;
}

// A proof does not record `force`. The commands that replay it have no caller, and so need none.
bool needs_force_for_reserve(const AuctionBook& book, const Auction& lot, Money price,
                             const Command& command) {
    return command.rules_version >= Command::rules_of_0_8 && command.caller &&
           reserve_warning(lot, price, is_clerk(book.accounts(), *command.caller)) !=
               ReserveWarning::none;
}

}  // namespace gavel::auction
