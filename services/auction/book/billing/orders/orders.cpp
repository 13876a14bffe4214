#include "services/auction/book/billing/orders/orders.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/book/billing/orders/confirmations.h"
#include "services/auction/book/billing/orders/held_orders.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/billing/orders/unpaid_tickets.h"
#include "services/auction/book/guests/in_sale.h"

namespace gavel::auction {
namespace {

Units amount_of_order(const ItemDetails& details, const OrderLine& line) {
    return details.is_appeal() ? line.amount : Units{details.price} * line.quantity;
}

bool names_amount(const PlaceOrder& wanted, const OrderLine& line) {
    return line.amount != 0 || std::ranges::count(wanted.free_items, line.item) != 0;
}

// True if a line names no amount, although the buyer may have seen a lower price.
bool may_cost_more_than_seen(const Sale& sale, const PlaceOrder& wanted) {
    return std::ranges::any_of(wanted.lines(), [&](const OrderLine& line) {
        const Item& item = sale.items.at(line.item);
        const std::int64_t cost = item.details.unit_cost();
        return !names_amount(wanted, line) && cost > item.cost_before_raise.value_or(cost);
    });
}

std::optional<OutcomeCode> refusal_of_amount(const Sale& sale, const PlaceOrder& wanted,
                                             const OrderLine& line) {
    const Item& item = sale.items.at(line.item);
    const Units amount = amount_of_order(item.details, line);
    const bool is_appeal = item.details.is_appeal();
    if (is_appeal ? line.amount == 0 || line.quantity != 1 : wanted.party.empty()) {
        return OutcomeCode::unfit_order;
    }
    if (names_amount(wanted, line) && line.amount != amount) return OutcomeCode::price_changed;
    if (!sale.details.currency.can_express({line.amount})) return OutcomeCode::too_fine;
    if (amount > limits::max_money_units) return OutcomeCode::too_high;
    const bool is_full =
        sale.ledger.orders.size() + wanted.further_lines.size() >= limits::max_orders ||
        item.total + amount > limits::max_committed_units;
    return is_full ? std::optional(OutcomeCode::items_full) : std::nullopt;
}

// A limit that comes from a ticket does not extend to further tickets.
bool exceeds_own_limit(const Sale& sale, const std::vector<Order>& orders, std::int64_t left,
                       const AccountTable& accounts) {
    Units on_credit = 0;
    bool has_ticket = false;
    for (const Order& order : orders) {
        if (order.needs_no_limit()) continue;
        on_credit += order.amount;
        has_ticket = has_ticket || sale.items.at(order.item).details.admits;
    }
    const std::string& buyer = orders.front().bidder;
    if (has_ticket && is_unapproved_buyer(sale, accounts, buyer) &&
        !has_card_limit(sale, accounts, account_named(buyer))) {
        return true;
    }
    return on_credit > std::max<std::int64_t>(left, 0);
}

// An order that the desk enters is accepted even if the item is not on sale, and is not subject to
// the buyer's limit.
std::optional<OutcomeCode> refusal_of_orderer(const Sale& sale, const std::vector<Order>& orders,
                                              const AccountTable& accounts) {
    const bool is_own = orders.front().by.empty();
    const auto is_offered = [&sale](const Order& order) {
        return sale.offers(sale.items.at(order.item).details);
    };
    const auto is_too_late = [&sale](const Order& order) {
        return sale.is_offer_over(sale.items.at(order.item).details, order.time_us);
    };
    if (is_own && std::ranges::any_of(orders, is_too_late)) return OutcomeCode::offer_over;
    if (is_own && !std::ranges::all_of(orders, is_offered)) {
        return sale.state == SaleState::paused ? OutcomeCode::sale_paused : OutcomeCode::sale_state;
    }
    const AccountNumber account = account_named(orders.front().bidder);
    if (account == 0) return std::nullopt;
    const auto left =
        left_of_limit(&sale, accounts, account, accounts.commitments(account).in(sale.id));
    if (!left) return OutcomeCode::suspended;
    const bool is_over = is_own && exceeds_own_limit(sale, orders, *left, accounts);
    return is_over ? std::optional(OutcomeCode::order_over_limit) : std::nullopt;
}

// True if the order uses nothing that format 33 has introduced. No limit on seats applies to it,
// because the same request succeeded in earlier releases.
bool is_plain_ticket_order(const Sale& sale, const PlaceOrder& wanted,
                           const std::vector<Order>& of_buyer) {
    const auto is_plain = [](const Order& order) { return order.amount != 0 && order.seats <= 1; };
    return sale.details.capacity == 0 && !sale.details.pay_at_door &&
           wanted.further_lines.empty() && std::ranges::all_of(of_buyer, is_plain);
}

std::optional<OutcomeCode> refusal_of_further_seats(const Sale& sale, const PlaceOrder& wanted,
                                                    const std::vector<Order>& orders,
                                                    const OrderContext& context) {
    const std::int64_t seats = seats_of_orders(sale, orders);
    if (seats == 0 || wanted.party.empty()) return std::nullopt;
    std::vector<Order> of_buyer = orders;
    for (const InvoiceLine& line :
         sale.ledger.party(PartyId::of(orders.front().bidder)).free_lines) {
        if (line.order != 0) of_buyer.push_back(sale.ledger.order(line.order));
    }
    if (is_plain_ticket_order(sale, wanted, of_buyer)) return std::nullopt;
    const bool has_room = sale.has_room_for(seats, account_named(orders.front().bidder));
    if (!wanted.exceeds_capacity && !has_room) return OutcomeCode::over_capacity;
    if (has_too_many_unpaid_seats(sale, orders, context.accounts, context.cards)) {
        return OutcomeCode::too_many_seats;
    }
    const bool is_full = seats_of_orders(sale, of_buyer) > limits::max_seats_of_buyer ||
                         sale.seats_taken() + seats > limits::max_seats_of_sale;
    return is_full ? std::optional(OutcomeCode::seats_full) : std::nullopt;
}

bool is_standing(const Ledger& ledger, ItemId item, OrderId id) {
    return id != 0 && id <= ledger.orders.size() && !ledger.order(id).is_void &&
           ledger.order(id).item == item;
}

std::optional<OutcomeCode> refusal_of_order_lines(const Sale& sale, const PlaceOrder& wanted) {
    const std::vector<OrderLine> lines = wanted.lines();
    for (const OrderLine& line : lines) {
        if (!sale.items.contains(line.item)) return OutcomeCode::no_such_item;
        if (std::ranges::count(lines, line.item, &OrderLine::item) > 1)
            return OutcomeCode::unfit_order;
    }
    if (wanted.replaces != 0 && (!is_standing(sale.ledger, wanted.item, wanted.replaces) ||
                                 !sale.ledger.order(wanted.replaces).bidder.empty())) {
        return OutcomeCode::no_such_order;
    }
    for (const OrderLine& line : lines) {
        if (const auto refusal = refusal_of_amount(sale, wanted, line)) return refusal;
    }
    return std::nullopt;
}

// REQUIRES: there is no refusal_of_order_lines()
std::vector<Order> new_orders(const Sale& sale, const PlaceOrder& wanted,
                              const OrderContext& context) {
    const std::string buyer = context.accounts.holder_named(wanted.party);
    const bool is_desk =
        context.caller != buyer && context.accounts.bids_for_others(context.caller);
    const auto first = static_cast<OrderId>(sale.ledger.orders.size() + 1);
    std::vector<Order> orders;
    for (const OrderLine& line : wanted.lines()) {
        const ItemDetails& item = sale.items.at(line.item).details;
        orders.push_back({.item = line.item,
                          .bidder = sale.ledger.spelling_of(buyer),
                          .paddle = wanted.paddle,
                          .quantity = line.quantity,
                          .amount = static_cast<std::int64_t>(amount_of_order(item, line)),
                          .time_us = context.unix_us,
                          .by = is_desk ? context.caller : "",
                          .shows_name = wanted.shows_name && sale.ledger.issues_receipts,
                          .is_prepaid = wanted.is_prepaid(),
                          .seats = item.admits ? item.seats : 0,
                          .placed_with = orders.empty() ? 0 : first,
                          .is_due_at_door = !wanted.is_prepaid() && sale.sells_at_door(item),
                          .included_rate = item.price_includes_tax ? item.tax : 0});
    }
    return orders;
}

}  // namespace

std::optional<OutcomeCode> refusal_of_order(const Sale& sale, const PlaceOrder& wanted,
                                            const OrderContext& context) {
    if (held_like(sale, wanted, context.accounts, context.cards) != 0) return std::nullopt;
    auto refusal = refusal_of_order_lines(sale, wanted);
    if (refusal) return refusal;
    if (wanted.keep_card && !sale.details.currency.can_express({wanted.keep_card->units})) {
        return OutcomeCode::too_fine;
    }
    const std::vector<Order> orders = new_orders(sale, wanted, context);
    const bool is_own = orders.front().by.empty();
    if (is_own && may_cost_more_than_seen(sale, wanted)) return OutcomeCode::price_changed;
    refusal = refusal_of_orderer(sale, orders, context.accounts);
    if (!refusal && wanted.is_prepaid()) {
        refusal =
            refuses_card(sale, wanted.is_live, context.rules_version)
                ? OutcomeCode::rehearsal
                : refusal_to_hold(sale, orders, context.accounts, context.cards, context.unix_us);
    }
    if (!refusal) refusal = refusal_of_units(sale, orders, wanted.is_once);
    if (!refusal && !fits_on_invoice(sale.ledger, orders)) refusal = OutcomeCode::invoice_full;
    return refusal ? refusal : refusal_of_further_seats(sale, wanted, orders, context);
}

Outcome decide(Sale& sale, const PlaceOrder& wanted, const BillingContext& context) {
    const OrderContext of_order{context.caller, context.accounts, context.cards(), context.unix_us,
                                context.rules_version};
    if (const auto refusal = refusal_of_order(sale, wanted, of_order)) return {.code = *refusal};
    if (const OrderId held = held_like(sale, wanted, context.accounts, context.cards())) {
        return {.code = OutcomeCode::accepted, .affected = held};
    }
    if (wanted.replaces != 0)
        decide(sale, VoidOrder{sale.id, "", wanted.item, wanted.replaces}, context);
    std::vector<Order>& orders = sale.ledger.orders;
    const auto first = static_cast<OrderId>(orders.size() + 1);
    for (Order& order : new_orders(sale, wanted, of_order)) {
        order.offsets_gifts = !wanted.further_lines.empty() &&
                              context.rules_version >= Command::rules_with_offset_gifts;
        orders.push_back(std::move(order));
        sale.ledger.seat_index.add(static_cast<OrderId>(orders.size()), orders.back());
    }
    if (orders.back().bidder.empty()) {
        for (const OrderLine& line : wanted.lines()) ++sale.items.at(line.item).kept_orders;
    } else if (wanted.is_prepaid()) {
        hold_purchase(sale, first, wanted, context);
    } else {
        for (OrderId id = first; id <= orders.size(); ++id) {
            charge_order(sale, id, wanted.shows_name, context);
        }
        if (!wanted.is_quiet) confirm_purchase(sale, first, 0, context);
    }
    return {.code = OutcomeCode::accepted, .affected = first};
}

Outcome decide(Sale& sale, const VoidOrder& voided, const BillingContext& context) {
    if (!is_standing(sale.ledger, voided.item, voided.order))
        return {.code = OutcomeCode::no_such_order};
    const Order& order = sale.ledger.order(voided.order);
    if (order.is_held) {
        // A guest who cancels her order within five minutes has kept nobody from buying, so that
        // does not count as a lapse.
        constexpr std::int64_t correction_us = 5LL * 60 * 1'000'000;
        release_order(sale, voided.order, context.unix_us - order.time_us > correction_us, context);
        return {.code = OutcomeCode::accepted};
    }
    // The order may have been paid since the caller saw it as held.
    if (voided.only_if_held) return {.code = OutcomeCode::order_paid};
    if (context.accounts.is_one_person(order.bidder, context.caller) &&
        is_clerk(context.accounts, context.caller)) {
        return {.code = OutcomeCode::own_invoice};
    }
    void_standing_order(sale, voided, context);
    return {.code = OutcomeCode::accepted};
}

}  // namespace gavel::auction
