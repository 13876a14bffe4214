#pragma once

#include <vector>

#include "services/auction/book/sale/sale.h"

// A purchase is the orders that one request has placed. Its card page, its payment and its mail
// refer to it by the id of its first order.
namespace gavel::auction {

// The first order of this order's purchase; 0 for the id 0.
inline OrderId purchase_of(const Ledger& ledger, OrderId id) {
    return id == 0 || ledger.order(id).placed_with == 0 ? id : ledger.order(id).placed_with;
}

// The orders that were placed together with this one, including itself and void ones. It leaves
// out an order that has returned later than the others after a restore.
inline std::vector<OrderId> orders_of_purchase(const Ledger& ledger, OrderId id) {
    std::vector<OrderId> ids{purchase_of(ledger, id)};
    while (ids.back() < ledger.orders.size() &&
           ledger.order(ids.back() + 1).placed_with == ids.front()) {
        ids.push_back(ids.back() + 1);
    }
    return ids;
}

// What the standing orders of this order's purchase add to their buyer's invoice, with tax and
// before discounts.
Units total_of_purchase(const Sale& sale, OrderId id);

}  // namespace gavel::auction
