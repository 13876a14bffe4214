#include "services/auction/book/billing/discounts.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "services/auction/book/guests/returned_seats.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/reductions.h"
#include "services/auction/book/tables/card_table.h"
#include "services/auction/rules/discounts.h"

namespace gavel::auction {
namespace {

// Returns the buyer's position as if the buyer were not exempt from tax. Discounts use these rates,
// since an exemption can be revoked.
Charges taxed_position(const Sale& sale, const Party& buyer) {
    return position_of(
        sale, {.bidder = buyer.bidder, .bought = buyer.bought, .free_lines = buyer.free_lines});
}

// False for a discount, and for a free ticket.
bool is_charged_line(const InvoiceLine& line) {
    return line.kind != LineKind::discount && (line.order == 0 || line.units != 0);
}

// If the invoice charges exactly one free line and no lot, returns that line. Otherwise returns the
// value that means the whole bill.
ReducedLine only_line_of(const Party& buyer) {
    const auto& lines = buyer.free_lines;
    if (!buyer.bought.empty() || std::ranges::count_if(lines, is_charged_line) != 1) {
        return {};
    }
    return {ReducedLine::Of::free_line, std::ranges::find_if(lines, is_charged_line)->id};
}

std::string text_of_discount(const Ledger& ledger, const InvoiceLine& line, std::int64_t quantity) {
    if (!is_of_lot(line.kind)) {
        return quantity == 0 ? line.text : text_of_units(ledger, line, quantity);
    }
    const LotLabel& label = ledger.lots.at(line.id).label;
    return label.lot_number + ". " + label.title;
}

// Sets the amount of a discount in the terms of its line's price. REQUIRES: the line is on the
// bill, and has that much left
void set_priced_amount(InvoiceLine& discount, std::int64_t amount, const Sale& sale,
                       const Party& buyer) {
    discount.units = -amount;
    const InvoiceLine* const line = find_reduced(buyer.free_lines, discount.reduces);
    if (line == nullptr || !line->included_tax) return;
    const std::int64_t tax = tax_of_discount(after_reductions(buyer, *line), amount,
                                             sale.details.currency.smallest_units());
    discount.units += tax;
    discount.included_tax = -tax;
}

// Returns one discount for the whole remaining cost of the line, or of the given quantity of it.
Discounts discount_in_full(const Sale& sale, const Party& buyer, ReducedLine reduced) {
    const Charges position = taxed_position(sale, buyer);
    const InvoiceLine* const line = find_reduced(position.lines, reduced);
    if (line == nullptr) return {OutcomeCode::no_such_line};
    Discounts discounts;
    std::int64_t most = after_reductions(buyer, *line).priced_units();
    const Order* const order =
        line->kind == LineKind::item ? &sale.ledger.order(line->order) : nullptr;
    std::int64_t returnable = order == nullptr ? 0 : order->quantity;
    for (const InvoiceLine& earlier : buyer.free_lines) {
        if (is_named_by(*line, earlier.reduces)) returnable -= earlier.reduces.quantity;
    }
    if (reduced.quantity > returnable) {
        discounts.code = OutcomeCode::above_quantity;
        reduced.quantity = returnable;
    } else if (!can_return_seats(sale, buyer, line->order, reduced)) {
        discounts.code = OutcomeCode::unfit_seats;
    }
    if (order != nullptr && reduced.quantity != 0) {
        most = std::min(most, order->amount / order->quantity * reduced.quantity);
    }
    discounts.lines.push_back({.kind = LineKind::discount,
                               .tax = line->tax,
                               .text = text_of_discount(sale.ledger, *line, reduced.quantity),
                               .reduces = reduced});
    set_priced_amount(discounts.lines.back(), most, sale, buyer);
    return discounts;
}

// The line of a free ticket has no amount either, but must stay.
bool has_no_effect(const InvoiceLine& line) {
    return line.priced_units() == 0 && line.reduces.quantity == 0 && line.order == 0;
}

// Adds `share` to an existing discount on the whole bill with the same tax rate, or as a new line
// if there is none.
void add_share(Party& buyer, InvoiceLine share) {
    for (InvoiceLine& line : buyer.free_lines) {
        if (!is_for_bill(line) || line.tax != share.tax) continue;
        line.units += share.units;
        return;
    }
    share.id = ++buyer.last_free_line;
    buyer.free_lines.push_back(std::move(share));
}

// Adjusts the discounts after a line was removed, or its amount or tax rate changed.
void fit_discounts_to_lines(const Sale& sale, Party& buyer) {
    std::optional<Charges> position;
    for (auto discount = buyer.free_lines.rbegin(); discount != buyer.free_lines.rend();
         ++discount) {
        if (!discount->reduces.names_line()) continue;
        if (!position) position = taxed_position(sale, buyer);
        const InvoiceLine* const line = find_reduced(position->lines, discount->reduces);
        if (line == nullptr) {
            *discount = {};
            continue;
        }
        discount->tax = line->tax;
        discount->units +=
            std::clamp<std::int64_t>(reduction_of(buyer, *line) - line->units, 0, -discount->units);
    }
    std::erase_if(buyer.free_lines, has_no_effect);
}

// The part of a discount for the whole bill that would make a tax negative moves to other rates.
void fit_discounts_to_rates(const Sale& sale, Party& buyer) {
    for (std::size_t i = buyer.free_lines.size(); i-- > 0;) {
        InvoiceLine& discount = buyer.free_lines[i];
        if (!is_for_bill(discount) || discount.tax == 0) continue;
        const Charges position = taxed_position(sale, buyer);
        const Units excess = std::min<Units>(-position.taxes.at(discount.tax).net, -discount.units);
        if (excess <= 0) continue;
        discount.units += static_cast<std::int64_t>(excess);
        Units room = 0;
        for (const auto& [percent, sum] : position.taxes) room += std::max<Units>(sum.net, 0);
        const std::string text = discount.text;
        for (InvoiceLine& share :
             divided_discount(position, static_cast<std::int64_t>(std::min(excess, room)),
                              sale.details.currency.smallest_units())) {
            share.text = text;
            add_share(buyer, std::move(share));
        }
    }
    std::erase_if(buyer.free_lines,
                  [](const InvoiceLine& line) { return is_for_bill(line) && line.units == 0; });
}

// Lowers the discount, which is the largest possible one, so that it saves the buyer `gross`.
// Returns false if it is too small for that. REQUIRES: its line's price includes tax
bool fit_to_saving(InvoiceLine& discount, std::int64_t gross, const Sale& sale,
                   const Party& buyer) {
    if (buyer.is_exempt) {
        // She has paid no tax, but owes it if the exemption is revoked.
        const std::int64_t most = -discount.units;
        if (gross >= most) return gross == most;
        const Units tax = tax_on(gross, discount.tax, sale.details.currency.smallest_units());
        discount.units = -gross;
        discount.included_tax =
            std::max(static_cast<std::int64_t>(-tax), discount.included_tax.value_or(0));
        return true;
    }
    // A discount for the whole bill may have lowered the line's tax already.
    const TaxSum at_rate = position_of(sale, buyer).taxes.at(discount.tax);
    const auto most = static_cast<std::int64_t>(
        std::clamp<Units>(at_rate.net + at_rate.tax, 0, -discount.priced_units()));
    set_priced_amount(discount, std::min(gross, most), sale, buyer);
    return gross <= most;
}

// As discounts_for_refund(), but only on the line that `reduced` names.
Discounts discounts_on_line(const Sale& sale, const Party& buyer, std::int64_t gross,
                            ReducedLine reduced) {
    reduced.reaches_premium = false;
    Discounts discounts = discount_in_full(sale, buyer, reduced);
    if (discounts.lines.empty()) return discounts;
    InvoiceLine& line = discounts.lines.front();
    if (line.included_tax) {
        const bool fits = fit_to_saving(line, gross, sale, buyer);
        if (!fits && discounts.code == OutcomeCode::accepted)
            discounts.code = OutcomeCode::above_line;
        std::erase_if(discounts.lines, has_no_effect);
        return discounts;
    }
    const std::int64_t step = sale.details.currency.smallest_units();
    const Percent rate = buyer.is_exempt ? 0 : line.tax;
    const Charges position = position_of(sale, buyer);
    const LinesAtRate taxed = position.at_rate(rate);
    // A discount for the whole bill may have lowered the line's tax already.
    const Units most =
        rate == 0 ? -line.units : std::clamp<Units>(position.taxes.at(rate).net, 0, -line.units);
    line.units = -static_cast<std::int64_t>(largest_discount(taxed, most, gross, step));
    // Tax is rounded once for the whole bill, so one minor unit of the refund may be left over. It
    // becomes a separate discount without tax.
    const Units rest = gross - saved_by(-line.units, taxed, step);
    const bool is_from_rounding = rest == step && rate != 0 && line.units != 0;
    std::erase_if(discounts.lines, has_no_effect);
    if (is_from_rounding) {
        discounts.lines.push_back({LineKind::discount, 0, -step});
    } else if (rest != 0 && discounts.code == OutcomeCode::accepted) {
        discounts.code = OutcomeCode::above_line;
    }
    return discounts;
}

// Discounts that lower the total by exactly `gross`. REQUIRES: it is at most the total
Discounts discounts_on_bill(const Sale& sale, const Party& buyer, Units gross) {
    const ReducedLine only = sale.ledger.issues_receipts ? only_line_of(buyer) : ReducedLine();
    if (only.names_line() && gross > 0) {
        Discounts of_line = discounts_on_line(sale, buyer, static_cast<std::int64_t>(gross), only);
        if (of_line.code == OutcomeCode::accepted) return of_line;
    }
    return {.lines = discounts_for(position_of(sale, buyer), gross,
                                   sale.details.currency.smallest_units())};
}

// Has only the members that position_of() reads.
Party with_discounts(const Party& buyer, const Discounts& discounts) {
    Party after{.bidder = buyer.bidder,
                .bought = buyer.bought,
                .free_lines = buyer.free_lines,
                .is_exempt = buyer.is_exempt};
    after.free_lines.insert(after.free_lines.end(), discounts.lines.begin(), discounts.lines.end());
    return after;
}

// What the discounts take off the buyer's total.
std::int64_t saving_of(const Sale& sale, const Party& buyer, const Discounts& discounts) {
    return static_cast<std::int64_t>(position_of(sale, buyer).total() -
                                     position_of(sale, with_discounts(buyer, discounts)).total());
}

// The discounts for `gross` of a pending refund, after the price of its lot has fallen. One on the
// premium may exceed the new premium, because the fall of the premium has yet to absorb it.
std::vector<InvoiceLine> discounts_after_fall(const Sale& sale, const Party& buyer,
                                              std::int64_t gross, const ReducedLine& reduced) {
    Discounts discounts = discounts_on_line(sale, buyer, gross, reduced);
    if (!reduced.reaches_premium || discounts.code != OutcomeCode::above_line) {
        return discounts.lines;
    }
    const std::int64_t rest = gross - saving_of(sale, buyer, discounts);
    for (InvoiceLine line :
         discount_in_full(sale, buyer, {ReducedLine::Of::premium, reduced.id}).lines) {
        const Percent rate = buyer.is_exempt ? 0 : line.tax;
        line.units = tax_in(rest, rate, sale.details.currency.smallest_units()) - rest;
        discounts.lines.push_back(std::move(line));
    }
    return discounts.lines;
}

// `fall` is a line of a lot, whose units are the amount by which it has fallen. Returns the part of
// that amount which no discount had anticipated.
std::int64_t absorb_given(Party& buyer, InvoiceLine fall) {
    auto& lines = buyer.free_lines;
    // If the invoice charges nothing but this lot, a discount on the whole bill is one on the lot.
    const bool is_whole_bill =
        buyer.bought.size() == 1 && std::ranges::none_of(lines, is_charged_line);
    const auto absorb = [&fall](InvoiceLine& discount) {
        const std::int64_t part = std::min(fall.units, -discount.units);
        discount.units += part;
        fall.units -= part;
    };
    for (InvoiceLine& line : lines) {
        if (is_named_by(fall, line.reduces)) absorb(line);
    }
    for (InvoiceLine& line : lines) {
        if (is_whole_bill && is_for_bill(line) && (buyer.is_exempt || line.tax == fall.tax)) {
            absorb(line);
        }
    }
    std::erase_if(lines, has_no_effect);
    return fall.units;
}

// A pending refund that the fall covers only returns money. If it is covered in part, the discount
// for the rest is given now.
void absorb_pending(const Sale& sale, Party& buyer, InvoiceLine fall, CardTable& cards) {
    if (!cards.cases.contains(sale.id)) return;
    if (buyer.is_exempt) fall.tax = 0;
    Units gross = with_tax({fall}, sale.details.currency.smallest_units()).total();
    for (CardCase& refund : cards.cases.at(sale.id)) {
        if (gross <= 0 || !refund.is_pending_refund() || !is_named_by(fall, refund.reduces) ||
            buyer.payment_of_provider(refund.payment) == nullptr) {
            continue;
        }
        gross -= refund.units;
        if (gross < 0) {
            for (const InvoiceLine& line : discounts_after_fall(
                     sale, buyer, static_cast<std::int64_t>(-gross), refund.reduces)) {
                buyer.free_lines.emplace_back(line).id = ++buyer.last_free_line;
            }
        }
        refund.reduces = {};
        refund.reduces_price = false;
    }
}

}  // namespace

Discounts discounts_for_line(const Sale& sale, const Party& buyer, const AddInvoiceLine& add,
                             bool includes_tax) {
    const ReducedLine reduced = add.has_no_rate ? only_line_of(buyer) : add.reduces;
    Discounts discounts;
    // An exempt buyer pays no tax, and her discounts keep the rates of her lines.
    if (add.has_no_rate && includes_tax && !buyer.is_exempt) {
        if (add.amount.units > position_of(sale, buyer).total()) return {OutcomeCode::above_total};
        discounts = discounts_on_bill(sale, buyer, add.amount.units);
    } else if (reduced.names_line()) {
        discounts = discount_in_full(sale, buyer, reduced);
        if (discounts.code != OutcomeCode::accepted) return discounts;
        InvoiceLine& line = discounts.lines.front();
        const bool is_net = buyer.is_exempt && line.included_tax;
        const std::int64_t most = is_net ? -line.units : -line.priced_units();
        if (add.is_in_full ? has_no_effect(line) : add.amount.units > most) {
            return {add.has_no_rate ? OutcomeCode::above_total : OutcomeCode::above_line};
        }
        if (!add.is_in_full && is_net) {
            fit_to_saving(line, add.amount.units, sale, buyer);
        } else if (!add.is_in_full) {
            set_priced_amount(line, add.amount.units, sale, buyer);
        }
    } else if (add.has_no_rate) {
        discounts.lines = divided_discount(taxed_position(sale, buyer), add.amount.units,
                                           sale.details.currency.smallest_units());
    } else {
        discounts.lines.push_back({LineKind::discount, 0, -add.amount.units, add.tax});
    }
    for (InvoiceLine& line : discounts.lines) {
        if (!add.text.empty() || !add.reduces.names_line()) line.text = add.text;
    }
    // A discount on one line is allowed even if the total becomes negative, because the discounts
    // on the whole bill are reduced afterwards.
    if (!add.reduces.names_line() &&
        position_of(sale, with_discounts(buyer, discounts)).total() < 0) {
        return {OutcomeCode::above_total};
    }
    return discounts;
}

Discounts discounts_for_refund(const Sale& sale, const Party& buyer, std::int64_t gross,
                               const ReducedLine& reduced) {
    Discounts discounts = discounts_on_line(sale, buyer, gross, reduced);
    if (!reduced.reaches_premium || discounts.code != OutcomeCode::above_line) return discounts;
    const Discounts of_premium = discounts_on_line(sale, with_discounts(buyer, discounts),
                                                   gross - saving_of(sale, buyer, discounts),
                                                   {ReducedLine::Of::premium, reduced.id});
    if (of_premium.code == OutcomeCode::no_such_line) return discounts;
    discounts.code = of_premium.code;
    discounts.lines.insert(discounts.lines.end(), of_premium.lines.begin(), of_premium.lines.end());
    return discounts;
}

Discounts discounts_for_payment(const Sale& sale, const Party& buyer,
                                const RecordPayment& payment) {
    if (!payment.reduces_price) return {};
    if (payment.reduces.names_line()) {
        return discounts_for_refund(sale, buyer, -payment.units, payment.reduces);
    }
    const Units beyond_credit = -payment.units + std::min<Units>(balance_of(sale, buyer), 0);
    return discounts_on_bill(sale, buyer,
                             std::min(beyond_credit, position_of(sale, buyer).total()));
}

Party with_pending_refunds(const Sale& sale, Party buyer, const CardTable& cards) {
    for (const CardCase& refund : cards.cases_of(sale.id)) {
        if (!refund.is_pending_refund() || !refund.reduces.names_line() ||
            buyer.payment_of_provider(refund.payment) == nullptr) {
            continue;
        }
        const Discounts due = discounts_for_refund(sale, buyer, refund.units, refund.reduces);
        buyer.free_lines.insert(buyer.free_lines.end(), due.lines.begin(), due.lines.end());
    }
    return buyer;
}

void absorb_discounts(const Sale& sale, Party& buyer, AuctionId lot, std::int64_t former_price,
                      CardTable& cards) {
    const Fees& fees = sale.details.fees;
    const LedgerLot& now = sale.ledger.lots.at(lot);
    const auto premium_on = [&](std::int64_t price) {
        return fee_on(price, fees.premium, sale.details.currency.smallest_units());
    };
    const auto absorb = [&](InvoiceLine fall) {
        fall.units = absorb_given(buyer, fall);
        absorb_pending(sale, buyer, fall, cards);
    };
    absorb({LineKind::hammer, lot, former_price - now.price_units,
            now.hammer_tax.value_or(fees.hammer_tax)});
    absorb({LineKind::premium, lot, premium_on(former_price) - premium_on(now.price_units),
            fees.premium_tax});
}

std::map<Percent, std::int64_t> discounts_beside(const Party& buyer, std::uint64_t act) {
    std::map<Percent, std::int64_t> sums;
    for (const InvoiceLine& line : buyer.free_lines) {
        if (is_for_bill(line) && line.act != act) sums[line.tax] -= line.units;
    }
    return sums;
}

void restore_discounts(Party& buyer, const std::map<Percent, std::int64_t>& displaced) {
    for (auto [percent, units] : displaced) {
        if (units > 0) add_share(buyer, {LineKind::discount, 0, -units, percent});
        for (InvoiceLine& line : buyer.free_lines) {
            if (units >= 0 || !is_for_bill(line) || line.tax != percent) continue;
            const std::int64_t part = std::max(units, line.units);
            line.units -= part;
            units -= part;
        }
    }
}

void shrink_discounts(const Sale& sale, Party& buyer) {
    fit_discounts_to_lines(sale, buyer);
    if (sale.ledger.issues_receipts) fit_discounts_to_rates(sale, buyer);
    for (auto line = buyer.free_lines.rbegin(); line != buyer.free_lines.rend(); ++line) {
        if (!is_for_bill(*line)) continue;
        const std::int64_t given = -std::exchange(line->units, 0);
        const Charges without = position_of(sale, buyer);
        if (without.total() < 0) continue;
        const Percent rate = buyer.is_exempt ? 0 : line->tax;
        line->units = -static_cast<std::int64_t>(largest_discount(
            without.at_rate(rate), given, without.total(), sale.details.currency.smallest_units()));
        break;
    }
    std::erase_if(buyer.free_lines,
                  [](const InvoiceLine& line) { return is_for_bill(line) && line.units == 0; });
}

}  // namespace gavel::auction
