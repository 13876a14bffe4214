#include "services/auction/api/reserve_warning.h"

#include <utility>

#include "services/auction/api/answers.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// True if everybody can see that the lot's own price meets its reserve. A copy never shows that.
bool shows_reserve_met(const Auction& lot) {
    const std::optional<Money>& reserve = lot.rules_or_plain().reserve;
    const bool has_price = is_over(lot.status) || !lot.highest_bidder().empty();
    return reserve && has_price && hammer_price(lot) >= *reserve;
}

// The credential can have ended since the command was admitted.
CallingAccount present_account(AuctionHouse& house, const Caller& sender) {
    try {
        return find_account(sender, house.live().book().accounts(), house.clock().now_us());
    } catch (const HTTPError&) {
        return {};
    }
}

}  // namespace

ReserveWarning reserve_warning(const Auction& lot, Money price, const CallingAccount& caller) {
    const std::optional<Money> reserve = agreed_reserve(lot);
    if (!reserve) return ReserveWarning::none;
    if (caller.role == Role::manager) {
        return price < *reserve ? ReserveWarning::below : ReserveWarning::none;
    }
    const bool is_high_enough = shows_reserve_met(lot) && price >= hammer_price(lot);
    return is_high_enough ? ReserveWarning::none : ReserveWarning::may_be_below;
}

Render with_reserve_warning(AuctionHouse& house, const JSONRequest& request,
                            Money (*price_of)(const Auction&), Render render) {
    return [&house, id = auction_id_of(request), sender = request.caller(), price_of,
            render = std::move(render)](const Outcome& outcome) {
        Response response = render(outcome);
        if (outcome.code != OutcomeCode::accepted) return response;
        const Auction* const lot = house.live().find(id);
        const Auction* const sold = house.live().find(outcome.auction_id);
        // A repeated request can find that the result has been voided since.
        if (lot == nullptr || sold == nullptr || price_of(*sold) == Money()) return response;
        const ReserveWarning warning =
            reserve_warning(*lot, price_of(*sold), present_account(house, sender));
        if (warning == ReserveWarning::none) return response;
        response.headers.set("Gavel-Warning", warning == ReserveWarning::below
                                                  ? "the price is below the lot's reserve"
                                                  : "the price may be below the lot's reserve");
        return response;
    };
}

}  // namespace gavel::auction
