#include "services/auction/book/sums/reductions.h"

#include <algorithm>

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

std::string text_of_units(const Ledger& ledger, const InvoiceLine& line, std::int64_t quantity) {
    const std::size_t name_from = times_text(ledger.order(line.order).quantity).size();
    return times_text(quantity) + line.text.substr(name_from);
}

}  // namespace gavel::auction
