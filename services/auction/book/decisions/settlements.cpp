#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/cards/assignment.h"
#include "services/auction/book/billing/gift_receipts/gift_receipts.h"
#include "services/auction/book/billing/invoices/paid_bills.h"
#include "services/auction/book/billing/invoices/parcels.h"
#include "services/auction/book/billing/invoices/payments.h"
#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/decisions/refusals.h"
#include "services/auction/book/decisions/relisting.h"
#include "services/auction/book/decisions/reserve_warning.h"
#include "services/auction/book/decisions/spending.h"
#include "services/auction/book/guests/ticket_holders.h"
#include "services/auction/book/persons/next_bidder.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sale/folded_name.h"
#include "services/auction/book/sums/lot_shares.h"
#include "services/auction/book/sums/positions.h"

// The part of AuctionBook that marks lots as paid and collected, and offers them to other bidders.
namespace gavel::auction {
namespace {

// True if the lot belongs to a sale, and is paid or collected.
bool is_taken_in_sale(const SaleTable& sales, const Auction& auction) {
    const Sale* const sale = sales.find(auction.sale_id());
    return sale != nullptr && is_taken(*sale, auction.id);
}

// True for a lot of a sale that has ended without any bid or buyer, such as a new copy. The house
// can offer such a lot to anybody.
bool has_no_bidders(const Auction& auction) {
    return auction.place && auction.bids.empty() &&
           current_result(auction).kind == AuctionResult::Kind::unsold;
}

// A lot without bidders can be offered to the same person several times.
Money lowest_price_for(const Person& buyer, const Settlement& settlement) {
    Money lowest{limits::max_money_units};
    for (const LotOffer& offer : settlement.offers) {
        if (buyer.is(offer.bidder)) lowest = std::min(lowest, offer.price);
    }
    return lowest;
}

// The accounts that the action may give a name, or delete.
std::vector<AccountNumber> accounts_renamed_by(const Action& action) {
    if (const auto* const both = std::get_if<MergeAccounts>(&action)) return {both->into};
    if (const auto* const change = std::get_if<SetAccount>(&action)) return {change->account};
    std::vector<AccountNumber> numbers;
    if (const auto* const people = std::get_if<ChangePeople>(&action)) {
        for (const auto& change : people->changes) numbers.push_back(change.account);
    }
    return numbers;
}

}  // namespace

BillingContext AuctionBook::billing_context(const Command& command) {
    return {.index = last_index_,
            .log_us = time_us_,
            .unix_us = clock_.at(time_us_),
            .caller = command.caller.value_or(""),
            .settings = settings_,
            .accounts = accounts_,
            .messages = messages_,
            .billing = billing_,
            .rules_version = command.rules_version,
            .restore = restore_};
}

void AuctionBook::upgrade_ledgers(const Command& command) {
    if (rules_version_ < Command::rules_with_gift_receipts) return;
    for (const auto& [id, sale] : sales_.all()) {
        if (rules_version_ >= Command::rules_with_one_allocation && !sale.has_archived_ledger()) {
            sales_.find_mutable(id)->ledger.has_one_allocation = true;
        }
        if (sale.ledger.issues_receipts) continue;
        begin_receipts(*sales_.find_mutable(id), billing_context(command));
    }
}

void AuctionBook::follow_ledgers(const Command& command) {
    forget_head_counts(command.action);
    const std::vector<AccountNumber> renamed = accounts_renamed_by(command.action);
    const bool sets_numbers = std::holds_alternative<FinishRestore>(command.action) ||
                              std::holds_alternative<SkipInvoiceNumbers>(command.action);
    for (const auto& [id, sale] : sales_.all()) {
        if (sale.has_archived_ledger()) continue;
        follow_ticket_holders(*sales_.find_mutable(id), command.action, last_index_, accounts_,
                              billing_.cards());
        if (sets_numbers) release_held_receipts(*sales_.find_mutable(id), billing_context(command));
        for (const AccountNumber account : renamed) {
            end_wait_for_name(*sales_.find_mutable(id), account, billing_context(command));
        }
        if (const auto* const people = std::get_if<ChangePeople>(&command.action)) {
            for (const auto& change : people->changes) {
                if (!change.has_new_postal_address) continue;
                note_new_address(*sales_.find_mutable(id), change.account,
                                 billing_context(command));
            }
        }
        if (!sale.ledger.issues_receipts || !sale.ledger.is_changed_by(last_index_)) continue;
        follow_changes(*sales_.find_mutable(id), billing_context(command));
        follow_payments(*sales_.find_mutable(id), billing_context(command));
    }
}

Outcome AuctionBook::decide(const AssignPayment& assignment, const Command& command) {
    return assign_payment(sales_, assignment, billing_context(command));
}

// All auctions are marked, or none.
Outcome AuctionBook::decide(const MarkSettlement& mark, const Command& command) {
    for (const AuctionId id : mark.auctions) {
        const Auction* const auction = find(id);
        if (auction == nullptr) return not_found(id);
        const AuctionResult result = current_result(*auction);
        if (result.kind != AuctionResult::Kind::sold) {
            return outcome_for(*auction, OutcomeCode::not_sold);
        }
        const bool is_winner = PartyId::of(mark.bidder) == PartyId::of(result.winner) ||
                               accounts_.is_one_person(mark.bidder, result.winner) ||
                               (command.rules_version >= Command::rules_with_complete_documents &&
                                folded_name(mark.bidder) == folded_name(result.winner));
        if (!mark.bidder.empty() && !is_winner) {
            return outcome_for(*auction, OutcomeCode::other_winner);
        }
        const Sale* const sale = mark.paid == true ? sales_.find(auction->sale_id()) : nullptr;
        if (sale != nullptr &&
            sale->ledger.party(sale->ledger.lots.at(id).buyer).has_pending_charge()) {
            return outcome_for(*auction, OutcomeCode::charge_pending);
        }
    }
    Outcome outcome{.code = OutcomeCode::accepted};
    std::map<SaleId, std::set<AuctionId>> in_sales;
    for (const AuctionId id : mark.auctions) {
        Auction& auction = *auctions_.find_mutable(id);
        if (sales_.find(auction.sale_id()) != nullptr) {
            in_sales[auction.sale_id()].insert(id);
            continue;
        }
        Settlement& settlement = settlement_of(auction);
        // A mark that is in the journal must also be removed there, or a later offer would make the
        // proof fail.
        settlement.has_private_marks |= command.rules_version >= Command::rules_of_0_8 &&
                                        auction.needs_account && !settlement.is_marked();
        count(auction, -1);
        const bool is_changed = settlement.mark(mark.paid, mark.collected, time_us_);
        count(auction, 1);
        if (!is_changed) continue;
        ++outcome.affected;
        if (settlement.has_private_marks) {
            begin_rest(auction);
            continue;
        }
        add_act(auction, MarkSettlement{{}, mark.paid, mark.collected});
        add_event(Event::Type::settled, auction);
    }
    for (const auto& [sale_id, ids] : in_sales) {
        outcome.affected +=
            mark_lots(*sales_.find_mutable(sale_id), ids, mark, billing_context(command));
    }
    return outcome;
}

Outcome AuctionBook::decide(Auction& auction, const OfferLot& offer, const Command& command) {
    if (is_unsold_copy(auction) && has_lost_consignor(*this, auction)) {
        return outcome_for(auction, OutcomeCode::consignor_deleted);
    }
    if (is_taken_in_sale(sales_, auction)) return outcome_for(auction, OutcomeCode::settled);
    if (auction.settlement) {
        Settlement& settlement = *auction.settlement;
        if (settlement.is_marked()) return outcome_for(auction, OutcomeCode::settled);
        if (settlement.open_offer(time_us_) != nullptr) {
            return outcome_for(auction, OutcomeCode::offered);
        }
    }
    std::vector<std::string> passed_over = offer.passed_over;
    if (passed_over.empty() && command.rules_version >= Command::rules_with_persons) {
        passed_over = bidders_to_pass_over(auction, accounts_);
    }
    auto next = next_lot_offer(auction, passed_over);
    if (offer.price && command.rules_version >= Command::rules_with_copies &&
        has_no_bidders(auction) && !refusal_of_buyer(*this, auction, offer.bidder)) {
        next = LotOffer{.bidder = offer.bidder, .price = *offer.price};
    }
    if (!next || next->bidder != offer.bidder) {
        return outcome_for(auction, OutcomeCode::not_next_bidder);
    }
    if (offer.price) {
        const bool is_too_fine =
            auction.rule_state &&
            !amount_refusal(auction.rule_state->rules, *offer.price, "").empty();
        if (is_too_fine) return outcome_for(auction, OutcomeCode::too_fine);
        if (auction.amount_due(*offer.price).units > limits::max_money_units) {
            return outcome_for(auction, OutcomeCode::too_high);
        }
        next->price = *offer.price;
    }
    if (!offer.sells_twice && may_sell_twice(*this, auction)) {
        return outcome_for(auction, OutcomeCode::sold_twice);
    }
    if (!offer.force && needs_force_for_reserve(*this, auction, next->price, command)) {
        return outcome_for(auction, OutcomeCode::below_reserve);
    }
    excluded_bidders_ = std::move(passed_over);
    next->made_us = time_us_;
    next->seconds = offer.seconds;
    settlement_of(auction).offers.push_back(std::move(*next));
    add_event(Event::Type::settled, auction);
    return outcome_for(auction, OutcomeCode::accepted);
}

// If the offer is accepted, the new winner owes the price, and the earlier winner owes nothing.
Outcome AuctionBook::decide(Auction& auction, const AnswerLotOffer& answer,
                            const Command& command) {
    LotOffer* const offer = auction.settlement ? auction.settlement->open_offer(time_us_) : nullptr;
    // A private payment cannot publicly withdraw an open offer. Instead, the answer to the offer is
    // refused here.
    if (offer == nullptr || offer->bidder != answer.bidder || auction.settlement->is_marked() ||
        is_taken_in_sale(sales_, auction)) {
        return outcome_for(auction, OutcomeCode::no_lot_offer);
    }
    // The bidder may have been merged with the consignor or the winner since the offer was made.
    const Person buyer = accounts_.person(answer.bidder, command.rules_version);
    if (answer.accepts && buyer.has_several_numbers()) {
        if (buyer.is(auction.rules_or_plain().seller)) {
            return outcome_for(auction, OutcomeCode::seller_bids);
        }
        if (buyer.is(current_result(auction).winner)) {
            return outcome_for(auction, OutcomeCode::no_lot_offer);
        }
    }
    if (answer.accepts) {
        // A guest is not told what has become of another account.
        if (is_unsold_copy(auction) && has_lost_consignor(*this, auction)) {
            return outcome_for(auction, OutcomeCode::no_lot_offer);
        }
        if (command.rules_version >= Command::rules_of_0_8 &&
            offer->price > answer.ceiling.value_or(lowest_price_for(buyer, *auction.settlement))) {
            return outcome_for(auction, OutcomeCode::price_changed);
        }
        const auto affordable =
            affordable_units(*this, auction, answer.bidder, offer->price.units, command);
        if (!affordable) return outcome_for(auction, OutcomeCode::suspended);
        if (offer->price.units > *affordable) {
            Outcome refused = outcome_for(auction, OutcomeCode::over_limit);
            refused.left_units = std::max<std::int64_t>(*affordable, 0);
            return refused;
        }
    }
    const Change change(*this, auction);
    offer->answer = answer.accepts ? LotOffer::Answer::accepted : LotOffer::Answer::declined;
    add_event(Event::Type::settled, auction);
    events_.back().has_new_winner =
        answer.accepts && command.rules_version >= Command::rules_with_people;
    events_.back().names_former_winner =
        answer.accepts && command.rules_version >= Command::rules_of_0_8;
    return outcome_for(auction, OutcomeCode::accepted);
}

}  // namespace gavel::auction
