#include "services/auction/book/tables/auction_table.h"

#include <algorithm>

namespace gavel::auction {

void AuctionTable::add(std::unique_ptr<Auction> auction) {
    if (auction->number == 0) auction->number = ++created_count_;
    by_id_.emplace(auction->id, auction.get());
    if (auction->sale_id() == 0) ++count_without_sale_;
    const auto later = std::partition_point(
        auctions_.begin(), auctions_.end(),
        [&auction](const auto& other) { return other->number < auction->number; });
    auctions_.insert(later, std::move(auction));
}

void AuctionTable::watch(const Auction& auction) {
    const std::int64_t due_us = auction.due_us();
    // The lots of a sale end one after another, so the new entry is often the last one.
    if (due_us != 0) due_.emplace_hint(due_.end(), due_us, auction.id);
}

void AuctionTable::unwatch(const Auction& auction) {
    if (const std::int64_t due_us = auction.due_us()) due_.erase({due_us, auction.id});
}

void AuctionTable::postpone(const Auction& auction, std::int64_t before_us) {
    auto entry = due_.extract({before_us, auction.id});
    entry.value().first = auction.in_log_time(auction.closing_time_us);
    due_.insert(due_.end(), std::move(entry));  // probably later than all others
}

void AuctionTable::rest(Auction& auction, std::int64_t since_us) {
    resting_.erase({auction.resting_since_us, auction.id});
    auction.resting_since_us = since_us;
    resting_.emplace_hint(resting_.end(), since_us, auction.id);
}

const Auction* AuctionTable::resting_since(std::int64_t log_us) const {
    if (resting_.empty() || resting_.begin()->first > log_us) return nullptr;
    return &at(resting_.begin()->second);
}

void AuctionTable::archive(const Auction& auction) {
    if (auction.details) {
        for (const LotImage& image : auction.details->images) {
            archived_images_.insert(image.large);
            archived_images_.insert(image.small);
        }
    }
    resting_.erase({auction.resting_since_us, auction.id});
    by_id_.erase(auction.id);
    if (auction.sale_id() == 0) --count_without_sale_;
    last_used_ = nullptr;
}

void AuctionTable::drop_archived() {
    std::erase_if(auctions_, [this](const auto& auction) { return !by_id_.contains(auction->id); });
}

void AuctionTable::write_archived(Encoder& out) const {
    out(created_count_, archived_images_);
}

void AuctionTable::read_archived(Decoder& in) {
    in(created_count_, archived_images_);
    in.require(auctions_.empty() || auctions_.back()->number <= created_count_,
               "an auction has a number that was not assigned");
}

void AuctionTable::begin_snapshot(Encoder before, Pieces after) {
    draft_ = std::make_unique<SnapshotDraft>(std::move(before), auctions_, std::move(after));
}

std::optional<Pieces> AuctionTable::continue_snapshot(std::size_t step_bytes) {
    auto snapshot = draft_->step(step_bytes);
    if (snapshot) draft_.reset();
    return snapshot;
}

}  // namespace gavel::auction
