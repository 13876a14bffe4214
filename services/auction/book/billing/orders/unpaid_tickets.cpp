#include "services/auction/book/billing/orders/unpaid_tickets.h"

#include <algorithm>
#include <set>

#include "services/auction/book/billing/orders/held_orders.h"
#include "services/auction/book/billing/orders/standing_orders.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/book/guests/tickets.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"

namespace gavel::auction {
namespace {

// The buyer's orders that are free, held, or still due at the door.
std::vector<Order> orders_without_payment(const Sale& sale, const std::string& name,
                                          const AccountTable& accounts, const CardTable& cards) {
    std::vector<Order> orders;
    const Party& buyer = sale.ledger.party(PartyId::of(name));
    for (const InvoiceLine& line : buyer.free_lines) {
        if (line.order == 0) continue;
        const Order& order = sale.ledger.order(line.order);
        if (order.amount == 0 ||
            (order.is_due_at_door && !is_order_paid(sale, buyer, line.order))) {
            orders.push_back(order);
        }
    }
    const Checkout* const page = cards.held_order_of(account_named(name), accounts);
    if (page == nullptr || page->start.sale_id != sale.id) return orders;
    for (const OrderId id : orders_of_purchase(sale.ledger, page->order)) {
        orders.push_back(sale.ledger.order(id));
    }
    return orders;
}

bool keeps_her_tickets(const Sale& sale, const PartyId& id, const CardTable& cards) {
    const Party& buyer = sale.ledger.party(id);
    const Guest* const guest = sale.guests.find(id.account);
    if (guest != nullptr && guest->is_checked_in) return true;
    if (sum_of(buyer.payments) > 0 || buyer.has_pending_charge()) return true;
    const auto is_her_page = [&](const auto& entry) {
        return entry.second.is_page_of_bill(sale.id, buyer.bidder);
    };
    if (std::ranges::any_of(cards.checkouts, is_her_page)) return true;
    const auto is_waiver = [](const InvoiceLine& line) {
        return line.kind == LineKind::discount && line.reduces.quantity == 0;
    };
    return std::ranges::any_of(buyer.free_lines, is_waiver) && balance_of(sale, buyer) <= 0;
}

bool is_of_released_kind(const Sale& sale, const Order& order, const ReleaseTickets& release) {
    if (order.is_void || order.bidder.empty() || order.standing_quantity() == 0) return false;
    if (!sale.items.at(order.item).details.admits) return false;
    if (order.is_held) return release.held;
    // A ticket whose price the desk has waived is neither free nor unpaid.
    return order.amount == 0 ? release.free : release.unpaid && order.standing_amount() > 0;
}

}  // namespace

bool is_unapproved_buyer(const Sale& sale, const AccountTable& accounts, const std::string& buyer) {
    const AccountNumber number = account_named(buyer);
    return number != 0 && accounts.find(number) != nullptr && !is_approved(sale, accounts, number);
}

bool has_too_many_unpaid_seats(const Sale& sale, const std::vector<Order>& further,
                               const AccountTable& accounts, const CardTable& cards) {
    const Order& first = further.front();
    if (!first.by.empty() || !is_unapproved_buyer(sale, accounts, first.bidder)) return false;
    std::vector<Order> orders = orders_without_payment(sale, first.bidder, accounts, cards);
    orders.insert(orders.end(), further.begin(), further.end());
    // The desk's entries do not count, nor do tickets that the limit of a saved card covers.
    std::erase_if(orders, [&sale](const Order& order) {
        return !order.by.empty() || !order.needs_no_limit() ||
               !sale.items.at(order.item).details.admits;
    });
    std::int64_t units = 0;
    for (const Order& order : orders) units += order.standing_quantity();
    return units > 1 && seats_of_orders(sale, orders) > limits::max_unpaid_seats;
}

ReleasedTickets tickets_to_release(const Sale& sale, const ReleaseTickets& release,
                                   const AccountTable& accounts, const CardTable& cards,
                                   const std::string& caller) {
    const auto holder_of = [&](const std::string& name) {
        return PartyId::of(sale.ledger.spelling_of(accounts.holder_named(name)));
    };
    std::set<PartyId> named;
    for (const std::string& buyer : release.buyers) named.insert(holder_of(buyer));
    if (is_clerk(accounts, caller)) named.erase(holder_of(caller));
    const auto is_selected = [&](const Order& order) {
        if (!release.buyers.empty()) return named.contains(holder_of(order.bidder));
        return order.by.empty() && is_unapproved_buyer(sale, accounts, order.bidder);
    };
    // After a merge, a settled invoice may have stayed with the account that has ordered.
    const auto is_kept = [&](const Order& order) {
        return !order.is_held && (keeps_her_tickets(sale, holder_of(order.bidder), cards) ||
                                  keeps_her_tickets(sale, PartyId::of(order.bidder), cards));
    };
    std::set<OrderId> used;  // also by companions who have their own entry on the guest list
    for (const auto& [seat, marks] : sale.ledger.seats) {
        if (marks.has_arrived) used.insert(seat.order);
    }
    ReleasedTickets released;
    for (OrderId id = 1; id <= sale.ledger.orders.size(); ++id) {
        const Order& order = sale.ledger.order(id);
        if (order.placed_with == 0 && released.orders.size() >= limits::max_released_orders) break;
        if (!is_of_released_kind(sale, order, release) || !is_selected(order)) continue;
        if (is_kept(order) || used.contains(id)) continue;
        released.orders.push_back(id);
        released.seats += order.standing_seats();
    }
    return released;
}

Outcome decide(Sale& sale, const ReleaseTickets& release, const BillingContext& context) {
    const ReleasedTickets released =
        tickets_to_release(sale, release, context.accounts, context.cards(), context.caller);
    for (const OrderId id : released.orders) {
        const Order& order = sale.ledger.order(id);
        if (order.is_held) {
            release_order(sale, id, false, context);
        } else if (!order.is_void) {  // otherwise it was released with its purchase
            void_standing_order(sale, {sale.id, "", order.item, id}, context);
        }
    }
    return {.code = OutcomeCode::accepted, .affected = static_cast<std::uint32_t>(released.seats)};
}

}  // namespace gavel::auction
