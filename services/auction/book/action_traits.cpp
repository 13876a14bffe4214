#include "services/auction/book/action_traits.h"

namespace gavel::auction {

ActionTraits traits_of(const Action& action) {
    return std::visit([]<class T>(const T&) { return traits<T>; }, action);
}

bool takes_condition(const Action& action) {
    return auction_of(action) != 0 ||
           std::visit([]<class T>(const T&) { return OnLedger<T>; }, action);
}

}  // namespace gavel::auction
