#include "services/auction/house/event_feed.h"

#include <algorithm>

#include "common/base/text.h"
#include "common/logging/logging.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t store_retry_ms = 500;
constexpr std::int64_t next_entry_patience_ms = 10;

// So that the text of a batch is not copied often while it grows.
constexpr std::size_t full_batch_bytes = 64 * 1024;

constexpr std::size_t large_page_bytes = 2 * limits::feed_page_bytes;
// The store would unpack the whole entry again for each part. So these pages stay in memory while
// they are read.
constexpr std::size_t kept_large_pages = 3;
constexpr std::int64_t keep_large_pages_ms = 15'000;

struct EventInText {
    std::size_t begin = 0;
    std::uint64_t index = 0;
    std::uint32_t n = 0;
};

// The first event that begins at this offset or later. Users' texts cannot look like its start,
// because their quotation marks are escaped.
std::optional<EventInText> event_from(std::string_view events, std::size_t offset) {
    constexpr std::string_view start = R"({"index":)";
    for (; (offset = events.find(start, offset)) != std::string_view::npos; ++offset) {
        std::string_view rest = events.substr(offset);
        const auto number_after = [&rest](std::string_view name) -> std::optional<std::uint64_t> {
            if (!rest.starts_with(name)) return std::nullopt;
            rest.remove_prefix(name.size());
            const std::string_view digits = rest.substr(0, rest.find(','));
            rest.remove_prefix(digits.size());
            return parse_number<std::uint64_t>(digits);
        };
        const auto index = number_after(start);
        const auto n = number_after(R"(,"n":)");
        if (index && n) return EventInText{offset, *index, static_cast<std::uint32_t>(*n)};
    }
    return std::nullopt;
}

// Leaves out the events before this one, by bisection.
std::string_view events_since(std::string_view events, std::uint64_t index, std::uint32_t n) {
    std::size_t first = events.size();
    for (std::size_t low = 0, high = events.size(); low < high;) {
        const std::size_t middle = low + (high - low) / 2;
        const auto event = event_from(events, middle);
        if (event && std::pair(event->index, event->n) < std::pair(index, n)) {
            low = event->begin + 1;
        } else {
            if (event) first = event->begin;
            high = middle;
        }
    }
    return events.substr(first);
}

EventFeed::Page page_with(std::uint64_t index, std::string_view events) {
    EventFeed::Page page{index};
    if (!events.empty()) page.pieces = {events};
    return page;
}

}  // namespace

// A piece has whole entries, and a large one ends its page.
EventFeed::Page EventFeed::Page::part(std::uint64_t after, std::uint32_t from_n) const {
    Page rest = *this;
    if (from_n > 0 && !pieces.empty()) {
        rest.pieces.front() = events_since(pieces.front(), after + 1, from_n);
        if (rest.pieces.front().empty()) rest.pieces.erase(rest.pieces.begin());
    }
    if (rest.pieces.empty() || rest.pieces.back().size() <= large_page_bytes) return rest;
    std::string_view& last = rest.pieces.back();
    if (const auto next = event_from(last, limits::feed_page_bytes)) {
        last = last.substr(0, next->begin - 1);
        rest.index = next->index - 1;
        rest.next_n = next->n;
    }
    return rest;
}

void EventFeed::Page::append_events(std::string& out) const {
    constexpr std::size_t rest_bytes = 64;  // the caller may close its JSON text
    std::size_t bytes = out.size() + rest_bytes;
    for (const auto piece : pieces) bytes += piece.size() + 1;
    out.reserve(bytes);
    for (std::size_t i = 0; i < pieces.size(); ++i) {
        if (i > 0) out += ',';
        out += pieces[i];
    }
}

EventFeed::EventFeed(Scheduler& scheduler, EventStore* store, Executor* executor,
                     std::uint64_t index, std::function<void(const std::string& why)> on_fatal)
    : scheduler_(scheduler),
      store_(store),
      executor_(executor),
      on_fatal_(std::move(on_fatal)),
      index_(index),
      window_start_(store == nullptr ? 0 : index),
      stored_index_(store == nullptr ? 0 : store->reached_index()) {}

EventFeed::~EventFeed() {
    // The executor finishes its tasks before the store is destroyed.
    if (store_ != nullptr && !suspended_ && stored_index_ < index_) {
        static_cast<void>(executor_->submit([store = store_, batches = unstored(), index = index_] {
            try {
                store->append(batches, index);
            } catch (const std::exception&) {  // the next start makes the events again
            }
        }));
    }
    scheduler_.cancel(store_timer_);
    scheduler_.cancel(wake_timer_);
    scheduler_.cancel(next_entry_timer_);
    scheduler_.cancel(large_pages_timer_);
    for (const auto& waiter : waiters_) scheduler_.cancel(waiter.timeout);
}

EventBatch& EventFeed::next_batch() {
    if (next_batch_->size_bytes() >= full_batch_bytes) close_batch();
    return *next_batch_;
}

void EventFeed::close_batch() {
    if (next_batch_->is_empty()) return;
    // A long entry fills its batch, so it is the last one there.
    const auto& entries = next_batch_->entries();
    if (!entries.empty() && entries.back().count > limits::long_entry_events) {
        next_wake_us_ = scheduler_.now_us() + limits::long_entry_pause_us;
    }
    window_events_ += next_batch_->event_count();
    window_bytes_ += next_batch_->size_bytes();
    unstored_bytes_ += next_batch_->size_bytes();
    window_.push_back(std::exchange(next_batch_, std::make_shared<EventBatch>()));
}

void EventFeed::publish(std::uint64_t index, Wake wake) {
    index_ = index;
    close_batch();
    store_soon();
    trim_window();
    if (wake == Wake::with_next_entry && next_entry_timer_ == TimerId()) {
        next_entry_timer_ = scheduler_.call_after_ms(next_entry_patience_ms, [this] {
            next_entry_timer_ = {};
            wake_readers();
        });
        return;
    }
    scheduler_.cancel(std::exchange(next_entry_timer_, {}));
    wake_readers();
}

// The store may lag behind: the events that it lacks are in memory, and after a crash they are made
// again from the log. So it writes many entries at once.
void EventFeed::store_soon() {
    if (store_ == nullptr || storing_ || suspended_ || stored_index_ >= index_) return;
    // The window is usually full, since only stored entries leave it.
    const bool overflows = window_events_ > 2 * limits::feed_window_events;
    if (overflows || index_ >= stored_index_ + limits::feed_store_batch_entries) {
        store_next();
    } else if (store_timer_ == TimerId()) {
        store_timer_ = scheduler_.call_after_ms(limits::feed_store_delay_ms, [this] {
            store_timer_ = {};
            store_next();
        });
    }
}

void EventFeed::restart(std::uint64_t index) {
    suspended_ = true;
    ++restarts_;
    storing_ = false;
    window_.clear();
    window_events_ = window_bytes_ = 0;
    unstored_bytes_ = 0;
    index_ = window_start_ = stored_index_ = index;
    next_batch_ = std::make_shared<EventBatch>();
    release_waiters();
}

bool EventFeed::has_room() const {
    // Without a store all events stay in memory. While it lacks earlier events it takes no others.
    return store_ == nullptr || suspended_ || unstored_bytes_ < limits::max_unstored_bytes;
}

void EventFeed::resume() {
    suspended_ = false;
    store_next();
}

// A hundred gateways that each ask again after every bid would leave the loop no time for bids.
void EventFeed::wake_readers() {
    const std::int64_t now_us = scheduler_.now_us();
    if (now_us < next_wake_us_) {
        if (wake_timer_ != TimerId()) return;
        wake_timer_ = scheduler_.call_at(next_wake_us_, [this] {
            wake_timer_ = {};
            wake_readers();
        });
        return;
    }
    if (waiters_.size() > limits::feed_readers_at_once) {
        const auto readers = static_cast<std::int64_t>(waiters_.size());
        next_wake_us_ = now_us + readers * limits::feed_us_per_reader;
    }
    release_waiters(index_);
}

void EventFeed::release_waiters(std::uint64_t index) {
    std::list<Waiter> woken;
    for (auto waiter = waiters_.begin(); waiter != waiters_.end();) {
        const auto next = std::next(waiter);
        if (waiter->after < index) woken.splice(woken.end(), waiters_, waiter);
        waiter = next;
    }
    for (auto& waiter : woken) {
        scheduler_.cancel(waiter.timeout);
        read(waiter.after, waiter.max_events, 0, std::move(waiter.callback));
    }
}

void EventFeed::read(std::uint64_t after, std::size_t max_events, std::int64_t wait_ms,
                     Callback callback) {
    if (suspended_) {
        callback({index_, {}, true});
        return;
    }
    if (after < window_start_) {
        read_from_store(after, max_events, std::move(callback));
        return;
    }
    const bool has_events = after < index_;
    if (wait_ms == 0 || (has_events && scheduler_.now_us() >= next_wake_us_)) {
        callback(page_from_window(after, max_events));
        return;
    }
    if (waiters_.size() >= limits::max_feed_waiters) {
        callback({index_, {}, true});
        return;
    }
    waiters_.push_back({after, max_events, std::move(callback), {}});
    const auto waiter = std::prev(waiters_.end());
    waiter->timeout = scheduler_.call_after_ms(wait_ms, [this, waiter] {
        Waiter late = std::move(*waiter);
        waiters_.erase(waiter);
        read(late.after, late.max_events, 0, std::move(late.callback));
    });
    if (has_events) wake_readers();
}

EventFeed::Page EventFeed::page_from_window(std::uint64_t after, std::size_t max_events) const {
    Page page{std::max(after, index_)};
    auto batch = std::partition_point(
        window_.begin(), window_.end(),
        [after](const auto& candidate) { return candidate->last_index() <= after; });
    for (std::size_t bytes = 0; batch != window_.end() && max_events > 0; ++batch) {
        const EventBatch::Part part = (*batch)->part(after, index_, max_events);
        if (!part.json.empty()) page.pieces.push_back(part.json);
        bytes += part.json.size();
        if (bytes >= limits::feed_page_bytes) max_events = 0;
        if (max_events == 0) page.index = part.index;
    }
    return page;
}

void EventFeed::keep_large_page(LargePage page) {
    const auto same = std::find_if(large_pages_.begin(), large_pages_.end(), [&](const auto& kept) {
        return kept.stretch->index == page.stretch->index;
    });
    if (same != large_pages_.end()) {
        if (same->after < page.after) page = *same;
        large_pages_.erase(same);
    }
    large_pages_.push_back(std::move(page));
    if (large_pages_.size() > kept_large_pages) large_pages_.pop_front();
    scheduler_.cancel(large_pages_timer_);
    large_pages_timer_ = scheduler_.call_after_ms(keep_large_pages_ms, [this] {
        large_pages_timer_ = {};
        large_pages_.clear();
    });
}

void EventFeed::read_from_store(std::uint64_t after, std::size_t max_events, Callback callback) {
    const auto kept = std::find_if(large_pages_.begin(), large_pages_.end(), [&](const auto& page) {
        const std::uint64_t last = page.stretch->index;
        const bool fits_limit = after + 1 == last || max_events >= limits::max_feed_page_entries;
        return page.after <= after && after < last && fits_limit;
    });
    if (kept != large_pages_.end()) {
        const auto stretch = kept->stretch;
        keep_large_page(*kept);
        return callback(
            page_with(stretch->index, events_since(stretch->events_json, after + 1, 0)));
    }
    using Found = std::shared_ptr<const EventStore::Stretch>;
    auto finish = lifetime_.guard([this, after, callback](const Found& found) {
        if (!found) return callback(Page{0, {}, true});
        if (found->events_json.size() > large_page_bytes) keep_large_page({after, found});
        callback(page_with(found->index, found->events_json));
    });
    // The task may run after the feed is destroyed, so it does not use `this`.
    const bool queued = executor_->submit([&scheduler = scheduler_, store = store_, after,
                                           max_events, through = window_start_, finish] {
        Found found;
        try {
            found = std::make_shared<EventStore::Stretch>(store->read(after, through, max_events));
        } catch (const std::exception& error) {
            service_logger("auction_service")->error("cannot read events: {}", error.what());
        }
        scheduler.post([finish, found]() mutable { finish(found); });
    });
    if (!queued) callback({index_, {}, true});
}

std::vector<LeftAuction> EventFeed::unstored_archive() const {
    std::vector<LeftAuction> all;
    for (const auto& batch : unstored()) {
        for (const auto& change : batch->archive()) {
            all.insert(all.end(), change.left.begin(), change.left.end());
        }
    }
    return all;
}

std::vector<AuctionId> EventFeed::unstored_recalls() const {
    std::vector<AuctionId> all;
    for (const auto& batch : unstored()) {
        for (const auto& change : batch->archive()) {
            if (change.recalled != 0) all.push_back(change.recalled);
        }
    }
    return all;
}

EventBatches EventFeed::unstored() const {
    const auto is_stored = [this](const auto& batch) {
        return batch->last_index() <= stored_index_;
    };
    const auto first = std::partition_point(window_.begin(), window_.end(), is_stored);
    return {first, window_.end()};
}

// The store has one task at a time. Events that are added meanwhile are in the next one.
void EventFeed::store_next() {
    if (store_ == nullptr || storing_ || suspended_ || stored_index_ >= index_) return;
    auto finish =
        lifetime_.guard([this, index = index_, restarts = restarts_](const std::string& error) {
            if (restarts == restarts_) on_stored(index, error);
        });
    storing_ = executor_->submit(
        [&scheduler = scheduler_, store = store_, batches = unstored(), index = index_, finish] {
            std::string why;
            try {
                store->append(batches, index);
            } catch (const std::exception& error) {
                why = error.what();
            }
            scheduler.post([finish, why]() mutable { finish(why); });
        });
}

void EventFeed::on_stored(std::uint64_t index, const std::string& error) {
    storing_ = false;
    if (error.empty()) {
        for (auto batch = window_.rbegin();
             batch != window_.rend() && (*batch)->last_index() > stored_index_; ++batch) {
            if ((*batch)->last_index() > index) continue;
            unstored_bytes_ -= (*batch)->size_bytes();
            (*batch)->forget_archive();
        }
        stored_index_ = index;
        is_failing_ = false;
        trim_window();
        store_soon();
        return;
    }
    // Events that are not stored stay in the window, so readers miss none.
    if (!std::exchange(is_failing_, true)) {
        service_logger("auction_service")->warn("cannot store events: {}", error);
    }
    if (!has_room() && on_fatal_) {
        service_logger("auction_service")
            ->critical("too many events wait to be stored, so the process ends: {}", error);
        return std::exchange(on_fatal_, nullptr)(error);
    }
    scheduler_.call_after_ms(store_retry_ms, lifetime_.guard([this] { store_next(); }));
}

void EventFeed::trim_window() {
    if (store_ == nullptr) return;
    while ((window_events_ > limits::feed_window_events ||
            window_bytes_ > limits::feed_window_bytes) &&
           window_.front()->last_index() <= stored_index_) {
        window_events_ -= window_.front()->event_count();
        window_bytes_ -= window_.front()->size_bytes();
        window_start_ = window_.front()->last_index();
        window_.pop_front();
    }
}

}  // namespace gavel::auction
