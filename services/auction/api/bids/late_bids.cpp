#include "services/auction/api/bids/late_bids.h"

#include "services/auction/book/live_engine.h"

namespace gavel::auction {

void LateBids::note(const AuctionBook& book, const Command& command) {
    const auto& bid = std::get<PlaceBid>(command.action);
    const Auction* const auction = book.find(bid.auction_id);
    const Sale* const sale = auction == nullptr ? nullptr : book.sales().find(auction->sale_id());
    if (sale == nullptr || sale->on_block != auction->id) return;
    const LiveLot& lot = *auction->live();
    const Money ask{hammer_of(*auction).ask(lot.now), Money::Notation::decimal};
    if (lot.now.takes_bids() || bid.amount < ask ||
        book.exceeded_limit(*auction, {bid.bidder, bid.amount}, command)) {
        return;
    }
    if (bid.bidder == lot.now.leader && lot.now.stage == LiveStage::knocked_down) return;
    const Money shown = bid.is_maximum ? ask : bid.amount;
    const Late* const known = find(*auction);
    if (known == nullptr || shown > known->amount) {
        of_sales_[sale->id] = {auction->id, lot.sequence, bid.bidder, shown};
    }
}

const LateBids::Late* LateBids::find(const Auction& auction) const {
    const auto found = of_sales_.find(auction.sale_id());
    const bool is_current = found != of_sales_.end() && found->second.auction_id == auction.id &&
                            found->second.sequence == auction.live()->sequence &&
                            !is_over(auction.status);
    return is_current ? &found->second : nullptr;
}

}  // namespace gavel::auction
