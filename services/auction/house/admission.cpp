#include "services/auction/house/admission.h"

#include "services/auction/book/action_traits.h"
#include "services/auction/book/billing/orders/orders.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/restores.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/live_engine.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

// The refusals of each action with Admission::needs_open_auction; nothing when it may succeed.
class Refusals {
  public:
    // `now` has the state of the auction.
    Refusals(const Auction& auction, const AuctionBook& book, const Command& command, Outcome now)
        : auction_(auction), book_(book), command_(command), now_(std::move(now)) {}

    std::optional<Outcome> refusal_of(const PlaceBid& bid) const {
        const auto refused = of_offer({bid.bidder, bid.amount, bid.is_maximum});
        if (!refused) return std::nullopt;
        Outcome outcome = with(refused->code);
        outcome.left_units = refused->left_units;
        return outcome;
    }
    // Nothing when one of the bids may succeed.
    std::optional<Outcome> refusal_of(const PlaceBids& bids) const {
        Outcome outcome = with(OutcomeCode::bulk);
        outcome.bids.reserve(bids.offers.size());
        for (const auto& offer : bids.offers) {
            const auto refused = of_offer(offer);
            if (!refused) return std::nullopt;
            outcome.bids.push_back(*refused);
        }
        return outcome;
    }
    std::optional<Outcome> refusal_of(const BuyNow& purchase) const {
        if (is_over(now_.status)) return with(OutcomeCode::not_open);
        const auto code = final_refusal(auction_, purchase, book_.bidding_caller(command_));
        if (code) return with(*code);
        const bool has_nothing =
            book_.exceeded_limit(auction_, {purchase.bidder, {1}}, command_).has_value();
        return has_nothing ? std::optional(with(OutcomeCode::over_limit)) : std::nullopt;
    }
    std::optional<Outcome> refusal_of(const RetractBids&) const {
        if (is_over(now_.status)) return with(OutcomeCode::not_open);
        if (auction_.rule_state && auction_.rule_state->rules.retractions) return std::nullopt;
        return with(OutcomeCode::no_retractions);
    }
    std::optional<Outcome> refusal_of(const EditAuction&) const {
        if (is_over(now_.status)) return with(OutcomeCode::not_open);
        if (is_editable(auction_)) return std::nullopt;
        return with(OutcomeCode::has_bids);
    }

  private:
    Outcome with(OutcomeCode code) const {
        Outcome outcome = now_;
        outcome.code = code;
        return outcome;
    }
    std::optional<BidOutcome> of_offer(const Offer& offer) const {
        BidOutcome refused{OutcomeCode::not_open, now_.status, now_.bid_count};
        if (is_over(now_.status)) return refused;
        if (const auto code = final_refusal(auction_, offer, book_.bidding_caller(command_))) {
            refused.code = *code;
            return refused;
        }
        const auto left_units = book_.exceeded_limit(auction_, offer, command_);
        if (!left_units) return std::nullopt;
        refused.code = OutcomeCode::over_limit;
        refused.left_units = *left_units;
        return refused;
    }

    const Auction& auction_;
    const AuctionBook& book_;
    const Command& command_;
    const Outcome now_;
};

template <class T>
std::optional<Outcome> refusal_of(const T& action, const AuctionBook& book,
                                  const Command& command) {
    Outcome outcome{.index = book.last_index(), .auction_id = action.auction_id};
    const Auction* auction = book.find(action.auction_id);
    if (auction == nullptr) {
        outcome.code = OutcomeCode::not_found;
        return book.may_create(action.auction_id) ? std::nullopt : std::optional(outcome);
    }
    if constexpr (traits<T>.admission == Admission::needs_open_auction) {
        outcome.status = book.effective_status(*auction);
        outcome.bid_count = static_cast<std::uint32_t>(auction->bids.size());
        if (outcome.status == AuctionStatus::scheduled) return std::nullopt;
        return Refusals(*auction, book, command, std::move(outcome)).refusal_of(action);
    }
    return std::nullopt;
}

// The book refuses most orders that an account with the limit 0 places for itself, and its answers
// to offers that it does not have.
template <class T>
std::optional<Outcome> refusal_without_limit(const T& action, const AuctionBook& book,
                                             const Command& command) {
    const std::string* const caller = book.bidding_caller(command);
    const Account* const account =
        caller == nullptr ? nullptr : book.accounts().find(account_named(*caller));
    if (account == nullptr || account->rights.limit_units != 0) return std::nullopt;
    Outcome refused{.index = book.last_index()};
    if constexpr (std::is_same_v<T, PlaceOrder>) {
        const Sale* const sale = book.sales().find(action.sale_id);
        if (limit_in(sale, book.accounts(), account_named(*caller)) != 0) return std::nullopt;
        const auto code =
            sale == nullptr
                ? OutcomeCode::no_such_sale
                : refusal_of_order(
                      *sale, action,
                      {*caller, book.accounts(), book.billing().cards(),
                       book.public_clock().at(std::max(book.time_us(), command.time_us)),
                       book.rules_version()});
        if (!code) return std::nullopt;
        refused.code = *code;
        refused.sale_id = action.sale_id;
        return refused;
    } else {
        const Auction* const lot = book.find(action.auction_id);
        if (lot == nullptr) return refusal_of(action, book, command);
        const LotOffer* const offer =
            lot->settlement ? lot->settlement->open_offer(book.time_us()) : nullptr;
        if (offer != nullptr && offer->bidder == action.bidder) return std::nullopt;
        refused = outcome_for(*lot, OutcomeCode::no_lot_offer);
        refused.index = book.last_index();
        return refused;
    }
}

}  // namespace

std::optional<Outcome> final_outcome(const AuctionBook& book, const Command& command) {
    if (auto first = book.first_outcome(command)) return first;
    if (auto changed = book.failed_condition(command)) {
        changed->index = book.last_index();
        return changed;
    }
    if (waits_for_operator(book) && must_wait_for_restore(book, command)) {
        return Outcome{.index = book.last_index(), .code = OutcomeCode::restore_waiting};
    }
    if (command.idempotency) return std::nullopt;
    return visit_requested(command.action, [&]<class T>(const T& action) -> std::optional<Outcome> {
        if constexpr (traits<T>.admission == Admission::needs_limit) {
            return refusal_without_limit(action, book, command);
        } else if constexpr (traits<T>.admission != Admission::always) {
            return refusal_of(action, book, command);
        }
        return std::nullopt;
    });
}

std::optional<Outcome> present_refusal(const AuctionBook& book, const Auction& auction,
                                       const Command& command) {
    const auto& bid = std::get<PlaceBid>(command.action);
    const Offer offer{bid.bidder, bid.amount, bid.is_maximum};
    const bool has_other_refusal = auction.status != AuctionStatus::open ||
                                   refusal_by_sale(book, auction, bid.bidder, command) ||
                                   final_refusal(auction, offer, book.bidding_caller(command));
    const auto code = has_other_refusal ? std::nullopt : live_refusal(auction, move_of(offer));
    if (!code) return std::nullopt;
    Outcome outcome = outcome_for(auction, *code);
    outcome.index = book.last_index();
    return outcome;
}

// Decides the command in a book that has only this auction.
std::optional<Outcome> outcome_in_archive(const std::string& state, const AuctionBook& book,
                                          Command command) {
    const bool is_recalled = std::holds_alternative<OfferLot>(command.action) ||
                             std::holds_alternative<CopyLot>(command.action) ||
                             std::holds_alternative<CorrectAuction>(command.action);
    if (is_recalled) return std::nullopt;
    Command recall;
    recall.time_us = command.time_us = book.time_us();
    recall.action = RecallAuction{state};
    AuctionBook alone;
    alone.apply(recall, 1);
    Outcome outcome = alone.apply(command, 2).outcome;
    outcome.index = 0;  // it is in no entry
    return outcome;
}

}  // namespace gavel::auction
