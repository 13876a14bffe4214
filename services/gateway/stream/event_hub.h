#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/host/host.h"
#include "common/http/response.h"
#include "common/http/server/client_limits.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"
#include "services/contract/limits.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/stream/lot_streams.h"
#include "services/gateway/stream/stream_polls.h"
#include "services/gateway/stream/stream_text.h"
#include "services/gateway/stream/stream_window.h"

namespace gavel::gateway {

// Limits the streams of each account and each address. Loop thread only.
class StreamQuota {
  public:
    // Returns a place that has the given one, and counts until its last copy is destroyed; null if
    // the user has too many. `user` is the name of an account or of a bidder token. Only a stream
    // without one counts for its address.
    FairShare::Place take(FairShare::Place place, const std::string& address,
                          const std::string& user);

  private:
    // Open streams, by account (`#42`) and by address; never 0.
    using Streams = std::unordered_map<std::string, std::size_t>;
    std::shared_ptr<Streams> streams_ = std::make_shared<Streams>();
};

// Sends the event stream (server-sent events) to its subscribers.
//
// How a browser catches up after a disconnect:
//
// 1. Each event has an id, `<log>-<index>.<n>`, which is the same on every gateway. The browser
//    remembers the last one that it has received.
// 2. The browser connects again by itself, to any gateway, with this id in `Last-Event-ID`. A new
//    `EventSource` of the dashboard has it in the query, `last_event_id`.
// 3. resume() looks for the id in the window, which has the newest events (StreamWindow), and the
//    subscriber gets all events after it.
// 4. If there is no id, or it is too old, of another log or of entries that a restore has lost,
//    the subscriber gets a snapshot instead: the current auctions and the newest history.
//
// A subscriber has no queue of its own, only a position in the window. The text of an event is
// rendered once and shared by all subscribers at the same position (StreamChunks). A slow
// subscriber keeps its position until the window has moved past it. Then it is disconnected, and
// catches up as described above.
//
// Streams can have the content coding gzip. Snapshots are compressed once for many subscribers, on
// another thread. The events after them are independent parts (gzip_part()), so subscribers still
// share one text. A few events are only wrapped in the format, and many are compressed.
//
// Events are delivered in rounds. Each turn of the event loop serves a limited number of
// subscribers, and if there were bids during a round, a pause follows it, so that bids do not wait
// for thousands of subscribers. The next round delivers everything that has happened in the
// meantime.
//
// Streams with `lots` work differently, see LotStreams. So do polls, see StreamPolls.
// Loop thread only.
class EventHub : public AuctionsView::Listener {
  public:
    using Counters = StreamCounters;

    // `compression` is a thread that compresses snapshots. `auctions` has the totals of sales, and
    // may be null. Borrows all four.
    EventHub(Host& host, AuctionsView& view, Executor& compression,
             std::size_t max_subscribers = limits::max_subscribers,
             ServiceClient* auctions = nullptr);
    ~EventHub() override;
    EventHub(const EventHub&) = delete;
    EventHub& operator=(const EventHub&) = delete;

    // A place for one more subscription of this client; null when there are too many.
    FairShare::Place take_place(const std::string& client) { return places_.take(client); }
    std::size_t max_subscribers() const { return max_subscribers_; }
    // Serves the stream until either side closes it. `last_event` is the last one that the
    // subscriber has received. `is_gzip`: the stream has the content coding gzip.
    void subscribe(std::shared_ptr<StreamSink> sink, const StreamShape& shape,
                   const std::optional<StreamEventId>& last_event = {}, FairShare::Place place = {},
                   bool is_gzip = false);
    // The same for a stream with `lots`.
    void subscribe_viewer(std::shared_ptr<StreamSink> sink, ViewerRequest request,
                          FairShare::Place place = {});
    // What a stream would send at its beginning, and then a ping.
    // REQUIRES: shape.without_bids, and the view has caught up
    PollText poll(const StreamShape& shape, const std::optional<StreamEventId>& last_event,
                  bool accepts_gzip);
    // For bidder tokens: a user without an account gets her notices only as a viewer with exactly
    // her name.
    void keep_notices_private() {
        notices_.keep_private();
        lot_streams_.compare_names_exactly();
    }
    Counters counters() const;
    bool has_subscribers() const {
        return !subscribers_.empty() || lot_streams_.has_viewers() ||
               polls_.has_clients(scheduler_.now_us());
    }
    // Subscribers get a ping at each change, and all pings say whether bidding is paused.
    void set_paused(bool is_paused) {
        is_paused_ = is_paused;
        lot_streams_.set_paused(is_paused);
    }

    void on_event(const Event& event, const AuctionDocument& auction) override;
    void on_page_end() override;
    void on_restart() override;

  private:
    struct Subscriber {
        std::shared_ptr<StreamSink> sink;
        FairShare::Place place;
        StreamShape shape;
        bool is_gzip = false;
        // Its position in the window. A snapshot must have all events before it.
        std::uint64_t next_serial = 0;
        // Set while this gateway is behind the one that served the subscriber before: the
        // subscriber already has the events up to this position.
        std::optional<StreamPosition> skip_through;
        std::int64_t last_sent_us = 0;
        std::uint64_t round = 0;  // the last one that served it
        bool wants_snapshot = true;
        bool knows_pause = false;  // the last ping said that bidding is paused
        bool gone = false;
    };
    using Subscribers = std::list<Subscriber>;
    using Text = std::shared_ptr<const std::string>;
    struct Snapshot {
        Text text;              // null: it is being compressed
        std::uint64_t end = 0;  // the serial of the first event after it
    };

    std::int64_t next_retry_ms();
    void resume(Subscriber& subscriber, const StreamEventId& last_event);
    void request_round();
    void schedule_round();
    void begin_round();
    void continue_round();
    void finish_round();
    // Sends everything that the subscriber has not received, until its reader is behind.
    void pump(Subscribers::iterator subscriber);
    // Its reader has taken all bytes.
    void on_drain(Subscribers::iterator subscriber);
    // Sends one piece. False when there is nothing to send, or the reader is behind.
    bool pump_once(Subscribers::iterator subscriber);
    void send(Subscribers::iterator subscriber, const Text& text);
    // The text is in the stream's coding.
    void send_coded(Subscribers::iterator subscriber, Text text);
    void remove(Subscribers::iterator subscriber);
    Snapshot snapshot_for(const Subscriber& subscriber);
    Snapshot snapshot_of_all(bool without_bids);
    Snapshot compressed_snapshot(const Subscriber& subscriber);
    // Sends a ping to silent subscribers, and to those that do not know whether bidding is paused.
    void ping_subscribers();

    Host& host_;
    Scheduler& scheduler_;
    AuctionsView& view_;
    Executor& compression_;
    const std::size_t max_subscribers_;
    FairShare places_{max_subscribers_};
    StreamWindow window_{view_.log_id(), &view_.generations()};
    StreamChunks chunks_{window_};
    StreamPolls polls_{window_, chunks_};
    LotStreams lot_streams_;
    StreamNotices notices_{window_, [this](const Notice& notice, std::string_view frame) {
                               lot_streams_.on_notice(notice, frame);
                           }};
    // Events from this serial on have notices. Nothing until a subscriber requests notices.
    std::optional<std::uint64_t> notices_since_;
    // Of all auctions, with and without bids. Null until one is needed after a change.
    std::array<Snapshot, 2> snapshots_;
    // The same for gzip streams. They stay after a change: their subscribers catch up.
    std::array<Snapshot, 2> compressed_;
    std::array<bool, 2> is_compressing_{};
    std::uint64_t restarts_ = 0;
    // The last text of send() on gzip streams, plain and coded: the next subscriber often gets the
    // same ping.
    Text last_plain_;
    Text last_coded_;

    // Ordered by last_sent_us.
    Subscribers subscribers_;
    // Removed while a function on the stack may still use them, which in_use_ counts.
    Subscribers gone_;
    int in_use_ = 0;

    std::uint64_t round_ = 0;
    Subscribers::iterator next_in_round_ = subscribers_.end();
    bool in_round_ = false;  // or a round is scheduled
    bool another_round_ = false;
    std::int64_t round_began_us_ = 0;
    std::uint64_t round_began_at_ = 0;  // the end of the window then
    std::int64_t next_round_us_ = 0;
    TimerId round_timer_;
    TimerId ping_timer_;

    bool is_paused_ = false;
    std::int64_t last_subscriber_ = 0;
    Counters counters_;
    Lifetime lifetime_;
};

}  // namespace gavel::gateway
