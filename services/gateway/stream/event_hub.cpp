#include "services/gateway/stream/event_hub.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/http/compression.h"

namespace gavel::gateway {
namespace {

constexpr std::int64_t ping_check_ms = 500;
// Served before other tasks of the loop have their turn: less than a millisecond's work.
constexpr int subscribers_per_turn = 256;
// A round of many subscribers keeps all processors busy, and a pause after it leaves time for bids
// and reads. It takes so long for each change that came during the round, since only more bids need
// more time. It is never longer than the round multiplied by the factor.
constexpr std::int64_t pause_us_per_change = 5'000;
constexpr std::int64_t pause_factor = 2;
constexpr std::int64_t max_pause_us = 50'000;
// How long a browser waits before it connects again. The jitter spreads the connections after a
// restart.
constexpr int retry_ms = 1'000;
constexpr int retry_jitter_ms = 500;

}  // namespace

FairShare::Place StreamQuota::take(FairShare::Place place, const std::string& address,
                                   const std::string& user) {
    // All guests in a hall have one address, so a stream of a known user counts only for her.
    const bool has_account = !user.empty();
    const std::string name = has_account ? '@' + user : address;
    std::size_t& count = (*streams_)[name];
    if (count >= (has_account ? limits::max_streams_of_account : limits::max_streams_of_address)) {
        return nullptr;
    }
    ++count;
    return {streams_.get(), [streams = streams_, place = std::move(place), name](const void*) {
                const auto found = streams->find(name);
                if (--found->second == 0) streams->erase(found);
            }};
}

EventHub::EventHub(Host& host, AuctionsView& view, Executor& compression,
                   std::size_t max_subscribers, ServiceClient* auctions)
    : host_(host),
      scheduler_(host.loop()),
      view_(view),
      compression_(compression),
      max_subscribers_(max_subscribers),
      lot_streams_(host, view, auctions) {
    view_.listen(this);
    ping_timer_ = scheduler_.call_after_ms(ping_check_ms, [this] { ping_subscribers(); });
}

EventHub::~EventHub() {
    view_.listen(nullptr);
    scheduler_.cancel(ping_timer_);
    scheduler_.cancel(round_timer_);
}

EventHub::Counters EventHub::counters() const {
    Counters counters = counters_;
    counters.subscribers = subscribers_.size();
    for (const auto& subscriber : subscribers_) {
        counters.queued_bytes += subscriber.sink->queued_bytes();
    }
    lot_streams_.add_to(counters);
    return counters;
}

std::int64_t EventHub::next_retry_ms() {
    return retry_ms + ++last_subscriber_ * 7919 % retry_jitter_ms;
}

void EventHub::subscribe_viewer(std::shared_ptr<StreamSink> sink, ViewerRequest request,
                                FairShare::Place place) {
    if (!notices_since_) notices_since_ = window_.end();
    lot_streams_.subscribe(std::move(sink), std::move(request), std::move(place), next_retry_ms());
}

void EventHub::subscribe(std::shared_ptr<StreamSink> sink, const StreamShape& shape,
                         const std::optional<StreamEventId>& last_event, FairShare::Place place,
                         bool is_gzip) {
    if (shape.notices && !notices_since_) notices_since_ = window_.end();
    const auto subscriber = subscribers_.emplace(subscribers_.end());
    subscriber->sink = std::move(sink);
    subscriber->place = std::move(place);
    subscriber->shape = shape;
    subscriber->is_gzip = is_gzip;
    subscriber->next_serial = window_.end();
    subscriber->round = round_;
    if (last_event) resume(*subscriber, *last_event);
    subscriber->sink->on_close(lifetime_.guard([this, subscriber] { remove(subscriber); }));
    subscriber->sink->on_drain(lifetime_.guard([this, subscriber] { on_drain(subscriber); }));
    Text first = retry_line(next_retry_ms());
    if (is_gzip) {
        first = std::make_shared<const std::string>(std::string(gzip_head) +
                                                    gzip_part(*first, Effort::none));
    }
    ++in_use_;
    send_coded(subscriber, std::move(first));
    --in_use_;
    pump(subscriber);
}

PollText EventHub::poll(const StreamShape& shape, const std::optional<StreamEventId>& last_event,
                        bool accepts_gzip) {
    if (shape.notices && !notices_since_) notices_since_ = window_.end();
    Subscriber client;
    client.shape = shape;
    if (last_event) resume(client, *last_event);
    if (client.wants_snapshot) {
        // ResponseCompression compresses a snapshot, on its own thread.
        return {*snapshot_for(client).text + snapshot_end(host_.wall_clock_us()) +
                *ping_text(is_paused_)};
    }
    return polls_.from(client.next_serial, {shape, accepts_gzip, is_paused_}, scheduler_.now_us());
}

// Continues after the last event, if the window has everything that followed it.
void EventHub::resume(Subscriber& subscriber, const StreamEventId& last_event) {
    const StreamPosition position = last_event.position;
    if (last_event.log_id != view_.log_part_at(position.index)) return;
    if (position.index > view_.index()) {
        // Another gateway was ahead of this one, which will catch up.
        if (position.index - view_.index() >= limits::stream_window_events) return;
        subscriber.skip_through = position;
        subscriber.next_serial = window_.end();
        subscriber.wants_snapshot = false;
        return;
    }
    const auto serial = window_.after(position);
    if (!serial || (subscriber.shape.notices && *serial < *notices_since_)) return;
    // A snapshot is shorter than many events with bids. Events without bids are always short.
    const bool is_short =
        subscriber.shape.without_bids || window_.bytes_since(*serial) <= limits::snapshot_bytes;
    if (!is_short) return;
    subscriber.next_serial = *serial;
    subscriber.wants_snapshot = false;
}

void EventHub::on_event(const Event& event, const AuctionDocument& auction) {
    if (notices_since_) notices_.add(event, auction);
    window_.add(event, auction);
    lot_streams_.on_event(event, auction);
}

void EventHub::on_page_end() {
    snapshots_ = {};
    if (notices_since_) notices_.finish_entry();
    lot_streams_.on_page_end();
    if (view_.caught_up()) request_round();
}

void EventHub::request_round() {
    if (std::exchange(in_round_, true)) {
        another_round_ = true;
    } else {
        schedule_round();
    }
}

// A round never begins at once: the answers to the bids of this turn are sent first.
void EventHub::schedule_round() {
    auto begin = lifetime_.guard([this] { begin_round(); });
    if (scheduler_.now_us() >= next_round_us_) {
        scheduler_.post(std::move(begin));
    } else {
        round_timer_ = scheduler_.call_at(next_round_us_, std::move(begin));
    }
}

void EventHub::begin_round() {
    another_round_ = false;
    ++round_;
    round_began_us_ = scheduler_.now_us();
    round_began_at_ = window_.end();
    next_in_round_ = subscribers_.begin();
    continue_round();
}

void EventHub::continue_round() {
    if (next_in_round_ == subscribers_.end()) {
        finish_round();
        return;
    }
    ++in_use_;
    for (int i = 0; i < subscribers_per_turn && next_in_round_ != subscribers_.end(); ++i) {
        if (next_in_round_->round == round_) {  // send() moves subscribers to the end
            next_in_round_ = subscribers_.end();
            break;
        }
        const auto subscriber = next_in_round_++;
        subscriber->round = round_;
        pump(subscriber);
    }
    --in_use_;
    if (in_use_ == 0) gone_.clear();
    // After the writes that the loop does at the end of this turn, which take most of the time.
    scheduler_.post(lifetime_.guard([this] { continue_round(); }));
}

void EventHub::finish_round() {
    const std::int64_t now_us = scheduler_.now_us();
    // Each change has two events in the window.
    const auto changes = static_cast<std::int64_t>((window_.end() - round_began_at_) / 2);
    next_round_us_ = now_us + std::min({changes * pause_us_per_change,
                                        pause_factor * (now_us - round_began_us_), max_pause_us});
    in_round_ = another_round_;
    if (in_round_) schedule_round();
}

void EventHub::on_restart() {
    window_.restart(view_.log_id(), view_.index());
    notices_.clear();
    lot_streams_.on_restart();
    chunks_.clear();
    polls_.clear();
    snapshots_ = {};
    compressed_ = {};
    ++restarts_;
    for (auto& subscriber : subscribers_) {
        subscriber.wants_snapshot = true;
        subscriber.next_serial = window_.end();
        subscriber.skip_through.reset();
    }
}

void EventHub::pump(Subscribers::iterator subscriber) {
    ++in_use_;
    while (!subscriber->gone && pump_once(subscriber)) {
    }
    --in_use_;
    if (in_use_ == 0) gone_.clear();
}

// Newer events wait for the next round. If each drained subscriber got them at once, all would be
// served in every turn of a busy loop, and each step of a bid would wait for thousands of sends.
void EventHub::on_drain(Subscribers::iterator subscriber) {
    if (subscriber->wants_snapshot || subscriber->next_serial < round_began_at_) pump(subscriber);
}

bool EventHub::pump_once(Subscribers::iterator subscriber) {
    if (!view_.caught_up()) return false;
    if (!subscriber->wants_snapshot && subscriber->next_serial < window_.first()) {
        ++counters_.disconnected_slow;
        subscriber->sink->close(true);
        return false;
    }
    if (subscriber->sink->queued_bytes() > 0) return false;
    if (subscriber->wants_snapshot) {
        const Snapshot snapshot = snapshot_for(*subscriber);
        if (snapshot.text == nullptr) return false;  // a round follows
        subscriber->wants_snapshot = false;
        subscriber->next_serial = snapshot.end;
        ++counters_.delivered_events;
        send_coded(subscriber, snapshot.text);
        if (subscriber->gone) return false;
        send(subscriber, std::make_shared<const std::string>(snapshot_end(host_.wall_clock_us())));
        return true;
    }
    if (subscriber->skip_through) {
        subscriber->next_serial = window_.after(*subscriber->skip_through).value_or(window_.end());
        if (view_.index() >= subscriber->skip_through->index) subscriber->skip_through.reset();
    }
    if (subscriber->next_serial >= window_.end()) return false;
    const auto& chunk =
        chunks_.from(subscriber->next_serial, subscriber->shape, subscriber->is_gzip);
    subscriber->next_serial = chunk.to;
    counters_.coalesced += chunk.coalesced;
    counters_.delivered_events += chunk.events;
    if (chunk.text != nullptr) send_coded(subscriber, chunk.text);
    return true;
}

void EventHub::send(Subscribers::iterator subscriber, const Text& text) {
    if (!subscriber->is_gzip) return send_coded(subscriber, text);
    if (last_plain_ != text) {
        last_coded_ = std::make_shared<const std::string>(gzip_part(*text, Effort::none));
        last_plain_ = text;
    }
    send_coded(subscriber, last_coded_);
}

void EventHub::send_coded(Subscribers::iterator subscriber, Text text) {
    subscriber->last_sent_us = scheduler_.now_us();
    counters_.delivered_bytes += text->size();
    if (next_in_round_ == subscriber) ++next_in_round_;
    subscribers_.splice(subscribers_.end(), subscribers_, subscriber);
    subscriber->sink->write(std::move(text));
}

void EventHub::remove(Subscribers::iterator subscriber) {
    subscriber->gone = true;
    if (next_in_round_ == subscriber) ++next_in_round_;
    gone_.splice(gone_.end(), subscribers_, subscriber);
    if (in_use_ == 0) gone_.clear();
}

EventHub::Snapshot EventHub::snapshot_for(const Subscriber& subscriber) {
    const StreamShape& shape = subscriber.shape;
    if (shape.is_of_all()) {
        return subscriber.is_gzip ? compressed_snapshot(subscriber)
                                  : snapshot_of_all(shape.without_bids);
    }
    std::string text = snapshot_frame(view_, window_, shape);
    if (subscriber.is_gzip) text = gzip_part(text, Effort::fast);
    return {std::make_shared<const std::string>(std::move(text)), window_.end()};
}

EventHub::Snapshot EventHub::snapshot_of_all(bool without_bids) {
    Snapshot& shared = snapshots_[without_bids ? 1 : 0];
    if (shared.text == nullptr) {
        StreamShape shape;
        shape.without_bids = without_bids;
        shared = {std::make_shared<const std::string>(snapshot_frame(view_, window_, shape)),
                  window_.end()};
    }
    return shared;
}

EventHub::Snapshot EventHub::compressed_snapshot(const Subscriber& subscriber) {
    const bool without_bids = subscriber.shape.without_bids;
    const std::size_t kind = without_bids ? 1 : 0;
    const Snapshot& newest = compressed_[kind];
    const bool fits = newest.text != nullptr && newest.end >= subscriber.next_serial &&
                      newest.end >= window_.first();
    if (fits) return newest;
    if (std::exchange(is_compressing_[kind], true)) return {};
    auto finish = lifetime_.guard([this, kind, restarts = restarts_](Snapshot compressed) {
        is_compressing_[kind] = false;
        if (restarts == restarts_) compressed_[kind] = std::move(compressed);
        request_round();
    });
    const bool queued = compression_.submit([&scheduler = scheduler_, finish = std::move(finish),
                                             snapshot = snapshot_of_all(without_bids)]() mutable {
        snapshot.text =
            std::make_shared<const std::string>(gzip_part(*snapshot.text, Effort::fast));
        scheduler.post([finish = std::move(finish), snapshot = std::move(snapshot)]() mutable {
            finish(std::move(snapshot));
        });
    });
    if (!queued) is_compressing_[kind] = false;  // the next round tries again
    return {};
}

void EventHub::ping_subscribers() {
    const std::int64_t now_us = scheduler_.now_us();
    ++in_use_;
    // send() moves subscribers to the end, so each is visited once.
    auto next = subscribers_.begin();
    for (auto left = subscribers_.size(); left > 0 && next != subscribers_.end(); --left) {
        const auto subscriber = next++;
        const std::int64_t silence_ms =
            subscriber->shape.has_quick_pings ? ping_check_ms : limits::stream_ping_ms;
        const bool needs_ping = subscriber->last_sent_us <= now_us - silence_ms * 1000 ||
                                subscriber->knows_pause != is_paused_;
        if (!needs_ping || subscriber->sink->queued_bytes() > 0) continue;
        subscriber->knows_pause = is_paused_;
        send(subscriber, ping_text(is_paused_));
    }
    --in_use_;
    gone_.clear();
    ping_timer_ = scheduler_.call_after_ms(ping_check_ms, [this] { ping_subscribers(); });
}

}  // namespace gavel::gateway
