#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "services/contract/auction_document.h"
#include "services/contract/event.h"
#include "services/gateway/backend/stream_position.h"

namespace gavel::gateway {

// The newest events of the stream. They have consecutive serials, which only this gateway knows; a
// subscriber's position is a serial. The window keeps the version of the auction instead of the
// event's text, which is rendered when a subscriber needs it. Not thread-safe.
class StreamWindow {
  public:
    // Borrows the generations of the log; null: it has none.
    explicit StreamWindow(std::string log_id, const Generations* generations = nullptr)
        : log_id_(std::move(log_id)), generations_(generations) {}

    const std::string& log_id() const { return log_id_; }
    std::string id_of(StreamPosition position) const;
    // Removes all events. The next ones come after this entry of the log. Serials continue, so that
    // none ever means another event.
    void restart(std::string log_id, std::uint64_t index = 0);

    // Adds two events: the auction's new state, and the change as a history event.
    void add(const Event& event, const AuctionDocument& auction);
    // Adds notices to the last event; they are sent before it. REQUIRES: there is an event.
    void attach_notices(std::string frames);

    // The window has the serials [first, end).
    std::uint64_t first() const { return first_; }
    std::uint64_t end() const { return first_ + items_.size(); }

    // The serial of the first event after this position; nothing if an event after it has already
    // left the window.
    std::optional<std::uint64_t> after(StreamPosition position) const;

    // Appends the event as text/event-stream.
    void append_frame(std::string& out, std::uint64_t serial, bool without_bids = false,
                      bool notices = false) const;
    std::string id_at(std::uint64_t serial) const { return id_of(at(serial).position); }
    // True for the state of an auction, false for a history event.
    bool is_state(std::uint64_t serial) const { return !at(serial).change; }
    const AuctionDocument& auction(std::uint64_t serial) const { return *at(serial).auction; }
    std::uint64_t auction_id(std::uint64_t serial) const { return at(serial).auction->id(); }

    // The approximate size of the text of all events from this serial on.
    std::uint64_t bytes_since(std::uint64_t serial) const;

    // The newest history events, of all auctions, one, or a sale, oldest first: JSON objects with
    // commas between them. `with_facts`: as a lean stream has them.
    std::string recent_history(std::size_t max_events,
                               const std::optional<std::uint64_t>& auction_id,
                               const std::optional<std::uint64_t>& sale_id = {},
                               bool with_facts = false) const;

  private:
    struct Item {
        StreamPosition position;
        const AuctionDocument* auction = nullptr;
        AuctionDocument::Version version;  // after the change
        std::uint64_t bytes_before = 0;    // of the text of all earlier events
        // The rest is for history events.
        std::optional<Event::Type> change = {};
        std::int64_t time_us = 0;
        std::string bidder = {};                               // of a bid
        Money amount = {};                                     // of a bid or a retraction
        std::shared_ptr<const std::string> facts = nullptr;    // see append_payload_facts()
        std::shared_ptr<const std::string> payload = nullptr;  // null: it follows from the auction
        std::shared_ptr<const std::string> notices = nullptr;  // null: there are none
    };

    void push(Item item, std::size_t size_bytes);
    static void append_history(std::string& out, const Item& item, bool with_facts);

    const Item& at(std::uint64_t serial) const {
        return items_.at(static_cast<std::size_t>(serial - first_));
    }

    std::string log_id_;
    const Generations* generations_;
    std::deque<Item> items_;
    std::uint64_t first_ = 0;
    std::uint64_t total_bytes_ = 0;
    StreamPosition dropped_through_;  // the last event that the window no longer has
};

}  // namespace gavel::gateway
