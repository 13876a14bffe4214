#include "services/auction/book/guests/seating.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <tuple>

#include "services/auction/book/guests/returned_seats.h"
#include "services/auction/book/guests/tickets.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {
namespace {

// False for a held order, also after it has lapsed. REQUIRES: the order is on no invoice
bool was_on_invoice(const Ledger& ledger, OrderId id, const AccountTable& accounts) {
    const Order& order = ledger.order(id);
    if (!order.is_void || order.bidder.empty()) return false;
    if (!order.is_prepaid) return true;
    const auto has_paid = [&](AccountNumber number) {
        const auto& payments = ledger.party({number}).payments;
        return std::ranges::count(payments, purchase_of(ledger, id), &Payment::order) != 0;
    };
    return std::ranges::any_of(accounts.numbers_of(account_named(order.bidder)), has_paid);
}

// 0 if the account was deleted, or merged with the buyer's.
AccountNumber present_companion(AccountNumber marked, const PartyId& buyer,
                                const AccountTable& accounts) {
    if (marked == 0) return 0;
    const AccountNumber holder = accounts.holder_of(marked);
    const bool is_deleted = accounts.find(holder)->state == AccountState::deleted;
    return is_deleted || holder == buyer.account ? 0 : holder;
}

// The dearest seat of her first purchase that still has a seat. Free seats come last, since they
// are often a child's. Null if that seat is returned, so that her name moves to no companion.
const Seat* likely_seat_of_buyer(const Ledger& ledger, const SeatList& bought) {
    std::set<OrderId> standing;
    for (const Seat* const seat : bought) {
        if (!seat->is_returned) standing.insert(purchase_of(ledger, seat->id.order));
    }
    const auto rank = [&](const Seat* seat) {
        const Order& order = ledger.order(seat->id.order);
        const OrderId purchase = purchase_of(ledger, seat->id.order);
        return std::tuple(order.amount == 0, !standing.contains(purchase), purchase,
                          -order.amount / order.all_seats());
    };
    const Seat* const best = *std::ranges::min_element(bought, {}, rank);
    return best->is_returned ? nullptr : best;
}

}  // namespace

const char* to_string(SeatState state) {
    if (state == SeatState::returned) return "returned";
    return state == SeatState::paid ? "paid" : "unpaid";
}

Seating::Seating(const Sale& with_ledger, const GuestList& guests, const AccountTable& accounts)
    : sale_(with_ledger), guests_(guests) {
    const Ledger& ledger = sale_.ledger;
    std::vector<const Party*> invoices(ledger.orders.size() + 1);  // by the id of an order
    for (const auto& [id, party] : ledger.parties) {
        for (const InvoiceLine& line : party.free_lines) invoices.at(line.order) = &party;
    }
    for (OrderId id = 1; id <= ledger.orders.size(); ++id) {
        if (seat_count(sale_, id) == 0) continue;
        if (invoices[id] != nullptr || was_on_invoice(ledger, id, accounts)) {
            add_order(id, invoices[id], accounts);
        }
    }
    for (Seat& seat : seats_) {
        by_buyer_[seat.buyer].push_back(&seat);
        if (seat.account != 0) by_companion_[seat.account].push_back(&seat);
    }
    for (const auto& [buyer, bought] : by_buyer_) {
        const Seat* const own = likely_seat_of_buyer(ledger, bought);
        if (own != nullptr && own->account == 0)
            seats_[static_cast<std::size_t>(own - seats_.data())].is_own = true;
    }
    follow_guest_list();
}

void Seating::add_order(OrderId id, const Party* invoice, const AccountTable& accounts) {
    const Ledger& ledger = sale_.ledger;
    PartyId buyer = PartyId::of(ledger.order(id).bidder);
    buyer.account = accounts.holder_of(buyer.account);
    // Orders of plain tickets can exceed the limit of a sale. Each further one has a single seat.
    const bool is_full = std::ssize(seats_) >= limits::max_seats_of_sale;
    const bool is_gone = invoice == nullptr || ledger.order(id).standing_quantity() == 0;
    const std::uint32_t last = is_full ? 1 : seat_count(sale_, id);
    std::set<SeatId> returned;
    if (!is_gone && !is_full) returned = returned_seats(sale_, *invoice, id);
    for (std::uint32_t number = 1; number <= last; ++number) {
        Seat& seat = seats_.emplace_back(Seat{{id, number}, buyer, invoice});
        seat.is_returned = is_gone || returned.contains(seat.id);
        const auto marks = ledger.seats.find(seat.id);
        if (marks == ledger.seats.end()) continue;
        seat.account = present_companion(marks->second.account, buyer, accounts);
        seat.is_named = marks->second.is_named;
        seat.has_arrived = marks->second.has_arrived;
    }
}

void Seating::follow_guest_list() {
    std::set<AccountNumber> counted;
    for (Seat& seat : seats_) {
        if (seat.is_returned) seat.has_arrived = false;
        if (seat.has_arrived) counted.insert(seat.guest());
    }
    const auto count_guest_on = [&](Seat& seat) {
        if (seat.is_returned) return;
        const Guest* const guest = guests_.find(seat.guest());
        if (guest != nullptr && guest->is_checked_in && counted.insert(seat.guest()).second) {
            seat.has_arrived = true;
        }
    };
    for (Seat& seat : seats_) {
        if (seat.is_own || seat.account != 0) count_guest_on(seat);
    }
    // A buyer who is inside without a seat of her own counts on another of her seats.
    for (Seat& seat : seats_) count_guest_on(seat);
}

const SeatList& Seating::bought_by(const PartyId& buyer) const {
    static const SeatList none;
    const auto found = by_buyer_.find(buyer);
    return found == by_buyer_.end() ? none : found->second;
}

SeatList Seating::used_by(AccountNumber guest) const {
    SeatList used = bought_by({guest});
    if (const auto given = by_companion_.find(guest); given != by_companion_.end()) {
        used.insert(used.end(), given->second.begin(), given->second.end());
        std::ranges::sort(used, {}, &Seat::id);
    }
    std::erase_if(used,
                  [guest](const Seat* one) { return one->is_returned || one->guest() != guest; });
    return used;
}

const Seat* Seating::seat_of_companion(AccountNumber account) const {
    const auto given = by_companion_.find(account);
    if (given == by_companion_.end()) return nullptr;
    const auto standing = std::ranges::find(given->second, false, &Seat::is_returned);
    return standing == given->second.end() ? nullptr : *standing;
}

const Seat* Seating::find(SeatId id) const {
    const auto found = std::ranges::lower_bound(seats_, id, {}, &Seat::id);
    return found != seats_.end() && found->id == id ? &*found : nullptr;
}

SeatState Seating::state_of(const Seat& seat) const {
    if (seat.is_returned) return SeatState::returned;
    const auto [known, is_new] = is_paid_.try_emplace(seat.id.order);
    if (is_new) known->second = is_order_paid(sale_, *seat.invoice, seat.id.order);
    return known->second ? SeatState::paid : SeatState::unpaid;
}

HeadCount Seating::head_count() const {
    HeadCount count;
    for (const Seat& seat : seats_) {
        if (!seat.is_returned) ++count.expected;
        if (seat.has_arrived) ++count.arrived;
    }
    for (const auto& [number, guest] : guests_.entries()) {
        const bool had_seat = by_buyer_.contains({number}) || by_companion_.contains(number);
        if (had_seat && (!guest.is_checked_in || !used_by(number).empty())) continue;
        ++count.expected;
        if (guest.is_checked_in) ++count.arrived;
    }
    return count;
}

}  // namespace gavel::auction
