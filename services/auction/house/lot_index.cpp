#include "services/auction/house/lot_index.h"

#include <algorithm>
#include <ranges>

#include "services/contract/limits.h"

namespace gavel::auction {

LotIndex::LotIndex(const AuctionBook& book) {
    for (const auto& auction : book.auctions()) changed_.insert(auction->id);
}

void LotIndex::remove(AuctionId id) {
    changed_.erase(id);
    if (const auto removed = lots_.extract(id)) erase(removed.mapped());
}

bool LotIndex::update(const AuctionBook& book) {
    std::size_t budget = limits::indexed_at_once;
    while (!changed_.empty() && budget > 0) {
        const Auction* const auction = book.find(*changed_.begin());
        if (auction == nullptr || read(*auction, budget)) changed_.erase(changed_.begin());
    }
    return changed_.empty();
}

// Both lists of bids only grow.
bool LotIndex::read(const Auction& auction, std::size_t& budget) {
    const LotPlace by_id{0, auction.id};
    const LotPlace by_end{end_us_of(auction), auction.id};
    Lot& lot = lots_.try_emplace(auction.id, by_id, by_end).first->second;
    const auto add_bidder = [&](std::string_view name) {
        --budget;
        const Term term = term_of(Fact::bidder, name);
        if (!by_id_.emplace(term, lot.by_id).second) return;
        by_end_.emplace(term, lot.by_end);
        lot.bidders.push_back(term);
    };
    const std::size_t sealed = auction.rule_state ? auction.rule_state->sealed.size() : 0;
    while (budget > 0 && lot.sealed_read < sealed) {
        add_bidder(auction.rule_state->sealed[lot.sealed_read++].bidder);
    }
    while (budget > 0 && lot.bids_read < auction.bids.size()) {
        add_bidder(auction.bids.view(lot.bids_read++).bidder);
    }
    if (budget == 0) return false;

    std::vector<Term> terms = terms_without_bids(auction);
    terms.push_back(term_of(Fact::any));
    budget -= std::min(budget, terms.size());
    if (terms == lot.terms && by_end == lot.by_end) return true;
    budget -= std::min(budget, lot.bidders.size());
    erase(lot);
    lot.terms = std::move(terms);
    lot.by_end = by_end;
    insert(lot, lot.terms);
    insert(lot, lot.bidders);
    return true;
}

void LotIndex::insert(const Lot& lot, const std::vector<Term>& terms) {
    for (const Term term : terms) {
        by_id_.emplace(term, lot.by_id);
        by_end_.emplace(term, lot.by_end);
    }
}

void LotIndex::erase(const Lot& lot) {
    for (const auto* const terms : {&lot.terms, &lot.bidders}) {
        for (const Term term : *terms) {
            by_id_.erase({term, lot.by_id});
            by_end_.erase({term, lot.by_end});
        }
    }
}

void LotIndex::search(const LotSearch& search, const VisitPlace& visit) const {
    if (search.lower_bound() >= search.upper_bound()) return;
    const Postings& postings = search.order == ListOrder::creation ? by_id_ : by_end_;
    const Term first = search.terms.empty() ? term_of(Fact::any) : search.terms.front();
    const std::ranges::subrange found(postings.upper_bound({first, search.lower_bound()}),
                                      postings.lower_bound({first, search.upper_bound()}));
    const auto visit_all = [&](auto in_order) {
        for (const auto& posting : in_order) {
            const auto has = [&](Term term) { return postings.contains({term, posting.second}); };
            const bool has_all = std::ranges::all_of(search.terms | std::views::drop(1), has);
            if (has_all && !visit(posting.second)) return;
        }
    };
    search.order == ListOrder::latest_end ? visit_all(found | std::views::reverse)
                                          : visit_all(found);
}

}  // namespace gavel::auction
