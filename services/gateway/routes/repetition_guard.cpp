#include "services/gateway/routes/repetition_guard.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/attempt.h"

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

// All zero if no attempt has succeeded.
Success success_in(const json& notes) {
    return Success::unpacked(notes.value("result", std::int64_t{0}));
}

// The response to a repetition, if the route has no action for it.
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

std::string identity_of(const JSONRequest& request) {
    std::string_view path = request.path();
    if (path.ends_with('/')) path.remove_suffix(1);
    return std::string(request.header("Idempotency-Key").value_or("")) + '\n' + request.method() +
           ' ' + std::string(path) + '\n' + canonical_body(request);
}

std::string keyed_hash(const std::string& secret, const std::string& text) {
    return to_hex(bytes_of(hmac_sha256(secret, text)));
}

}  // namespace

Repetition run_again(std::string_view remembered) {
    return {.remembered = remembered, .runs_action = true};
}

Repetition with_secret(std::string_view remembered) {
    return {.remembered = remembered, .runs_action = true, .returns_secret = true};
}

Repetition queued() {
    return {.remembered = "queued"};
}

Repetition delivered() {
    const auto describe = [](const JSONRequest& request) {
        return ready<Response>(
            JSONResponse(200, {{"delivered", attempt_of(request)->remembered != 0},
                               {"result", "an earlier request has made this test"}}));
    };
    return {.remembered = "delivered", .answer = describe};
}

Repetition without_content() {
    return {.answer = [](const JSONRequest&) { return ready<Response>(no_content()); }};
}

RepetitionGuard::RepetitionGuard(Host& host, WritePath& writes, const std::string& cluster_secret)
    : host_(host),
      writes_(writes),
      secret_(cluster_secret.empty() ? host.random_bytes(secret_bytes) : cluster_secret),
      deadline_(host.loop()) {}

// These routes have accepted any value of the header, so none is refused.
bool RepetitionGuard::has_key(const JSONRequest& request) {
    return !request.header("Idempotency-Key").value_or("").empty();
}

std::string RepetitionGuard::key_of(const JSONRequest& request) const {
    return keyed_hash(secret_, "request key\n" + identity_of(request));
}

Task<Response> RepetitionGuard::answer(const JSONRequest& request, RequestTasks::Handler action,
                                       const Repetition& repetition) {
    const std::string key = key_of(request);
    auto& queue = queues_[key];
    if (queue.size() >= max_simultaneous_repetitions) {
        return ready<Response>(
            JSONResponse::unavailable("this request is being carried out, try again"));
    }
    return task_from<Response>([&](const Completion<Response>& respond) {
        queue.push_back(
            {request, std::move(action), &repetition, identity_of(request), key, respond});
        if (queue.size() == 1) tasks_.add(serve(key));
    });
}

Task<> RepetitionGuard::serve(std::string key) {
    while (!queues_.at(key).empty()) {
        Response response;
        try {
            response = co_await or_refusal(carry_out(queues_.at(key).front()));
        } catch (...) {
            // The repetitions that wait must still be served.
            response =
                response_to_exception(*service_logger("gateway"), queues_.at(key).front().request);
        }
        queues_.at(key).front().respond(std::move(response));
        queues_.at(key).pop_front();
    }
    queues_.erase(key);
}

Task<Response> RepetitionGuard::carry_out(Job job) {
    const Repetition& repetition = *job.repetition;
    const std::int64_t began_us = host_.loop().now_us();
    last_time_ms_ = std::max(host_.wall_clock_us() / 1'000, last_time_ms_ + 1);
    const json beginning{{"time_ms", last_time_ms_}, {"returns_secret", repetition.returns_secret}};
    Response begun = co_await send_note(job.request, begin_path, job.key, beginning);
    const json notes = object_for(job.request, std::move(begun));
    const JSONRequest attempt = attempt_at(job, notes);

    if (is_done(attempt)) {
        const Success success = success_in(notes);
        const auto& action = repetition.runs_action ? job.action : repetition.answer;
        Response replay = remembered_response(success, repetition.remembered);
        if (action && !success.is_empty) replay = co_await action(attempt);
        if (replay.status < 300) replay.headers.set(replayed_header, "true");
        co_return replay;
    }

    const std::string end_key = notes.at("end_key");
    Response response = co_await job.action(attempt);
    if (response.status >= 300) co_return response;
    const json result{{"result", success_of(response, repetition.remembered).packed()}};
    Task<Response> note = send_note(job.request, "/requests/end", end_key, result);
    const Response noted = co_await deadline_.limit(std::move(note), began_us);
    // The request has taken effect, so the client receives the response even if the note fails or
    // is late. A secret is withheld, though: the next attempt may set it again, and must not revive
    // one that is known.
    if (noted.status < 500 || !repetition.returns_secret) co_return response;
    co_return JSONResponse::error(504, "repeat the request with its key to receive its result");
}

JSONRequest RepetitionGuard::attempt_at(const Job& job, const json& notes) const {
    const auto known = std::make_shared<Attempt>();
    known->caller = admission_of(job.request).caller;
    known->began_us = host_.loop().now_us();
    known->began_ms = notes.at("time_ms");
    known->is_first = notes.at("is_first");
    const std::string beginning = json_text(notes.at("index")) + '-' + json_text(notes["time_ms"]);
    known->step_key = job.key + '-' + beginning;
    known->seed = keyed_hash(secret_, "request seed\n" + beginning + '\n' +
                                          to_header(job.request.caller()) + '\n' + job.identity);
    known->is_done = notes.contains("result");
    known->remembered = success_in(notes).remembered;
    JSONRequest request = job.request;
    request.headers().remove("Idempotency-Key");
    request.set_context(known);
    return request;
}

Task<Response> RepetitionGuard::send_note(const JSONRequest& request, const char* path,
                                          const std::string& key, const json& note) {
    ServiceRequest outgoing = following(request, "POST", path, json_text(note));
    add_key(outgoing, request, key);
    return writes_.call(std::move(outgoing));
}

}  // namespace gavel::gateway
