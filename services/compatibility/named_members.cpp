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
    : host_(host),
      settings_(std::move(settings)),
      to_node_(host.loop(), node),
      requests_(node.request_logger()) {
    node.router().decorate("POST", members_path,
                           std::bind_front(&NamedMembers::route_request, this));
}

std::unique_ptr<ServiceClient> NamedMembers::connect(const std::string& url) const {
    return std::make_unique<AuthenticatedServiceClient>(host_.connect(ServiceURL::parse(url)),
                                                        settings_.token);
}

// ---- The new node ----

void NamedMembers::start_when_added(std::function<void()> start_node) {
    tasks_.add(wait_until_added(std::move(start_node)));
}

Task<> NamedMembers::wait_until_added(std::function<void()> start_node) {
    const ServiceResult status = co_await to_node_.call(by_house("GET", "/raft/status"));
    if (text_member(object_in(status), "cluster_id").empty()) {
        service_logger("raft")->info(
            R"(node {0} waits to be added: send POST /raft/members {{"id": {0}, "url": "{1}"}} )"
            "to a member of the cluster",
            settings_.id, settings_.peers.at(settings_.id));
        for (const auto& [id, url] : settings_.peers) {
            if (id != settings_.id) peers_.push_back(connect(url));
        }
        for (;;) {
            const bool is_added = co_await may_start();
            if (is_added) break;
            co_await pause_ms(host_.loop(), ask_again_ms);
        }
    }
    start_node();
}

// A member whose log does not list the new node yet would refuse its requests, so the node waits
// until all members that respond list it. The node also starts if its secret is refused (401), so
// that it exits with that error instead of waiting forever.
Task<bool> NamedMembers::may_start() {
    std::vector<Task<ServiceResult>> calls;
    for (const auto& peer : peers_) {
        ServiceRequest request = by_house("GET", members_path);
        request.timeout_ms = ask_timeout_ms;
        calls.push_back(peer->call(std::move(request)));
    }
    bool has_reason = false;
    bool must_wait = false;
    for (const Task<ServiceResult>& call : calls) {
        const ServiceResult result = co_await call;
        const json members = members_in(result);
        if (has_member(members, settings_.id) || (result.ok() && result.response.status == 401)) {
            has_reason = true;
        } else if (!members.empty()) {
            must_wait = true;
        }
    }
    co_return has_reason && !must_wait;
}

// ---- The member that the operator asks ----

void NamedMembers::route_request(const JSONRequest& request, const Responder& respond,
                                 const Router::Route& next) {
    if (try_parse_json(request.body()).contains("disk_id")) return next.answer(request, respond);
    requests_.answer(request, respond,
                     [this](const JSONRequest& named) { return add_member(read_member(named)); });
}

raft::JoinRequest NamedMembers::read_member(const JSONRequest& request) const {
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
    return wanted;
}

Task<Response> NamedMembers::add_member(raft::JoinRequest wanted) {
    const ServiceResult listed = co_await to_node_.call(by_house("GET", members_path));
    if (has_member(members_in(listed), wanted.node_id)) {
        throw bad_request("the node is a member already");
    }
    if (std::exchange(is_greeting_, true)) {
        co_return JSONResponse::unavailable("another node is being added, ask again");
    }
    new_node_ = connect(wanted.url);
    // The greeting carries no cluster id, so only a node that belongs to no cluster answers it.
    ServiceRequest greeting = raft::hello_request({}, {});
    const json identity = object_in(co_await new_node_->call(std::move(greeting)));
    is_greeting_ = false;
    wanted.disk_id = text_member(identity, "disk_id");
    if (wanted.disk_id.empty()) {
        throw HTTPError(409, "no node is waiting to join at " + wanted.url +
                                 "; start it with RAFT_JOIN=1, the cluster's secret and a new data "
                                 "folder, then add it");
    }
    if (const json id = identity.value("node_id", json()); id != wanted.node_id) {
        throw HTTPError(409, "the node at " + wanted.url + " says that it is node " +
                                 json_text(id) + ", not " + std::to_string(wanted.node_id));
    }
    ServiceRequest request = by_house("POST", members_path, json_text(wanted.to_json()));
    request.timeout_ms = add_timeout_ms;
    co_return co_await pass_on(to_node_, "auction service", std::move(request));
}

}  // namespace gavel::compatibility
