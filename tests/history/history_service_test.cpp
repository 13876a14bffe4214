#include "services/history/history_service.h"

#include <doctest/doctest.h>

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "tests/support/fake_service_client.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/test_host.h"

namespace gavel::history {
namespace {

using testing::ask;

// A scheduler that worker threads may use. The destructor of the service joins them, so after it
// all their results are known.
class PostedFromThreads : public testing::ManualScheduler {
  public:
    void post(Runnable task) override {
        const std::lock_guard lock(mutex_);
        ManualScheduler::post(std::move(task));
    }

  private:
    std::mutex mutex_;
};

TEST_CASE("after a restart the history has all events of the feed and all posted ones") {
    const testing::TemporaryDirectory directory;
    const HistoryOptions options{directory.file("history.db"), [](const std::string&) {}};
    {
        PostedFromThreads scheduler;
        testing::TestHost host(scheduler);
        testing::FakeServiceClient auctions;
        HistoryService service(host, auctions, options);
        service.start();
        CHECK(auctions.last().target == "/feed?after=0&wait_ms=0");
        auctions.answer(200, testing::to_json_text(
                                 testing::page("L", 2, {testing::created(1, 1, "Lamp", 50)})));
        ask(service, "POST", "/events", R"({"payload":"note"})");
    }
    PostedFromThreads scheduler;
    testing::TestHost host(scheduler);
    testing::FakeServiceClient auctions;
    auto service = std::make_unique<HistoryService>(host, auctions, options);
    service->start();
    CHECK(auctions.last().target == "/feed?after=2&wait_ms=0&log_id=L");
    const auto answer = ask(*service, "GET", "/events");
    service.reset();
    scheduler.run_ready();
    CHECK(answer->status() == 200);
    CHECK(answer->header("Gavel-Index") == "2");
    CHECK(answer->body().find(R"("payload":"Lamp")") < answer->body().find(R"("payload":"note")"));
    CHECK(answer->body().find(R"("payload":"note")") != std::string::npos);
}

TEST_CASE(
    "every request is answered when the service is destroyed, and late callbacks have no effect") {
    for (const bool in_memory : {true, false}) {
        const testing::TemporaryDirectory directory;
        PostedFromThreads scheduler;
        testing::TestHost host(scheduler);
        testing::FakeServiceClient auctions;
        auto service = std::make_unique<HistoryService>(
            host, auctions, HistoryOptions{in_memory ? "" : directory.file("history.db"), nullptr});
        service->start();
        const auto posted = ask(*service, "POST", "/events", "{}");
        const auto read = ask(*service, "GET", "/events");
        const auto waiting = ask(*service, "GET", "/events?min_index=9");
        service.reset();
        auctions.answer(200, testing::to_json_text(testing::page("L", 1, {})));
        scheduler.advance_ms(60'000);
        CHECK(posted->arrived);
        CHECK(read->status() == 200);
        CHECK(waiting->arrived);
    }
}

}  // namespace
}  // namespace gavel::history
