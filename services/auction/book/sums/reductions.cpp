#include "services/auction/book/sums/reductions.h"

#include <algorithm>

#include "services/auction/rules/discounts.h"

namespace gavel::auction {

bool is_named_by(const InvoiceLine& line, const ReducedLine& reduced) {
    if (line.id != reduced.id) return false;
    switch (reduced.of) {
        case ReducedLine::Of::hammer: return line.kind == LineKind::hammer;
        case ReducedLine::Of::premium: return line.kind == LineKind::premium;
        case ReducedLine::Of::free_line:
            return !is_of_lot(line.kind) && line.kind != LineKind::discount;
        case ReducedLine::Of::whole_bill: break;
    }
    return false;
}

bool is_for_bill(const InvoiceLine& line) {
    return line.kind == LineKind::discount && !line.reduces.names_line();
}

const InvoiceLine* find_reduced(const std::vector<InvoiceLine>& lines, const ReducedLine& reduced) {
    if (!reduced.names_line()) return nullptr;
    const auto found = std::find_if(lines.begin(), lines.end(),
                                    [&](const auto& line) { return is_named_by(line, reduced); });
    return found == lines.end() ? nullptr : &*found;
}

std::int64_t reduction_of(const Party& buyer, const InvoiceLine& line) {
    std::int64_t sum = 0;
    for (const InvoiceLine& discount : buyer.free_lines) {
        if (is_named_by(line, discount.reduces)) sum -= discount.units;
    }
    return sum;
}

InvoiceLine after_reductions(const Party& buyer, InvoiceLine line) {
    for (const InvoiceLine& discount : buyer.free_lines) {
        if (!is_named_by(line, discount.reduces)) continue;
        line.units += discount.units;
        if (line.included_tax) *line.included_tax += discount.included_tax.value_or(0);
    }
    return line;
}

// Tax is rounded once for each rate, so a line costs what its removal would save.
LineCosts costs_of_lines(const Party& buyer, const Charges& position, std::int64_t step) {
    std::map<Percent, LinesAtRate> rates;
    for (const auto& [percent, sum] : position.taxes) rates[percent] = position.at_rate(percent);
    // A discount on the whole bill may have taken a part of the line already.
    const auto net_left = [&](const InvoiceLine& line, Units removed) {
        const Units net = after_reductions(buyer, line).units;
        if (line.tax == 0) return net;
        return std::clamp<Units>(position.taxes.at(line.tax).net - removed, 0, net);
    };
    const auto cost_of = [&](const InvoiceLine& line, Units removed = 0) {
        if (line.included_tax) {
            const TaxSum& sum = position.taxes.at(line.tax);
            return std::clamp<Units>(sum.net + sum.tax, 0,
                                     after_reductions(buyer, line).priced_units());
        }
        LinesAtRate rest = rates.at(line.tax);
        rest.net -= removed;
        return saved_by(net_left(line, removed), rest, step);
    };
    LineCosts costs;
    const InvoiceLine* price = nullptr;  // a premium follows the price of its lot
    for (const InvoiceLine& line : position.lines) {
        if (line.kind == LineKind::discount) continue;
        costs[{line.kind, line.id}] = cost_of(line);
        if (line.kind == LineKind::hammer) price = &line;
        if (line.kind != LineKind::premium || price == nullptr) continue;
        costs[{LineKind::hammer, line.id}] +=
            cost_of(line, price->tax == line.tax ? net_left(*price, 0) : 0);
    }
    return costs;
}

std::string text_of_units(const Ledger& ledger, const InvoiceLine& line, std::int64_t quantity) {
    const std::size_t name_from = times_text(ledger.order(line.order).quantity).size();
    return times_text(quantity) + line.text.substr(name_from);
}

}  // namespace gavel::auction
