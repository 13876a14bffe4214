#include "services/auction/cards/restore/session_marks.h"

#include <iterator>
#include <optional>

#include "common/base/crypto.h"
#include "common/base/text.h"
#include "services/auction/book/auction_book.h"

namespace gavel::auction {
namespace {

std::string generation_at(std::uint64_t index, const AuctionBook& book) {
    const auto later = book.generations().upper_bound(index);
    if (later == book.generations().begin()) return "0";
    const auto& [first, id] = *std::prev(later);
    return std::to_string(first) + '-' + id;
}

// Identifies the buyer by account number or by a hash, so that no guest's name is sent to Stripe.
std::string buyer_mark(const std::string& party, const std::string& log_id) {
    const PartyId id = PartyId::of(party);
    if (id.account != 0) return std::to_string(id.account);
    return "name-" + sha256_text(log_id + ' ' + id.name);
}

// True if the log that created the session contained all entries of the backup. Only then do the
// ids of sales and accounts in its marks mean the same as in this book.
bool continues_backup(const std::string& generation, const RestorePoint& point,
                      const AuctionBook& book) {
    const auto first = parse_number<std::uint64_t>(generation.substr(0, generation.find('-')));
    return generation == generation_at(point.index - 1, book) || first.value_or(0) >= point.index;
}

// One generation gives out each number once, so this and the number identify an account in every
// log that continues any backup. Accounts from before the first restore of format 29 count for the
// generation that this restore has ended.
std::string generation_of_account(AccountNumber account, const AuctionBook& book) {
    for (const RestorePoint& point : book.billing().cards().restores) {
        if (account <= point.last_account) return generation_at(point.index - 1, book);
    }
    return generation_at(book.last_index(), book);
}

// Returns the buyer whom the marks identify, or "" if the backup does not contain that buyer.
std::string buyer_marked(const SessionMarks& marks, const Sale& sale, const RestorePoint& point,
                         const AuctionBook& book) {
    if (const auto account = parse_number<AccountNumber>(marks.buyer)) {
        if (*account == house_account || *account > book.accounts().last()) return "";
        const bool is_same = marks.bill
                                 ? marks.buyer_generation == generation_of_account(*account, book)
                                 : *account <= point.last_account;
        return is_same ? name_of_account(*account) : "";
    }
    for (const auto& [id, party] : sale.ledger.parties) {
        if (buyer_mark(party.bidder, marks.house) == marks.buyer) return party.bidder;
    }
    return "";
}

// The id of a sale is the time of its creation, so no other sale gets it after a restore.
void identify_session(CardFact& found, const SessionMarks& marks, const RestorePoint& point,
                      const AuctionBook& book) {
    found.marks = marks.bill;
    found.text = marks.title;
    const Sale* const sale = book.sales().find(parse_number<SaleId>(marks.sale).value_or(0));
    if (sale == nullptr || (sale->details.is_rehearsal && found.is_live)) return;
    const bool fits = marks.bill ? found.currency == sale->details.currency
                                 : continues_backup(marks.generation, point, book);
    if (!fits) return;
    found.party = buyer_marked(marks, *sale, point, book);
    if (marks.bill || !found.party.empty()) found.sale_id = sale->id;
}

CardFact payment_of_listed(const CardFact& listed, SaleId sale, const std::string& key,
                           std::int64_t paid_us) {
    CardFact paid{sale, CardFact::Kind::paid, key, listed.id, listed.payment, listed.units};
    paid.time_us = paid_us;
    return paid;
}

}  // namespace

SessionMarks marks_of(const std::string& key, const Checkout& checkout, const AuctionBook& book,
                      const std::string& log_id) {
    const StartCheckout& start = checkout.start;
    SessionMarks marks{key, log_id, generation_at(checkout.index, book),
                       std::to_string(start.sale_id), buyer_mark(start.party, log_id)};
    if (!checkout.marks) return marks;
    marks.buyer_generation = generation_of_account(account_named(start.party), book);
    marks.title = checkout.title;
    marks.card = checkout.card;
    marks.bill = checkout.marks;
    return marks;
}

std::vector<CardFact> claim_listed(CardFact listed, const SessionMarks& marks,
                                   std::optional<std::int64_t> paid_us, const AuctionBook& book,
                                   const std::string& log_id) {
    const CardTable& cards = book.billing().cards();
    if (listed.is_of_case()) return {listed};
    if (!cards.unsearched || marks.house != log_id) return {};
    if (listed.kind == CardFact::Kind::checked) {
        // The fact has an effect only if this account has the card with its key.
        listed.party = book.accounts().holder_named('#' + marks.buyer);
        return {listed};
    }
    for (const std::string& key : {marks.key, listed.key}) {
        const auto entry = cards.checkouts.find(key);
        if (entry == cards.checkouts.end()) continue;
        const Checkout& known = entry->second;
        if (known.session != listed.id) {
            if (known.index > cards.unsearched->index && !cards.precedes_restore(known)) return {};
            continue;
        }
        // Its own job would record the payment too, but perhaps only after the search's refunds.
        const bool is_as_intended =
            listed.units == known.start.balance_units && listed.currency == known.currency;
        if (!paid_us || !is_as_intended) return {};
        return {payment_of_listed(listed, known.start.sale_id, key, *paid_us)};
    }
    identify_session(listed, marks, *cards.unsearched, book);
    if (!paid_us) return {listed};
    return {payment_of_listed(listed, listed.sale_id, listed.key, *paid_us), listed};
}

}  // namespace gavel::auction
