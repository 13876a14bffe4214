#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/command.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/person.h"
#include "services/auction/rules/auction_result.h"

namespace gavel::auction {

// The log time by which the rules decide. It stands still while the lot's sale is paused.
inline std::int64_t rules_time_us(const Auction& auction, std::int64_t log_us) {
    if (!auction.place || auction.place->paused_us == 0) return log_us;
    return auction.place->paused_us;
}

// See SteerLot::holds_price.
inline bool holds_falling_price(const Auction& auction, const Command& command) {
    return command.rules_version >= Command::rules_with_strict_corrections && auction.is_paused() &&
           auction.rule_state->rules.dutch;
}

// Applies the rules (../rules) of one auction at one time: decides an action, and changes the
// list of bids, the rule state and the closing time. AuctionBook changes the status.
//
// Borrows the auction. REQUIRES: the auction has a rule state, is open, and its time is not over.
class RulesEngine {
  public:
    // `log_us` is the current log time. The bidder can pay at most `affordable_units`.
    RulesEngine(Auction& auction, std::int64_t log_us, std::int64_t affordable_units = any_amount,
                std::uint8_t rules_version = Command::current_rules_version)
        : auction_(auction),
          log_us_(log_us),
          now_us_(rules_time_us(auction, log_us) + auction.ahead_us),
          affordable_units_(affordable_units),
          rules_version_(rules_version) {}

    struct Decision {
        OutcomeCode code = OutcomeCode::accepted;
        bool bought = false;        // the auction ends
        NearestSteps nearest = {};  // off_step
    };
    // `caller` is the account that sent the bid, if it must not be the seller; or null.
    Decision bid(const Offer& offer, const std::string* caller);
    Decision buy_now(const BuyNow& purchase, const std::string* caller);
    Decision retract(const std::string& bidder);
    // The bid with which the house ends the lot. It needs no whole increment, and extends nothing.
    // REQUIRES: rising prices
    void bid_last(const Offer& offer);
    // The house has voided offers of the bidder; these are left. REQUIRES: rising prices
    void keep_only(std::vector<Offer> offers, const std::string& bidder);
    // The reserve has fallen: a maximum that reaches it now raises the price.
    void lift_to_reserve();

    // The auction is over: adds its sealed bids to the list of bids, the best one last and with the
    // price that its bidder pays.
    void open_sealed();

  private:
    Decision bid_sealed(const Offer& offer);
    Decision bid_live(const Offer& offer);
    Decision bid_rising(const Offer& offer);
    Decision accept_falling_price(const Offer& offer);
    Decision buy(const std::string& bidder, Money price);
    // Appends to the list of bids.
    void append(const Ruling& ruling, const Lead& before, const Offer& offer);
    void append(const std::string& bidder, Money amount, bool automatic);
    void replace_lead(const Lead& after, const std::string& bidder);
    void extend();
    RuleState& rule_state() const { return *auction_.rule_state; }
    const AuctionRules& rules() const { return auction_.rule_state->rules; }

    Auction& auction_;
    std::int64_t log_us_;
    std::int64_t now_us_;  // by the auction's own clock, which a pause stops
    std::int64_t affordable_units_;
    std::uint8_t rules_version_;
};

// Returns the refusal of an offer that an open auction can never accept, whatever other bidders do
// before it. Nothing when it may accept the offer. Also for plain auctions. `caller` is that of
// RulesEngine::bid().
std::optional<OutcomeCode> final_refusal(const Auction& auction, const Offer& offer,
                                         const std::string* caller);
std::optional<OutcomeCode> final_refusal(const Auction& auction, const BuyNow& purchase,
                                         const std::string* caller);

// Records the maximums that are among the offers `before`, but not among those that are `left`. The
// first entry in the list of bids without them has `bid_number`. REQUIRES: the auction has rules
void note_withdrawals(Auction& auction, const std::vector<Offer>& before,
                      const std::vector<Offer>& left, std::size_t bid_number);

// The public leader and price when the list had that many bids. The maximum is set to the price.
Lead public_lead(const Auction& auction, std::uint32_t bid_count);

// The result at the end of the auction. Also for plain auctions.
AuctionResult result_of(const Auction& auction);
// The result now, after corrections and accepted offers of the lot. Also for plain auctions.
AuctionResult current_result(const Auction& auction);
// Its price for all units of the lot; 0 unless it is sold.
std::int64_t sold_units(const Auction& auction);

// The price for which a live lot is or was sold.
Money hammer_price(const Auction& auction);

// Log time at which current_result() got its winner. REQUIRES: the auction is over.
std::int64_t won_us(const Auction& auction);

// The next offer of the lot that the house can make. Nothing unless the auction is over and another
// bidder is left. `passed_over` comes from bidders_to_pass_over(). Also for plain auctions.
std::optional<LotOffer> next_lot_offer(const Auction& auction,
                                       std::vector<std::string> passed_over = {});
// The bidder's highest bid that was not retracted, as an offer of the lot. REQUIRES: the auction is
// over.
std::optional<LotOffer> best_bid_of(const Auction& auction, const Person& bidder);

// The lots that count against a limit together with this one.
LimitScope scope_of(const Auction& auction);

// The highest price that the auction can have for the account that leads it, or the price for the
// one that has won it. Also for plain auctions.
Cost cost_to_leader(const Auction& auction);
// The same for an open auction, at the price that everybody sees. Nobody's if the bids are sealed.
Cost public_cost(const Auction& auction);
// The cost that an action of this bidder can change: in a sealed auction the bidder's own bid, else
// cost_to_leader().
Cost cost_changed_by(const std::string& bidder, const Auction& auction);

// Calls `each` with all costs of the auction.
void each_cost(const Auction& auction, auto each) {
    if (!hides_its_bids(auction)) return each(cost_to_leader(auction));
    for (const auto& bid : auction.rule_state->sealed) {
        each(Cost{account_named(bid.bidder), bid.amount.units, scope_of(auction)});
    }
}

// The buy_now_price, or the falling price at this log time. Nothing if the lot has neither.
std::optional<Money> purchase_price(const Auction& auction, std::int64_t log_us);
// Call it after a change that may have raised purchase_price(), which was `before`.
void note_raised_price(Auction& auction, std::optional<Money> before, std::int64_t log_us,
                       std::uint8_t rules_version);

// True for a copy that is only offered, was declined, or was taken back.
bool is_unsold_copy(const Auction& auction);
// The lot's reserve or, for a copy, that of its original.
std::optional<Money> agreed_reserve(const Auction& auction);

}  // namespace gavel::auction
