#include "services/auction/book/sums/delivery.h"

#include <array>

namespace gavel::auction {

const char* to_string(DeliveryState state) {
    constexpr std::array names = {"none",          "unchosen", "collect",
                                  "needs_postage", "to_send",  "done"};
    return names.at(static_cast<std::size_t>(state));
}

DeliveryState delivery_state(const Sale& sale, const Party& buyer) {
    const Delivery& delivery = buyer.delivery;
    const bool is_delivered = delivery.method == Delivery::Method::deliver;
    if (!sale.details.offers_delivery && !is_delivered && delivery.parcels.empty()) {
        return DeliveryState::none;
    }
    const std::set<AuctionId> lots = lots_to_hand_over(sale, buyer);
    if (is_delivered && lots != delivery.priced_lots &&
        (!lots.empty() || !delivery.postage_lines.empty())) {
        return DeliveryState::needs_postage;
    }
    if (lots.empty()) return DeliveryState::done;
    if (is_delivered) return DeliveryState::to_send;
    return delivery.method == Delivery::Method::collect ? DeliveryState::collect
                                                        : DeliveryState::unchosen;
}

std::set<AuctionId> lots_to_hand_over(const Sale& sale, const Party& buyer) {
    std::set<AuctionId> lots;
    for (const AuctionId id : buyer.bought) {
        if (sale.ledger.lots.at(id).collected_us == 0) lots.insert(lots.end(), id);
    }
    return lots;
}

Units postage_of(const Party& buyer) {
    Units sum = 0;
    for (const InvoiceLine& line : buyer.free_lines) {
        if (buyer.delivery.postage_lines.contains(line.id)) sum += line.units;
    }
    return sum;
}

}  // namespace gavel::auction
