#include "services/auction/book/billing/changes.h"

#include <utility>

#include "common/base/utf8.h"
#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/command.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/allocation.h"

namespace gavel::auction {
namespace {

std::string invoiced_title(const std::string& name) {
    if (name.size() <= limits::max_invoiced_title_bytes) return name;
    const std::string dots = "…";
    return utf8_prefix(name, limits::max_invoiced_title_bytes - dots.size()) + dots;
}

// Updates the ledger from the lot's current result. Payments stay with their payer, whatever
// happens to the lot.
void note_lot(Ledger& ledger, const Auction& auction, const AccountTable& accounts,
              std::uint64_t index, std::int64_t now_us, std::uint8_t rules_version) {
    AuctionResult result = current_result(auction);
    std::string consignor = auction.rule_state->rules.seller;
    if (rules_version >= Command::rules_with_complete_documents) {
        result.winner = ledger.spelling_of(result.winner);
        consignor = ledger.spelling_of(consignor);
    }
    const auto known = ledger.lots.find(auction.id);
    if (known == ledger.lots.end() && result.winner.empty() && consignor.empty()) return;
    LedgerLot& lot = ledger.lots[auction.id];
    // The consignor has not handed in a copy, so it is on the statement only while it is sold.
    if (is_unsold_copy(auction) ||
        (auction.is_discarded() && rules_version >= Command::rules_with_strict_live_acts)) {
        consignor.clear();
        if (!lot.consignor.is_nobody()) {
            ledger.change(ledger.party(lot.consignor).bidder, index).consigned.erase(auction.id);
        }
    }
    // Only move_debts() moves a lot between the accounts of one person.
    const auto party_for = [&](const std::string& name, const PartyId& present) {
        const std::string& listed = ledger.party(present).bidder;
        return accounts.is_one_person(name, listed) ? listed : accounts.holder_named(name);
    };
    result.winner = party_for(result.winner, lot.buyer);
    consignor = party_for(consignor, lot.consignor);
    LedgerLot now = lot;
    now.label = {auction.place->lot_number,
                 invoiced_title(times_text(auction.units()) + auction.name)};
    now.buyer = PartyId::of(result.winner);
    now.consignor = PartyId::of(consignor);
    now.price_units = result.winner.empty() ? 0 : auction.amount_due(result.price).units;
    if (auction.details) now.hammer_tax = auction.details->hammer_tax;
    if (auction.details && auction.details->value) {
        now.value_units = *auction.details->value * auction.units();
    }
    if (now.ended_us == 0) now.ended_us = now_us;
    if (now == lot) return;
    if (now.buyer != lot.buyer || now.price_units != lot.price_units) {
        now.marked_units = now.marked_us = 0;
    }
    if (now.buyer != lot.buyer) {
        now.collected_us = now.joined_us = 0;
        now.collected_act = 0;
        const bool is_dated = rules_version >= Command::rules_with_one_allocation;
        now.awarded_us = is_dated && lot.ended_us != 0 ? now_us : 0;
    }
    if (!lot.buyer.is_nobody()) {
        ledger.change(ledger.party(lot.buyer).bidder, index).bought.erase(auction.id);
    }
    if (!result.winner.empty()) ledger.change(result.winner, index).bought.insert(auction.id);
    if (!consignor.empty()) ledger.change(consignor, index).consigned.insert(auction.id);
    lot = std::move(now);
}

}  // namespace

void note_result(Sale& sale, const Auction& auction, const BillingContext& context) {
    Ledger& ledger = sale.ledger;
    const auto lot = ledger.lots.find(auction.id);
    const bool is_known = lot != ledger.lots.end();
    const auto former = is_known ? ledger.parties.find(lot->second.buyer) : ledger.parties.end();
    const std::int64_t former_price = is_known ? lot->second.price_units : 0;
    const bool may_rise = ledger.has_one_allocation && former != ledger.parties.end() &&
                          former->second.bought.contains(auction.id);
    const std::int64_t behind_us =
        may_rise ? time_behind_paid_lines(sale, former->second, true, auction.id) : 0;
    note_lot(ledger, auction, context.accounts, context.index, context.unix_us,
             context.rules_version);
    if (behind_us != 0 && lot->second.buyer == former->first &&
        lot->second.price_units > former_price) {
        lot->second.joined_us = behind_us;
    }
    if (!context.has_complete_documents() || former == ledger.parties.end() ||
        former->second.changed_index != context.index) {
        return;
    }
    if (context.rules_version >= Command::rules_with_absorbed_discounts &&
        lot->second.buyer == former->first && lot->second.price_units < former_price) {
        absorb_discounts(sale, former->second, auction.id, former_price, context.cards());
    }
    shrink_discounts(sale, former->second);
}

void change_details(Sale& sale, SaleDetails details, std::uint64_t index,
                    std::uint8_t rules_version) {
    const SaleDetails former = std::exchange(sale.details, std::move(details));
    const bool changes_fees = former.fees != sale.details.fees;
    if (changes_fees) sale.ledger.fees_index = index;
    if (rules_version < Command::rules_with_complete_documents) return;
    for (auto& [id, party] : sale.ledger.parties) {
        if (changes_fees) shrink_discounts(sale, party);
        for (Document& document : party.documents) {
            if (!document.sale_name.empty()) continue;
            document.sale_name = former.name;
            document.time_zone = former.time_zone;
        }
    }
}

}  // namespace gavel::auction
