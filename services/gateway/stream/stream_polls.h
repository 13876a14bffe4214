#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "services/gateway/stream/stream_text.h"
#include "services/gateway/stream/stream_window.h"

namespace gavel::gateway {

// The body of a response to a poll.
struct PollText {
    std::string bytes;
    bool is_gzip = false;
};

// Renders the window's events for clients that poll, because their network holds streams back.
//
// Polls arrive at any time, so each would need a text of its own. To let them share texts, every
// response ends at a mark in the window, which moves only four times a second. The next poll begins
// at that mark. The work of rendering and compressing therefore does not grow with the number of
// clients. Not thread-safe; borrows the window and the chunks.
class StreamPolls {
  public:
    struct Request {
        StreamShape shape;
        bool accepts_gzip = false;
        bool is_paused = false;  // for the ping
        bool operator==(const Request&) const = default;
    };

    StreamPolls(const StreamWindow& window, const StreamChunks& chunks)
        : window_(window), chunks_(chunks) {}

    // The events from this serial up to the mark, and then a ping. If the ping has an id, the next
    // poll continues there. REQUIRES: window.first() <= from
    PollText from(std::uint64_t from, const Request& request, std::int64_t now_us);
    // True if a client has polled so recently that it will probably poll again.
    bool has_clients(std::int64_t now_us) const;
    // The window was emptied.
    void clear();

  private:
    struct Kept {
        std::uint64_t from = 0;
        Request request;
        PollText text;
    };

    PollText render(std::uint64_t from, const Request& request) const;

    const StreamWindow& window_;
    const StreamChunks& chunks_;
    std::uint64_t mark_ = 0;  // a serial
    std::optional<std::int64_t> marked_us_;
    std::deque<Kept> kept_;  // all end at the mark; the newest first
};

}  // namespace gavel::gateway
