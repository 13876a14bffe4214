#include "common/http/client/batching.h"

#include <algorithm>
#include <utility>

#include "common/base/bytes.h"
#include "common/http/json_request.h"
#include "common/http/tracing/trace.h"
#include "common/limits.h"

namespace gavel {
namespace {

constexpr std::string_view long_response_path = "/batch/responses/";
constexpr std::size_t usual_message_bytes = 512;
constexpr std::size_t max_response_message_bytes =
    limits::response_piece_bytes + limits::max_response_head_bytes;

// ---- Messages ----------------------------------------------------------------------------------

void write_headers(ByteWriter& out, const Headers& headers) {
    out.u32(static_cast<std::uint32_t>(headers.size()));
    for (const auto& [name, value] : headers) {
        out.text(name);
        out.text(value);
    }
}

// Without their number.
std::size_t bytes_of(const Headers& headers) {
    std::size_t bytes = 0;
    for (const auto& [name, value] : headers) {
        bytes += 2 * sizeof(std::uint32_t) + name.size() + value.size();
    }
    return bytes;
}

Headers read_headers(ByteReader& in) {
    Headers headers;
    for (auto left = in.count(8); left > 0; --left) {  // two lengths
        const std::string_view name = in.text_view();
        headers.add(name, in.text_view());
    }
    return headers;
}

void write_request(ByteWriter& out, const ServiceRequest& request) {
    out.text(request.method);
    out.text(request.target);
    out.text(request.request_id);
    out.text(to_header(request.caller));
    write_headers(out, request.headers);
    out.text(request.body);
}

// A request of a batch, whose bytes it borrows.
struct BatchedRequest {
    std::string_view method;
    std::string_view target;
    std::string_view id;
    std::string_view body;
    Headers headers;
    Caller caller;
};

// The rules for the text of a request are those of RequestParser.
BatchedRequest read_request(ByteReader& in, bool is_from_service) {
    BatchedRequest request;
    request.method = in.text_view();
    request.target = in.text_view();
    request.id = in.text_view();
    const auto caller = in.text_view();
    request.headers = read_headers(in);
    request.body = in.text_view();
    if (!is_token(request.method) || !is_origin_form(request.target)) {
        throw MalformedBytes("a request has no valid method or target");
    }
    request.caller =
        is_from_service ? caller_from_header(caller) : caller_of(request.headers, is_from_service);
    return request;
}

// Throws MalformedBytes when the bytes are no valid batch.
std::vector<BatchedRequest> read_batch(std::string_view bytes, bool is_from_service) {
    std::vector<BatchedRequest> requests;
    ByteReader in(bytes);
    const auto count = in.count(1);
    if (count == 0 || count > limits::max_batch_requests) {
        throw MalformedBytes("a batch has no request, or too many");
    }
    requests.reserve(count);
    while (requests.size() < count) requests.push_back(read_request(in, is_from_service));
    in.expect_end();
    return requests;
}

JSONRequest copy_of(BatchedRequest& request, bool is_from_service) {
    JSONRequest copy(std::string(request.method), std::string(request.target),
                     std::string(request.body), std::move(request.headers));
    copy.set_request_id(valid_request_id(request.id));
    copy.set_from_service(is_from_service);
    copy.set_caller(request.caller);
    return copy;
}

// A service asks for a trace only after the gateway has checked the caller's rights.
bool is_traced_by_service(const JSONRequest& request) {
    return request.is_from_service() && asks_for_trace(request);
}

}  // namespace

// Collects the responses of one batch. Owned by the responders of its requests.
class BatchHandler::BatchResponse : public std::enable_shared_from_this<BatchResponse> {
  public:
    BatchResponse(const BatchHandler& handler, const JSONRequest& batch, std::size_t count,
                  Responder respond)
        : scheduler_(handler.scheduler_),
          observer_(handler.observer_),
          began_us_(scheduler_.now_us()),
          client_(batch.client()),
          long_responses_(handler.long_responses_),
          missing_(count),
          respond_(std::move(respond)) {
        ready_.reserve(count * usual_message_bytes);
        requests_.reserve(count);
    }

    // Call it for each request, in the order of their places, and at most `count` times.
    void begin(JSONRequest& request) {
        Begun& begun = requests_.emplace_back(
            Begun{request.request_id(), request.method(), std::string(request.path())});
        request.note_route_in(JSONRequest::RouteNote(shared_from_this(), &begun.route));
    }

    void add(std::size_t place, Response response) {
        report(requests_[place], response.status);
        if (response.stream || response.body.size() > limits::response_piece_bytes) {
            response = keep(std::move(response));
        }
        constexpr std::size_t fixed_bytes = 4 * sizeof(std::uint32_t);  // place, status, two counts
        ready_.u32(static_cast<std::uint32_t>(fixed_bytes + bytes_of(response.headers) +
                                              response.body.size()));
        ready_.u32(static_cast<std::uint32_t>(place));
        ready_.u32(static_cast<std::uint32_t>(response.status));
        write_headers(ready_, response.headers);
        ready_.text(response.body);
        --missing_;
        if (std::exchange(scheduled_, true)) return;
        scheduler_.post([self = shared_from_this()] {
            self->scheduled_ = false;
            self->send();
        });
    }

    // Sends the responses that are ready.
    void send() {
        if (sink_ != nullptr) {
            write();
            return;
        }
        if (respond_.answered()) return;  // the stream has not begun yet
        Response response;
        response.headers.set("Content-Type", batch_type);
        if (missing_ == 0) {
            response.body = ready_.take();
        } else {
            response.has_end = true;
            response.stream = [self = shared_from_this()](const std::shared_ptr<StreamSink>& sink) {
                self->sink_ = sink;
                self->write();
            };
        }
        respond_(std::move(response));
    }

  private:
    struct Begun {
        std::string id;
        std::string method;
        std::string path;
        std::shared_ptr<RouteMetrics> route = {};
    };

    void report(const Begun& request, int status) const {
        const auto observer = observer_.lock();
        if (observer == nullptr || !*observer) return;
        (*observer)(request.route, {.request_id = request.id,
                                    .method = request.method,
                                    .path = request.path,
                                    .client = client_,
                                    .status = status,
                                    .duration_us = scheduler_.now_us() - began_us_});
    }

    void write() {
        if (!ready_.bytes().empty()) {
            sink_->write(std::make_shared<const std::string>(ready_.take()));
        }
        if (missing_ == 0) std::exchange(sink_, nullptr)->close();
    }

    // Returns a reference to the response.
    Response keep(Response response) {
        std::string path = std::string(long_response_path) + make_request_id();
        long_responses_->emplace(path, std::move(response));
        scheduler_.call_after_ms(limits::service_timeout_ms,
                                 [weak = std::weak_ptr(long_responses_), path] {
                                     if (const auto responses = weak.lock()) responses->erase(path);
                                 });
        Response reference;
        reference.status = 303;
        reference.headers.set("Location", path);
        return reference;
    }

    Scheduler& scheduler_;
    std::weak_ptr<const Observer> observer_;
    std::int64_t began_us_;
    std::string client_;
    std::vector<Begun> requests_;
    std::shared_ptr<LongResponses> long_responses_;
    std::size_t missing_;
    Responder respond_;
    ByteWriter ready_;                  // responses that are not sent yet
    std::shared_ptr<StreamSink> sink_;  // null before the stream begins, and after its end
    bool scheduled_ = false;
};

void BatchHandler::handle(JSONRequest&& request, Responder respond) const {
    if (request.method() == "POST" && request.target() == batch_target) {
        handle_batch(request, respond);
    } else if (request.method() == "GET" && request.target().starts_with(long_response_path)) {
        respond(take_long_response(request.target()));
    } else {
        if (is_traced_by_service(request)) {
            attach_trace(std::make_shared<Trace>(scheduler_, inner_, request), request, respond);
        }
        inner_.handle(std::move(request), std::move(respond));
    }
}

void BatchHandler::handle_batch(const JSONRequest& request, const Responder& respond) const {
    std::vector<BatchedRequest> requests;
    try {
        requests = read_batch(request.body(), request.is_from_service());
    } catch (const MalformedBytes&) {
        respond(JSONResponse::error(400, "the body is no batch of requests"));
        return;
    }
    const auto repeated = request.header(repeat_header);
    const auto batch = std::make_shared<BatchResponse>(*this, request, requests.size(), respond);
    scheduler_.call_after_ms(limits::batch_patience_ms, [weak = std::weak_ptr(batch)] {
        if (const auto late = weak.lock()) late->send();
    });
    for (std::size_t place = 0; place < requests.size(); ++place) {
        BatchedRequest& one = requests[place];
        if (repeated) one.headers.set(repeat_header, std::string(*repeated));
        // A 503 would claim that the request had no effect in the first copy of the batch either.
        const bool may_have_run = repeated && !is_read(one.method);
        Responder answer([batch, place, may_have_run](Response response) {
            if (may_have_run && response.status == 503) {
                response = response_for(ServiceFailure::lost, "service");
            }
            batch->add(place, std::move(response));
        });
        JSONRequest copy = copy_of(one, request.is_from_service());
        batch->begin(copy);
        const bool is_traced = is_traced_by_service(copy);
        handle_and_log(scheduler_, inner_, is_traced, std::move(copy), std::move(answer));
    }
}

Response BatchHandler::take_long_response(const std::string& path) const {
    const auto found = long_responses_->extract(path);
    if (!found) return JSONResponse::error(410, "the response is no longer stored");
    return std::move(found.mapped());
}

struct BatchingServiceClient::Call : PendingCall {
    Call(std::shared_ptr<Deadlines> deadlines, ServiceRequest sent, Callback callback)
        : PendingCall(std::move(deadlines), sent.timeout_ms, std::move(callback)),
          request(std::move(sent)) {}

    ServiceRequest request;
};

// Reads the response to a batch, complete or as a stream.
class BatchingServiceClient::ResponseReader : public StreamSink,
                                              public std::enable_shared_from_this<ResponseReader> {
  public:
    using Finish = std::function<void(const std::shared_ptr<Call>&, ServiceResult)>;

    // `finish` is called for each call of the batch.
    ResponseReader(Batch batch, Finish finish)
        : batch_(std::move(batch)), finish_(std::move(finish)) {}

    void read(std::string_view bytes) {
        const auto self = shared_from_this();  // a callback may destroy the client
        const std::string joined = part_.empty() ? "" : std::exchange(part_, {}).append(bytes);
        if (!joined.empty()) bytes = joined;
        try {
            while (const auto message = next_message(bytes)) take_response(*message);
            part_ = bytes;
        } catch (const MalformedBytes&) {
            close(true);
        }
    }

    void write(std::shared_ptr<const std::string> bytes) override { read(*bytes); }
    std::size_t queued_bytes() const override { return 0; }
    void close(bool) override {
        const auto self = shared_from_this();
        for (const auto& call : std::exchange(batch_, {})) {
            if (call != nullptr) finish_(call, {ServiceFailure::lost, {}});
        }
        if (const auto closed = std::exchange(on_close_, nullptr)) closed();
    }
    void on_drain(std::function<void()>) override {}
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

  private:
    // Removes the next message from the bytes, if it is complete.
    static std::optional<std::string_view> next_message(std::string_view& bytes) {
        ByteReader in(bytes);
        if (in.bytes_left() < sizeof(std::uint32_t)) return std::nullopt;
        const auto size = in.u32();
        if (size > max_response_message_bytes) throw MalformedBytes("a response is too large");
        if (size > in.bytes_left()) return std::nullopt;
        const auto message = in.raw(size);
        bytes.remove_prefix(sizeof(std::uint32_t) + size);
        return message;
    }

    void take_response(std::string_view message) {
        ByteReader in(message);
        const auto place = in.u32();
        Response response;
        response.status = static_cast<int>(in.u32());
        response.headers = read_headers(in);
        response.body = in.text();
        if (place >= batch_.size() || batch_[place] == nullptr) return;
        finish_(std::exchange(batch_[place], nullptr), {ServiceFailure::none, std::move(response)});
    }

    Batch batch_;  // null: answered
    Finish finish_;
    std::string part_;  // of a message
    std::function<void()> on_close_;
};

namespace {

// At least the size of the request in a batch.
std::size_t message_bytes(const ServiceRequest& request) {
    constexpr std::size_t fixed_bytes = 128;  // the method, the caller and all lengths
    return fixed_bytes + request.target.size() + request.request_id.size() + request.body.size() +
           bytes_of(request.headers);
}

// One request that the service cannot read would make the whole batch invalid.
bool may_share_batch(const ServiceRequest& request) {
    return request.method == "POST" && message_bytes(request) <= limits::max_batch_request_bytes &&
           is_origin_form(request.target);
}

}  // namespace

void BatchingServiceClient::send(ServiceRequest request, Callback callback) {
    if (request.trace) continue_trace(request, callback);
    if (!may_share_batch(request)) {
        client_->send(std::move(request), std::move(callback));
    } else if (waiting_.size() >= limits::max_queued_requests) {
        callback({ServiceFailure::overloaded, {}});
    } else {
        waiting_.push_back(
            std::make_shared<Call>(deadlines_, std::move(request), std::move(callback)));
        schedule();
    }
}

// Sends the waiting requests at the end of this turn of the loop.
void BatchingServiceClient::schedule() {
    if (scheduled_) return;
    if (is_full()) return limit_single_requests();
    scheduled_ = true;
    scheduler_.post(lifetime_.guard([this] {
        scheduled_ = false;
        send_waiting();
    }));
}

// The service cannot begin the response to a single request early, as it does for a batch. The
// timer is set only while requests wait, so that a usual bid needs none.
void BatchingServiceClient::limit_single_requests() {
    if (waiting_.empty() || singles_.empty() || std::exchange(limits_singles_, true)) return;
    scheduler_.call_after_ms(
        limits::batch_patience_ms, lifetime_.guard([this, last = last_single_] {
            limits_singles_ = false;
            std::erase_if(singles_, [last](std::uint64_t number) { return number <= last; });
            schedule();
        }));
}

void BatchingServiceClient::send_waiting() {
    while (!waiting_.empty() && !is_full()) {
        Batch batch = take_batch();
        if (batch.size() == 1) {
            send_alone(batch.front());
        } else if (!batch.empty()) {
            send_batch(std::move(batch));
        }
    }
    limit_single_requests();
}

BatchingServiceClient::Batch BatchingServiceClient::take_batch() {
    Batch batch;
    std::size_t bytes = 0;
    for (; !waiting_.empty() && batch.size() < limits::max_batch_requests; waiting_.pop_front()) {
        auto& next = waiting_.front();
        if (next->finished()) continue;  // by its deadline
        const ServiceRequest& request = next->request;
        bytes += message_bytes(request);
        const bool fits =
            batch.empty() || (bytes <= limits::max_body_bytes &&
                              request.idempotent == batch.front()->request.idempotent);
        if (!fits) break;
        batch.push_back(std::move(next));
    }
    return batch;
}

void BatchingServiceClient::send_alone(const std::shared_ptr<Call>& call) {
    singles_.push_back(++last_single_);
    client_->send(std::move(call->request),
                  lifetime_.guard([this, call, number = last_single_](ServiceResult result) {
                      std::erase(singles_, number);
                      schedule();
                      call->finish(std::move(result));
                  }));
}

void BatchingServiceClient::send_batch(Batch batch) {
    ServiceRequest whole;
    whole.method = "POST";
    whole.target = batch_target;
    whole.headers.set("Content-Type", batch_type);
    whole.request_id = make_request_id();
    whole.idempotent = batch.front()->request.idempotent;
    whole.timeout_ms = 0;
    ByteWriter requests;
    requests.reserve(batch.size() * usual_message_bytes);
    requests.u32(static_cast<std::uint32_t>(batch.size()));
    for (const auto& call : batch) {
        write_request(requests, call->request);
        whole.timeout_ms = std::max(whole.timeout_ms, call->request.timeout_ms);
    }
    whole.body = requests.take();
    ++batches_;
    client_->send(std::move(whole),
                  lifetime_.guard([this, batch = std::move(batch)](ServiceResult result) mutable {
                      --batches_;
                      schedule();
                      receive(std::move(batch), std::move(result));
                  }));
}

void BatchingServiceClient::receive(Batch batch, ServiceResult result) {
    auto finish_call = lifetime_.guard(
        [this](const auto& call, ServiceResult one) { finish(call, std::move(one)); });
    const int status = result.ok() ? result.response.status : 0;
    if (status == 200) {
        std::int64_t timeout_ms = 0;
        for (const auto& call : batch) timeout_ms = std::max(timeout_ms, call->request.timeout_ms);
        const auto reader =
            std::make_shared<ResponseReader>(std::move(batch), std::move(finish_call));
        if (result.response.stream) {
            // A machine that has lost its power never ends the stream.
            scheduler_.call_after_ms(timeout_ms, [weak = std::weak_ptr(reader)] {
                if (const auto late = weak.lock()) late->close(true);
            });
            result.response.stream(reader);
        } else {
            reader->read(result.response.body);
            reader->close(false);
        }
        return;
    }
    const bool is_rejected = status >= 400 && status < 500;  // no request took effect
    for (const auto& call : batch) {
        if (!is_rejected) {
            finish_call(call, result);
        } else if (!call->finished()) {
            send_alone(call);
        }
    }
}

// Finishes a call of a batch. Fetches its response first if the batch has only a reference to it.
void BatchingServiceClient::finish(const std::shared_ptr<Call>& call, ServiceResult result) {
    const auto location = result.response.headers.find("Location");
    if (result.response.status != 303 || !location) {
        call->finish(std::move(result));
        return;
    }
    ServiceRequest request;
    request.method = "GET";
    request.target = *location;
    request.request_id = call->request.request_id;
    request.timeout_ms = call->request.timeout_ms;
    request.takes_stream = call->request.takes_stream;
    client_->send(std::move(request), [call](ServiceResult fetched) {
        // The request has taken effect, so no failure of the fetch may claim that it had none.
        const bool is_lost =
            fetched.failure == ServiceFailure::unreachable ||
            fetched.failure == ServiceFailure::overloaded ||
            (fetched.ok() && (fetched.response.status == 410 || fetched.response.status >= 500));
        call->finish(is_lost ? ServiceResult{ServiceFailure::lost, {}} : std::move(fetched));
    });
}

}  // namespace gavel
