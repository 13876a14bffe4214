#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/http/caller.h"
#include "common/http/headers.h"
#include "common/http/json_request_handler.h"
#include "common/http/response.h"
#include "common/limits.h"
#include "common/runtime/deadlines.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"

namespace gavel {

struct ServiceRequest {
    std::string method;
    std::string target;  // path and query, percent-encoded
    std::string body = {};
    Headers headers = {};
    std::string request_id = {};
    std::string client = {};  // JSONRequest::client(), for a handler within this process
    Caller caller = {};       // of the request from which this one follows
    std::int64_t timeout_ms = limits::service_timeout_ms;  // from send() to the last byte received
    // Repeating the request has no further effect, so it is sent again when its connection is lost.
    // True for GET and for requests with an Idempotency-Key.
    bool idempotent = false;
    // The caller forwards the response. One above limits::response_piece_bytes arrives as a stream,
    // so that it needs memory only as fast as its reader takes it. Else every response arrives
    // complete.
    bool takes_stream = false;
    // The caller accepts a Response::value in place of the body. Only a handler within this process
    // can respond with one.
    bool takes_value = false;
    std::shared_ptr<Trace> trace = {};                 // of the request from which this one follows
    std::shared_ptr<const ParsedBody> long_body = {};  // likewise; see JSONRequest::long_body()
};

// Set to "1" on a request that is sent a second time: the first one may have taken effect.
inline constexpr const char* repeat_header = "Gavel-Repeat";

// True when every service would refuse the request with 413 or 414.
inline bool is_too_large(const ServiceRequest& request) {
    return request.body.size() > limits::max_body_bytes ||
           request.target.size() > limits::max_target_bytes;
}

// Appends the request as an HTTP/1.1 message. `repeated` sets repeat_header.
void append_request(std::string& out, const ServiceRequest& request, std::string_view authority,
                    bool repeated);

enum class ServiceFailure {
    none,
    unreachable,  // nothing was sent, or the service does not run
    lost,         // the connection ended before the response: the request may have taken effect
    timed_out,    // no response within timeout_ms: the request may have taken effect
    overloaded,   // too many requests wait for this service; nothing was sent
    too_large,    // the request or its response is over the limit
};

struct ServiceResult {
    ServiceFailure failure = ServiceFailure::none;
    Response response;  // meaningful when failure is none
    bool ok() const { return failure == ServiceFailure::none; }
};

// The response for a client when a service behind this one failed: 503 with Retry-After if the
// request had no effect, else 504 or 502. `service` is its name for clients ("auction service").
Response response_for(ServiceFailure failure, const std::string& service);

// Sends requests to one other service. The callback runs on the loop's thread, exactly once,
// perhaps before send() returns. A stream is passed to it when its head has arrived. Loop thread
// only.
class ServiceClient {
  public:
    using Callback = std::function<void(ServiceResult)>;

    virtual ~ServiceClient() = default;
    virtual void send(ServiceRequest request, Callback callback) = 0;
    // The same as a task.
    Task<ServiceResult> call(ServiceRequest request);
};

// For the clients that transmit requests: asks the called service to trace the request, and wraps
// `callback` so that its measurements are added to `request.trace`, which becomes null. Returns
// false instead if that trace has finished. REQUIRES: the request has a trace.
bool continue_trace(ServiceRequest& request, ServiceClient::Callback& callback);

// Calls `callback` once: with the result, or with ServiceFailure::timed_out at the deadline.
class PendingCall : public Deadlines::Entry {
  public:
    PendingCall(std::shared_ptr<Deadlines> deadlines, std::int64_t timeout_ms,
                ServiceClient::Callback callback)
        : deadlines_(std::move(deadlines)), callback_(std::move(callback)) {
        deadlines_->set(*this, timeout_ms);
    }

    bool finished() const { return !callback_; }
    // Ignored after the first call. The callback may destroy this. If it throws because it cannot
    // read the response, or throws the other service's refusal, that is logged and ends only the
    // callback. A client that waits then gets status 500 from its Responder.
    void finish(ServiceResult&& result);
    void passed() override { finish({ServiceFailure::timed_out, {}}); }

  private:
    std::shared_ptr<Deadlines> deadlines_;  // shared, because a call may outlive its client
    ServiceClient::Callback callback_;
};

// Adds the cluster's secret to each request, so that the other service knows who sent it, and
// trusts what it says about its caller. Loop thread only.
class AuthenticatedServiceClient : public ServiceClient {
  public:
    AuthenticatedServiceClient(std::unique_ptr<ServiceClient> client, std::string cluster_secret)
        : client_(std::move(client)), cluster_secret_(std::move(cluster_secret)) {}

    void send(ServiceRequest request, Callback callback) override {
        request.headers.set(cluster_token_header, cluster_secret_);
        client_->send(std::move(request), std::move(callback));
    }

  private:
    const std::unique_ptr<ServiceClient> client_;
    const std::string cluster_secret_;
};

// Calls a handler in the same process directly, with the limits and deadlines of HTTP. Borrows the
// handler for its own life, and the scheduler until the last call has ended.
class InProcessServiceClient : public ServiceClient {
  public:
    InProcessServiceClient(Scheduler& scheduler, const JSONRequestHandler& handler)
        : clock_(scheduler),
          deadlines_(std::make_shared<Deadlines>(scheduler)),
          handler_(handler) {}

    void send(ServiceRequest request, Callback callback) override;

  private:
    const Scheduler& clock_;
    std::shared_ptr<Deadlines> deadlines_;
    const JSONRequestHandler& handler_;
};

}  // namespace gavel
