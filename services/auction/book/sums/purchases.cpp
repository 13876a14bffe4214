#include "services/auction/book/sums/purchases.h"

#include "services/auction/book/sums/positions.h"

namespace gavel::auction {

Units total_of_purchase(const Sale& sale, OrderId id) {
    const Party& buyer = sale.ledger.party(PartyId::of(sale.ledger.order(id).bidder));
    Party without = buyer;
    std::erase_if(without.free_lines, [&](const InvoiceLine& line) {
        return purchase_of(sale.ledger, line.order) == purchase_of(sale.ledger, id);
    });
    return position_of(sale, buyer).total() - position_of(sale, without).total();
}

}  // namespace gavel::auction
