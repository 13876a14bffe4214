#include "services/auction/house/event_feed.h"

#include <algorithm>

#include "common/logging/logging.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t store_retry_ms = 500;

// So that the text of a batch is not copied often while it grows.
constexpr std::size_t full_batch_bytes = 64 * 1024;

}  // namespace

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
    for (const auto& waiter : waiters_) scheduler_.cancel(waiter.timeout);
}

EventBatch& EventFeed::next_batch() {
    if (next_batch_->size_bytes() >= full_batch_bytes) close_batch();
    return *next_batch_;
}

void EventFeed::close_batch() {
    if (next_batch_->is_empty()) return;
    window_events_ += next_batch_->event_count();
    window_bytes_ += next_batch_->size_bytes();
    unstored_bytes_ += next_batch_->size_bytes();
    window_.push_back(std::exchange(next_batch_, std::make_shared<EventBatch>()));
}

void EventFeed::publish(std::uint64_t index) {
    index_ = index;
    close_batch();
    store_soon();
    trim_window();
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

void EventFeed::read_from_store(std::uint64_t after, std::size_t max_events, Callback callback) {
    // The task may run after the feed is destroyed, so it does not use `this`.
    const bool queued =
        executor_->submit([&scheduler = scheduler_, store = store_, after, max_events,
                           through = window_start_, finish = lifetime_.guard(callback)] {
            std::optional<EventStore::Stretch> found;
            try {
                found = store->read(after, through, max_events);
            } catch (const std::exception& error) {
                service_logger("auction_service")->error("cannot read events: {}", error.what());
            }
            scheduler.post([finish, found = std::move(found)]() mutable {
                if (!found) return finish(Page{0, {}, true});
                Page page{found->index};
                if (!found->events_json.empty()) page.pieces = {found->events_json};
                finish(page);
            });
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
