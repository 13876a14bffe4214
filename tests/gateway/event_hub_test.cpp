#include "services/gateway/stream/event_hub.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "common/http/compression.h"
#include "services/contract/limits.h"
#include "tests/gateway/fake_sink.h"
#include "tests/gateway/feed.h"
#include "tests/support/gunzip.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;
using testing::bid;
using testing::created;

struct Streaming {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler, 1'700'000'000'123'999};
    AuctionsView view{scheduler};
    testing::ManualExecutor compression;
    std::unique_ptr<EventHub> hub = std::make_unique<EventHub>(host, view, compression);

    explicit Streaming(bool caught_up = true) {
        view.restart("L");
        if (caught_up) apply(page("L", 0, {}));
    }
    void apply(const FeedPage& feed_page) {
        view.apply(feed_page, [](bool) {});
        scheduler.run_ready();
    }
    std::shared_ptr<FakeSink> subscribe(const std::string& last_event = "",
                                        const StreamShape& shape = {}) {
        auto sink = std::make_shared<FakeSink>();
        subscribe(sink, last_event, shape);
        return sink;
    }
    void subscribe(const std::shared_ptr<FakeSink>& sink, const std::string& last_event = "",
                   const StreamShape& shape = {}) {
        hub->subscribe(sink, shape, StreamEventId::parse(last_event));
    }
    // Two auctions and a few bids, of which two are one entry.
    void add_events() {
        apply(page("L", 2, {created(1, 1, "Lamp", 50), created(2, 2, "Desk", 5)}));
        apply(page("L", 4, {bid(3, 1, "ann", 60), bid(4, 2, "ann", 6), bid(4, 2, "bob", 7)}));
        apply(page("L", 6, {bid(6, 1, "bob", 70)}));
    }
};

std::vector<std::string> ids_of(const std::vector<Frame>& frames) {
    std::vector<std::string> ids;
    for (const auto& frame : frames) ids.push_back(frame.id);
    return ids;
}

const std::vector<std::string> all_ids = {"L-1.0", "L-1.1", "L-2.0", "L-2.1", "L-3.0", "L-3.1",
                                          "L-4.0", "L-4.1", "L-4.2", "L-4.3", "L-6.0", "L-6.1"};

TEST_CASE("a stream begins with a snapshot, which has the id of the last event") {
    Streaming s;
    s.add_events();
    const auto sink = s.subscribe();
    CHECK(sink->text().starts_with("retry: 1"));
    const auto frames = sink->frames();
    REQUIRE(frames.size() == 1);
    CHECK(frames[0].event == "snapshot");
    CHECK(frames[0].id == "L-6.1");
    const json data = parse_json(frames[0].data);
    REQUIRE(data["auctions"].size() == 2);
    CHECK(data["auctions"][0]["name"] == "Lamp");
    CHECK(data["auctions"][0]["current_bid"] == 70);
    REQUIRE(data["events"].size() == 6);
    CHECK(data["events"][0]["event_type"] == "created");
    CHECK(data["events"][5]["payload"] == "bob bid $70.0");
    CHECK_FALSE(data.contains("truncated"));
}

std::vector<Frame> poll(Streaming& s, const std::string& last_event, bool accepts_gzip = false) {
    const PollText text = s.hub->poll({.without_bids = true, .auction_id = {}},
                                      StreamEventId::parse(last_event), accepts_gzip);
    FakeSink decoded;
    decoded.write(std::make_shared<const std::string>(text.is_gzip ? testing::gunzip(text.bytes)
                                                                   : text.bytes));
    return decoded.frames();
}

TEST_CASE("a poll has a snapshot unless it can continue, and ends with a ping") {
    Streaming s;
    s.add_events();
    for (const char* last_event : {"", "other-4.1"}) {
        const auto frames = poll(s, last_event);
        REQUIRE(frames.size() == 2);
        CHECK(frames[0].event == "snapshot");
        CHECK(frames[0].id == "L-6.1");
        CHECK(frames[1].event == "ping");
    }
    const auto frames = poll(s, "L-4.3");
    CHECK(ids_of(frames) == std::vector<std::string>{"L-6.0", "L-6.1", "L-6.1"});
    CHECK(frames.back().event == "ping");
    CHECK(poll(s, "L-1.0", true) == poll(s, "L-1.0"));
}

TEST_CASE("polls end at a mark that moves four times a second, and lose no event") {
    Streaming s;
    s.add_events();
    const auto first = poll(s, "L-4.3");
    s.apply(page("L", 7, {bid(7, 1, "ann", 80)}));
    CHECK(poll(s, "L-4.3") == first);
    CHECK(poll(s, "L-6.1").size() == 1);
    s.scheduler.advance_ms(250);
    CHECK(ids_of(poll(s, "L-6.1")) == std::vector<std::string>{"L-7.0", "L-7.1", "L-7.1"});
}

TEST_CASE("a client that polls counts as a subscriber, and learns of a pause") {
    Streaming s;
    s.add_events();
    s.hub->set_paused(true);
    CHECK(poll(s, "L-4.3").back().data == R"({"paused":true})");
    CHECK(s.hub->has_subscribers());
    s.scheduler.advance_ms(limits::stream_ping_ms);
    CHECK_FALSE(s.hub->has_subscribers());
}

// The reader of a compressed stream.
struct GzipReader {
    std::shared_ptr<FakeSink> sink = std::make_shared<FakeSink>();

    explicit GzipReader(Streaming& s, const std::string& last_event = "",
                        const StreamShape& shape = {}) {
        s.hub->subscribe(sink, shape, StreamEventId::parse(last_event), nullptr, true);
    }
    std::vector<Frame> frames() const {
        FakeSink decoded;
        decoded.write(std::make_shared<const std::string>(testing::gunzip(sink->text())));
        return decoded.frames();
    }
};

TEST_CASE("a compressed stream has the same events") {
    Streaming s;
    s.add_events();
    const auto plain = s.subscribe();
    const GzipReader reader(s);
    const GzipReader returning(s, "L-4.1");
    s.compression.run_all();
    s.scheduler.run_ready();
    s.apply(page("L", 7, {bid(7, 1, "ann", 80)}));
    const auto frames = plain->frames();
    CHECK(frames.size() == 3);
    CHECK(reader.frames() == frames);
    CHECK(returning.frames().size() == 6);
    CHECK(returning.frames().back() == frames.back());
}

TEST_CASE("many events are compressed once for all subscribers of a shape, in any order") {
    Streaming s;
    s.add_events();
    const StreamShape lean{.without_bids = true, .auction_id = {}};
    const auto plain = s.subscribe("L-6.1", lean);
    const GzipReader first(s, "L-6.1", lean);
    for (std::uint64_t quiet = 2; quiet < 100; ++quiet) {
        s.subscribe("L-6.1", {.without_bids = true, .auction_id = quiet});
    }
    const GzipReader of_one_lot(s, "L-6.1", {.without_bids = true, .auction_id = 1});
    const GzipReader last(s, "L-6.1", lean);
    std::vector<Event> bids;
    for (int index = 7; index <= 200; ++index) bids.push_back(bid(index, 1, "ann", 100 + index));
    s.apply(page("L", 200, bids));

    const auto& sent = first.sink->pieces.back();
    CHECK(sent == last.sink->pieces.back());
    CHECK(sent->size() * 5 < plain->pieces.back()->size());
    CHECK(sent->ends_with(gzip_event_end));
    s.apply(page("L", 201, {bid(201, 1, "bob", 400)}));
    const auto frames = plain->frames();
    CHECK(frames.back().id == "L-201.1");
    CHECK(first.frames() == frames);
    CHECK(of_one_lot.frames() == frames);
}

TEST_CASE("a snapshot is compressed once for all who wait, and has all events before they came") {
    Streaming s;
    s.add_events();
    const GzipReader first(s);
    const GzipReader second(s);
    CHECK(s.compression.queued() == 1);
    s.apply(page("L", 7, {bid(7, 1, "ann", 80)}));
    const GzipReader late(s);
    s.compression.run_all();
    s.scheduler.run_ready();
    CHECK(ids_of(first.frames()) == std::vector<std::string>{"L-6.1", "L-7.0", "L-7.1"});
    CHECK(second.frames() == first.frames());
    CHECK(late.frames().empty());
    s.compression.run_all();
    s.scheduler.run_ready();
    CHECK(ids_of(late.frames()) == std::vector<std::string>{"L-7.1"});
    CHECK(ids_of(GzipReader(s).frames()) == std::vector<std::string>{"L-7.1"});
    CHECK(s.compression.queued() == 0);
}

TEST_CASE("a snapshot of a former log is not sent") {
    Streaming s;
    s.add_events();
    const GzipReader reader(s);
    s.view.restart("M");
    s.apply(page("M", 0, {}));
    for (int i = 0; i < 2; ++i) {
        s.compression.run_all();
        s.scheduler.run_ready();
    }
    CHECK(ids_of(reader.frames()) == std::vector<std::string>{"M-0.0"});
}

// Each write to this reader takes ten milliseconds.
struct CostlySink : FakeSink {
    explicit CostlySink(testing::ManualScheduler& its_scheduler) : scheduler(its_scheduler) {}
    void write(std::shared_ptr<const std::string> bytes) override {
        scheduler.pass_ms(10);
        FakeSink::write(std::move(bytes));
        if (const Runnable then = std::exchange(after_write, nullptr)) scheduler.post(then);
    }
    testing::ManualScheduler& scheduler;
    Runnable after_write;
};

TEST_CASE("the pause after a round depends on its time and on the bids that came during it") {
    struct Case {
        int subscribers;
        int bids;
        std::int64_t pause_ms;
    };
    for (const Case& one : {Case{4, 0, 0}, Case{4, 1, 5}, Case{4, 3, 15}, Case{1, 12, 20},
                            Case{2, 12, 40}, Case{4, 12, 50}}) {
        const int subscribers = one.subscribers;
        const int bids = one.bids;
        CAPTURE(subscribers);
        CAPTURE(bids);
        Streaming s;
        std::vector<std::shared_ptr<CostlySink>> sinks;
        for (int i = 0; i < subscribers; ++i) {
            sinks.push_back(std::make_shared<CostlySink>(s.scheduler));
            s.subscribe(sinks.back());
        }
        s.scheduler.advance_ms(1'000);
        const std::size_t pieces = sinks[0]->pieces.size();
        std::uint64_t index = 1;
        const auto add_bid = [&] {
            ++index;
            s.view.apply(page("L", index, {bid(index, 1, "ann", 60 + static_cast<int>(index))}),
                         [](bool) {});
        };
        sinks[0]->after_write = [&, count = bids] {
            for (int i = 0; i < count; ++i) add_bid();
        };
        s.apply(page("L", 1, {created(1, 1, "Lamp", 50)}));
        CHECK(sinks[0]->pieces.size() == pieces + 1);
        add_bid();
        if (one.pause_ms > 0) {
            s.scheduler.advance_ms(one.pause_ms - 1);
            CHECK(sinks[0]->pieces.size() == pieces + 1);
            s.scheduler.advance_ms(1);
        }
        s.scheduler.run_ready();
        for (const auto& sink : sinks) CHECK(sink->pieces.size() == pieces + 2);
        CHECK(sinks[0]->frames().back().id == "L-" + std::to_string(index) + ".1");
    }
}

TEST_CASE("a subscriber that has the events of a round gets newer ones only in the next round") {
    Streaming s;
    s.add_events();
    const auto sink = s.subscribe("L-6.1");
    sink->reading = false;
    s.apply(page("L", 7, {bid(7, 1, "ann", 80)}));
    s.view.apply(page("L", 8, {bid(8, 1, "bob", 90)}), [](bool) {});
    sink->read_on();
    CHECK(ids_of(sink->frames()) == std::vector<std::string>{"L-7.0", "L-7.1"});
    s.scheduler.run_ready();
    CHECK(ids_of(sink->frames()) == std::vector<std::string>{"L-8.0", "L-8.1"});
}

TEST_CASE("without auctions the snapshot has empty lists") {
    Streaming s;
    const auto frames = s.subscribe()->frames();
    REQUIRE(frames.size() == 1);
    CHECK(frames[0].data == R"({"auctions":[],"events":[],"time":1700000000.123})");
    CHECK(frames[0].id == "L-0.0");
}

TEST_CASE("each change is sent as two events, the auction first, with rising ids") {
    Streaming s;
    const auto sink = s.subscribe();
    sink->frames();
    s.add_events();
    const auto frames = sink->frames();
    CHECK(ids_of(frames) == all_ids);
    for (std::size_t i = 0; i < frames.size(); ++i) {
        CHECK(frames[i].event == (i % 2 == 0 ? "auction" : "history"));
    }
    CHECK(parse_json(frames[6].data)["current_bid"] == 6);  // as it was, not as it is
    CHECK(parse_json(frames[8].data)["current_bid"] == 7);
}

TEST_CASE("a returning subscriber gets exactly the events after its Last-Event-ID") {
    Streaming s;
    const auto watched = s.subscribe();
    watched->frames();
    s.add_events();
    const auto all = watched->frames();
    for (std::size_t i = 0; i < all.size(); ++i) {
        const auto sink = s.subscribe(all[i].id);
        CHECK(sink->frames() ==
              std::vector<Frame>(all.begin() + static_cast<std::ptrdiff_t>(i) + 1, all.end()));
    }
    CHECK(s.subscribe("L-0.0")->frames() == all);
    CHECK(s.subscribe("L-5.0")->frames() == std::vector<Frame>(all.end() - 2, all.end()));
}

TEST_CASE("the id of a snapshot works as Last-Event-ID") {
    Streaming s;
    s.add_events();
    const auto id = s.subscribe()->frames().at(0).id;
    s.apply(page("L", 7, {bid(7, 1, "cy", 80)}));
    CHECK(ids_of(s.subscribe(id)->frames()) == std::vector<std::string>{"L-7.0", "L-7.1"});
}

TEST_CASE("a Last-Event-ID of another log, or an invalid one, leads to a snapshot") {
    Streaming s;
    s.add_events();
    for (const auto* id : {"M-3.1", "", "nonsense", "L-999999999.0", "L-18446744073709551615.0"}) {
        CAPTURE(id);
        const auto frames = s.subscribe(id)->frames();
        REQUIRE(frames.size() == 1);
        CHECK(frames[0].event == "snapshot");
    }
}

TEST_CASE("a subscriber that has missed more than the size of a snapshot gets a snapshot") {
    Streaming s;
    const auto early = s.subscribe()->frames().at(0).id;
    FeedPage feed_page{"L", 0, {}};
    const std::string long_name(5'000, 'x');
    for (std::uint64_t i = 1; i <= 2'000; ++i) {
        feed_page.events.push_back(created(i, i, long_name, 1));
    }
    feed_page.index = 2'000;
    s.apply(numbered(feed_page));
    CHECK(s.subscribe(early)->frames().at(0).event == "snapshot");
    CHECK(s.subscribe("L-1999.1")->frames().size() == 2);
}

TEST_CASE("a subscriber that stops reading continues at its position") {
    Streaming s;
    const auto slow = s.subscribe();
    const auto quick = s.subscribe();
    slow->frames();
    quick->frames();
    slow->reading = false;
    s.add_events();
    s.add_events();  // repeated: nothing new
    s.apply(page("L", 7, {bid(7, 1, "cy", 80)}));
    CHECK(quick->frames().size() == all_ids.size() + 2);
    CHECK(slow->pieces.size() == 4);  // advice, snapshot and its end, the first page
    slow->read_on();
    auto expected = all_ids;
    expected.emplace_back("L-7.0");
    expected.emplace_back("L-7.1");
    CHECK(ids_of(slow->frames()) == expected);
    CHECK(s.hub->counters().disconnected_slow == 0);
}

TEST_CASE("a subscriber that is too slow is disconnected, and gets a snapshot when it returns") {
    Streaming s;
    const auto slow = s.subscribe();
    const auto quick = s.subscribe();
    slow->frames();
    quick->frames();
    slow->reading = false;
    s.apply(page("L", 1, {created(1, 1, "Lamp", 1)}));
    const std::uint64_t changes = limits::stream_window_events / 2 + 5;
    for (std::uint64_t i = 2; i < changes; i += 1'000) {
        FeedPage feed_page{"L", i + 999, {}};
        for (std::uint64_t j = i; j < i + 1'000; ++j) {
            feed_page.events.push_back(testing::closed(j, 1, "", 1));
        }
        s.apply(numbered(feed_page));
        quick->frames();
    }
    CHECK(slow->closed);
    CHECK(slow->discarded);
    CHECK(s.hub->counters().disconnected_slow == 1);
    CHECK(s.hub->counters().subscribers == 1);
    CHECK_FALSE(quick->closed);
    CHECK(s.subscribe("L-0.0")->frames().at(0).event == "snapshot");
}

TEST_CASE("a subscriber can follow one auction") {
    Streaming s;
    s.apply(page("L", 2, {created(1, 1, "Lamp", 50), created(2, 2, "Desk", 5)}));
    const auto desk = s.subscribe("", {.auction_id = 2});
    const json snapshot = parse_json(desk->frames().at(0).data);
    REQUIRE(snapshot["auctions"].size() == 1);
    CHECK(snapshot["auctions"][0]["id"] == "2");
    CHECK(snapshot["events"].size() == 1);
    s.apply(page("L", 4, {bid(3, 1, "ann", 60), bid(4, 2, "ann", 6), bid(4, 2, "bob", 7)}));
    CHECK(ids_of(desk->frames()) == std::vector<std::string>{"L-4.0", "L-4.1", "L-4.2", "L-4.3"});
    CHECK(ids_of(s.subscribe("L-4.1", {.auction_id = 2})->frames()) ==
          std::vector<std::string>{"L-4.2", "L-4.3"});
    CHECK(parse_json(s.subscribe("", {.auction_id = 99})->frames().at(0).data)["auctions"].empty());
    desk->frames();
    s.apply(page("L", 5, {bid(5, 1, "cy", 80)}));
    CHECK(desk->frames().empty());
}

TEST_CASE("a ping follows after 5 seconds without an event, not before") {
    Streaming s;
    const auto sink = s.subscribe();
    sink->frames();
    s.scheduler.advance_ms(limits::stream_ping_ms - 1'000);
    CHECK(sink->frames().empty());
    s.scheduler.advance_ms(1'600);
    REQUIRE(sink->frames() == std::vector<Frame>{{"", "ping", "{}"}});
    s.scheduler.advance_ms(3'000);
    s.apply(page("L", 1, {created(1, 1, "Lamp", 50)}));
    sink->frames();
    s.scheduler.advance_ms(3'000);
    CHECK(sink->frames().empty());  // the silence began anew
    s.scheduler.advance_ms(3'000);
    CHECK(sink->frames().size() == 1);
}

TEST_CASE("pings say when bidding is paused and when it continues") {
    Streaming s;
    const auto sink = s.subscribe();
    sink->frames();
    s.hub->set_paused(true);
    s.scheduler.advance_ms(1'000);
    CHECK(sink->frames() == std::vector<Frame>{{"", "ping", R"({"paused":true})"}});
    const auto late = s.subscribe("L-0.0");
    s.scheduler.advance_ms(1'000);
    CHECK(late->frames().back() == Frame{"", "ping", R"({"paused":true})"});
    CHECK(sink->frames().empty());
    s.hub->set_paused(false);
    s.scheduler.advance_ms(1'000);
    CHECK(sink->frames() == std::vector<Frame>{{"", "ping", "{}"}});
    CHECK(late->frames() == std::vector<Frame>{{"", "ping", "{}"}});
}

TEST_CASE("a subscriber that does not read gets no ping") {
    Streaming s;
    const auto sink = s.subscribe();
    sink->reading = false;
    s.apply(page("L", 1, {created(1, 1, "Lamp", 50)}));
    const auto pieces = sink->pieces.size();
    s.scheduler.advance_ms(60'000);
    CHECK(sink->pieces.size() == pieces);
}

TEST_CASE("events that another gateway has already sent are not sent again") {
    Streaming s;
    s.apply(page("L", 2, {created(1, 1, "Lamp", 50), created(2, 2, "Desk", 5)}));
    const auto sink = s.subscribe("L-4.1");
    CHECK(sink->frames().empty());
    s.apply(page("L", 3, {bid(3, 1, "ann", 60)}));
    CHECK(sink->frames().empty());
    s.apply(page("L", 4, {bid(4, 2, "ann", 6), bid(4, 2, "bob", 7)}));
    CHECK(ids_of(sink->frames()) == std::vector<std::string>{"L-4.2", "L-4.3"});
    s.apply(page("L", 5, {bid(5, 1, "cy", 80)}));
    CHECK(ids_of(sink->frames()) == std::vector<std::string>{"L-5.0", "L-5.1"});
}

TEST_CASE("a slow subscriber from a gateway that was ahead misses no event") {
    Streaming s;
    s.apply(page("L", 1, {created(1, 1, "Lamp", 50)}));
    const auto sink = std::make_shared<FakeSink>();
    sink->reading = false;
    s.subscribe(sink, "L-2.1");
    s.apply(page("L", 2, {bid(2, 1, "ann", 60)}));
    s.apply(page("L", 3, {bid(3, 1, "bob", 70)}));
    s.apply(page("L", 4, {bid(4, 1, "cy", 80)}));
    sink->read_on();
    CHECK(ids_of(sink->frames()) == std::vector<std::string>{"L-3.0", "L-3.1", "L-4.0", "L-4.1"});
}

TEST_CASE("when the log changes, every subscriber gets a new snapshot") {
    Streaming s;
    const auto sink = s.subscribe();
    const auto slow = s.subscribe();
    slow->reading = false;
    s.add_events();
    sink->frames();
    s.view.restart("M");
    CHECK(sink->frames().empty());
    s.apply(page("M", 1, {created(1, 5, "Vase", 9)}));
    auto frames = sink->frames();
    REQUIRE(frames.size() == 1);
    CHECK(frames[0].event == "snapshot");
    CHECK(frames[0].id == "M-1.1");
    CHECK(parse_json(frames[0].data)["auctions"].size() == 1);
    slow->read_on();
    frames = slow->frames();
    CHECK(frames.back().id == "M-1.1");
    CHECK(frames.back().event == "snapshot");
    s.apply(page("M", 2, {bid(2, 5, "ann", 10)}));
    CHECK(ids_of(sink->frames()) == std::vector<std::string>{"M-2.0", "M-2.1"});
    CHECK(ids_of(slow->frames()) == std::vector<std::string>{"M-2.0", "M-2.1"});
}

TEST_CASE("nothing is sent before the view has caught up") {
    Streaming s(false);
    auto feed_page = page("L", 1, {created(1, 1, "Lamp", 50)});
    feed_page.head = 2;
    s.apply(feed_page);
    const auto sink = s.subscribe();
    CHECK(sink->frames().empty());
    s.apply(page("L", 2, {created(2, 2, "Desk", 5)}));
    CHECK(parse_json(sink->frames().at(0).data)["auctions"].size() == 2);
}

TEST_CASE("subscribers at the same position share the same text") {
    Streaming s;
    const auto one = s.subscribe();
    const auto two = s.subscribe();
    s.add_events();
    REQUIRE(one->pieces.size() == 6);
    REQUIRE(two->pieces.size() == 6);
    for (const std::size_t i : {1, 3, 4, 5}) CHECK(one->pieces[i] == two->pieces[i]);
    CHECK(s.subscribe()->pieces[1] == s.subscribe()->pieces[1]);
}

TEST_CASE("a snapshot is limited to the newest auctions, and says so") {
    Streaming s;
    SUBCASE("in number") {
        FeedPage feed_page{"L", 0, {}};
        for (std::uint64_t i = 1; i <= limits::snapshot_auctions + 5; ++i) {
            feed_page.events.push_back(created(i, i, "x", 1));
        }
        feed_page.index = feed_page.events.size();
        s.apply(numbered(feed_page));
        const json data = parse_json(s.subscribe()->frames().at(0).data);
        CHECK(data["truncated"] == true);
        REQUIRE(data["auctions"].size() == limits::snapshot_auctions);
        CHECK(data["auctions"][0]["id"] == "6");
        CHECK(data["auctions"].back()["id"] == std::to_string(limits::snapshot_auctions + 5));
        CHECK(data["events"].size() == limits::snapshot_events);
    }
    SUBCASE("in bytes") {
        FeedPage feed_page{"L", 900, {}};
        for (std::uint64_t i = 1; i <= 900; ++i) {
            feed_page.events.push_back(created(i, i, "x", 1));
            feed_page.events.owned().back().description = std::string(10'000, 'd');
        }
        s.apply(numbered(feed_page));
        const auto frames = s.subscribe()->frames();
        CHECK(frames.at(0).data.size() < limits::snapshot_bytes + 1'000'000);
        const json data = parse_json(frames.at(0).data);
        CHECK(data["truncated"] == true);
        CHECK(data["auctions"].size() > 700);
        CHECK(data["auctions"].back()["id"] == "900");
    }
}

TEST_CASE("a subscriber that disconnects during a write is removed") {
    Streaming s;
    const auto gone = s.subscribe();
    const auto other = s.subscribe();
    other->frames();
    gone->gone_at_write = true;
    s.add_events();
    CHECK(s.hub->counters().subscribers == 1);
    CHECK(other->frames().size() == all_ids.size());
    const auto at_once = std::make_shared<FakeSink>();
    at_once->gone_at_write = true;
    s.subscribe(at_once);
    CHECK(s.hub->counters().subscribers == 1);
}

TEST_CASE("the place of a subscriber that disconnects is free again") {
    Streaming s;
    const auto subscribe = [&s](const std::string& client) {
        auto place = s.hub->take_place(client);
        REQUIRE(place != nullptr);
        const auto sink = std::make_shared<FakeSink>();
        s.hub->subscribe(sink, {}, {}, std::move(place));
        return sink;
    };
    std::vector<std::shared_ptr<FakeSink>> sinks;
    while (s.hub->take_place("greedy") != nullptr) sinks.push_back(subscribe("greedy"));
    CHECK(sinks.size() == limits::max_subscribers * 2 / 3);
    subscribe("another");
    sinks.back()->leave();
    CHECK(s.hub->take_place("greedy") != nullptr);
    CHECK(s.hub->counters().subscribers == sinks.size());
    CHECK(s.hub->counters().delivered_bytes > 0);
}

const StreamShape without_bids{.without_bids = true, .auction_id = {}};

TEST_CASE("a stream with ?lean=1 has bid_count instead of bids, and the values of payloads") {
    Streaming s;
    s.add_events();
    const auto full = s.subscribe();
    const auto sink = s.subscribe("", without_bids);
    auto frames = sink->frames();
    REQUIRE(frames.size() == 1);
    const json snapshot = parse_json(frames[0].data);
    CHECK(snapshot["auctions"][0]["bid_count"] == 2);
    CHECK_FALSE(snapshot["auctions"][0].contains("bids"));
    json events = parse_json(full->frames().at(0).data)["events"];
    for (const auto& [place, bidder, amount] :
         {std::tuple(2, "ann", 60), {3, "ann", 6}, {4, "bob", 7}, {5, "bob", 70}}) {
        events[place].update({{"bidder", bidder}, {"amount", amount}});
    }
    CHECK(snapshot["events"] == events);
    s.apply(page("L", 7, {bid(7, 1, "cy", 80)}));
    frames = sink->frames();
    const auto full_frames = full->frames();
    REQUIRE(ids_of(frames) == ids_of(full_frames));
    json expected = parse_json(full_frames[0].data);
    expected.erase("bids");
    expected["bid_count"] = 3;
    expected["lot"] = 1;
    CHECK(parse_json(frames[0].data) == expected);
    expected = parse_json(full_frames[1].data);
    CHECK(expected.size() == 4);
    expected.update({{"bidder", "cy"}, {"amount", 80}});
    CHECK(parse_json(frames[1].data) == expected);
}

TEST_CASE("a stream without bids skips outdated states, but no history event") {
    Streaming s;
    const auto sink = s.subscribe("", without_bids);
    sink->frames();
    sink->reading = false;
    s.apply(page("L", 2, {created(1, 1, "Lamp", 50), created(2, 2, "Desk", 5)}));
    for (std::uint64_t i = 3; i <= 1'000; ++i) {
        s.apply(page("L", i, {bid(i, 1 + i % 2, "ann", static_cast<std::int64_t>(100 + i))}));
    }
    CHECK(s.hub->counters().queued_bytes > 0);
    sink->read_on();
    const auto frames = sink->frames();
    std::vector<std::string> states;
    std::size_t history = 0;
    for (const auto& frame : frames) {
        if (frame.event == "history") ++history;
        if (frame.event == "auction") states.push_back(frame.id);
    }
    CHECK(history == 1'000);
    // The first two were sent before it stopped reading.
    CHECK(states == std::vector<std::string>{"L-1.0", "L-2.0", "L-999.0", "L-1000.0"});
    CHECK(parse_json(frames[frames.size() - 2].data)["bid_count"] == 499);
    CHECK(s.hub->counters().coalesced == 996);
}

TEST_CASE("a stream without bids resumes after any event without repeating history events") {
    Streaming s;
    s.add_events();
    const std::vector<std::string> history = {"L-1.1", "L-2.1", "L-3.1", "L-4.1", "L-4.3", "L-6.1"};
    for (std::size_t i = 0; i < history.size(); ++i) {
        std::vector<std::string> received;
        for (const auto& frame : s.subscribe(history[i], without_bids)->frames()) {
            if (frame.event == "history") received.push_back(frame.id);
        }
        CHECK(received == std::vector<std::string>(
                              history.begin() + static_cast<std::ptrdiff_t>(i) + 1, history.end()));
    }
    CHECK(ids_of(s.subscribe("L-4.0", without_bids)->frames()) ==
          std::vector<std::string>{"L-4.1", "L-4.2", "L-4.3", "L-6.0", "L-6.1"});
}

TEST_CASE("a stream without bids of one auction has only its events") {
    Streaming s;
    const auto sink = s.subscribe("", {.without_bids = true, .auction_id = 2});
    sink->frames();
    s.add_events();
    const auto frames = sink->frames();
    CHECK(ids_of(frames) == std::vector<std::string>{"L-2.0", "L-2.1", "L-4.1", "L-4.2", "L-4.3"});
    CHECK(parse_json(frames[3].data)["bid_count"] == 2);
}

TEST_CASE(
    "each subscriber gets each event once, although a round takes several turns of the loop") {
    Streaming s;
    std::vector<std::shared_ptr<FakeSink>> sinks;
    for (int i = 0; i < 1'000; ++i) {
        sinks.push_back(s.subscribe());
        sinks.back()->frames();
    }
    // Both pages come before the first round, which sends them together.
    s.view.apply(page("L", 1, {created(1, 1, "Lamp", 50)}), [](bool) {});
    CHECK(sinks.front()->frames().empty());
    s.view.apply(page("L", 2, {bid(2, 1, "ann", 60)}), [](bool) {});
    // Subscribers that come or go do not disturb the round.
    sinks[500]->leave();
    sinks[999]->leave();
    const auto late = s.subscribe();
    s.scheduler.run_ready();
    for (const auto& sink : sinks) {
        if (!sink->closed) CHECK(sink->frames().size() == 4);
    }
    CHECK(late->frames().size() == 1);
    CHECK(s.hub->counters().delivered_events == 1'001 + 998 * 4);
}

TEST_CASE("callbacks of sinks that outlive the hub have no effect") {
    Streaming s;
    const auto sink = s.subscribe();
    sink->reading = false;
    s.add_events();
    s.hub = nullptr;
    sink->read_on();
    sink->leave();
    s.apply(page("L", 9, {bid(9, 1, "zoe", 99)}));
    s.scheduler.advance_ms(60'000);
}

StreamShape with_notices(std::optional<std::uint64_t> auction_id = {}) {
    StreamShape shape;
    shape.notices = true;
    shape.auction_id = auction_id;
    return shape;
}

std::vector<std::string> notices_in(const std::vector<Frame>& frames) {
    std::vector<std::string> notices;
    for (const auto& frame : frames) {
        if (frame.event != "notice") continue;
        const auto notice = parse_json(frame.data);
        notices.push_back(std::string(notice["kind"]) + " " + std::string(notice["recipient"]));
    }
    return notices;
}

TEST_CASE("streams with notices have them before the event that causes them") {
    Streaming streaming;
    const auto plain = streaming.subscribe();
    const auto received = streaming.subscribe("", with_notices());
    const auto one_auction = streaming.subscribe("", with_notices(2));
    streaming.add_events();
    const auto frames = received->frames();
    CHECK(notices_in(frames) == std::vector<std::string>{"outbid ann", "outbid ann"});
    for (std::size_t i = 0; i < frames.size(); ++i) {
        if (frames[i].event != "notice") continue;
        // It has no id, so that a client that reconnects between the two gets both again.
        CHECK(frames[i].id.empty());
        CHECK(frames[i + 1].event == "history");
        const std::string id = parse_json(frames[i].data)["event_id"];
        CHECK(id == frames[i + 1].id);
    }
    CHECK(notices_in(one_auction->frames()) == std::vector<std::string>{"outbid ann"});
    CHECK(notices_in(plain->frames()).empty());
}

TEST_CASE("the end of an auction causes won, lost and unsold notices") {
    Streaming streaming;
    const auto received = streaming.subscribe("", with_notices());
    streaming.apply(page("L", 5,
                         {created(1, 1, "Lamp", 50), created(2, 2, "Desk", 5), bid(3, 1, "bob", 60),
                          bid(4, 1, "a\"nn", 61), bid(5, 1, "cem", 62)}));
    streaming.apply(page("L", 7, {testing::closed(6, 1, "cem", 62), testing::ended(7, 2, "", 5)}));
    CHECK(notices_in(received->frames()) == std::vector<std::string>{"outbid bob", "outbid a\"nn",
                                                                     "won cem", "lost a\"nn",
                                                                     "lost bob", "unsold "});
}

TEST_CASE("only the latest bidders get a notice that they lost") {
    Streaming streaming;
    const auto received = streaming.subscribe("", with_notices());
    std::vector<Event> events{created(1, 1, "Lamp", 1)};
    const auto bidders = static_cast<std::uint64_t>(limits::max_streamed_losers) + 5;
    for (std::uint64_t i = 0; i < bidders; ++i) {
        events.push_back(bid(2 + i, 1, "b" + std::to_string(i), static_cast<int>(2 + i)));
    }
    streaming.apply(page("L", 1 + bidders, events));
    const std::string winner = "b" + std::to_string(bidders - 1);
    streaming.apply(page("L", 2 + bidders, {testing::ended(2 + bidders, 1, winner, 9)}));
    const auto notices = notices_in(received->frames());
    const auto lost = [&](const char* name) {
        return std::count(notices.begin(), notices.end(), "lost " + std::string(name));
    };
    CHECK(lost("b5") == 1);
    CHECK(lost("b4") == 0);
    CHECK(std::count(notices.begin(), notices.end(), "won " + winner) == 1);
}

TEST_CASE(
    "a returning subscriber gets missed notices, or a snapshot if there are none for that time") {
    Streaming streaming;
    streaming.add_events();
    const auto first = streaming.subscribe("L-2.1", with_notices());
    CHECK(first->frames().at(0).event == "snapshot");
    streaming.apply(page("L", 7, {bid(7, 1, "ann", 80)}));
    const auto second = streaming.subscribe("L-6.1", with_notices());
    CHECK(notices_in(second->frames()) == std::vector<std::string>{"outbid bob"});
}

}  // namespace
}  // namespace gavel::gateway
