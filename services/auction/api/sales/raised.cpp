#include "services/auction/api/sales/raised.h"

#include "services/auction/book/auction_book.h"
#include "services/auction/book/rules_engine.h"
#include "services/auction/book/sums/raised.h"
#include "services/auction/lot_json/fees_json.h"

namespace gavel::auction {
namespace {

// The bids of a sealed lot enter its list only at its end. REQUIRES: the lot is not over
bool would_be_sold(const Auction& lot) {
    if (lot.bids.empty()) return false;
    if (const LiveLot* const live = lot.live()) return live->now.stage == LiveStage::knocked_down;
    const Bid& last = lot.bids.back();
    return result_of(lot.rules_or_plain(), Lead{last.bidder, last.amount, last.amount}).kind ==
           AuctionResult::Kind::sold;
}

}  // namespace

Units raised_by_open_lots(const AuctionBook& book, const Sale& sale) {
    if (sale.state == SaleState::preview || book.sales().open_lots(sale.id) == 0) return 0;
    Units sum = 0;
    for (const Sale::Lot& place : sale.lots) {
        const Auction* const lot = book.find(place.id);
        if (lot == nullptr || is_over(lot->status) || !would_be_sold(*lot)) continue;
        sum += lot->amount_due(lot->bids.back().amount).units;
    }
    return sum;
}

std::optional<Raised> raised_in(const AuctionBook& book, const Sale& sale) {
    if (sale.has_archived_ledger() && sale.ledger.parties.empty())
        return sale.archived_ledger.raised;
    Raised raised = raised_in_ledger(sale);
    raised.lots += raised_by_open_lots(book, sale);
    return raised;
}

void add_raised(JSONMembers& members, const Raised& raised, const Currency& currency) {
    append_units(members.begin("total"), raised.total(), currency);
    append_units(members.begin("lots"), raised.lots, currency);
    append_units(members.begin("gifts"), raised.gifts, currency);
    append_units(members.begin("tickets"), raised.tickets, currency);
}

}  // namespace gavel::auction
