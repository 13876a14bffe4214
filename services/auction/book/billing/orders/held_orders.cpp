#include "services/auction/book/billing/orders/held_orders.h"

#include <algorithm>

#include "services/auction/book/billing/marking.h"
#include "services/auction/book/billing/orders/confirmations.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"

namespace gavel::auction {
namespace {

std::vector<Order> copies_of_purchase(const Ledger& ledger, OrderId id) {
    std::vector<Order> orders;
    for (const OrderId one : orders_of_purchase(ledger, id)) orders.push_back(ledger.order(one));
    return orders;
}

// Returns how much the orders would add to the invoice, including tax. The two totals are compared
// because tax is rounded once for the whole invoice.
Units added_to_bill(const Sale& sale, const std::vector<Order>& orders) {
    const Party& buyer = sale.ledger.party(PartyId::of(orders.front().bidder));
    Party with_orders = buyer;
    for (const Order& order : orders) {
        with_orders.free_lines.push_back(line_of_order(sale, order, 0));
    }
    return position_of(sale, with_orders).total() - position_of(sale, buyer).total();
}

// Like "Gala: 2 × Adult, Child". The provider limits its length, so it may lack the last lines.
std::string title_of_purchase(const Sale& sale, const std::vector<Order>& orders) {
    std::string lines;
    for (const Order& order : orders) {
        const std::string text = line_of_order(sale, order, 0).text;
        if (!lines.empty() && lines.size() + text.size() > limits::max_item_name_bytes) {
            lines += ", …";
            break;
        }
        lines += lines.empty() ? text : ", " + text;
    }
    return sale.details.name + ": " + lines;
}

// True if orders that were released before their payment arrived can still be fulfilled. Meanwhile
// a price may have changed, or other guests may have taken their units or seats.
bool can_revive(const Sale& sale, const std::vector<Order>& orders) {
    const auto has_same_price = [&sale](const Order& order) {
        const auto item = sale.items.find(order.item);
        if (item == sale.items.end()) return false;
        const ItemDetails& details = item->second.details;
        return details.is_appeal() ? order.quantity == 1 && order.amount != 0
                                   : details.price * order.quantity == order.amount;
    };
    if (!std::ranges::all_of(orders, has_same_price)) return false;
    return !refusal_of_units(sale, orders, false) &&
           sale.has_room_for(seats_of_orders(sale, orders), account_named(orders.front().bidder));
}

}  // namespace

OrderId held_like(const Sale& sale, const PlaceOrder& wanted, const AccountTable& accounts,
                  const CardTable& cards) {
    if (!wanted.is_prepaid()) return 0;
    const Checkout* const page =
        cards.held_order_of(accounts.holder_of(account_named(wanted.party)), accounts);
    if (page == nullptr || page->start.sale_id != sale.id) return 0;
    if (page->keep_card != wanted.keep_card) return 0;
    const auto is_same = [&](const Order& order, const OrderLine& line) {
        const bool has_amount =
            line.amount == order.amount ||
            (line.amount == 0 && !sale.items.at(order.item).details.is_appeal());
        return order.item == line.item && order.quantity == line.quantity && has_amount &&
               order.shows_name == wanted.shows_name;
    };
    const std::vector<Order> held = copies_of_purchase(sale.ledger, page->order);
    return std::ranges::equal(held, wanted.lines(), is_same) ? page->order : 0;
}

std::optional<OutcomeCode> refusal_to_hold(const Sale& sale, const std::vector<Order>& orders,
                                           const AccountTable& accounts, const CardTable& cards,
                                           std::int64_t unix_us) {
    const AccountNumber account = account_named(orders.front().bidder);
    if (account == 0) return OutcomeCode::no_such_guest;
    if (cards.held_order_of(account, accounts) != nullptr) return OutcomeCode::order_held;
    const Units due = added_to_bill(sale, orders);
    if (due > limits::max_money_units) return OutcomeCode::too_high;
    if (due == 0) return OutcomeCode::price_changed;  // the tickets have just become free
    return cards.refusal_of_page(CardAttempt::Kind::order, account, unix_us);
}

void hold_purchase(Sale& sale, OrderId first, const PlaceOrder& wanted,
                   const BillingContext& context) {
    for (const OrderId id : orders_of_purchase(sale.ledger, first)) {
        Order& order = sale.ledger.orders[id - 1];
        order.is_held = true;
        sale.items.at(order.item).add_to_held(order.quantity, order.seats_per_unit());
    }
    const std::vector<Order> orders = copies_of_purchase(sale.ledger, first);
    const std::string& buyer = orders.front().bidder;
    context.cards().note_attempt(CardAttempt::Kind::order, account_named(buyer), context.unix_us);
    context.cards().checkouts[context.intention_key()] = {
        .start = {sale.id, buyer, static_cast<std::int64_t>(added_to_bill(sale, orders)),
                  wanted.return_url, wanted.is_live},
        .currency = sale.details.currency,
        .title = title_of_purchase(sale, orders),
        .time_us = context.unix_us,
        .index = context.index,
        .purpose = Checkout::Purpose::order,
        .order = first,
        .marks = marks_of_purchase(sale, first, context),
        .keep_card = wanted.keep_card};
}

void release_order(Sale& sale, OrderId id, bool counts_as_lapse, const BillingContext& context) {
    const OrderId first = purchase_of(sale.ledger, id);
    for (const OrderId one : orders_of_purchase(sale.ledger, first)) {
        Order& order = sale.ledger.orders[one - 1];
        order.is_held = false;
        order.is_void = true;
        sale.items.at(order.item).add_to_held(-order.quantity, order.seats_per_unit());
    }
    if (counts_as_lapse) {
        context.cards().note_attempt(CardAttempt::Kind::lapse,
                                     account_named(sale.ledger.order(id).bidder), context.unix_us);
    }
    for (auto& [key, checkout] : context.cards().checkouts) {
        if (checkout.start.sale_id == sale.id && checkout.order == first)
            checkout.is_stopped = true;
    }
}

void end_hold(Sale& sale, const Checkout& checkout, bool is_paid, const BillingContext& context) {
    Ledger& ledger = sale.ledger;
    const bool was_held = ledger.order(checkout.order).is_held;
    if (was_held) {
        release_order(sale, checkout.order, !is_paid && !checkout.session.empty(), context);
    }
    const std::vector<OrderId> ids = orders_of_purchase(ledger, checkout.order);
    const auto is_void = [&ledger](OrderId id) { return ledger.order(id).is_void; };
    if (!is_paid || !std::ranges::all_of(ids, is_void)) return;
    const std::string buyer = context.accounts.holder_named(ledger.order(checkout.order).bidder);
    for (const OrderId id : ids) ledger.orders[id - 1].bidder = buyer;
    const std::vector<Order> orders = copies_of_purchase(ledger, checkout.order);
    const bool is_deleted =
        context.accounts.find(account_named(buyer))->state == AccountState::deleted;
    if (is_deleted || !fits_on_invoice(ledger, orders)) return;
    if (!was_held && !can_revive(sale, orders)) return;
    for (const OrderId id : ids) {
        ledger.orders[id - 1].is_void = false;
        charge_order(sale, id, ledger.order(id).shows_name, context);
    }
    // Treat the invoice as open until the caller records the payment, so that this payment settles
    // it like any other.
    ledger.change(buyer, context.index).was_open = true;
    confirm_purchase(sale, checkout.order, checkout.start.balance_units, context);
}

}  // namespace gavel::auction
