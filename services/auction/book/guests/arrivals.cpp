#include "services/auction/book/guests/arrivals.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/seating.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {
namespace {

bool can_be_listed(const AccountTable& accounts, AccountNumber holder) {
    const Account* const account = holder == house_account ? nullptr : accounts.find(holder);
    return account != nullptr && account->state != AccountState::deleted;
}

bool is_inside(const GuestList& guests, AccountNumber holder) {
    const Guest* const guest = guests.find(holder);
    return guest != nullptr && guest->is_checked_in;
}

void mark_seat(Ledger& ledger, SeatId id, const SeatChange& change) {
    SeatMarks& marks = ledger.seats[id];
    marks.is_named = change.is_named.value_or(marks.is_named);
    marks.has_arrived = change.has_arrived.value_or(marks.has_arrived);
    marks.account = change.account.value_or(marks.account);
    if (marks.account != 0) ledger.seat_index.companions.emplace(marks.account, id.order);
    if (marks == SeatMarks()) ledger.seats.erase(id);
}

// Seat::guest() after the change.
AccountNumber guest_after(const Seat& seat, const SeatChange& change,
                          const AccountTable& accounts) {
    if (!change.account) return seat.guest();
    return *change.account == 0 ? seat.buyer.account : accounts.holder_of(*change.account);
}

// A returned seat can still lose its marks. `companions` collects the accounts that the command
// gives a seat.
OutcomeCode check_seat_change(const Seating& seating, const AccountTable& accounts,
                              const Seat& seat, const SeatChange& change,
                              std::set<AccountNumber>& companions) {
    const AccountNumber account = accounts.holder_of(change.account.value_or(0));
    if (seat.is_returned &&
        (change.is_named.value_or(false) || change.has_arrived.value_or(false) || account != 0)) {
        return OutcomeCode::seat_returned;
    }
    if (account == 0 || account == seat.guest()) return OutcomeCode::accepted;
    if (!can_be_listed(accounts, account)) return OutcomeCode::no_such_guest;
    const bool is_taken = seat.account != 0 || seating.seat_of_companion(account) != nullptr ||
                          !companions.insert(account).second;
    return is_taken ? OutcomeCode::seat_taken : OutcomeCode::accepted;
}

// Adds the other seats of the guests whom the changes concern, and gives each of these seats an
// explicit arrival. An arrival that only follows from the guest list would end with the first mark.
ChangeSeats with_explicit_arrivals(const Seating& seating, const GuestList& guests,
                                   const AccountTable& accounts, ChangeSeats wanted) {
    std::set<AccountNumber> concerned;
    for (auto& [id, change] : wanted.changes) {
        const Seat& seat = *seating.find(id);
        if (!change.needs_desk() || seat.is_returned) continue;
        const AccountNumber guest = guest_after(seat, change, accounts);
        concerned.insert({seat.guest(), guest});
        if (change.has_arrived) continue;
        const bool came_without_seat = is_inside(guests, guest) && seating.used_by(guest).empty();
        change.has_arrived = seat.has_arrived || came_without_seat;
    }
    for (const AccountNumber guest : concerned) {
        for (const Seat* const seat : seating.used_by(guest)) {
            std::optional<bool>& has_arrived = wanted.changes[seat->id].has_arrived;
            if (!has_arrived) has_arrived = seat->has_arrived;
        }
    }
    return wanted;
}

// The number after the highest one on the list. It skips those that the house has chosen for
// accounts, whose owners would lose them in this sale.
std::string next_free_paddle(const GuestList& guests, const AccountTable& accounts) {
    std::uint64_t number = guests.highest_paddle();
    while (true) {
        std::string paddle = std::to_string(++number);
        const AccountNumber owner = accounts.with_paddle(paddle);
        const bool is_chosen = owner != 0 && accounts.has_chosen_paddle(owner);
        if (!is_chosen && guests.with_paddle(paddle) == 0) return paddle;
    }
}

// A sale whose list has no paddles uses those of the accounts. A first paddle on the list would
// take them from all other guests.
void give_paddle(Sale& sale, const AccountTable& accounts, AccountNumber guest) {
    if (sale.guests.find(guest) == nullptr || !sale.guests.has_paddles()) return;
    if (!paddle_in(&sale, accounts, guest).empty()) return;
    sale.guests.apply({{.account = guest, .paddle = next_free_paddle(sale.guests, accounts)}});
}

bool refuses_repetition(const RecordArrival& arrival) {
    return !arrival.is_undo && !arrival.may_repeat;
}

OutcomeCode arrive_without_seat(Sale& sale, const AccountTable& accounts, AccountNumber guest,
                                const RecordArrival& arrival) {
    if (!can_be_listed(accounts, guest)) return OutcomeCode::no_such_guest;
    if (is_inside(sale.guests, guest) && refuses_repetition(arrival)) {
        return OutcomeCode::already_arrived;
    }
    if (sale.guests.find(guest) == nullptr) {
        if (arrival.is_undo) return OutcomeCode::accepted;
        if (sale.guests.entries().size() >= limits::max_guests) return OutcomeCode::guests_full;
    }
    change_guests_and_seats(sale, accounts,
                            {{.account = guest, .is_checked_in = !arrival.is_undo}});
    return OutcomeCode::accepted;
}

OutcomeCode arrive_on_seats(Sale& sale, const Seating& seating, const AccountTable& accounts,
                            const SeatList& seats, const RecordArrival& arrival) {
    const bool is_used = arrival.seats.empty() ? std::ranges::all_of(seats, &Seat::has_arrived)
                                               : std::ranges::any_of(seats, &Seat::has_arrived);
    if (is_used && refuses_repetition(arrival)) return OutcomeCode::already_arrived;
    ChangeSeats wanted;
    for (const Seat* const seat : seats) wanted.changes[seat->id].has_arrived = !arrival.is_undo;
    return change_seats(sale, seating, accounts, wanted);
}

}  // namespace

SeatScope scope_of(const ChangeSeats& wanted) {
    SeatScope scope;
    for (const auto& [id, change] : wanted.changes) {
        scope.seats.insert(id);
        scope.accounts.insert(change.account.value_or(0));
    }
    return scope;
}

SeatScope scope_of(const RecordArrival& arrival) {
    return {{arrival.account}, arrival.seats};
}

SeatScope scope_of(const std::vector<GuestChange>& changes) {
    SeatScope scope;
    for (const GuestChange& change : changes) scope.accounts.insert(change.account);
    return scope;
}

std::optional<RefusedSeat> refused_seat(const Seating& seating, const GuestList& guests,
                                        const AccountTable& accounts, const ChangeSeats& wanted) {
    std::set<AccountNumber> companions;
    std::set<AccountNumber> unlisted;
    for (const auto& [id, change] : wanted.changes) {
        const Seat* const seat = seating.find(id);
        if (seat == nullptr) return RefusedSeat{OutcomeCode::no_such_seat, id};
        const OutcomeCode code = check_seat_change(seating, accounts, *seat, change, companions);
        if (code != OutcomeCode::accepted) return RefusedSeat{code, id};
        const AccountNumber guest = guest_after(*seat, change, accounts);
        if (change.needs_desk() && can_be_listed(accounts, guest) &&
            guests.find(guest) == nullptr) {
            unlisted.insert(guest);
        }
        if (guests.entries().size() + unlisted.size() > limits::max_guests) {
            return RefusedSeat{OutcomeCode::guests_full, id};
        }
    }
    return std::nullopt;
}

PartyId arriving_party(const Seating& seating, const AccountTable& accounts,
                       const RecordArrival& arrival) {
    if (arrival.account != 0) return {accounts.holder_of(arrival.account)};
    const Seat* const first =
        arrival.seats.empty() ? nullptr : seating.find(*arrival.seats.begin());
    return first == nullptr ? PartyId() : first->buyer;
}

OutcomeCode change_seats(Sale& sale, const Seating& seating, const AccountTable& accounts,
                         const ChangeSeats& wanted) {
    if (const auto refused = refused_seat(seating, sale.guests, accounts, wanted)) {
        return refused->code;
    }
    const ChangeSeats all = with_explicit_arrivals(seating, sale.guests, accounts, wanted);
    std::map<AccountNumber, bool> checked_in;
    for (const auto& [id, change] : all.changes) {
        mark_seat(sale.ledger, id, change);
        const Seat& seat = *seating.find(id);
        if (!change.has_arrived || seat.is_returned) continue;
        if (sale.guests.find(seat.guest()) != nullptr) checked_in.try_emplace(seat.guest(), false);
        const AccountNumber guest = guest_after(seat, change, accounts);
        const auto asked = wanted.changes.find(id);
        const bool joins = asked != wanted.changes.end() && asked->second.needs_desk();
        if (joins || sale.guests.find(guest) != nullptr) checked_in[guest] |= *change.has_arrived;
    }
    std::vector<GuestChange> entries;
    for (const auto& [guest, has_come] : checked_in) {
        if (!can_be_listed(accounts, guest)) continue;
        entries.push_back({.account = guest, .is_checked_in = has_come});
    }
    change_guests_and_seats(sale, accounts, entries);
    return OutcomeCode::accepted;
}

OutcomeCode record_arrival(Sale& sale, const Seating& seating, const AccountTable& accounts,
                           const RecordArrival& arrival) {
    const PartyId party = arriving_party(seating, accounts, arrival);
    const AccountNumber guest = party.account;
    SeatList seats = arrival.seats.empty() ? seating.used_by(guest) : SeatList();
    for (const SeatId id : arrival.seats) {
        const Seat* const seat = seats.emplace_back(seating.find(id));
        if (seat == nullptr || (seat->buyer != party && PartyId{seat->account} != party)) {
            return OutcomeCode::no_such_seat;
        }
    }
    const bool was_waiting =
        can_be_listed(accounts, guest) && awaits_approval(sale, accounts, guest);
    const OutcomeCode code = seats.empty()
                                 ? arrive_without_seat(sale, accounts, guest, arrival)
                                 : arrive_on_seats(sale, seating, accounts, seats, arrival);
    if (code != OutcomeCode::accepted || arrival.is_undo) return code;
    if (seats.empty()) give_paddle(sale, accounts, guest);
    for (const Seat* const seat : seats) give_paddle(sale, accounts, seat->guest());
    if (was_waiting && arrival.limit_units && is_inside(sale.guests, guest)) {
        sale.guests.apply({{.account = guest, .limit_units = arrival.limit_units}});
    }
    return code;
}

void change_guests_and_seats(Sale& sale, const AccountTable& accounts,
                             const std::vector<GuestChange>& changes) {
    sale.guests.apply(changes);
    unmark_seated(sale, accounts, scope_of(changes));
    std::set<AccountNumber> absent;
    for (const GuestChange& change : changes) {
        if (change.removes || !change.is_checked_in.value_or(true)) absent.insert(change.account);
    }
    if (absent.empty() || sale.ledger.seats.empty()) return;
    const Seating seating(sale, accounts, SeatScope{absent});
    for (const Seat& seat : seating.all()) {
        if (absent.contains(seat.guest())) mark_seat(sale.ledger, seat.id, {.has_arrived = false});
    }
}

void unmark_seated(Sale& sale, const AccountTable& accounts, const SeatScope& scope) {
    if (sale.guests.marked_people() == 0) return;
    const Seating seating(sale, accounts, scope);
    for (const Seat& seat : seating.all()) {
        const Guest* const guest = sale.guests.find(seat.guest());
        if (seat.is_returned || guest == nullptr || !guest->is_coming) continue;
        sale.guests.apply({{.account = seat.guest(), .is_coming = false}});
    }
}

}  // namespace gavel::auction
