#include "services/auction/book/billing/found/marked_lines.h"

#include <algorithm>
#include <utility>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/invoices/lines.h"
#include "services/auction/book/billing/marking.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

// One discount returns units, and another lowers the price of the rest.
constexpr std::size_t discounts_of_mark = 2;

bool is_marked_line(const Sale& sale, const Party& buyer, const InvoiceLine& line,
                    const LineMark& mark) {
    return line.kind == mark.kind && (mark.includes_tax || line.units == mark.units) &&
           mark.is_same_line(mark_of_line(sale, buyer, line));
}

bool can_express_mark(const Sale& sale, const LineMark& mark) {
    const std::int64_t step = sale.details.currency.smallest_units();
    return (mark.units / mark.quantity) % step == 0 && mark.reduced % step == 0;
}

void add_lost_discount(Sale& sale, const std::string& name, const ReducedLine& reduced,
                       std::int64_t units, const BillingContext& context) {
    if (units == 0 && reduced.quantity == 0) return;
    Party& buyer = sale.ledger.change(name, context.index);
    AddInvoiceLine add{sale.id, name, LineKind::discount, {units}};
    add.reduces = reduced;
    Party taxed = buyer;  // a mark has the price's own terms, whether she is exempt or not
    taxed.is_exempt = false;
    Discounts discounts = discounts_for_line(sale, taxed, add, /*includes_tax=*/false);
    if (discounts.code != OutcomeCode::accepted) return;
    add_lines(sale, buyer, std::move(discounts.lines), context);
}

bool can_take_line(const Sale& sale, const std::string& buyer, const LineMark& mark,
                   const AccountTable& accounts) {
    const Account* const account = accounts.find(accounts.holder_of(account_named(buyer)));
    if (account == nullptr || account->state == AccountState::deleted) return false;
    const std::size_t lines = sale.ledger.party(PartyId::of(buyer)).free_lines.size();
    if (lines + discounts_of_mark >= limits::max_free_lines || !can_express_mark(sale, mark)) {
        return false;
    }
    return !mark.is_order() ||
           (sale.ledger.orders.size() < limits::max_orders &&
            sale.items.at(mark.item).total <= limits::max_committed_units - mark.units);
}

// The backup may have the order from the time when it was held.
void restore_order(Sale& sale, const std::string& buyer, const LineMark& mark,
                   const BillingContext& context) {
    OrderId id = order_marked(sale, mark);
    if (id == 0) {
        sale.ledger.orders.emplace_back();
        id = static_cast<OrderId>(sale.ledger.orders.size());
    }
    const ItemDetails& item = sale.items.at(mark.item).details;
    sale.ledger.orders[id - 1] = {.item = mark.item,
                                  .bidder = buyer,
                                  .paddle = "",
                                  .quantity = mark.quantity,
                                  .amount = mark.units,
                                  .time_us = mark.time_us,
                                  .by = mark.is_by_desk ? name_of_account(house_account) : "",
                                  .shows_name = mark.shows_name,
                                  .is_prepaid = mark.is_prepaid,
                                  .first_id = static_cast<OrderId>(mark.id),
                                  .seats = mark.seats,
                                  .is_due_at_door = !mark.is_prepaid && sale.sells_at_door(item),
                                  .included_rate = mark.includes_tax ? mark.tax : 0};
    sale.ledger.seat_index.add(id, sale.ledger.order(id));
    charge_order(sale, id, mark.shows_name, context);
    sale.ledger.change(buyer, context.index).free_lines.back().tax = mark.tax;
}

}  // namespace

OrderId order_marked(const Sale& sale, const LineMark& mark) {
    if (!mark.is_order()) return 0;
    for (auto id = static_cast<OrderId>(sale.ledger.orders.size()); id > 0; --id) {
        if (sale.ledger.order(id).time_us != mark.time_us) continue;
        if (mark_of_order(sale, id).id == mark.id) return id;
    }
    return 0;
}

std::optional<InvoiceLine> line_marked(const Sale& sale, const Party& buyer, const LineMark& mark) {
    for (const InvoiceLine& line : position_of(sale, buyer).lines) {
        if (is_marked_line(sale, buyer, line, mark)) return line;
    }
    return std::nullopt;
}

ReducedLine reference_to(const InvoiceLine& line, std::int64_t quantity) {
    using Of = ReducedLine::Of;
    if (!is_of_lot(line.kind)) return {Of::free_line, line.id, quantity};
    return {line.kind == LineKind::hammer ? Of::hammer : Of::premium, line.id};
}

// A donation is looked for on all invoices, because the restore may have lost a merge.
bool is_lost_line(const Sale& sale, const LineMark& mark) {
    if (mark.is_order()) return order_marked(sale, mark) == 0;
    if (mark.kind != LineKind::donation || mark.time_us == 0) return false;
    for (const auto& [id, party] : sale.ledger.parties) {
        for (const InvoiceLine& line : party.free_lines) {
            if (line.added_us == mark.time_us && is_marked_line(sale, party, line, mark)) {
                return false;
            }
        }
    }
    return true;
}

void reduce_as_marked(Sale& sale, const std::string& buyer, const LineMark& mark,
                      const BillingContext& context) {
    const Party& party = sale.ledger.party(PartyId::of(buyer));
    const std::optional<InvoiceLine> line = line_marked(sale, party, mark);
    if (!line || !can_express_mark(sale, mark)) return;
    if (mark.is_void && line->order != 0) {
        return void_standing_order(sale, {sale.id, "", mark.item, line->order}, context);
    }
    if (party.free_lines.size() + discounts_of_mark > limits::max_free_lines) return;
    const LineMark now = mark_of_line(sale, party, *line);
    const std::int64_t units = std::max<std::int64_t>(mark.reduced - now.reduced, 0);
    const std::int64_t quantity =
        mark.kind == LineKind::item ? std::max<std::int64_t>(mark.returned - now.returned, 0) : 0;
    const std::int64_t for_returned = std::min(units, mark.units / mark.quantity * quantity);
    add_lost_discount(sale, buyer, reference_to(*line, quantity), for_returned, context);
    add_lost_discount(sale, buyer, reference_to(*line, 0), units - for_returned, context);
}

void reserve_units(Sale& sale, FoundLine& line) {
    release_units(sale, line);
    const LineMark& mark = line.mark;
    line.state = FoundLine::State::reserved;
    if (!mark.is_order()) return;
    const auto item = sale.items.find(mark.item);
    const std::int64_t wanted = mark.quantity - mark.returned;
    if (item == sale.items.end() || item->second.created_us != mark.item_created_us ||
        item->second.details.is_appeal() != (mark.kind == LineKind::gift)) {
        line.state = FoundLine::State::no_item;
    } else if ((item->second.details.stock && wanted > item->second.units_left()) ||
               (item->second.details.admits &&
                !sale.has_room_for(wanted * mark.seats_per_unit()))) {
        line.state = FoundLine::State::sold_out;
    } else {
        line.held = wanted;
        item->second.add_to_held(wanted, mark.seats_per_unit());
    }
}

void release_units(Sale& sale, FoundLine& line) {
    const auto item = sale.items.find(line.mark.item);
    if (item != sale.items.end()) item->second.add_to_held(-line.held, line.mark.seats_per_unit());
    line.held = 0;
}

bool is_entered_again(const Sale& sale, const Party& buyer, const LineMark& mark,
                      std::int64_t paid_us) {
    return std::ranges::any_of(buyer.free_lines, [&](const InvoiceLine& line) {
        if (line.kind != mark.kind || line.priced_units() != mark.units) return false;
        if (line.order == 0) return line.added_us > paid_us;
        const Order& order = sale.ledger.order(line.order);
        return order.item == mark.item && order.time_us > mark.time_us && order.first_id == 0 &&
               !order.is_prepaid;
    });
}

void restore_line(Sale& sale, const std::string& buyer, FoundLine& line,
                  const BillingContext& context) {
    const LineMark& mark = line.mark;
    if (!can_take_line(sale, buyer, mark, context.accounts)) {
        line.state = FoundLine::State::refused;
        return;
    }
    release_units(sale, line);
    line.state = FoundLine::State::restored;
    if (mark.is_order()) {
        restore_order(sale, buyer, mark, context);
    } else {
        Party& donor = sale.ledger.change(buyer, context.index);
        add_lines(sale, donor, {{LineKind::donation, 0, mark.units, mark.tax}}, context);
        donor.free_lines.back().added_us = mark.time_us;
        if (sale.ledger.has_one_allocation) donor.free_lines.back().joined_us = context.unix_us;
    }
    reduce_as_marked(sale, buyer, mark, context);
}

}  // namespace gavel::auction
