#include "services/contract/feed_follower.h"

#include <algorithm>
#include <utility>

#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/contract/limits.h"
#include "services/contract/quiet_start.h"

namespace gavel {
namespace {

constexpr std::int64_t first_backoff_ms = 20;
constexpr std::int64_t max_backoff_ms = 500;
// Shorter than an election: a poll at a leader that falls silent is overdue before the next leader
// has events (ClusterServiceClient).
constexpr std::int64_t wait_ms = 1'000;
constexpr std::int64_t poll_timeout_ms = 6'000;

void warn_of_lost_feed(const std::string& service, const std::string& why) {
    service_logger(service)->warn("cannot read the feed of the auction service, trying again: {}",
                                  why);
}

}  // namespace

FeedFollower::FeedFollower(std::string service, Scheduler& scheduler, ServiceClient& auctions,
                           FeedView& view, std::int64_t pause_ms)
    : service_(std::move(service)),
      scheduler_(scheduler),
      auctions_(auctions),
      view_(view),
      pause_ms_(pause_ms) {}

void FeedFollower::ask() {
    const auto book_query = view_.book_query();
    const bool reads_book = book_query && view_.index() == 0 && !reads_whole_feed_;
    ServiceRequest request;
    request.method = "GET";
    if (reads_book) {
        request.target = "/feed/book?after=" + std::to_string(book_.next) + '&' + *book_query;
    } else {
        request =
            parts_.request(view_.index(), "&wait_ms=" + std::to_string(connected_ ? wait_ms : 0));
        if (!view_.log_id().empty()) request.target += "&log_id=" + view_.log_id();
        request.timeout_ms = poll_timeout_ms;
        request.takes_value = true;
    }
    request.request_id = make_request_id();
    auctions_.send(std::move(request), lifetime_.guard([this, reads_book](ServiceResult result) {
        on_result(std::move(result), reads_book);
    }));
}

void FeedFollower::on_result(ServiceResult result, bool is_book) {
    const int status = result.response.status;
    const auto failure = [&]() -> std::string {
        return result.ok() ? "the service answered with status " + std::to_string(status)
                           : "the service cannot be reached";
    };
    const bool is_unavailable = !result.ok() || status == 503;
    const auto has_read = [this] { return connected_ || head_ != 0; };
    if (is_unavailable && !has_read() && !std::exchange(is_failure_logged_, true)) {
        // The auction service may be starting too, so the warning waits.
        scheduler_.call_after_ms(limits::quiet_start_ms,
                                 lifetime_.guard([this, has_read, why = failure()] {
                                     if (!has_read()) warn_of_lost_feed(service_, why);
                                 }));
    }
    if (is_unavailable) return lost_contact(failure());
    reads_whole_feed_ |= is_book && status == 204;
    try {
        if (status == 200 && is_book) {
            on_book_page(parse_book_page(result.response.body));
        } else if (status == 200) {
            parser_ = {};
            page_headers_ = result.response.headers;
            auto* const page = std::any_cast<FeedPage>(&result.response.value);
            if (page != nullptr) return on_part(std::move(*page));
            page_text_ = std::move(result.response.body);
            parse_page();
        } else if (is_book && reads_whole_feed_) {
            ask();
        } else if (status == 410 && !is_book) {
            service_logger(service_)->warn(
                "the feed cannot continue after entry {} of log {}; reading it again from the "
                "start",
                view_.index(), view_.log_id());
            parts_ = {};
            reads_whole_feed_ = false;
            view_.restart("");
            ask_later();
        } else {
            lost_contact(failure());
        }
    } catch (const std::exception& error) {
        lost_contact(error.what());
    }
}

void FeedFollower::on_book_page(BookPage page) {
    // If the view cannot add the page, it begins again: it may have some of the page's auctions.
    const BookPage before = std::exchange(book_, {});
    generations_ = page.generations;
    if (before.next == 0 || page.log_id != before.log_id ||
        page.generations != before.generations) {
        view_.restart(page.log_id);
        if (before.next != 0) return ask_later();
    } else {
        page.index = before.index;
        page.created_count = before.created_count;
    }
    view_.add_book(page);
    page.auctions.clear();
    book_ = std::move(page);
    ask_soon();
}

void FeedFollower::parse_page() {
    if (auto page = parser_.step(page_text_)) {
        std::string().swap(page_text_);
        return on_part(std::move(*page));
    }
    retry_ = scheduler_.call_after_ms(0, [this] {
        try {
            parse_page();
        } catch (const std::exception& error) {
            lost_contact(error.what());
        }
    });
}

void FeedFollower::on_part(FeedPage part) {
    auto whole = parts_.add(std::move(part), page_headers_);
    return whole ? on_page(std::move(*whole)) : ask_soon();
}

void FeedFollower::on_page(FeedPage page) {
    head_ = std::max(page.head, page.index);
    const bool was_restored = std::exchange(generations_, page.generations) != page.generations;
    if (was_restored && page.log_id == view_.log_id() && view_.index() > 0) {
        service_logger(service_)->warn(
            "log {} was restored from a backup; reading its feed again from the start",
            page.log_id);
        reads_whole_feed_ = false;
        connected_ = false;
        view_.restart("");
        return ask_later();
    }
    if (page.log_id != view_.log_id()) {
        // The request continued another log, so the page lacks the beginning of this one.
        const bool from_the_start = view_.index() == 0;
        view_.restart(page.log_id);
        if (!from_the_start) {
            reads_whole_feed_ = false;
            ask_later();
            return;
        }
    }
    // The first page after an interruption is applied even if it is empty: then the view knows that
    // it has all events.
    const bool back = !std::exchange(connected_, true);
    if (back) service_logger(service_)->info("following the feed of log {}", page.log_id);
    is_failure_logged_ = false;
    if (page.index < view_.index()) {
        // The node has fewer entries than the one that answered before.
        ask_later();
        return;
    }
    const bool pauses = pause_ms_ > 0 && !page.events.empty() && page.index >= page.head;
    auto ask_next = lifetime_.guard([this, pauses](bool reached) {
        if (!reached) return ask_later();
        backoff_ms_ = 0;
        if (!pauses) return ask_soon();
        retry_ = scheduler_.call_after_ms(pause_ms_, [this] { ask(); });
    });
    if (!back && page.index <= view_.index() && page.events.empty()) return ask_next(true);
    view_.apply(std::move(page), ask_next);
}

void FeedFollower::ask_soon() {
    scheduler_.post(lifetime_.guard([this] { ask(); }));
}

void FeedFollower::lost_contact(const std::string& why) {
    if (!std::exchange(is_failure_logged_, true)) warn_of_lost_feed(service_, why);
    connected_ = false;
    ask_later();
}

void FeedFollower::ask_later() {
    backoff_ms_ = std::clamp(backoff_ms_ * 2, first_backoff_ms, max_backoff_ms);
    retry_ = scheduler_.call_after_ms(backoff_ms_, [this] { ask(); });
}

void FeedFollower::append_to(MetricsPage& page) const {
    const MetricsPage::Labels labels{{"service", service_}};
    const std::uint64_t index = view_.index();
    page.gauge("gavel_feed_index", "The log entry up to which the service has read the feed.",
               labels, static_cast<double>(index));
    page.gauge("gavel_feed_lag_entries", "Entries of the feed that the service has yet to read.",
               labels, static_cast<double>(head_ > index ? head_ - index : 0));
    page.gauge("gavel_feed_connected", "1 while the service reaches the feed.", labels,
               connected_ ? 1 : 0);
}

Response connected_health(bool connected) {
    return JSONResponse::rendered(200, connected ? R"({"status":"ready","connected":true})"
                                                 : R"({"status":"ready","connected":false})");
}

WaitingReads::~WaitingReads() {
    for (const auto& [key, waiting] : waiting_) scheduler_.cancel(waiting.deadline);
}

void WaitingReads::add(std::uint64_t index, std::int64_t timeout_ms, Callback callback) {
    if (waiting_.size() >= limits::max_waiting_reads) {
        callback(false);
        return;
    }
    const Key key{index, ++last_serial_};
    const TimerId deadline = scheduler_.call_after_ms(timeout_ms, [this, key] {
        auto late = waiting_.extract(key);
        late.mapped().callback(false);
    });
    waiting_.emplace(key, Waiting{std::move(callback), deadline});
}

void WaitingReads::release(std::uint64_t reached) {
    // A callback may add another read, so each is taken out before it is called.
    while (!waiting_.empty() && waiting_.begin()->first.first <= reached) {
        auto released = waiting_.extract(waiting_.begin());
        scheduler_.cancel(released.mapped().deadline);
        released.mapped().callback(true);
    }
}

}  // namespace gavel
