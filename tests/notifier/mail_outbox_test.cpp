#include "services/notifier/mail_outbox.h"

#include <doctest/doctest.h>

#include <deque>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/contract/limits.h"
#include "services/notifier/mail_courier.h"
#include "services/notifier/notice_store.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/test_host.h"

namespace gavel::notifier {
namespace {

// Mails are sent for the entries after the first one. The entry N has the time N seconds.
struct Outbox {
    using Result = MailAttempt::Result;
    static constexpr std::int64_t later_us = 10'000'000'000;

    NoticeStore store;
    MailOutbox& mails = store.mails();

    explicit Outbox(const std::string& path = "", Webhook transport = new_transport())
        : store(path) {
        store.webhooks().replace_copy({std::move(transport)});
    }
    static Webhook new_transport() {
        Webhook transport;
        transport.id = mail_transport;
        transport.since_index = 1;
        return transport;
    }
    void append(const std::vector<Event>& events) {
        store.append(testing::page("L", events.back().index, events));
    }
    std::vector<PendingMail> due(std::int64_t at_us = later_us) {
        return mails.due(at_us, {}, 1'000).mails;
    }
    // Queues these notices for #1 about a sale, in one entry of the log.
    void queue(std::uint64_t index, std::uint64_t sale_id, const std::vector<Notice::Kind>& kinds) {
        std::deque<Notice> notices;
        for (const Notice::Kind kind : kinds) {
            Notice& notice = notices.emplace_back();
            notice.kind = kind;
            notice.index = index;
            notice.n = static_cast<std::uint32_t>(notices.size());
            notice.recipient = "#1";
            notice.sale_id = sale_id;
        }
        mails.stage(std::move(notices));
        store.append(testing::page("L", index, {}));
    }
    // Sends all that are due. Returns recipient, kind and number of lots of each.
    std::string deliver() {
        std::string sent;
        for (auto next = due(); !next.empty(); next = due()) {
            const PendingMail& mail = next.front();
            sent += mail.recipient + ' ' + to_string(mail.kind) + ' ' +
                    std::to_string(mail.items.size());
            for (const auto& item : mail.enclosed)
                sent += std::string(" + ") + to_string(item.kind);
            sent += ", ";
            mails.record({{mail, {Result::sent}, later_us}});
        }
        return sent;
    }
};

TEST_CASE("wins that are close together share a mail, and only accounts get one") {
    Outbox outbox;
    outbox.append({testing::closed(1, 6, "#1", 60), testing::closed(2, 7, "#1", 60),
                   testing::closed(3, 8, "ann", 60), testing::closed(4, 9, "#1", 60)});
    const std::int64_t due_us = 2'000'000 + limits::win_delay_us;
    CHECK(outbox.mails.due(due_us - 1, {}, 10).next_us == due_us);
    CHECK(outbox.due(due_us - 1).empty());
    CHECK(outbox.due(due_us).at(0).items.size() == 2);
    CHECK(outbox.mails.due(due_us, {"#1"}, 10).mails.empty());
    CHECK(outbox.deliver() == "#1 won 2, ");
    CHECK(outbox.store.webhooks().list().empty());
}

TEST_CASE("a win between the first start and the entry of the transport is mailed") {
    Webhook transport = Outbox::new_transport();
    transport.since_index = 3;
    transport.created_us = 2'000'000;
    const std::vector wins{testing::closed(1, 6, "#1", 60), testing::closed(2, 7, "#2", 60)};

    Outbox reads_later("", transport);
    reads_later.append(wins);
    CHECK(reads_later.deliver() == "#2 won 1, ");

    Outbox has_read;
    has_read.store.webhooks().replace_copy({});
    has_read.append(wins);
    has_read.store.webhooks().replace_copy({transport});
    CHECK(has_read.deliver() == "#2 won 1, ");
}

TEST_CASE("when 700 lots end together, each is in a mail") {
    Outbox outbox;
    std::vector<Event> events;
    for (std::uint64_t i = 0; i < 700; ++i) {
        events.push_back(testing::ended(2 + i, 1 + i, i < 150 ? "#1" : '#' + std::to_string(i), 5));
    }
    outbox.append(events);
    const auto first = outbox.due();
    CHECK(first.size() == 551);
    CHECK(first.at(0).items.size() == limits::max_notices_of_mail);
    for (const auto& mail : first) outbox.mails.record({{mail, {Outbox::Result::sent}, 0}});
    CHECK(outbox.deliver() == "#1 won 50, ");
}

TEST_CASE("a bidder gets a mail for each time of being outbid, and for a cancelled lot") {
    Outbox outbox;
    outbox.append({testing::bid(2, 7, "#1", 5), testing::bid(3, 7, "#2", 6)});
    CHECK(outbox.deliver() == "#1 outbid 1, ");
    outbox.append({testing::bid(4, 7, "#1", 7), testing::bid(5, 7, "#2", 8)});
    CHECK(outbox.deliver() == "#2 outbid 1, #1 outbid 1, ");
    outbox.append({testing::closed(6, 7, "#2", 8)});
    CHECK(outbox.deliver() == "#2 won 1, ");
    Event cancelled = testing::closed(8, 9, "", 0);
    cancelled.status = AuctionStatus::cancelled;
    outbox.append({testing::bid(7, 9, "#3", 5), cancelled});
    CHECK(outbox.deliver() == "#3 lost 1, ");
}

TEST_CASE("a mail outlasts a failing server and a restart with the same id, but not for ever") {
    const testing::TemporaryDirectory directory;
    const MailAttempt failure{Outbox::Result::failed, "421 later"};
    std::string id;
    {
        Outbox outbox(directory.file("notices.db"));
        outbox.append({testing::closed(2, 7, "#1", 60)});
        id = outbox.due().at(0).id;
        for (int i = 0; i < 20; ++i) outbox.mails.record({{outbox.due().at(0), failure, 0}});
    }
    Outbox outbox(directory.file("notices.db"));
    const PendingMail mail = outbox.due().at(0);
    CHECK(mail.id == id);
    CHECK(mail.attempts == 0);
    outbox.mails.record({{mail, failure, mail.since_us + limits::message_keep_us}});
    CHECK(outbox.mails.counts().waiting == 0);
    CHECK(outbox.mails.counts().failed == 1);
}

TEST_CASE("a deferred mail delays no other, and a refused one waits for an operator") {
    Outbox outbox;
    outbox.append({testing::closed(2, 7, "#1", 60), testing::closed(3, 8, "#2", 60)});
    outbox.mails.record(
        {{outbox.due().at(0), {Outbox::Result::deferred, "450"}, Outbox::later_us}});
    CHECK(outbox.deliver() == "#2 won 1, ");
    const PendingMail again = outbox.due(Outbox::later_us + 5'000'000).at(0);
    outbox.mails.record({{again, {Outbox::Result::refused, "550 unknown"}, Outbox::later_us}});
    CHECK(outbox.due(100 * Outbox::later_us).empty());
    const auto shown = outbox.mails.describe();
    CHECK(shown["failed"] == 1);
    CHECK(shown["mails"][0]["account"] == 1);
    CHECK(shown["mails"][0]["attempts"] == 2);
    CHECK(shown["mails"][0]["reason"] == "550 unknown");
    CHECK(outbox.mails.send_again() == 1);
    CHECK(outbox.deliver() == "#1 won 1, ");
}

TEST_CASE("the next leader sends the mails that the progress in the log leaves open") {
    const std::vector<Event> events{testing::closed(2, 7, "#1", 60),
                                    testing::closed(3, 8, "#2", 60),
                                    testing::closed(4, 9, "#3", 60)};
    Outbox leader;
    leader.append(events);
    const auto mails = leader.due();
    leader.mails.record({{mails.at(1), {Outbox::Result::sent}, Outbox::later_us}});
    Outbox next;
    next.append(events);
    next.store.webhooks().replace_copy({leader.store.webhooks().changed().at(0).webhook});
    CHECK(next.due().at(0).id == mails.at(0).id);
    CHECK(next.deliver() == "#1 won 1, #3 won 1, ");
}

TEST_CASE("a reminder becomes a mail with the page that has its entry") {
    Outbox outbox;
    Notice reminder;
    reminder.kind = Notice::Kind::unpaid;
    reminder.index = 3;
    reminder.recipient = "#1";
    for (const std::uint64_t index : {2, 3, 4}) {
        outbox.mails.stage({reminder});
        outbox.store.append(testing::page("L", index, {}));
        CHECK(outbox.deliver() == (index == 3 ? "#1 unpaid 1, " : ""));
    }
}

TEST_CASE("a payment shares a mail with its invoice and gift receipt, but only in its sale") {
    using Kind = Notice::Kind;
    Outbox outbox;
    outbox.queue(2, 7, {Kind::gift_receipt, Kind::charge_succeeded});
    outbox.queue(3, 8, {Kind::gift_receipt});
    outbox.queue(4, 7, {Kind::invoice_issued});
    CHECK(outbox.deliver() ==
          "#1 charge_succeeded 1 + invoice_issued + gift_receipt, #1 gift_receipt 1, ");
    CHECK(outbox.mails.counts().waiting == 0);
}

TEST_CASE("the desk sees a guest's newest invitation and bill until the server has accepted them") {
    using Kind = Notice::Kind;
    Outbox outbox;
    const auto unsent = [&outbox](std::uint64_t sale_id) {
        const nlohmann::json list = outbox.mails.describe_unsent(sale_id);
        std::string text;
        for (const auto& mail : list.at("mails")) {
            text += mail.value("about", "") + ' ' + mail.value("status", "") + ", ";
        }
        return text;
    };
    outbox.queue(2, 7, {Kind::invitation, Kind::invoice_issued});
    CHECK(unsent(7) == "invitation pending, bill pending, ");
    for (auto due = outbox.due(); !due.empty(); due = outbox.due()) {
        outbox.mails.record({{due.front(), {Outbox::Result::refused}, Outbox::later_us}});
    }
    CHECK(unsent(7) == "invitation failed, bill failed, ");
    CHECK(unsent(8).empty());
    outbox.queue(3, 0, {Kind::unpaid});
    outbox.deliver();
    CHECK(unsent(7) == "invitation failed, ");
}

TEST_CASE("two purchases and two documents of one kind have mails of their own") {
    using Kind = Notice::Kind;
    Outbox outbox;
    outbox.queue(2, 7, {Kind::order_paid, Kind::charge_succeeded});
    CHECK(outbox.deliver() == "#1 order_paid 1, #1 charge_succeeded 1, ");
    outbox.queue(3, 7, {Kind::invoice_issued, Kind::invoice_issued, Kind::gift_receipt});
    CHECK(outbox.deliver() == "#1 invoice_issued 1, #1 invoice_issued 1 + gift_receipt, ");
}

TEST_CASE("a postponed mail delays no other, and uses up no attempts") {
    Outbox outbox;
    outbox.append({testing::closed(2, 7, "#1", 60)});
    const PendingMail mail = outbox.due().at(0);
    outbox.mails.record({{mail, {Outbox::Result::postponed}, Outbox::later_us}});
    outbox.append({testing::closed(3, 8, "#2", 60)});
    CHECK(outbox.deliver() == "#2 won 1, ");
    CHECK(outbox.due(2 * Outbox::later_us).at(0).attempts == 0);
}

TEST_CASE("other machines know which mails of one entry were refused, until they are sent") {
    std::vector wins{testing::closed(2, 7, "#1", 60), testing::closed(2, 8, "#2", 60)};
    wins[1].n = 1;
    const auto publish = [](Outbox& outbox) {
        const auto changed = outbox.store.webhooks().changed().at(0);
        outbox.store.webhooks().published(mail_transport, changed.version);
        return changed.webhook;
    };
    Outbox leader;
    Outbox follower;
    leader.append(wins);
    follower.append(wins);
    leader.mails.record({{leader.due().at(0), {Outbox::Result::refused, "550"}, 0}});
    CHECK(leader.deliver() == "#2 won 1, ");
    const Webhook refused = publish(leader);
    follower.store.webhooks().replace_copy({refused});
    Outbox joined("", refused);
    joined.append(wins);
    for (Outbox* next : {&follower, &joined}) {
        CHECK(next->due().empty());
        CHECK(next->mails.send_again() == 1);
        CHECK(next->deliver() == "#1 won 1, ");
    }
    leader.store.webhooks().replace_copy({publish(follower)});
    CHECK(leader.mails.describe()["mails"].empty());
}

TEST_CASE("the log gets a limited number of failed mails, and wins before outbiddings") {
    Outbox leader;
    std::vector events{testing::closed(2, 6, "#1", 60)};
    for (std::uint64_t i = 3; i < 2 * max_shared_failures; ++i) {
        events.push_back(testing::bid(i, 7, '#' + std::to_string(i), 5));
    }
    leader.append(events);
    for (const auto& mail : leader.due())
        leader.mails.record({{mail, {Outbox::Result::refused}, 0}});
    Outbox next("", leader.store.webhooks().changed().at(0).webhook);
    next.append(events);
    CHECK(next.mails.send_again() == max_shared_failures);
    CHECK(next.due().at(0).kind == Notice::Kind::won);
}

TEST_CASE("a failing server is tested with each waiting mail in turn") {
    Outbox outbox;
    outbox.append({testing::closed(2, 7, "#1", 60), testing::closed(3, 8, "#2", 60)});
    outbox.mails.record({{outbox.due().at(0), {Outbox::Result::failed, "454"}, Outbox::later_us}});
    CHECK(outbox.deliver() == "#2 won 1, #1 won 1, ");
}

TEST_CASE("a deferred push message keeps its notices, its served browsers and Retry-After") {
    const testing::TemporaryDirectory directory;
    Webhook transport = Outbox::new_transport();
    transport.id = push_transport;
    constexpr std::int64_t wait_us = 90'000'000;
    {
        Outbox before(directory.file("notices.db"), transport);
        before.append({testing::closed(2, 7, "#1", 60)});
        before.store.pushes().record(
            {{before.store.pushes().due(Outbox::later_us, {}, 1).mails.at(0),
              {Outbox::Result::deferred, "", "phone", wait_us},
              Outbox::later_us}});
    }
    Outbox outbox(directory.file("notices.db"), transport);
    MailOutbox& pushes = outbox.store.pushes();
    outbox.append({testing::closed(3, 8, "#1", 60)});
    const PendingMail newer = pushes.due(Outbox::later_us, {}, 1).mails.at(0);
    CHECK(newer.items.size() == 1);
    CHECK(newer.served == "");
    pushes.record({{newer, {Outbox::Result::sent}, Outbox::later_us}});
    const std::int64_t due_us = Outbox::later_us + wait_us;
    CHECK(pushes.due(Outbox::later_us, {}, 1).next_us == due_us);
    pushes.record(
        {{pushes.due(due_us, {}, 1).mails.at(0), {Outbox::Result::failed, "busy"}, due_us}});
    CHECK(pushes.due(due_us, {}, 1).mails.at(0).served == "phone");
}

struct Courier {
    Outbox outbox;
    testing::ManualScheduler scheduler;
    testing::TestHost host{scheduler, Outbox::later_us};
    testing::InlineExecutor thread;
    WriteErrorReporter trouble{"notifier_service", "notices", nullptr};
    MailDisk disk{scheduler, thread, outbox.mails, trouble};
    testing::FakeServiceClient accounts;
    std::optional<MailCourier> courier;

    Courier() {
        courier.emplace(MailCourier::Parts{host, disk, &accounts, [] { return true; }, [] {}});
    }
    void queue_wins(std::uint64_t count) {
        for (std::uint64_t lot = 1; lot <= count; ++lot) {
            outbox.append({testing::closed(lot + 1, lot, "#" + std::to_string(lot), 60)});
        }
        courier->wake();
        scheduler.run_ready();
    }
    void accept(std::size_t mails) {
        for (; mails > 0; --mails) accounts.answer(200, R"({"result":"sent"})");
    }
};

TEST_CASE("a fast server gets more mails at a time, and a slow one few again") {
    Courier c;
    c.queue_wins(1'000);
    for (auto calls = limits::usual_mail_calls; calls <= limits::max_mail_calls; calls *= 2) {
        REQUIRE(c.accounts.waiting() == calls);
        c.accept(calls);
        c.scheduler.run_ready();
    }
    REQUIRE(c.accounts.waiting() == limits::max_mail_calls);
    for (std::size_t i = 0; i < limits::max_mail_calls; ++i) {
        c.accept(1);
        c.scheduler.advance_ms(limits::mail_record_delay_ms);
    }
    CHECK(c.accounts.waiting() == limits::usual_mail_calls);
    CHECK(c.outbox.mails.counts().waiting ==
          1'000 - (c.accounts.requests().size() - c.accounts.waiting()));
}

TEST_CASE("a sent mail is recorded although the next one hangs, and before a shutdown") {
    Courier c;
    c.queue_wins(3);
    c.accept(1);
    c.scheduler.advance_ms(limits::mail_record_delay_ms);
    CHECK(c.outbox.mails.counts().waiting == 2);
    c.accept(1);
    c.courier.reset();
    c.scheduler.advance_ms(1'000);
    CHECK(c.outbox.mails.counts().waiting == 1);
}

TEST_CASE("a gift receipt that is enclosed with its payment gets no mail of its own") {
    Courier c;
    c.outbox.queue(2, 7, {Notice::Kind::charge_succeeded, Notice::Kind::gift_receipt});
    c.courier->wake();
    c.scheduler.run_ready();
    c.accounts.answer(200, R"({"result":"sent"})");
    c.scheduler.advance_ms(2'000);
    CHECK(c.accounts.waiting() == 0);
}

TEST_CASE("a newer notice does not join a mail that a slow server may still accept") {
    Courier c;
    c.outbox.append({testing::closed(2, 7, "#1", 60)});
    c.courier->wake();
    c.scheduler.run_ready();
    c.outbox.append({testing::closed(3, 8, "#1", 60)});
    for (const char* reply : {R"({"result":"failed","under_way":true})", R"({"result":"sent"})"}) {
        REQUIRE(c.accounts.waiting() == 1);
        CHECK(c.accounts.last().body == c.accounts.requests().at(0).body);
        c.accounts.answer(200, reply);
        c.scheduler.advance_ms(2'000);
    }
    const auto notices = nlohmann::json::parse(c.accounts.last().body).at("notices");
    REQUIRE(notices.size() == 1);
    CHECK(notices[0]["auction_id"] == 8);
}

}  // namespace
}  // namespace gavel::notifier
