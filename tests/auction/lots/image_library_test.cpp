#include "services/auction/attachments/image_library.h"

#include <doctest/doctest.h>

#include <optional>
#include <string>
#include <vector>

#include "common/storage/files.h"
#include "services/auction/auction_service.h"
#include "tests/auction/commands.h"
#include "tests/auction/images.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/test_host.h"
#include "tests/support/test_operator.h"
#include "tests/support/waiting_scheduler.h"

namespace gavel::auction {
namespace {

using testing::FakeServiceClient;

constexpr std::int64_t hour_ms = 3'600'000;

// A node with two others, which the test plays.
struct Cluster {
    testing::TemporaryDirectory folder;
    testing::WaitingScheduler scheduler;
    testing::TestHost host{scheduler};
    AuctionHouse house{host, {.log_id = "log"}, std::nullopt};
    MemoryLog log{scheduler, house};
    std::vector<FakeServiceClient> others = std::vector<FakeServiceClient>(2);
    Attachments attachments{house, {.images_path = folder.file("images.db"), .other_nodes = [this] {
                                        std::vector<OtherCopies::Node> nodes;
                                        for (auto& other : others) nodes.push_back({&other, true});
                                        return nodes;
                                    }}};
    ImageLibrary library{attachments, limits::max_images_in_memory_bytes};
    Tasks tasks;

    struct Result {
        std::optional<int> status;
        StoredImage image;
        std::string refusal = {};
    };

    Cluster() {
        house.follow(log);
        house.owner_changed();
        scheduler.run_ready();
    }
    static Task<> note_upload(Task<StoredImage> upload, std::shared_ptr<Result> result) {
        try {
            result->image = co_await upload;
            result->status = 201;
        } catch (const HTTPError& refusal) {
            result->status = refusal.status();
        }
    }
    static Task<> note_refusal(Task<std::optional<Response>> check,
                               std::shared_ptr<Result> result) {
        const std::optional<Response> refusal = co_await check;
        result->status = refusal ? refusal->status : 200;
        if (refusal) result->refusal = refusal->body;
    }
    static Task<> note_bytes(Task<Attachments::FoundImage> search,
                             std::optional<ImageBytes>* bytes) {
        const Attachments::FoundImage found = co_await search;
        *bytes = found.bytes;
    }
    std::shared_ptr<Result> upload(const std::string& file) {
        auto result = std::make_shared<Result>();
        const std::size_t sent = others[1].requests().size();
        tasks.add(note_upload(library.upload(file), result));
        scheduler.run_until([&] { return result->status || others[1].requests().size() > sent; });
        return result;
    }
    // The status becomes 200 if an auction may name the images.
    std::shared_ptr<Result> require(std::vector<Digest> images) {
        auto result = std::make_shared<Result>();
        tasks.add(note_refusal(library.require(std::move(images)), result));
        return result;
    }
    void apply(Action action) {
        house.submit({.action = std::move(action)}, [](SubmitError, const Outcome*) {});
        scheduler.run_ready();
    }
    // The bytes that the node answers with; "" if it has none.
    std::string find(const Digest& sha256) {
        std::optional<ImageBytes> found;
        tasks.add(note_bytes(attachments.find_image(sha256), &found));
        scheduler.run_until([&] { return found.has_value(); });
        return *found == nullptr ? "" : **found;
    }
};

CreateAuction lot_with(const Digest& sha256) {
    CreateAuction create{"Lamp", std::nullopt, money(50)};
    create.details.images = {{sha256, sha256}};
    return create;
}

TEST_CASE("an upload is complete when a majority has the image") {
    Cluster cluster;
    const std::string file = testing::jpeg(10, 20);
    const auto stored = cluster.upload(file);
    const ServiceRequest& copy = cluster.others[0].last();
    CHECK(copy.method == "PUT");
    CHECK(copy.target == "/images/" + sha256_text(file));
    CHECK(copy.body == file);
    cluster.others[0].fail(ServiceFailure::unreachable);
    cluster.scheduler.run_until([&] { return cluster.library.has(sha256_of({file})); });
    CHECK_FALSE(stored->status);
    cluster.others[1].answer(204, "");
    CHECK(stored->status == 201);
    CHECK(stored->image.width == 10);
    CHECK(stored->image.height == 20);
    CHECK(stored->image.bytes == file.size());

    const auto lost = cluster.upload(testing::jpeg(30, 30));
    cluster.others[0].fail(ServiceFailure::timed_out);
    cluster.others[1].answer(503, "");
    CHECK(lost->status == 503);
}

TEST_CASE("a node fetches an image that it lacks, and checks the copy") {
    Cluster cluster;
    const std::string file = testing::jpeg(10, 20);
    const Digest sha256 = sha256_of({file});
    const auto fetched = cluster.require({sha256});
    cluster.others[0].answer(200, "another picture");
    cluster.scheduler.run_until([&] { return cluster.others[1].waiting() > 0; });
    cluster.others[1].answer(200, file);
    cluster.scheduler.run_until([&] { return fetched->status.has_value(); });
    CHECK(fetched->status == 200);
    CHECK(cluster.find(sha256) == file);

    const auto unknown = cluster.require({sha256, Digest{}});
    cluster.others[1].answer(404, "");  // is asked first, since it had the last one
    cluster.others[0].answer(404, "");
    CHECK(unknown->status == 409);
    CHECK(unknown->refusal.find(std::string(64, '0')) != std::string::npos);
}

TEST_CASE("an image is called unknown only when a majority lacks it") {
    Cluster cluster;
    for (const int status : {503, 404}) {
        const auto result = cluster.require({Digest{}});
        cluster.others[0].answer(status, "");
        cluster.others[1].fail(ServiceFailure::timed_out);
        CHECK(result->status == (status == 404 ? 409 : 503));
    }
}

TEST_CASE("an image is not called unknown because too many are being fetched") {
    Cluster cluster;
    for (std::size_t i = 0; i < limits::max_image_fetches; ++i) {
        cluster.require({sha256_of({std::to_string(i)})});
    }
    CHECK(cluster.require({Digest{}})->status == 503);
}

TEST_CASE("a node copies the images that its book names by itself") {
    Cluster cluster;
    const std::string file = testing::jpeg(10, 20);
    const Digest sha256 = sha256_of({file});
    cluster.apply(lot_with(sha256));
    cluster.scheduler.advance_ms(limits::image_comparison_ms);
    CHECK(cluster.attachments.is_missing(sha256));
    REQUIRE(cluster.others[0].waiting() == 1);
    cluster.others[0].answer(200, file);
    cluster.scheduler.run_until([&] { return cluster.library.has(sha256); });
    CHECK_FALSE(cluster.attachments.is_missing(sha256));
}

TEST_CASE("a missing image may come until all other nodes have said that they lack it") {
    Cluster cluster;
    const Digest sha256 = sha256_of({testing::jpeg(10, 20)});
    cluster.apply(lot_with(sha256));
    for (const int status : {503, 404}) {
        cluster.scheduler.advance_ms(limits::image_comparison_ms);
        cluster.others[0].answer(404, "");
        cluster.others[1].answer(status, "");
        CHECK(cluster.attachments.may_come(sha256) == (status == 503));
        cluster.scheduler.advance_ms(0);
    }
}

TEST_CASE("an image that no auction names expires after a day, and is deleted an hour later") {
    Cluster cluster;
    const std::string used_file = testing::jpeg(10, 20);
    const std::string unused_file = testing::jpeg(20, 10);
    const Digest used = sha256_of({used_file});
    const Digest unused = sha256_of({unused_file});
    for (const auto& file : {used_file, unused_file}) {
        const auto stored = cluster.upload(file);
        for (auto& other : cluster.others) other.answer(204, "");
        cluster.scheduler.run_until([&] { return cluster.library.has(sha256_of({file})); });
    }
    cluster.apply(lot_with(used));
    for (int hour = 0; hour < 24; ++hour) cluster.scheduler.advance_ms(hour_ms);
    CHECK(cluster.library.has(used));
    CHECK_FALSE(cluster.library.has(unused));
    CHECK(cluster.find(unused) == unused_file);
    cluster.scheduler.advance_ms(2 * hour_ms);
    CHECK(cluster.find(used) == used_file);
    std::optional<ImageBytes> here;
    cluster.tasks.add(Cluster::note_bytes(cluster.attachments.find_image_here(unused), &here));
    REQUIRE(here.has_value());
    CHECK(here->get() == nullptr);
}

TEST_CASE("images survive a restart, and removed ones are deleted from the disk") {
    const testing::TemporaryDirectory folder;
    const std::string path = folder.file("images.db");
    const std::string file = testing::jpeg(10, 20, "", "the secret of the picture");
    const Digest sha256 = sha256_of({file});
    {
        ImageStore store(path);
        store.add({{sha256, std::make_shared<const std::string>(file)}});
        store.add({{sha256, std::make_shared<const std::string>(file)}});
    }
    ImageStore store(path);
    REQUIRE(store.list().size() == 1);
    CHECK(store.list().front() == std::pair<Digest, std::uint64_t>(sha256, file.size()));
    CHECK(store.read(sha256) == file);
    store.remove({sha256});
    CHECK_FALSE(store.read(sha256));
    for (const char* suffix : {"", "-wal"}) {
        const auto bytes = read_file(path + suffix).value_or("");
        CHECK(bytes.find("the secret") == std::string::npos);
    }
}

// ---- Over HTTP ----------------------------------------------------------------------------------

struct ImageService {
    AccessMode mode = AccessMode::open;
    testing::WaitingScheduler scheduler = {};
    testing::TestHost host{scheduler};
    AuctionService service{host, mode};

    std::shared_ptr<const testing::RecordedAnswer> send(std::string method, std::string target,
                                                        std::string body = {},
                                                        Headers headers = {}) {
        auto answer = testing::ask(service.handler(), std::move(method), std::move(target),
                                   std::move(body), std::move(headers));
        scheduler.run_until([&] { return answer->arrived; });
        return answer;
    }
};

std::string create_with(const std::string& hash) {
    return R"({"name":"Lamp","starting_bid":50,"images":[{"large":")" + hash + R"(","small":")" +
           hash + R"("}]})";
}

TEST_CASE("an image can be uploaded, shown, named by an auction, and removed for ever") {
    ImageService service;
    const std::string file = testing::webp(testing::webp_image(30, 40));
    const std::string hash = sha256_text(file);
    CHECK(service.send("GET", "/images/" + hash)->status() == 404);
    const auto refused = service.send("POST", "/auctions", create_with(hash));
    CHECK(refused->status() == 409);
    CHECK(refused->header("Gavel-Error") == "unknown_image");

    for (int i = 0; i < 2; ++i) {
        const auto stored = service.send("POST", "/images", file);
        CHECK(stored->status() == 201);
        CHECK(stored->body() == R"({"bytes":)" + std::to_string(file.size()) + R"(,"hash":")" +
                                    hash + R"(","height":40,"type":"image/webp","width":30})");
    }
    const auto shown = service.send("GET", "/images/" + hash);
    CHECK(shown->body() == file);
    CHECK(shown->header("Content-Type") == "image/webp");
    CHECK(service.send("POST", "/auctions", create_with(hash))->status() == 201);

    CHECK(service.send("DELETE", "/images/" + hash)->status() == 401);
    CHECK(service.send("DELETE", "/images/" + hash, "", testing::as_operator())->status() == 204);
    CHECK(service.send("GET", "/images/" + hash)->status() == 410);
    CHECK(service.send("POST", "/images", file)->status() == 410);
    CHECK(service.send("POST", "/auctions", create_with(hash))->status() == 409);
}

TEST_CASE("a node says that it does not have a image, although the house names it") {
    ImageService service;
    const std::string hash(64, 'a');
    CHECK(service.send("PUT", "/house", R"({"logo":")" + hash + "\"}", testing::as_operator())
              ->status() == 200);
    service.scheduler.advance_ms(limits::image_comparison_ms);
    CHECK(service.send("GET", "/images/" + hash)->status() == 404);  // there is no other node
    CHECK(service.send("GET", "/images/" + hash + "?here=1")->status() == 404);
}

TEST_CASE("with accounts, only people who can create auctions can upload images") {
    ImageService service{AccessMode::accounts};
    CHECK(service.send("POST", "/images", testing::jpeg(10, 10))->status() == 401);
    CHECK(
        service.send("POST", "/images", testing::jpeg(10, 10), testing::as_operator())->status() ==
        201);
}

TEST_CASE("a client can upload only so much within a day") {
    ImageService service;
    const std::string large(1024 * 1024, ' ');
    for (std::uint64_t sent = 0; sent < limits::image_tokens_a_day; sent += 1'024) {
        REQUIRE(service.send("POST", "/images", large)->status() == 415);
    }
    const auto refused = service.send("POST", "/images", large);
    CHECK(refused->status() == 429);
    CHECK(refused->header("Retry-After") != "");
    CHECK(service.send("POST", "/images", large, testing::as_operator())->status() == 415);
}

}  // namespace
}  // namespace gavel::auction
