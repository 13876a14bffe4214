#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "services/auction/book/sale/ledger.h"

// The actions on the seats of a sale. Neither contains a name or an answer.
namespace gavel::auction {

// Values that are absent stay.
struct SeatChange {
    std::optional<bool> is_named = {};
    std::optional<bool> has_arrived = {};
    std::optional<AccountNumber> account = {};  // 0: none

    bool needs_desk() const { return has_arrived.has_value() || account.has_value(); }
    bool operator==(const SeatChange&) const = default;
};

// All or none.
struct ChangeSeats {
    SaleId sale_id = 0;
    std::map<SeatId, SeatChange> changes = {};
    bool operator==(const ChangeSeats&) const = default;
};

// Checks people of one party in, and gives out the paddles that they lack.
struct RecordArrival {
    SaleId sale_id = 0;
    AccountNumber account = 0;    // 0: the buyer of the seats, who may have no account
    std::set<SeatId> seats = {};  // none: all that use the account's entry on the guest list
    std::optional<std::int64_t> limit_units = {};  // only for an account that awaits approval
    bool may_repeat = false;                       // those who have arrived are not refused
    bool is_undo = false;
    bool operator==(const RecordArrival&) const = default;
};

}  // namespace gavel::auction
