#include "services/notifier/webhook_registry.h"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/contract/limits.h"
#include "services/notifier/notice_store.h"
#include "tests/notifier/fake_settings.h"
#include "tests/notifier/webhooks.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::notifier {
namespace {

using nlohmann::json;
using testing::closed;
using testing::page;

// One of several machines that share a log.
struct Machine {
    explicit Machine(FakeSettings& log) : settings(log) {}

    void feed(std::uint64_t index) {
        FeedPage next = page("L", index, {closed(index, 100 + index, "ann", 60)});
        next.settings_index = settings.index;
        if (registry.log_id() != "L") registry.restart("L");
        registry.apply(std::move(next), [](bool) {});
        scheduler.run_ready();
    }
    std::vector<Delivery> due() { return store.webhooks().due(0, {}).deliveries; }
    // The status of the task's refusal; 0 after success, and nothing if it has not ended.
    std::optional<int> finish(Task<> task) {
        status.reset();
        tasks.add(note_status(std::move(task)));
        scheduler.run_ready();
        return status;
    }
    Task<> note_status(Task<> task) {
        try {
            co_await task;
            status = 0;
        } catch (const HTTPError& refusal) {
            status = refusal.status();
        }
    }
    std::optional<int> add(std::int64_t id) {
        Webhook webhook;
        webhook.id = id;
        webhook.url = "https://example.com/";
        webhook.secret = secret;
        webhook.kinds = all_kinds();
        return finish(registry.add(webhook));
    }

    FakeSettings& settings;
    testing::ManualScheduler scheduler;
    testing::InlineExecutor disk;
    NoticeStore store{""};
    WriteErrorReporter trouble{"notifier_service", "notices", [](const std::string&) {}};
    StoredView view{scheduler, disk, store, trouble};
    WebhookDisk webhook_disk{scheduler, disk, store.webhooks(), trouble};
    WebhookRegistry registry{{scheduler, settings, webhook_disk, view}};
    std::optional<int> status;
    Tasks tasks;
};

TEST_CASE("a webhook that one machine registered gets its notices from every machine") {
    FakeSettings log;
    Machine one(log);
    Machine other(log);
    CHECK(one.add(7) == 0);
    other.feed(5);
    CHECK(other.view.index() == 5);
    REQUIRE(other.due().size() == 1);
    CHECK(other.due()[0].webhook.id == 7);
}

// The row that the upgrade of a file of release 0.1 leaves.
void add_to_file_only(Machine& machine) {
    machine.store.database().execute(
        "INSERT INTO webhooks(id, url, secret, kinds, created_us, failures)"
        " VALUES(1, 'https://example.com/', 's', 1, 0, 2)");
}

TEST_CASE("a webhook of an old file gets the notices of entries before its setting") {
    FakeSettings log;
    log.index = 20;
    Machine one(log);
    Machine other(log);
    add_to_file_only(one);
    one.feed(5);
    one.registry.publish_changes_soon();
    one.scheduler.advance_ms(1'000);
    REQUIRE(log.settings.size() == 1);
    for (Machine* machine : {&one, &other}) {
        machine->feed(5);
        machine->feed(6);
        CHECK(machine->due().size() == 2);
    }
}

TEST_CASE("a webhook of an old file is in the log after a refresh, and can be removed") {
    FakeSettings log;
    Machine one(log);
    add_to_file_only(one);
    one.finish(one.registry.refresh());
    CHECK(log.settings.size() == 1);
    CHECK(one.finish(one.registry.remove(1)) == 0);
    CHECK(log.settings.empty());
    CHECK(one.store.webhooks().list().empty());
}

TEST_CASE("a webhook of an old file of another log gets the notices of this one") {
    FakeSettings log;
    Machine one(log);
    add_to_file_only(one);
    one.store.append(page("another", 90, {}));
    one.finish(one.registry.refresh());
    one.feed(5);
    CHECK(one.due().size() == 1);
}

TEST_CASE("failures without a time do not turn a webhook of an old file off") {
    FakeSettings log;
    Machine one(log);
    add_to_file_only(one);
    one.feed(5);
    one.store.webhooks().record(one.due().at(0), DeliveryResult::failed,
                                2 * limits::webhook_failing_us);
    CHECK(one.store.webhooks().find(1)->off_reason.empty());
}

TEST_CASE("a page waits until the webhooks of its time are in the file") {
    FakeSettings log;
    Machine one(log);
    Machine other(log);
    one.add(7);
    log.is_away = true;
    other.feed(5);
    CHECK(other.view.index() == 0);
    log.is_away = false;
    other.feed(5);
    CHECK(other.view.index() == 5);
}

TEST_CASE("a machine that takes over does not repeat delivered notices") {
    FakeSettings log;
    Machine one(log);
    Machine other(log);
    one.add(7);
    for (const std::uint64_t index : {5, 6}) {
        one.feed(index);
        other.feed(index);
    }
    one.store.webhooks().record(one.due()[0], DeliveryResult::delivered, 0);
    one.registry.publish_changes_soon();
    one.scheduler.advance_ms(1'000);
    other.feed(8);
    REQUIRE(other.due().size() == 2);
    CHECK(other.due()[0].message_id == one.due()[0].message_id);
}

TEST_CASE("an operator's change reaches every machine, also while others are published") {
    FakeSettings log;
    Machine one(log);
    Machine other(log);
    one.add(7);
    other.feed(5);
    one.feed(5);
    one.store.webhooks().record(one.due()[0], DeliveryResult::delivered, 0);
    one.registry.publish_changes_soon();
    std::vector<int> refusals;
    const auto change = [&](std::int64_t id, const std::string& url) {
        const auto set_url = [url](Webhook& webhook) { webhook.url = url; };
        refusals.push_back(one.finish(one.registry.change(id, set_url)).value());
    };
    change(7, "https://example.com/new");
    change(8, "https://example.com/new");
    CHECK(refusals == std::vector<int>{0, 404});
    one.scheduler.advance_ms(1'000);
    other.feed(6);
    CHECK(other.store.webhooks().list().at(0).url == "https://example.com/new");
    // Without the log the change stays here, and is published later.
    log.is_away = true;
    one.registry.publish_changes_soon();
    change(7, "https://example.com/never");
    CHECK(refusals.back() == 503);
    log.is_away = false;
    one.store.webhooks().change(7, [](Webhook& webhook) { webhook.url = "https://example.com/"; });
    one.scheduler.advance_ms(1'000);
    other.feed(7);
    CHECK(other.store.webhooks().list().at(0).url == "https://example.com/");
}

TEST_CASE("the setting that an earlier version has stored is read") {
    FakeSettings log;
    Machine machine(log);
    machine.add(7);
    for (const std::uint64_t index : {5, 6, 7}) machine.feed(index);
    machine.store.webhooks().record(machine.due()[1], DeliveryResult::delivered, 0);
    machine.registry.publish_changes_soon();
    machine.scheduler.advance_ms(1'000);
    auto& value = log.settings["webhook-7"].first;
    value = R"({"url":"https://example.com/","secret":")" + secret +
            R"(","kinds":31,"created_us":0,"off_reason":"","done_index":6})";
    ++log.index;
    machine.feed(8);
    REQUIRE(machine.due().size() == 2);
    CHECK(machine.due()[0].message_id == message_to_ann(7));
}

TEST_CASE("the number of webhooks is limited") {
    FakeSettings log;
    Machine machine(log);
    for (std::size_t i = 1; i <= limits::max_webhooks; ++i) {
        CHECK(machine.add(static_cast<std::int64_t>(i)) == 0);
    }
    CHECK(machine.add(1'000) == 409);
}

TEST_CASE("a webhook that only an old file has is registered in the log") {
    FakeSettings log;
    Machine machine(log);
    machine.store.webhooks().replace_copy({});
    add_webhook(machine.store.webhooks(), all_kinds(), "https://example.com/", -1);
    machine.registry.publish_changes_soon();
    machine.scheduler.advance_ms(1'000);
    CHECK(log.settings.count("webhook-1") == 1);
}

std::string refusal_of(const char* text) {
    try {
        read_webhook(parse_json(text), false);
    } catch (const HTTPError& error) {
        CHECK(error.status() == 400);
        return error.what();
    }
    return "";
}

TEST_CASE("a webhook needs a URL, and gets all kinds unless it names some") {
    const auto webhook = read_webhook(parse_json(R"({"url":"https://example.com/h"})"), false);
    CHECK(webhook.url == "https://example.com/h");
    CHECK(webhook.kinds == all_kinds());
    CHECK(webhook.secret.empty());
    const auto some = read_webhook(
        parse_json(R"({"url":"https://example.com/h","kinds":["lost","outbid","lost"]})"), false);
    CHECK(some.kinds == (bit_of(Notice::Kind::lost) | bit_of(Notice::Kind::outbid)));
}

TEST_CASE("an invalid webhook is refused with the reason") {
    constexpr const char* private_url =
        "url leads into a private network; WEBHOOK_ALLOW_PRIVATE=1 allows it";
    struct Row {
        const char* body;
        const char* error;
    };
    const Row rows[] = {
        {"{}", "url is required"},
        {R"({"url":""})", "url is required"},
        {R"({"url":7})", "url must be text"},
        {R"({"url":"example.com"})", "url cannot be used: it must begin with https:// or http://"},
        {R"({"url":"https://127.0.0.1/"})", private_url},
        {R"({"url":"https://[::1]/"})", private_url},
        {R"({"url":"https://[::ffff:10.0.0.1]/"})", private_url},
        {R"({"url":"https://169.254.169.254/latest"})", private_url},
        {R"({"url":"https://example.com/","kinds":[]})", "kinds must be a non-empty list"},
        {R"({"url":"https://example.com/","kinds":"won"})", "kinds must be a non-empty list"},
        {R"({"url":"https://example.com/","kinds":[1]})", "kinds must be a list of texts"},
        {R"({"url":"https://example.com/","secret":"whsec_AAAA"})",
         "secret must be whsec_ followed by 24 to 64 bytes in base64; leave it out to have one "
         "generated"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.body);
        CHECK(refusal_of(row.body) == row.error);
    }
    CHECK(refusal_of(R"({"url":"https://example.com/","kinds":["sold"]})")
              .starts_with("kinds must be one or more of: won, outbid"));
    const std::string long_url = R"({"url":"https://example.com/)" + std::string(2'000, 'a');
    CHECK(refusal_of((long_url + "\"}").c_str()) == "url is too long");
}

TEST_CASE("a private address can be allowed") {
    const auto body = parse_json(R"({"url":"http://127.0.0.1:9/"})");
    CHECK(read_webhook(body, true).url == "http://127.0.0.1:9/");
}

TEST_CASE("kinds in a query are separated by commas") {
    CHECK(read_kinds("won") == bit_of(Notice::Kind::won));
    CHECK(read_kinds("won,outbid") == (bit_of(Notice::Kind::won) | bit_of(Notice::Kind::outbid)));
    for (const char* bad : {"", "won,", ",won", "all", "WON"}) {
        CAPTURE(bad);
        CHECK_THROWS_AS(read_kinds(bad), HTTPError);
    }
}

TEST_CASE("clients see a webhook without its secret, except after its registration") {
    Webhook webhook;
    webhook.id = 3;
    webhook.url = "https://example.com/\"";
    webhook.secret = "whsec_x";
    webhook.kinds = bit_of(Notice::Kind::won);
    webhook.created_us = 1'500'000;
    const std::string begin =
        R"({"id":3,"url":"https://example.com/\"","kinds":["won"],"status":"on",)"
        R"("created":1.5,"pending":0,"failures":0)";
    CHECK(json_text(webhook_json(webhook, false)) == begin + "}");
    CHECK(json_text(webhook_json(webhook, true)) == begin + R"(,"secret":"whsec_x"})");
    webhook.off_reason = "gone";
    CHECK(webhook_json(webhook, false)["reason"] == "gone");
}

}  // namespace
}  // namespace gavel::notifier
