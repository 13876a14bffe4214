#include "services/compatibility/named_members.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/contract/input.h"

namespace gavel::compatibility {
namespace {

using nlohmann::json;

constexpr const char* members_path = "/raft/members";
constexpr std::int64_t ask_again_ms = 300;
constexpr std::int64_t ask_timeout_ms = 1'000;
// Longer than a leader needs to add a node.
constexpr std::int64_t add_timeout_ms = 8'000;

// An empty object unless the answer has status 200.
json object_in(const ServiceResult& result) {
    const bool is_success = result.ok() && result.response.status == 200;
    json body = is_success ? try_parse_json(result.response.body) : json();
    return body.is_object() ? body : json::object();
}

json members_in(const ServiceResult& result) {
    return object_in(result).value("members", json::array());
}

bool has_member(const json& members, raft::NodeId id) {
    return std::any_of(members.begin(), members.end(), [id](const json& member) {
        return member.contains("id") && member["id"] == id;
    });
}

}  // namespace

NamedMembers::NamedMembers(Host& host, JSONRequestHandler& node, raft::NodeSettings settings)
    : host_(host), settings_(std::move(settings)), to_node_(host.loop(), node) {
    node.router().decorate("POST", members_path, std::bind_front(&NamedMembers::add_member, this));
}

std::unique_ptr<ServiceClient> NamedMembers::connect(const std::string& url) const {
    return std::make_unique<AuthenticatedServiceClient>(host_.connect(ServiceURL::parse(url)),
                                                        settings_.token);
}

// ---- The new node ----

void NamedMembers::start_when_added(std::function<void()> start_node) {
    start_node_ = std::move(start_node);
    const auto read_status = [this](const ServiceResult& status) {
        if (!text_member(object_in(status), "cluster_id").empty()) return start_node_();
        service_logger("raft")->info(
            R"(node {0} waits to be added: send POST /raft/members {{"id": {0}, "url": "{1}"}} )"
            "to a member of the cluster",
            settings_.id, settings_.peers.at(settings_.id));
        for (const auto& [id, url] : settings_.peers) {
            if (id != settings_.id) peers_.push_back(connect(url));
        }
        ask_peers();
    };
    to_node_.send(by_house("GET", "/raft/status"), lifetime_.guard(read_status));
}

// A member whose log does not list the new node yet would refuse its requests, so the node waits
// until all members that respond list it. The node also starts if its secret is refused (401), so
// that it exits with that error instead of waiting forever.
void NamedMembers::ask_peers() {
    struct Round {
        std::size_t missing = 0;
        bool may_start = false;
        bool must_wait = false;
    };
    const auto round = std::make_shared<Round>(Round{peers_.size()});
    const auto count = [this, round](const ServiceResult& result) {
        const json members = members_in(result);
        if (has_member(members, settings_.id) || (result.ok() && result.response.status == 401)) {
            round->may_start = true;
        } else if (!members.empty()) {
            round->must_wait = true;
        }
        if (--round->missing > 0) return;
        if (round->may_start && !round->must_wait) return start_node_();
        host_.loop().call_after_ms(ask_again_ms, lifetime_.guard([this] { ask_peers(); }));
    };
    for (const auto& peer : peers_) {
        ServiceRequest request = by_house("GET", members_path);
        request.timeout_ms = ask_timeout_ms;
        peer->send(std::move(request), lifetime_.guard(count));
    }
}

// ---- The member that the operator asks ----

void NamedMembers::add_member(const JSONRequest& request, const Responder& respond,
                              const Router::Route& next) {
    if (try_parse_json(request.body()).contains("disk_id")) return next.answer(request, respond);
    require_from_service(request);
    const json id = request.object().value("id", json());
    raft::JoinRequest wanted;
    wanted.url = text_member(request.object(), "url");
    if (!id.is_number_unsigned() || id == 0 || wanted.url.empty()) {
        throw bad_request("a member needs an id, a whole number above 0, and a url");
    }
    wanted.node_id = id.get<raft::NodeId>();
    const auto own = settings_.peers.find(settings_.id);
    wanted.asked_url = own != settings_.peers.end()
                           ? own->second
                           : "http://" + std::string(request.header("Host").value_or(""));
    try {
        static_cast<void>(ServiceURL::parse(wanted.url));
        static_cast<void>(ServiceURL::parse(wanted.asked_url));
    } catch (const std::invalid_argument& error) {
        throw bad_request(error.what());
    }
    to_node_.send(by_house("GET", members_path),
                  lifetime_.guard([this, wanted, respond](const ServiceResult& result) {
                      if (!has_member(members_in(result), wanted.node_id)) {
                          return greet(wanted, respond);
                      }
                      respond(JSONResponse::error(400, "the node is a member already"));
                  }));
}

void NamedMembers::greet(raft::JoinRequest wanted, const Responder& respond) {
    if (std::exchange(is_greeting_, true)) {
        return respond(JSONResponse::unavailable("another node is being added, ask again"));
    }
    new_node_ = connect(wanted.url);
    auto add = [this, wanted = std::move(wanted), respond](const ServiceResult& result) mutable {
        is_greeting_ = false;
        const json identity = object_in(result);
        wanted.disk_id = text_member(identity, "disk_id");
        if (wanted.disk_id.empty()) {
            return respond(JSONResponse::error(
                409, "no node is waiting to join at " + wanted.url +
                         "; start it with RAFT_JOIN=1, the cluster's secret and a new data "
                         "folder, then add it"));
        }
        if (const json id = identity.value("node_id", json()); id != wanted.node_id) {
            return respond(JSONResponse::error(409, "the node at " + wanted.url +
                                                        " says that it is node " + json_text(id) +
                                                        ", not " + std::to_string(wanted.node_id)));
        }
        ServiceRequest request = by_house("POST", members_path, json_text(wanted.to_json()));
        request.timeout_ms = add_timeout_ms;
        pass_on(to_node_, "auction service", std::move(request), respond);
    };
    // The greeting carries no cluster id, so only a node that belongs to no cluster answers it.
    new_node_->send(raft::hello_request({}, {}), lifetime_.guard(std::move(add)));
}

}  // namespace gavel::compatibility
