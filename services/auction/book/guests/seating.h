#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "services/auction/book/sale/head_count.h"
#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

class AccountTable;

enum class SeatState : std::uint8_t { paid, unpaid, returned };

// The name in the API.
const char* to_string(SeatState state);

// Accounts are holders here, so seats follow a merge.
struct Seat {
    SeatId id;
    PartyId buyer;
    const Party* invoice = nullptr;  // that has the order's line; null if the order is void
    AccountNumber account = 0;       // the companion's own
    // The number under which the companion or the buyer has taken this seat for herself. After a
    // merge, it tells whose name belongs on the seat. 0: none.
    AccountNumber taken_as = 0;
    bool is_returned = false;
    bool is_own = false;  // the one that the buyer presumably takes herself
    bool is_named = false;
    bool has_arrived = false;

    // The account whose paddle and entry on the guest list the seat uses; 0: none.
    AccountNumber guest() const { return account != 0 ? account : buyer.account; }
    bool operator==(const Seat&) const = default;
};

using SeatList = std::vector<const Seat*>;

// The people and seats that a command or a request is about.
struct SeatScope {
    std::set<AccountNumber> accounts = {};
    std::set<SeatId> seats = {};
};

// The seats of a sale, computed from its orders of tickets, their returns and Ledger::seats. A held
// order has no seats yet, and those of a voided order count as returned.
//
// A guest can be checked in on the guest list while none of her seats is marked as arrived, for
// example if she buys her tickets inside. Then her own seat counts as arrived.
//
// Without a scope, the constructor reads all orders. With one, it may leave out all parties that
// share no seat with the scope, so its cost does not grow with the sale. Borrows its arguments, and
// does not follow their changes.
class Seating {
  public:
    using Scope = std::optional<SeatScope>;

    Seating(const Sale& sale, const AccountTable& accounts, const Scope& scope = {})
        : Seating(sale, sale.guests, accounts, scope) {}
    // For a copy of a sale from the archive, which has no guest list.
    Seating(const Sale& with_ledger, const GuestList& guests, const AccountTable& accounts,
            const Scope& scope = {});
    Seating(const Seating&) = delete;
    Seating& operator=(const Seating&) = delete;

    // All lists are in the order of the ids.
    const std::vector<Seat>& all() const { return seats_; }
    const std::map<PartyId, SeatList>& by_buyer() const { return by_buyer_; }
    const SeatList& bought_by(const PartyId& buyer) const;
    // The standing seats whose guest() is this account.
    SeatList used_by(AccountNumber guest) const;
    // A standing seat that somebody else has bought for this account; null if there is none.
    const Seat* seat_of_companion(AccountNumber account) const;
    // Null if the sale has no such seat.
    const Seat* find(SeatId id) const;

    SeatState state_of(const Seat& seat) const;
    // The people who come on the account's entry of the guest list without a seat. In a sale with
    // tickets, that requires the mark "coming" or a check-in.
    std::int64_t coming_without_seat(AccountNumber number) const;
    // Counts the standing seats, and the people who come without one.
    HeadCount head_count() const;
    // The scope with all parties that it has brought in. Nothing if this is the whole sale.
    const Scope& scope() const { return scope_; }

  private:
    using Orders = std::map<OrderId, const Party*>;  // each with its Seat::invoice

    Orders all_orders() const;
    // Extends the scope by all who share a seat with it.
    Orders orders_around(SeatScope& scope, const AccountTable& accounts) const;
    void add_order(OrderId id, const Party* invoice, const AccountTable& accounts);
    void choose_own_seats(const SeatList& bought);
    void follow_guest_list();

    const Sale& sale_;
    const GuestList& guests_;
    const bool has_tickets_;
    Scope scope_;
    std::vector<Seat> seats_;
    std::map<PartyId, SeatList> by_buyer_;
    std::map<AccountNumber, SeatList> by_companion_;
    mutable std::map<OrderId, bool> is_paid_;  // caches is_order_paid()
};

}  // namespace gavel::auction
