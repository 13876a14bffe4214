#include "services/auction/book/billing/marking.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// An order that was paid at once returns with its own payment, and lots, shipping and charges do
// not return at all. So these lines need a mark only for their discounts.
std::vector<LineMark> marks_of_lines(const Sale& sale, const Party& buyer) {
    std::vector<LineMark> marks;
    if (buyer.free_lines.empty()) return marks;
    const auto add = [&](const InvoiceLine& line) {
        LineMark mark = mark_of_line(sale, buyer, line);
        const bool can_return =
            mark.is_order() ? !mark.is_prepaid : mark.kind == LineKind::donation;
        if (can_return || mark.reduced != 0 || mark.returned != 0) marks.push_back(std::move(mark));
    };
    for (const InvoiceLine& line : position_of(sale, buyer).lines) {
        if (is_of_lot(line.kind)) add(line);
    }
    for (const InvoiceLine& line : buyer.free_lines) {
        if (line.kind != LineKind::discount) add(line);
    }
    return marks;
}

// The desk often voids an order first, and then refunds the credit.
void mark_void_orders(std::vector<LineMark>& marks, const Sale& sale, const Party& buyer,
                      const Person& person) {
    for (OrderId id = 1; id <= sale.ledger.orders.size(); ++id) {
        const Order& order = sale.ledger.order(id);
        if (!order.is_void || !person.is(order.bidder)) continue;
        const bool has_lapsed =
            order.is_prepaid &&
            std::ranges::count(buyer.payments, purchase_of(sale.ledger, id), &Payment::order) == 0;
        if (!has_lapsed) marks.push_back(mark_of_order(sale, id));
    }
}

// If a found payment is refunded in full, a further restore must not bring back its missing orders.
void mark_missing_orders(std::vector<LineMark>& marks, const FoundMoney& found) {
    for (const FoundLine& line : found.lines) {
        if (line.state == FoundLine::State::restored) continue;
        marks.emplace_back(line.mark).is_void = true;
    }
}

void mark_refunded_line(std::vector<LineMark>& marks, const Sale& sale, Party buyer,
                        const RefundCard& refund) {
    const Discounts due = discounts_for_refund(sale, buyer, refund.units, refund.reduces);
    buyer.free_lines.insert(buyer.free_lines.end(), due.lines.begin(), due.lines.end());
    const Charges position = position_of(sale, buyer);
    // If the lot's price was refunded before, the refund reduces only its premium.
    const bool may_be_of_premium = refund.reduces.reaches_premium && !due.lines.empty();
    const ReducedLine& reduced = may_be_of_premium ? due.lines.front().reduces : refund.reduces;
    if (const InvoiceLine* const line = find_reduced(position.lines, reduced)) {
        marks.emplace_back(mark_of_line(sale, buyer, *line)).is_refunded = true;
    }
}

// Keeps the last marks, since a backup most likely lacks the newest lines.
std::vector<LineMark> fitting_marks(std::vector<LineMark> marks) {
    std::erase_if(marks, [](const LineMark& mark) { return !mark.is_valid(); });
    if (marks.size() > limits::max_marked_lines) {
        marks.erase(marks.begin(), marks.end() - limits::max_marked_lines);
    }
    return marks;
}

}  // namespace

LineMark mark_of_order(const Sale& sale, OrderId id) {
    const Order& order = sale.ledger.order(id);
    LineMark mark{.id = order.first_id != 0 ? order.first_id : id,
                  .time_us = order.time_us,
                  .units = order.amount,
                  .reduced = order.reduced,
                  .item = order.item,
                  .quantity = order.quantity,
                  .returned = order.returned,
                  .is_void = order.is_void,
                  .is_prepaid = order.is_prepaid,
                  .shows_name = order.shows_name,
                  .is_by_desk = !order.by.empty(),
                  .seats = order.amount == 0 ? order.seats_per_unit() : order.seats,
                  .includes_tax = order.included_rate != 0};
    const auto item = sale.items.find(order.item);
    if (item == sale.items.end()) return mark;  // it was removed after the order was voided
    if (item->second.details.is_appeal()) mark.kind = LineKind::gift;
    mark.tax = mark.includes_tax ? order.included_rate : item->second.details.tax;
    mark.item_created_us = item->second.created_us;
    mark.name = item->second.details.name;
    return mark;
}

LineMark mark_of_line(const Sale& sale, const Party& buyer, const InvoiceLine& line) {
    LineMark mark = line.order != 0 ? mark_of_order(sale, line.order)
                                    : LineMark{line.kind, line.id, line.added_us, line.units};
    if (!mark.includes_tax) mark.tax = line.tax;
    mark.reduced = mark.returned = 0;
    for (const InvoiceLine& discount : buyer.free_lines) {
        if (!is_named_by(line, discount.reduces)) continue;
        mark.reduced -= discount.priced_units();
        mark.returned += discount.reduces.quantity;
    }
    if (line.kind == LineKind::gift && mark.reduced == mark.units) ++mark.returned;
    return mark;
}

std::optional<BillMarks> marks_of_purchase(const Sale& sale, OrderId id,
                                           const BillingContext& context) {
    if (!context.has_bill_marks()) return std::nullopt;
    std::vector<LineMark> marks;
    for (const OrderId one : orders_of_purchase(sale.ledger, id)) {
        marks.push_back(mark_of_order(sale, one));
    }
    return BillMarks{fitting_marks(std::move(marks))};
}

std::optional<BillMarks> marks_of_bill(const Sale& sale, const Party& buyer,
                                       const BillingContext& context) {
    if (!context.has_bill_marks()) return std::nullopt;
    return BillMarks{fitting_marks(marks_of_lines(sale, buyer))};
}

std::optional<BillMarks> marks_of_refund(const Sale& sale, const RefundCard& refund,
                                         const Payment& source, const BillingContext& context) {
    if (!context.has_bill_marks()) return std::nullopt;
    const CardTable& cards = context.cards();
    const Party& buyer = sale.ledger.party(PartyId::of(refund.party));
    std::vector<LineMark> marks = marks_of_lines(sale, buyer);
    std::erase_if(marks, [](const LineMark& one) { return one.reduced == 0 && one.returned == 0; });
    mark_void_orders(marks, sale, buyer, context.person(buyer.bidder));
    const FoundMoney* const found = cards.found_with(source.provider_id);
    if (found != nullptr && refund.units == cards.refundable_units(found->id)) {
        mark_missing_orders(marks, *found);
    }
    if (refund.reduces.names_line()) {
        mark_refunded_line(marks, sale, with_pending_refunds(sale, buyer, cards), refund);
    }
    return BillMarks{fitting_marks(std::move(marks)), refund.reduces_price, refund.reduces.quantity,
                     balance_of(sale, buyer) <= -refund.units};
}

}  // namespace gavel::auction
