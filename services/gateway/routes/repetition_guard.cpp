#include "services/gateway/routes/repetition_guard.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "services/gateway/requests/attempt.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

constexpr std::size_t max_simultaneous_repetitions = 100;

// What the note `end` keeps of a response.
struct Success {
    int status = 0;
    bool is_empty = false;  // its body is "" or {}
    std::int64_t remembered = 0;

    static constexpr std::int64_t statuses = 1'000;
    std::int64_t packed() const {
        return (remembered * 2 + (is_empty ? 1 : 0)) * statuses + status;
    }
    static Success unpacked(std::int64_t number) {
        return {static_cast<int>(number % statuses), number / statuses % 2 == 1,
                number / statuses / 2};
    }
};

Success success_of(const Response& response, std::string_view member) {
    Success success{response.status,
                    !response.stream && (response.body.empty() || response.body == "{}")};
    const json body = member.empty() ? json() : try_parse_json(response.body);
    const auto value = body.find(member);
    if (value == body.end()) return success;
    if (value->is_boolean()) success.remembered = value->get<bool>() ? 1 : 0;
    if (value->is_number_integer()) success.remembered = value->get<std::int64_t>();
    return success;
}

// The response to a repetition, if the row has no action for it.
Response remembered_response(const Success& success, std::string_view member) {
    if (success.status == 204) return no_content();
    json body = json::object();
    if (!member.empty() && !success.is_empty) body[std::string(member)] = success.remembered;
    return JSONResponse(success.status, body);
}

// Neither blanks nor the order of members make another request.
std::string canonical_body(const JSONRequest& request) {
    try {
        return json_text(request.object());
    } catch (const HTTPError&) {
        return request.body();
    }
}

std::string keyed_hash(const std::string& secret, const std::string& text) {
    return to_hex(bytes_of(hmac_sha256(secret, text)));
}

}  // namespace

struct RepetitionGuard::Job {
    const Route& row;
    JSONRequest request;
    Responder respond;
    Run run;
    std::string identity;  // the client's key, the path and the body
    std::string key;       // its keyed hash
};

RepetitionGuard::RepetitionGuard(Host& host, WritePath& writes, const std::string& cluster_secret)
    : host_(host),
      writes_(writes),
      secret_(cluster_secret.empty() ? host.random_bytes(secret_bytes) : cluster_secret) {}

// These routes have accepted any value of the header, so none is refused.
bool RepetitionGuard::has_key(const JSONRequest& request) {
    return !request.header("Idempotency-Key").value_or("").empty();
}

void RepetitionGuard::answer(const Route& row, const JSONRequest& request, const Responder& respond,
                             Run run) {
    std::string_view path = request.path();
    if (path.ends_with('/')) path.remove_suffix(1);
    std::string identity(request.header("Idempotency-Key").value_or(""));
    identity += '\n' + request.method() + ' ' + std::string(path) + '\n' + canonical_body(request);
    std::string key = keyed_hash(secret_, "request key\n" + identity);
    auto& queue = queues_[key];
    if (queue.size() >= max_simultaneous_repetitions) {
        return respond(JSONResponse::unavailable("this request is being carried out, try again"));
    }
    queue.push_back(std::make_shared<Job>(
        Job{row, request, respond, std::move(run), std::move(identity), std::move(key)}));
    if (queue.size() == 1) begin(std::shared_ptr(queue.front()));
}

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
void RepetitionGuard::begin(const std::shared_ptr<Job>& job) {
    const Responder respond(lifetime_.guard([this, job](Response response) {
        job->respond(std::move(response));
        begin_next(job->key);
    }));
    last_time_ms_ = std::max(host_.wall_clock_us() / 1'000, last_time_ms_ + 1);
    const json note{{"time_ms", last_time_ms_},
                    {"returns_secret", job->row.repetition.returns_secret}};
    ServiceRequest outgoing = following(job->request, "POST", "/requests/begin", json_text(note));
    add_key(outgoing, job->request, job->key);
    writes_.send(std::move(outgoing), lifetime_.guard([this, job, respond](Response begun) {
        if (begun.status != 404) {
            return with_object(
                respond, std::bind_front(&RepetitionGuard::attempt, this, job))(std::move(begun));
        }
        // A node does not know the notes yet, so the route ignores the key, as its release does.
        answering_refusals(respond, [&] { job->run(job->row.action, job->request, respond); });
    }));
}

void RepetitionGuard::attempt(const std::shared_ptr<Job>& job, const json& notes,
                              const Responder& respond) {
    const auto known = std::make_shared<Attempt>();
    known->began_ms = notes.at("time_ms");
    known->is_first = notes.at("is_first");
    const std::string beginning = json_text(notes.at("index")) + '-' + json_text(notes["time_ms"]);
    known->step_key = job->key + '-' + beginning;
    known->seed = keyed_hash(secret_, "request seed\n" + beginning + '\n' +
                                          to_header(job->request.caller()) + '\n' + job->identity);
    known->is_done = notes.contains("result");
    const Success success = Success::unpacked(notes.value("result", std::int64_t{0}));
    known->remembered = success.remembered;
    JSONRequest request = job->request;
    request.headers().remove("Idempotency-Key");
    request.set_context(known);

    if (!known->is_done) {
        const Responder noting(lifetime_.guard(
            [this, job, key = notes.at("end_key").get<std::string>(), respond](Response response) {
                if (response.status >= 300) return respond(std::move(response));
                end(job, key, respond, std::move(response));
            }));
        return answering_refusals(noting, [&] { job->run(job->row.action, request, noting); });
    }
    const Responder replaying([respond](Response response) {
        if (response.status < 300) response.headers.set(replayed_header, "true");
        respond(std::move(response));
    });
    const Repetition& repetition = job->row.repetition;
    const RouteAction* action = repetition.answer ? &*repetition.answer : nullptr;
    if (repetition.runs_action) action = &job->row.action;
    if (action == nullptr || success.is_empty) {
        return replaying(remembered_response(success, repetition.remembered));
    }
    answering_refusals(replaying, [&] { job->run(*action, request, replaying); });
}

// The request has taken effect, so the client receives the response even if the note fails. A
// secret is withheld, though: the next attempt may set it again, and must not revive one that is
// known.
void RepetitionGuard::end(const std::shared_ptr<Job>& job, const std::string& key,
                          const Responder& respond, Response success) {
    const json note{{"result", success_of(success, job->row.repetition.remembered).packed()}};
    ServiceRequest outgoing = following(job->request, "POST", "/requests/end", json_text(note));
    add_key(outgoing, job->request, key);
    const auto answer = [respond, has_secret = job->row.repetition.returns_secret,
                         waiting = std::make_shared<Response>(std::move(success))](
                            const Response& noted) {
        if (noted.status < 500 || !has_secret) return respond(std::move(*waiting));
        respond(JSONResponse::error(504, "repeat the request with its key to receive its result"));
    };
    writes_.send(std::move(outgoing), answer);
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

void RepetitionGuard::begin_next(const std::string& key) {
    const auto queue = queues_.find(key);
    queue->second.pop_front();
    if (!queue->second.empty()) return begin(std::shared_ptr(queue->second.front()));
    queues_.erase(queue);
}

}  // namespace gavel::gateway
