#include "services/auction/book/decisions/own_papers.h"

#include <algorithm>
#include <type_traits>
#include <variant>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/rules/live/hammer.h"

namespace gavel::auction {
namespace {

// True if the clerk's own acts may have lowered the price: the act is forced, the price is below
// the starting bid, or a bid was taken back.
bool may_be_lowered_price(const Auction& lot, const LiveMove& move) {
    return move.force || lot.current_bid() < lot.starting_bid ||
           std::any_of(lot.bids.begin(), lot.bids.end(),
                       [](const Bid& bid) { return !bid.retracted_by.empty(); });
}

// A clerk must be able to run every lot, even one that the clerk has consigned or bids on. But a
// colleague must decide on copies that concern the clerk, and on knocking a lot down to the clerk
// at a price that the clerk may have lowered.
bool favours_clerk(const AuctionBook& book, const ActLive& act, const Command& command) {
    const auto is_clerks = [&](const std::string& name) {
        return book.accounts().is_one_person(name, command.caller.value_or(""));
    };
    const Auction* const lot = book.find(act.auction_id);
    if (lot == nullptr) return false;
    const LiveMove& move = act.move;
    if (move.force && is_clerks(lot->highest_bidder())) return true;
    if (command.rules_version < Command::rules_with_strict_live_acts || lot->live() == nullptr) {
        return false;
    }
    const LiveLot& live = *lot->live();
    const bool is_consignor = is_clerks(lot->rule_state->rules.seller);
    if (move.act == LiveAct::pass_out) return is_consignor || is_clerks(move.bidder);
    if (undoes_copy(live, move.act))
        return is_consignor || is_clerks(next_to_undo(live)->move.bidder);
    const bool names_winner = !move.bidder.empty() && move.bidder != live.now.leader;
    const bool follows_hammer = move.act == LiveAct::finish || move.act == LiveAct::name;
    const bool sells = move.act == LiveAct::sell || (follows_hammer && names_winner);
    return sells && is_clerks(names_winner ? move.bidder : live.now.leader) &&
           may_be_lowered_price(*lot, move);
}

}  // namespace

bool changes_own_papers(const AuctionBook& book, const Command& command) {
    if (command.rules_version < Command::rules_with_complete_documents || !command.caller) {
        return false;
    }
    const std::string& caller = *command.caller;
    if (!is_clerk(book.accounts(), caller)) return false;
    const auto is_caller = [&](const std::string& name) {
        return book.accounts().is_one_person(name, caller);
    };
    const auto has_won = [&](AuctionId id) {
        const Auction* const lot = book.find(id);
        return lot != nullptr && is_caller(current_result(*lot).winner);
    };
    const auto has_consigned = [&](AuctionId id) {
        const Auction* const lot = book.find(id);
        return lot != nullptr && lot->rule_state && is_caller(lot->rule_state->rules.seller);
    };
    const auto is_own = [&]<class T>(const T& action) {
        if constexpr (std::is_same_v<T, RecordPayment>) {
            return is_caller(action.party) ||
                   std::ranges::any_of(action.others, is_caller,
                                       &RecordPayment::OtherInvoice::party);
        } else if constexpr (std::is_same_v<T, ChangeDelivery>) {
            return !action.is_choice() && is_caller(action.party);
        } else if constexpr (OnLedger<T> && !std::is_same_v<T, StartCheckout>) {
            return is_caller(action.party);
        } else if constexpr (std::is_same_v<T, MarkSettlement>) {
            return std::any_of(action.auctions.begin(), action.auctions.end(), has_won);
        } else if constexpr (std::is_same_v<T, CorrectAuction> ||
                             std::is_same_v<T, AnswerLotOffer> || std::is_same_v<T, BuyNow>) {
            return has_won(action.auction_id) || has_consigned(action.auction_id);
        } else if constexpr (std::is_same_v<T, CopyLot>) {
            return is_caller(action.bidder) || has_consigned(action.auction_id);
        } else if constexpr (std::is_same_v<T, ActLive>) {
            return favours_clerk(book, action, command);
        }
        return false;
    };
    return std::visit(is_own, command.action);
}

}  // namespace gavel::auction
