#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/tables/snapshot_draft.h"

namespace gavel::auction {

// The auctions in the book, by number, by id, by the time when they are due, and by the time since
// which they rest. Part of the book. Not thread-safe.
class AuctionTable {
  public:
    using ByTime = std::set<std::pair<std::int64_t, AuctionId>>;

    // By Auction::number.
    const std::vector<std::unique_ptr<const Auction>>& all() const { return auctions_; }
    // Null when there is none.
    const Auction* find(AuctionId id) const {
        if (last_used_ != nullptr && last_used_->id == id) return last_used_;
        const auto found = by_id_.find(id);
        return found == by_id_.end() ? nullptr : found->second;
    }
    const Auction& at(AuctionId id) const { return *by_id_.at(id); }
    // These two are the only ways to change an auction, since a snapshot may still need it.
    Auction* find_mutable(AuctionId id) {
        const Auction* const found = find(id);
        if (found == nullptr) return nullptr;
        last_used_ = found;
        return &to_change(*found);
    }
    Auction& to_change(const Auction& auction) {
        if (draft_) draft_->before_change(auction);
        return const_cast<Auction&>(auction);  // add() got it as a mutable object
    }
    // An auction without a number gets the next one.
    void add(std::unique_ptr<Auction> auction);
    // Including those that have left the book.
    std::uint64_t created_count() const { return created_count_; }
    // The number of auctions in the book that belong to no sale.
    std::size_t count_without_sale() const { return count_without_sale_; }

    // The watched auctions by Auction::due_us(), which must not change while they are watched.
    const ByTime& due() const { return due_; }
    void watch(const Auction& auction);
    void unwatch(const Auction& auction);
    // A bid has extended the watched auction, which was due at this log time.
    void postpone(const Auction& auction, std::int64_t before_us);

    // Sets Auction::resting_since_us. REQUIRES: the auction is over
    void rest(Auction& auction, std::int64_t since_us);
    // The auction that has rested longest, if its rest began at or before this log time; otherwise
    // null.
    const Auction* resting_since(std::int64_t log_us) const;
    // The auction leaves the book. all() keeps it until drop_archived(), which takes one pass for
    // any number of them. REQUIRES: it rests, and is from to_change()
    void archive(const Auction& auction);
    void drop_archived();
    const std::set<Digest>& archived_images() const { return archived_images_; }
    // The part of a snapshot that remembers the auctions that have left.
    void write_archived(Encoder& out) const;
    void read_archived(Decoder& in);

    // See SnapshotDraft.
    void begin_snapshot(Encoder before, Pieces after);
    std::optional<Pieces> continue_snapshot(std::size_t step_bytes);
    bool has_begun_snapshot() const { return draft_ != nullptr; }

  private:
    std::vector<std::unique_ptr<const Auction>> auctions_;
    std::unordered_map<AuctionId, const Auction*> by_id_;
    const Auction* last_used_ = nullptr;  // cached, since most look-ups repeat the last one
    std::uint64_t created_count_ = 0;
    std::size_t count_without_sale_ = 0;
    ByTime due_;
    ByTime resting_;
    std::set<Digest> archived_images_;
    std::unique_ptr<SnapshotDraft> draft_;
};

}  // namespace gavel::auction
