#include "services/auction/book/ledger/ledger.h"

#include <algorithm>
#include <utility>

#include "common/base/mutant.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/tables/account_table.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

std::string invoiced_title(const std::string& name) {
    if (name.size() <= limits::max_invoiced_title_bytes) return name;
    const std::string dots = "…";
    std::size_t end = limits::max_invoiced_title_bytes - dots.size();
    while (end > 0 && (name[end] & 0xc0) == 0x80) --end;  // within a character of UTF-8
    return name.substr(0, end) + dots;
}

}  // namespace

PartyId PartyId::of(std::string_view bidder) {
    PartyId id{account_named(bidder)};
    if (id.account != 0) return id;
    for (const char c : bidder) id.name += c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    return id;
}

const Party& Ledger::party(const PartyId& id) const {
    static const Party nobody;
    const auto found = parties.find(id);
    return found == parties.end() ? nobody : found->second;
}

Party& Ledger::change(const std::string& bidder, std::uint64_t index) {
    Party& changed = parties.try_emplace(PartyId::of(bidder), Party{bidder}).first->second;
    changed.changed_index = changed_index = index;
    return changed;
}

std::uint64_t Ledger::last_change_of(const PartyId& id) const {
    return std::max(party(id).changed_index, fees_index);
}

// Payments stay with their payer, whatever happens to the lot.
void Ledger::note(const Auction& auction, std::uint64_t index, std::int64_t now_us) {
    const AuctionResult result = current_result(auction);
    const std::string& consignor = auction.rule_state->rules.seller;
    const auto known = lots.find(auction.id);
    if (known == lots.end() && result.winner.empty() && consignor.empty()) return;
    LedgerLot& lot = lots[auction.id];
    LedgerLot now = lot;
    now.label = {auction.place->lot_number, invoiced_title(auction.name)};
    now.buyer = PartyId::of(result.winner);
    now.consignor = PartyId::of(consignor);
    now.price_units = result.winner.empty() ? 0 : result.price.units;
    if (auction.details) now.hammer_tax = auction.details->hammer_tax;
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
    return std::any_of(parties.begin(), parties.end(), [](const auto& entry) {
        return entry.second.has_invoice() || !entry.second.payouts.empty();
    });
}

}  // namespace gavel::auction
