#include "services/auction/book/billing/invoices/parcels.h"

#include <algorithm>
#include <set>
#include <utility>

#include "services/auction/book/billing/invoices/lines.h"
#include "services/auction/book/billing/issuing.h"
#include "services/auction/book/sums/delivery.h"

namespace gavel::auction {
namespace {

// What the buyer has paid for these lines becomes her credit.
void remove_postage(Sale& sale, Party& buyer, const BillingContext& context) {
    for (const std::uint64_t line : std::exchange(buyer.delivery.postage_lines, {})) {
        decide(sale, RemoveInvoiceLine{sale.id, buyer.bidder, line}, context);
    }
}

OutcomeCode choose_delivery(Sale& sale, const Party& known, Delivery::Method method,
                            const BillingContext& context) {
    if (known.delivery.method == method) return OutcomeCode::accepted;
    if (!sale.details.offers_delivery && known.delivery.method != Delivery::Method::deliver) {
        return OutcomeCode::no_delivery;
    }
    if (known.bought.empty() && known.delivery.postage_lines.empty()) return OutcomeCode::no_parcel;
    // The card is being charged for the bill as it is.
    if (known.has_pending_charge()) return OutcomeCode::charge_pending;
    Party& buyer = sale.ledger.change(known.bidder, context.index);
    if (method == Delivery::Method::collect) remove_postage(sale, buyer, context);
    buyer.delivery.method = method;
    buyer.delivery.priced_lots.clear();
    buyer.delivery.address_key.clear();
    return OutcomeCode::accepted;
}

// An unchanged postage keeps its line, so that no issued invoice needs a correction.
OutcomeCode set_postage(Sale& sale, const Party& known, const ChangeDelivery& change,
                        const BillingContext& context) {
    if (!is_parcel_due(delivery_state(sale, known))) return OutcomeCode::no_parcel;
    if (!sale.details.currency.can_express({change.postage_units})) return OutcomeCode::too_fine;
    const auto has_other_tax = [&](const InvoiceLine& line) {
        return known.delivery.postage_lines.contains(line.id) && line.tax != change.tax;
    };
    const bool is_new = postage_of(known) != change.postage_units ||
                        std::ranges::any_of(known.free_lines, has_other_tax);
    const bool adds_line = is_new && change.postage_units != 0;
    if (adds_line && known.free_lines.size() >= limits::max_free_lines) {
        return OutcomeCode::invoice_full;
    }
    Party& buyer = sale.ledger.change(known.bidder, context.index);
    // The new line comes first, or a discount on the whole bill might shrink in between.
    if (adds_line) {
        add_lines(sale, buyer,
                  {InvoiceLine{LineKind::shipping, 0, change.postage_units, change.tax}}, context);
    }
    const std::uint64_t added = buyer.last_free_line;
    if (is_new) remove_postage(sale, buyer, context);
    if (adds_line) buyer.delivery.postage_lines.insert(added);
    buyer.delivery.priced_lots = lots_to_hand_over(sale, buyer);
    buyer.delivery.address_key = change.address_key;
    return OutcomeCode::accepted;
}

OutcomeCode send_parcel(Sale& sale, const Party& known, const ChangeDelivery& change,
                        const BillingContext& context) {
    const DeliveryState state = delivery_state(sale, known);
    if (state == DeliveryState::needs_postage) return OutcomeCode::postage_pending;
    if (state != DeliveryState::to_send) return OutcomeCode::no_parcel;
    if (known.delivery.parcels.size() >= limits::max_documents) return OutcomeCode::invoice_full;
    Party& buyer = sale.ledger.change(known.bidder, context.index);
    Delivery& delivery = buyer.delivery;
    for (const AuctionId id : delivery.priced_lots) {
        sale.ledger.lots.at(id).collected_us = context.unix_us;
    }
    delivery.parcels.push_back({context.index, context.unix_us,
                                std::exchange(delivery.priced_lots, {}), change.tracking,
                                change.address_key});
    queue_messages(Notice::Kind::parcel_sent, sale,
                   {message_about(buyer, context.index, postage_of(buyer))}, context);
    delivery.postage_lines.clear();
    delivery.address_key.clear();
    return OutcomeCode::accepted;
}

}  // namespace

Outcome decide(Sale& sale, const ChangeDelivery& change, const BillingContext& context) {
    const Party& known = sale.ledger.party(PartyId::of(change.party));
    switch (change.step) {
        case ChangeDelivery::Step::collect:
            return {.code = choose_delivery(sale, known, Delivery::Method::collect, context)};
        case ChangeDelivery::Step::deliver:
            return {.code = choose_delivery(sale, known, Delivery::Method::deliver, context)};
        case ChangeDelivery::Step::set_postage:
            return {.code = set_postage(sale, known, change, context)};
        case ChangeDelivery::Step::send: break;
    }
    return {.code = send_parcel(sale, known, change, context)};
}

void note_new_address(Sale& sale, AccountNumber holder, const BillingContext& context) {
    for (const AccountNumber number : context.accounts.numbers_of(holder)) {
        const Party& buyer = sale.ledger.party({number});
        if (is_parcel_due(delivery_state(sale, buyer)))
            sale.ledger.change(buyer.bidder, context.index);
    }
}

}  // namespace gavel::auction
