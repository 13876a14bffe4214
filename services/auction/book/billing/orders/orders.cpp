#include "services/auction/book/billing/orders/orders.h"

#include "services/auction/book/billing/orders/held_orders.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/guests/in_sale.h"

namespace gavel::auction {
namespace {

std::optional<OutcomeCode> refusal_of_amount(const Sale& sale, const Item& item,
                                             const PlaceOrder& wanted, Units amount) {
    const bool is_appeal = item.details.is_appeal();
    if (is_appeal ? wanted.amount == 0 || wanted.quantity != 1 : wanted.party.empty()) {
        return OutcomeCode::unfit_order;
    }
    if (wanted.amount != 0 && wanted.amount != amount) return OutcomeCode::price_changed;
    if (!sale.details.currency.can_express({wanted.amount})) return OutcomeCode::too_fine;
    if (amount > limits::max_money_units) return OutcomeCode::too_high;
    const bool is_full = sale.ledger.orders.size() >= limits::max_orders ||
                         item.total + amount > limits::max_committed_units;
    return is_full ? std::optional(OutcomeCode::items_full) : std::nullopt;
}

bool is_available(const ItemDetails& item, SaleState state) {
    if (state == SaleState::preview) return item.is_available_in_preview;
    if (state == SaleState::closed) return item.is_available_after_close;
    return state == SaleState::open;
}

// An order that the desk enters is accepted even if the sale is not open, and is not subject to the
// buyer's limit.
std::optional<OutcomeCode> refusal_of_orderer(const Sale& sale, const Order& order,
                                              const AccountTable& accounts) {
    const bool is_own = order.by.empty();
    if (is_own && !is_available(sale.items.at(order.item).details, sale.state)) {
        return sale.state == SaleState::paused ? OutcomeCode::sale_paused : OutcomeCode::sale_state;
    }
    const AccountNumber account = account_named(order.bidder);
    if (account == 0) return std::nullopt;
    const auto left =
        left_of_limit(&sale, accounts, account, accounts.commitments(account).in(sale.id));
    if (!left) return OutcomeCode::suspended;
    const bool is_over = is_own && !order.is_prepaid && order.amount > *left;
    return is_over ? std::optional(OutcomeCode::order_over_limit) : std::nullopt;
}

bool is_standing(const Ledger& ledger, ItemId item, OrderId id) {
    return id != 0 && id <= ledger.orders.size() && !ledger.order(id).is_void &&
           ledger.order(id).item == item;
}

Units amount_of_order(const ItemDetails& details, const PlaceOrder& wanted) {
    return details.is_appeal() ? wanted.amount : Units{details.price} * wanted.quantity;
}

// REQUIRES: refusal_of_amount() has accepted the order.
Order new_order(const Sale& sale, const PlaceOrder& wanted, const std::string& caller,
                const AccountTable& accounts) {
    const std::string buyer = accounts.holder_named(wanted.party);
    const bool is_desk = caller != buyer && accounts.bids_for_others(caller);
    const Units amount = amount_of_order(sale.items.at(wanted.item).details, wanted);
    return {.item = wanted.item,
            .bidder = sale.ledger.spelling_of(buyer),
            .paddle = wanted.paddle,
            .quantity = wanted.quantity,
            .amount = static_cast<std::int64_t>(amount),
            .by = is_desk ? caller : "",
            .shows_name = wanted.shows_name && sale.ledger.issues_receipts,
            .is_prepaid = wanted.is_prepaid()};
}

}  // namespace

std::optional<OutcomeCode> refusal_of_order(const Sale& sale, const PlaceOrder& wanted,
                                            const std::string& caller, const AccountTable& accounts,
                                            const CardTable& cards, std::int64_t unix_us) {
    const Ledger& ledger = sale.ledger;
    if (held_like(sale, wanted, accounts, cards) != 0) return std::nullopt;
    if (!sale.items.contains(wanted.item)) return OutcomeCode::no_such_item;
    if (wanted.replaces != 0 && (!is_standing(ledger, wanted.item, wanted.replaces) ||
                                 !ledger.order(wanted.replaces).bidder.empty())) {
        return OutcomeCode::no_such_order;
    }
    const Item& item = sale.items.at(wanted.item);
    auto refusal = refusal_of_amount(sale, item, wanted, amount_of_order(item.details, wanted));
    if (refusal) return refusal;
    const Order order = new_order(sale, wanted, caller, accounts);
    refusal = refusal_of_orderer(sale, order, accounts);
    if (!refusal && order.is_prepaid)
        refusal = refusal_to_hold(sale, order, accounts, cards, unix_us);
    return refusal ? refusal : refusal_of_units(ledger, item, order, wanted.is_once);
}

Outcome decide(Sale& sale, const PlaceOrder& wanted, const BillingContext& context) {
    if (const auto refusal = refusal_of_order(sale, wanted, context.caller, context.accounts,
                                              context.cards(), context.unix_us)) {
        return {.code = *refusal};
    }
    if (const OrderId held = held_like(sale, wanted, context.accounts, context.cards())) {
        return {.code = OutcomeCode::accepted, .affected = held};
    }
    Ledger& ledger = sale.ledger;
    Item& item = sale.items.at(wanted.item);
    Order order = new_order(sale, wanted, context.caller, context.accounts);
    order.time_us = context.unix_us;
    if (wanted.replaces != 0)
        decide(sale, VoidOrder{sale.id, "", wanted.item, wanted.replaces}, context);
    ledger.orders.push_back(order);
    const auto id = static_cast<OrderId>(ledger.orders.size());
    if (order.bidder.empty()) {
        ++item.kept_orders;
    } else if (order.is_prepaid) {
        hold_order(sale, id, wanted, context);
    } else {
        charge_order(sale, id, wanted.shows_name, context);
    }
    return {.code = OutcomeCode::accepted, .affected = id};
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
