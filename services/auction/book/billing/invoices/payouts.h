#pragma once

#include <map>

#include "services/auction/book/sale/sale.h"

// How much a consignor can be paid from money that the house has, and will keep.
namespace gavel::auction {

struct CardTable;

// Why the house may lack the money for a sold lot.
struct LotDoubts {
    bool is_unpaid = false;
    bool is_disputed = false;  // a dispute may take back what its buyer has paid
    // Refunds, also pending ones, and discounts leave less of its price than the consignor gets.
    bool is_refunded = false;
};

// Only the consignor's lots that have a doubt.
using DoubtfulLots = std::map<AuctionId, LotDoubts>;
// `is_live`: the sale takes real cards, so a test payment pays nothing.
DoubtfulLots doubtful_lots(const Sale& sale, const Party& consignor, const CardTable& cards,
                           bool is_live);

// The consignor's balance without these lots, and at least 0. More is an advance.
Units payable_to(const Sale& sale, const Party& consignor, const DoubtfulLots& doubtful);

}  // namespace gavel::auction
