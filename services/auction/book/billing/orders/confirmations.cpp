#include "services/auction/book/billing/orders/confirmations.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

// The item of a void order may have been removed.
bool was_for_tickets(const Sale& sale, const Order& order) {
    const auto item = sale.items.find(order.item);
    return item != sale.items.end() && item->second.details.admits;
}

bool may_refund_tickets(const Sale& sale, const Party& buyer, const ReducedLine& reduced,
                        const BillingContext& context) {
    if (reduced.names_line()) {
        const InvoiceLine* const line = find_reduced(buyer.free_lines, reduced);
        return line != nullptr && line->order != 0 &&
               was_for_tickets(sale, sale.ledger.order(line->order));
    }
    const Person person = context.person(buyer.bidder);
    return std::ranges::any_of(sale.ledger.orders, [&](const Order& order) {
        return person.is(order.bidder) && was_for_tickets(sale, order);
    });
}

bool sends_confirmations(const Party& buyer, const BillingContext& context) {
    return context.rules_version >= Command::rules_with_seats && account_named(buyer.bidder) != 0 &&
           !context.records_found_money();
}

}  // namespace

void confirm_purchase(const Sale& sale, OrderId first, std::int64_t paid_units,
                      const BillingContext& context) {
    const std::string& buyer = sale.ledger.order(first).bidder;
    if (paid_units != 0) {
        return queue_messages(Notice::Kind::order_paid, sale, {{buyer, first, paid_units}},
                              context);
    }
    const auto needs_mail = [&sale](OrderId id) {
        const ItemDetails& item = sale.items.at(sale.ledger.order(id).item).details;
        return item.admits || (item.is_appeal() && sale.state == SaleState::closed);
    };
    if (sends_confirmations(sale.ledger.party(PartyId::of(buyer)), context) &&
        std::ranges::any_of(orders_of_purchase(sale.ledger, first), needs_mail)) {
        queue_messages(Notice::Kind::purchase_placed, sale, {{buyer, first}}, context);
    }
}

void confirm_if_ticket_refund(const Sale& sale, Party& buyer, std::size_t position,
                              const RecordPayment& payment, const BillingContext& context) {
    if (payment.units >= 0 || payment.is_undo || !sends_confirmations(buyer, context)) return;
    if (context.cards().is_dispute(sale.id, payment.provider_id)) return;
    if (!may_refund_tickets(sale, buyer, payment.reduces, context)) return;
    buyer.payments[position].is_mailed = context.has_acts();
    const PaymentId id = context.has_acts() ? buyer.id_of_entry(Side::buyer, position) : 0;
    queue_messages(Notice::Kind::tickets_refunded, sale, {{buyer.bidder, id, -payment.units}},
                   context);
}

// The mail about a refund waits for a moment, and is dropped if the refund is undone by then.
void correct_if_confirmed(const Sale& sale, const Party& buyer, std::size_t position,
                          const BillingContext& context) {
    const Payment& refund = buyer.payments[position];
    const bool is_older_mailed = refund.act == 0 && refund.units < 0 && refund.order != 0 &&
                                 was_for_tickets(sale, sale.ledger.order(refund.order));
    if (!(refund.is_mailed || is_older_mailed) || !sends_confirmations(buyer, context)) return;
    if (context.unix_us - refund.time_us < limits::message_delay_us) return;
    queue_messages(Notice::Kind::refund_corrected, sale, {{buyer.bidder, 0, -refund.units}},
                   context);
}

SeatsByBuyer seats_by_buyer(const Sale& sale, const AccountTable& accounts) {
    SeatsByBuyer seats;
    for (const Order& order : sale.ledger.orders) {
        const AccountNumber buyer = accounts.holder_of(account_named(order.bidder));
        if (buyer == 0 || order.is_void || order.is_held || !was_for_tickets(sale, order)) continue;
        seats[buyer] += order.standing_seats();
    }
    return seats;
}

void confirm_changed_seats(const Sale& sale, SeatsByBuyer before, const BillingContext& context) {
    for (const auto& [buyer, seats] : seats_by_buyer(sale, context.accounts))
        before[buyer] -= seats;
    std::vector<InvoiceMessage> messages;
    for (const auto& [buyer, lost] : before) {
        if (lost != 0) messages.push_back({name_of_account(buyer)});
    }
    queue_messages(Notice::Kind::ticket, sale, std::move(messages), context);
}

}  // namespace gavel::auction
