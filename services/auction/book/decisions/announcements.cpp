#include "services/auction/book/guests/announcements.h"

#include <set>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"

// The part of AuctionBook that queues an operator's mail to the guests of a sale.
namespace gavel::auction {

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
