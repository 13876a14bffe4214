#include "services/auction/book/sale/ledger.h"

#include <algorithm>
#include <utility>

#include "common/base/mutant.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sale/folded_name.h"
#include "services/auction/book/tables/account_table.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

std::string invoiced_title(const std::string& name) {
    if (name.size() <= limits::max_invoiced_title_bytes) return name;
    const std::string dots = "…";
    std::size_t end = limits::max_invoiced_title_bytes - dots.size();
    while (end > 0 && (name[end] & 0xc0) == 0x80) --end;  // do not cut a UTF-8 character
    return name.substr(0, end) + dots;
}

}  // namespace

std::string times_text(std::int64_t quantity) {
    return quantity == 1 ? "" : std::to_string(quantity) + " × ";
}

PartyId PartyId::of(std::string_view bidder) {
    PartyId id{account_named(bidder)};
    if (id.account != 0) return id;
    for (const char c : bidder) id.name += c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    return id;
}

std::string Ledger::spelling_of(const std::string& bidder) const {
    const PartyId id = PartyId::of(bidder);
    if (id.name.empty()) return bidder;
    if (parties.contains(id)) return party(id).bidder;
    PartyId other{0, folded_name(bidder)};
    const auto known = spellings.lower_bound({other.name, ""});
    if (known != spellings.end() && known->first == other.name) other.name = known->second;
    return parties.contains(other) ? party(other).bidder : bidder;
}

void Ledger::note_spelling(const PartyId& id) {
    std::string folded = folded_name(id.name);
    if (folded != id.name) spellings.emplace(std::move(folded), id.name);
}

const Party& Ledger::party(const PartyId& id) const {
    static const Party nobody;
    const auto found = parties.find(id);
    return found == parties.end() ? nobody : found->second;
}

Party& Ledger::change(const std::string& bidder, std::uint64_t index) {
    const auto [entry, is_new] = parties.try_emplace(PartyId::of(bidder), Party{bidder});
    if (is_new) note_spelling(entry->first);
    Party& changed = entry->second;
    changed.changed_index = changed_index = index;
    return changed;
}

std::uint64_t Ledger::last_change_of(const PartyId& id) const {
    return std::max(party(id).changed_index, fees_index);
}

void Ledger::change_buyers_of(const Party& consignor, std::uint64_t index) {
    if (!issues_receipts) return;
    for (const AuctionId id : consignor.consigned) {
        const Party& buyer = party(lots.at(id).buyer);
        if (!buyer.payments.empty()) change(buyer.bidder, index);
    }
}

// Updates the ledger from the lot's current result. Payments stay with their payer, whatever
// happens to the lot.
void Ledger::note(const Auction& auction, const AccountTable& accounts, std::uint64_t index,
                  std::int64_t now_us, std::uint8_t rules_version) {
    AuctionResult result = current_result(auction);
    std::string consignor = auction.rule_state->rules.seller;
    if (rules_version >= Command::rules_with_complete_documents) {
        result.winner = spelling_of(result.winner);
        consignor = spelling_of(consignor);
    }
    const auto known = lots.find(auction.id);
    if (known == lots.end() && result.winner.empty() && consignor.empty()) return;
    LedgerLot& lot = lots[auction.id];
    if (auction.is_discarded() && rules_version >= Command::rules_with_strict_live_acts) {
        consignor.clear();
        if (!lot.consignor.is_nobody()) {
            change(party(lot.consignor).bidder, index).consigned.erase(auction.id);
        }
    }
    // Only Billing::move_debts() moves a lot between the accounts of one person.
    const auto party_for = [&](const std::string& name, const PartyId& present) {
        const std::string& listed = party(present).bidder;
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
    if (now.buyer != lot.buyer) now.collected_us = 0;
    if (!lot.buyer.is_nobody() && !mutated("invoices_keep_lost_lots")) {
        change(party(lot.buyer).bidder, index).bought.erase(auction.id);
    }
    if (!result.winner.empty()) change(result.winner, index).bought.insert(auction.id);
    if (!consignor.empty()) change(consignor, index).consigned.insert(auction.id);
    lot = std::move(now);
}

bool Ledger::has_entries() const {
    const auto stands = [](const Order& one) { return !one.is_void; };
    if (std::any_of(orders.begin(), orders.end(), stands)) return true;
    return std::any_of(parties.begin(), parties.end(), [](const auto& entry) {
        return entry.second.has_invoice() || entry.second.has_entries_as_consignor();
    });
}

}  // namespace gavel::auction
