#include "services/auction/book/merging/name_on_lot.h"

#include <algorithm>
#include <type_traits>
#include <variant>

#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

// The names that matter to the lot's rules, the most decisive first.
std::vector<std::string> names_on(const Auction& lot, const Person& person) {
    std::vector<std::string> names;
    if (lot.rule_state) names.push_back(lot.rule_state->rules.seller);
    names.push_back(current_result(lot).winner);
    if (hides_its_bids(lot)) {
        const auto amount_of = [&lot](const std::string& name) {
            return cost_changed_by(name, lot).units;
        };
        const std::vector<std::string> own = person.names();
        const std::string& best = *std::max_element(
            own.begin(), own.end(),
            [&](const auto& a, const auto& b) { return amount_of(a) < amount_of(b); });
        if (amount_of(best) != 0) names.push_back(best);
    }
    const std::size_t count = std::min<std::size_t>(lot.bids.size(), limits::max_compared_names);
    for (std::size_t i = 1; i <= count; ++i) names.push_back(lot.bids[lot.bids.size() - i].bidder);
    return names;
}

// Replaces `bidder` with the account number under which the lot already knows this person, or else
// with the holder's. If `means_bids` is true, the action refers to earlier bids, so a number that
// has bids on the lot is left unchanged.
void use_name_on(const Auction* lot, std::string& bidder, const AccountTable& accounts,
                 bool means_bids = false) {
    const Person person = accounts.person(bidder);
    if (!person.has_several_numbers()) return;
    std::vector<std::string> names;
    if (lot != nullptr) {
        const auto is_named = [&bidder](const Bid& bid) { return bid.bidder == bidder; };
        if (means_bids && std::any_of(lot->bids.begin(), lot->bids.end(), is_named)) return;
        names = names_on(*lot, person);
    }
    const auto known = std::find_if(names.begin(), names.end(),
                                    [&](const std::string& name) { return person.is(name); });
    bidder = known == names.end() ? name_of_account(person.holder()) : *known;
}

// An offer or a copy of a lot costs the person's highest bid, whichever number has made it.
void use_name_of_best_bid(const Auction* lot, std::string& bidder, const AccountTable& accounts) {
    const Person person = accounts.person(bidder);
    if (!person.has_several_numbers() || lot == nullptr || !is_over(lot->status)) return;
    const auto best = best_bid_of(*lot, person);
    bidder = best ? best->bidder : name_of_account(person.holder());
}

}  // namespace

void use_names_on_lot(Action& action, const Auction* lot, const AccountTable& accounts) {
    if (accounts.merged_into().empty()) return;
    const auto rename = [&]<class T>(T& known) {
        if constexpr (std::is_same_v<T, PlaceBids>) {
            for (Offer& offer : known.offers) use_name_on(lot, offer.bidder, accounts);
        } else if constexpr (std::is_same_v<T, ActLive>) {
            use_name_on(lot, known.move.bidder, accounts);
        } else if constexpr (std::is_same_v<T, CorrectAuction>) {
            use_name_on(lot, known.bidder, accounts, known.kind == CorrectionKind::void_bid);
        } else if constexpr (std::is_same_v<T, AnswerLotOffer>) {
            if (lot == nullptr || !lot->settlement || lot->settlement->offers.empty()) return;
            const std::string& offered = lot->settlement->offers.back().bidder;
            if (accounts.is_one_person(offered, known.bidder)) known.bidder = offered;
        } else if constexpr (std::is_same_v<T, OfferLot> || std::is_same_v<T, CopyLot>) {
            use_name_of_best_bid(lot, known.bidder, accounts);
        } else if constexpr (requires { known.bidder; }) {
            use_name_on(lot, known.bidder, accounts, std::is_same_v<T, RetractBids>);
        }
    };
    std::visit(rename, action);
}

}  // namespace gavel::auction
