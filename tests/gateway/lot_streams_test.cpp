#include "services/gateway/stream/lot_streams.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "services/gateway/stream/event_hub.h"
#include "tests/gateway/fake_sink.h"
#include "tests/gateway/feed.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/gunzip.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::gateway {
namespace {

using Seen = std::vector<std::string>;

// The sale 7 with the timed lots 1 to 20, and the live lot 21.
struct Viewing {
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler, 1'700'000'000'000'000};
    AuctionsView view{scheduler};
    testing::ManualExecutor compression;
    testing::FakeServiceClient auctions;
    EventHub hub{host, view, compression, 1'000, &auctions};
    std::uint64_t index = 0;

    Viewing() {
        view.restart("L");
        for (std::uint64_t id = 1; id <= 20; ++id) apply(lot(id));
        Event live = lot(21);
        live.rules = R"("format":"english")";
        live.rule_state = stage("UPCOMING");
        apply(live);
    }
    static Event lot(std::uint64_t id) {
        Event event = testing::created(0, id, "Lot " + std::to_string(id), 1);
        event.details = R"("sale_id":"7")";
        event.description = "";
        for (std::uint64_t n = 1; n < 100; ++n) *event.description += std::to_string(id * n * 7919);
        return event;
    }
    static std::string stage(const std::string& name) {
        return R"("live":{"stage":")" + name + "\"}";
    }
    void apply(Event event) {
        event.index = ++index;
        read_facts(event);
        view.apply(page(view.log_id(), index, {event}), [](bool) {});
        scheduler.run_ready();
    }
    void bid(std::uint64_t id, const std::string& bidder, std::int64_t amount) {
        apply(testing::bid(0, id, bidder, amount));
    }
    void act(const std::string& new_stage) {
        Event event = testing::event_of(Event::Type::live, 0, 21);
        event.rule_state = stage(new_stage);
        apply(event);
    }
    void answer_totals(int total, const std::string& on_block = "null") {
        auctions.answer(200, R"({"sale":{"id":"7","fees":{},"on_block":)" + on_block +
                                 R"(,"total":)" + std::to_string(total) + "}}");
        scheduler.run_ready();
    }
    std::shared_ptr<FakeSink> open(ViewerRequest request) {
        auto sink = std::make_shared<FakeSink>();
        hub.subscribe_viewer(sink, std::move(request));
        return sink;
    }
    // The same, after the snapshot.
    std::shared_ptr<FakeSink> follow(ViewerRequest request) {
        auto sink = open(std::move(request));
        REQUIRE(sink->frames().at(0).event == "snapshot");
        return sink;
    }
};

// The new events: "1 at 20" for the state of a lot, "outbid 1" for a notice.
Seen seen_by(FakeSink& sink) {
    const auto state = [](const nlohmann::json& lot) {
        const std::string id = lot["id"];
        if (lot.contains("live")) return id + ' ' + lot["live"]["stage"].get<std::string>();
        return id + " at " + std::to_string(lot["current_bid"].get<int>());
    };
    Seen seen;
    for (const Frame& frame : sink.frames()) {
        const nlohmann::json data = parse_json(frame.data);
        if (frame.event == "auction") {
            seen.push_back(state(data));
        } else if (frame.event == "notice") {
            seen.push_back(data["kind"].get<std::string>() + ' ' +
                           data["auction_id"].get<std::string>());
        } else if (frame.event == "snapshot") {
            seen.emplace_back("snapshot");
            for (const auto& lot : data["auctions"]) seen.back() += ", " + state(lot);
        } else {
            seen.push_back(frame.event + ' ' + frame.data);
        }
    }
    return seen;
}

TEST_CASE("a viewer gets the newest state of its lots once a second, and nothing else") {
    Viewing v;
    const auto sink = v.open({.lots = {2, 1}});
    CHECK(seen_by(*sink) == Seen{"snapshot, 2 at 1, 1 at 1"});
    for (int amount = 2; amount <= 10; ++amount) {
        v.bid(1, "ann", amount);
        v.bid(3, "ann", amount);
        v.scheduler.advance_ms(111);
    }
    CHECK(seen_by(*sink).empty());
    v.scheduler.advance_ms(1);
    CHECK(seen_by(*sink) == Seen{"1 at 10"});
    v.scheduler.advance_ms(4'000);
    CHECK(seen_by(*sink).empty());
    CHECK(v.hub.counters().coalesced == 8);
}

TEST_CASE("a viewer does not get the state of its snapshot again") {
    Viewing v;
    const auto first = v.follow({.lots = {1}});
    v.bid(1, "ann", 5);
    const auto second = v.open({.lots = {1}});
    v.scheduler.advance_ms(1'000);
    CHECK(seen_by(*first) == Seen{"1 at 5"});
    CHECK(seen_by(*second) == Seen{"snapshot, 1 at 5"});
}

TEST_CASE("a slow viewer gets its notices and the last state of each lot when it reads again") {
    Viewing v;
    const auto sink = v.follow({.lots = {1, 2}, .bidders = {"ann"}});
    sink->reading = false;
    for (int amount = 2; amount <= 5; ++amount) {
        v.bid(amount == 3 ? 2 : 1, amount == 5 ? "bob" : "ann", amount);
        v.scheduler.advance_ms(1'000);
    }
    sink->read_on();
    CHECK(seen_by(*sink) == Seen{"1 at 2", "outbid 1", "1 at 5", "2 at 3"});
}

TEST_CASE("a viewer that is stuck while notices pile up is disconnected") {
    Viewing v;
    const auto sink = v.follow({.lots = {}, .bidders = {"ann"}});
    sink->reading = false;
    for (int amount = 2; amount < 2 * static_cast<int>(limits::max_viewer_backlog) + 10; ++amount) {
        v.bid(1, amount % 2 == 0 ? "ann" : "bob", amount);
    }
    CHECK(sink->closed);
    CHECK(v.hub.counters().disconnected_slow == 1);
    CHECK_FALSE(v.hub.has_subscribers());
}

TEST_CASE("only its recipient gets a notice, at once, in any spelling and for any lot") {
    Viewing v;
    const auto ann = v.follow({.lots = {}, .bidders = {"ANN"}});
    const auto bob = v.follow({.lots = {}, .bidders = {"bob"}});
    v.bid(1, "Ann", 2);
    v.bid(1, "bob", 3);
    CHECK(seen_by(*ann) == Seen{"outbid 1"});
    v.scheduler.advance_ms(2'000);
    CHECK(seen_by(*ann).empty());
    CHECK(seen_by(*bob).empty());
}

TEST_CASE("of the extensions within a second, a viewer gets the last one with the state") {
    Viewing v;
    const auto sink = v.follow({.lots = {1}});
    for (int i = 0; i < 3; ++i) v.apply(testing::event_of(Event::Type::extended, 0, 1));
    CHECK(seen_by(*sink).empty());
    v.scheduler.advance_ms(1'000);
    CHECK(seen_by(*sink) == Seen{"1 at 1", "extended 1"});
}

TEST_CASE("a returning viewer gets the present state, and the notices that it has missed") {
    Viewing v;
    const auto before = v.follow({.lots = {1}, .bidders = {"ann"}});
    v.bid(1, "ann", 2);
    v.bid(1, "bob", 3);
    v.scheduler.advance_ms(1'000);
    const auto last = StreamEventId::parse(before->frames().back().id);
    before->leave();
    v.bid(2, "ann", 2);
    v.bid(2, "bob", 3);
    v.bid(1, "cat", 4);
    CHECK(seen_by(*v.open({.lots = {1}, .bidders = {"ann"}, .last_event = last})) ==
          Seen{"snapshot, 1 at 4", "outbid 2"});
}

TEST_CASE("a called lot comes at once to the viewers of its sale, and to those who name it") {
    Viewing v;
    const auto of_sale = v.follow({.lots = {1}, .sale_id = 7});
    const auto naming = v.follow({.lots = {21}});
    const auto other = v.follow({.lots = {1}, .sale_id = 8});
    v.bid(1, "ann", 2);
    v.act("ON_BLOCK");
    CHECK(seen_by(*v.open({.lots = {}, .sale_id = 7})) == Seen{"snapshot, 21 ON_BLOCK"});
    for (const char* stage : {"UPCOMING", "ON_BLOCK", "KNOCKED_DOWN"}) v.act(stage);
    Event end = testing::closed(0, 21, "", 0);
    end.rule_state = Viewing::stage("FINAL");
    v.apply(end);
    const Seen all = {"21 ON_BLOCK",     "21 UPCOMING", "21 ON_BLOCK",
                      "21 KNOCKED_DOWN", "21 FINAL",    "unsold 21"};
    CHECK(seen_by(*of_sale) == all);
    CHECK(seen_by(*naming) == all);
    CHECK(seen_by(*other).empty());
    CHECK(seen_by(*v.open({.lots = {}, .sale_id = 7})) == Seen{"snapshot"});
}

TEST_CASE("the first viewer of a sale gets the lot that is already on the block") {
    Viewing v;
    v.act("ON_BLOCK");
    const auto sink = v.follow({.lots = {}, .sale_id = 7});
    v.answer_totals(0, R"("21")");
    CHECK(seen_by(*sink).back() == "21 ON_BLOCK");
}

TEST_CASE("totals are read once a second for all viewers, and sent when they have changed") {
    Viewing v;
    const auto sink = v.follow({.lots = {}, .sale_id = 7});
    const auto second = v.follow({.lots = {}, .sale_id = 7});
    v.answer_totals(0);
    CHECK(seen_by(*sink) ==
          Seen{R"(totals {"id":"7","on_block":null,"total":0,"catalogue_index":21})"});
    v.scheduler.advance_ms(500);
    v.answer_totals(0);
    v.scheduler.advance_ms(1'000);
    v.auctions.fail(ServiceFailure::unreachable);
    v.apply(Viewing::lot(22));
    v.bid(22, "ann", 2);
    v.scheduler.advance_ms(1'000);
    v.answer_totals(50);
    CHECK(seen_by(*sink).empty());
    v.scheduler.advance_ms(500);
    CHECK(seen_by(*sink) ==
          Seen{R"(totals {"id":"7","on_block":null,"total":50,"catalogue_index":22})"});
    sink->leave();
    second->leave();
    v.scheduler.advance_ms(5'000);
    CHECK(v.auctions.requests().size() == 4);
}

TEST_CASE("a named lot that the gateway does not have yet is sent when it appears") {
    Viewing v;
    const auto sink = v.follow({.lots = {22}});
    v.apply(Viewing::lot(22));
    v.bid(22, "ann", 2);
    v.scheduler.advance_ms(1'000);
    CHECK(seen_by(*sink) == Seen{"22 at 2"});
}

TEST_CASE("a viewer gets a new snapshot when the view follows another log") {
    Viewing v;
    const auto sink = v.follow({.lots = {1, 2}});
    v.bid(1, "ann", 9);
    v.view.restart("M");
    v.index = 0;
    v.apply(Viewing::lot(1));
    v.scheduler.advance_ms(1'000);
    v.bid(1, "ann", 2);
    v.scheduler.advance_ms(1'000);
    CHECK(seen_by(*sink) == Seen{"snapshot, 1 at 1", "1 at 2"});
}

TEST_CASE("a viewer gets pings in silence, and when bidding pauses") {
    Viewing v;
    const auto sink = v.follow({.lots = {}});
    const auto quick = v.follow({.lots = {}, .has_quick_pings = true});
    v.scheduler.advance_ms(500);
    CHECK(seen_by(*quick) == Seen{"ping {}"});
    v.scheduler.advance_ms(4'500);
    CHECK(seen_by(*sink) == Seen{"ping {}"});
    v.hub.set_paused(true);
    v.scheduler.advance_ms(500);
    CHECK(seen_by(*sink) == Seen{R"(ping {"paused":true})"});
}

TEST_CASE("a round reaches all viewers, also if some leave during it") {
    Viewing v;
    std::vector<std::shared_ptr<FakeSink>> sinks;
    for (int i = 0; i < 300; ++i) {
        sinks.push_back(v.follow({.lots = {1}, .bidders = {"ann"}}));
        sinks.back()->gone_at_write = i % 2 == 0;
    }
    v.bid(1, "ann", 2);
    v.scheduler.advance_ms(1'000);
    v.bid(1, "bob", 3);
    CHECK(v.hub.counters().subscribers == 150);
    CHECK(seen_by(*sinks.back()) == Seen{"1 at 2", "outbid 1"});
}

TEST_CASE("with gzip a viewer reads the same events, and a state costs about its difference") {
    Viewing v;
    ViewerRequest request{.lots = {}, .bidders = {"ann"}};
    for (std::uint64_t id = 1; id <= 20; ++id) request.lots.push_back(id);
    const auto plain = v.open(request);
    request.is_gzip = true;
    const auto coded = v.open(request);
    // Lot 20 changes so seldom that its last state leaves the window.
    for (int second = 0; second < 30; ++second) {
        for (std::uint64_t id = 1; id <= (second % 10 == 0 ? 20U : 19U); ++id) {
            v.bid(id, id == 1 && second % 2 == 0 ? "ann" : "bob", 2 + second);
        }
        v.scheduler.advance_ms(1'000);
    }
    CHECK(plain->pieces.back()->size() > 15'000);
    CHECK(coded->pieces.back()->size() < 1'000);
    v.scheduler.advance_ms(15'000);
    v.bid(1, "cat", 99);
    v.scheduler.advance_ms(1'000);
    const auto after_retry = [](const std::string& text) { return text.substr(text.find('\n')); };
    CHECK(after_retry(testing::gunzip(coded->text())) == after_retry(plain->text()));
}

}  // namespace
}  // namespace gavel::gateway
