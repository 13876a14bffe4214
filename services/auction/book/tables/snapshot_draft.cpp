#include "services/auction/book/tables/snapshot_draft.h"

#include <algorithm>
#include <utility>

namespace gavel::auction {

SnapshotDraft::SnapshotDraft(Encoder before,
                             const std::vector<std::unique_ptr<const Auction>>& auctions,
                             Pieces after)
    : out_(std::move(before)), after_(std::move(after)) {
    waiting_.reserve(auctions.size());
    for (const auto& auction : auctions) waiting_.push_back({auction->number, auction.get()});
}

void SnapshotDraft::before_change(const Auction& auction) {
    const auto found = std::partition_point(
        waiting_.begin() + static_cast<std::ptrdiff_t>(next_), waiting_.end(),
        [&auction](const Waiting& one) { return one.number < auction.number; });
    if (found == waiting_.end() || found->auction != &auction) return;
    found->auction = nullptr;
    Encoder early(out_.version);
    early.keeps_pieces = true;
    write_auction_to(early, auction);
    early_.emplace(auction.number, early.take_pieces());
}

std::optional<Pieces> SnapshotDraft::step(std::size_t bytes) {
    const std::size_t start = out_.own_bytes();
    for (; next_ < waiting_.size() && out_.own_bytes() - start < bytes; ++next_) {
        const Waiting& one = waiting_[next_];
        if (one.auction != nullptr) {
            write_auction_to(out_, *one.auction);
        } else {
            for (const Payload& piece : early_.at(one.number)) out_.share(piece);
            early_.erase(one.number);
        }
    }
    out_.end_piece();
    if (next_ < waiting_.size()) return std::nullopt;
    for (const Payload& piece : after_) out_.share(piece);
    return out_.take_pieces();
}

}  // namespace gavel::auction
