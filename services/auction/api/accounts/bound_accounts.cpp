#include "services/auction/api/accounts/bound_accounts.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "common/base/json.h"
#include "services/auction/api/house_tasks.h"
#include "services/auction/api/lots/settlements.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/positions.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t bound_after_win_us = 30LL * 24 * 3'600 * 1'000'000;

bool has_cost_in(const Auction& auction, AccountNumber number) {
    bool has_cost = false;
    each_cost(auction, [&](const Cost& cost) { has_cost |= cost.account == number; });
    return has_cost;
}

// True if the bidder has an offer on an unfinished lot that allows retractions. An outbid offer
// leads again when the higher ones are retracted.
bool may_lead_again(const Auction& auction, const std::string& bidder) {
    if (is_over(auction.status) || !auction.rule_state || !auction.rule_state->rules.retractions) {
        return false;
    }
    const auto& offers = auction.rule_state->offers;
    return std::any_of(offers.begin(), offers.end(),
                       [&bidder](const auto& offer) { return offer.bidder == bidder; });
}

bool has_open_obligations(const AuctionBook& book, AccountNumber number) {
    if (book.accounts().open_auctions(number) > 0) return true;
    if (book.billing().cards().held_order_of(number, book.accounts()) != nullptr) return true;
    for (const auto& [id, sale] : book.sales().all()) {
        const Party& party = sale.ledger.party({number});
        if (balance_of(sale, party) != 0 ||
            proceeds_of(sale, party).total() != sum_of(party.payouts))
            return true;
    }
    const std::string bidder = name_of_account(number);
    return std::any_of(book.auctions().begin(), book.auctions().end(), [&](const auto& auction) {
        const bool is_paid = auction->place
                                 ? is_over(auction->status)
                                 : auction->settlement && auction->settlement->paid_us != 0;
        return (!is_paid && has_cost_in(*auction, number)) || may_lead_again(*auction, bidder);
    });
}

// True if this page of a winner's settlement shows a debt. If there are further pages, they are not
// read, and their lots are assumed to be unpaid.
Task<bool> shows_debt(Task<Response> settlement) {
    const Response response = co_await settlement;
    const nlohmann::json page = parse_json(response.body);
    for (const auto& row : page.at("winners")) {
        for (const auto& sum : row.at("sums")) {
            if (sum.at("owed") != 0) co_return true;
        }
    }
    co_return !text_member(page, "next").empty();
}

}  // namespace

Task<bool> has_open_business(AuctionHouse& house, AccountNumber number) {
    const AuctionBook& book = house.live().book();
    for (const AccountNumber one : book.accounts().numbers_of(number)) {
        if (has_open_obligations(book, one)) return ready(true);
    }
    if (book.accounts().last_archived_win_us(number) == 0) return ready(false);
    SettlementQuery query;
    query.bidder = name_of_account(number);
    query.limit = limits::max_settlement_page;
    return shows_debt(settlement_response(&house, query));
}

bool has_recent_stake(const AuctionBook& book, AccountNumber number) {
    const std::int64_t recent_us = book.time_us() - bound_after_win_us;
    const std::int64_t archived_us = book.accounts().last_archived_win_us(number);
    if (archived_us != 0 && archived_us >= recent_us) return true;
    const std::vector<AccountNumber> numbers = book.accounts().numbers_of(number);
    return std::any_of(book.auctions().begin(), book.auctions().end(), [&](const auto& auction) {
        return std::any_of(numbers.begin(), numbers.end(), [&](AccountNumber one) {
            return (has_cost_in(*auction, one) && won_us(*auction) >= recent_us) ||
                   has_standing_offer(*auction, name_of_account(one));
        });
    });
}

}  // namespace gavel::auction
