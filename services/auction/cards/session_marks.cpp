#include "services/auction/cards/session_marks.h"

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

// Returns the buyer whom the mark identifies, or "" if the backup does not contain that buyer.
std::string buyer_marked(const std::string& mark, const Sale& sale, const RestorePoint& point,
                         const std::string& log_id) {
    if (const auto account = parse_number<AccountNumber>(mark)) {
        return *account != 0 && *account <= point.last_account ? name_of_account(*account) : "";
    }
    for (const auto& [id, party] : sale.ledger.parties) {
        if (buyer_mark(party.bidder, log_id) == mark) return party.bidder;
    }
    return "";
}

}  // namespace

SessionMarks marks_of(const std::string& key, const Checkout& checkout, const AuctionBook& book,
                      const std::string& log_id) {
    return {key, log_id, generation_at(checkout.index, book),
            std::to_string(checkout.start.sale_id), buyer_mark(checkout.start.party, log_id)};
}

bool claim_session(CardFact& found, const SessionMarks& marks, const AuctionBook& book,
                   const std::string& log_id) {
    const CardTable& cards = book.billing().cards();
    if (!cards.unsearched || marks.house != log_id) return false;
    const RestorePoint& point = *cards.unsearched;
    const auto known = cards.checkouts.find(marks.key);
    if (known != cards.checkouts.end() &&
        (known->second.session == found.id || known->second.index > point.index)) {
        return false;
    }
    const Sale* const sale = book.sales().find(parse_number<SaleId>(marks.sale).value_or(0));
    if (sale == nullptr || sale->details.is_rehearsal ||
        !continues_backup(marks.generation, point, book)) {
        return true;
    }
    found.party = buyer_marked(marks.buyer, *sale, point, log_id);
    if (!found.party.empty()) found.sale_id = sale->id;
    return true;
}

}  // namespace gavel::auction
