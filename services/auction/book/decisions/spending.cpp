#include "services/auction/book/decisions/spending.h"

#include <algorithm>

#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

const Sale* sale_of(const AuctionBook& book, const Auction& auction) {
    return auction.place ? book.sales().find(auction.place->sale_id) : nullptr;
}

// The sum that counts against the limit for this auction, without the cost that a new price would
// replace. Paid lots count only against any_amount, which keeps all sums from overflowing.
std::int64_t counted_units(const Commitments& sums, const Auction& auction, const Cost& replaced,
                           std::int64_t limit_units, std::uint8_t rules_version) {
    const LimitScope scope = scope_of(auction);
    if (rules_version < Command::rules_with_sales) return sums.without_sales() - replaced.units;
    const std::int64_t all_units = sums.in(scope)-replaced.units;
    if (rules_version < Command::rules_of_0_8) return all_units;
    return std::max(sums.open_in(scope) - (replaced.scope == scope ? replaced.units : 0),
                    all_units - (any_amount - limit_units));
}

// Returns the most that the account can pay if its maximums and sealed bids are ignored. `shown` is
// the auction's public cost. A result above `wanted_units` may be reduced to that amount.
//
// Public prices are never above the secret ones. So the account's stored sum, which includes its
// secrets, usually proves that the amount fits, and the lots need not be read.
std::int64_t publicly_affordable_units(const AuctionBook& book, const Auction& auction,
                                       AccountNumber number, const Cost& shown,
                                       std::int64_t wanted_units, std::uint8_t rules_version) {
    const Person person = book.accounts().person(number);
    const std::int64_t limit_units = limit_in(sale_of(book, auction), book.accounts(), number);
    const Cost replaced = person.is(shown.account) ? shown : Cost();
    const auto left_beside = [&](const Commitments& sums) {
        return limit_units - counted_units(sums, auction, replaced, limit_units, rules_version);
    };
    const bool surely_fits = rules_version >= Command::rules_with_large_sales &&
                             left_beside(book.accounts().commitments(number)) >= wanted_units;
    return surely_fits ? wanted_units
                       : left_beside(book.public_commitments({person.holder()}).front());
}

// The account's rights may have changed since the command was appended.
//
// For a bid that somebody enters for the bidder, the limit is counted at public prices. Otherwise
// its refusals would reveal the bidder's maximums and sealed bids.
std::optional<std::int64_t> affordable_in_all(const AuctionBook& book, const Auction& auction,
                                              const std::string& bidder, std::int64_t wanted_units,
                                              const Command& command) {
    const AccountNumber number = account_named(bidder);
    if (number == 0 || command.rules_version < Command::rules_with_accounts) return any_amount;
    const Cost own = cost_changed_by(bidder, auction);
    const Sale* const sale = sale_of(book, auction);
    const std::int64_t other_units = counted_units(
        book.accounts().commitments(number), auction, own.account == number ? own : Cost(),
        limit_in(sale, book.accounts(), number), command.rules_version);
    const auto affordable = left_of_limit(sale, book.accounts(), number, other_units);
    if (!affordable || *affordable >= wanted_units) return affordable;
    const bool is_entered = command.rules_version >= Command::rules_with_people &&
                            book.operator_of(command) != nullptr &&
                            !book.accounts().is_one_person(*command.caller, bidder);
    if (!is_entered) return affordable;
    const Cost shown = public_cost(auction);
    const bool counts_result =
        command.rules_version >= Command::rules_with_sales && is_over(auction.status);
    return publicly_affordable_units(book, auction, number,
                                     counts_result ? cost_to_leader(auction) : shown, wanted_units,
                                     command.rules_version);
}

}  // namespace

std::optional<std::int64_t> affordable_units(const AuctionBook& book, const Auction& auction,
                                             const std::string& bidder, std::int64_t wanted_units,
                                             const Command& command) {
    const std::int64_t times = auction.units();
    const auto in_all =
        affordable_in_all(book, auction, bidder, auction.amount_due({wanted_units}).units, command);
    return in_all && times > 1 ? *in_all / times : in_all;
}

std::optional<OutcomeCode> refusal_of_buyer(const AuctionBook& book, const Auction& auction,
                                            const std::string& bidder) {
    if (auction.rule_state) {
        const std::string& seller = auction.rule_state->rules.seller;
        const bool knows_merges = book.rules_version() >= Command::rules_with_strict_live_acts;
        if (bidder == seller || (knows_merges && book.accounts().is_one_person(bidder, seller))) {
            return OutcomeCode::seller_bids;
        }
    }
    const Account* const account = book.accounts().find(account_named(bidder));
    const bool is_active = account == nullptr || account->state == AccountState::active;
    return is_active ? std::nullopt : std::optional(OutcomeCode::suspended);
}

std::optional<Outcome> refusal_by_limit(const AuctionBook& book, const Auction& auction,
                                        const std::string& bidder, Money price, const Cost& shown,
                                        bool force) {
    const std::int64_t cost_units = auction.amount_due(price).units;
    if (cost_units > limits::max_money_units) return outcome_for(auction, OutcomeCode::too_high);
    const AccountNumber number = account_named(bidder);
    const Account* const account = number == house_account ? nullptr : book.accounts().find(number);
    if (account == nullptr) return std::nullopt;
    const std::int64_t lift =
        force ? any_amount - limit_in(sale_of(book, auction), book.accounts(), number) : 0;
    const std::int64_t left_units =
        lift + publicly_affordable_units(book, auction, number, shown, cost_units - lift,
                                         book.rules_version());
    if (cost_units <= left_units) return std::nullopt;
    Outcome refused = outcome_for(auction, OutcomeCode::over_limit);
    refused.left_units = std::max<std::int64_t>(left_units, 0);
    return refused;
}

std::optional<std::int64_t> AuctionBook::exceeded_limit(const Auction& auction, const Offer& offer,
                                                        const Command& command) const {
    if (bidding_caller(command) == nullptr) return std::nullopt;
    const auto* const rules = auction.rule_state ? &auction.rule_state->rules : nullptr;
    const bool may_cost_less =
        rules != nullptr && (rules->buy_now_price || rules->format == Format::dutch);
    const auto affordable =
        affordable_units(*this, auction, offer.bidder, offer.amount.units, command);
    if (!affordable || offer.amount.units <= *affordable) return std::nullopt;
    if (may_cost_less && *affordable > 0) return std::nullopt;
    return std::max<std::int64_t>(*affordable, 0);
}

// Starts from each account's stored sums, and replaces secret costs with public ones. Only auctions
// that are not over have secrets, so the others are skipped.
std::vector<Commitments> AuctionBook::public_commitments(
    const std::vector<AccountNumber>& accounts) const {
    std::vector<Commitments> sums;
    for (const AccountNumber number : accounts) {
        sums.push_back(accounts_.is_merged(number) ? Commitments() : accounts_.commitments(number));
    }
    const auto add = [&](const Cost& cost, int sign) {
        const AccountNumber holder = accounts_.holder_of(cost.account);
        const auto found = std::lower_bound(accounts.begin(), accounts.end(), holder);
        if (found == accounts.end() || *found != holder) return;
        sums[static_cast<std::size_t>(found - accounts.begin())].add(cost.scope, sign * cost.units);
    };
    for (const auto& auction : auctions()) {
        if (auction->rule_state == nullptr || is_over(auction->status)) continue;
        each_cost(*auction, [&](const Cost& cost) { add(cost, -1); });
        add(public_cost(*auction), 1);
    }
    return sums;
}

}  // namespace gavel::auction
