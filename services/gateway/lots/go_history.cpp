#include "services/gateway/lots/go_history.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/json_writer.h"
#include "common/base/money.h"
#include "common/http/client/forwarding.h"
#include "services/contract/json_reader.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/answers.h"

namespace gavel::gateway {
namespace {

// An event from the history service. The string views are raw JSON text, and point into the
// service's response.
struct StoredEvent {
    std::uint64_t position = 0;
    bool is_of_log = false;  // false if a REST client has posted it
    std::string_view auction_id;
    std::string_view type;
    std::string_view payload;
    std::string_view timestamp;
    std::string_view bidder;
    std::string_view amount;
};

StoredEvent read_stored_event(JSONReader& in) {
    StoredEvent event;
    in.object([&](std::string_view name) {
        if (name == "seq") {
            event.position = in.whole();
            return;
        }
        const std::string_view value = in.raw();
        if (name == "id") event.is_of_log = value != "null";
        if (name == "auction_id") event.auction_id = value;
        if (name == "event_type") event.type = value;
        if (name == "payload") event.payload = value;
        if (name == "timestamp") event.timestamp = value;
        if (name == "bidder") event.bidder = value;
        if (name == "amount") event.amount = value;
    });
    if (event.position == 0 || event.auction_id.empty() || event.timestamp.empty()) in.fail();
    return event;
}

struct StoredPage {
    std::vector<StoredEvent> events;
    bool has_next = false;
};

// Returns nothing if the body is invalid. The result points into `body`.
std::optional<StoredPage> read_stored_page(std::string_view body) {
    JSONReader in(body);
    StoredPage page;
    bool has_events = false;
    in.object([&](std::string_view name) {
        if (name == "events") {
            has_events = true;
            in.array([&] { page.events.push_back(read_stored_event(in)); });
        } else if (in.raw() != "null" && name == "next") {
            page.has_next = true;
        }
    });
    in.end();
    if (!in.ok() || !has_events || (page.has_next && page.events.empty())) return std::nullopt;
    return page;
}

// Writes the answer's JSON text, which can be taken in parts.
class GoHistoryText {
  public:
    // `with_update` also adds the event's update text, as the second half of the history requires.
    void add(const StoredEvent& event, bool with_update) {
        if (!event.is_of_log) return;
        const std::string payload = JSONReader(event.payload).text();
        std::string update;
        if (event.type == R"("created")") {
            add_entry(event, "auction_created", payload);
            update = "Auction created: " + payload;
        } else if (event.type == R"("closed")" || event.type == R"("ended")") {
            add_entry(event, "auction_closed", payload);
            update = "Auction closed";
        } else if (event.type == R"("bid")") {
            const std::string bidder = JSONReader(event.bidder).text();
            bool has_point = false;
            const Money amount{JSONReader(event.amount).decimal(Money::decimals, has_point)};
            const std::string price = '$' + format_two_decimals(amount);
            add_entry(event, "bid_placed", bidder + " bid " + price);
            update = "New highest bid " + price + " by " + bidder;
        } else {
            return;  // unknown to these clients
        }
        if (with_update) add_entry(event, "update", update);
    }
    void end() { text_ += has_entries_ ? R"(],"ok":true})" : R"({"ok":true})"; }
    std::string take() { return std::exchange(text_, {}); }

  private:
    void add_entry(const StoredEvent& event, const char* type, const std::string& payload) {
        text_ += std::exchange(has_entries_, true) ? "," : R"({"history":[)";
        JSONObject entry(text_);
        entry.begin("auction_id") += event.auction_id;
        entry.text("event_type", type);
        entry.text("payload", payload);
        entry.begin("timestamp") += event.timestamp;
    }

    std::string text_;
    bool has_entries_ = false;
};

// Reads the position of the first event in a long response from the history service, and leaves the
// rest unread. The object keeps itself alive until it has finished.
class FirstPosition : public StreamSink {
  public:
    using Found = Completion<std::optional<std::uint64_t>>;

    FirstPosition(Scheduler& scheduler, Found found)
        : scheduler_(scheduler), found_(std::move(found)) {}

    // Nothing if the response is invalid.
    static Task<std::optional<std::uint64_t>> find(Scheduler& scheduler, Response answer) {
        return task_from<std::optional<std::uint64_t>>([&](const Found& found) {
            const auto sink = std::make_shared<FirstPosition>(scheduler, found);
            sink->self_ = sink;
            if (answer.stream) return answer.stream(sink);
            sink->write(std::make_shared<const std::string>(std::move(answer.body)));
            sink->close(false);
        });
    }

    void write(std::shared_ptr<const std::string> bytes) override {
        if (self_ == nullptr) return;
        text_ += *bytes;
        const auto list = text_.find('[');
        if (list == std::string::npos) return;
        JSONReader in(std::string_view(text_).substr(list + 1));
        const std::uint64_t position = read_stored_event(in).position;
        if (in.ok()) return finish(position);
        if (text_.size() > limits::max_body_bytes) finish(std::nullopt);
    }
    // Once the first event is read, this reports a backlog, so that the writer pauses until the
    // sink is closed.
    std::size_t queued_bytes() const override { return self_ == nullptr ? 1 : 0; }
    void close(bool) override { finish(std::nullopt); }
    void on_drain(std::function<void()>) override {}
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

  private:
    void finish(std::optional<std::uint64_t> position) {
        if (self_ == nullptr) return;
        // Deferred, because the writer does not expect its callback to run within write().
        scheduler_.post([self = std::exchange(self_, nullptr), position] {
            if (const auto closed = std::exchange(self->on_close_, nullptr)) closed();
            self->found_(position);
        });
    }

    Scheduler& scheduler_;
    Found found_;
    std::shared_ptr<FirstPosition> self_;
    std::function<void()> on_close_;
    std::string text_;
};

// Ends when the reader has taken all that was written.
Task<> drained(const std::weak_ptr<StreamSink>& reader) {
    return task_from([sink = reader.lock()](const Completion<>& done) {
        if (sink == nullptr || sink->queued_bytes() == 0) return done();
        sink->on_drain(done);
    });
}

// Serves one GetHistory request. It is kept alive by the task of answer(), then by the response,
// and then by the task of write_pages().
class GoHistory : public std::enable_shared_from_this<GoHistory> {
  public:
    GoHistory(Scheduler& scheduler, ServiceClient& history, ServiceRequest all_events)
        : scheduler_(scheduler), history_(history), all_events_(std::move(all_events)) {}

    Task<Response> answer() {
        const auto self = shared_from_this();
        Response first = co_await pass_on(history_, history_name, page_request());
        if (first.status != 200) co_return first;
        const auto page = read_stored_page(first.body);
        if (!page) co_return unreadable_answer();
        if (!page->has_next) {
            for (const bool with_update : {false, true}) {
                for (const auto& event : page->events) text_.add(event, with_update);
            }
            text_.end();
            co_return JSONResponse::rendered(200, text_.take());
        }
        // The response is limited to the newest events, and only the history service knows where
        // they begin. So request them all as a stream, and read just the first position.
        ServiceRequest request = all_events_;
        request.takes_stream = true;
        Response all = co_await pass_on(history_, history_name, std::move(request));
        if (all.status != 200) co_return all;
        const auto position = co_await FirstPosition::find(scheduler_, std::move(all));
        co_return position ? stream_after(*position - 1) : unreadable_answer();
    }

  private:
    static constexpr const char* history_name = "history service";

    ServiceRequest page_request() const {
        ServiceRequest request = all_events_;
        request.target += "&after=" + std::to_string(after_) +
                          "&limit=" + std::to_string(limits::go_piece_events);
        return request;
    }

    Response stream_after(std::uint64_t position) {
        start_ = after_ = position;
        Response response;
        response.has_end = true;
        response.stream = [self = shared_from_this()](const std::shared_ptr<StreamSink>& sink) {
            self->start_writing(sink);
        };
        return response;
    }

    // The sink owns the task, which therefore ends when the client disconnects.
    void start_writing(const std::shared_ptr<StreamSink>& sink) {
        const auto tasks = std::make_shared<Tasks>();
        tasks->add(write_pages(sink));
        sink->on_close([tasks] { tasks->clear(); });
    }

    Task<> write_pages(std::weak_ptr<StreamSink> reader) {
        const auto self = shared_from_this();
        for (bool has_more = true; has_more;) {
            co_await drained(reader);
            co_await next_turn(scheduler_);  // other requests get a turn between the pages
            const Response answer = co_await pass_on(history_, history_name, page_request());
            const auto sink = reader.lock();
            has_more = sink != nullptr && write_page(answer, *sink);
        }
    }

    // Returns false when it has closed the sink.
    bool write_page(const Response& answer, StreamSink& sink) {
        const auto page = answer.status == 200 ? read_stored_page(answer.body) : std::nullopt;
        if (!page) {
            sink.close(true);
            return false;
        }
        const bool is_complete = add_page(*page);
        sink.write(std::make_shared<const std::string>(text_.take()));
        if (is_complete) sink.close();
        return !is_complete;
    }

    // Returns true after the last page of the second half. The second half is limited to as many
    // events as the first, so both list the same events even if new ones were added in between.
    bool add_page(const StoredPage& page) {
        for (const auto& event : page.events) {
            if (left_ == 0) break;
            text_.add(event, is_second_half_);
            after_ = event.position;
            --left_;
        }
        if (left_ > 0 && page.has_next) return false;
        if (std::exchange(is_second_half_, true)) {
            text_.end();
            return true;
        }
        after_ = start_;
        left_ = limits::max_history_response_events - left_;
        return false;
    }

    Scheduler& scheduler_;
    ServiceClient& history_;
    const ServiceRequest all_events_;
    GoHistoryText text_;
    std::uint64_t start_ = 0;  // the position before the first event
    std::uint64_t after_ = 0;  // the position of the last event in this half
    std::size_t left_ = limits::max_history_response_events;  // events still allowed in this half
    bool is_second_half_ = false;
};

}  // namespace

Task<Response> answer_go_history(Scheduler& scheduler, ServiceClient& history,
                                 const JSONRequest& request, std::uint64_t min_index) {
    const std::string target = "/events?shape=full&min_index=" + std::to_string(min_index);
    return std::make_shared<GoHistory>(scheduler, history, following(request, "GET", target))
        ->answer();
}

}  // namespace gavel::gateway
