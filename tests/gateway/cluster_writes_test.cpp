// Writes without a key that pass the gateway and the bidding service to an auction service of two
// nodes, whose answers can get lost: each takes effect once, and its client gets the result.

#include <doctest/doctest.h>

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/client/service_client.h"
#include "common/http/headers.h"
#include "common/limits.h"
#include "services/auction/auction_service.h"
#include "services/bidding/bidding_service.h"
#include "services/gateway/backend/write_path.h"
#include "tests/support/fake_service_client.h"
#include "tests/support/manual_scheduler.h"
#include "tests/support/test_host.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

// The fate of the next writes to any node, in order.
enum class Fate { answered, lost_before, lost_after, refused, forwarder_lost };

// A leader behind a network that loses requests and answers.
class Node : public ServiceClient {
  public:
    Node(Scheduler& scheduler, const JSONRequestHandler& handler, std::deque<Fate>& fates)
        : client_(scheduler, handler), fates_(fates) {}

    void send(ServiceRequest request, Callback callback) override {
        Fate fate = Fate::answered;
        if (request.method == "POST" && !fates_.empty()) {
            fate = fates_.front();
            fates_.pop_front();
        }
        switch (fate) {
            case Fate::answered: client_.send(std::move(request), std::move(callback)); return;
            case Fate::lost_before: callback({ServiceFailure::lost, {}}); return;
            case Fate::refused:
                callback({ServiceFailure::none, JSONResponse::unavailable("no leader")});
                return;
            case Fate::lost_after:
                client_.send(std::move(request), [callback](const ServiceResult&) {
                    callback({ServiceFailure::timed_out, {}});
                });
                return;
            case Fate::forwarder_lost:
                client_.send(std::move(request), [callback](const ServiceResult&) {
                    callback({ServiceFailure::none, JSONResponse::error(504, "leader lost")});
                });
                return;
        }
    }

  private:
    InProcessServiceClient client_;
    std::deque<Fate>& fates_;
};

class Cluster {
  public:
    Cluster() {
        auctions_ = make_client(1);
        bidding_auctions_ = make_client(2);
        bidding_ = std::make_unique<bidding::BiddingService>(scheduler_, *bidding_auctions_);
        to_bidding_ = std::make_unique<InProcessServiceClient>(scheduler_, *bidding_);
        writes_ = std::make_unique<WritePath>(
            scheduler_, *auctions_, *to_bidding_, view_,
            WritePath::Options{.gateway_id = 0xfeed, .has_replicas = [] { return true; }});
        create();
        id = parse_json(answers.at(0).body)["auction"]["id"];
        answers.clear();
    }

    void create() {
        writes_->create(request(), {{"name", "Lamp"}, {"starting_bid", 50}}, record());
        run();
    }
    void bid(std::int64_t amount) {
        writes_->bid(request(), std::stoull(id),
                     {"ann", {amount * Money::units_per_whole, Money::Notation::integer}},
                     record());
        run();
    }
    void close() {
        writes_->close(request(), std::stoull(id), record());
        run();
    }
    // Read from the auction service.
    std::size_t bids() { return book("/auctions/" + id)["auction"]["bids"].size(); }
    std::size_t auction_count() { return book("/auctions")["auctions"].size(); }

    std::deque<Fate> fates;
    std::vector<Response> answers;
    std::string id;

  private:
    static JSONRequest request() { return {"POST", "/x", "", {}}; }
    std::unique_ptr<ClusterServiceClient> make_client(std::uint64_t seed) {
        std::vector<ClusterServiceClient::Node> nodes;
        for (const char* url : {"http://n1:9001", "http://n2:9001"}) {
            nodes.push_back({url, std::make_unique<Node>(scheduler_, auction_.handler(), fates)});
        }
        return std::make_unique<ClusterServiceClient>("auction service", std::move(nodes),
                                                      scheduler_, seed);
    }
    WritePath::Callback record() {
        return [this](Response response) { answers.push_back(std::move(response)); };
    }
    void run() { scheduler_.advance_ms(limits::behind_cluster_timeout_ms); }
    json book(const std::string& target) {
        json body;
        InProcessServiceClient client(scheduler_, auction_.handler());
        client.send({"GET", target, {}, {}, {}},
                    [&](const ServiceResult& result) { body = parse_json(result.response.body); });
        return body;
    }

    testing::ManualScheduler scheduler_;
    testing::TestHost host_{scheduler_};
    AuctionsView view_{scheduler_};
    auction::AuctionService auction_{host_};
    std::unique_ptr<ClusterServiceClient> auctions_;
    std::unique_ptr<ClusterServiceClient> bidding_auctions_;
    std::unique_ptr<bidding::BiddingService> bidding_;
    std::unique_ptr<InProcessServiceClient> to_bidding_;
    std::unique_ptr<WritePath> writes_;
};

TEST_CASE("a vote gets the time that the refusal of the direct write has left") {
    testing::ManualScheduler scheduler;
    const AuctionsView view(scheduler);
    testing::FakeServiceClient auctions;
    testing::FakeServiceClient coordinator;
    WritePath writes(scheduler, auctions, auctions, view, {.coordinator = &coordinator});
    std::vector<int> statuses;
    writes.send_body({"PATCH", "/x", "", {}}, "/auctions/1", 1,
                     [&](const Response& answer) { statuses.push_back(answer.status); });

    scheduler.advance_ms(5'600);
    Response refusal = JSONResponse::error(409, "a participant must vote");
    refusal.headers.set(error_header, "needs_transaction");
    auctions.answer(std::move(refusal));
    REQUIRE(coordinator.waiting() == 1);
    scheduler.advance_ms(limits::behind_cluster_timeout_ms - 5'601);
    CHECK(statuses.empty());
    scheduler.advance_ms(1);
    CHECK(statuses == std::vector{504});
    coordinator.answer(JSONResponse::error(409, "too late"));
    CHECK(statuses == std::vector{504});
}

TEST_CASE("a write whose answers get lost takes effect once, and its client gets the result") {
    const std::vector<Fate> rows[] = {{},
                                      {Fate::lost_before},
                                      {Fate::lost_after},
                                      {Fate::refused, Fate::lost_after, Fate::refused},
                                      {Fate::forwarder_lost, Fate::lost_after, Fate::lost_before},
                                      {Fate::lost_after, Fate::lost_after, Fate::lost_after}};
    for (const auto& row : rows) {
        Cluster c;
        c.fates = {row.begin(), row.end()};
        c.create();
        REQUIRE(c.answers.size() == 1);
        CHECK(c.answers[0].status == 201);
        CHECK(c.auction_count() == 2);
        c.fates = {row.begin(), row.end()};
        c.bid(60);
        REQUIRE(c.answers.size() == 2);
        CHECK(c.answers[1].status == 200);
        CHECK(c.bids() == 1);
        c.fates = {row.begin(), row.end()};
        c.bid(60);
        CHECK(c.answers.at(2).status == 409);
        c.fates = {row.begin(), row.end()};
        c.close();
        CHECK(c.answers.at(3).status == 200);
        CHECK(c.fates.empty());
    }
}

TEST_CASE("without a leader a write gets 503, and nothing was changed") {
    Cluster c;
    c.fates.assign(10'000, Fate::refused);
    c.create();
    c.bid(60);
    for (const auto& answer : c.answers) {
        CHECK(answer.status == 503);
        CHECK(answer.headers.find("Retry-After") == "1");
        CHECK(parse_json(answer.body)["error"] ==
              "no node of the auction service can do this now, try again");
    }
    CHECK(c.answers.size() == 2);
    c.fates.clear();
    CHECK(c.auction_count() == 1);
    CHECK(c.bids() == 0);
}

TEST_CASE("a write whose answers are all lost gets 504, and takes effect at most once") {
    Cluster c;
    c.fates.assign(10'000, Fate::lost_after);
    c.create();
    c.bid(60);
    CHECK(c.answers.size() == 2);
    for (const auto& answer : c.answers) CHECK(answer.status == 504);
    c.fates.clear();
    CHECK(c.auction_count() == 2);
    CHECK(c.bids() == 1);
}

}  // namespace
}  // namespace gavel::gateway
