#include "consensus/raft/driver/bootstrap.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/json_response.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/peer_links.h"

namespace gavel::raft {
namespace {

constexpr std::int64_t ask_again_ms = 200;
constexpr std::int64_t hello_timeout_ms = 1'000;

constexpr std::int64_t join_again_ms = 500;
// Above the time that a leader needs to add a node.
constexpr std::int64_t join_timeout_ms = 8'000;
// The asked node may have been started at the same time.
constexpr std::int64_t join_deadline_us = 15'000'000;

}  // namespace

ServiceRequest hello_request(const NodeIdentity& self, const Headers& caller) {
    auto request =
        request_to_node("/raft/hello", json_text(self.to_json()), caller, hello_timeout_ms);
    request.headers.set(checks_versions_header, "1");
    return request;
}

std::optional<std::string> refusal_in(const ServiceResult& result) {
    if (!result.ok()) return std::nullopt;
    const int status = result.response.status;
    if (status != 401 && status != 409 && status != 410) return std::nullopt;
    const std::string why = error_in(result.response);
    return why.empty() ? "refused by another node" : why;
}

bool is_other_process(const nlohmann::json& one, const nlohmann::json& other) {
    const auto differs = [&](const char* name) {
        return one.value(name, nlohmann::json()) != other.value(name, nlohmann::json());
    };
    // The caller may end because of this, so a `run_id` that cannot be read proves nothing.
    const auto is_readable = [](const nlohmann::json& process) {
        return process.is_object() && process.value("run_id", nlohmann::json()).is_string();
    };
    return is_readable(one) && is_readable(other) && !differs("disk_id") && differs("run_id");
}

nlohmann::json members_to_json(const Membership& membership) {
    auto members = nlohmann::json::array();
    for (const auto& member : membership.members()) {
        members.push_back(
            {{"id", member.id}, {"voter", member.is_voter}, {"address", member.address}});
    }
    return members;
}

Membership members_from_json(const nlohmann::json& json) {
    std::vector<Member> members;
    for (const auto& member : json) {
        members.push_back({member.at("id").get<NodeId>(), member.at("voter").get<bool>(),
                           member.at("address").get<std::string>()});
    }
    return Membership::of(std::move(members));
}

Bootstrap::Bootstrap(Scheduler& scheduler, PeerLinks& links, Headers headers, NodeIdentity self,
                     std::map<NodeId, std::string> peers, std::uint8_t version,
                     CheckVersion check_version)
    : scheduler_(scheduler),
      links_(links),
      headers_(std::move(headers)),
      self_(std::move(self)),
      peers_(std::move(peers)),
      check_version_(std::move(check_version)),
      lowest_version_(version) {
    disks_[self_.node_id] = self_.disk_id;
}

void Bootstrap::start(Placed placed, Refused refused) {
    placed_ = std::move(placed);
    refused_ = std::move(refused);
    service_logger("raft")->info("node {} waits until all nodes of RAFT_PEERS have answered",
                                 self_.node_id);
    ask_peers();
    finish_if_complete();
}

std::string Bootstrap::contradiction(const NodeIdentity& other) const {
    if (other.cluster_id.empty() && other.peers != self_.peers) {
        return "the peer lists disagree: node " + std::to_string(self_.node_id) +
               " has RAFT_PEERS=" + self_.peers + ", node " + std::to_string(other.node_id) +
               " has " + other.peers + "; give every node the same list";
    }
    const auto known = disks_.find(other.node_id);
    if (known != disks_.end() && known->second != other.disk_id) {
        return "two nodes have the id " + std::to_string(other.node_id) +
               "; give each its own RAFT_NODE_ID";
    }
    return {};
}

std::string Bootstrap::waits_for() const {
    std::string missing;
    for (const auto& [peer, url] : peers_) {
        if (disks_.count(peer) > 0) continue;
        if (!missing.empty()) missing += ", ";
        missing += std::to_string(peer);
    }
    return missing;
}

void Bootstrap::ask_peers() {
    if (finished_) return;
    for (const auto& [peer, url] : peers_) {
        auto* const client = links_.client(peer);
        if (peer == self_.node_id || client == nullptr) continue;
        client->send(hello_request(self_, headers_),
                     lifetime_.guard([this, peer = peer](const ServiceResult& result) {
                         answered(peer, result);
                     }));
    }
    scheduler_.call_after_ms(ask_again_ms, lifetime_.guard([this] { ask_peers(); }));
}

void Bootstrap::refuse(const std::string& why) {
    finished_ = true;
    refused_(why);
}

void Bootstrap::answered(NodeId peer, const ServiceResult& result) {
    if (finished_ || !result.ok()) return;
    if (const auto why = refusal_in(result)) return refuse(*why);
    const auto answer = try_parse_json(result.response.body);
    if (result.response.status != 200 || !answer.is_object()) return;
    try {
        take(peer, answer);
    } catch (const std::exception& error) {
        service_logger("raft")->warn("the answer of node {} is invalid: {}", peer, error.what());
    }
}

void Bootstrap::take(NodeId peer, const nlohmann::json& answer) {
    const auto other = NodeIdentity::from_json(answer);
    if (other.node_id != peer) {
        return refuse("RAFT_PEERS says that node " + std::to_string(peer) + " is at " +
                      peers_.at(peer) + ", but node " + std::to_string(other.node_id) +
                      " answers there");
    }
    const std::string too_old = check_version_(answer, "node " + std::to_string(peer));
    if (!too_old.empty()) return refuse(too_old);
    if (!other.cluster_id.empty()) {
        // The cluster exists already, with this node as a member.
        Place place{self_.node_id, other.cluster_id,
                    members_from_json(answer.at("initial_members")),
                    answer.value("founders_version", std::uint8_t{0})};
        // An operator has added the node, which is no founder.
        if (place.initial.find(self_.node_id) == nullptr)
            place = {self_.node_id, other.cluster_id, {}};
        finished_ = true;
        placed_(place);
        return;
    }
    // The first answer counts. A node that returns with another disk is refused when it asks.
    if (disks_.count(peer) > 0) return;
    const auto why = contradiction(other);
    if (!why.empty()) return refuse(why);
    lowest_version_ = std::min(lowest_version_, answer.value("version", std::uint8_t{0}));
    disks_[peer] = other.disk_id;
    finish_if_complete();
}

void Bootstrap::finish_if_complete() {
    if (finished_ || disks_.size() < peers_.size()) return;
    finished_ = true;
    std::vector<Member> members;
    for (const auto& [peer, url] : peers_) {
        members.push_back({peer, true, MemberAddress{url, disks_.at(peer)}.text()});
    }
    const auto initial = Membership::of(std::move(members));
    placed_({self_.node_id, cluster_id_of(initial), initial, lowest_version_});
}

// ---- joining -----------------------------------------------------------------------------------

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(JoinRequest, disk_id, cluster_id, url, port,
                                                asked_url)

nlohmann::json JoinRequest::to_json() const {
    return *this;
}

JoinRequest JoinRequest::from_json(const nlohmann::json& json) {
    try {
        auto request = json.get<JoinRequest>();
        if (!request.disk_id.empty()) return request;
    } catch (const nlohmann::json::exception&) {
        // the error below has the reason
    }
    throw std::runtime_error(
        "to add a node, start it with JOIN set to the URL of a running node; it then sends this "
        "request itself");
}

Joining::Joining(Scheduler& scheduler, std::vector<Contact> contacts, JoinRequest request,
                 Headers headers)
    : scheduler_(scheduler),
      contacts_(std::move(contacts)),
      request_(std::move(request)),
      headers_(std::move(headers)) {}

void Joining::start(Placed placed, Refused refused) {
    placed_ = std::move(placed);
    refused_ = std::move(refused);
    deadline_us_ = scheduler_.now_us() + join_deadline_us;
    ask();
}

void Joining::ask() {
    const Contact& contact = contacts_[attempts_++ % contacts_.size()];
    request_.asked_url = contact.url;
    contact.client->send(
        request_to_node("/raft/members", json_text(request_.to_json()), headers_, join_timeout_ms),
        lifetime_.guard([this](const ServiceResult& result) { answered(result); }));
}

void Joining::answered(const ServiceResult& result) {
    const std::string& url = request_.asked_url;
    is_asking_ = false;
    if (!result.ok()) {
        ask_again("no node answers at " + url +
                  "; check JOIN, and that the node there runs with BIND_ADDRESS=0.0.0.0");
        return;
    }
    const int status = result.response.status;
    const auto place = read_json(result, [](const nlohmann::json& body) {
        return Place{
            body.at("node_id").get<NodeId>(), body.at("cluster_id").get<std::string>(), {}};
    });
    const std::string error = error_in(result.response);
    if (place) {
        placed_(*place);
    } else if (status == 200) {
        ask_again("the response from " + url + " cannot be read; check the port in JOIN");
    } else if (status >= 500) {
        ask_again("the node at " + url + " cannot add this node: " + error);
    } else if (status == 404 || status == 405 || error.empty()) {
        refused_("there is no auction service at " + url +
                 "; JOIN must include the port of the auction service, which is 8001 unless "
                 "AUCTION_SERVICE_PORT is set");
    } else {
        refused_("the node at " + url + " refuses this node: " + error);
    }
}

void Joining::ask_again(const std::string& why) {
    if (scheduler_.now_us() > deadline_us_ && attempts_ >= contacts_.size()) {
        // A member continues without an answer: the asked node may no longer exist.
        if (request_.cluster_id.empty()) refused_(why);
        return;
    }
    service_logger("raft")->warn("{}; asking again", why);
    is_asking_ = true;
    scheduler_.call_after_ms(join_again_ms, lifetime_.guard([this] { ask(); }));
}

}  // namespace gavel::raft
