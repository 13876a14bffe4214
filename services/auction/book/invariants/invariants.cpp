#include "services/auction/book/invariants/invariants.h"

#include <set>

#include "services/auction/book/auction_book.h"
#include "services/auction/book/invariants/card_invariants.h"
#include "services/auction/book/invariants/live_invariants.h"

namespace gavel::auction {
namespace {

// Large sales are checked less often. A sale with this many lots, parties, orders and so on is
// checked after every second command, one with twice as many after every third, and so on.
constexpr std::size_t entries_of_small_sale = 200;

std::size_t entries_of(const Sale& sale) {
    std::size_t count = sale.lots.size() + sale.ledger.orders.size();
    for (const auto& [id, party] : sale.ledger.parties) {
        count += 1 + party.payments.size() + party.documents.size() + party.receipts.size();
    }
    return count;
}

}  // namespace

void check_invariants(const AuctionBook& book, const Applied& applied) {
    std::set<SaleId> ids{applied.outcome.sale_id};
    for (const BookEvent& event : applied.events)
        ids.insert(book.find(event.auction_id)->sale_id());
    for (const auto& [id, sale] : book.sales().all()) {
        if (!ids.contains(id) && !sale.ledger.is_changed_by(book.last_index())) continue;
        if (sale.has_archived_ledger()) continue;
        if (book.last_index() % (entries_of(sale) / entries_of_small_sale + 1) != 0) continue;
        check_ledger(book, sale);
        check_cards(book.billing().cards(), sale);
        check_seats(book, sale);
        check_live_lots(book, sale);
    }
}

}  // namespace gavel::auction
