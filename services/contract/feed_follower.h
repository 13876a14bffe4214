#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "common/http/client/service_client.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "services/contract/event.h"
#include "services/contract/feed_parts.h"

namespace gavel {

// Data that a service derives from the feed: the gateway's auctions, the bidding service's prices,
// the history.
class FeedView {
  public:
    virtual ~FeedView() = default;

    // The log ("" before the first page) and the last index that the view has.
    virtual std::string log_id() const = 0;
    virtual std::uint64_t index() const = 0;
    // For a view that continues after a start: the generations that its log had then.
    virtual Generations stored_generations() const { return {}; }

    // Adds the next page. Calls `done(true)`, now or later, when the view has reached `page.index`
    // and can take another page, or `done(false)` when it failed and needs the same page again. The
    // follower requests no page before that.
    virtual void apply(FeedPage page, std::function<void(bool)> done) = 0;

    // The query of `GET /feed/book`, if the view can begin with the auctions in the book because it
    // does not need the past. "bids=last": of the bids it gets only the last one.
    virtual std::optional<std::string> book_query() const { return std::nullopt; }
    // Adds the next auctions of the book to an empty view. `index` and `created_count` are those of
    // the first page: later changes come with the feed, so index() becomes that index after the
    // last page.
    virtual void add_book(const BookPage&) {}

    // Begins again with an empty view: the feed has another log now, lacks the next events, or was
    // restored from a backup.
    virtual void restart(const std::string& log_id) = 0;
};

// Reads `GET /feed` for one view. One request at a time waits at the auction service for the next
// events. While the service cannot be reached the follower asks less often. The service may be
// several nodes, so pages that are older than the view are ignored.
//
// If the feed is long, a view with a book_query() begins with `GET /feed/book`.
// Loop thread only. Borrows all arguments.
class FeedFollower {
  public:
    // `service` names the follower in log lines. For a view that may lag, `pause_ms` is the time
    // between its newest events and the next request, so that one page has many events.
    FeedFollower(std::string service, Scheduler& scheduler, ServiceClient& auctions, FeedView& view,
                 std::int64_t pause_ms = 0);
    ~FeedFollower() { scheduler_.cancel(retry_); }

    void start() {
        generations_ = view_.stored_generations();
        ask();
    }

    // False while the service cannot be reached; then the view may be out of date.
    bool connected() const { return connected_; }

    void append_to(MetricsPage& page) const;

  private:
    void ask();
    void on_book_page(BookPage page);
    void ask_soon();
    void ask_later();
    void on_result(ServiceResult result, bool is_book);
    void parse_page();
    void on_part(FeedPage part);
    void on_page(FeedPage page);
    void lost_contact(const std::string& why);

    std::string service_;
    Scheduler& scheduler_;
    ServiceClient& auctions_;
    FeedView& view_;
    const std::int64_t pause_ms_;
    // While the view gets the book: the page before, without its auctions.
    BookPage book_;
    // While a page with a long entry is parsed, over several turns of the loop.
    FeedPageParser parser_;
    std::string page_text_;
    Headers page_headers_;
    FeedParts parts_;
    Generations generations_;        // of the last page
    bool reads_whole_feed_ = false;  // it is short
    bool connected_ = false;
    std::uint64_t head_ = 0;  // the feed's last index, as of the last page
    bool is_failure_logged_ = false;
    std::int64_t backoff_ms_ = 0;  // after a failure
    TimerId retry_;
    Lifetime lifetime_;
};

// The answer to `GET /readyz` of a service that follows the feed. The service is also ready while
// the auction service cannot be reached.
Response connected_health(bool connected);

// Reads that wait until a view has reached an index. Loop thread only.
class WaitingReads {
  public:
    using Callback = std::function<void(bool reached)>;

    explicit WaitingReads(Scheduler& scheduler) : scheduler_(scheduler) {}
    ~WaitingReads();
    WaitingReads(const WaitingReads&) = delete;
    WaitingReads& operator=(const WaitingReads&) = delete;

    // Calls `callback` with true when release() reaches the index, with false after the timeout, or
    // at once when limits::max_waiting_reads wait. The destructor calls no callbacks.
    void add(std::uint64_t index, std::int64_t timeout_ms, Callback callback);

    bool empty() const { return waiting_.empty(); }
    // The view has reached this index.
    void release(std::uint64_t reached);

  private:
    struct Waiting {
        Callback callback;
        TimerId deadline;
    };
    using Key = std::pair<std::uint64_t, std::uint64_t>;  // index, serial

    Scheduler& scheduler_;
    std::map<Key, Waiting> waiting_;
    std::uint64_t last_serial_ = 0;
};

}  // namespace gavel
