#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "services/contract/limits.h"
#include "services/notifier/notifier_service.h"
#include "tests/notifier/fake_settings.h"
#include "tests/notifier/webhooks.h"
#include "tests/support/feed_pages.h"
#include "tests/support/manual_host.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/test_operator.h"

namespace gavel::notifier {
namespace {

using testing::closed;
using testing::page;

struct Notifier {
    testing::ManualScheduler scheduler;
    testing::ManualHost host{scheduler, 5'000'000};
    FakeSettings auctions;
    int web_status = 204;
    NotifierService service;

    explicit Notifier(const std::string& path = "")
        : service(host, auctions, {.path = path, .on_fatal = nullptr, .call = [this](const auto&) {
                                       return WebResponse{WebResponse::Failure::none, web_status};
                                   }}) {
        service.start();
        host.run();
    }
    void feed(const FeedPage& page) {
        auctions.publish(page);
        host.run();
    }
    std::shared_ptr<const testing::RecordedAnswer> ask(const std::string& method,
                                                       const std::string& target,
                                                       const std::string& body = "") {
        auto answer = testing::ask(service, method, target, body, testing::as_operator());
        host.run();
        return answer;
    }
    std::shared_ptr<const testing::RecordedAnswer> get(const std::string& target) {
        return ask("GET", target);
    }
};

TEST_CASE("the list of notices has the log index that it reflects") {
    Notifier notifier;
    notifier.feed(page("L", 3, {closed(3, 7, "ann", 60)}));
    const auto answer = notifier.get("/notifications");
    CHECK(answer->status() == 200);
    CHECK(answer->header("Gavel-Index") == "3");
    CHECK(answer->body().find(R"("winner":"ann")") != std::string::npos);
    CHECK(notifier.get("/notifications?auction_id=8")->body() ==
          R"({"notifications":[],"next":null})");
    CHECK(notifier.get("/notifications?after=1&limit=5")->status() == 200);
}

TEST_CASE("an invalid query is refused") {
    Notifier notifier;
    const auto too_many = std::to_string(limits::max_notice_page + 1);
    for (const std::string query :
         {"limit=0", "limit=x", "limit=-1", "after=x", "after=-1", "auction_id=x",
          "auction_id=", "after=99999999999999999999", "min_index=x"}) {
        INFO(query);
        CHECK(notifier.get("/notifications?" + query)->status() == 400);
    }
    CHECK(notifier.get("/notifications?limit=" + too_many)->status() == 400);
    CHECK(testing::ask(notifier.service, "POST", "/notifications", "{}")->status() == 405);
    CHECK(notifier.get("/nowhere")->status() == 404);
}

TEST_CASE("a busy disk answers 503, and a failed read hides the reason") {
    const testing::TemporaryDirectory directory;
    Notifier notifier(directory.file("notices.db"));
    notifier.host.executor.full = true;
    CHECK(notifier.get("/notifications")->status() == 503);
    notifier.host.executor.full = false;
    Database(directory.file("notices.db")).execute("DROP TABLE notices");
    const auto failed = notifier.get("/notifications");
    CHECK(failed->status() == 500);
    CHECK(failed->body() == R"({"error":"internal error","code":"internal"})");
}

TEST_CASE("other kinds of notices are listed on request, also by recipient") {
    Notifier notifier;
    testing::ask(notifier.service, "POST", "/webhooks", R"({"url":"https://example.com/"})",
                 testing::as_operator());
    notifier.host.run();
    // The webhook has taken two entries, and the ids after it follow from the time.
    notifier.feed(page(
        "L", 5,
        {testing::bid(3, 7, "ann", 50), testing::bid(4, 7, "bob", 60), closed(5, 7, "bob", 60)}));
    CHECK(notifier.get("/notifications")->body() ==
          R"({"notifications":[{"id":5000000,"auction_id":"7","winner":"bob","amount":60.0,)"
          R"("time":5.0,"reason":"Closed manually"}],"next":null})");
    CHECK(
        notifier.get("/notifications?kinds=outbid,lost&after=0")->body() ==
        R"({"notifications":[{"id":4000000,"kind":"outbid","auction_id":"7",)"
        R"("recipient":"ann","amount":60.0,"time":4.0},)"
        R"({"id":5000001,"kind":"lost","auction_id":"7",)"
        R"("recipient":"ann","amount":60.0,"time":5.0,"reason":"Closed manually"}],"next":null})");
    CHECK(notifier.get("/notifications?kinds=won,lost&recipient=bob")->body() ==
          R"({"notifications":[{"id":5000000,"kind":"won","auction_id":"7","recipient":"bob",)"
          R"("amount":60.0,"time":5.0,"reason":"Closed manually"}],"next":null})");
    CHECK(notifier.get("/notifications?kinds=sold")->status() == 400);
}

TEST_CASE("operators add, list and remove webhooks") {
    Notifier notifier;
    const auto made = notifier.ask("POST", "/webhooks", R"({"url":"https://example.com/"})");
    CHECK(made->status() == 201);
    CHECK(made->body().find(R"("secret":"whsec_)") != std::string::npos);
    CHECK(notifier.get("/webhooks")->body() ==
          R"({"webhooks":[{"id":5000,"url":"https://example.com/","kinds":["won","outbid","lost",)"
          R"("unsold","extended","offered","corrected"],"status":)"
          R"("on","created":5.0,"pending":0,"failures":0}]})");
    CHECK(notifier.ask("POST", "/webhooks", R"({"url":"https://10.0.0.1/"})")->status() == 400);
    CHECK(notifier.ask("DELETE", "/webhooks/5000")->status() == 200);
    for (const char* unknown :
         {"/webhooks/5000", "/webhooks/x", "/webhooks/99999999999999999999"}) {
        CHECK(notifier.ask("DELETE", unknown)->status() == 404);
    }
    CHECK(notifier.get("/webhooks")->body() == R"({"webhooks":[]})");
}

TEST_CASE("webhooks that are added in the same millisecond get different ids") {
    Notifier notifier;
    const std::string body = R"({"url":"https://example.com/"})";
    CHECK(notifier.ask("POST", "/webhooks?id=5000", body)->header("Location") == "/webhooks/5000");
    CHECK(notifier.ask("POST", "/webhooks", body)->header("Location") == "/webhooks/5001");
    CHECK(notifier.ask("POST", "/webhooks", body)->header("Location") == "/webhooks/5002");
}

TEST_CASE("operators turn a webhook off and on, test it, and replace its secret") {
    Notifier notifier;
    notifier.ask("POST", "/webhooks",
                 R"({"url":"https://example.com/","secret":")" + secret + "\"}");
    const std::string path = "/webhooks/5000";
    const auto off = notifier.ask("PATCH", path, R"({"status":"off","kinds":["won"]})");
    CHECK(off->body().find(R"("kinds":["won"],"status":"off")") != std::string::npos);
    CHECK(notifier.ask("POST", path + "/retry")->status() == 409);
    CHECK(notifier.ask("POST", path + "/test")->body() ==
          R"({"delivered":true,"result":"it answered with status 204"})");
    CHECK(notifier.ask("PATCH", path, R"({"status":"on"})")->body().find(R"("status":"on")") !=
          std::string::npos);
    for (const char* bad : {"{}", R"({"status":"x"})", R"({"url":"x"})", R"({"kinds":[]})"}) {
        CHECK(notifier.ask("PATCH", path, bad)->status() == 400);
    }
    const auto replaced = notifier.ask("POST", path + "/secret", R"({"overlap_seconds":60})");
    CHECK(replaced->status() == 200);
    CHECK(replaced->body().find(secret) == std::string::npos);
    CHECK(replaced->body().find(R"("old_secrets_until":65.0,"secret":"whsec_)") !=
          std::string::npos);
    const auto& stored = notifier.auctions.settings.at("webhook-5000").first;
    CHECK(parse_json(stored)["old_secrets"].size() == 1);
    CHECK(parse_json(stored)["old_secrets"][0][0] == secret);
    CHECK(notifier.ask("POST", path + "/secret", R"({"overlap_seconds":-1})")->status() == 400);
}

TEST_CASE("operators see failed deliveries and send them again") {
    Notifier notifier;
    notifier.web_status = 410;
    notifier.ask("POST", "/webhooks", R"({"url":"https://example.com/"})");
    const std::string path = "/webhooks/5000";
    notifier.feed(page("L", 3, {closed(3, 7, "ann", 60)}));
    CHECK(notifier.get(path + "/deliveries?status=failed")
              ->body()
              .find(R"("status":"failed","attempts":1,"result":"it answered with status 410")") !=
          std::string::npos);
    notifier.web_status = 200;
    notifier.ask("PATCH", path, R"({"status":"on"})");
    CHECK(notifier.ask("POST", path + "/deliveries/1/retry")->body() == R"({"queued":1})");
    CHECK(notifier.ask("POST", path + "/deliveries/2/retry")->status() == 404);
    notifier.host.run();
    CHECK(notifier.get(path + "/deliveries?status=failed")->body() ==
          R"({"deliveries":[],"next":null})");
    CHECK(notifier.ask("POST", path + "/retry", R"({"since":3,"all":true})")->body() ==
          R"({"queued":1})");
    CHECK(notifier.ask("POST", path + "/retry", R"({"since":"x"})")->status() == 400);
    for (const char* bad : {"?status=x", "?limit=0", "?limit=100000", "?before=x"}) {
        CHECK(notifier.get(path + "/deliveries" + bad)->status() == 400);
    }
    for (const char* unknown : {"/deliveries", "/deliveries/1/retry", "/retry", "/test"}) {
        const char* const method = std::string(unknown) == "/deliveries" ? "GET" : "POST";
        CHECK(notifier.ask(method, std::string("/webhooks/1") + unknown)->status() == 404);
        CHECK(notifier.ask(method, std::string("/webhooks/x") + unknown)->status() == 404);
    }
}

TEST_CASE("the routes of webhooks need the cluster's secret") {
    Notifier notifier;
    for (const char* method : {"POST", "GET"}) {
        CHECK(testing::ask(notifier.service, method, "/webhooks")->status() == 401);
    }
    CHECK(testing::ask(notifier.service, "DELETE", "/webhooks/1")->status() == 401);
}

TEST_CASE("without the auction service the routes of webhooks answer 503") {
    Notifier notifier;
    notifier.auctions.is_away = true;
    for (const char* method : {"POST", "GET"}) {
        const auto answer =
            testing::ask(notifier.service, method, "/webhooks", R"({"url":"https://example.com/"})",
                         testing::as_operator());
        notifier.host.run();
        CHECK(answer->status() == 503);
    }
}

}  // namespace
}  // namespace gavel::notifier
