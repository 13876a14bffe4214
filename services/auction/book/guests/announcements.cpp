#include "services/auction/book/guests/announcements.h"

#include "services/auction/book/auction_book.h"
#include "services/auction/book/guests/tickets.h"

namespace gavel::auction {

Addressees addressees_of(const Sale& sale, const GuestList& guests, const AccountTable& accounts,
                         SendAnnouncement::To to) {
    std::set<AccountNumber> everybody;
    for (const auto& [number, guest] : guests.entries()) everybody.insert(number);
    for (const auto& [id, party] : sale.ledger.parties) {
        if (id.account != 0 && party.has_invoice())
            everybody.insert(accounts.holder_of(id.account));
    }
    Addressees found;
    for (const AccountNumber number : everybody) {
        const Account* const account = accounts.find(number);
        if (account == nullptr || account->state == AccountState::deleted) continue;
        if (tickets_of(sale, accounts, number) > 0) {
            found.ticket_holders.insert(number);
        } else if (to == SendAnnouncement::To::guests) {
            found.other_guests.insert(number);
        }
    }
    return found;
}

Outcome AuctionBook::decide(const SendAnnouncement& wanted, const Command&) {
    const auto outcome = [&wanted](OutcomeCode code) {
        return Outcome{.code = code, .sale_id = wanted.sale_id};
    };
    const Sale* const sale = sales_.find(wanted.sale_id);
    if (sale == nullptr) return outcome(OutcomeCode::no_such_sale);
    if (sale->details.is_rehearsal) return outcome(OutcomeCode::accepted);
    if (messages_.count(Notice::Kind::ticket_announcement) >= limits::max_announcements) {
        return outcome(OutcomeCode::too_many_announcements);
    }
    const auto queue = [&](Notice::Kind kind, const std::set<AccountNumber>& accounts) -> auto& {
        std::vector<InvoiceMessage> messages;
        for (const AccountNumber one : accounts) {
            messages.push_back({name_of_account(one), last_index_});
        }
        return messages_.add(kind, sale->id, std::move(messages), last_index_, time_us_);
    };
    const Addressees all = addressees_of(*sale, sale->guests, accounts_, wanted.to);
    MessageTable::Messages& first = queue(Notice::Kind::ticket_announcement, all.ticket_holders);
    first.subject = wanted.subject;
    first.text = wanted.text;
    queue(Notice::Kind::guest_announcement, all.other_guests);
    return outcome(OutcomeCode::accepted);
}

}  // namespace gavel::auction
