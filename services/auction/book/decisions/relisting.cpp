#include "services/auction/book/decisions/relisting.h"

#include <set>

#include "services/auction/book/decisions/outcomes.h"
#include "services/auction/book/rules_engine.h"

namespace gavel::auction {
namespace {

bool claims_object(const Auction& lot, std::int64_t now_us) {
    return !is_over(lot.status) || !current_result(lot).winner.empty() ||
           (lot.settlement && lot.settlement->open_offer(now_us) != nullptr);
}

}  // namespace

std::vector<AuctionId> linked_lots(const Auction& lot) {
    std::vector<AuctionId> ids;
    if (lot.settlement) ids = lot.settlement->relisted_as;
    if (lot.relists != 0) ids.push_back(lot.relists);
    return ids;
}

bool may_sell_twice(const AuctionBook& book, const Auction& lot) {
    std::set<AuctionId> seen{lot.id};
    for (std::vector<AuctionId> waiting = linked_lots(lot); !waiting.empty();) {
        const AuctionId id = waiting.back();
        waiting.pop_back();
        if (!seen.insert(id).second) continue;
        const Auction* const other = book.find(id);
        if (other == nullptr || claims_object(*other, book.time_us())) return true;
        for (const AuctionId next : linked_lots(*other)) waiting.push_back(next);
    }
    return false;
}

// The link decides nothing about the bids of either lot, so it is in neither journal.
Outcome AuctionBook::relist(const CreateAuction& create, const Command& command) {
    Auction* const old = auctions_.find_mutable(create.relists);
    if (old == nullptr) return not_found(create.relists);
    if (!is_over(old->status)) return outcome_for(*old, OutcomeCode::not_over);
    if (old->settlement && old->settlement->relisted_as.size() >= limits::max_passed_out) {
        return outcome_for(*old, OutcomeCode::too_many_copies);
    }
    if (!create.sells_twice && (claims_object(*old, time_us_) || may_sell_twice(*this, *old))) {
        return outcome_for(*old, OutcomeCode::sold_twice);
    }
    Outcome outcome = create_lot(create, command);
    if (outcome.code != OutcomeCode::accepted) return outcome;
    settlement_of(*old).relisted_as.push_back(outcome.auction_id);
    add_event(Event::Type::settled, *old);
    events_.back().is_relisted = true;
    return outcome;
}

}  // namespace gavel::auction
