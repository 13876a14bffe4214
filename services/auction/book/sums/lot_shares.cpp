#include "services/auction/book/sums/lot_shares.h"

#include <algorithm>
#include <vector>

#include "services/auction/book/sums/allocation.h"
#include "services/auction/book/sums/positions.h"

namespace gavel::auction {
namespace {

using LotShares = std::map<AuctionId, LotShare>;

// The time for a lot that no payment has paid, because a discount covers it.
std::int64_t covered_us(const Sale& sale, const Party& buyer, AuctionId id) {
    return buyer.payments.empty() ? sale.ledger.lots.at(id).ended_us
                                  : buyer.payments.back().time_us;
}

// Before format 35, payments cover the lots in catalogue order, after those that are marked as
// paid. A lot that bears the lines without a lot counts as unpaid.
LotShares shares_of(const Sale& sale, const Party& buyer) {
    LotShares shares;
    Units left = std::max<Units>(balance_of(sale, buyer), 0);
    const std::vector<AuctionId> ids = in_catalogue_order(sale, buyer.bought);
    LotShare* first_open = nullptr;
    for (auto id = ids.rbegin(); id != ids.rend(); ++id) {
        LotShare& share = shares[*id];
        share.cost = cost_of_lot(sale, buyer, *id);
        share.paid_us = sale.ledger.lots.at(*id).marked_us;
        if (share.paid_us != 0) continue;
        share.open = share.owed = std::min(share.cost, left);
        left -= share.owed;
        first_open = &share;
        if (share.owed == 0) share.paid_us = covered_us(sale, buyer, *id);
    }
    if (left == 0 || ids.empty()) return shares;
    if (first_open == nullptr) first_open = &shares[ids.front()];
    first_open->owed += left;
    first_open->open = std::min(first_open->owed, first_open->cost);
    first_open->paid_us = 0;
    return shares;
}

}  // namespace

std::map<AuctionId, LotShare> lot_shares(const Sale& sale, const Party& buyer) {
    if (!sale.ledger.has_one_allocation) return shares_of(sale, buyer);
    LotShares shares;
    Units rest = std::max<Units>(balance_of(sale, buyer), 0);
    for (const Allocation::Line& line : allocation_of(sale, buyer).lines) {
        if (!is_of_lot(line.kind)) continue;
        LotShare& share = shares[line.id];
        share.cost = cost_of_lot(sale, buyer, line.id);
        if (!line.is_paid()) {
            share.open = share.owed = line.open;
            if (!line.paid_by.empty()) share.part_paid = line.cost - line.open;
            rest -= line.open;
        } else if (line.paid_by.empty()) {
            share.paid_us = covered_us(sale, buyer, line.id);
        } else {
            share.paid_us = buyer.payments[std::ranges::max(line.paid_by)].time_us;
        }
    }
    if (rest == 0 || shares.empty()) return shares;
    const std::vector<AuctionId> ids = in_catalogue_order(sale, buyer.bought);
    const auto unpaid =
        std::ranges::find_if(ids, [&shares](AuctionId id) { return shares[id].paid_us == 0; });
    shares[unpaid != ids.end() ? *unpaid : ids.front()].owed += rest;
    return shares;
}

bool is_taken(const Sale& sale, AuctionId id) {
    const auto lot = sale.ledger.lots.find(id);
    if (lot == sale.ledger.lots.end() || lot->second.buyer.is_nobody()) return false;
    const bool counts_as_paid = !sale.ledger.has_one_allocation && lot->second.marked_us != 0;
    return lot->second.collected_us != 0 || counts_as_paid ||
           lot_shares(sale, sale.ledger.party(lot->second.buyer)).at(id).paid_us != 0;
}

}  // namespace gavel::auction
