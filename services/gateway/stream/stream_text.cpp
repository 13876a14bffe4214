#include "services/gateway/stream/stream_text.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "common/base/clock.h"
#include "common/http/compression.h"
#include "common/limits.h"
#include "services/contract/json_reader.h"
#include "services/contract/limits.h"
#include "services/contract/notice.h"

namespace gavel::gateway {
namespace {

// A chunk ends when it reaches one of them.
constexpr std::size_t chunk_bytes = 256 * 1024;
constexpr std::uint64_t chunk_events = 4'096;
constexpr std::size_t kept_chunks = 16;

// The events of a busy sale are alike, and shrink to a tenth. Events with all bids can be too long
// to be compressed on the loop. The result ends with gzip_event_end.
std::string gzip_events(std::string_view events, const StreamShape& shape) {
    if (!shape.without_bids || events.size() < limits::min_gzip_bytes) {
        return gzip_part(events, Effort::none);
    }
    const std::size_t last_lines = events.size() - 2;
    return gzip_part(events.substr(0, last_lines), Effort::fast) +
           gzip_part(events.substr(last_lines), Effort::none);
}

// The newest auctions that a snapshot may have, in order of creation, and whether there are more.
std::pair<std::vector<const AuctionDocument*>, bool> newest_auctions(const AuctionsView& view,
                                                                     bool without_bids) {
    std::vector<const AuctionDocument*> newest;
    std::size_t bytes = 0;
    const auto& all = view.auctions();
    for (auto auction = all.rbegin(); auction != all.rend(); ++auction) {
        bytes += (*auction)->size_bytes((*auction)->current(), without_bids);
        const bool fits = newest.size() < limits::snapshot_auctions &&
                          (bytes <= limits::snapshot_bytes || newest.empty());
        if (!fits) break;
        newest.push_back(*auction);
    }
    std::reverse(newest.begin(), newest.end());
    const bool truncated = newest.size() < all.size() || view.complete_after() != 0;
    return {std::move(newest), truncated};
}

std::string decoded(std::string_view json_string) {
    return JSONReader(json_string).text();
}

// The bidders of the latest bids, each once, the latest first.
std::vector<std::string> latest_bidders(const AuctionDocument& auction) {
    std::vector<std::string> names;
    std::unordered_set<std::string> seen;
    const std::uint32_t bids = auction.current().bid_count;
    const std::uint32_t oldest = bids - std::min(bids, limits::max_bids_searched_for_losers);
    for (std::uint32_t after = bids; after > oldest; --after) {
        const std::string bidder = auction.highest_bidder_json(after);
        if (!seen.insert(bidder).second) continue;
        std::string name = decoded(bidder);
        if (name.empty()) continue;  // no bidder, after a retraction
        names.push_back(std::move(name));
        if (names.size() == limits::max_streamed_losers) break;
    }
    return names;
}

}  // namespace

const StreamChunks::Chunk& StreamChunks::from(std::uint64_t from, const StreamShape& shape,
                                              bool is_gzip) {
    for (const Chunk& chunk : newest_) {
        const bool fits = chunk.from == from && chunk.shape == shape && chunk.is_gzip == is_gzip &&
                          (chunk.full || chunk.to == window_.end());
        if (fits) return chunk;
    }
    // The many viewers of quiet lots must not displace a text that thousands share.
    if (!newest_.empty() && newest_.front().text == nullptr) newest_.pop_front();
    if (newest_.size() == kept_chunks) newest_.pop_back();
    return newest_.emplace_front(render(from, window_.end(), shape, is_gzip));
}

StreamChunks::Chunk StreamChunks::render(std::uint64_t from, std::uint64_t until,
                                         const StreamShape& shape, bool is_gzip) const {
    const std::uint64_t end = std::min(until, from + chunk_events);
    const auto wanted = [&](std::uint64_t serial) { return shape.has(window_.auction(serial)); };
    std::unordered_map<std::uint64_t, std::uint64_t> newest_state;  // by auction
    for (std::uint64_t serial = from; shape.without_bids && serial < end; ++serial) {
        if (wanted(serial) && window_.is_state(serial)) {
            newest_state[window_.auction_id(serial)] = serial;
        }
    }
    Chunk chunk;
    chunk.shape = shape;
    chunk.is_gzip = is_gzip;
    chunk.from = from;
    std::string text;
    std::uint64_t serial = from;
    for (; serial < end && text.size() < chunk_bytes; ++serial) {
        if (!wanted(serial)) continue;
        const bool outdated = shape.without_bids && window_.is_state(serial) &&
                              newest_state.at(window_.auction_id(serial)) != serial;
        if (outdated) {
            ++chunk.coalesced;
            continue;
        }
        window_.append_frame(text, serial, shape.without_bids, shape.notices);
        ++chunk.events;
    }
    chunk.to = serial;
    chunk.full = serial < until;
    if (text.empty()) return chunk;
    chunk.text =
        std::make_shared<const std::string>(is_gzip ? gzip_events(text, shape) : std::move(text));
    return chunk;
}

std::string snapshot_frame(const AuctionsView& view, const StreamWindow& window,
                           const StreamShape& shape) {
    std::vector<const AuctionDocument*> auctions;
    bool truncated = false;
    std::size_t max_events = limits::snapshot_events;
    if (shape.auction_id) {
        const AuctionDocument* const auction = view.find(*shape.auction_id);
        if (auction != nullptr && shape.has(*auction)) auctions.push_back(auction);
    } else if (shape.sale_id) {
        auctions = view.first_of_sale(*shape.sale_id, limits::snapshot_lots_of_sale + 1);
        truncated = auctions.size() > limits::snapshot_lots_of_sale || view.complete_after() != 0;
        auctions.resize(std::min(auctions.size(), limits::snapshot_lots_of_sale));
        max_events = limits::snapshot_lots_of_sale;
    } else {
        std::tie(auctions, truncated) = newest_auctions(view, shape.without_bids);
    }
    return snapshot_of(
        view, auctions, shape.without_bids,
        window.recent_history(max_events, shape.auction_id, shape.sale_id, shape.without_bids),
        truncated);
}

std::string snapshot_of(const AuctionsView& view,
                        const std::vector<const AuctionDocument*>& auctions, bool without_bids,
                        std::string_view history, bool truncated) {
    std::string text = "id: " + event_id(view.log_part_at(view.last_event_index()),
                                         view.last_event_index(), view.last_event_n());
    text += "\nevent: snapshot\ndata: {\"auctions\":[";
    for (const auto* auction : auctions) {
        if (auction != auctions.front()) text += ',';
        auction->append_json(text, auction->current(), without_bids);
    }
    text += R"(],"events":[)";
    text += history;
    text += truncated ? R"(],"truncated":true)" : "]";
    return text;
}

std::string snapshot_end(std::int64_t unix_us) {
    return R"(,"time":)" + unix_seconds_text(unix_us) + "}\n\n";
}

const std::shared_ptr<const std::string>& ping_text(bool is_paused) {
    static const auto usual = std::make_shared<const std::string>("event: ping\ndata: {}\n\n");
    static const auto paused =
        std::make_shared<const std::string>("event: ping\ndata: {\"paused\":true}\n\n");
    return is_paused ? paused : usual;
}

void StreamNotices::add(const Event& event, const AuctionDocument& auction) {
    const bool same_entry = !entry_.empty() && entry_.back().index == event.index &&
                            entry_.back().auction_id == event.auction_id;
    if (!same_entry) {
        finish_entry();
        const bool has_bid = event.type == Event::Type::bid || event.type == Event::Type::retracted;
        leader_before_ =
            decoded(auction.highest_bidder_json(auction.current().bid_count - (has_bid ? 1 : 0)));
    }
    entry_.push_back(event);
    if (is_end(event)) bidders_ = latest_bidders(auction);
}

void StreamNotices::finish_entry() {
    if (entry_.empty()) return;
    std::string frames;
    for (const auto& notice : notices_of(entry_, leader_before_, [this] { return bidders_; })) {
        const std::size_t begin = frames.size();
        frames += "event: notice\ndata: {\"event_id\":\"" +
                  window_.id_of({notice.index, notice.n}) + "\",";
        append_members(frames, notice);
        frames += "}\n\n";
        listener_(notice, std::string_view(frames).substr(begin));
        if (is_private_ && notice.is_personal() && !notice.recipient.starts_with('#')) {
            frames.resize(begin);
        }
    }
    if (!frames.empty()) window_.attach_notices(std::move(frames));
    clear();
}

void StreamNotices::clear() {
    entry_.clear();
    bidders_.clear();
}

}  // namespace gavel::gateway
