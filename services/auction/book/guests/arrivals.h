#pragma once

#include <optional>
#include <vector>

#include "services/auction/book/actions/seat_actions.h"
#include "services/auction/book/guests/seating.h"
#include "services/auction/book/outcome.h"
#include "services/auction/book/sale/sale.h"

// Decides the commands on seats. They keep the guest list in step: a guest is checked in while
// somebody has arrived on a seat that uses her entry.
namespace gavel::auction {

class AccountTable;

// All that the command can read or change.
SeatScope scope_of(const ChangeSeats& wanted);
SeatScope scope_of(const RecordArrival& arrival);
SeatScope scope_of(const std::vector<GuestChange>& changes);

struct RefusedSeat {
    OutcomeCode code;
    SeatId seat;
};
std::optional<RefusedSeat> refused_seat(const Seating& seating, const GuestList& guests,
                                        const AccountTable& accounts, const ChangeSeats& wanted);

// The party's buyer or guest, as a holder. Nobody if the arrival has no account and no known seat.
PartyId arriving_party(const Seating& seating, const AccountTable& accounts,
                       const RecordArrival& arrival);

// Both change nothing unless they return `accepted`.
OutcomeCode change_seats(Sale& sale, const Seating& seating, const AccountTable& accounts,
                         const ChangeSeats& wanted);
OutcomeCode record_arrival(Sale& sale, const Seating& seating, const AccountTable& accounts,
                           const RecordArrival& arrival);

// Applies the changes to the guest list. If one of them takes a check-in back or removes a guest,
// her seats lose their arrivals, unless the ledger is in the archive.
// REQUIRES: there is no GuestList::first_clash()
void change_guests_and_seats(Sale& sale, const AccountTable& accounts,
                             const std::vector<GuestChange>& changes);

// Ends the mark "coming" of those in the scope who have a seat.
void unmark_seated(Sale& sale, const AccountTable& accounts, const SeatScope& scope);

}  // namespace gavel::auction
