#include "services/auction/book/command.h"

#include <type_traits>
#include <utility>

namespace gavel::auction {

Action::Action() = default;
Action::Action(const Action& other) = default;
Action::Action(Action&& other) noexcept = default;
Action::~Action() = default;

Action& Action::operator=(const Action& other) {
    return *this = Action(other);
}

Action& Action::operator=(Action&& other) noexcept = default;

bool Action::operator==(const Action& other) const {
    return static_cast<const ActionVariant&>(*this) == other;
}

AuctionId auction_of(const Action& action) {
    return visit_requested(action, [](const auto& known) -> AuctionId {
        if constexpr (requires { known.auction_id; }) return known.auction_id;
        return 0;
    });
}

std::optional<Ballot::Kind> voted_kind(const Action& action) {
    if (const auto* const prepare = std::get_if<PrepareTransaction>(&action)) {
        const bool creates = std::holds_alternative<CreateAuction>(prepare->action);
        return creates ? Ballot::Kind::create : Ballot::Kind::close;
    }
    if (std::holds_alternative<CreateAuction>(action)) return Ballot::Kind::create;
    if (std::holds_alternative<CloseAuction>(action)) return Ballot::Kind::close;
    const auto* const correct = std::get_if<CorrectAuction>(&action);
    const bool edits =
        std::holds_alternative<EditAuction>(action) || (correct != nullptr && correct->amendment);
    return edits ? std::optional(Ballot::Kind::edit) : std::nullopt;
}

Outcome restored_outcome(Outcome stored, const Action& action) {
    const auto is_on_sale = []<class T>(const T& known) {
        if constexpr (requires { known.sale_id; }) return !std::is_same_v<T, CreateAuction>;
        return std::is_same_v<T, CreateSale>;
    };
    if (stored.auction_id != 0 && std::visit(is_on_sale, action)) {
        stored.sale_id = std::exchange(stored.auction_id, 0);
    }
    if (stored.auction_id == 0 && stored.bid_count != 0) {
        stored.affected = std::exchange(stored.bid_count, 0);
    }
    return stored;
}

}  // namespace gavel::auction
