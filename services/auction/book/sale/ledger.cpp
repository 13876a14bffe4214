#include "services/auction/book/sale/ledger.h"

#include <algorithm>
#include <utility>

#include "common/base/bytes.h"
#include "services/auction/book/sale/folded_name.h"
#include "services/contract/limits.h"

namespace gavel::auction {

std::string times_text(std::int64_t quantity) {
    return quantity == 1 ? "" : std::to_string(quantity) + " × ";
}

PartyId PartyId::of(std::string_view bidder) {
    PartyId id{account_named(bidder)};
    if (id.account != 0) return id;
    for (const char c : bidder) id.name += c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
    return id;
}

PaymentId Party::id_of_entry(Side side, std::size_t position) const {
    const std::vector<Payment>& all = entries(side);
    if (all[position].moved_id != 0) return all[position].moved_id;
    std::size_t first = position;
    while (first > 0 && all[first - 1].time_us == all[position].time_us) --first;
    const std::string key = std::to_string(all[position].time_us) +
                            (side == Side::buyer ? '+' : '-') + std::to_string(position - first) +
                            ' ' + bidder;
    return std::max<PaymentId>(fnv1a(key) >> 1U, 1);
}

std::optional<Ledger::EntryPlace> Ledger::find_entry(PaymentId id) const {
    for (const auto& [party_id, one] : parties) {
        for (const Side side : {Side::buyer, Side::consignor}) {
            for (std::size_t i = 0; i < one.entries(side).size(); ++i) {
                if (one.id_of_entry(side, i) == id) return EntryPlace{&one, side, i};
            }
        }
    }
    return std::nullopt;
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

void SeatIndex::add(OrderId id, const Order& order) {
    orders.emplace(PartyId::of(order.bidder), id);
    most_seats += std::min(order.all_seats(), limits::max_seats_of_buyer);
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

bool Ledger::has_entries() const {
    const auto stands = [](const Order& one) { return !one.is_void; };
    if (std::any_of(orders.begin(), orders.end(), stands)) return true;
    return std::any_of(parties.begin(), parties.end(), [](const auto& entry) {
        return entry.second.has_invoice() || entry.second.has_entries_as_consignor();
    });
}

}  // namespace gavel::auction
