#include "services/auction/book/guests/announcements.h"

#include "services/auction/book/guests/seating.h"
#include "services/auction/book/guests/tickets.h"
#include "services/auction/book/tables/account_table.h"

namespace gavel::auction {

Addressees addressees_of(const Sale& sale, const GuestList& guests, const AccountTable& accounts,
                         SendAnnouncement::To to) {
    std::set<AccountNumber> everybody;
    for (const auto& [number, guest] : guests.entries()) everybody.insert(number);
    for (const auto& [id, party] : sale.ledger.parties) {
        if (id.account != 0 && party.has_invoice())
            everybody.insert(accounts.holder_of(id.account));
    }
    const Seating seating(sale, guests, accounts);
    Addressees found;
    for (const AccountNumber number : everybody) {
        const Account* const account = accounts.find(number);
        if (account == nullptr || account->state == AccountState::deleted) continue;
        if (tickets_of(sale, accounts, number) > 0 ||
            seating.seat_of_companion(number) != nullptr) {
            found.ticket_holders.insert(number);
        } else if (to == SendAnnouncement::To::guests) {
            found.other_guests.insert(number);
        }
    }
    return found;
}

}  // namespace gavel::auction
