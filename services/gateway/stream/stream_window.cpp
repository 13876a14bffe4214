#include "services/gateway/stream/stream_window.h"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "common/base/json_text.h"
#include "services/contract/limits.h"

namespace gavel::gateway {
namespace {

constexpr std::size_t history_bytes = 128;  // about the size of a history event without names

}  // namespace

std::string StreamWindow::id_of(StreamPosition position) const {
    const auto [index, n] = position;
    if (generations_ == nullptr || generations_->empty()) return event_id(log_id_, index, n);
    return event_id(log_part(log_id_, *generations_, index), index, n);
}

void StreamWindow::restart(std::string log_id, std::uint64_t index) {
    log_id_ = std::move(log_id);
    first_ = end();
    items_.clear();
    dropped_through_ = {index, std::numeric_limits<std::uint32_t>::max()};
    if (index == 0) dropped_through_ = {};
}

void StreamWindow::add(const Event& event, const AuctionDocument& auction) {
    const auto version = auction.current();
    push({.position = {event.index, event.n - 1}, .auction = &auction, .version = version},
         auction.size_bytes(version));
    Item change{.position = {event.index, event.n},
                .auction = &auction,
                .version = version,
                .change = event.type,
                .time_us = event.time_us,
                .amount = event.amount};
    const bool has_own_text = auction.has_rules() || event.has_description() ||
                              event.is_overruled || event.type == Event::Type::retracted ||
                              event.type == Event::Type::settled ||
                              event.status == AuctionStatus::cancelled;
    if (has_own_text) {
        change.payload = std::make_shared<const std::string>(history_payload(event));
    }
    if (event.type == Event::Type::bid) {
        change.bidder = event.bidder;
    } else if (event.type == Event::Type::live || event.type == Event::Type::retracted) {
        std::string facts;
        append_payload_facts(facts, event);
        change.facts = std::make_shared<const std::string>(std::move(facts));
    }
    push(std::move(change), history_bytes + event.name.size() + event.bidder.size());
}

void StreamWindow::attach_notices(std::string frames) {
    items_.back().notices = std::make_shared<const std::string>(std::move(frames));
}

void StreamWindow::push(Item item, std::size_t size_bytes) {
    item.bytes_before = total_bytes_;
    total_bytes_ += size_bytes;
    items_.push_back(std::move(item));
    if (items_.size() > limits::stream_window_events) {
        dropped_through_ = items_.front().position;
        items_.pop_front();
        ++first_;
    }
}

// The same JSON as GET /api/history has. The facts are the values that the payload has in words.
void StreamWindow::append_history(std::string& out, const Item& item, bool with_facts) {
    out += R"({"auction_id":")" + std::to_string(item.auction->id());
    out += R"(","event_type":")";
    out += to_string(*item.change);
    out += R"(","payload":)";
    const std::uint32_t bids = item.version.bid_count;
    if (item.payload != nullptr) {
        append_json_string(out, *item.payload);
    } else if (*item.change == Event::Type::bid) {
        append_json_string(out, item.bidder + " bid $" + format_decimal(item.auction->price(bids)));
    } else {
        out += item.auction->highest_bidder_json(bids);
    }
    out += R"(,"timestamp":)";
    append_json_seconds(out, item.time_us);
    if (with_facts) {
        const bool is_bid = *item.change == Event::Type::bid;
        if (is_bid) append_json_string(out += R"(,"bidder":)", item.bidder);
        if (is_bid || *item.change == Event::Type::retracted) {
            append_json_money(out += R"(,"amount":)", item.amount);
        }
        if (item.facts != nullptr) out += *item.facts;
    }
    out += '}';
}

std::optional<std::uint64_t> StreamWindow::after(StreamPosition position) const {
    if (position < dropped_through_) return std::nullopt;
    const auto next = std::upper_bound(
        items_.begin(), items_.end(), position,
        [](const StreamPosition& wanted, const Item& item) { return wanted < item.position; });
    return first_ + static_cast<std::uint64_t>(next - items_.begin());
}

void StreamWindow::append_frame(std::string& out, std::uint64_t serial, bool without_bids,
                                bool notices) const {
    const Item& item = at(serial);
    if (notices && item.notices != nullptr) out += *item.notices;
    out += "id: " + id_of(item.position);
    if (item.change) {
        out += "\nevent: history\ndata: ";
        append_history(out, item, without_bids);
    } else {
        out += "\nevent: auction\ndata: ";
        item.auction->append_json(out, item.version, without_bids);
    }
    out += "\n\n";
}

std::uint64_t StreamWindow::bytes_since(std::uint64_t serial) const {
    return serial == end() ? 0 : total_bytes_ - at(serial).bytes_before;
}

std::string StreamWindow::recent_history(std::size_t max_events,
                                         const std::optional<std::uint64_t>& auction_id,
                                         const std::optional<std::uint64_t>& sale_id,
                                         bool with_facts) const {
    std::vector<const Item*> newest_first;
    std::set<std::uint64_t> discarded;  // sales, whose lots the history omits
    // Otherwise each viewer of a quiet sale would search the whole window.
    const std::size_t searched =
        sale_id ? std::min(items_.size(), limits::snapshot_events) : items_.size();
    const auto last = items_.rbegin() + static_cast<std::ptrdiff_t>(searched);
    for (auto item = items_.rbegin(); item != last && newest_first.size() < max_events; ++item) {
        const bool wanted = (!auction_id || item->auction->id() == *auction_id) &&
                            (!sale_id || item->auction->sale_id() == *sale_id);
        if (!wanted || !item->change) continue;
        if (item->change == Event::Type::corrected && *item->payload == discarded_sale_summary) {
            discarded.insert(item->auction->sale_id());
        }
        if (!discarded.contains(item->auction->sale_id())) newest_first.push_back(&*item);
    }
    std::string text;
    for (auto item = newest_first.rbegin(); item != newest_first.rend(); ++item) {
        if (!text.empty()) text += ',';
        append_history(text, **item, with_facts);
    }
    return text;
}

}  // namespace gavel::gateway
