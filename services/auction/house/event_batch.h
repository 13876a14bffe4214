#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/auction/book/auction_book.h"

namespace gavel::auction {

// The events of successive log entries, as JSON, and the changes of the archive by these entries.
//
// A batch grows on the event loop. When it is published it gets nothing more, and the thread of the
// event store may read it. forget_archive() is called when that thread has finished.
class EventBatch {
  public:
    struct Entry {
        std::uint64_t index = 0;
        std::uint32_t count = 0;  // of its events, at least one
        std::size_t begin = 0;    // of its text
    };
    struct ArchiveChange {
        std::uint64_t index = 0;
        std::vector<LeftAuction> left = {};
        AuctionId recalled = 0;  // it is in the book again; 0: none
    };

    // The text to which the caller appends the next event, as a JSON object, or the next ones with
    // commas between. Valid until the next call. REQUIRES: index >= last_index()
    std::string& next_event(std::uint64_t index, std::uint32_t count = 1) {
        if (!json_.empty()) json_ += ',';
        if (entries_.empty() || entries_.back().index != index) {
            entries_.push_back({index, 0, json_.size()});
        }
        entries_.back().count += count;
        event_count_ += count;
        last_index_ = index;
        return json_;
    }
    // Removes everything. Keeps the memory for the next events, unless a long entry has enlarged
    // it.
    void clear() {
        constexpr std::size_t max_kept_bytes = 512 * 1024;
        if (json_.capacity() > max_kept_bytes) std::string().swap(json_);
        entries_.clear();
        json_.clear();
        archive_.clear();
        last_index_ = event_count_ = archive_bytes_ = 0;
    }
    void add(ArchiveChange change) {
        last_index_ = change.index;
        for (const auto& left : change.left) archive_bytes_ += sizeof left + left.state.size();
        archive_.push_back(std::move(change));
    }
    void forget_archive() { archive_ = {}; }

    bool is_empty() const { return last_index_ == 0; }
    std::uint64_t last_index() const { return last_index_; }
    std::size_t event_count() const { return event_count_; }
    std::size_t size_bytes() const {
        return json_.size() + entries_.size() * sizeof(Entry) + archive_bytes_;
    }

    const std::vector<Entry>& entries() const { return entries_; }  // those with events
    const std::vector<ArchiveChange>& archive() const { return archive_; }
    // The events of the entries from the place `first` to the one before `end`, with commas
    // between. REQUIRES: first < end
    std::string_view json(std::size_t first, std::size_t end) const {
        const std::size_t begin = entries_[first].begin;
        const std::size_t past = end < entries_.size() ? entries_[end].begin - 1 : json_.size();
        return std::string_view(json_).substr(begin, past - begin);
    }

    // A part of the events, and the last entry that it has.
    struct Part {
        std::string_view json;
        std::uint64_t index = 0;
    };
    // The events after entry `after` and up to `through`, until the entry at which their number
    // reaches `events_left`, from which it is subtracted.
    Part part(std::uint64_t after, std::uint64_t through, std::size_t& events_left) const {
        const auto first =
            std::partition_point(entries_.begin(), entries_.end(),
                                 [after](const Entry& entry) { return entry.index <= after; });
        auto end = first;
        for (; end != entries_.end() && end->index <= through && events_left > 0; ++end) {
            events_left -= std::min<std::size_t>(events_left, end->count);
        }
        if (first == end) return {};
        return {json(static_cast<std::size_t>(first - entries_.begin()),
                     static_cast<std::size_t>(end - entries_.begin())),
                std::prev(end)->index};
    }

  private:
    std::vector<Entry> entries_;
    std::string json_;
    std::vector<ArchiveChange> archive_;
    std::uint64_t last_index_ = 0;
    std::size_t event_count_ = 0;
    std::size_t archive_bytes_ = 0;
};
using EventBatches = std::vector<std::shared_ptr<const EventBatch>>;

}  // namespace gavel::auction
