#include "services/notifier/webhook_dispatcher.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/host/linux_host.h"
#include "services/contract/limits.h"
#include "services/notifier/notice_store.h"
#include "tests/notifier/webhooks.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::notifier {
namespace {

using testing::closed;
using testing::page;

// A thread that the test runs by hand.
class Thread : public Executor {
  public:
    explicit Thread(testing::ManualExecutor*& tasks) : tasks_(tasks) {}
    bool submit(Runnable task) override { return tasks_->submit(std::move(task)); }

  private:
    testing::ManualExecutor*& tasks_;
};

// The wall clock shows the time of the scheduler.
class Clock : public testing::TestHost {
  public:
    using TestHost::TestHost;
    std::int64_t wall_clock_us() override { return loop().now_us(); }
};

struct Dispatch {
    testing::ManualScheduler scheduler;
    Clock host{scheduler};
    testing::ManualExecutor disk;
    testing::ManualExecutor calls;  // of all threads
    testing::ManualExecutor stuck;  // calls that never end
    testing::ManualExecutor* next_call = &calls;
    int threads = 0;
    NoticeStore store{""};
    WriteErrorReporter trouble{"notifier_service", "notices", [](const std::string&) {}};
    std::vector<WebRequest> requests;
    WebResponse answer{WebResponse::Failure::none, 200};
    std::function<WebResponse(const WebRequest&)> answer_of;  // if it differs
    std::uint64_t index = 0;
    WebhookDisk webhook_disk{scheduler, disk, store.webhooks(), trouble};
    WebhookDispatcher dispatcher{{host, webhook_disk,
                                  [this](const WebRequest& request) {
                                      requests.push_back(request);
                                      return answer_of ? answer_of(request) : answer;
                                  },
                                  [this] {
                                      ++threads;
                                      return std::make_unique<Thread>(next_call);
                                  },
                                  true}};

    void add(const std::string& url) { add_webhook(store.webhooks(), all_kinds(), url); }
    std::uint64_t attempts(DeliveryResult result) const {
        return dispatcher.counters().attempts[static_cast<std::size_t>(result)];
    }
    // Ann wins one more auction.
    void win() {
        ++index;
        store.append(page("L", index, {closed(index, 100 + index, "ann", 60)}));
        dispatcher.wake();
        settle();
    }
    // Runs the tasks of the disk and the loop, but no calls.
    void settle() {
        scheduler.run_ready();
        while (disk.queued() > 0) {
            disk.run_next();
            scheduler.run_ready();
        }
    }
    void run_calls() {
        while (calls.queued() > 0) {
            calls.run_next();
            settle();
        }
    }
};

TEST_CASE("a notice goes to each webhook, signed") {
    Dispatch dispatch;
    dispatch.add("http://one.example/hook");
    dispatch.add("http://two.example/hook");
    dispatch.win();
    CHECK(dispatch.calls.queued() == 2);
    dispatch.run_calls();
    REQUIRE(dispatch.requests.size() == 2);
    const auto& request = dispatch.requests[0];
    CHECK(request.url.host == "one.example");
    CHECK(dispatch.requests[1].url.host == "two.example");
    CHECK(request.headers.find("webhook-id") == message_to_ann(1));
    CHECK(request.headers.find("webhook-timestamp") == "1");
    CHECK(request.headers.find("webhook-signature")->starts_with("v1,"));
    CHECK(request.headers.find("Content-Type") == "application/json");
    CHECK(request.time_limit_ms == limits::webhook_time_limit_ms);
    CHECK(request.allow_private);
    CHECK(dispatch.attempts(DeliveryResult::delivered) == 2);
    CHECK(dispatch.dispatcher.counters().calls == 0);
}

TEST_CASE("a webhook that does not answer has few calls, and delays no other") {
    Dispatch dispatch;
    dispatch.add("http://silent.example/");
    dispatch.next_call = &dispatch.stuck;
    for (int i = 0; i < 20; ++i) dispatch.win();
    CHECK(dispatch.stuck.queued() == limits::max_calls_of_webhook);
    dispatch.next_call = &dispatch.calls;
    dispatch.add("http://quick.example/");
    for (int i = 0; i < 20; ++i) {
        dispatch.win();
        dispatch.run_calls();
    }
    CHECK(dispatch.requests.size() == 20);
    for (const auto& request : dispatch.requests) CHECK(request.url.host == "quick.example");
    CHECK(dispatch.dispatcher.counters().calls == limits::max_calls_of_webhook);
    CHECK(dispatch.store.webhooks().list().front().pending == 40);
}

TEST_CASE("a failed notice is sent again after its delay") {
    Dispatch dispatch;
    dispatch.add("http://one.example/");
    dispatch.answer = {WebResponse::Failure::timed_out, 0};
    dispatch.win();
    dispatch.run_calls();
    CHECK(dispatch.attempts(DeliveryResult::failed) == 1);
    dispatch.scheduler.advance_ms(4'999);
    dispatch.settle();
    CHECK(dispatch.calls.queued() == 0);
    dispatch.answer = {WebResponse::Failure::none, 200};
    dispatch.scheduler.advance_ms(503);  // a tenth more at most
    dispatch.settle();
    REQUIRE(dispatch.calls.queued() == 1);
    dispatch.run_calls();
    CHECK(dispatch.requests.size() == 2);
    CHECK(dispatch.requests[0].body == dispatch.requests[1].body);
    CHECK(dispatch.attempts(DeliveryResult::delivered) == 1);
}

TEST_CASE("a server that fails for a day gets few calls, and everything after it works again") {
    Dispatch dispatch;
    dispatch.add("http://down.example/");
    dispatch.add("http://well.example/");
    const std::string down = "down.example";
    dispatch.answer_of = [&](const WebRequest& request) {
        return WebResponse{WebResponse::Failure::none, request.url.host == down ? 500 : 200};
    };
    const auto calls_of = [&](const std::string& host) {
        return std::count_if(dispatch.requests.begin(), dispatch.requests.end(),
                             [&](const auto& request) { return request.url.host == host; });
    };
    const auto pass_minutes = [&](int minutes) {
        for (int minute = 0; minute < minutes; ++minute) {
            dispatch.scheduler.advance_ms(60'000);
            dispatch.settle();
            dispatch.run_calls();
        }
    };
    constexpr int notices = 1'000;
    for (int i = 0; i < notices; ++i) dispatch.win();
    pass_minutes(24 * 60);
    CHECK(calls_of("well.example") == notices);
    CHECK(calls_of(down) < 50);
    dispatch.answer_of = nullptr;
    pass_minutes(70);
    const auto list = dispatch.store.webhooks().list();
    CHECK(list.front().pending == 0);
    CHECK(list.front().failures == 0);
}

TEST_CASE("the number of calls at a time is limited, and the others follow") {
    Dispatch dispatch;
    const std::size_t webhooks = limits::max_webhook_calls + 3;
    for (std::size_t i = 0; i < webhooks; ++i) {
        dispatch.add("http://h" + std::to_string(i) + ".example/");
    }
    dispatch.win();
    CHECK(dispatch.calls.queued() == limits::max_webhook_calls);
    CHECK(dispatch.threads == static_cast<int>(limits::max_webhook_calls));
    dispatch.run_calls();
    CHECK(dispatch.requests.size() == webhooks);
    CHECK(dispatch.threads == static_cast<int>(limits::max_webhook_calls));
}

TEST_CASE("without webhooks no thread is created") {
    Dispatch dispatch;
    dispatch.win();
    CHECK(dispatch.threads == 0);
}

TEST_CASE("attempts are counted by result") {
    Dispatch dispatch;
    dispatch.add("http://one.example/");
    dispatch.answer = {WebResponse::Failure::none, 400};
    dispatch.win();
    dispatch.run_calls();
    CHECK(dispatch.attempts(DeliveryResult::failed) == 1);
    dispatch.answer = {WebResponse::Failure::none, 410};
    dispatch.win();
    dispatch.run_calls();
    CHECK(dispatch.attempts(DeliveryResult::gone) == 1);
    dispatch.win();
    CHECK(dispatch.calls.queued() == 0);
}

TEST_CASE("after the queue of the disk was full, the dispatcher tries again") {
    Dispatch dispatch;
    dispatch.add("http://one.example/");
    dispatch.store.append(page("L", 1, {closed(1, 7, "ann", 60)}));
    dispatch.disk.full = true;
    dispatch.dispatcher.wake();
    dispatch.settle();
    dispatch.disk.full = false;
    dispatch.scheduler.advance_ms(1'000);
    dispatch.settle();
    CHECK(dispatch.calls.queued() == 1);
}

Task<> store_in(std::optional<WebResponse>* answer, Task<std::optional<WebResponse>> task) {
    *answer = co_await task;
}

TEST_CASE("a test message goes out at once, also when the webhook is off") {
    Dispatch dispatch;
    dispatch.add("http://one.example/");
    Webhook webhook = dispatch.store.webhooks().list().front();
    webhook.off_reason = "gone";
    std::optional<WebResponse> answer;
    Tasks tasks;
    tasks.add(store_in(&answer, dispatch.dispatcher.test(webhook)));
    dispatch.run_calls();
    REQUIRE(answer);
    CHECK(answer_text(*answer) == "it answered with status 200");
    REQUIRE(dispatch.requests.size() == 1);
    CHECK(dispatch.requests[0].body.starts_with(R"({"type":"webhook.test",)"));
    CHECK(dispatch.requests[0].time_limit_ms == limits::webhook_test_time_limit_ms);
    dispatch.win();
    CHECK(dispatch.calls.queued() == 1);
}

TEST_CASE("a signature equals the example of Standard Webhooks, and replaced secrets sign, too") {
    constexpr std::int64_t now_us = 1'614'265'330'000'000;
    constexpr const char* id = "msg_p5jXN8AQM9LWM0D4loKWxJek";
    constexpr const char* body = R"({"test": 2432232314})";
    const std::string signature = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
    Webhook webhook;
    webhook.secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    const auto headers = signed_headers(webhook, id, now_us, body);
    CHECK(headers.find("webhook-id") == id);
    CHECK(headers.find("webhook-timestamp") == "1614265330");
    CHECK(headers.find("webhook-signature") == signature);
    webhook.old_secrets = {{webhook.secret, now_us + 1}, {webhook.secret, now_us}};
    CHECK(signed_headers(webhook, id, now_us, body).find("webhook-signature") ==
          signature + " " + signature);
}

TEST_CASE("new secrets are valid and differ") {
    LinuxHost host;
    const std::string one = make_webhook_secret(host);
    CHECK(one != make_webhook_secret(host));
    CHECK(is_webhook_secret(one));
}

TEST_CASE("a secret is whsec_ and base64 of 24 to 64 bytes") {
    const auto of_bytes = [](std::size_t groups) {
        std::string text = "whsec_";
        for (std::size_t i = 0; i < groups; ++i) text += "AAAA";
        return text;
    };
    CHECK(is_webhook_secret(of_bytes(8)));
    CHECK(is_webhook_secret(of_bytes(21)));
    CHECK(is_webhook_secret(of_bytes(20) + "AAAAAA=="));  // 64
    for (const auto& bad :
         {std::string(), of_bytes(0), of_bytes(7), of_bytes(22), of_bytes(8).substr(6),
          of_bytes(8) + "A", of_bytes(8) + "!AAA", of_bytes(8) + "\n", of_bytes(8) + "AA=A",
          of_bytes(8) + "AAB=", of_bytes(1'000)}) {
        CAPTURE(bad);
        CHECK_FALSE(is_webhook_secret(bad));
    }
}

}  // namespace
}  // namespace gavel::notifier
