#include "services/notifier/webhook_store.h"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "services/contract/limits.h"
#include "services/notifier/notice_store.h"
#include "tests/notifier/webhooks.h"
#include "tests/support/feed_pages.h"
#include "tests/support/temporary_directory.h"

namespace gavel::notifier {
namespace {

using Failure = WebResponse::Failure;
using nlohmann::json;
using testing::bid;
using testing::closed;
using testing::page;

constexpr std::int64_t second_us = 1'000'000;
constexpr std::int64_t now_us = 1'000 * second_us;
constexpr std::int64_t day_us = 86'400 * second_us;

struct Notifier {
    NoticeStore store{""};
    WebhookStore& webhooks = store.webhooks();
    std::uint64_t index = 0;

    std::int64_t add(NoticeKinds kinds = all_kinds()) {
        return add_webhook(webhooks, kinds, "https://example.com/",
                           static_cast<std::int64_t>(index));
    }
    // Ann wins one more auction.
    void win() {
        ++index;
        store.append(page("L", index, {closed(index, 100 + index, "ann", 60)}));
    }
    std::vector<Delivery> due(std::int64_t at_us = now_us) {
        return webhooks.due(at_us, {}).deliveries;
    }
    json deliveries(DeliveryState state) {
        return parse_json(
            webhooks.deliveries({.webhook = 1, .state = state, .limit = 100}))["deliveries"];
    }
};

TEST_CASE("a webhook gets the notices of its kinds after its registration, in order") {
    Notifier notifier;
    notifier.win();
    notifier.add(bit_of(Notice::Kind::won));
    notifier.add(bit_of(Notice::Kind::outbid) | bit_of(Notice::Kind::lost));
    CHECK(notifier.due().empty());
    notifier.store.append(
        page("L", 9, {bid(7, 8, "ann", 5), bid(8, 8, "bob", 6), closed(9, 8, "bob", 6)}));
    std::vector<std::string> messages;
    for (auto due = notifier.due(); !due.empty(); due = notifier.due()) {
        for (const auto& delivery : due) {
            const auto message = parse_json(delivery.body);
            messages.push_back(std::to_string(delivery.webhook.id) + " " +
                               std::string(message["type"]) + " " +
                               std::string(message["data"]["recipient"]));
            notifier.webhooks.record(delivery, DeliveryResult::delivered, now_us);
        }
    }
    CHECK(messages == std::vector<std::string>{"1 auction.won bob", "2 auction.outbid ann",
                                               "2 auction.lost ann"});
}

TEST_CASE("every attempt sends the same message") {
    Notifier notifier;
    notifier.add();
    notifier.win();
    const auto first = notifier.due().at(0);
    CHECK(first.body == R"({"type":"auction.won","timestamp":"1970-01-01T00:00:01Z","position":1,)"
                        R"("data":{"kind":"won",)"
                        R"("auction_id":"101","recipient":"ann","amount":60.0,"time":1.0,)"
                        R"("reason":"Closed manually","seller":null,"currency":null}})");
    CHECK(first.message_id == message_to_ann(1));
    CHECK(first.webhook.secret == secret);
    notifier.webhooks.record(first, DeliveryResult::failed, now_us);
    const auto again = notifier.due(now_us + 6 * second_us).at(0);
    CHECK(again.body == first.body);
    CHECK(again.message_id == first.message_id);
    CHECK(again.attempts == 1);
}

TEST_CASE("a notice that fails delays no other one, and fails for good after ten attempts") {
    Notifier notifier;
    notifier.add();
    notifier.win();
    std::int64_t at_us = now_us;
    for (int attempt = 1; attempt <= 10; ++attempt) {
        const auto failing = notifier.due(at_us).at(0);
        CHECK(failing.message_id == message_to_ann(1));
        const bool given_up =
            notifier.webhooks.record(failing, DeliveryResult::failed, at_us, "no");
        CHECK(given_up == (attempt == 10));
        notifier.win();
        const auto other = notifier.due(at_us).at(0);
        CHECK(other.message_id != message_to_ann(1));
        notifier.webhooks.record(other, DeliveryResult::delivered, at_us);
        const auto next_us = notifier.webhooks.due(at_us, {}).next_us;
        CHECK(next_us.has_value() == (attempt < 10));
        if (!next_us) break;
        const std::int64_t delay_us = retry_delay_us(attempt).value();
        CHECK(*next_us >= at_us + delay_us);
        CHECK(*next_us <= at_us + delay_us + delay_us / 10);
        CHECK(notifier.due(*next_us - 1).empty());
        at_us = *next_us;
    }
    CHECK(notifier.due(at_us + 99 * day_us).empty());
    const auto failed = notifier.deliveries(DeliveryState::failed);
    REQUIRE(failed.size() == 1);
    CHECK(failed[0]["message_id"] == message_to_ann(1));
    CHECK(failed[0]["attempts"] == 10);
    CHECK(failed[0]["result"] == "no");
}

TEST_CASE("a server that fails altogether is paused, then tested with one notice at a time") {
    Notifier notifier;
    notifier.add();
    for (int i = 0; i < 100; ++i) notifier.win();
    std::int64_t at_us = now_us;
    for (int failures = 0; failures < limits::webhook_failures_before_pause;) {
        const auto due = notifier.due(at_us);
        CHECK(due.size() == limits::max_calls_of_webhook);
        for (const auto& delivery : due) {
            notifier.webhooks.record(delivery, DeliveryResult::failed, at_us);
            ++failures;
        }
    }
    std::int64_t last_pause_us = 0;
    for (int test = 0; test < 12; ++test) {
        CHECK(notifier.due(at_us).empty());
        const std::int64_t next_us = notifier.webhooks.due(at_us, {}).next_us.value();
        CHECK(next_us - at_us >= last_pause_us);
        CHECK(next_us - at_us <= 66 * 60 * second_us);
        last_pause_us = (next_us - at_us) * 9 / 10;
        at_us = next_us;
        const auto due = notifier.due(at_us);
        REQUIRE(due.size() == 1);
        if (test < 11) notifier.webhooks.record(due[0], DeliveryResult::failed, at_us);
    }
    // A success ends the pause, also for notices that were to be repeated later.
    notifier.webhooks.record(notifier.due(at_us).at(0), DeliveryResult::delivered, at_us);
    std::size_t delivered = 1;
    for (auto due = notifier.due(at_us); !due.empty(); due = notifier.due(at_us)) {
        for (const auto& one : due) {
            notifier.webhooks.record(one, DeliveryResult::delivered, at_us);
            ++delivered;
        }
    }
    CHECK(delivered == 100);
}

TEST_CASE("a webhook whose deliveries have all failed for five days is turned off") {
    Notifier notifier;
    const auto id = notifier.add();
    notifier.win();
    notifier.webhooks.record(notifier.due().at(0), DeliveryResult::failed, now_us);
    notifier.win();
    const auto last = notifier.due(now_us + 5 * day_us).at(0);
    notifier.webhooks.record(last, DeliveryResult::failed, now_us + 5 * day_us - 1);
    CHECK(notifier.webhooks.list().at(0).off_reason.empty());
    notifier.webhooks.record(last, DeliveryResult::failed, now_us + 5 * day_us);
    CHECK(notifier.webhooks.list().at(0).off_reason == "all deliveries have failed for five days");
    CHECK(notifier.deliveries(DeliveryState::failed).size() == 2);
    notifier.win();
    // An operator turns it on again, and sends what it has missed.
    notifier.webhooks.change(id, [](Webhook& webhook) {
        webhook.off_reason.clear();
        webhook.failures = 0;
    });
    CHECK(notifier.webhooks.send_again_since(id, 0, false) == 2);
    CHECK(notifier.due().size() == 2);
    CHECK(notifier.webhooks.send_again_since(id, 0, true) == 3);
    CHECK(notifier.due().size() == 3);
}

TEST_CASE("an operator sends one notice again, or those since a time") {
    Notifier notifier;
    const auto id = notifier.add();
    for (int i = 0; i < 3; ++i) notifier.win();  // at 1, 2 and 3 s
    for (const auto& delivery : notifier.due()) {
        notifier.webhooks.record(delivery, DeliveryResult::delivered, now_us);
    }
    CHECK(notifier.webhooks.send_again(id, 99) == 0);
    CHECK(notifier.webhooks.send_again(id, 2) == 1);
    CHECK(notifier.due().at(0).message_id == message_to_ann(2));
    CHECK(notifier.webhooks.send_again_since(id, 3 * second_us, false) == 0);
    CHECK(notifier.webhooks.send_again_since(id, 3 * second_us, true) == 1);
    CHECK(notifier.due().size() == 2);
}

TEST_CASE("deliveries are listed in pages, the newest first") {
    Notifier notifier;
    const auto id = notifier.add();
    for (int i = 0; i < 3; ++i) notifier.win();
    notifier.webhooks.record(notifier.due().at(0), DeliveryResult::delivered, now_us, "yes");
    const auto first = parse_json(notifier.webhooks.deliveries({.webhook = id, .limit = 2}));
    CHECK(first["deliveries"].size() == 2);
    CHECK(first["next"] == 2);
    const auto second =
        parse_json(notifier.webhooks.deliveries({.webhook = id, .before = 2, .limit = 2}));
    CHECK(second["next"] == nullptr);
    CHECK(json_text(second["deliveries"]) ==
          R"([{"attempts":1,"auction_id":"101","id":1,"kind":"won","last_attempt":1000.0,)"
          R"("message_id":")" +
              message_to_ann(1) + R"(","recipient":"ann","result":"yes","status":"delivered"}])");
}

TEST_CASE("410 turns off the webhook that answered it") {
    Notifier notifier;
    const auto one = notifier.add();
    const auto other = notifier.add();
    notifier.win();
    notifier.webhooks.record(notifier.due().at(0), DeliveryResult::gone, now_us);
    notifier.win();
    REQUIRE(notifier.due().size() == 2);
    CHECK(notifier.due()[0].webhook.id == other);
    const auto list = notifier.webhooks.list();
    CHECK(list.at(0).id == one);
    CHECK(list.at(0).off_reason == "it answered 410 (Gone)");
    CHECK(list.at(0).pending == 0);
    CHECK(list.at(1).pending == 2);
}

TEST_CASE("a webhook gets few notices at a time, and each webhook its first one before others") {
    Notifier notifier;
    const auto one = notifier.add();
    const auto other = notifier.add();
    for (int i = 0; i < 9; ++i) notifier.win();
    const auto due = notifier.webhooks.due(now_us, {{one, {1, 2, 3}}}).deliveries;
    std::vector<std::pair<std::int64_t, std::int64_t>> found;
    for (const auto& delivery : due) found.emplace_back(delivery.webhook.id, delivery.notice_id);
    CHECK(found == std::vector<std::pair<std::int64_t, std::int64_t>>{
                       {other, 1}, {other, 2}, {other, 3}, {one, 4}, {other, 4}});
}

TEST_CASE("a removed webhook gets no more notices") {
    Notifier notifier;
    const auto id = notifier.add();
    notifier.win();
    CHECK(notifier.due().size() == 1);
    remove_webhook(notifier.webhooks, id);
    CHECK(notifier.webhooks.list().empty());
    CHECK(notifier.due().empty());
}

TEST_CASE("notices that another node has delivered are not sent again") {
    Notifier notifier;
    notifier.add();
    for (int i = 0; i < 4; ++i) notifier.win();
    auto webhooks = notifier.webhooks.list();
    webhooks[0].done_index = 3;
    webhooks[0].open = {2, 6};
    notifier.webhooks.replace_copy(webhooks);
    const auto due = notifier.due();
    REQUIRE(due.size() == 2);
    CHECK(due[0].message_id == message_to_ann(2));
    CHECK(due[1].message_id == message_to_ann(4));
    webhooks[0].done_index = 7;
    webhooks[0].open = {6};
    notifier.webhooks.replace_copy(webhooks);
    CHECK(notifier.due().empty());
    for (int i = 0; i < 3; ++i) notifier.win();  // the notices of entries 5 to 7, which arrive late
    REQUIRE(notifier.due().size() == 1);
    CHECK(notifier.due()[0].message_id == message_to_ann(6));
}

TEST_CASE("a change has the progress and the state of its webhook until the log has it") {
    Notifier notifier;
    notifier.add();
    CHECK(notifier.webhooks.changed().empty());
    for (int i = 0; i < 3; ++i) notifier.win();
    CHECK(notifier.webhooks.changed().empty());
    notifier.webhooks.record(notifier.due()[1], DeliveryResult::delivered, now_us);
    const auto progress = notifier.webhooks.changed().at(0);
    CHECK(progress.webhook.done_index == 3);
    CHECK(progress.webhook.open == std::vector<std::int64_t>{1, 3});
    const auto before = notifier.webhooks.list();
    notifier.webhooks.record(notifier.due()[0], DeliveryResult::gone, now_us);
    notifier.webhooks.published(1, progress.version);
    notifier.webhooks.replace_copy(before);  // the log does not have the last change yet
    const auto off = notifier.webhooks.changed().at(0);
    CHECK_FALSE(off.webhook.off_reason.empty());
    CHECK(off.webhook.open.empty());
    notifier.webhooks.published(1, off.version);
    CHECK(notifier.webhooks.changed().empty());
}

TEST_CASE("another node learns a limited number of pending notices") {
    Notifier notifier;
    notifier.add();
    const auto count = static_cast<std::int64_t>(limits::max_open_entries) + 2;
    for (std::int64_t i = 0; i < count; ++i) notifier.win();
    notifier.webhooks.send_again(1, 1);
    const auto webhook = notifier.webhooks.changed().at(0).webhook;
    CHECK(webhook.open.size() == limits::max_open_entries);
    CHECK(webhook.done_index == count - 2);
}

TEST_CASE("of too many deliveries the oldest are dropped") {
    Notifier notifier;
    notifier.add();
    const std::uint64_t too_many = limits::max_deliveries + 5;
    FeedPage large{"L", too_many, {}};
    for (std::uint64_t i = 1; i <= too_many; ++i) large.events.push_back(closed(i, i, "ann", 60));
    notifier.store.append(large);
    CHECK(notifier.webhooks.dropped() == 5);
    CHECK(notifier.due().at(0).message_id == message_to_ann(6));
    CHECK(notifier.webhooks.list().at(0).pending == limits::max_deliveries);
}

TEST_CASE("webhooks and their queues survive a restart") {
    const testing::TemporaryDirectory directory;
    const std::string path = directory.file("notices.db");
    {
        NoticeStore store(path);
        add_webhook(store.webhooks());
        store.append(page("L", 3, {closed(3, 7, "ann", 60)}));
        store.webhooks().record(store.webhooks().due(now_us, {}).deliveries.at(0),
                                DeliveryResult::failed, now_us);
    }
    NoticeStore store(path);
    CHECK(store.webhooks().due(now_us + 5 * second_us - 1, {}).deliveries.empty());
    CHECK(store.webhooks().due(now_us + 6 * second_us, {}).deliveries.at(0).message_id ==
          message_to_ann(3));
}

TEST_CASE("every answer but 2xx is a failure, and 410 the last one") {
    struct Row {
        WebResponse answer;
        DeliveryResult result;
    };
    const Row rows[] = {
        {{Failure::none, 200}, DeliveryResult::delivered},
        {{Failure::none, 204}, DeliveryResult::delivered},
        {{Failure::none, 299}, DeliveryResult::delivered},
        {{Failure::none, 301}, DeliveryResult::failed},
        {{Failure::none, 307}, DeliveryResult::failed},
        {{Failure::none, 400}, DeliveryResult::failed},
        {{Failure::none, 404}, DeliveryResult::failed},
        {{Failure::none, 408}, DeliveryResult::failed},
        {{Failure::none, 410}, DeliveryResult::gone},
        {{Failure::none, 425}, DeliveryResult::failed},
        {{Failure::none, 429}, DeliveryResult::failed},
        {{Failure::none, 500}, DeliveryResult::failed},
        {{Failure::none, 599}, DeliveryResult::failed},
        {{Failure::none, 199}, DeliveryResult::failed},
        {{Failure::not_found, 0}, DeliveryResult::failed},
        {{Failure::private_address, 0}, DeliveryResult::failed},
        {{Failure::untrusted, 0}, DeliveryResult::failed},
        {{Failure::timed_out, 0}, DeliveryResult::failed},
    };
    for (const auto& row : rows) {
        CAPTURE(row.answer.status);
        CHECK(delivery_result(row.answer) == row.result);
    }
}

TEST_CASE("attempts have growing delays, and pauses last up to an hour") {
    const std::vector<std::int64_t> delays_s{5,      300,    1'800,  7'200, 18'000,
                                             36'000, 50'400, 72'000, 86'400};
    int attempts = 0;
    for (const auto delay_s : delays_s) CHECK(retry_delay_us(++attempts) == delay_s * second_us);
    CHECK(retry_delay_us(10) == std::nullopt);
    constexpr int first = limits::webhook_failures_before_pause;
    CHECK(pause_us(first - 1) == 0);
    CHECK(pause_us(first) == 5 * second_us);
    CHECK(pause_us(first + 1) == 10 * second_us);
    CHECK(pause_us(1'000'000) == 3'600 * second_us);
}

}  // namespace
}  // namespace gavel::notifier
