#include "services/auction/book/sums/raised.h"

#include <algorithm>

#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

bool has_discounts(const Party& buyer) {
    return std::ranges::count(buyer.free_lines, LineKind::discount, &InvoiceLine::kind) != 0;
}

void add_raised_lines(Raised& raised, const std::vector<InvoiceLine>& lines) {
    for (const InvoiceLine& line : lines) {
        switch (line.kind) {
            case LineKind::hammer: raised.lots += line.units; break;
            case LineKind::donation:
            case LineKind::gift: raised.gifts += line.units; break;
            case LineKind::item: raised.tickets += line.units; break;
            case LineKind::premium:
            case LineKind::shipping:
            case LineKind::charge:
            case LineKind::discount:
            case LineKind::commission: break;
        }
    }
}

}  // namespace

std::vector<InvoiceLine> discounted_lines(const Sale& sale, const Party& buyer) {
    std::vector<InvoiceLine> lines;
    Units remaining = 0;
    Units discount = 0;
    for (const InvoiceLine& line : position_of(sale, buyer).lines) {
        if (is_for_bill(line)) discount -= line.units;
        if (line.kind == LineKind::discount) continue;
        remaining += lines.emplace_back(after_reductions(buyer, line)).units;
    }
    const std::int64_t step = sale.details.currency.smallest_units();
    discount = std::min(discount, remaining);
    for (InvoiceLine& line : lines) {
        if (discount <= 0) break;
        const Units share = (discount / step * line.units + remaining / 2) / remaining * step;
        remaining -= line.units;
        discount -= share;
        line.units -= static_cast<std::int64_t>(share);
    }
    return lines;
}

std::map<AuctionId, Units> reductions_of_lots(const Sale& sale, const Party& buyer) {
    std::map<AuctionId, Units> reductions;
    if (!has_discounts(buyer)) return reductions;
    for (const InvoiceLine& line : discounted_lines(sale, buyer)) {
        if (line.kind != LineKind::hammer) continue;
        const Units reduction = sale.ledger.lots.at(line.id).price_units - line.units;
        if (reduction != 0) reductions[line.id] = reduction;
    }
    return reductions;
}

// Pages read this every second, so a bill without discounts is not computed.
Raised raised_in_ledger(const Sale& sale) {
    Raised raised{.gifts = waiting_pledges(sale)};
    for (const auto& [id, buyer] : sale.ledger.parties) {
        if (has_discounts(buyer)) {
            add_raised_lines(raised, discounted_lines(sale, buyer));
            continue;
        }
        for (const AuctionId lot : buyer.bought)
            raised.lots += sale.ledger.lots.at(lot).price_units;
        add_raised_lines(raised, buyer.free_lines);
    }
    return raised;
}

Units waiting_pledges(const Sale& sale) {
    const std::int64_t step = sale.details.currency.smallest_units();
    Units sum = 0;
    for (const Order& order : sale.ledger.orders) {
        if (order.is_void || !order.bidder.empty()) continue;
        sum += order.amount - tax_in(order.amount, order.included_rate, step);
    }
    return sum;
}

}  // namespace gavel::auction
