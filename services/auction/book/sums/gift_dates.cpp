#include "services/auction/book/sums/gift_dates.h"

#include <algorithm>
#include <cstddef>

#include "services/auction/book/sums/positions.h"

namespace gavel::auction {

std::int64_t paid_in_full_us(const Sale& sale, const Party& buyer) {
    const Units total = position_of(sale, buyer).total();
    std::int64_t since_us = 0;
    Units paid = 0;
    for (const Payment& payment : buyer.payments) {
        paid += payment.units;
        if (paid < total) {
            since_us = 0;
        } else if (since_us == 0) {
            since_us = payment.time_us;
        }
    }
    return since_us;
}

GiftDates::GiftDates(const Sale& sale, const Party& buyer, std::int64_t donated_us,
                     bool allocates_payments)
    : buyer_(buyer), donated_us_(donated_us) {
    if (allocates_payments) allocation_ = allocation_of(sale, buyer);
    if (allocation_.settled_us == 0) allocation_.settled_us = paid_in_full_us(sale, buyer);
}

bool GiftDates::is_paid(const GiftLine& gift) const {
    const Allocation::Line* const line = allocation_.find(is_of_lot(gift.kind), gift.id);
    return line != nullptr && line->is_paid();
}

std::int64_t GiftDates::time_of(const GiftLine& gift) const {
    const Allocation::Line* const line = allocation_.find(is_of_lot(gift.kind), gift.id);
    if (line == nullptr || line->added_us == 0) {
        return std::max(settled_us(), gift.time_us != 0 ? gift.time_us : donated_us_);
    }
    // A line that a discount has completed counts as paid with the whole bill.
    std::int64_t arrived_us = line->is_paid() && !line->is_discounted ? 0 : settled_us();
    std::int64_t entered_us = 0;
    for (const std::size_t position : line->paid_by) {
        arrived_us = std::max(arrived_us, buyer_.payments[position].arrived_us());
        entered_us = std::max(entered_us, buyer_.payments[position].time_us);
    }
    // When a cheque comes by post, the desk enters first the gift and then the payment, both some
    // days after the cheque's arrival. So only the order of the entries identifies a deposit.
    const bool is_from_deposit = entered_us < line->added_us;
    return is_from_deposit || is_of_lot(gift.kind) ? std::max(arrived_us, line->added_us)
                                                   : arrived_us;
}

}  // namespace gavel::auction
