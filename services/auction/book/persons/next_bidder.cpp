#include "services/auction/book/persons/next_bidder.h"

#include <algorithm>

#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

bool has_had_turn(const Auction& lot, const Person& person) {
    const auto is_own_award = [&person](const Correction& one) {
        return one.kind == CorrectionKind::award && person.is(one.bidder);
    };
    const auto is_own_offer = [&person](const LotOffer& one) { return person.is(one.bidder); };
    return person.is(result_of(lot).winner) ||
           std::any_of(lot.corrections.begin(), lot.corrections.end(), is_own_award) ||
           (lot.settlement && std::any_of(lot.settlement->offers.begin(),
                                          lot.settlement->offers.end(), is_own_offer));
}

}  // namespace

std::vector<std::string> bidders_to_pass_over(const Auction& lot, const AccountTable& accounts) {
    std::vector<std::string> passed_over;
    if (accounts.merged_into().empty()) return passed_over;
    while (const auto next = next_lot_offer(lot, passed_over)) {
        const Person person = accounts.person(next->bidder);
        if (!person.is(lot.rules_or_plain().seller) && !has_had_turn(lot, person)) break;
        passed_over.push_back(next->bidder);
    }
    return passed_over;
}

}  // namespace gavel::auction
