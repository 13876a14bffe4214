#include "services/runner/participant_client.h"

#include <algorithm>
#include <utility>

#include "common/web/trusted_client.h"

namespace gavel {
namespace {

constexpr std::size_t max_participant_connections = 16;  // further requests wait

ServiceResult participant_result(WebResponse answer) {
    if (answer.failure != WebResponse::Failure::none) {
        ServiceResult failed{ServiceFailure::lost, {}};
        failed.response.body = to_string(answer.failure);
        return failed;
    }
    return {ServiceFailure::none, JSONResponse::rendered(answer.status, std::move(answer.body))};
}

}  // namespace

struct ParticipantClient::Call : PendingCall {
    using PendingCall::PendingCall;
    WebRequest request;
    std::int64_t deadline_us = 0;
};

ParticipantClient::ParticipantClient(Host& host, WebURL url, std::string token)
    : host_(host),
      url_(std::move(url)),
      token_(std::move(token)),
      deadlines_(std::make_shared<Deadlines>(host.loop())) {
    while (url_.target.ends_with('/')) url_.target.pop_back();
}

ParticipantClient::~ParticipantClient() {
    stop_.request_stop();
}

void ParticipantClient::send(ServiceRequest request, Callback callback) {
    if (waiting_.size() >= limits::max_queued_requests) {
        return callback({ServiceFailure::overloaded, {}});
    }
    auto call = std::make_shared<Call>(deadlines_, request.timeout_ms, std::move(callback));
    call->deadline_us = host_.loop().now_us() + request.timeout_ms * 1'000;
    WebRequest& web = call->request;
    web = {
        .method = request.method, .url = url_, .body = std::move(request.body), .read_body = true};
    web.url.target += request.target;
    if (!web.body.empty()) web.headers.set("Content-Type", "application/json");
    if (!request.request_id.empty()) web.headers.set("X-Request-Id", request.request_id);
    if (!token_.empty()) web.headers.set("Authorization", "Bearer " + token_);
    waiting_.push_back(std::move(call));
    start_waiting();
}

void ParticipantClient::start_waiting() {
    while (!waiting_.empty()) {
        if (waiting_.front()->finished()) {  // by its deadline
            waiting_.pop_front();
            continue;
        }
        if (idle_.empty() && threads_.size() == max_participant_connections) return;
        if (idle_.empty()) {
            idle_.push_back(threads_.emplace_back(host_.make_thread("participant")).get());
        }
        Executor* const thread = idle_.back();
        idle_.pop_back();
        std::shared_ptr<Call> call = std::move(waiting_.front());
        waiting_.pop_front();
        WebRequest request = std::move(call->request);
        request.time_limit_ms =
            std::max<std::int64_t>((call->deadline_us - host_.loop().now_us()) / 1'000, 1);
        auto done = lifetime_.guard([this, thread, call = std::move(call)](WebResponse answer) {
            idle_.push_back(thread);
            start_waiting();
            call->finish(participant_result(std::move(answer)));
        });
        // The thread is idle, so its queue has room.
        static_cast<void>(
            thread->submit([&loop = host_.loop(), stop = stop_.get_token(),
                            request = std::move(request), done = std::move(done)]() mutable {
                loop.post([done = std::move(done),
                           answer = call_trusted_server(request, stop)]() mutable {
                    done(std::move(answer));
                });
            }));
    }
}

}  // namespace gavel
