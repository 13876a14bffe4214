#include "services/auction/book/guests/seating.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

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

template <class Key>
std::vector<OrderId> orders_under(const std::set<std::pair<Key, OrderId>>& index, const Key& key) {
    std::vector<OrderId> found;
    for (auto entry = index.lower_bound({key, 0}); entry != index.end() && entry->first == key;
         ++entry) {
        found.push_back(entry->second);
    }
    return found;
}

}  // namespace

const char* to_string(SeatState state) {
    if (state == SeatState::returned) return "returned";
    return state == SeatState::paid ? "paid" : "unpaid";
}

Seating::Seating(const Sale& with_ledger, const GuestList& guests, const AccountTable& accounts,
                 const Scope& scope)
    : sale_(with_ledger), guests_(guests), has_tickets_(with_ledger.has_tickets()) {
    const Ledger& ledger = sale_.ledger;
    // Above this limit, the seats of an order depend on all earlier orders.
    if (ledger.seat_index.most_seats < limits::max_seats_of_sale) scope_ = scope;
    for (const auto& [id, invoice] : scope_ ? orders_around(*scope_, accounts) : all_orders()) {
        if (seat_count(sale_, id) == 0) continue;
        if (invoice != nullptr || was_on_invoice(ledger, id, accounts)) {
            add_order(id, invoice, accounts);
        }
    }
    for (Seat& seat : seats_) {
        by_buyer_[seat.buyer].push_back(&seat);
        if (seat.account != 0) by_companion_[seat.account].push_back(&seat);
    }
    for (const auto& [buyer, bought] : by_buyer_) choose_own_seats(bought);
    follow_guest_list();
}

Seating::Orders Seating::all_orders() const {
    Orders orders;
    for (OrderId id = 1; id <= sale_.ledger.orders.size(); ++id) {
        if (seat_count(sale_, id) != 0) orders.emplace_hint(orders.end(), id, nullptr);
    }
    for (const auto& [id, party] : sale_.ledger.parties) {
        for (const InvoiceLine& line : party.free_lines) {
            const auto order = orders.find(line.order);
            if (order != orders.end()) order->second = &party;
        }
    }
    return orders;
}

Seating::Orders Seating::orders_around(SeatScope& scope, const AccountTable& accounts) const {
    const Ledger& ledger = sale_.ledger;
    std::set<PartyId> known;
    std::vector<PartyId> unread;
    const auto add_person = [&](const PartyId& one) {
        if (one.is_nobody()) return;
        if (one.account != 0) scope.accounts.insert(accounts.holder_of(one.account));
        for (const AccountNumber number : accounts.numbers_of(one.account)) {
            if (known.insert({number, one.name}).second) unread.push_back({number, one.name});
        }
    };
    const auto add_buyer_of = [&](OrderId id) {
        if (id != 0 && id <= ledger.orders.size()) add_person(PartyId::of(ledger.order(id).bidder));
    };
    for (const AccountNumber number : std::exchange(scope.accounts, {})) add_person({number});
    for (const SeatId seat : scope.seats) add_buyer_of(seat.order);

    Orders orders;
    while (!unread.empty()) {
        const PartyId party = std::move(unread.back());
        unread.pop_back();
        for (const OrderId id : orders_under(ledger.seat_index.companions, party.account)) {
            add_buyer_of(id);
        }
        for (const InvoiceLine& line : ledger.party(party).free_lines) {
            if (line.order != 0) orders[line.order] = &ledger.party(party);
        }
        for (const OrderId id : orders_under(ledger.seat_index.orders, party)) {
            add_buyer_of(id);
            orders.try_emplace(id);
            scope.seats.insert({id, 1});
            for (auto marks = ledger.seats.lower_bound({id, 0});
                 marks != ledger.seats.end() && marks->first.order == id; ++marks) {
                add_person({marks->second.account});
            }
        }
    }
    return orders;
}

// Accounts that have been merged each had a seat of their own before.
void Seating::choose_own_seats(const SeatList& bought) {
    const auto likely_seat = [this](const SeatList& seats) -> Seat* {
        const Seat* const own = likely_seat_of_buyer(sale_.ledger, seats);
        if (own == nullptr || own->account != 0) return nullptr;
        return &seats_[static_cast<std::size_t>(own - seats_.data())];
    };
    if (Seat* const own = likely_seat(bought)) own->is_own = true;
    std::map<AccountNumber, SeatList> by_number;
    for (const Seat* const seat : bought) {
        by_number[account_named(sale_.ledger.order(seat->id.order).bidder)].push_back(seat);
    }
    for (const auto& [number, seats] : by_number) {
        Seat* const own = likely_seat(seats);
        if (own != nullptr && own->taken_as == 0) own->taken_as = number;
    }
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
        if (seat.account != 0 || accounts.holder_of(marks->second.account) == buyer.account) {
            seat.taken_as = marks->second.account;
        }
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

std::int64_t Seating::coming_without_seat(AccountNumber number) const {
    const Guest* const guest = guests_.find(number);
    if (guest == nullptr || (has_tickets_ && !guest->is_coming && !guest->is_checked_in)) return 0;
    return used_by(number).empty() ? guest->party_size() : 0;
}

HeadCount Seating::head_count() const {
    HeadCount count;
    for (const Seat& seat : seats_) {
        if (!seat.is_returned) ++count.coming;
        if (seat.has_arrived) ++count.arrived;
    }
    count.here = count.arrived;
    const auto count_guest = [&](AccountNumber number, const Guest& guest) {
        const std::int64_t people = coming_without_seat(number);
        count.coming += people;
        if (!guest.is_checked_in || people == 0) return;
        count.here += people;
        ++count.arrived;
    };
    if (!scope_) {
        for (const auto& [number, guest] : guests_.entries()) count_guest(number, guest);
        return count;
    }
    for (const AccountNumber number : scope_->accounts) {
        if (const Guest* const guest = guests_.find(number)) count_guest(number, *guest);
    }
    return count;
}

}  // namespace gavel::auction
