#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/contract/auction_document.h"
#include "services/contract/event.h"
#include "services/contract/notice.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/stream/stream_window.h"

namespace gavel::gateway {

// The events that a subscriber has requested, and their form.
struct StreamShape {
    bool without_bids = false;                  // auctions have `bid_count` instead
    std::optional<std::uint64_t> auction_id;    // only this auction's events
    bool notices = false;                       // also `event: notice`
    std::optional<std::uint64_t> sale_id = {};  // only the events of this sale's lots
    bool has_quick_pings = false;               // at least one event or ping in each second

    bool is_of_all() const { return !auction_id && !sale_id; }
    bool has(const AuctionDocument& auction) const {
        return (!auction_id || auction.id() == *auction_id) &&
               (!sale_id || auction.sale_id() == *sale_id);
    }
    bool operator==(const StreamShape&) const = default;
};

// Of all streams.
struct StreamCounters {
    std::size_t subscribers = 0;
    std::size_t queued_bytes = 0;        // sent, but not yet received
    std::uint64_t delivered_events = 0;  // to each subscriber, including snapshots
    std::uint64_t delivered_bytes = 0;
    std::uint64_t coalesced = 0;  // states that were replaced by a newer one
    std::uint64_t disconnected_slow = 0;
};

// Renders the window's events, once for all subscribers with the same position, shape and coding.
// Not thread-safe; borrows the window.
//
// With bids, a stream has every event. Without bids it has every history event, but of several
// states of one auction in a chunk only the newest: a fast subscriber gets every state, a slow one
// skips those that are out of date.
class StreamChunks {
  public:
    struct Chunk {
        StreamShape shape;
        bool is_gzip = false;                     // the text is parts of a gzip stream
        std::shared_ptr<const std::string> text;  // null: no event has this shape
        std::uint64_t from = 0;                   // serials of the window: [from, to)
        std::uint64_t to = 0;
        std::uint32_t events = 0;     // in the text
        std::uint32_t coalesced = 0;  // states that were replaced by a newer one
        bool full = false;            // more events were there, but the chunk was large enough
    };

    explicit StreamChunks(const StreamWindow& window) : window_(window) {}

    // The events from this serial on, as many as are sent at once. Valid until the next call.
    // REQUIRES: window.first() <= from < window.end()
    const Chunk& from(std::uint64_t from, const StreamShape& shape, bool is_gzip);
    // The window was emptied.
    void clear() { newest_.clear(); }
    // Renders a chunk that ends at `until` or earlier, and does not keep it.
    // REQUIRES: window.first() <= from < until <= window.end()
    Chunk render(std::uint64_t from, std::uint64_t until, const StreamShape& shape,
                 bool is_gzip) const;

  private:
    const StreamWindow& window_;
    std::deque<Chunk> newest_;  // the newest first
};

// The first event of a stream, without its end: the newest auctions in order of creation and the
// newest history events, within the limits of services/contract/limits.h.
std::string snapshot_frame(const AuctionsView& view, const StreamWindow& window,
                           const StreamShape& shape);
// The same with these auctions. `history` is JSON objects with commas between them.
std::string snapshot_of(const AuctionsView& view,
                        const std::vector<const AuctionDocument*>& auctions, bool without_bids,
                        std::string_view history, bool truncated);
// The end of the snapshot, with the time at which it is sent.
std::string snapshot_end(std::int64_t unix_us);

const std::shared_ptr<const std::string>& ping_text(bool is_paused);

// Derives the notices for streams with `?notices=1` from the feed, and attaches them to the
// window's events. The notices of a log entry depend on all of its events, so they are rendered
// when the next entry begins. Of the bidders who have lost, at most limits::max_streamed_losers get
// a notice. Loop thread only; borrows the window.
class StreamNotices {
  public:
    // Also gets each notice, with its text for streams.
    using Listener = std::function<void(const Notice&, std::string_view frame)>;

    StreamNotices(StreamWindow& window, Listener listener)
        : window_(window), listener_(std::move(listener)) {}

    // REQUIRES: the auction has applied the event, and the window does not have it yet.
    void add(const Event& event, const AuctionDocument& auction);
    // The last entry has no further events.
    void finish_entry();
    void clear();
    // Only the listener gets the personal notices for free names.
    void keep_private() { is_private_ = true; }

  private:
    StreamWindow& window_;
    bool is_private_ = false;
    Listener listener_;
    std::vector<Event> entry_;          // of one log entry and one auction
    std::string leader_before_;         // the highest bidder before this entry
    std::vector<std::string> bidders_;  // once the auction is over
};

}  // namespace gavel::gateway
