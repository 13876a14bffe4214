#include "services/auction/book/billing/invoices/payouts.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/sums/gifts.h"
#include "services/auction/book/sums/lot_shares.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/raised.h"
#include "services/auction/book/sums/reductions.h"
#include "services/auction/book/tables/card_table.h"

namespace gavel::auction {
namespace {

// The buyer as she will be once her pending refunds have succeeded.
Party after_pending_refunds(const Sale& sale, Party buyer, const CardTable& cards) {
    for (const CardCase& refund : cards.cases_of(sale.id)) {
        const Payment* const source = buyer.payment_of_provider(refund.payment);
        if (!refund.is_pending_refund() || source == nullptr) continue;
        const RecordPayment payment{.sale_id = sale.id,
                                    .party = buyer.bidder,
                                    .units = -refund.units,
                                    .reduces_price = refund.reduces_price,
                                    .reduces = refund.reduces};
        for (InvoiceLine& line : discounts_for_payment(sale, buyer, payment).lines) {
            line.id = ++buyer.last_free_line;
            buyer.free_lines.push_back(line);
        }
        buyer.payments.push_back({.units = -refund.units,
                                  .method = PaymentMethod::card,
                                  .time_us = buyer.payments.back().time_us,
                                  .by = refund.by,
                                  .source = refund.payment});
    }
    return buyer;
}

}  // namespace

DoubtfulLots doubtful_lots(const Sale& sale, const Party& consignor, const CardTable& cards,
                           bool is_live) {
    std::set<PartyId> buyers;
    for (const AuctionId id : consignor.consigned) buyers.insert(sale.ledger.lots.at(id).buyer);
    buyers.erase(PartyId());
    DoubtfulLots doubtful;
    for (const PartyId& buyer_id : buyers) {
        Party buyer = sale.ledger.party(buyer_id);
        std::erase_if(buyer.payments, [&](const Payment& entry) {
            return is_live && entry.stands() && cards.is_test(entry.provider_id);
        });
        buyer = after_pending_refunds(sale, std::move(buyer), cards);
        const bool is_disputed = cards.disputed_units(sale.id, buyer) > 0;
        const bool has_discounts =
            std::ranges::count(buyer.free_lines, LineKind::discount, &InvoiceLine::kind) != 0;
        const auto lines =
            has_discounts ? discounted_lines(sale, buyer) : std::vector<InvoiceLine>();
        for (const auto& [id, share] : lot_shares(sale, buyer)) {
            if (!consignor.consigned.contains(id)) continue;
            const InvoiceLine* const left = find_reduced(lines, {ReducedLine::Of::hammer, id});
            const bool is_refunded =
                left != nullptr && left->units < passed_on(sale, sale.ledger.lots.at(id));
            if (share.paid_us == 0 || is_disputed || is_refunded) {
                doubtful[id] = {share.paid_us == 0, is_disputed, is_refunded};
            }
        }
    }
    return doubtful;
}

Units payable_to(const Sale& sale, const Party& consignor, const DoubtfulLots& doubtful) {
    Party certain{.bidder = consignor.bidder,
                  .consigned = consignor.consigned,
                  .commission = consignor.commission,
                  .fee_lines = consignor.fee_lines};
    for (const auto& [id, doubts] : doubtful) certain.consigned.erase(id);
    // A lot whose fees exceed its price lowers the balance, whether or not it is paid.
    const Units proceeds =
        std::min(proceeds_of(sale, certain).total(), proceeds_of(sale, consignor).total());
    return std::max<Units>(proceeds - sum_of(consignor.payouts), 0);
}

}  // namespace gavel::auction
