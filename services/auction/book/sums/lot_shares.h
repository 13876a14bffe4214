#pragma once

#include <cstdint>
#include <map>

#include "services/auction/book/sale/sale.h"

// A buyer's bill as the settlement shows it, which knows only paid and unpaid lots.
namespace gavel::auction {

struct LotShare {
    Units cost = 0;  // with premium and tax
    Units open = 0;  // the part of the lot's own cost that is not paid
    // Its share of the buyer's balance. The lines without a lot belong to the first unpaid lot, or
    // else to the first lot, so a paid lot can have a share too.
    Units owed = 0;
    std::int64_t paid_us = 0;  // 0: it is not paid
    Units part_paid = 0;       // of a lot that is not paid: what payments have covered
};

// The shares add up to the buyer's open balance, unless she has no lots.
std::map<AuctionId, LotShare> lot_shares(const Sale& sale, const Party& buyer);

// The lot of this sale is paid or collected.
bool is_taken(const Sale& sale, AuctionId id);

}  // namespace gavel::auction
