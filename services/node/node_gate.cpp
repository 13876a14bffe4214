#include "services/node/node_gate.h"

#include <stdexcept>
#include <utility>

#include "common/http/client/cluster_service_client.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "services/auction/house/auction_house.h"

namespace gavel {
namespace {

constexpr std::size_t max_waiting_for_others = 1'000;
// A leader that has handed over is still running, and responds within this time.
constexpr std::int64_t former_leader_patience_ms = 200;
constexpr const char* forwarded_header = "Gavel-Forwarded";
constexpr const char* no_leader_message = "no leader is known at the moment, try again";

// True for a refusal that stale state can cause: a newer book may contain the missing credential,
// permission or record, or the account that a field refers to.
bool may_be_outdated(const Response& refusal) {
    if (refusal.may_be_outdated) return true;
    if (refusal.status == 400) return refusal.headers.find(param_header).has_value();
    return refusal.status == 401 || refusal.status == 403 || refusal.status == 404;
}

}  // namespace

void NodeGate::pass(const JSONRequest& request, const Responder& respond,
                    const Router::Route& route) {
    if (route.policy.node != AnsweredBy::receiver && !house_.is_current()) {
        return respond(JSONResponse::unavailable(house_.not_ready_because()));
    }
    switch (route.policy.node) {
        case AnsweredBy::receiver: return route.answer(request, respond);
        case AnsweredBy::any_node:
        case AnsweredBy::node_with_leader: return read(request, respond, route);
        case AnsweredBy::leader:
        case AnsweredBy::confirmed_leader: return answer_at_leader(request, respond, route);
    }
}

void NodeGate::release_waiting() {
    for (const Waiting& one : std::exchange(waiting_for_others_, {})) {
        try {
            pass(one.request, one.respond, *one.route);
        } catch (const HTTPError& error) {
            one.respond(JSONResponse::error(error));
        }
    }
}

void NodeGate::answer_here(const JSONRequest& request, const Responder& respond,
                           const Router::Route& route) const {
    if (node_.is_alone()) return route.answer(request, respond);
    route.answer(request, with_leader_header(respond));
}

std::string NodeGate::leader() const {
    return node_.leads() ? "self" : node_.url(node_.owner());
}

Responder NodeGate::with_leader_header(const Responder& respond) const {
    if (node_.is_alone()) return respond;
    auto add_leader = lifetime_.guard([this](Response& response) {
        const std::string name = leader();
        if (!name.empty()) response.headers.set(leader_header, name);
    });
    return Responder([add_leader = std::move(add_leader), respond](Response response) mutable {
        add_leader(response);
        respond(std::move(response));
    });
}

void NodeGate::refuse_without_leader(const Responder& respond) const {
    with_leader_header(respond)(JSONResponse::unavailable(no_leader_message));
}

void NodeGate::answer_at_leader(const JSONRequest& request, const Responder& respond,
                                const Router::Route& route) {
    if (agreement_.waits_for_others()) {
        if (waiting_for_others_.size() < max_waiting_for_others) {
            waiting_for_others_.push_back({request, respond, &route});
        } else {
            respond(JSONResponse::unavailable("too many requests are waiting, try again"));
        }
        return;
    }
    // A single machine has no leader only if its disk is full or it has just started. The route's
    // own response reports which. A forwarded request proves that there is another machine, which
    // joined just before the database was lost.
    if (node_.is_alone() && (node_.leads() || !request.header(forwarded_header))) {
        return answer_here(request, respond, route);
    }
    if (node_.leads()) return answer_as_leader(request, respond, route);
    ServiceClient* const client = node_.client(node_.owner());
    // A request is forwarded only once, even if the other node was wrong about the leader.
    if (client == nullptr || request.header(forwarded_header)) {
        return refuse_without_leader(respond);
    }
    auto outgoing = relayed(request);
    outgoing.headers.set(forwarded_header, std::to_string(node_.id()));
    if (!request.is_from_service()) outgoing.headers.set(from_client_header, "1");
    if (route.policy.is_idempotent) outgoing.idempotent = true;
    Responder reply = with_leader_header(respond);
    // Any other request cannot be repeated, so a late response is better for it than an early 504.
    if (outgoing.idempotent) reply = watch_forwarded(reply);
    pass_on(*client, "leader", std::move(outgoing), std::move(reply));
}

Responder NodeGate::watch_forwarded(const Responder& respond) {
    const std::uint64_t serial = ++last_forwarded_;
    forwarded_.emplace_hint(forwarded_.end(), serial, Forwarded{node_.owner(), respond});
    auto forget = lifetime_.guard([this, serial] { forwarded_.erase(serial); });
    return Responder([forget = std::move(forget), respond](Response response) mutable {
        forget();
        respond(std::move(response));
    });
}

// A machine that has lost its power or its network resets no connection, so only the time limit
// would end the requests that were forwarded to it.
void NodeGate::leader_changed() {
    if (forwarded_.empty() || node_.owner() == 0) return;
    tasks_.add(give_up_on_former_leaders());
}

Task<> NodeGate::give_up_on_former_leaders() {
    co_await pause_ms(house_.scheduler(), former_leader_patience_ms);
    if (node_.owner() == 0) co_return;
    // Copied, because a response can cause another request.
    const auto waiting = forwarded_;
    for (const auto& [serial, one] : waiting) {
        if (one.leader == node_.owner()) continue;
        one.respond(response_for(ServiceFailure::timed_out, "leader"));
    }
}

// A leader that was cut off from the others may not know yet that another node has taken over. So
// it confirms its leadership before it answers a linearizable request, and before it sends a
// refusal that stale state could have caused.
void NodeGate::answer_as_leader(const JSONRequest& request, const Responder& respond,
                                const Router::Route& route) {
    if (route.policy.node == AnsweredBy::confirmed_leader ||
        request.query("level") == "linearizable") {
        return tasks_.add(answer_as_confirmed_leader(request, respond, &route));
    }
    auto hold = lifetime_.guard([this, respond, epoch = node_.log()->epoch()](Response refusal) {
        tasks_.add(confirm_refusal(std::move(refusal), respond, epoch));
    });
    const Responder checked([respond, hold = std::move(hold)](Response answer) mutable {
        if (may_be_outdated(answer)) return hold(std::move(answer));
        respond(std::move(answer));
    });
    answer_here(request, checked, route);
}

Task<> NodeGate::answer_as_confirmed_leader(JSONRequest request, Responder respond,
                                            const Router::Route* route) {
    const bool is_confirmed = co_await confirm(respond);
    if (!is_confirmed) co_return;
    if (node_.leads()) {
        answer_here(request, respond, *route);
    } else {
        refuse_without_leader(respond);
    }
}

Task<> NodeGate::confirm_refusal(Response refusal, Responder respond, std::uint64_t epoch) {
    // The refusal may be produced while the log is being applied.
    co_await next_turn(house_.scheduler());
    const bool is_confirmed = co_await confirm(respond);
    if (!is_confirmed) co_return;
    if (node_.leads() && node_.log()->epoch() == epoch) {
        respond(std::move(refusal));
    } else {
        refuse_without_leader(respond);
    }
}

Task<bool> NodeGate::confirm(Responder respond) const {
    const bool is_confirmed = co_await node_.confirm();
    if (is_confirmed) co_return true;
    with_leader_header(respond)(
        JSONResponse::unavailable("no majority confirmed the read in time, try again"));
    co_return false;
}

void NodeGate::read(const JSONRequest& request, const Responder& respond,
                    const Router::Route& route) {
    if (route.policy.node == AnsweredBy::node_with_leader && !node_.is_alone() &&
        leader().empty()) {
        respond(JSONResponse::unavailable(no_leader_message));
        return;
    }
    const auto level = request.query("level").value_or("none");
    if (level != "none" && level != "linearizable") {
        respond(JSONResponse::error(invalid_field("level", "level must be none or linearizable")));
        return;
    }
    // A read that does not say how current it must be should not notice the leader's batching.
    if (node_.log()->may_lack_deferred() && !request.query("level") &&
        !request.query("min_index")) {
        return tasks_.add(read_after_deferred(request, respond, &route));
    }
    // If this node has not applied the client's write (`min_index`) yet, it catches up in the same
    // way as for a linearizable read.
    const auto min_index = request.query_number("min_index", ~0ULL).value_or(0);
    const bool is_behind = house_.live().book().last_index() < min_index;
    const bool has_all_writes = node_.is_alone() && house_.is_caught_up_owner();
    if (has_all_writes || (level == "none" && !is_behind)) {
        answer_here(request, respond, route);
        return;
    }
    tasks_.add(read_confirmed(request, respond, &route));
}

Task<> NodeGate::read_after_deferred(JSONRequest request, Responder respond,
                                     const Router::Route* route) {
    const auto fetch = [this](const Completion<>& done) { node_.log()->fetch_deferred(done); };
    co_await task_from(fetch);
    answer_here(request, respond, *route);
}

Task<> NodeGate::read_confirmed(JSONRequest request, Responder respond,
                                const Router::Route* route) {
    const bool is_confirmed = co_await confirm(respond);
    if (is_confirmed) answer_here(request, respond, *route);
}

}  // namespace gavel
