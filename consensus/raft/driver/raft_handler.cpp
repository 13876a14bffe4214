#include "consensus/raft/driver/raft_handler.h"

#include <algorithm>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/client/json_response.h"
#include "common/http/headers.h"
#include "common/http/json_request.h"
#include "common/logging/logging.h"

namespace gavel::raft {
namespace {

constexpr std::int64_t check_again_ms = 10;
// Below the time for which the other node waits for the answer to its own greeting.
constexpr std::int64_t greet_back_timeout_ms = 400;
constexpr std::int64_t change_timeout_us = 5'000'000;
constexpr std::int64_t successor_timeout_us = 4'000'000;
// Has one character for each node that forwarded the request.
constexpr const char* hops_header = "Gavel-Hops";
constexpr std::size_t max_hops = 3;

Response refusal_response(const Proposed& proposed) {
    switch (proposed.refusal) {
        case ProposeError::invalid: return JSONResponse::error(400, proposed.why);
        case ProposeError::unsafe: return JSONResponse::error(409, proposed.why);
        default: break;
    }
    return JSONResponse::unavailable(proposed.why.empty() ? "ask again soon" : proposed.why);
}

Response refusal_of_copy(NodeId id, const std::string& url) {
    return JSONResponse::error(
        409, std::string(copy_refusal) + " of that of node " + std::to_string(id) +
                 ", which still runs at " + url +
                 "; to add this machine to the cluster, start it with JOIN and an empty data "
                 "folder");
}

// True for the greeting of a node in which a member that decides about its joining is unusable.
bool is_damaged_greeting(const nlohmann::json& greeting) {
    using nlohmann::json;
    if (!greeting.contains("node_id")) return false;
    return !greeting.value("disk_id", json()).is_string() ||
           !greeting.value("run_id", json("")).is_string() ||
           !greeting.value("version", json(0)).is_number();
}

// The same proposal will be accepted soon.
bool is_temporary(ProposeError refusal) {
    return refusal == ProposeError::not_ready || refusal == ProposeError::change_pending ||
           refusal == ProposeError::transferring;
}

// A node is shown as a voter only when its promotion is complete. Until then the cluster may depend
// on the old voters, and an operator must not take it for safe to stop one of them.
const char* role_of_member(const RaftCore& core, NodeId id) {
    const Membership& known =
        core.committed_own_term() ? core.membership_at(core.commit_index()) : core.membership();
    return known.is_voter(id) && !known.is_joining(id) ? "voter" : "learner";
}

}  // namespace

RaftHandler::RaftHandler(Scheduler& scheduler, RaftNode& node, CommandName name_of_command)
    : JSONRequestHandler("raft"),
      scheduler_(scheduler),
      node_(node),
      name_of_command_(std::move(name_of_command)) {
    route("POST", "/raft/request_vote", internal(AnsweredBy::receiver),
          &RaftHandler::take_messages);
    route("POST", "/raft/append_entries", internal(AnsweredBy::receiver),
          &RaftHandler::take_messages);
    route("POST", "/raft/install_snapshot", internal(AnsweredBy::receiver),
          &RaftHandler::take_messages);
    route("POST", "/raft/timeout_now", internal(AnsweredBy::receiver), &RaftHandler::take_messages);
    route("POST", "/raft/hello", internal(AnsweredBy::receiver), &RaftHandler::hello);
    route("GET", "/raft/watch", internal(AnsweredBy::receiver), &RaftHandler::watch);
    route("GET", "/raft/status", internal(AnsweredBy::receiver), &RaftHandler::status);
    route("GET", "/raft/members", internal(AnsweredBy::receiver), &RaftHandler::members);
    route("POST", "/raft/members", internal(AnsweredBy::receiver), &RaftHandler::add_member);
    route("DELETE", "/raft/members/<id>", internal(AnsweredBy::receiver),
          &RaftHandler::remove_member);
    route("POST", "/raft/removed", internal(AnsweredBy::receiver), &RaftHandler::removed);
    route("POST", "/raft/transfer_leadership", internal(AnsweredBy::receiver),
          &RaftHandler::transfer_leadership);
}

// ---- between nodes -----------------------------------------------------------------------------

void RaftHandler::take_messages(const JSONRequest& request, const Responder& respond) {
    const auto log_refusal = [&request](const std::exception& error) {
        service_logger("raft")->warn("refused {} of node {}: {}", request.path(),
                                     request.header("Gavel-Node").value_or("?"), error.what());
    };
    try {
        require_from_service(request);
        const NodeId from = node_.admit(request.headers());
        node_.receive(request.body(), from);
        node_.links().hold(from, respond, request.body().empty());
    } catch (const HTTPError& error) {
        log_refusal(error);
        throw;
    } catch (const MalformedBytes& error) {
        log_refusal(error);
        throw HTTPError(400, std::string("not a message: ") + error.what());
    }
}

void RaftHandler::watch(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    node_.admit(request.headers());
    if (!node_.leads()) throw HTTPError(409, "this node is not the leader");
    node_.leader_watch().hold(respond);
}

// An older node names its version only in an answer, so it is greeted in return. If it is refused
// at its start, it ends with the text of the refusal. A member is also greeted in return, at its
// known address: if another process answers there with its disk id, the caller is a copy.
void RaftHandler::hello(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    Response welcome;
    try {
        welcome = node_.greet(request.object(), request.peer());
    } catch (const std::runtime_error& error) {
        throw HTTPError(400, error.what());
    }
    const NodeId from = NodeIdentity::from_json(request.object()).node_id;
    ServiceClient* const client = node_.links().client(from);
    const bool is_member = request.object().contains("run_id");
    if (welcome.status != 200 || client == nullptr ||
        (request.header(checks_versions_header) && !is_member)) {
        return respond(std::move(welcome));
    }
    ServiceRequest greeting = hello_request(node_.identity(), node_.caller_headers());
    greeting.timeout_ms = greet_back_timeout_ms;
    client->send(
        std::move(greeting),
        lifetime_.guard([this, from, is_member, welcome, respond,
                         caller = request.object()](const ServiceResult& result) {
            if (is_member) {
                const bool is_copy = is_other_process(caller, try_parse_json(result.response.body));
                return respond(is_copy ? refusal_of_copy(from, node_.url(from)) : welcome);
            }
            const std::string why = refusal_of_version(result, "node " + std::to_string(from));
            respond(why.empty() ? welcome : JSONResponse::error(409, why));
        }));
}

std::string RaftHandler::refusal_of_version(const ServiceResult& greeted,
                                            const std::string& name) const {
    const auto refusal = [&](const auto& answer) { return node_.refusal_of_version(answer, name); };
    std::string why = read_json(greeted, refusal).value_or("");
    if (!why.empty()) service_logger("raft")->error("{}", why);
    return why;
}

// ---- for operators -----------------------------------------------------------------------------

Response RaftHandler::status(const JSONRequest& request) {
    nlohmann::json body = status_of(node_);
    if (request.is_from_service() && node_.driver() != nullptr) {
        body["entries"] = last_entries_of(node_.driver()->core().log(), name_of_command_);
    }
    return JSONResponse(200, body);
}

Response RaftHandler::members_response(int status) const {
    auto list = nlohmann::json::array();
    if (auto* const driver = node_.driver()) {
        for (const auto& member : driver->core().membership().members()) {
            const auto address = MemberAddress::parse(member.address);
            list.push_back({{"id", member.id},
                            {"url", address.url},
                            {"disk_id", address.disk_id},
                            {"role", role_of_member(driver->core(), member.id)}});
        }
    }
    return JSONResponse(status, {{"members", list}});
}

Response RaftHandler::members(const JSONRequest& request) {
    require_from_service(request);
    return members_response(200);
}

void RaftHandler::as_leader(const JSONRequest& request, const Responder& respond,
                            std::function<void()> then) {
    require_from_service(request);
    // Two nodes that consider each other the leader would forward the request forever.
    if (request.header(hops_header).value_or("").size() >= max_hops) {
        respond(JSONResponse::unavailable("no leader is known at the moment, try again"));
        return;
    }
    wait_for(
        [this, request, respond, then = std::move(then)] {
            const auto* const driver = node_.driver();
            if (driver == nullptr) throw HTTPError(503, node_.waits_for());
            if (driver->core().role() != Role::leader) return forward_to_leader(request, respond);
            then();
            return true;
        },
        respond);
}

bool RaftHandler::forward_to_leader(const JSONRequest& request, const Responder& respond) const {
    auto* const client = node_.links().client(node_.driver()->core().leader());
    if (client == nullptr) return false;
    auto passed = forwarded(request, request.target(), request.body());
    for (const auto& [name, value] : node_.caller_headers()) passed.headers.set(name, value);
    passed.headers.set(hops_header, std::string(request.header(hops_header).value_or("")) + "+");
    client->send(std::move(passed), [respond](ServiceResult result) {
        respond(passed_back(std::move(result), "leader"));
    });
    return true;
}

// ---- a node joins ------------------------------------------------------------------------------

void RaftHandler::add_member(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    JoinRequest wanted;
    try {
        wanted = JoinRequest::from_json(request.object());
    } catch (const std::runtime_error& error) {
        throw HTTPError(400, error.what());
    }
    if (node_.driver() == nullptr && wanted.disk_id == node_.identity().disk_id) {
        throw HTTPError(
            409, "JOIN points to the joining node itself; set it to the URL of another node");
    }
    if (wanted.url.empty()) wanted.url = ServiceURL{request.peer(), wanted.port}.text();
    // The URL is added here, because the leader sees the address of the forwarding node.
    JSONRequest complete(request.method(), request.target(), json_text(wanted.to_json()),
                         request.headers());
    complete.set_request_id(request.request_id());
    complete.set_from_service(true);
    as_leader(complete, respond, [this, wanted, respond] {
        if (!wanted.cluster_id.empty() && wanted.cluster_id != node_.identity().cluster_id) {
            throw HTTPError(409,
                            "its data folder has the auctions of another cluster; start it without "
                            "JOIN to serve them, or with another DATA_DIR to join this one");
        }
        if (!wanted.cluster_id.empty() && node_.member_with_disk(wanted.disk_id) == nullptr) {
            throw HTTPError(
                409, std::string(removed_refusal) +
                         "; move its data folder away and keep it, and the node can join again");
        }
        call_back(wanted, respond);
    });
}

// Checks that the other nodes can reach the new one.
void RaftHandler::call_back(const JoinRequest& request, const Responder& respond) {
    ServiceClient* client = nullptr;
    try {
        client = &node_.links().client_for_one_request(request.url);
    } catch (const std::invalid_argument& error) {
        throw HTTPError(400, std::string("its ADVERTISE_URL: ") + error.what());
    }
    client->send(
        hello_request(node_.identity(), node_.caller_headers()),
        lifetime_.guard([this, request, respond](const ServiceResult& result) {
            const auto answer = try_parse_json(result.response.body);
            if (is_damaged_greeting(answer)) {
                return respond(JSONResponse::unavailable("its greeting cannot be read"));
            }
            if (read_json_member(result, "disk_id", std::string()) != request.disk_id) {
                respond(JSONResponse::error(
                    409, "it cannot be called back at " + request.url +
                             "; start it with BIND_ADDRESS=0.0.0.0, and with ADVERTISE_URL set to "
                             "where the others reach it"));
                return;
            }
            const std::string why = refusal_of_version(result, "the node at " + request.url);
            if (!why.empty()) return respond(JSONResponse::error(409, why));
            refuse_copy(request, answer, respond);
        }));
}

// A member that still answers at its address keeps it.
void RaftHandler::refuse_copy(const JoinRequest& request, const nlohmann::json& caller,
                              const Responder& respond) {
    const Member* const member = node_.member_with_disk(request.disk_id);
    const std::string url = member != nullptr ? MemberAddress::parse(member->address).url : "";
    if (member != nullptr && member->id == node_.id()) {
        if (caller.value("run_id", nlohmann::json()) == node_.run_id()) {
            return set_own_address(request, respond);
        }
        return respond(refusal_of_copy(member->id, url.empty() ? request.asked_url : url));
    }
    if (url.empty() || url == request.url) return set_own_address(request, respond);
    node_.links().client_for_one_request(url).send(
        hello_request(node_.identity(), node_.caller_headers()),
        lifetime_.guard(
            [this, request, caller, respond, url, id = member->id](const ServiceResult& result) {
                if (is_other_process(caller, try_parse_json(result.response.body))) {
                    return respond(refusal_of_copy(id, url));
                }
                set_own_address(request, respond);
            }));
}

// A machine that was alone learns its own URL from the first node that joins.
void RaftHandler::set_own_address(const JoinRequest& request, const Responder& respond) {
    const Member* const self = node_.member_with_disk(node_.identity().disk_id);
    if (self == nullptr || !MemberAddress::parse(self->address).url.empty()) {
        add_or_move(request, respond);
        return;
    }
    const std::string address = MemberAddress{request.asked_url, node_.identity().disk_id}.text();
    const MembershipChange change{MembershipChange::Kind::set_address, self->id, address};
    change_members([change] { return change; }, respond,
                   [this, request, respond] { add_or_move(request, respond); });
}

void RaftHandler::add_or_move(const JoinRequest& request, const Responder& respond) {
    const std::string address = MemberAddress{request.url, request.disk_id}.text();
    const Member* const member = node_.member_with_disk(request.disk_id);
    if (member != nullptr && member->address == address) {
        confirm_member(request, respond);
        return;
    }
    // The caller has answered at this URL, so a learner with another disk is no longer there.
    for (const Member& other : node_.driver()->core().membership().members()) {
        const bool is_gone = !other.is_voter && &other != member &&
                             MemberAddress::parse(other.address).url == request.url;
        if (!is_gone) continue;
        const MembershipChange removal{MembershipChange::Kind::remove, other.id, {}};
        return change_members([removal] { return removal; }, respond,
                              [this, request, respond] { add_or_move(request, respond); });
    }
    const auto change =
        member != nullptr
            ? MembershipChange{MembershipChange::Kind::set_address, member->id, address}
            : MembershipChange{MembershipChange::Kind::add_learner, no_node, address};
    change_members([change] { return change; }, respond,
                   [this, request, respond] { confirm_member(request, respond); });
}

void RaftHandler::confirm_member(const JoinRequest& request, const Responder& respond) const {
    const Member* const member = node_.member_with_disk(request.disk_id);
    if (member == nullptr) {
        respond(JSONResponse::unavailable("another change came first, ask again"));
        return;
    }
    service_logger("raft")->info("node {} at {} belongs to the cluster", member->id, request.url);
    respond(
        JSONResponse(200, {{"node_id", member->id}, {"cluster_id", node_.identity().cluster_id}}));
}

// ---- changes by operators ----------------------------------------------------------------------

void RaftHandler::change_members(NextChange change, const Responder& respond,
                                 std::function<void()> then) {
    const auto proposed = std::make_shared<Proposed>();
    wait_for(
        [this, change = std::move(change), proposed, roll_call = RollCall(), respond,
         then = std::move(then)]() mutable {
            if (proposed->index == 0) {
                const auto wanted = change();
                if (!wanted) return false;
                *proposed = node_.driver()->change_membership(*wanted, roll_call);
                if (is_temporary(proposed->refusal)) return false;
            }
            if (proposed->refusal != ProposeError::none) {
                respond(refusal_response(*proposed));
                return true;
            }
            const auto& core = node_.driver()->core();
            if (core.applied_index() < proposed->index) return false;
            const auto term = core.log().term_at(proposed->index);
            if (term && *term != proposed->term) {
                respond(JSONResponse::unavailable("another leader took over, ask again"));
                return true;
            }
            if (core.membership_at(core.applied_index()).is_joint()) return false;
            then();
            return true;
        },
        respond);
}

void RaftHandler::remove_member(const JSONRequest& request, const Responder& respond) {
    const auto id = parse_number<NodeId>(request.path_parameter("id")).value_or(no_node);
    as_leader(request, respond, [this, request, respond, id] {
        if (node_.driver()->core().membership().find(id) == nullptr) {
            throw HTTPError(404, "no such member");
        }
        // Another node leads first, so that writes continue.
        if (id == node_.id() && node_.driver()->hand_over_leadership()) {
            remove_when_another_leads(request, respond);
        } else {
            remove_now(id, respond);
        }
    });
}

void RaftHandler::remove_when_another_leads(const JSONRequest& request, const Responder& respond) {
    wait_for(
        [this, request, respond] {
            if (node_.driver()->core().role() == Role::leader) return false;
            remove_member(request, respond);  // forwards the request
            return true;
        },
        respond);
}

void RaftHandler::remove_now(NodeId id, const Responder& respond) {
    const std::string url = node_.links().url(id);
    const auto removal = [this, id, until_us = scheduler_.now_us() + successor_timeout_us] {
        auto change = node_.removal_of(id);
        if (change || scheduler_.now_us() < until_us) return change;
        throw HTTPError(503,
                        "the learner that will take this voter's place is still copying the log; "
                        "try again, or remove the learner first");
    };
    change_members(removal, respond, [this, url, respond] {
        notify_removed(url);
        respond(members_response(200));
    });
}

// The clients of the removed node should use another one at once. If this request is lost, the node
// finds out later (RaftNode::follow_membership). Its successor may have the same URL, and must
// stay.
void RaftHandler::notify_removed(const std::string& url) {
    if (url.empty() || std::ranges::contains(node_.members(), url, &LogMember::url)) return;
    ServiceRequest request{"POST", "/raft/removed", "", node_.caller_headers(), ""};
    node_.links().client_for_one_request(url).send(std::move(request), [](const ServiceResult&) {});
}

Response RaftHandler::removed(const JSONRequest& request) {
    require_from_service(request);
    node_.admit(request.headers());
    scheduler_.post(
        lifetime_.guard([this] { node_.end_removed("this node was removed from its cluster"); }));
    return JSONResponse(200, nlohmann::json::object());
}

void RaftHandler::transfer_leadership(const JSONRequest& request, const Responder& respond) {
    const auto& object = request.object();
    const auto target = object.find("target");
    if (target != object.end() && !target->is_number_unsigned()) {
        throw HTTPError(400, "target must be a node id");
    }
    const NodeId wanted = target == object.end() ? no_node : target->get<NodeId>();
    as_leader(request, respond, [this, respond, wanted] {
        if (wanted != no_node) {
            transfer_to(wanted, respond);
        } else if (node_.driver()->hand_over_leadership()) {
            confirm_new_leader(respond);
        } else {
            throw HTTPError(409, "no other node can take over as leader at the moment");
        }
    });
}

// Writes pause during a transfer, so it begins only when the target has shown that it runs.
void RaftHandler::transfer_to(NodeId target, const Responder& respond) {
    wait_for(
        [this, target, respond, roll_call = node_.driver()->call_roll()] {
            const auto& core = node_.driver()->core();
            if (core.is_open(roll_call) && !core.has_answered(target, roll_call)) return false;
            const auto proposed = node_.driver()->transfer_leadership(target);
            if (proposed.refusal == ProposeError::none) {
                confirm_new_leader(respond);
            } else {
                respond(refusal_response(proposed));
            }
            return true;
        },
        respond);
}

void RaftHandler::confirm_new_leader(const Responder& respond) {
    wait_for(
        [this, respond] {
            const auto leader = node_.driver()->core().leader();
            if (leader == no_node || leader == node_.id()) return false;
            respond(JSONResponse(200, {{"leader_id", leader}}));
            return true;
        },
        respond);
}

void RaftHandler::wait_for(std::function<bool()> done, const Responder& respond) {
    check_again(std::make_shared<std::function<bool()>>(std::move(done)),
                scheduler_.now_us() + change_timeout_us, respond);
}

void RaftHandler::check_again(const std::shared_ptr<std::function<bool()>>& done,
                              std::int64_t deadline_us, const Responder& respond) {
    try {
        if ((*done)()) return;
    } catch (const HTTPError& refusal) {
        respond(JSONResponse::error(refusal));
        return;
    }
    if (scheduler_.now_us() > deadline_us) {
        respond(
            JSONResponse::error(504, "the change is not done yet; GET /raft/status has its state"));
        return;
    }
    scheduler_.call_after_ms(check_again_ms, lifetime_.guard([this, done, deadline_us, respond] {
        check_again(done, deadline_us, respond);
    }));
}

}  // namespace gavel::raft
