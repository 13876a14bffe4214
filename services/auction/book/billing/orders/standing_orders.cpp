#include "services/auction/book/billing/orders/standing_orders.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/guests/arrivals.h"
#include "services/auction/book/guests/tickets.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

Cost cost_of_order(const Sale& sale, const Order& order) {
    return {order.needs_no_limit() ? 0 : account_named(order.bidder), order.standing_amount(),
            sale.id};
}

// The standing orders of this item by the same buyer, or with the same unknown paddle.
std::vector<const Order*> orders_like(const Ledger& ledger, const Order& order) {
    std::vector<const Order*> found;
    if (order.bidder.empty()) {
        for (const Order& other : ledger.orders) {
            if (!other.is_void && other.paddle == order.paddle) found.push_back(&other);
        }
    }
    for (const InvoiceLine& line : ledger.party(PartyId::of(order.bidder)).free_lines) {
        if (line.order != 0) found.push_back(&ledger.order(line.order));
    }
    std::erase_if(found, [&order](const Order* other) { return other->item != order.item; });
    return found;
}

// Rebuilds the item's list of givers from its newest orders, with each person at most once. An
// order from before format 22 does not store `shows_name`, so it qualifies only if it is already
// listed.
void choose_givers(Sale& sale, ItemId id, const AccountTable& accounts) {
    auto& givers = sale.items.at(id).givers;
    const auto before = std::exchange(givers, {});
    for (auto number = static_cast<OrderId>(sale.ledger.orders.size());
         number > 0 && givers.size() < limits::shown_givers; --number) {
        const Order& order = sale.ledger.order(number);
        const auto is_same = [&](const auto& giver) {
            return accounts.is_one_person(giver.second, order.bidder);
        };
        if (order.item == id && (order.shows_name || before.contains(number)) && !order.is_void &&
            !order.is_held && !order.bidder.empty() && order.standing_quantity() > 0 &&
            std::none_of(givers.begin(), givers.end(), is_same)) {
            givers[number] = order.bidder;
        }
    }
}

// Returns the order whose line the discount reduces, or 0 if it reduces no order's line.
OrderId order_reduced_by(const Party& buyer, const InvoiceLine& discount) {
    const InvoiceLine* const line = find_reduced(buyer.free_lines, discount.reduces);
    return line == nullptr ? 0 : line->order;
}

std::optional<OutcomeCode> refusal_by_item(const Ledger& ledger, const Item& item,
                                           const Order& order, bool is_once) {
    std::int64_t own_units = order.quantity;
    for (const Order* const other : orders_like(ledger, order)) {
        const bool is_same = !other->by.empty() && other->standing_amount() == order.amount;
        if (is_once && is_same) return OutcomeCode::duplicate;
        own_units += other->standing_quantity();
    }
    if (order.bidder.empty()) return std::nullopt;
    if (item.held > 0 && item.details.max_per_buyer != 0) {
        for (const Order& other : ledger.orders) {
            const bool is_own = other.item == order.item && other.bidder == order.bidder;
            if (other.is_held && is_own) own_units += other.quantity;
        }
    }
    const ItemDetails& details = item.details;
    if (details.stock && order.quantity > item.units_left()) return OutcomeCode::sold_out;
    if (details.max_per_buyer != 0 && own_units > details.max_per_buyer) {
        return OutcomeCode::over_max_per_buyer;
    }
    return std::nullopt;
}

}  // namespace

std::optional<OutcomeCode> refusal_of_units(const Sale& sale, const std::vector<Order>& orders,
                                            bool is_once) {
    for (const Order& order : orders) {
        const auto refusal =
            refusal_by_item(sale.ledger, sale.items.at(order.item), order, is_once);
        if (refusal) return refusal;
    }
    return std::nullopt;
}

bool fits_on_invoice(const Ledger& ledger, const std::vector<Order>& orders) {
    const Party& buyer = ledger.party(PartyId::of(orders.front().bidder));
    return buyer.free_lines.size() + orders.size() <= limits::max_free_lines;
}

std::int64_t seats_of_orders(const Sale& sale, const std::vector<Order>& orders) {
    std::int64_t seats = 0;
    for (const Order& order : orders) {
        if (sale.items.at(order.item).details.admits) seats += order.standing_seats();
    }
    return seats;
}

InvoiceLine line_of_order(const Sale& sale, const Order& order, OrderId id) {
    const ItemDetails& item = sale.items.at(order.item).details;
    InvoiceLine line{item.is_appeal() ? LineKind::gift : LineKind::item,
                     0,
                     order.amount,
                     item.tax,
                     times_text(order.quantity) + item.name,
                     id};
    if (order.included_rate == 0) return line;
    const std::int64_t tax =
        tax_in(order.amount, order.included_rate, sale.details.currency.smallest_units());
    line.tax = order.included_rate;
    line.units -= tax;
    line.included_tax = tax;
    return line;
}

void charge_order(Sale& sale, OrderId id, bool shows_name, const BillingContext& context) {
    const Order& order = sale.ledger.order(id);
    Item& item = sale.items.at(order.item);
    item.add_to_count(order.quantity, order.seats_per_unit());
    InvoiceLine line = line_of_order(sale, order, id);
    item.total += line.units;
    if (shows_name) {
        context.accounts.make_public(order.bidder, order.needs_no_limit());
        std::erase_if(item.givers, [&](const auto& giver) {
            return order.shows_name && context.accounts.is_one_person(giver.second, order.bidder);
        });
        item.givers[id] = order.bidder;
        if (item.givers.size() > limits::shown_givers) item.givers.erase(item.givers.begin());
    }
    if (item.details.admits) admit_buyer(sale, context.accounts, order.bidder);
    Party& buyer = sale.ledger.change(order.bidder, context.index);
    line.id = ++buyer.last_free_line;
    // A held order joins the bill when it is paid, and a lost one when it is found.
    if (sale.ledger.has_one_allocation && order.time_us < context.unix_us)
        line.joined_us = context.unix_us;
    buyer.free_lines.push_back(std::move(line));
    // Like the cost of an archived lot, an order's cost cannot be derived from the auctions in the
    // book, so it is stored in the same way.
    context.accounts.add_archived_cost(cost_of_order(sale, order), 0);
    queue_messages(Notice::Kind::order_placed, sale, {{order.bidder, id, order.amount}}, context);
}

void void_standing_order(Sale& sale, const VoidOrder& voided, const BillingContext& context) {
    Order& order = sale.ledger.orders[voided.order - 1];
    Item& item = sale.items.at(order.item);
    order.is_void = true;
    if (order.bidder.empty()) {
        --item.kept_orders;
        return;
    }
    item.add_to_count(-order.standing_quantity(), order.seats_per_unit());
    if (item.givers.erase(voided.order) != 0 && sale.ledger.issues_receipts) {
        choose_givers(sale, order.item, context.accounts);
    }
    // A merge of accounts may have moved the line to another buyer.
    const auto is_its_line = [&](const InvoiceLine& line) { return line.order == voided.order; };
    for (auto& [id, party] : sale.ledger.parties) {
        const auto line = std::ranges::find_if(party.free_lines, is_its_line);
        if (line == party.free_lines.end()) continue;
        item.total -= after_reductions(party, *line).units;
        const Debt debt = debt_of(sale, id, context);
        std::erase_if(party.free_lines, is_its_line);
        shrink_discounts(sale, sale.ledger.change(party.bidder, context.index));
        // If the command specifies a party, AuctionBook makes this call instead.
        if (voided.party.empty()) note_if_cleared(sale, debt, context);
        break;
    }
    context.accounts.remove_archived_cost(cost_of_order(sale, order));
    queue_messages(Notice::Kind::order_voided, sale,
                   {{order.bidder, voided.order, order.standing_amount()}}, context);
}

void count_reduction(Sale& sale, const Party& buyer, const InvoiceLine& discount, int sign,
                     const BillingContext& context) {
    const OrderId id = order_reduced_by(buyer, discount);
    if (id == 0) return;
    Order& order = sale.ledger.orders[id - 1];
    Item& item = sale.items.at(order.item);
    const Order before = order;
    order.reduced -= sign * discount.priced_units();
    order.returned += sign * discount.reduces.quantity;
    if (item.details.is_appeal()) order.returned = order.standing_amount() == 0 ? 1 : 0;
    item.add_to_count(order.standing_quantity() - before.standing_quantity(),
                      order.seats_per_unit());
    item.total += sign * discount.units;
    context.accounts.remove_archived_cost(cost_of_order(sale, before));
    context.accounts.add_archived_cost(cost_of_order(sale, order), 0);
    if ((order.standing_quantity() == 0) != (before.standing_quantity() == 0)) {
        choose_givers(sale, order.item, context.accounts);
    }
    if (sign < 0) unmark_seated(sale, context.accounts, {.seats = {{id, 1}}});
}

std::optional<OutcomeCode> refusal_to_restore(const Sale& sale, const Party& buyer,
                                              const InvoiceLine& discount) {
    const OrderId id = order_reduced_by(buyer, discount);
    if (id == 0 || discount.reduces.quantity == 0) return std::nullopt;
    const Order again{.item = sale.ledger.order(id).item,
                      .bidder = buyer.bidder,
                      .paddle = "",
                      .quantity = discount.reduces.quantity,
                      .seats = sale.ledger.order(id).seats};
    if (!sale.has_room_for(seats_of_orders(sale, {again}))) return OutcomeCode::over_capacity;
    return refusal_of_units(sale, {again}, false);
}

void release_orders(const Sale& sale, AccountTable& accounts) {
    for (const Order& order : sale.ledger.orders) {
        if (!order.is_void) accounts.remove_archived_cost(cost_of_order(sale, order));
    }
}

}  // namespace gavel::auction
