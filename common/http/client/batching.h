#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/logging/logging.h"
#include "common/runtime/deadlines.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"

// Request batching between services. Sending and receiving an HTTP message costs more processor
// time than the work for a bid, so requests that are ready together share one message.
//
// The body of `POST /batch` has the number of its requests and then each of them; the body of the
// response has a message for each response (common/base/bytes.h). These may be in any order: each
// begins with the position of its request, counted from 0.
//
// A service that rejects the batch gets the requests one by one, so each has its own refusal.
//
// A response that is long or a stream is not in the batch, so that its reader does not delay the
// others. In its place is a 303 whose Location has it for limits::service_timeout_ms.

namespace gavel {

inline constexpr const char* batch_target = "/batch";
inline constexpr const char* batch_type = "application/x-gavel-batch";

// The service's side: accepts batches, and passes each request in them to the service's handler.
// Traces the requests for which another service asks it, also those that arrive alone.
//
// The batch is answered at the end of the event-loop turn in which its first response is ready, and
// after limits::batch_patience_ms at the latest. If some are missing then, the response is a stream
// to which they are added as they become ready: a slow request does not delay the others.
// Loop thread only. Borrows scheduler and handler.
class BatchHandler : public JSONRequestHandler {
  public:
    // Is told of the response to each request of a batch, since the middleware of the port sees
    // only the batch. The route is null if none has matched.
    using Observer =
        std::function<void(const std::shared_ptr<RouteMetrics>& route, const LoggedRequest&)>;

    BatchHandler(Scheduler& scheduler, const JSONRequestHandler& inner, Observer observer = {})
        : JSONRequestHandler(inner.service()),
          scheduler_(scheduler),
          inner_(inner),
          observer_(std::make_shared<const Observer>(std::move(observer))) {}

    void handle(JSONRequest&& request, Responder respond) const override;

  private:
    class BatchResponse;
    using LongResponses = std::unordered_map<std::string, Response>;  // by their path

    void handle_batch(const JSONRequest& request, const Responder& respond) const;
    Response take_long_response(const std::string& path) const;

    Scheduler& scheduler_;
    const JSONRequestHandler& inner_;
    std::shared_ptr<const Observer> observer_;  // a response may outlive this handler
    std::shared_ptr<LongResponses> long_responses_ = std::make_shared<LongResponses>();
};

// The caller's side: sends the POST requests of one event-loop turn as one batch, and further ones
// when fewer than limits::max_batches_under_way are unanswered. A single request is sent as it is,
// without delay. It holds its place no longer than a batch does, so slow requests do not delay the
// others. GET requests, which may wait at the service, and large requests are never batched.
//
// A failure of the batch is the failure of each of its requests. Each request keeps its own time
// limit, and idempotent requests never share a batch with others. Requests of a batch that the
// service rejects are sent one by one. Loop thread only. Borrows the scheduler.
class BatchingServiceClient : public ServiceClient {
  public:
    BatchingServiceClient(Scheduler& scheduler, std::unique_ptr<ServiceClient> client)
        : scheduler_(scheduler),
          deadlines_(std::make_shared<Deadlines>(scheduler)),
          client_(std::move(client)) {}

    void send(ServiceRequest request, Callback callback) override;

  private:
    struct Call;
    class ResponseReader;
    using Batch = std::vector<std::shared_ptr<Call>>;

    void schedule();
    void limit_single_requests();
    bool is_full() const { return batches_ + singles_.size() >= limits::max_batches_under_way; }
    void send_waiting();
    Batch take_batch();
    void send_batch(Batch batch);
    void send_alone(const std::shared_ptr<Call>& call);
    void receive(Batch batch, ServiceResult result);
    void finish(const std::shared_ptr<Call>& call, ServiceResult result);

    Scheduler& scheduler_;
    std::shared_ptr<Deadlines> deadlines_;
    std::unique_ptr<ServiceClient> client_;
    std::deque<std::shared_ptr<Call>> waiting_;
    std::size_t batches_ = 0;             // without a response
    std::vector<std::uint64_t> singles_;  // the numbers of the single requests that hold a place
    std::uint64_t last_single_ = 0;
    bool limits_singles_ = false;  // its timer is set
    bool scheduled_ = false;
    Lifetime lifetime_;
};

}  // namespace gavel
