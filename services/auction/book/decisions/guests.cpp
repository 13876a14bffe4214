#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/guests/arrivals.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/seating.h"
#include "services/auction/book/guests/ticket_holders.h"
#include "services/auction/book/guests/tickets.h"

// The part of AuctionBook that keeps the guest lists and seats of sales.
namespace gavel::auction {
namespace {

// A check-in on the guest list admits all seats that use the guest's entry.
void mark_seats_of_arriving(Sale& sale, const Seating& seating,
                            const std::vector<GuestChange>& changes) {
    for (const GuestChange& change : changes) {
        if (!change.is_checked_in.value_or(false)) continue;
        const Guest* const guest = sale.guests.find(change.account);
        if (guest != nullptr && guest->is_checked_in) continue;
        for (const Seat* const seat : seating.used_by(change.account)) {
            sale.ledger.seats[seat->id].has_arrived = true;
        }
    }
}

// Unlinks a deleted companion's account from a seat that gets a new name. Otherwise a later erasure
// of that account would remove the new name.
void forget_deleted_companions(Ledger& ledger, const AccountTable& accounts,
                               const ChangeSeats& made) {
    for (const auto& [id, change] : made.changes) {
        if (!change.is_named.value_or(false)) continue;
        AccountNumber& number = ledger.seats.at(id).account;
        if (number != 0 && accounts.find(number)->state == AccountState::deleted) number = 0;
    }
}

// Calls `change` with the seats of the scope. Counting them before and after it keeps the cached
// count of the whole sale right.
OutcomeCode change_people(const SaleTable& sales, const Sale& sale, const AccountTable& accounts,
                          const SeatScope& scope, const auto& change) {
    const Seating before(sale, accounts, scope);
    std::optional<HeadCount>& count = sales.cached_head_count(sale.id);
    if (count) count->add(before.head_count(), -1);
    const OutcomeCode code = change(before);
    if (count) count->add(Seating(sale, accounts, before.scope()).head_count(), 1);
    return code;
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
    std::vector<InvoiceMessage> tickets;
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
        const bool includes_ticket = change.invites && !change.omits_ticket &&
                                     command.rules_version >= Command::rules_of_0_8;
        if (!change.sends_ticket && !includes_ticket) continue;
        if (tickets_of(*sale, accounts_, change.account) != 0) {
            tickets.push_back({name_of_account(change.account)});
        } else if (change.sends_ticket) {
            return outcome(OutcomeCode::no_ticket);
        }
    }
    if (entries > limits::max_guests) return outcome(OutcomeCode::guests_full);
    if (sale->guests.first_clash(wanted.changes) != nullptr) {
        return outcome(OutcomeCode::paddle_taken);
    }
    if (!tickets.empty() && messages_.count(Notice::Kind::ticket) >= limits::max_ticket_entries) {
        return outcome(OutcomeCode::too_many_ticket_mails);
    }
    if (!invitations.empty() && !sale->details.is_rehearsal) {
        if (messages_.count(Notice::Kind::invitation) >= limits::max_message_entries) {
            return outcome(OutcomeCode::too_many_invitations);
        }
        messages_.add(Notice::Kind::invitation, sale->id, std::move(invitations), last_index_,
                      time_us_);
    }
    queue_messages(Notice::Kind::ticket, *sale, std::move(tickets), billing_context(command));
    const auto change = [&](const Seating& seating) {
        if (command.rules_version >= Command::rules_with_seats) {
            mark_seats_of_arriving(*sale, seating, wanted.changes);
        }
        change_guests_and_seats(*sale, accounts_, wanted.changes);
        return OutcomeCode::accepted;
    };
    return outcome(change_people(sales_, *sale, accounts_, scope_of(wanted.changes), change));
}

Outcome AuctionBook::decide(const ChangeSeats& wanted, const Command& command) {
    Sale* const sale = sales_.find_mutable(wanted.sale_id);
    if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = wanted.sale_id};
    const auto change = [&](const Seating& seating) {
        return change_seats(*sale, seating, accounts_, wanted);
    };
    const OutcomeCode code = change_people(sales_, *sale, accounts_, scope_of(wanted), change);
    if (code == OutcomeCode::accepted && command.rules_version >= Command::rules_with_event_ends) {
        forget_deleted_companions(sale->ledger, accounts_, wanted);
    }
    return {.code = code, .sale_id = sale->id};
}

Outcome AuctionBook::decide(const RecordArrival& arrival, const Command&) {
    Sale* const sale = sales_.find_mutable(arrival.sale_id);
    if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = arrival.sale_id};
    const auto change = [&](const Seating& seating) {
        return record_arrival(*sale, seating, accounts_, arrival);
    };
    return {.code = change_people(sales_, *sale, accounts_, scope_of(arrival), change),
            .sale_id = sale->id};
}

HeadCount AuctionBook::head_count(const Sale& with_ledger) const {
    const Sale& sale = *sales_.find(with_ledger.id);
    if (sale.has_archived_ledger())
        return Seating(with_ledger, sale.guests, accounts_).head_count();
    std::optional<HeadCount>& count = sales_.cached_head_count(sale.id);
    if (!count) count = Seating(sale, accounts_).head_count();
    return *count;
}

// The three commands above update the count. Any other change of a seat changes a bill, an item or
// an account. check_seats() verifies that.
void AuctionBook::forget_head_counts(const Action& action) {
    const auto* const account = std::get_if<SetAccount>(&action);
    const bool concerns_all = std::holds_alternative<SetItem>(action) ||
                              std::holds_alternative<MergeAccounts>(action) ||
                              std::holds_alternative<RecallLedger>(action) ||
                              (account != nullptr && account->state == AccountState::deleted);
    for (const auto& [id, sale] : sales_.all()) {
        if (concerns_all || sale.ledger.is_changed_by(last_index_)) {
            sales_.cached_head_count(id).reset();
        }
    }
}

// In each sale, the higher of the two limits is kept, as it is for the accounts' own limits.
void AuctionBook::join_guests(const MergeAccounts& both) {
    for (const auto& [id, sale] : sales_.all()) {
        // The limit of a ticket must still end with the ticket, so it does not enter the entry.
        join_ticket_holders(*sales_.find_mutable(id), both);
        const std::int64_t limit_units = std::max(assigned_limit(sale, accounts_, both.account),
                                                  assigned_limit(sale, accounts_, both.into));
        GuestList& guests = sales_.find_mutable(id)->guests;
        if (accounts_.find(both.account)->rights.sale_id == id ||
            accounts_.find(both.into)->rights.sale_id == id) {
            guests.apply({{.account = both.into, .limit_units = limit_units}});
        }
        guests.join(both.account, both.into, limit_units);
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
