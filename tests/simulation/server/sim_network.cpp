#include "tests/simulation/server/sim_network.h"

#include <optional>
#include <stdexcept>

#include "common/http/client/batching.h"
#include "common/http/json_request.h"
#include "common/http/server/middleware.h"

namespace gavel::server_simulation {

// A request and the callback for its answer. The sender may be destroyed before the answer.
struct SimNetwork::Call {
    std::string from;
    std::string to;             // host:port
    SimThread* loop = nullptr;  // of the sender
    std::weak_ptr<bool> sender;
    ServiceRequest request;
    ServiceClient::Callback callback;
    std::uint64_t timeout = 0;
    bool was_repeated = false;

    std::string machine() const { return to.substr(0, to.find(':')); }
    bool waits() const { return callback != nullptr && !sender.expired(); }
};

// A streamed answer. Its handler writes to it, and the bytes arrive at the reader's sink in order.
class SimStream : public StreamSink, public std::enable_shared_from_this<SimStream> {
  public:
    SimStream(SimNetwork& network, SimThread& server, std::shared_ptr<SimNetwork::Call> call,
              bool has_end)
        : network_(network),
          server_(&server),
          reader_loop_(call->loop),
          reader_(call->sender),
          from_(call->machine()),
          to_(call->from),
          has_end_(has_end) {}

    void write(std::shared_ptr<const std::string> bytes) override {
        if (closed_) return;
        queued_ += bytes->size();
        arrive([self = shared_from_this(), bytes = std::move(bytes)] { self->pass_on(bytes); });
    }
    std::size_t queued_bytes() const override { return queued_; }
    void close(bool discard) override {
        if (std::exchange(closed_, true)) return;
        arrive([self = shared_from_this(), discard] { self->end(discard); });
        report_close();
    }
    void on_drain(std::function<void()> callback) override { on_drain_ = std::move(callback); }
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

    // Sets the sink of the reader, and passes on the bytes that have arrived.
    void attach(std::shared_ptr<StreamSink> reader) {
        reader->on_close([weak = weak_from_this()] {
            if (const auto self = weak.lock()) self->leave();
        });
        sink_ = std::move(reader);
        for (const auto& bytes : std::exchange(unread_, {})) pass_on(bytes);
        if (ended_) end(ended_discarded_);
    }
    // The reader closed the stream, or never attached a sink.
    void leave() {
        sink_ = nullptr;
        if (std::exchange(closed_, true) || server_ == nullptr) return;
        server_->after(network_.delay_us(), [self = shared_from_this()] { self->report_close(); });
    }
    // Closes the stream if it belongs to this client, which is being destroyed.
    void forget_reader(const std::weak_ptr<bool>& client) {
        if (!client.owner_before(reader_) && !reader_.owner_before(client)) leave();
    }
    // The connection ends at both sides.
    void break_off() {
        if (!closed_) leave_server();
        if (!reader_.expired()) {
            reader_loop_->after(1, [self = shared_from_this()] { self->end(self->has_end_); });
        }
    }
    // The server was destroyed: calls none of its callbacks any more.
    void forget_server() {
        on_close_ = on_drain_ = nullptr;
        server_ = nullptr;
        closed_ = true;
    }
    bool is_between(const std::string& a, const std::string& b) const {
        return (from_ == a && to_ == b) || (from_ == b && to_ == a);
    }

  private:
    void leave_server() {
        closed_ = true;
        if (server_ != nullptr) {
            server_->after(1, [self = shared_from_this()] { self->report_close(); });
        }
    }
    void report_close() {
        const auto callback = std::exchange(on_close_, nullptr);
        on_drain_ = nullptr;
        if (callback) callback();
    }
    void arrive(Runnable task) {
        if (reader_.expired()) return;
        arrives_us_ = std::max(arrives_us_ + 1, network_.queue_.now_us() + network_.delay_us());
        reader_loop_->at(arrives_us_, [reader = reader_, task = std::move(task)] {
            if (!reader.expired()) task();
        });
    }
    void pass_on(const std::shared_ptr<const std::string>& bytes) {
        queued_ -= std::min(queued_, bytes->size());
        if (sink_ != nullptr) {
            const auto sink = sink_;  // write() may close the stream
            sink->write(bytes);
        } else {
            unread_.push_back(bytes);
        }
        if (queued_ == 0 && on_drain_ && server_ != nullptr) {
            server_->after(1, [self = shared_from_this()] {
                if (self->on_drain_) self->on_drain_();
            });
        }
    }
    void end(bool discard) {
        ended_ = true;
        ended_discarded_ = discard;
        const auto sink = std::exchange(sink_, nullptr);
        if (sink != nullptr) sink->close(discard && has_end_);
    }

    SimNetwork& network_;
    SimThread* server_;
    SimThread* reader_loop_;
    std::weak_ptr<bool> reader_;
    const std::string from_;
    const std::string to_;
    const bool has_end_;
    bool closed_ = false;  // the server sends nothing more
    bool ended_ = false;
    bool ended_discarded_ = false;
    std::size_t queued_ = 0;
    std::int64_t arrives_us_ = 0;
    std::vector<std::shared_ptr<const std::string>> unread_;
    std::shared_ptr<StreamSink> sink_;
    std::function<void()> on_drain_;
    std::function<void()> on_close_;
};

// Collects a streamed answer for a client that takes it as one body.
class BufferedAnswer : public StreamSink {
  public:
    BufferedAnswer(Response head, std::function<void(std::optional<Response>)> done)
        : answer_(std::move(head)), done_(std::move(done)) {}

    void write(std::shared_ptr<const std::string> bytes) override { answer_.body += *bytes; }
    std::size_t queued_bytes() const override { return 0; }
    void close(bool discard) override {
        const auto done = std::exchange(done_, nullptr);
        if (!done) return;
        if (const auto callback = std::exchange(on_close_, nullptr)) callback();
        done(discard ? std::nullopt : std::optional<Response>(std::move(answer_)));
    }
    void on_drain(std::function<void()>) override {}
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

  private:
    Response answer_;
    std::function<void(std::optional<Response>)> done_;
    std::function<void()> on_close_;
};

// True for answers that a client reads while they arrive (the same rule as ClientConnection).
bool is_incremental(const Response& response) {
    const auto type = response.headers.find("Content-Type").value_or("");
    return !response.has_end || type == batch_type || type == "application/jsonl";
}

// A port. Handles a request like HTTPConnection.
class SimListener final : public Listener {
  public:
    SimListener(SimNetwork& network, std::string machine, SimThread& loop,
                const ListenOptions& options, const JSONRequestHandler& handler)
        : network_(network),
          loop_(loop),
          machine_(std::move(machine)),
          address_(machine_ + ":" + std::to_string(options.port)),
          port_(options.port),
          middleware_(options.middleware),
          handler_(handler) {
        if (!network_.listeners_.emplace(address_, this).second) {
            throw std::runtime_error("cannot listen on " + address_ + ": it is in use");
        }
    }
    ~SimListener() override {
        shut_down();
        for (const auto& stream : streams_) {
            if (const auto open = stream.lock()) {
                open->forget_server();
                open->break_off();
            }
        }
        for (const auto& [serial, open] : std::exchange(open_, {})) {
            network_.fail_later(open.call, ServiceFailure::lost, network_.delay_us());
        }
    }

    std::uint16_t port() const override { return port_; }
    std::size_t connection_count() const override { return open_.size(); }
    void shut_down() override {
        const auto found = network_.listeners_.find(address_);
        if (found != network_.listeners_.end() && found->second == this) {
            network_.listeners_.erase(found);
        }
        for (const auto& stream : streams_) {
            if (const auto open = stream.lock()) open->close(true);
        }
    }

    SimThread& loop() { return loop_; }
    std::weak_ptr<bool> alive() const { return alive_; }

    void handle(const std::shared_ptr<SimNetwork::Call>& call, bool repeated, bool answer_is_lost) {
        const ServiceRequest& sent = call->request;
        Headers headers = sent.headers;
        headers.set("Host", call->to);
        headers.remove(caller_header);
        if (sent.caller.has_credential()) headers.set(caller_header, to_header(sent.caller));
        if (repeated) headers.set(repeat_header, "1");
        JSONRequest request(sent.method, sent.target, sent.body, std::move(headers));
        request.set_request_id(sent.request_id.empty() ? make_request_id() : sent.request_id);
        request.set_peer("127.0.0.1");

        const std::uint64_t serial = ++last_serial_;
        Open& open = open_[serial];
        open.call = call;
        open.answer_is_lost = answer_is_lost;
        open.began_us = network_.queue_.now_us();
        open.request_id = request.request_id();
        if (middleware_ != nullptr) {
            if (auto refusal = middleware_->begin(request, open.exchange, open.began_us)) {
                answer(serial, std::move(*refusal));
                return;
            }
        }
        loop_.after(limits::response_timeout_ms * 1000, [this, serial, alive = alive()] {
            if (alive.expired()) return;
            answer(serial, JSONResponse::error(504, "the service did not answer in time"));
        });
        handler_.handle(std::move(request),
                        Responder([this, serial, alive = alive()](Response response) {
                            if (alive.expired()) return;
                            const bool is_lost = network_.loses_answers_of_gateways &&
                                                 handler_.service() == "gateway" &&
                                                 network_.queue_.happens(0.02);
                            if (!is_lost) answer(serial, std::move(response));
                        }));
    }

  private:
    struct Open {
        std::shared_ptr<SimNetwork::Call> call;
        bool answer_is_lost = false;
        std::int64_t began_us = 0;
        std::string request_id;
        Middleware::Exchange exchange;
    };

    void answer(std::uint64_t serial, Response response) {
        auto found = open_.extract(serial);
        if (found.empty()) return;
        const Open& open = found.mapped();
        const std::int64_t now_us = network_.queue_.now_us();
        if (middleware_ != nullptr)
            middleware_->finish(open.exchange, open.request_id, response, now_us);
        if (network_.watch_) {
            network_.watch_(machine_, handler_, open.call->request, response.status,
                            now_us - open.began_us);
        }
        if (!response.headers.find("Content-Type")) {
            response.headers.set("Content-Type", "application/json");
        }
        if (response.stream && !is_incremental(response) && !open.call->request.takes_stream) {
            const auto start = std::exchange(response.stream, nullptr);
            response.has_end = false;
            start(std::make_shared<BufferedAnswer>(
                std::move(response), [this, call = open.call, lost = open.answer_is_lost,
                                      alive = alive()](std::optional<Response> whole) {
                    if (alive.expired() || !whole) return;
                    network_.answer(call, std::move(*whole), lost);
                }));
            return;
        }
        if (response.stream) {
            const auto stream =
                std::make_shared<SimStream>(network_, loop_, open.call, response.has_end);
            std::erase_if(streams_, [](const auto& old) { return old.expired(); });
            streams_.push_back(stream);
            std::erase_if(network_.streams_, [](const auto& old) { return old.expired(); });
            network_.streams_.push_back(stream);
            const auto start = std::exchange(response.stream, nullptr);
            // If the client does not read the stream, its connection ends.
            struct Handle {
                explicit Handle(std::shared_ptr<SimStream> its_stream)
                    : stream(std::move(its_stream)) {}
                ~Handle() {
                    if (!attached) stream->leave();
                }
                Handle(const Handle&) = delete;
                Handle& operator=(const Handle&) = delete;
                std::shared_ptr<SimStream> stream;
                bool attached = false;
            };
            const auto handle = std::make_shared<Handle>(stream);
            response.stream = [handle](const std::shared_ptr<StreamSink>& sink) {
                handle->attached = true;
                handle->stream->attach(sink);
            };
            network_.answer(open.call, std::move(response), open.answer_is_lost);
            start(stream);
            return;
        }
        network_.answer(open.call, std::move(response), open.answer_is_lost);
    }

    SimNetwork& network_;
    SimThread& loop_;
    const std::string machine_;
    const std::string address_;
    const std::uint16_t port_;
    Middleware* const middleware_;
    const JSONRequestHandler& handler_;
    std::map<std::uint64_t, Open> open_;
    std::uint64_t last_serial_ = 0;
    std::vector<std::weak_ptr<SimStream>> streams_;
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

class SimNetwork::Client : public ServiceClient {
  public:
    Client(SimNetwork& network, std::string from, SimThread& loop, std::string to)
        : network_(network), from_(std::move(from)), loop_(loop), to_(std::move(to)) {}
    ~Client() override {
        // Callbacks are destroyed here, because their captures may use the loop.
        for (const auto& call : calls_) {
            if (const auto open = call.lock()) std::exchange(open->callback, nullptr);
        }
        for (const auto& stream : network_.streams_) {
            if (const auto open = stream.lock()) open->forget_reader(alive_);
        }
    }
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    void send(ServiceRequest request, Callback callback) override {
        if (request.body.size() > limits::max_body_bytes ||
            request.target.size() > limits::max_target_bytes) {
            callback({ServiceFailure::too_large, {}});
            return;
        }
        const auto call = std::make_shared<Call>();
        call->from = from_;
        call->to = to_;
        call->loop = &loop_;
        call->sender = alive_;
        call->callback = std::move(callback);
        call->timeout = loop_.after(request.timeout_ms * 1000, [call] {
            call->timeout = 0;
            finish(call, {ServiceFailure::timed_out, {}});
        });
        call->request = std::move(request);
        if (calls_.size() >= purge_at_) {
            std::erase_if(calls_, [](const auto& old) { return old.expired(); });
            purge_at_ = std::max<std::size_t>(64, 2 * calls_.size());
        }
        calls_.push_back(call);
        network_.send(call, false);
    }

  private:
    SimNetwork& network_;
    const std::string from_;
    SimThread& loop_;
    const std::string to_;
    std::vector<std::weak_ptr<Call>> calls_;
    std::size_t purge_at_ = 64;
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

SimNetwork::~SimNetwork() {
    wire_.drop_tasks();
}

void SimNetwork::cut(const std::string& from, const std::string& to) {
    cuts_.insert({from, to});
    std::erase_if(streams_, [](const auto& stream) { return stream.expired(); });
    for (const auto& weak : streams_) {
        const auto stream = weak.lock();
        if (stream == nullptr || !stream->is_between(from, to)) continue;
        wire_.after(queue_.random(3'000'000), [weak] {
            if (const auto open = weak.lock()) open->break_off();
        });
    }
}

std::unique_ptr<ServiceClient> SimNetwork::connect(const std::string& from, SimThread& loop,
                                                   const ServiceURL& url) {
    return std::make_unique<Client>(*this, from, loop, url.authority());
}

std::unique_ptr<Listener> SimNetwork::listen(const std::string& machine, SimThread& loop,
                                             const ListenOptions& options,
                                             const JSONRequestHandler& handler) {
    return std::make_unique<SimListener>(*this, machine, loop, options, handler);
}

void SimNetwork::send(const std::shared_ptr<Call>& call, bool repeated) {
    if (is_cut(call->from, call->machine()) || blocks_.contains({call->from, call->machine()})) {
        // A new connection fails. On a kept one the request gets no answer until its timeout.
        if (queue_.happens(0.5)) {
            fail_later(call, ServiceFailure::unreachable, limits::connect_timeout_ms * 1000);
        }
        return;
    }
    if (queue_.happens(loss)) {
        // Some connections are refused instead, which makes a follower suspect a leader that runs.
        const std::int64_t us = delay_us();
        fail_later(call, us % 2 == 0 ? ServiceFailure::lost : ServiceFailure::unreachable, us);
        return;
    }
    const bool repeats = !repeated && call->request.idempotent && queue_.happens(repetition);
    wire_.after(delay_us(), [this, call, repeated, repeats] { deliver(call, repeated, repeats); });
    if (!repeats) return;
    // The kept connection broke after the request was sent, so the client sends it again.
    wire_.after(delay_us(), [this, call] {
        call->was_repeated = true;
        if (call->waits()) send(call, true);
    });
}

void SimNetwork::deliver(const std::shared_ptr<Call>& call, bool repeated, bool answer_is_lost) {
    const auto found = listeners_.find(call->to);
    if (found == listeners_.end()) {
        if (!answer_is_lost) fail_later(call, ServiceFailure::unreachable, delay_us());
        return;
    }
    SimListener* const listener = found->second;
    if (trace_)
        trace_(call->from + " -> " + call->to + " " + call->request.method + " " +
               call->request.target + (repeated ? " (again)" : ""));
    listener->loop().after(0,
                           [listener, alive = listener->alive(), call, repeated, answer_is_lost] {
                               if (!alive.expired())
                                   listener->handle(call, repeated, answer_is_lost);
                           });
}

void SimNetwork::answer(const std::shared_ptr<Call>& call, Response response, bool is_lost) {
    if (is_lost || !call->waits() || is_cut(call->machine(), call->from)) return;
    if (queue_.happens(loss)) {
        fail_later(call, ServiceFailure::lost, delay_us());
        return;
    }
    call->loop->after(delay_us(), [this, call, response = std::move(response)]() mutable {
        if (trace_ && call->waits()) {
            trace_(call->from + " <- " + call->to + " " + call->request.target + " " +
                   std::to_string(response.status));
        }
        finish(call, {ServiceFailure::none, std::move(response)});
    });
}

void SimNetwork::finish(const std::shared_ptr<Call>& call, ServiceResult result) {
    if (call->sender.expired()) return;
    if (call->timeout != 0) call->loop->cancel(std::exchange(call->timeout, 0));
    // As in HTTPServiceClient, the second try says nothing about the first one.
    const bool is_refused_write =
        result.ok() && result.response.status == 503 && !is_read(call->request.method);
    if (call->was_repeated && (result.failure == ServiceFailure::unreachable || is_refused_write)) {
        result = {ServiceFailure::lost, {}};
    }
    const auto callback = std::exchange(call->callback, nullptr);
    if (callback) callback(std::move(result));
}

void SimNetwork::fail_later(const std::shared_ptr<Call>& call, ServiceFailure failure,
                            std::int64_t us) {
    if (!call->waits()) return;
    call->loop->after(us, [call, failure] { finish(call, {failure, {}}); });
}

}  // namespace gavel::server_simulation
