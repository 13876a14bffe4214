#pragma once

#include <cstdint>
#include <set>

#include "services/auction/book/sale/sale.h"

// How far a buyer's lots are on their way to her. The state is computed, so a lot that she wins,
// loses or collects after the postage was set makes the desk look at the postage again.
namespace gavel::auction {

enum class DeliveryState : std::uint8_t {
    none,  // the sale offers no delivery, and she has not asked for one
    unchosen,
    collect,
    needs_postage,
    to_send,
    done,  // no lot waits for her
};

// The name in the API.
const char* to_string(DeliveryState state);

DeliveryState delivery_state(const Sale& sale, const Party& buyer);

// The postage may still be added to the bill.
constexpr bool is_bill_incomplete(DeliveryState state) {
    return state == DeliveryState::unchosen || state == DeliveryState::needs_postage;
}

// The desk still has to send a parcel, or to set its postage.
constexpr bool is_parcel_due(DeliveryState state) {
    return state == DeliveryState::needs_postage || state == DeliveryState::to_send;
}

// The buyer's lots that are neither collected nor sent.
std::set<AuctionId> lots_to_hand_over(const Sale& sale, const Party& buyer);

// The postage of the next parcel, without tax.
Units postage_of(const Party& buyer);

}  // namespace gavel::auction
