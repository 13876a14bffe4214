#include "services/gateway/backend/auctions_view.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/contract/limits.h"
#include "tests/gateway/fake_sink.h"
#include "tests/gateway/feed.h"
#include "tests/support/manual_scheduler.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;
using testing::bid;
using testing::closed;
using testing::created;
using testing::ended;

struct Viewing {
    testing::ManualScheduler scheduler;
    AuctionsView view{scheduler};
    int done = 0;

    void apply(const FeedPage& feed_page) {
        view.apply(feed_page, [this](bool reached) { done += reached; });
    }
    std::string summary() {
        std::string text;
        for (const auto* auction : view.auctions()) {
            const auto version = auction->current();
            std::string rendered;
            auction->append_json(rendered, version, true);
            text += parse_json(rendered).at("name").get<std::string>() + " " +
                    std::to_string(version.bid_count) + " " + to_string(version.status) + "; ";
        }
        return text;
    }
};

TEST_CASE("an event can move the end of any auction, as after a correction of the clock") {
    Viewing v;
    v.view.restart("L");
    Event made = created(1, 20, "Lamp", 50);
    made.closing_time_us = 60'000'000;
    Event moved = bid(2, 20, "", 50);
    moved.type = Event::Type::extended;
    moved.closing_time_us = 90'000'000;
    v.apply(page("L", 2, {made, moved}));
    CHECK(v.view.find(20)->closing_time_us() == 90'000'000);
    CHECK(v.view.find(20)->current().bid_count == 0);
}

TEST_CASE("the view has the auctions of the feed in order of creation") {
    Viewing v;
    v.view.restart("L");
    v.apply(page("L", 7,
                 {created(1, 20, "Lamp", 50), created(2, 10, "Desk", 5), bid(3, 20, "ann", 60),
                  bid(3, 20, "bob", 70), closed(5, 20, "bob", 70), ended(6, 10, "", 5)}));
    CHECK(v.summary() == "Lamp 2 CLOSED; Desk 0 ENDED; ");
    CHECK(v.view.index() == 7);
    CHECK(v.view.last_event_index() == 6);
    CHECK(v.view.last_event_n() == 1);
    CHECK(v.done == 1);
    REQUIRE(v.view.find(20) != nullptr);
    CHECK(v.view.find(20)->highest_bidder_json(2) == "\"bob\"");
    CHECK(v.view.find(1) == nullptr);
}

TEST_CASE("the view has caught up once it has reached the end that the feed had") {
    Viewing v;
    v.view.restart("L");
    auto feed_page = page("L", 2, {created(1, 1, "Lamp", 50)});
    feed_page.head = 5;
    v.apply(feed_page);
    CHECK_FALSE(v.view.caught_up());
    v.apply(page("L", 5, {}));
    CHECK(v.view.caught_up());
    auto more = page("L", 6, {});
    more.head = 900;
    v.apply(more);
    CHECK(v.view.caught_up());
    v.view.restart("M");
    CHECK_FALSE(v.view.caught_up());
}

TEST_CASE("a read waits until the view has reached its index, at most a second") {
    Viewing v;
    v.view.restart("L");
    std::string received;
    const auto wait = [&](std::uint64_t index, char name) {
        const Responder respond([&received, name](const Response& response) {
            if (response.status == 503) (received += name) += '-';
        });
        v.view.when_reached(index, respond, [&received, name] { (received += name) += '+'; });
    };
    wait(0, 'a');
    CHECK(received.empty());  // it has not caught up yet, so what it shows may be anything
    v.apply(page("L", 3, {}));
    CHECK(received == "a+");
    wait(3, 'b');
    CHECK(received == "a+b+");
    wait(5, 'c');
    wait(4, 'd');
    v.scheduler.advance_ms(limits::read_wait_ms - 1);
    v.apply(page("L", 4, {}));
    CHECK(received == "a+b+d+");
    v.scheduler.advance_ms(1);
    CHECK(received == "a+b+d+c-");
}

TEST_CASE("a repeated event changes nothing") {
    Viewing v;
    v.view.restart("L");
    const auto feed_page = page("L", 2, {created(1, 1, "Lamp", 50), bid(2, 1, "ann", 60)});
    v.apply(feed_page);
    v.apply(feed_page);
    v.apply(page("L", 3, {bid(2, 1, "ann", 60), bid(3, 1, "bob", 70)}));
    CHECK(v.summary() == "Lamp 2 OPEN; ");
}

TEST_CASE("an event of an unknown auction is an error, and the page is requested again") {
    Viewing v;
    v.view.restart("L");
    CHECK_THROWS(v.apply(page("L", 2, {created(1, 1, "Lamp", 50), bid(2, 99, "ann", 60)})));
    CHECK(v.view.find(99) == nullptr);
    CHECK(v.view.index() == 0);  // asked for again
    v.apply(page("L", 2, {created(1, 1, "Lamp", 50)}));
    CHECK(v.summary() == "Lamp 0 OPEN; ");
}

// The second of three auctions has left the book, and the third changed after the first page.
std::vector<BookPage> book_pages() {
    BookPage first{"L", 20, 3, {{1, 8, {created(8, 11, "Lamp", 50), bid(8, 11, "ann", 60)}}}, 1};
    BookPage second{"L", 22, 4, {{3, 21, {created(21, 13, "Vase", 5), bid(21, 13, "bob", 6)}}}, 0};
    second.auctions.push_back({4, 22, {created(22, 14, "Later", 5)}});
    second.index = first.index;  // as the follower passes it
    second.created_count = first.created_count;
    return {first, second};
}

TEST_CASE("a view that begins with the book applies each later event once") {
    Viewing v;
    v.view.restart("L");
    const auto pages = book_pages();
    v.view.add_book(pages[0]);
    CHECK(v.view.index() == 0);
    v.view.add_book(pages[1]);
    CHECK(v.view.index() == 20);
    CHECK_FALSE(v.view.caught_up());
    CHECK(v.summary() == "Lamp 1 OPEN; Vase 1 OPEN; ");
    CHECK(v.view.complete_after() == 2);
    v.apply(page("L", 23,
                 {bid(21, 13, "bob", 6), created(22, 14, "Later", 5), bid(23, 13, "ann", 7),
                  closed(23, 12, "ann", 70)}));
    CHECK(v.summary() == "Lamp 1 OPEN; Vase 2 OPEN; Later 0 OPEN; ");
    CHECK(v.view.find(14)->lot() == 4);
    CHECK(v.view.caught_up());
}

TEST_CASE("packed bids of the book give the same auction as an event for each bid") {
    const std::vector<Event> events{created(1, 20, "Lamp", 50), bid(2, 20, "ann", 60),
                                    bid(3, 20, "bob", 70)};
    BookPage::Auction packed{1, 3, {events.front(), events.back()}};
    for (const Event& one : {events[1], events[2]})
        packed.bids.push_back({one.bidder, one.amount, one.time_us});
    const auto text_of = [](const BookPage::Auction& auction) {
        Viewing v;
        v.view.restart("L");
        v.view.add_book({"L", 3, 1, {auction}});
        v.apply(page("L", 4, {bid(4, 20, "cid", 80)}));
        std::string text;
        v.view.find(20)->append_json(text, v.view.find(20)->current());
        return text;
    };
    CHECK(parse_json(text_of(packed))["bids"].size() == 3);
    CHECK(text_of(packed) == text_of({1, 3, events}));
}

TEST_CASE("the view answers lists only if it has all their auctions") {
    Viewing v;
    v.view.restart("L");
    for (const auto& book_page : book_pages()) v.view.add_book(book_page);
    const auto has = [&v](const std::string& query) {
        return has_list(
            v.view, AuctionListQuery::read(JSONRequest("GET", "/api/auctions" + query, "", {})));
    };
    CHECK(has("?status=OPEN"));
    CHECK(has("?after=13"));
    CHECK_FALSE(has(""));
    CHECK_FALSE(has("?after=11"));
    CHECK_FALSE(has("?after=12"));  // it may have left the book
    CHECK_FALSE(has("?status=ENDED"));
}

TEST_CASE("the view forgets the oldest auctions that are over, and no open one") {
    Viewing v;
    v.view.restart("L");
    const std::uint64_t count = limits::max_remembered_auctions + 3;
    FeedPage all = page("L", 3 * count, {});
    for (std::uint64_t id = 1; id <= count; ++id) {
        all.events.push_back(created(3 * id - 2, id, "Lamp", 50));
        if (id > 1) all.events.push_back(closed(3 * id - 1, id, "", 50));
    }
    v.apply(numbered(all));
    CHECK(v.view.auctions().size() == count);  // the event stream can still have them
    FeedPage bids = page("L", 4 * count + limits::stream_window_events, {});
    for (std::uint64_t i = 1; i <= limits::stream_window_events; ++i) {
        bids.events.push_back(bid(3 * count + i, 1, "ann", 50 + static_cast<std::int64_t>(i)));
    }
    v.apply(numbered(bids));
    CHECK(v.view.auctions().size() == limits::max_remembered_auctions + 1);
    CHECK(v.view.find(1) != nullptr);
    CHECK(v.view.find(2) == nullptr);
    CHECK(v.view.complete_after() == 3);
}

TEST_CASE("a restart empties the view, and reports that the log is another one") {
    Viewing v;
    int lost = 0;
    v.view.when_log_lost([&] { ++lost; });
    v.view.restart("L");
    CHECK(lost == 0);  // there was none before
    v.apply(page("L", 1, {created(1, 1, "Lamp", 50)}));
    v.view.restart("L");
    CHECK(lost == 0);
    v.view.restart("");
    CHECK(lost == 1);
    v.view.restart("M");
    CHECK(lost == 1);
    CHECK(v.view.auctions().empty());
    CHECK(v.view.index() == 0);
    CHECK(v.view.last_event_index() == 0);
    CHECK(v.view.log_id() == "M");
}

class Recorder : public AuctionsView::Listener {
  public:
    void on_event(const Event& event, const AuctionDocument& auction) override {
        received += std::string(to_string(event.type)) + "@" +
                    std::to_string(auction.current().bid_count) + " ";
    }
    void on_page_end() override { received += "| "; }
    void on_restart() override { received += "restart "; }
    std::string received;
};

TEST_CASE("a listener gets each change after the view has applied it, then the end of the page") {
    Viewing v;
    Recorder recorder;
    v.view.listen(&recorder);
    v.view.restart("L");
    v.apply(page("L", 2, {created(1, 1, "Lamp", 50), bid(2, 1, "ann", 60)}));
    v.apply(page("L", 3, {}));
    CHECK(recorder.received == "restart created@0 bid@1 | | ");
    v.view.listen(nullptr);
    v.view.restart("M");
    CHECK(recorder.received == "restart created@0 bid@1 | | ");
}

// ---- The list of auctions ----

struct Listing {
    testing::ManualScheduler scheduler;
    AuctionsView view{scheduler};

    Listing() { view.restart("L"); }
    void apply(const FeedPage& feed_page) {
        view.apply(feed_page, [](bool) {});
    }
    // With falling ids, to show that the list is in order of creation.
    void create(std::uint64_t count, std::size_t description_bytes = 0) {
        FeedPage feed_page{"L", count, {}};
        for (std::uint64_t i = 1; i <= count; ++i) {
            feed_page.events.push_back(testing::created(i, 1'000 - i, "Lamp", 50));
            feed_page.events.owned().back().description = std::string(description_bytes, 'd');
        }
        apply(numbered(feed_page));
    }
    Response answer(const std::string& query) {
        return list_answer(
            scheduler, view,
            AuctionListQuery::read(JSONRequest("GET", "/api/auctions" + query, "", {})));
    }
    json page(const std::string& query) { return parse_json(answer(query).body); }
    // The ids of a page, and its `next`.
    std::pair<std::vector<std::string>, std::string> ids(const std::string& query) {
        const json received = page(query);
        std::vector<std::string> found;
        for (const auto& auction : received["auctions"]) found.push_back(auction["id"]);
        return {found, received.value("next", "")};
    }
};

using Ids = std::vector<std::string>;

TEST_CASE("without parameters the list has all auctions in order of creation") {
    Listing l;
    CHECK(l.answer("").body == R"({"auctions":[]})");
    l.create(3);
    const json received = l.page("");
    CHECK(received.size() == 1);
    CHECK(l.ids("").first == Ids{"999", "998", "997"});
}

TEST_CASE("pages follow one another in order of creation, and the last one has no next") {
    Listing l;
    l.create(5);
    CHECK(l.ids("?limit=2") == std::pair(Ids{"999", "998"}, std::string("998")));
    CHECK(l.ids("?limit=2&after=998") == std::pair(Ids{"997", "996"}, std::string("996")));
    CHECK(l.ids("?limit=2&after=996") == std::pair(Ids{"995"}, std::string()));
    CHECK(l.ids("?after=995") == std::pair(Ids{}, std::string()));
    CHECK(l.ids("?limit=5") == std::pair(Ids{"999", "998", "997", "996", "995"}, std::string()));
    CHECK(l.page("?limit=1&bids=0")["auctions"][0]["bid_count"] == 0);
}

TEST_CASE("a page can have only the auctions of one status") {
    Listing l;
    l.create(5);
    l.apply(page("L", 7, {testing::closed(6, 998, "", 50), testing::ended(7, 996, "", 50)}));
    CHECK(l.ids("?status=OPEN").first == Ids{"999", "997", "995"});
    CHECK(l.ids("?status=OPEN&limit=2") == std::pair(Ids{"999", "997"}, std::string("997")));
    CHECK(l.ids("?status=OPEN&limit=2&after=997") == std::pair(Ids{"995"}, std::string()));
    CHECK(l.ids("?status=CLOSED").first == Ids{"998"});
    CHECK(l.ids("?status=ENDED").first == Ids{"996"});
    // The auction before the page may have another status by now.
    CHECK(l.ids("?status=OPEN&after=998").first == Ids{"997", "995"});
    l.view.restart("M");
    CHECK(l.ids("?status=OPEN").first.empty());
}

TEST_CASE("invalid parameters are refused with the reason") {
    Listing l;
    l.create(2);
    const std::pair<const char*, const char*> rows[] = {
        {"?limit=0", "limit must be at least 1"},
        {"?limit=-1", "limit must be a number from 0 to 10000"},
        {"?limit=10001", "limit must be a number from 0 to 10000"},
        {"?limit=ten", "limit must be a number from 0 to 10000"},
        {"?limit=", "limit must be a number from 0 to 10000"},
        {"?after=", "after must be the id of an auction"},
        {"?after=x", "after must be the id of an auction"},
        {"?after=5", "after must be the id of an auction"},
        {"?after=0999", "after must be the id of an auction"},
        {"?status=open", "status must be OPEN, CLOSED or ENDED"},
        {"?status=", "status must be OPEN, CLOSED or ENDED"},
        {"?bids=2", "bids must be 0 or 1"},
    };
    for (const auto& row : rows) {
        const char* const query = row.first;
        CAPTURE(query);
        try {
            static_cast<void>(l.answer(query));
            FAIL("it was accepted");
        } catch (const HTTPError& refusal) {
            CHECK(refusal.status() == 400);
            CHECK(std::string(refusal.what()) == row.second);
        }
    }
}

// Begins to read an answer in pieces.
std::shared_ptr<FakeSink> start(const Response& answer) {
    REQUIRE(answer.stream);
    CHECK(answer.has_end);
    CHECK(answer.body.empty());
    auto sink = std::make_shared<FakeSink>();
    sink->reading = false;
    answer.stream(sink);
    return sink;
}

TEST_CASE("a long list is rendered in pieces while it is read, and all show the same moment") {
    Listing l;
    l.create(900, 3'000);
    const json expected = parse_json(l.answer("?limit=50").body)["auctions"];
    const auto sink = start(l.answer(""));
    CHECK(sink->pieces.size() == 1);
    CHECK(sink->queued_bytes() < limits::response_piece_bytes + 4'000);
    // Later changes are not in it.
    l.apply(page("L", 902, {testing::bid(901, 100, "ann", 60), testing::closed(902, 100, "", 60)}));
    sink->read_on();
    l.scheduler.run_ready();
    CHECK(sink->closed);
    CHECK_FALSE(sink->discarded);
    const json received = parse_json(sink->text());
    REQUIRE(received["auctions"].size() == 900);
    for (std::size_t i = 0; i < 50; ++i) CHECK(received["auctions"][i] == expected[i]);
    CHECK(received["auctions"][899]["id"] == "100");
    CHECK(received["auctions"][899]["status"] == "OPEN");
    CHECK(received["auctions"][899]["bids"].empty());
}

TEST_CASE("a list whose first auction is longer than a piece is valid JSON") {
    Listing l;
    l.create(2);
    FeedPage bids{"L", 2'002, {}};
    for (std::uint64_t i = 3; i <= bids.index; ++i) {
        bids.events.push_back(bid(i, 999, std::string(255, 'b'), 100));
    }
    l.apply(numbered(bids));
    const auto sink = start(l.answer(""));
    sink->read_on();
    l.scheduler.run_ready();
    CHECK(parse_json(sink->text())["auctions"][0]["bids"].size() == 2'000);
}

TEST_CASE("a list whose auctions are destroyed while it is read ends with an error") {
    Listing l;
    l.create(900, 3'000);
    const auto sink = start(l.answer(""));
    l.view.restart("M");
    sink->read_on();
    l.scheduler.run_ready();
    CHECK(sink->closed);
    CHECK(sink->discarded);
}

TEST_CASE("a reader that disconnects in the middle of a list is released") {
    Listing l;
    l.create(900, 3'000);
    const auto sink = start(l.answer(""));
    sink->leave();
    CHECK(sink.use_count() == 1);
}

}  // namespace
}  // namespace gavel::gateway
