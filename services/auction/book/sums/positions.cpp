#include "services/auction/book/sums/positions.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/sums/reductions.h"
#include "services/auction/rules/catalogue.h"

namespace gavel::auction {
namespace {

std::int64_t step_of(const Sale& sale) {
    return sale.details.currency.smallest_units();
}

void add_lot_lines(std::vector<InvoiceLine>& lines, const Sale& sale, const Party& buyer,
                   AuctionId id, const LedgerLot& lot) {
    const Fees& fees = sale.details.fees;
    lines.push_back({LineKind::hammer, id, lot.price_units,
                     buyer.is_exempt ? 0 : lot.hammer_tax.value_or(fees.hammer_tax)});
    if (const std::int64_t premium = fee_on(lot.price_units, fees.premium, step_of(sale))) {
        lines.push_back({LineKind::premium, id, premium, buyer.is_exempt ? 0 : fees.premium_tax});
    }
}

void add_taxes(SaleReport& report, const Charges& position) {
    for (const auto& [percent, sum] : position.taxes) {
        report.taxes[percent].net += sum.net;
        report.taxes[percent].tax += sum.tax;
    }
}

void add_buyer(SaleReport& report, const Sale& sale, const Party& buyer) {
    const Charges position = position_of(sale, buyer);
    for (const InvoiceLine& line : position.lines) {
        const InvoiceLine* const reduced = find_reduced(buyer.free_lines, line.reduces);
        const LineKind kind = reduced != nullptr ? reduced->kind : line.kind;
        report.lines.at(static_cast<std::size_t>(kind)) += line.units;
    }
    add_taxes(report, position);
    for (const Payment& payment : buyer.payments) {
        report.methods.at(static_cast<std::size_t>(payment.method)).add_of_buyer(payment);
    }
    report.tax += position.tax();
    report.total += position.total();
    report.paid += sum_of(buyer.payments);
    report.unissued += not_issued(position, buyer).lines.empty() ? 0U : 1U;
    const Units balance = position.total() - sum_of(buyer.payments);
    if (balance != 0) report.open_balances.push_back({&buyer, false, balance});
}

void add_consignor(SaleReport& report, const Sale& sale, const Party& consignor) {
    const Charges position = position_of(sale, consignor, Side::consignor);
    const Proceeds proceeds = proceeds_in(position);
    report.consignors.hammer += proceeds.hammer;
    report.consignors.commission += proceeds.commission;
    report.consignors.tax += proceeds.tax;
    report.consignors.charges += proceeds.charges;
    add_taxes(report, position);
    for (const Payment& payout : consignor.payouts) {
        report.methods.at(static_cast<std::size_t>(payout.method)).paid_out += payout.units;
    }
    report.paid_out += sum_of(consignor.payouts);
    const Units balance = proceeds.total() - sum_of(consignor.payouts);
    if (balance != 0) report.open_balances.push_back({&consignor, true, balance});
}

}  // namespace

Units sum_of(const std::vector<Payment>& payments) {
    Units sum = 0;
    for (const Payment& payment : payments) sum += payment.units;
    return sum;
}

std::vector<AuctionId> in_catalogue_order(const Sale& sale, const std::set<AuctionId>& lots) {
    std::vector<std::pair<const std::string*, AuctionId>> numbered;
    numbered.reserve(lots.size());
    for (const AuctionId id : lots) {
        numbered.emplace_back(&sale.ledger.lots.at(id).label.lot_number, id);
    }
    std::stable_sort(numbered.begin(), numbered.end(), [](const auto& a, const auto& b) {
        return std::is_lt(compare_lot_numbers(*a.first, *b.first));
    });
    std::vector<AuctionId> ids;
    ids.reserve(numbered.size());
    for (const auto& [number, id] : numbered) ids.push_back(id);
    return ids;
}

Charges position_of(const Sale& sale, const Party& buyer) {
    std::vector<InvoiceLine> lines;
    for (const AuctionId id : in_catalogue_order(sale, buyer.bought)) {
        add_lot_lines(lines, sale, buyer, id, sale.ledger.lots.at(id));
    }
    for (InvoiceLine line : buyer.free_lines) {
        if (buyer.is_exempt) {
            line.tax = 0;
            line.included_tax.reset();
        }
        lines.push_back(line);
    }
    return with_tax(std::move(lines), step_of(sale));
}

Charges position_of(const Sale& sale, const Party& party, Side side) {
    if (side == Side::buyer) return position_of(sale, party);
    const Fees& fees = sale.details.fees;
    std::vector<InvoiceLine> prices;
    std::vector<InvoiceLine> taxed;
    for (const AuctionId id : in_catalogue_order(sale, party.consigned)) {
        const std::int64_t price = sale.ledger.lots.at(id).price_units;
        if (price == 0) continue;
        prices.push_back({LineKind::hammer, id, -price});
        const std::int64_t fee =
            commission_on(price, commission_of(sale, party), fees, step_of(sale));
        if (fee != 0) taxed.push_back({LineKind::commission, id, fee, fees.commission_tax});
    }
    taxed.insert(taxed.end(), party.fee_lines.begin(), party.fee_lines.end());
    Charges position = with_tax(std::move(taxed), step_of(sale));
    position.lines.insert(position.lines.begin(), prices.begin(), prices.end());
    return position;
}

Charges not_issued(const Charges& position, const Party& party, Side side) {
    std::vector<const Charges*> earlier;
    earlier.reserve(party.issued(side).size());
    for (const Document& document : party.issued(side)) earlier.push_back(&document.charges);
    return not_issued(position, earlier);
}

std::size_t first_in_force(const std::vector<Document>& documents) {
    std::size_t first = documents.size();
    while (first > 0 && documents[first - 1].purpose != Document::Purpose::cancellation) --first;
    return first;
}

Units balance_of(const Sale& sale, const Party& buyer) {
    return position_of(sale, buyer).total() - sum_of(buyer.payments);
}

const Tiers& commission_of(const Sale& sale, const Party& consignor) {
    return consignor.commission ? *consignor.commission : sale.details.fees.commission;
}

Proceeds proceeds_of(const Sale& sale, const Party& consignor) {
    return proceeds_in(position_of(sale, consignor, Side::consignor));
}

Units cost_of_lot(const Sale& sale, const Party& buyer, AuctionId id) {
    std::vector<InvoiceLine> lines;
    add_lot_lines(lines, sale, buyer, id, sale.ledger.lots.at(id));
    return with_tax(std::move(lines), step_of(sale)).total();
}

Units cost_at_price(const Sale& sale, const Party& buyer, std::int64_t price_units,
                    std::optional<Percent> hammer_tax) {
    LedgerLot lot;
    lot.price_units = price_units;
    lot.hammer_tax = hammer_tax;
    std::vector<InvoiceLine> lines;
    add_lot_lines(lines, sale, buyer, 0, lot);
    return with_tax(std::move(lines), step_of(sale)).total();
}

SaleReport report_of(const Sale& sale) {
    SaleReport report;
    for (const auto& [id, party] : sale.ledger.parties) {
        if (party.has_invoice()) add_buyer(report, sale, party);
        if (party.has_statement()) add_consignor(report, sale, party);
    }
    report.income = report.lines[static_cast<std::size_t>(LineKind::premium)] +
                    report.consignors.commission + report.consignors.charges;
    for (const auto& [id, lot] : sale.ledger.lots) {
        if (lot.consignor.is_nobody()) report.income += lot.price_units;
    }
    return report;
}

}  // namespace gavel::auction
