#include "services/notifier/notice_store.h"

#include <doctest/doctest.h>

#include <string>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/notifier/webhooks.h"
#include "tests/support/feed_pages.h"
#include "tests/support/temporary_directory.h"

namespace gavel::notifier {
namespace {

using nlohmann::json;
using testing::bid;
using testing::closed;
using testing::created;
using testing::ended;
using testing::page;

void want_all(NoticeStore& store) {
    add_webhook(store.webhooks());
}

json notices(NoticeStore& store, NoticeQuery query = {}) {
    if (query.limit == 0) query.limit = 100;
    return parse_json(store.read(query));
}

TEST_CASE("a winner gets one notice with auction, price, time and reason") {
    NoticeStore store("");
    store.append(page("L", 4,
                      {created(1, 7, "Lamp", 50), bid(2, 7, "ann \"a\"", 60),
                       closed(3, 7, "ann \"a\"", 60), ended(4, 8, "bob", 5)}));
    CHECK(store.read({.auction_id = {}, .after = {}, .limit = 9}) ==
          R"({"notifications":[)"
          R"({"id":1,"auction_id":"7","winner":"ann \"a\"","amount":60.0,"time":3.0,)"
          R"("reason":"Closed manually"},)"
          R"({"id":2,"auction_id":"8","winner":"bob","amount":5.0,"time":4.0,)"
          R"("reason":"Bid time ended"}],"next":null})");
}

TEST_CASE("an auction that ended without a bid has no winner") {
    NoticeStore store("");
    store.append(
        page("L", 3, {created(1, 7, "Lamp", 50), closed(2, 7, "", 50), ended(3, 8, "", 5)}));
    CHECK(notices(store)["notifications"].empty());
    CHECK(store.reached().index == 3);
}

TEST_CASE("a repeated page adds no notice") {
    NoticeStore store("");
    const auto events = page("L", 3, {created(1, 7, "Lamp", 50), closed(3, 7, "ann", 60)});
    store.append(events);
    store.append(events);
    CHECK(notices(store)["notifications"].size() == 1);
    // In another log it is another auction.
    store.append(page("M", 3, {closed(3, 7, "bob", 60)}));
    CHECK(notices(store)["notifications"].size() == 2);
}

TEST_CASE("notices are read in pages, or the newest ones, of all auctions or of one") {
    NoticeStore store("");
    FeedPage all{"L", 20, {}};
    for (std::uint64_t i = 1; i <= 20; ++i) all.events.push_back(closed(i, 100 + i, "ann", 60));
    store.append(all);
    struct Row {
        std::optional<std::uint64_t> auction_id;
        std::optional<std::uint64_t> after;
        std::vector<int> ids;
        json next;
    };
    const Row rows[] = {
        {{}, {}, {18, 19, 20}, nullptr}, {{}, 0, {1, 2, 3}, 3}, {{}, 17, {18, 19, 20}, nullptr},
        {{}, 18, {19, 20}, nullptr},     {{}, 20, {}, nullptr}, {105, {}, {5}, nullptr},
        {105, 5, {}, nullptr},           {999, 0, {}, nullptr},
    };
    for (const auto& row : rows) {
        NoticeQuery query{.auction_id = row.auction_id, .after = row.after, .limit = 3};
        const auto answer = notices(store, query);
        std::vector<int> ids;
        for (const auto& notice : answer["notifications"]) ids.push_back(notice["id"]);
        CHECK(ids == row.ids);
        CHECK(answer["next"] == row.next);
    }
}

TEST_CASE("a log that is read again from its beginning adds no notice") {
    const testing::TemporaryDirectory directory;
    const auto all = page("L", 5,
                          {created(1, 7, "Lamp", 50), bid(2, 7, "ann", 60), bid(3, 7, "bob", 70),
                           bid(4, 7, "ann", 80), closed(5, 7, "ann", 80)});
    const NoticeQuery everything{.after = 0, .kinds = all_kinds()};
    std::size_t count = 0;
    {
        NoticeStore store(directory.file("notices.db"));
        want_all(store);
        store.append(all);
        count = notices(store, everything)["notifications"].size();
        CHECK(count == 4);  // two were outbid, one has won, one has lost
        store.append(all);
        CHECK(notices(store, everything)["notifications"].size() == count);
    }
    NoticeStore store(directory.file("notices.db"));
    store.append(all);
    CHECK(notices(store, everything)["notifications"].size() == count);
    store.append(page("M", 5, all.events.owned()));
    CHECK(notices(store, everything)["notifications"].size() == 2 * count);
}

TEST_CASE("the leader and the bidders survive pages and restarts") {
    const testing::TemporaryDirectory directory;
    const auto outbid = bit_of(Notice::Kind::outbid);
    {
        NoticeStore store(directory.file("notices.db"));
        want_all(store);
        store.append(page("L", 1, {bid(1, 7, "ann", 50), bid(1, 8, "cem", 50)}));
        store.append(page("L", 2, {bid(2, 7, "bob", 60)}));
    }
    NoticeStore store(directory.file("notices.db"));
    store.append(page("L", 3, {bid(3, 7, "cem", 70)}));
    const auto outbid_notices = notices(store, {.kinds = outbid})["notifications"];
    REQUIRE(outbid_notices.size() == 2);
    CHECK(outbid_notices[0]["recipient"] == "ann");
    CHECK(outbid_notices[1]["recipient"] == "bob");
    store.append(page("L", 4, {closed(4, 7, "cem", 70)}));
    const auto lost = notices(store, {.kinds = bit_of(Notice::Kind::lost)})["notifications"];
    REQUIRE(lost.size() == 2);
    CHECK(lost[0]["recipient"] == "ann");
    CHECK(lost[1]["recipient"] == "bob");
}

TEST_CASE("notices of the kind outbid are stored only while a webhook wants them") {
    NoticeStore store("");
    const NoticeQuery everything{.after = 0, .kinds = all_kinds()};
    store.append(page("L", 2, {bid(1, 7, "ann", 50), bid(2, 7, "bob", 60)}));
    CHECK(notices(store, everything)["notifications"].empty());
    want_all(store);
    store.append(page("L", 3, {bid(3, 7, "ann", 70)}));
    CHECK(notices(store, everything)["notifications"].size() == 1);
    remove_webhook(store.webhooks(), 1);
    store.append(page("L", 4, {bid(4, 7, "bob", 80)}));
    store.append(page("L", 5, {closed(5, 7, "bob", 80)}));
    const auto all = notices(store, everything)["notifications"];
    REQUIRE(all.size() == 3);
    CHECK(all[1]["kind"] == "won");
    CHECK(all[2]["recipient"] == "ann");
}

TEST_CASE("each of very many bidders gets one notice of the lost auction") {
    NoticeStore store("");
    for (std::uint64_t i = 1; i <= 3; ++i) {
        FeedPage many{"L", i, {}};
        for (int n = 0; n < 500; ++n) many.events.push_back(bid(i, 7, "b" + std::to_string(n), 1));
        store.append(many);
    }
    store.append(page("L", 4, {closed(4, 7, "b7", 80)}));
    const auto lost = notices(
        store, {.after = 0, .limit = 1'000, .kinds = bit_of(Notice::Kind::lost)})["notifications"];
    CHECK(lost.size() == 499);
}

TEST_CASE("the number of notices is limited, except of winners") {
    NoticeStore store("");
    want_all(store);
    store.append(page("L", 1, {bid(1, 7, "ann", 1), closed(1, 6, "cem", 1)}));
    const std::uint64_t many = limits::max_other_notices + limits::max_other_notices / 10;
    FeedPage large{"L", many, {}};
    for (std::uint64_t i = 2; i <= many + 2; ++i) {
        large.events.push_back(bid(i, 7, i % 2 == 0 ? "bob" : "ann", 1));
    }
    store.append(large);
    CHECK(notices(store)["notifications"].size() == 1);
    const auto oldest = notices(store, {.after = 0, .kinds = bit_of(Notice::Kind::outbid)});
    CHECK(oldest["notifications"][0]["id"] == many / 11 + 3);
}

TEST_CASE("webhooks that only an old file has stay, and are reported as changed") {
    const testing::TemporaryDirectory directory;
    const std::string path = directory.file("notices.db");
    { NoticeStore store(path); }
    // As version 3 made it.
    Database(path).execute(
        "ALTER TABLE notices DROP lot;"
        "DROP TABLE numbering; DROP INDEX notices_by_number; ALTER TABLE notices DROP number;"
        "DROP TABLE shared_failures; DROP INDEX failed_deliveries;"
        "DROP INDEX pending_deliveries; DROP INDEX due_deliveries;"
        "DROP INDEX deliveries_by_recipient; ALTER TABLE deliveries DROP COLUMN recipient;"
        "ALTER TABLE webhooks DROP COLUMN old_secrets;"
        "ALTER TABLE webhooks DROP COLUMN failing_since_us;"
        "ALTER TABLE webhooks DROP COLUMN open_idx;"
        "ALTER TABLE deliveries DROP COLUMN state; ALTER TABLE deliveries DROP COLUMN tried_us;"
        "ALTER TABLE deliveries DROP COLUMN answer;"
        "INSERT INTO webhooks(id, url, secret, kinds, created_us) VALUES(3, 'u', 's', 1, 0);"
        "PRAGMA user_version = 3");
    NoticeStore store(path);
    store.webhooks().replace_copy({});
    store.append(page("L", 3, {bid(2, 7, "ann", 60), closed(3, 7, "ann", 60)}));
    CHECK(store.webhooks().due(0, {}).deliveries.size() == 1);
    const auto unknown = store.webhooks().changed();
    REQUIRE(unknown.size() == 1);
    CHECK(unknown[0].webhook.id == 3);
    CHECK(unknown[0].webhook.since_index < 0);
}

TEST_CASE("a page that fails on a full disk changes nothing, and can be repeated") {
    NoticeStore store("");
    FeedPage large{"L", 2'000, {}};
    for (std::uint64_t i = 1; i <= 2'000; ++i) {
        large.events.push_back(closed(i, i, std::string(200, 'x'), 60));
    }
    const auto pages = store.database().query_text("PRAGMA page_count");
    store.database().query_text("PRAGMA max_page_count = " + pages);
    CHECK_THROWS_AS(store.append(large), StorageError);
    CHECK(notices(store)["notifications"].empty());
    CHECK(store.reached().index == 0);
    store.database().query_text("PRAGMA max_page_count = 1000000");
    store.append(large);
    CHECK(notices(store)["notifications"].size() == 100);
    CHECK(store.reached().index == 2'000);
}

TEST_CASE("timed numbers depend neither on the stored notices nor on the pages") {
    std::vector events{closed(1, 5, "ann", 60), bid(3, 7, "ann", 60), bid(4, 7, "bob", 70),
                       closed(5, 7, "bob", 70), closed(6, 8, "cem", 70)};
    for (Event& event : events) event.time_us = 9'000'000;
    events.back().time_us = 1;  // the clock was set back
    NoticeStore plain("");
    plain.webhooks().timed_numbers_index = 2;
    plain.append(page("L", 6, events));

    NoticeStore busy("");
    busy.webhooks().timed_numbers_index = 2;
    want_all(busy);
    Notice reminder;
    reminder.kind = Notice::Kind::unpaid;
    reminder.index = 4;
    for (const Event& event : events) {
        busy.mails().stage({reminder});
        busy.append(page("L", event.index, {event}));
        busy.append(page("L", event.index, {event}));
    }
    const json wins = notices(plain);
    CHECK(notices(busy) == wins);
    CHECK(wins["notifications"][0]["id"] == 1);
    CHECK(wins["notifications"][1]["id"] == 9'000'001);
    CHECK(wins["notifications"][2]["id"] == 9'000'003);
    CHECK(busy.webhooks().send_again(1, 9'000'001) == 1);
}

}  // namespace
}  // namespace gavel::notifier
