#include <algorithm>
#include <variant>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/invoices/moved_debts.h"
#include "services/auction/book/guests/arrivals.h"

// The part of AuctionBook that merges accounts.
namespace gavel::auction {
namespace {

// True if one of the accounts sells an unfinished lot that the other could win. Outbid offers
// count, because they lead again when a higher one is undone, voided or retracted. Sealed bids do
// not count, since a refusal would reveal them.
bool could_win_own_lot(const AuctionBook& book, const MergeAccounts& both, const Command& command) {
    const auto is_either = [&](const std::string& name) {
        const Person person = book.accounts().person(name);
        return person.is(both.account) || person.is(both.into);
    };
    const bool counts_outbid = command.rules_version >= Command::rules_with_strict_live_acts;
    return std::any_of(book.auctions().begin(), book.auctions().end(), [&](const auto& lot) {
        if (is_over(lot->status) || !lot->rule_state || lot->bids.empty() ||
            !is_either(lot->rule_state->rules.seller)) {
            return false;
        }
        if (is_either(lot->highest_bidder())) return true;
        if (!counts_outbid) return false;
        const std::vector<Offer> offers = standing_offers(*lot);
        return std::any_of(offers.begin(), offers.end(),
                           [&](const Offer& offer) { return is_either(offer.bidder); });
    });
}

// A held order is on no invoice yet, but counts against the most that its buyer may order.
void move_held_orders(Ledger& ledger, const Person& buyer) {
    for (Order& order : ledger.orders) {
        if (order.is_held && buyer.is(order.bidder)) order.bidder = name_of_account(buyer.holder());
    }
}

}  // namespace

Outcome AuctionBook::decide(const MergeAccounts& both, const Command& command) {
    Outcome merged{.code = OutcomeCode::accounts_changed, .account = both.into};
    if (accounts_.is_merged(both.account) && accounts_.holder_of(both.account) == both.into) {
        return merged;
    }
    if (const auto refusal = accounts_.refusal_to_merge(both)) return {.code = *refusal};
    if (could_win_own_lot(*this, both, command)) return {.code = OutcomeCode::leads_own_lot};
    for (const auto& [id, sale] : sales_.all()) {
        if (!has_room_to_merge(sale, both)) return {.code = OutcomeCode::invoice_full};
        if (sale.ledger.party({both.account}).has_pending_charge() ||
            sale.ledger.party({both.into}).has_pending_charge()) {
            return {.code = OutcomeCode::charge_pending};
        }
    }
    end_consents(both.account);
    end_consents(both.into);
    join_guests(both);
    accounts_.merge(both);
    const BillingContext context = billing_context(command);
    for (const auto& [id, sale] : sales_.all()) {
        move_held_orders(sales_.find_mutable(id)->ledger,
                         context.person(name_of_account(both.into)));
        move_debts(*sales_.find_mutable(id), both.account, context);
        unmark_seated(*sales_.find_mutable(id), accounts_, SeatScope{{both.into}});
    }
    return merged;
}

void AuctionBook::move_reopened_debts(const Command& command, const Applied& applied) {
    if (accounts_.merged_into().empty()) return;
    const auto* const recall = std::get_if<RecallLedger>(&command.action);
    const bool may_change_ledger = recall != nullptr || applied.outcome.sale_id != 0 ||
                                   is_over(applied.outcome.status) ||
                                   std::holds_alternative<MarkSettlement>(command.action);
    if (!may_change_ledger) return;
    const BillingContext context = billing_context(command);
    for (const auto& [id, sale] : sales_.all()) {
        const bool is_recalled = recall != nullptr && recall->sale_id == id;
        const Ledger& ledger = sale.ledger;
        if (!is_recalled && !ledger.is_changed_by(last_index_)) continue;
        for (const auto& [number, holder] : accounts_.merged_into()) {
            if (!is_recalled && ledger.last_change_of({number}) != last_index_) continue;
            move_debts(*sales_.find_mutable(id), number, context);
        }
    }
}

}  // namespace gavel::auction
