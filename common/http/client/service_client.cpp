#include "common/http/client/service_client.h"

#include <algorithm>

#include "common/http/tracing/trace.h"
#include "common/logging/logging.h"
#include "common/runtime/unreadable_json.h"

namespace gavel {

void append_request(std::string& out, const ServiceRequest& request, std::string_view authority,
                    bool repeated) {
    constexpr std::size_t usual_head_bytes = 256;
    const std::size_t text_bytes = usual_head_bytes + request.target.size() + request.body.size();
    if (out.capacity() - out.size() < text_bytes) {
        out.reserve(std::max(out.size() + text_bytes, out.capacity() * 2));
    }
    out += request.method;
    out += ' ';
    out += request.target;
    out += " HTTP/1.1";
    append_field(out, "Host", authority);
    if (!request.body.empty() || !is_read(request.method)) {
        append_field(out, "Content-Length", std::to_string(request.body.size()));
    }
    if (!request.request_id.empty()) append_field(out, "X-Request-Id", request.request_id);
    if (!request.caller.is_anonymous()) {
        append_field(out, caller_header, to_header(request.caller));
    }
    append_fields(out, request.headers);
    if (repeated && !request.headers.find(repeat_header)) append_field(out, repeat_header, "1");
    out += head_end;
    out += request.body;
}

Response response_for(ServiceFailure failure, const std::string& service) {
    switch (failure) {
        case ServiceFailure::timed_out:
            return JSONResponse::error(504, "the " + service + " did not answer in time");
        case ServiceFailure::too_large:
            return JSONResponse::error(502, "the " + service + " gave an answer that is too large");
        case ServiceFailure::lost:
            // Not 503: after that, a client may repeat a request that has no key.
            return JSONResponse::error(504, "the connection to the " + service +
                                                " was lost; the request may have taken effect");
        case ServiceFailure::overloaded:
            return JSONResponse::unavailable("the " + service + " is overloaded, try again");
        case ServiceFailure::unreachable:
        case ServiceFailure::none: break;
    }
    return JSONResponse::unavailable("the " + service + " is unavailable, try again");
}

Task<ServiceResult> ServiceClient::call(ServiceRequest request) {
    return task_from<ServiceResult>([&](const auto& done) { send(std::move(request), done); });
}

bool continue_trace(ServiceRequest& request, ServiceClient::Callback& callback) {
    auto trace = std::exchange(request.trace, nullptr);
    if (trace->is_finished()) return false;
    request.headers.set(trace_header, "1");
    callback = [trace = std::move(trace),
                next = std::exchange(callback, nullptr)](ServiceResult result) {
        trace->take_from(result.response.headers);
        next(std::move(result));
    };
    return true;
}

void PendingCall::finish(ServiceResult&& result) {
    if (finished()) return;
    deadlines_->drop(*this);
    const auto callback = std::exchange(callback_, nullptr);
    try {
        callback(std::move(result));
    } catch (const HTTPError& refusal) {
        service_logger("gavel")->error("the reader of a response has failed with status {}",
                                       refusal.status());
    } catch (...) {
        stop_unreadable_json("the reader of a response");
    }
}

namespace {

// Collects a streamed response for a caller that takes complete responses only. Owns itself until
// the stream ends.
class WholeResponse : public StreamSink, public std::enable_shared_from_this<WholeResponse> {
  public:
    WholeResponse(std::shared_ptr<PendingCall> call, Response head)
        : call_(std::move(call)), response_(std::move(head)) {}

    void begin() {
        self_ = shared_from_this();
        const auto start = std::exchange(response_.stream, nullptr);
        start(self_);
    }
    void write(std::shared_ptr<const std::string> bytes) override {
        response_.body += *bytes;
        if (response_.body.size() <= limits::max_response_bytes) return;
        failure_ = ServiceFailure::too_large;
        close(true);
    }
    std::size_t queued_bytes() const override { return 0; }
    void close(bool discard) override {
        const auto self = std::exchange(self_, nullptr);
        if (self == nullptr) return;
        if (const auto closed = std::exchange(on_close_, nullptr)) closed();
        call_->finish(discard ? ServiceResult{failure_, {}}
                              : ServiceResult{ServiceFailure::none, std::move(response_)});
    }
    void on_drain(std::function<void()>) override {}
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

  private:
    std::shared_ptr<PendingCall> call_;
    Response response_;
    ServiceFailure failure_ = ServiceFailure::lost;
    std::function<void()> on_close_;
    std::shared_ptr<WholeResponse> self_;
};

}  // namespace

void InProcessServiceClient::send(ServiceRequest request, Callback callback) {
    if (is_too_large(request)) {
        callback({ServiceFailure::too_large, {}});
        return;
    }
    // The header alone does not count here, since a frontend passes on that of any client.
    const bool is_traced = request.trace && continue_trace(request, callback);
    auto call = std::make_shared<PendingCall>(deadlines_, request.timeout_ms, std::move(callback));
    Responder respond(
        [call = std::move(call), takes_stream = request.takes_stream](Response&& response) {
            if (response.stream && response.has_end && !takes_stream) {
                response.has_end = false;
                std::make_shared<WholeResponse>(call, std::move(response))->begin();
            } else if (response.body.size() > limits::max_response_bytes) {
                call->finish({ServiceFailure::too_large, {}});
            } else {
                call->finish({ServiceFailure::none, std::move(response)});
            }
        });
    JSONRequest incoming(std::move(request.method), std::move(request.target),
                         std::move(request.body), std::move(request.headers));
    incoming.set_request_id(std::move(request.request_id));
    incoming.set_client(std::move(request.client));
    incoming.set_caller(request.caller);
    incoming.set_from_service(true);
    incoming.set_takes_value(request.takes_value);
    incoming.reuse(request.long_body);
    handle_and_log(clock_, handler_, is_traced, std::move(incoming), std::move(respond));
}

}  // namespace gavel
