#include "services/auction/house/receipt_search.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

#include "common/base/crypto.h"

namespace gavel::auction {
namespace {

constexpr std::uint32_t acts_in_a_step = 1'000;
constexpr std::int64_t pause_between_steps_ms = 1;
constexpr std::size_t max_marked_journals = 1'000;  // beyond this, all marks are dropped

}  // namespace

void ReceiptSearch::step(AuctionId id, std::uint64_t index, Mark mark, Found found) {
    const Auction* const auction = live_.find(id);
    if (auction == nullptr || !auction->journal.is_kept() || index > auction->journal.last_index) {
        return found(std::nullopt);
    }
    const Journal& journal = auction->journal;
    if (index == journal.last_index) return found(Receipt{index, journal.last_us, journal.head});
    mark = nearest(id, index, mark);
    for (std::uint32_t acts = 0; mark.receipt.index < index; ++acts) {
        if (acts == acts_in_a_step) {
            remember(id, mark);
            scheduler_.call_after_ms(
                pause_between_steps_ms,
                lifetime_.guard([this, id, index, mark, found] { step(id, index, mark, found); }));
            return;
        }
        JournalPlace place = mark.place;
        const JournalAct act = read_act(*auction, place);
        const Digest hash = sha256_of({read_line(*auction, mark.place, mark.receipt.hash)});
        mark.receipt = {act.index, act.time_us, hash};
    }
    found(mark.receipt.index == index ? std::optional(mark.receipt) : std::nullopt);
}

ReceiptSearch::Mark ReceiptSearch::nearest(AuctionId id, std::uint64_t index,
                                           const Mark& mark) const {
    const auto known = marks_.find(id);
    if (known == marks_.end()) return mark;
    const std::vector<Mark>& marks = known->second;
    const auto later = std::partition_point(marks.begin(), marks.end(), [index](const Mark& one) {
        return one.receipt.index <= index;
    });
    if (later == marks.begin() || std::prev(later)->place.n < mark.place.n) return mark;
    return *std::prev(later);
}

void ReceiptSearch::remember(AuctionId id, const Mark& mark) {
    if (marks_.size() >= max_marked_journals && !marks_.contains(id)) marks_.clear();
    std::vector<Mark>& marks = marks_[id];
    if (marks.empty() || marks.back().place.n < mark.place.n) marks.push_back(mark);
}

}  // namespace gavel::auction
