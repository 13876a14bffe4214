#include "services/auction/book/command.h"

#include "services/auction/book/action_traits.h"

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

ActionTraits traits_of(const Action& action) {
    return std::visit([]<class T>(const T&) { return traits<T>; }, action);
}

bool takes_condition(const Action& action) {
    return auction_of(action) != 0 ||
           std::visit([]<class T>(const T&) { return OnLedger<T>; }, action);
}

AuctionId auction_of(const Action& action) {
    return visit_requested(action, [](const auto& known) -> AuctionId {
        if constexpr (requires { known.auction_id; }) return known.auction_id;
        return 0;
    });
}

}  // namespace gavel::auction
