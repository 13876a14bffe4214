#include "common/mail/mailer.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/limits.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel {
namespace {

Task<> then(Task<MailOutcome> sent, std::function<void(const MailOutcome&)> use) {
    use(co_await sent);
}

// A server that answers each attempt with `result`, in the next turn of the loop.
struct Post {
    testing::ManualScheduler scheduler;
    testing::ThreadlessHost<testing::InlineExecutor> host{scheduler};
    MailResult result = MailResult::sent;
    std::string attempts;                         // the recipients, in order
    std::map<std::string, MailOutcome> outcomes;  // by recipient
    Mailer mailer{host, [this](const Mail& mail, std::int64_t, const std::stop_token&) {
                      attempts += mail.to + ' ';
                      return MailOutcome{result, result == MailResult::sent ? "" : "no"};
                  }};
    Tasks tasks;

    void queue(const std::string& to, std::int64_t awaited_ms = 0) {
        Mail mail{to, "Hello", ""};
        if (awaited_ms != 0) mail.awaited_until_us = host.wall_clock_us() + awaited_ms * 1'000;
        tasks.add(then(mailer.send(mail),
                       [this, to](const MailOutcome& outcome) { outcomes[to] = outcome; }));
    }
    void send(const std::string& to, std::int64_t awaited_ms = 0) {
        queue(to, awaited_ms);
        scheduler.run_ready();
    }
};

TEST_CASE("a mail has one attempt, and only a failing server delays the next mail") {
    for (const auto result : {MailResult::sent, MailResult::refused, MailResult::deferred}) {
        Post post;
        post.result = result;
        post.send("ann");
        post.send("bob");
        CHECK(post.outcomes.at("bob").result == result);
        CHECK(post.mailer.trouble() == "");
        post.scheduler.advance_ms(3'600'000);
        CHECK(post.attempts == "ann bob ");
    }
}

TEST_CASE("the pause for a failing server doubles up to a limit, and a success ends that") {
    Post post;
    post.result = MailResult::failed;
    for (const std::int64_t seconds : {1, 2, 4, 8, 16, 30, 30}) {
        post.send("ann");
        CHECK(post.mailer.pause_left_us() == seconds * 1'000'000);
        post.scheduler.advance_ms(seconds * 1'000);
    }
    CHECK(post.mailer.trouble() == "no");
    post.result = MailResult::sent;
    post.send("ann");
    CHECK(post.mailer.trouble() == "");
    post.result = MailResult::failed;
    post.send("ann");
    CHECK(post.mailer.pause_left_us() == 1'000'000);
}

TEST_CASE("during a pause awaited mails wait until they are useless, and others fail at once") {
    Post post;
    post.result = MailResult::failed;
    post.send("first");
    post.result = MailResult::sent;
    post.send("bidder");
    post.send("hasty", 500);
    post.send("guest", 60'000);
    CHECK(post.outcomes.at("bidder").result == MailResult::failed);
    CHECK(post.outcomes.at("bidder").reason == "no");
    CHECK(post.attempts == "first ");
    post.scheduler.advance_ms(1'000);
    CHECK(post.attempts == "first guest ");
    CHECK(post.outcomes.at("hasty").result == MailResult::refused);
    CHECK(post.outcomes.at("guest").result == MailResult::sent);
}

TEST_CASE("an operator can end the pause") {
    Post post;
    post.result = MailResult::failed;
    post.send("first");
    post.mailer.resume();
    post.send("test");
    CHECK(post.attempts == "first test ");
}

TEST_CASE("mails that somebody awaits come first, and others leave places for them") {
    Post post;
    post.queue("first");  // is under way
    for (std::size_t i = 0; i < limits::max_waiting_mails; ++i) post.queue("bidder");
    post.queue("surplus");
    CHECK(post.outcomes.size() == 1);
    CHECK(post.outcomes.at("surplus").result == MailResult::deferred);
    post.send("guest", 60'000);
    CHECK(post.attempts.starts_with("first guest bidder "));
}

// Runs its task when the test says so.
struct HeldExecutor : Executor {
    static inline Runnable held;
    bool submit(Runnable task) override {
        held = std::move(task);
        return true;
    }
};

TEST_CASE("a slow server gets a mail once, however often the caller asks") {
    testing::ManualScheduler scheduler;
    testing::ThreadlessHost<HeldExecutor> host{scheduler};
    int attempts = 0;
    MailResult result = MailResult::sent;
    Mailer mailer{host, [&](const Mail&, std::int64_t, const std::stop_token&) {
                      ++attempts;
                      return MailOutcome{result};
                  }};
    std::vector<MailOutcome> outcomes;
    Tasks tasks;
    const auto ask = [&](const char* id) {
        tasks.add(then(mailer.send({"ann", "Won", "", {}, id}),
                       [&](const MailOutcome& outcome) { outcomes.push_back(outcome); }));
    };
    const auto reply = [&] {
        std::exchange(HeldExecutor::held, {})();
        scheduler.run_ready();
    };
    for (std::int64_t waited_ms = 0; waited_ms < 600'000; waited_ms += limits::slow_mail_ms) {
        ask("first");
        ask("second");
        scheduler.advance_ms(limits::slow_mail_ms);
        REQUIRE(outcomes.size() == 2);
        CHECK(outcomes[0].is_under_way);
        CHECK(outcomes[1].result == MailResult::failed);
        CHECK_FALSE(outcomes[1].is_under_way);
        outcomes.clear();
    }
    CHECK(mailer.trouble() == "the mail server is slow to answer; Gavel keeps waiting");
    SUBCASE("the reply comes while the caller waits") {
        ask("first");
        reply();
    }
    SUBCASE("the reply comes between two calls") {
        SUBCASE("it accepts") {}
        SUBCASE("it refuses") {
            result = MailResult::refused;
        }
        reply();
        ask("first");
    }
    CHECK(outcomes.at(0).result == result);
    CHECK(attempts == 1);
    CHECK_FALSE(static_cast<bool>(HeldExecutor::held));
    CHECK(mailer.trouble() == "");
}

}  // namespace
}  // namespace gavel
