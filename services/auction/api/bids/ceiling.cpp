#include "services/auction/api/bids/ceiling.h"

#include <utility>
#include <variant>

#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/fields.h"

namespace gavel::auction {

std::optional<Money> read_ceiling(const nlohmann::json& request) {
    const auto amount = Fields(request).find("amount");
    return amount ? std::optional(amount->money()) : std::nullopt;
}

std::optional<Outcome> check_and_remove_ceiling(Command& command, const AuctionBook& book) {
    const Auction* const lot = book.find(auction_of(command.action));
    std::optional<Money> ceiling;
    std::optional<Money> price;
    if (auto* const purchase = std::get_if<BuyNow>(&command.action)) {
        ceiling = std::exchange(purchase->ceiling, std::nullopt);
        if (lot != nullptr && !is_over(lot->status)) price = purchase_price(*lot, command.time_us);
    } else if (auto* const answer = std::get_if<AnswerLotOffer>(&command.action)) {
        ceiling = std::exchange(answer->ceiling, std::nullopt);
        const LotOffer* const offer = lot != nullptr && lot->settlement
                                          ? lot->settlement->open_offer(command.time_us)
                                          : nullptr;
        if (offer != nullptr) price = offer->price;
    }
    if (!ceiling || !price || *price <= *ceiling || book.first_outcome(command)) return {};
    Outcome refused = outcome_for(*lot, OutcomeCode::price_changed);
    refused.index = book.last_index();
    return refused;
}

}  // namespace gavel::auction
