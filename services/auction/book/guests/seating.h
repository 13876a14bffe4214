#pragma once

#include <cstdint>
#include <map>
#include <vector>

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
    bool is_returned = false;
    bool is_own = false;  // the one that the buyer presumably takes herself
    bool is_named = false;
    bool has_arrived = false;

    // The account whose paddle and entry on the guest list the seat uses; 0: none.
    AccountNumber guest() const { return account != 0 ? account : buyer.account; }
};

using SeatList = std::vector<const Seat*>;

struct HeadCount {
    std::int64_t expected = 0;
    std::int64_t arrived = 0;
};

// The seats of a sale, computed from its orders of tickets, their returns and Ledger::seats. A held
// order has no seats yet, and those of a voided order count as returned.
//
// A guest can be checked in on the guest list while none of her seats is marked as arrived, for
// example if she buys her tickets inside. Then her own seat counts as arrived.
//
// The constructor reads all orders, so make one for a request, and none for a bid. Borrows its
// arguments, and does not follow their changes.
class Seating {
  public:
    Seating(const Sale& sale, const AccountTable& accounts)
        : Seating(sale, sale.guests, accounts) {}
    // For a copy of a sale from the archive, which has no guest list.
    Seating(const Sale& with_ledger, const GuestList& guests, const AccountTable& accounts);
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
    // Counts the standing seats, and the listed guests without one. A guest whose seats were all
    // returned or given to others counts only if she has come nevertheless.
    HeadCount head_count() const;

  private:
    void add_order(OrderId id, const Party* invoice, const AccountTable& accounts);
    void follow_guest_list();

    const Sale& sale_;
    const GuestList& guests_;
    std::vector<Seat> seats_;
    std::map<PartyId, SeatList> by_buyer_;
    std::map<AccountNumber, SeatList> by_companion_;
    mutable std::map<OrderId, bool> is_paid_;  // caches is_order_paid()
};

}  // namespace gavel::auction
