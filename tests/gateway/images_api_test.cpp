#include "services/gateway/lots/images_api.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <vector>

#include "tests/gateway/feed.h"
#include "tests/gateway/gate.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_executor.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/recording_sink.h"

namespace gavel::gateway {
namespace {

const std::string hash(64, 'a');

struct Images : Gated {
    testing::ManualExecutor converter;
    ImagesAPI api{gate, scheduler, auctions, writes, converter};

    std::shared_ptr<Response> ask(const std::string& method, const std::string& name = hash,
                                  const std::string& query = "") {
        auto answer = std::make_shared<Response>();
        answer->status = 0;
        JSONRequest request(method, "/api/images/" + name + query);
        api.handle(std::move(request),
                   Responder([answer](Response response) { *answer = std::move(response); }));
        return answer;
    }
};

std::string body_of(const Response& response) {
    const auto sink = std::make_shared<testing::RecordingSink>();
    response.stream(sink);
    return sink->take();
}

TEST_CASE("requests for one image cause one request to the auction service") {
    Images images;
    std::vector<std::shared_ptr<Response>> answers;
    for (int i = 0; i < 100; ++i) answers.push_back(images.ask("GET"));
    REQUIRE(images.auctions.waiting() == 1);
    images.auctions.answer(200, "picture", {{"Content-Type", "image/webp"}});
    answers.push_back(images.ask("GET"));
    for (const auto& answer : answers) {
        CHECK(answer->status == 200);
        CHECK(body_of(*answer) == "picture");
        CHECK(answer->headers.find("Content-Type") == "image/webp");
        CHECK(answer->headers.find("Cache-Control") == "public, max-age=31536000, immutable");
        CHECK(answer->headers.find("X-Content-Type-Options") == "nosniff");
    }
    CHECK(images.auctions.requests().size() == 1);
}

TEST_CASE("a refused HEAD request does not make later requests for its image wait for ever") {
    Images images;
    CHECK(testing::ask(images.api, "HEAD", "/api/images/" + hash, "", {{"Idempotency-Key", ""}})
              ->status() == 400);

    const auto answer = images.ask("GET");
    REQUIRE(images.auctions.waiting() == 1);
    images.auctions.answer(200, "picture", {{"Content-Type", "image/webp"}});
    CHECK(answer->status == 200);
}

TEST_CASE("an image is converted to JPEG once, and only so many conversions wait") {
    Images images;
    const auto ask_jpeg = [&images](std::size_t number) {
        std::string name = std::to_string(number);
        name.resize(hash.size(), 'a');
        auto answer = images.ask("GET", name, "?format=jpeg");
        if (images.auctions.waiting() > 0) {
            images.auctions.answer(200, "damaged", {{"Content-Type", "image/webp"}});
        }
        return answer;
    };
    const auto first = ask_jpeg(0);
    for (std::size_t number = 0; number < limits::max_image_conversions; ++number) ask_jpeg(number);
    CHECK(images.converter.queued() == limits::max_image_conversions);
    CHECK(ask_jpeg(limits::max_image_conversions)->status == 503);

    images.converter.run_all();
    images.scheduler.advance_ms(1);
    CHECK(first->status == 409);
    CHECK(ask_jpeg(0)->status == 409);
    CHECK(images.converter.queued() == 0);
}

TEST_CASE("a removal at another gateway is noticed, and a failure of the auction service is not") {
    Images images;
    images.ask("GET");
    images.auctions.answer(200, "picture", {{"Content-Type", "image/webp"}});
    for (const bool is_reachable : {true, false}) {
        images.scheduler.advance_ms(limits::image_cache_us / 1'000);
        const auto answer = images.ask("GET");
        CHECK(images.auctions.last().headers.find("If-None-Match") == '"' + hash + '"');
        if (is_reachable) images.auctions.answer(304, "");
        if (!is_reachable) images.auctions.fail(ServiceFailure::unreachable);
        CHECK(answer->status == 200);
    }
    images.scheduler.advance_ms(limits::image_cache_us / 1'000);
    const auto removed = images.ask("GET");
    images.auctions.answer(410, "{}");
    CHECK(removed->status == 410);
    images.ask("GET");
    CHECK(images.auctions.waiting() == 1);
}

TEST_CASE("a removed image leaves the memory of the gateway at once") {
    Images images;
    images.ask("GET");
    images.auctions.answer(200, "picture", {{"Content-Type", "image/webp"}});
    const auto removed = images.ask("DELETE");
    images.auctions.answer(204, "");
    CHECK(removed->status == 204);
    images.ask("GET");
    CHECK(images.auctions.waiting() == 1);
}

TEST_CASE("requests for images that do not exist cannot fill the queue of the auction service") {
    Images images;
    const auto ask = [&](std::size_t number) {
        const std::string digits = std::to_string(number);
        return images.ask("GET", std::string(64 - digits.size(), '0') + digits);
    };
    for (std::size_t i = 0; i < limits::max_queued_image_tasks; ++i) CHECK(ask(i)->status == 0);
    CHECK(ask(limits::max_queued_image_tasks)->status == 503);
    CHECK(ask(1)->status == 0);
    CHECK(images.auctions.waiting() == limits::max_queued_image_tasks);
    images.auctions.answer(404, "{}");
    CHECK(ask(limits::max_queued_image_tasks)->status == 0);
}

TEST_CASE("the images that were not asked for longest make room for others") {
    Images images;
    const std::string large(limits::image_cache_bytes / 4, ' ');
    for (const char digit : {'1', '2', '3', '4', '1', '5'}) {
        images.ask("GET", std::string(64, digit));
        if (images.auctions.waiting() > 0) images.auctions.answer(200, large);
    }
    images.ask("GET", std::string(64, '1'));
    CHECK(images.auctions.waiting() == 0);
    images.ask("GET", std::string(64, '2'));
    CHECK(images.auctions.waiting() == 1);
}

}  // namespace
}  // namespace gavel::gateway
