#include <algorithm>
#include <memory>
#include <utility>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/rules_engine.h"

// The part of AuctionBook that moves old auctions to the archive, and recalls them.
namespace gavel::auction {
namespace {

constexpr std::int64_t never = INT64_MAX / 2;

// `state` is LeftAuction::state. Its first byte is the format version at the time of archiving.
Cost archived_cost(Cost cost, const std::string& state) {
    const auto version = static_cast<std::uint8_t>(state.front());
    if (version < Command::rules_of_0_8 && !is_sale(cost.scope)) cost.scope &= ~paid_lots;
    if (version < Command::rules_with_sales) cost.scope = unknown_currency;
    return cost;
}

void count_archived(Sale* sale, const Auction& auction, int sign) {
    if (sale == nullptr) return;
    sale->archived_units += static_cast<std::uint64_t>(sign * sold_units(auction));
    if (may_have_bids(auction)) sale->archived_with_bids += static_cast<std::uint32_t>(sign);
}

}  // namespace

// Restarts the period after which the auction is archived. Call it after each change of an auction
// that is over. It does nothing for other auctions.
void AuctionBook::begin_rest(Auction& auction) {
    if (!is_over(auction.status)) return;
    std::int64_t since_us = time_us_;
    const LotOffer* const offer =
        auction.settlement ? auction.settlement->open_offer(time_us_) : nullptr;
    if (offer != nullptr) {
        since_us = offer->made_us + offer->seconds * 1'000'000;
    }
    // The lots of a rehearsal stay in the book until it is discarded, because that changes all of
    // them.
    const Sale* const sale = sales_.find(auction.sale_id());
    if (sale != nullptr && sale->details.is_rehearsal && !auction.is_discarded()) since_us = never;
    auctions_.rest(auction, since_us);
}

std::int64_t AuctionBook::rest_us() const {
    const bool is_crowded =
        ended_bids_ > limits::ended_bids_in_book && rules_version_ >= Command::rules_with_packing;
    return is_crowded ? us_per_day : settings_.archive_after_us();
}

// Archives only a limited number of auctions at once, so that the first log entry after an upgrade
// does not take long.
void AuctionBook::archive_old_auctions(std::vector<LeftAuction>& left) {
    const std::int64_t until_us = time_us_ - rest_us();
    if (auctions_.resting_since(until_us - limits::archive_delay_us) == nullptr) return;
    constexpr std::size_t share = 64;
    const std::size_t most = std::max(share, auctions().size() / share);
    while (left.size() < most) {
        const Auction* const oldest = auctions_.resting_since(until_us);
        if (oldest == nullptr) break;
        Auction& auction = auctions_.to_change(*oldest);
        std::string state = write_auction(auction);
        if (state.size() > limits::max_archived_bytes) {
            auctions_.rest(auction, never);
            continue;
        }
        count(auction, -1);
        each_cost(auction, [&](const Cost& cost) {
            accounts_.add_archived_cost(archived_cost(cost, state), won_us(auction));
        });
        count_archived(sales_.find_mutable(auction.sale_id()), auction, 1);
        left.push_back({auction.id, last_index_, std::move(state)});
        auctions_.archive(auction);
    }
    auctions_.drop_archived();
}

// Archives the heads of at most one day for each log entry, because years of them can be due after
// an upgrade.
void AuctionBook::archive_old_heads(std::vector<LeftAuction>& left) {
    const auto day = daily_heads_.archive_day(time_us_ - settings_.archive_after_us());
    if (!day) return;
    Encoder out(Layout::with_archive);
    out(out.version, *day);
    left.push_back({LeftAuction::id_of_heads(day->day), last_index_, out.take()});
}

Outcome AuctionBook::decide(const RecallAuction& recall, const Command&) {
    auto auction = std::make_unique<Auction>(read_auction(recall.state));
    if (find(auction->id) != nullptr) return {.code = OutcomeCode::ignored};
    Outcome outcome = outcome_for(*auction, OutcomeCode::accepted);
    each_cost(*auction, [&](const Cost& cost) {
        accounts_.remove_archived_cost(archived_cost(cost, recall.state));
    });
    count_archived(sales_.find_mutable(auction->sale_id()), *auction, -1);
    auction->resting_since_us = time_us_;
    insert(std::move(auction));
    return outcome;
}

}  // namespace gavel::auction
