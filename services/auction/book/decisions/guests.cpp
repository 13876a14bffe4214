#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/guests/arrivals.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/seating.h"
#include "services/auction/book/guests/ticket_holders.h"

// The part of AuctionBook that keeps the guest lists and seats of sales.
namespace gavel::auction {
namespace {

// A check-in on the guest list admits all seats that use the guest's entry.
void mark_seats_of_arriving(Sale& sale, const AccountTable& accounts,
                            const std::vector<GuestChange>& changes) {
    std::optional<Seating> seating;
    for (const GuestChange& change : changes) {
        if (!change.is_checked_in.value_or(false)) continue;
        const Guest* const guest = sale.guests.find(change.account);
        if (guest != nullptr && guest->is_checked_in) continue;
        if (!seating) seating.emplace(sale, accounts);
        for (const Seat* const seat : seating->used_by(change.account)) {
            sale.ledger.seats[seat->id].has_arrived = true;
        }
    }
}

}  // namespace

// The guest list can still be changed after the sale has closed, since invoices show its paddles.
Outcome AuctionBook::decide(const ChangeGuests& wanted, const Command& command) {
    const auto outcome = [&wanted](OutcomeCode code) {
        return Outcome{.code = code, .sale_id = wanted.sale_id};
    };
    Sale* const sale = sales_.find_mutable(wanted.sale_id);
    if (sale == nullptr) return outcome(OutcomeCode::no_such_sale);
    std::size_t entries = sale->guests.entries().size();
    std::vector<InvoiceMessage> invitations;
    for (const auto& change : wanted.changes) {
        const Account* const account = accounts_.find(change.account);
        const bool is_listed = sale->guests.find(change.account) != nullptr;
        if (accounts_.is_merged(change.account)) return outcome(OutcomeCode::account_merged);
        if (account == nullptr || change.account == house_account ||
            account->state == AccountState::deleted || (change.removes && !is_listed)) {
            return outcome(OutcomeCode::no_such_guest);
        }
        entries += is_listed ? 0 : 1;
        if (change.invites) invitations.push_back({name_of_account(change.account)});
    }
    if (entries > limits::max_guests) return outcome(OutcomeCode::guests_full);
    if (sale->guests.first_clash(wanted.changes) != nullptr) {
        return outcome(OutcomeCode::paddle_taken);
    }
    if (!invitations.empty() && !sale->details.is_rehearsal) {
        if (messages_.count(Notice::Kind::invitation) >= limits::max_message_entries) {
            return outcome(OutcomeCode::too_many_invitations);
        }
        messages_.add(Notice::Kind::invitation, sale->id, std::move(invitations), last_index_,
                      time_us_);
    }
    if (command.rules_version >= Command::rules_with_seats) {
        mark_seats_of_arriving(*sale, accounts_, wanted.changes);
    }
    change_guests_and_seats(*sale, accounts_, wanted.changes);
    return outcome(OutcomeCode::accepted);
}

Outcome AuctionBook::decide(const ChangeSeats& wanted, const Command&) {
    Sale* const sale = sales_.find_mutable(wanted.sale_id);
    if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = wanted.sale_id};
    const Seating seating(*sale, accounts_);
    return {.code = change_seats(*sale, seating, accounts_, wanted), .sale_id = sale->id};
}

Outcome AuctionBook::decide(const RecordArrival& arrival, const Command&) {
    Sale* const sale = sales_.find_mutable(arrival.sale_id);
    if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = arrival.sale_id};
    return {.code = record_arrival(*sale, accounts_, arrival), .sale_id = sale->id};
}

// In each sale, the higher of the two limits is kept, as it is for the accounts' own limits.
void AuctionBook::join_guests(const MergeAccounts& both) {
    for (const auto& [id, sale] : sales_.all()) {
        // The limit of a ticket must still end with the ticket, so it does not enter the entry.
        join_ticket_holders(*sales_.find_mutable(id), both);
        const std::int64_t limit_units = std::max(assigned_limit(sale, accounts_, both.account),
                                                  assigned_limit(sale, accounts_, both.into));
        sales_.find_mutable(id)->guests.join(both.account, both.into, limit_units);
    }
}

void AuctionBook::forget_invitations(AccountNumber account) {
    for (const auto& [id, sale] : sales_.all()) {
        if (sale.guests.find(account) == nullptr) continue;
        sales_.find_mutable(id)->guests.forget_invitation(account);
    }
}

void AuctionBook::remove_guest(AccountNumber deleted) {
    for (const auto& [id, sale] : sales_.all()) sales_.find_mutable(id)->guests.remove(deleted);
}

}  // namespace gavel::auction
