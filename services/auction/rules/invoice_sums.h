#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

// All arithmetic of invoices and statements, in whole numbers. Amounts are in units of Money.
// `step` is the currency's minor unit in these units: 100 for cents.
namespace gavel::auction {

// A sum of many amounts. Those of a full sale at the highest prices exceed 64 bits.
using Units = __int128_t;

// In thousandths of a percent.
using Percent = std::uint32_t;
inline constexpr Percent hundred_percent = 100'000;

// The percentage that applies to the part of a price between the previous tier's limit and
// `below_units`.
struct Tier {
    std::int64_t below_units = 0;  // 0: no end, in the last tier
    Percent percent = 0;
    bool operator==(const Tier&) const = default;
};
using Tiers = std::vector<Tier>;

struct Fees {
    // Of buyers, and public.
    Tiers premium;
    Percent premium_tax = 0;
    Percent hammer_tax = 0;
    // Of consignors, and private.
    Tiers commission;
    std::int64_t lot_fee_units = 0;  // for each sold lot
    Percent commission_tax = 0;
    bool operator==(const Fees&) const = default;
};

// From `donation` to `discount` they are free lines, which people add. Only a statement has
// `commission`. The last two are the free lines of orders.
enum class LineKind : std::uint8_t {
    hammer,
    premium,
    donation,
    shipping,
    charge,
    discount,
    commission,
    item,
    gift
};

constexpr bool is_of_lot(LineKind kind) {
    return kind <= LineKind::premium || kind == LineKind::commission;
}

// One person's admission by an order of tickets.
struct SeatId {
    std::uint32_t order = 0;
    std::uint32_t number = 0;  // from 1 in its order

    std::string text() const { return std::to_string(order) + '-' + std::to_string(number); }
    std::strong_ordering operator<=>(const SeatId&) const = default;
};

// The line of an invoice that a discount or a refund reduces.
struct ReducedLine {
    enum class Of : std::uint8_t { whole_bill, free_line, hammer, premium };

    Of of = Of::whole_bill;
    std::uint64_t id = 0;         // as in InvoiceLine
    std::int64_t quantity = 0;    // of an order's units, which return to the stock
    std::set<SeatId> seats = {};  // of those units; if a command has none, the book chooses them
    // Of a refund for Of::hammer: the part that exceeds the lot's price reduces its premium.
    bool reaches_premium = false;

    bool names_line() const { return of != Of::whole_bill; }
    bool operator==(const ReducedLine&) const = default;
};

struct InvoiceLine {
    LineKind kind = LineKind::hammer;
    std::uint64_t id = 0;    // of the lot's auction, or the number of the free line
    std::int64_t units = 0;  // without tax; negative for a discount or a credit
    Percent tax = 0;
    std::string text = {};     // of a free line
    std::uint32_t order = 0;   // of an item or a gift
    ReducedLine reduces = {};  // of a discount
    // Unix time. Only for a buyer's donation, shipping or charge, from format 28 on.
    std::int64_t added_us = 0;
    // The rest is empty before format 35.
    // Of a price that includes tax, and of its discounts: the tax, which is not rounded again.
    std::optional<std::int64_t> included_tax = {};
    std::int64_t joined_us = 0;  // Unix time at which it joined this bill, if it is older
    std::uint64_t act = 0;       // Payment::act of the entry that has added it

    // In the terms of its price: with tax only if that includes it.
    std::int64_t priced_units() const { return units + included_tax.value_or(0); }
    bool operator==(const InvoiceLine&) const = default;
};

struct TaxSum {
    Units net = 0;
    Units tax = 0;
    bool operator==(const TaxSum&) const = default;
};

// The sums of all lines with one tax rate.
struct LinesAtRate {
    Percent percent = 0;
    Units net = 0;         // of the lines that do not include tax; it is rounded once, on this sum
    TaxSum included = {};  // of the others

    void add(const InvoiceLine& line) {
        (line.included_tax ? included.net : net) += line.units;
        included.tax += line.included_tax.value_or(0);
    }
    // With tax.
    Units total(std::int64_t step) const;
};

// What a party is charged: the whole position in a sale, or one document.
struct Charges {
    std::vector<InvoiceLine> lines;
    std::map<Percent, TaxSum> taxes;

    Units sum_of(LineKind kind) const {
        Units sum = 0;
        for (const InvoiceLine& line : lines) sum += line.kind == kind ? line.units : 0;
        return sum;
    }
    Units tax() const {
        Units sum = 0;
        for (const auto& [percent, at_rate] : taxes) sum += at_rate.tax;
        return sum;
    }
    Units total() const {
        Units sum = tax();
        for (const InvoiceLine& line : lines) sum += line.units;
        return sum;
    }
    LinesAtRate at_rate(Percent percent) const {
        LinesAtRate sum{percent};
        for (const InvoiceLine& line : lines) {
            if (line.tax == percent) sum.add(line);
        }
        return sum;
    }
    bool operator==(const Charges&) const = default;
};

// Rounds an amount times a Percent to the minor unit. Halves round away from zero.
inline Units rounded(Units product, std::int64_t step) {
    const Units divisor = Units{hundred_percent} * step;
    const Units steps = ((product < 0 ? -product : product) + divisor / 2) / divisor;
    return (product < 0 ? -steps : steps) * step;
}

inline Units tax_on(Units net, Percent percent, std::int64_t step) {
    return rounded(net * percent, step);
}

// The tax that a price with tax contains. REQUIRES: gross >= 0
inline std::int64_t tax_in(std::int64_t gross, Percent percent, std::int64_t step) {
    const Units divisor = Units{hundred_percent + percent} * step;
    return static_cast<std::int64_t>((Units{gross} * percent + divisor / 2) / divisor * step);
}

// If discounts on the whole bill reach the lines that include tax, they take back that tax in
// proportion. It was rounded for each line, so the rate would take back too much or too little.
inline Units LinesAtRate::total(std::int64_t step) const {
    const Units covered = std::clamp<Units>(-net, 0, std::max<Units>(included.net, 0));
    const Units taken_back =
        covered == 0 ? 0
                     : (covered * (included.tax / step) + included.net / 2) / included.net * step;
    return net + included.net + included.tax - taken_back + tax_on(net + covered, percent, step);
}

// The fee before rounding. Tiers are marginal: each applies to the part of the price within it.
inline Units fee_product(std::int64_t price_units, const Tiers& tiers) {
    Units product = 0;
    std::int64_t from = 0;
    for (const Tier& tier : tiers) {
        const std::int64_t to =
            tier.below_units == 0 ? price_units : std::min(tier.below_units, price_units);
        product += Units{to - from} * tier.percent;
        from = to;
    }
    return product;
}

// The premium or the commission of one lot.
inline std::int64_t fee_on(std::int64_t price_units, const Tiers& tiers, std::int64_t step) {
    return static_cast<std::int64_t>(rounded(fee_product(price_units, tiers), step));
}

// True if a buyer would pay more with `after` at some price up to `most_units`. Both premiums are
// linear between the limits of their tiers, so it is enough to compare them at those limits.
inline bool costs_buyers_more(const Fees& after, const Fees& before, std::int64_t most_units) {
    const auto rises_at = [&](const Tier& tier) {
        const std::int64_t price = tier.below_units == 0 ? most_units : tier.below_units;
        return fee_product(price, after.premium) > fee_product(price, before.premium);
    };
    return after.hammer_tax > before.hammer_tax ||
           (after.premium_tax > before.premium_tax && !after.premium.empty()) ||
           std::any_of(after.premium.begin(), after.premium.end(), rises_at) ||
           std::any_of(before.premium.begin(), before.premium.end(), rises_at);
}

// Adds up lines with their tax. Because of rounding, the cost of a line depends on those before it.
class RunningTotal {
  public:
    explicit RunningTotal(std::int64_t step) : step_(step) {}
    // Returns the amount by which the line raises the total.
    Units add(const InvoiceLine& line) {
        if (line.tax == 0) return line.priced_units();
        LinesAtRate& sum = rates_.try_emplace(line.tax, LinesAtRate{line.tax}).first->second;
        const Units before = sum.total(step_);
        sum.add(line);
        return sum.total(step_) - before;
    }

  private:
    std::int64_t step_;
    std::map<Percent, LinesAtRate> rates_;
};

inline Charges with_tax(std::vector<InvoiceLine> lines, std::int64_t step) {
    Charges charges{std::move(lines), {}};
    RunningTotal total(step);
    for (const InvoiceLine& line : charges.lines) {
        TaxSum& sum = charges.taxes[line.tax];
        sum.net += line.units;
        sum.tax += total.add(line) - line.units;
    }
    return charges;
}

// The next document: the position minus all earlier documents. So the documents add up to the
// position, without a difference from rounding. It has no lines if there is nothing to issue.
inline Charges not_issued(const Charges& position, const std::vector<const Charges*>& earlier) {
    // Free tickets alone need no invoice.
    const auto& lines = position.lines;
    const bool is_free = std::ranges::count(lines, LineKind::item, &InvoiceLine::kind) != 0 &&
                         std::ranges::count(lines, 0, &InvoiceLine::units) == std::ssize(lines);
    if (earlier.empty() && !is_free) return position;
    Charges next{{}, position.taxes};
    std::map<std::tuple<LineKind, std::uint64_t, Percent>, std::size_t> places;
    const auto add = [&](const InvoiceLine& line, int sign) {
        const auto [place, is_new] =
            places.try_emplace({line.kind, line.id, line.tax}, next.lines.size());
        if (is_new) next.lines.push_back(line);
        InvoiceLine& sum = next.lines[place->second];
        sum.units = (is_new ? 0 : sum.units) + sign * line.units;
        if (!line.included_tax) return;
        sum.included_tax = (is_new ? 0 : sum.included_tax.value_or(0)) + sign * *line.included_tax;
    };
    for (const InvoiceLine& line : position.lines) add(line, 1);
    for (const Charges* const document : earlier) {
        for (const InvoiceLine& line : document->lines) add(line, -1);
        for (const auto& [percent, sum] : document->taxes) {
            next.taxes[percent].net -= sum.net;
            next.taxes[percent].tax -= sum.tax;
        }
    }
    std::erase_if(next.lines, [](const InvoiceLine& line) { return line.priced_units() == 0; });
    std::erase_if(next.taxes, [](const auto& rate) { return rate.second == TaxSum(); });
    return next;
}

// What the house owes a consignor. The total may be negative.
struct Proceeds {
    Units hammer = 0;
    Units commission = 0;  // with the fees for the lots
    Units charges = 0;
    Units tax = 0;  // on commission and charges
    Units total() const { return hammer - commission - charges - tax; }
};

inline std::int64_t commission_on(std::int64_t price_units, const Tiers& tiers, const Fees& fees,
                                  std::int64_t step) {
    return fee_on(price_units, tiers, step) + fees.lot_fee_units;
}

// In the charges of a statement the hammer prices are negative, and in no sum of `taxes`.
inline Proceeds proceeds_in(const Charges& statement) {
    return {-statement.sum_of(LineKind::hammer), statement.sum_of(LineKind::commission),
            statement.sum_of(LineKind::charge), statement.tax()};
}

}  // namespace gavel::auction
