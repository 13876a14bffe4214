#include "services/auction/api/bids/secret_bids.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "services/auction/book/journal/journal.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// A longer search would delay bids.
constexpr std::uint32_t max_searched_acts = 5'000;

// The times of the acts with an offer that `counts`.
std::vector<std::int64_t> times_of_offers(const Auction& lot, const auto& counts) {
    std::vector<std::int64_t> times_us;
    for (JournalPlace place; place.n < lot.journal.acts;) {
        const JournalAct act = read_act(lot, place);
        if (!act.action) continue;
        const auto* const bid = std::get_if<PlaceBid>(&*act.action);
        const auto* const bids = std::get_if<PlaceBids>(&*act.action);
        if ((bid != nullptr && counts(Offer{bid->bidder, bid->amount, bid->is_maximum})) ||
            (bids != nullptr && std::ranges::any_of(bids->offers, counts))) {
            times_us.push_back(act.time_us);
        }
    }
    return times_us;
}

bool is_searchable(const Auction& lot) {
    return lot.journal.is_kept() && lot.journal.acts <= max_searched_acts;
}

// Lists a lower maximum too, until the price passes it. Otherwise the list would show whether a new
// maximum is above the earlier one, and anybody in the bidder's session could search for that.
void add_maximums(std::vector<SecretBids>& all, const Auction& lot) {
    if (!is_searchable(lot)) return all.push_back({&lot, {}});
    const Bid lead = lot.bids.back();
    std::vector<Offer> standing = standing_offers(lot);
    std::erase_if(standing, [&lead](const Offer& offer) {
        return offer.bidder != lead.bidder || !offer.is_maximum || offer.amount < lead.amount;
    });
    if (standing.empty()) return;
    const auto stands = [&](const Offer& offer) {
        return offer.is_maximum && offer.bidder == lead.bidder &&
               std::ranges::any_of(
                   standing, [&offer](const Offer& one) { return one.amount == offer.amount; });
    };
    all.push_back({&lot, times_of_offers(lot, stands)});
}

// Empty unless the lot is open and takes maximums.
std::string_view leader_with_maximums(const Auction& lot) {
    if (is_over(lot.status) || !lot.rules_or_plain().proxy || lot.bids.empty()) return {};
    return lot.bids.view(lot.bids.size() - 1).bidder;
}

bool is_from_before_session(const SecretBids& bids, const CallingAccount& caller,
                            const AuctionBook& book) {
    const Credential* const session = book.accounts().find_credential(caller.credential);
    return session == nullptr || bids.times_us.empty() ||
           bids.times_us.front() < session->created_us;
}

}  // namespace

std::vector<SecretBids> secret_bids_of(const AuctionBook& book, AccountNumber account) {
    std::vector<SecretBids> all;
    if (account == house_account || book.accounts().commitments(account).sums().empty()) return all;
    std::vector<std::string> names;
    for (const AccountNumber number : book.accounts().numbers_of(account)) {
        names.push_back(name_of_account(number));
    }
    const auto is_own = [&names](std::string_view bidder) {
        return std::ranges::find(names, bidder) != names.end();
    };
    for (const auto& lot : book.auctions()) {
        if (is_own(leader_with_maximums(*lot))) add_maximums(all, *lot);
        const auto has_bid = [&lot](const std::string& name) {
            return lot->rule_state->sealed_of.contains(name);
        };
        if (!hides_its_bids(*lot) || std::ranges::none_of(names, has_bid)) continue;
        SecretBids& sealed = all.emplace_back(SecretBids{lot.get(), {}});
        if (!is_searchable(*lot)) continue;
        sealed.times_us =
            times_of_offers(*lot, [&is_own](const Offer& offer) { return is_own(offer.bidder); });
    }
    return all;
}

std::vector<SecretBids> maximums_of_name(const AuctionBook& book, const std::string& name,
                                         AccessMode mode) {
    std::vector<SecretBids> all;
    const std::size_t hash = spelling_hash(name);
    for (const auto& lot : book.auctions()) {
        const std::string_view leader = leader_with_maximums(*lot);
        if (!leader.empty() && spelling_hash(leader) == hash && is_same_user(leader, name, mode)) {
            add_maximums(all, *lot);
        }
    }
    return all;
}

void add_secret_bids(JSONMembers& out, const std::vector<SecretBids>& all) {
    if (all.empty()) return;
    JSONList list = out.list("secret_bids");
    for (const SecretBids& bids : all) {
        JSONObject entry = list.object();
        entry.text("auction_id", std::to_string(bids.lot->id));
        JSONList times = entry.list("times_us");
        for (const std::int64_t time_us : bids.times_us) times.next() += std::to_string(time_us);
    }
}

Commitments commitments_for(const CallingAccount& caller, const std::vector<SecretBids>& own,
                            const AuctionBook& book) {
    Commitments sums = book.accounts().commitments(caller.number);
    const auto add = [&](const Cost& cost, int sign) {
        if (book.accounts().holder_of(cost.account) != caller.number) return;
        sums.add(cost.scope, sign * cost.units);
    };
    for (const SecretBids& bids : own) {
        if (!is_from_before_session(bids, caller, book)) continue;
        each_cost(*bids.lot, [&](const Cost& cost) { add(cost, -1); });
        add(public_cost(*bids.lot), 1);
    }
    return sums;
}

std::optional<Outcome> without_earlier_secrets(const Outcome& outcome, const CallingAccount& caller,
                                               const AuctionBook& book) {
    const auto is_over_limit = [](const auto& one) { return one.code == OutcomeCode::over_limit; };
    if (!is_over_limit(outcome) && std::ranges::none_of(outcome.bids, is_over_limit)) return {};
    const auto is_earlier = [&](const SecretBids& bids) {
        return is_from_before_session(bids, caller, book);
    };
    if (std::ranges::none_of(secret_bids_of(book, caller.number), is_earlier)) return {};
    Outcome censored = outcome;
    censored.left_units = undisclosed_units;
    for (BidOutcome& bid : censored.bids) bid.left_units = undisclosed_units;
    return censored;
}

}  // namespace gavel::auction
