#include "services/auction/rules/discounts.h"

#include <algorithm>

namespace gavel::auction {

Units saved_by(Units discount, LinesAtRate lines, std::int64_t step) {
    const Units before = lines.total(step);
    lines.net -= discount;
    return before - lines.total(step);
}

// Tax is rounded, so saved_by() cannot be inverted. The discount is found by binary search instead.
Units largest_discount(const LinesAtRate& lines, Units most, Units gross, std::int64_t step) {
    Units low = 0;
    for (Units high = most / step; low < high;) {
        const Units middle = (low + high + 1) / 2;
        if (saved_by(middle * step, lines, step) <= gross) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    return low * step;
}

// The tax is chosen so that the rest of the line has the tax that its price contains. Several
// discounts therefore add up to exactly the line's net sum and tax.
std::int64_t tax_of_discount(const InvoiceLine& line, std::int64_t gross, std::int64_t step) {
    const std::int64_t tax = line.included_tax.value_or(0);
    return std::clamp(tax - tax_in(line.priced_units() - gross, line.tax, step),
                      std::max<std::int64_t>(gross - line.units, 0), std::min(tax, gross));
}

std::vector<InvoiceLine> discounts_for(const Charges& position, Units gross, std::int64_t step) {
    std::vector<InvoiceLine> lines;
    const auto add = [&lines](Units amount, Percent percent) {
        if (amount <= 0) return;
        lines.push_back({LineKind::discount, 0, static_cast<std::int64_t>(-amount), percent});
    };
    Units remaining = 0;
    for (const auto& [percent, sum] : position.taxes) {
        remaining += std::max<Units>(sum.net + sum.tax, 0);
    }
    for (auto rate = position.taxes.rbegin(); rate != position.taxes.rend(); ++rate) {
        const auto& [percent, sum] = *rate;
        if (percent == 0 || sum.net <= 0 || remaining <= 0) continue;
        const Units share = gross * (sum.net + sum.tax) / remaining;
        const LinesAtRate taxed = position.at_rate(percent);
        const Units discount = largest_discount(taxed, sum.net, share, step);
        add(discount, percent);
        gross -= saved_by(discount, taxed, step);
        remaining -= sum.net + sum.tax;
    }
    add(gross, 0);
    return lines;
}

std::vector<InvoiceLine> divided_discount(const Charges& position, std::int64_t net,
                                          std::int64_t step) {
    Units remaining = 0;
    for (const auto& [percent, sum] : position.taxes) remaining += std::max<Units>(sum.net, 0);
    std::vector<InvoiceLine> lines;
    for (const auto& [percent, sum] : position.taxes) {
        if (sum.net <= 0 || remaining <= 0) continue;
        const auto share =
            static_cast<std::int64_t>((net / step * sum.net + remaining / 2) / remaining * step);
        if (share != 0) lines.push_back({LineKind::discount, 0, -share, percent});
        net -= share;
        remaining -= sum.net;
    }
    if (net != 0) lines.push_back({LineKind::discount, 0, -net});  // no rate has a positive sum
    return lines;
}

}  // namespace gavel::auction
