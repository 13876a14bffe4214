#pragma once

#include <doctest/doctest.h>

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/http/client/cluster_service_client.h"
#include "common/http/headers.h"
#include "services/node/auction_node.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/temporary_directory.h"
#include "tests/support/test_host.h"
#include "tests/support/waiting_scheduler.h"

namespace gavel {

using nlohmann::json;

constexpr std::int64_t start_us = 1'700'000'000'000'000;
constexpr const char* cluster_secret = "a cluster of a test";

// The nodes of a replicated auction service on one loop, with real disks. Tests call them directly.
class Tier {
  public:
    explicit Tier(raft::NodeId nodes, std::uint64_t snapshot_interval_entries = 1'000'000)
        : snapshot_interval_entries_(snapshot_interval_entries) {
        for (raft::NodeId id = 1; id <= nodes; ++id) peers_[id] = url(id);
        for (raft::NodeId id = 1; id <= nodes; ++id) start(id);
    }

    // A node that is not one of the first `nodes` joins through node 1.
    void start(raft::NodeId id) {
        AuctionNode::Options options;
        if (peers_.contains(id)) {
            options.node.id = id;
            options.node.peers = peers_;
        } else {
            options.node.join_url = url(1);
            options.node.advertised_url = url(id);
        }
        const std::string folder = directory_.file("node-" + std::to_string(id));
        options.node.log_path = folder + "/auction.db";
        options.node.snapshot_interval_entries = snapshot_interval_entries_;
        options.node.token = cluster_secret;
        options.on_fatal = [this](const std::string& why) { fatal.push_back(why); };
        options.access = access;
        options.node.is_dedicated = is_dedicated;
        if (id == patient) {
            options.node.election_min_ms = 100'000;
            options.node.election_max_ms = 200'000;
        }
        std::filesystem::create_directories(folder);
        TierHost& host = hosts_.try_emplace(id, *this, id).first->second;
        services_[id] = std::make_unique<AuctionNode>(host, options);
        services_[id]->start();
    }
    AuctionNode& node(raft::NodeId id) { return *services_.at(id); }
    void stop(raft::NodeId id) { services_.erase(id); }
    // REQUIRES: the node is stopped
    void lose_events(raft::NodeId id) const {
        const auto folder = directory_.file("node-" + std::to_string(id));
        for (const auto& file : std::filesystem::directory_iterator(folder)) {
            const auto name = file.path().filename().string();
            if (name.find(".events") != std::string::npos) std::filesystem::remove(file.path());
        }
    }

    // Advances time and runs the disks until the condition holds.
    void run_until(const std::function<bool()>& condition) {
        for (int i = 0; i < 20'000; ++i) {
            if (condition()) return;
            scheduler.advance_with_threads_ms(5);
        }
        FAIL("it does not happen");
    }
    void run_for_ms(std::int64_t ms) {
        const std::int64_t until_us = scheduler.now_us() + ms * 1'000;
        run_until([&] { return scheduler.now_us() >= until_us; });
    }
    raft::NodeId leader() {
        raft::NodeId found = raft::no_node;
        run_until([&] {
            found = raft::no_node;
            for (const auto& [id, service] : services_) {
                // A node is ready when it knows a leader.
                if (ask(id, "GET", "/readyz")->status() != 200) return false;
                if (service->leads()) found = id;
            }
            return found != raft::no_node;
        });
        return found;
    }
    raft::NodeId follower() { return leader() % peers_.size() + 1; }

    static std::string url(raft::NodeId id) { return "http://n" + std::to_string(id) + ":9001"; }
    static Headers between_processes() { return {{caller_header, "house"}}; }
    std::shared_ptr<const testing::RecordedAnswer> ask(raft::NodeId id, std::string method,
                                                       std::string target, std::string body = {},
                                                       Headers headers = between_processes()) {
        return testing::ask(*services_.at(id), std::move(method), std::move(target),
                            std::move(body), std::move(headers));
    }
    std::shared_ptr<const testing::RecordedAnswer> send(raft::NodeId id, std::string method,
                                                        std::string target, std::string body = {},
                                                        Headers headers = between_processes()) {
        auto answer =
            ask(id, std::move(method), std::move(target), std::move(body), std::move(headers));
        run_until([&] { return answer->arrived; });
        return answer;
    }
    // The path of a new auction.
    std::string make(raft::NodeId id, int duration_seconds = 0) {
        const auto answer = send(id, "POST", "/auctions",
                                 R"({"name":"Lamp","starting_bid":1,"duration_seconds":)" +
                                     std::to_string(duration_seconds) + "}");
        REQUIRE(answer->status() == 201);
        return "/auctions/" + parse_json(answer->body())["auction"]["id"].get<std::string>();
    }
    void bid(raft::NodeId id, const std::string& path, int amount) {
        const auto answer = send(id, "POST", path + "/bid",
                                 R"({"bidder":"ann","amount":)" + std::to_string(amount) + "}");
        REQUIRE(answer->status() == 200);
    }
    // Reaches the nodes as another process does, wherever the leader is.
    std::unique_ptr<ServiceClient> client() {
        std::vector<ClusterServiceClient::Node> nodes;
        for (const auto& [id, to] : peers_) {
            nodes.push_back({to, std::make_unique<Link>(*this, to)});
        }
        return std::make_unique<ClusterServiceClient>("auction service", std::move(nodes),
                                                      scheduler, 1);
    }
    std::string book(raft::NodeId id) { return ask(id, "GET", "/book")->body(); }
    void wait_for_equal_books() {
        run_until([&] {
            for (const auto& [id, service] : services_) {
                if (book(id) != book(services_.begin()->first)) return false;
            }
            return true;
        });
    }
    // All events of a node, from the first.
    std::string events(raft::NodeId id) {
        std::string all;
        std::uint64_t after = 0;
        for (;;) {
            const auto answer = send(id, "GET", "/feed?limit=50&after=" + std::to_string(after));
            if (answer->status() == 503) {
                scheduler.advance_with_threads_ms(10);
                continue;
            }
            REQUIRE(answer->status() == 200);
            const auto page = parse_json(answer->body());
            for (const auto& event : page["events"]) all += json_text(event) + "\n";
            after = page["index"];
            if (after >= page["head"]) return all;
        }
    }

    testing::WaitingScheduler scheduler;
    std::vector<std::string> fatal;
    AccessMode access = AccessMode::open;  // of nodes that start
    bool is_dedicated = false;             // likewise
    std::int64_t clock_delay_ms = 1;       // of POST /clock
    std::map<raft::NodeId, std::int64_t> wall_clock_error_us;
    // From its next start, this node does not notice that the others are silent.
    raft::NodeId patient = raft::no_node;
    raft::NodeId cut_off = raft::no_node;  // nothing reaches this node, or leaves it
    raft::NodeId silent = raft::no_node;   // requests to this node neither arrive nor fail
    // Can answer a request to the node at a URL in place of that node.
    std::function<std::optional<ServiceResult>(const std::string&, const ServiceRequest&)>
        intercept;

  private:
    class Link : public ServiceClient {
      public:
        Link(Tier& tier, std::string to, std::string from = "")
            : tier_(tier), to_(std::move(to)), from_(std::move(from)) {}
        void send(ServiceRequest request, Callback done) override {
            if (url(tier_.silent) == to_) return unanswered_.push_back(std::move(done));
            const auto is_cut = [&tier = tier_, from = from_, to = to_] {
                return url(tier.cut_off) == from || url(tier.cut_off) == to;
            };
            const Callback callback = [is_cut, done](ServiceResult result) {
                done(is_cut() ? ServiceResult{ServiceFailure::lost, {}} : std::move(result));
            };
            const std::int64_t delay_ms = request.target == "/clock" ? tier_.clock_delay_ms : 1;
            tier_.scheduler.call_after_ms(delay_ms, [&tier = tier_, to = to_, request, callback,
                                                     is_cut] {
                if (auto result = tier.intercept ? tier.intercept(to, request) : std::nullopt) {
                    return callback(std::move(*result));
                }
                for (const auto& [id, service] : tier.services_) {
                    if (url(id) != to || is_cut()) continue;
                    JSONRequest incoming(request.method, request.target, request.body,
                                         request.headers);
                    incoming.set_from_service(has_cluster_token(request.headers, cluster_secret));
                    incoming.set_caller(request.caller);
                    service->handle(std::move(incoming), Responder([callback](Response response) {
                                        callback({ServiceFailure::none, std::move(response)});
                                    }));
                    return;
                }
                callback({ServiceFailure::unreachable, {}});
            });
        }

      private:
        Tier& tier_;
        std::string to_;
        std::string from_;
        std::vector<Callback> unanswered_;
    };

    class TierHost : public testing::TestHost {
      public:
        TierHost(Tier& tier, raft::NodeId id)
            : TestHost(tier.scheduler),
              tier_(tier),
              id_(id),
              error_us_(tier.wall_clock_error_us[id]) {}
        std::int64_t wall_clock_us() override { return start_us + loop().now_us() + error_us_; }
        std::unique_ptr<ServiceClient> connect(const ServiceURL& to) override {
            return std::make_unique<Link>(tier_, "http://" + to.authority(), url(id_));
        }

      private:
        Tier& tier_;
        const raft::NodeId id_;
        const std::int64_t& error_us_;
    };

    const std::uint64_t snapshot_interval_entries_;
    testing::TemporaryDirectory directory_;
    std::map<raft::NodeId, TierHost> hosts_;
    std::map<raft::NodeId, std::string> peers_;
    std::map<raft::NodeId, std::unique_ptr<AuctionNode>> services_;
};

}  // namespace gavel
