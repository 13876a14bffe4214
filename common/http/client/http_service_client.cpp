#include "common/http/client/http_service_client.h"

#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "common/http/client/batching.h"
#include "common/http/client/failed_handshake.h"
#include "common/http/network_address.h"
#include "common/http/tls/limits.h"
#include "common/limits.h"

namespace gavel {
namespace {

constexpr std::size_t read_bytes = 64 * 1024;
constexpr std::int64_t idle_check_ms = 5'000;

bool is_event_stream(std::string_view type) {
    return type.starts_with("text/event-stream");
}

// True for responses whose reader needs each part as soon as it arrives: event streams, batches
// with slow requests, and lines of JSON that are still being rendered.
bool is_incremental(const ResponseParser& parser) {
    const auto type = parser.headers().find("Content-Type");
    if (!type) return false;
    const bool is_known = *type == batch_type || *type == "application/jsonl";
    return is_event_stream(*type) || (is_known && !parser.headers().find("Content-Length"));
}

bool is_long(const ResponseParser& parser) {
    return parser.body_bytes() + parser.body_left_bytes() > limits::response_piece_bytes;
}

}  // namespace

ClientConnection::ClientConnection(EventLoop& loop, Released released)
    : loop_(loop), released_(std::move(released)), watch_(loop, *this) {}

ClientConnection::~ClientConnection() {
    close_socket();
}

void ClientConnection::connect(NameCache::Addresses addresses, const ServiceURL& url,
                               ClusterTLS* tls) {
    url_ = url;
    open_socket(std::move(addresses), tls);
}

void ClientConnection::connect_as_stranger(const ClientConnection& failed) {
    url_ = failed.url_;
    tls_ = failed.tls_;
    is_stranger_ = true;
    open_socket({failed.address_}, nullptr);
}

void ClientConnection::open_socket(NameCache::Addresses addresses, ClusterTLS* offered_tls) {
    state_ = State::connecting;
    race_ = std::make_unique<AddressRace>(
        loop_, std::move(addresses), url_.port, limits::connect_timeout_ms,
        [this, offered_tls](FileDescriptor socket, const ResolvedAddress& address) {
            const auto self = shared_from_this();
            race_ = nullptr;
            if (!socket.valid()) return fail(ServiceFailure::unreachable);
            socket_ = std::move(socket);
            address_ = address;
            connected(offered_tls);
        });
}

void ClientConnection::exchange(std::string bytes, bool head_request, bool takes_stream,
                                Answered answered) {
    const auto self = shared_from_this();
    answered_ = std::move(answered);
    takes_stream_ = takes_stream;
    parser_ = ResponseParser(head_request);
    sent_any_ = false;
    request_ = std::move(bytes);
    if (state_ != State::connecting) send_request();
}

void ClientConnection::connected(ClusterTLS* offered_tls) {
    if (offered_tls != nullptr && !is_localhost(address_text(address_.storage))) {
        tls_ = offered_tls;
        if (tls_->mode() != TLSMode::off) session_ = tls_->client_session();
    }
    if (session_ == nullptr) {
        if (tls_ != nullptr) plain_note_ = tls_->note_plain(url_.authority());
        send_request();
        return;
    }
    state_ = State::handshaking;
    handshake_timer_ = loop_.call_after_ms(limits::handshake_timeout_ms,
                                           [this] { fail(ServiceFailure::unreachable); });
    continue_handshake({});
}

void ClientConnection::continue_handshake(std::string_view bytes) {
    // A server sends no data before a request.
    const bool has_data = !session_->decrypt(bytes).empty();
    if (session_->state() == TLSSession::State::no_tls && tls_->mode() == TLSMode::prefer) {
        close_socket();
        session_ = nullptr;
        open_socket({address_}, nullptr);
        return;
    }
    if (has_data || session_->has_failed()) {
        fail(ServiceFailure::unreachable);
        return;
    }
    output_.push(std::make_shared<const std::string>(session_->take_output()));
    if (session_->state() == TLSSession::State::established) {
        loop_.cancel(handshake_timer_);
        send_request();
        return;
    }
    flush();
    watch();
}

void ClientConnection::send_request() {
    state_ = State::exchanging;
    std::string bytes = std::exchange(request_, {});
    if (session_ != nullptr) bytes = session_->encrypt(bytes);
    output_.push(std::make_shared<const std::string>(std::move(bytes)));
    flush();
    watch();
}

void ClientConnection::watch() {
    if (!socket_.valid()) return;
    std::uint32_t events = 0;
    if (!paused_) events |= EPOLLIN;
    if (!output_.empty()) events |= EPOLLOUT;
    watch_.want(socket_.get(), events);
}

void ClientConnection::on_io(std::uint32_t events) {
    const auto self = shared_from_this();
    if ((events & EPOLLOUT) != 0) flush();
    if (socket_.valid() && (events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0) receive();
    watch();
}

void ClientConnection::flush() {
    if (output_.empty() || !socket_.valid()) return;
    const std::size_t before = output_.size_bytes();
    const auto progress = output_.send_to(socket_.get());
    if (state_ != State::handshaking && output_.size_bytes() < before) sent_any_ = true;
    // The service may have answered before it closed the connection.
    if (progress == OutputQueue::Progress::broken) receive();
}

void ClientConnection::receive() {
    std::array<char, read_bytes> buffer;
    const auto count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
    if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR)) return;
    if (count > 0 && state_ != State::idle) {
        const std::string_view bytes(buffer.data(), static_cast<std::size_t>(count));
        if (session_ == nullptr) {
            take(bytes);
        } else if (state_ == State::handshaking) {
            continue_handshake(bytes);
        } else {
            take_records(bytes);
        }
        return;
    }
    // The end of the connection, or unexpected bytes on an idle one.
    if (state_ == State::idle) {
        release(false);
        return;
    }
    parser_.end_of_stream();
    if (state_ == State::streaming) {
        end_stream();
    } else if (parser_.state() == ResponseParser::State::complete) {
        finish_exchange(false);
    } else {
        fail(sent_any_ ? ServiceFailure::lost : ServiceFailure::unreachable);
    }
}

void ClientConnection::take_records(std::string_view bytes) {
    const std::string data = session_->decrypt(bytes);
    if (session_->has_failed()) {
        fail(ServiceFailure::lost);
    } else if (!data.empty()) {
        take(data);
    }
}

void ClientConnection::take(std::string_view bytes) {
    const std::size_t taken = parser_.feed(bytes);
    if (parser_.state() == ResponseParser::State::failed) {
        fail(ServiceFailure::lost);
        return;
    }
    // Further bytes belong to no request, so the connection cannot be used again.
    const bool is_reusable = parser_.keep_alive() && output_.empty() && taken == bytes.size();
    if (state_ == State::streaming) {
        pass_on();
        if (parser_.state() != ResponseParser::State::complete) return;
        return is_reusable && sink_ != nullptr ? keep_after_stream() : end_stream();
    }
    if (parser_.state() == ResponseParser::State::body &&
        (is_incremental(parser_) || (takes_stream_ && is_long(parser_)))) {
        begin_stream();
        return;
    }
    if (parser_.body_bytes() > limits::max_response_bytes) {
        fail(ServiceFailure::too_large);
    } else if (parser_.state() == ResponseParser::State::complete) {
        finish_exchange(is_reusable);
    }
}

void ClientConnection::finish_exchange(bool reusable) {
    Exchange done;
    done.response.status = parser_.status();
    done.response.headers = parser_.take_headers();
    done.response.body = parser_.take_body();
    const auto answered = std::exchange(answered_, nullptr);
    release(reusable);
    if (answered) answered(std::move(done));
}

void ClientConnection::begin_stream() {
    state_ = State::streaming;
    paused_ = true;  // until the stream is started
    Exchange begun;
    begun.response.status = parser_.status();
    begun.response.headers = parser_.headers();
    has_end_ = !is_event_stream(parser_.headers().find("Content-Type").value_or(""));
    begun.response.has_end = has_end_;
    // If the stream is destroyed before it was started, the connection is closed.
    const auto close_unread = [self = shared_from_this(), before = completed_streams_](void*) {
        if (self->completed_streams_ == before && self->sink_ == nullptr) self->release(false);
    };
    const std::shared_ptr<ClientConnection> handle(this, close_unread);
    begun.response.stream = [handle](const std::shared_ptr<StreamSink>& sink) {
        handle->feed_stream(sink);
    };
    watch();
    const auto answered = std::exchange(answered_, nullptr);
    if (answered) answered(std::move(begun));
}

void ClientConnection::feed_stream(const std::shared_ptr<StreamSink>& sink) {
    sink_ = sink;
    const auto while_streaming = [weak = weak_from_this(), before = completed_streams_] {
        const auto self = weak.lock();
        return self != nullptr && self->completed_streams_ == before ? self : nullptr;
    };
    sink->on_close([while_streaming] {
        if (const auto self = while_streaming()) self->release(false);
    });
    sink->on_drain([while_streaming] {
        if (const auto self = while_streaming()) {
            self->paused_ = false;
            self->watch();
        }
    });
    paused_ = false;
    pass_on();
    watch();
}

void ClientConnection::pass_on() {
    const auto sink = sink_;  // write() may close the stream, which resets sink_
    if (sink == nullptr) return;
    std::string bytes = parser_.take_body();
    if (!bytes.empty()) sink->write(std::make_shared<const std::string>(std::move(bytes)));
    if (sink_ != nullptr && sink_->queued_bytes() > limits::max_proxied_queue_bytes) {
        paused_ = true;
    }
}

// Breaks off an incomplete body, so that its reader does not take it for a complete one.
void ClientConnection::end_stream() {
    const auto sink = std::exchange(sink_, nullptr);
    if (sink != nullptr) {
        sink->close(has_end_ && parser_.state() != ResponseParser::State::complete);
    }
    if (socket_.valid()) release(false);
}

// A new connection would cost a TLS handshake.
void ClientConnection::keep_after_stream() {
    const auto sink = std::exchange(sink_, nullptr);
    ++completed_streams_;
    paused_ = false;
    release(true);
    sink->close(false);
}

void ClientConnection::fail(ServiceFailure failure) {
    const auto self = shared_from_this();
    Exchange failed;
    failed.failure = failure;
    failed.was_sent = sent_any_;
    if (state_ == State::handshaking && session_->has_failed()) {
        failed.handshake_failure = session_->state();
    }
    const auto answered = std::exchange(answered_, nullptr);
    release(false);
    if (answered) answered(std::move(failed));
}

void ClientConnection::abort() {
    answered_ = nullptr;
    release(false);
}

void ClientConnection::release(bool reusable) {
    if (state_ == State::closed && !socket_.valid() && !released_) return;
    const auto self = shared_from_this();
    loop_.cancel(handshake_timer_);
    if (reusable) {
        state_ = State::idle;
        idle_since_us_ = loop_.now_us();
        watch();
        if (released_) released_(self, true);
        return;
    }
    close_socket();
    end_stream();
    const auto released = std::exchange(released_, nullptr);
    if (released) released(self, false);
}

void ClientConnection::close_socket() {
    loop_.cancel(handshake_timer_);
    race_ = nullptr;
    state_ = State::closed;
    watch_.stop();
    socket_.reset();
    output_.clear();
    plain_note_ = nullptr;
}

HTTPServiceClient::HTTPServiceClient(EventLoop& loop, NameCache& names, ServiceURL url,
                                     ClusterTLS* tls)
    : loop_(loop),
      names_(names),
      url_(std::move(url)),
      has_public_name_(is_public_name(url_.host)),
      tls_(tls) {
    names_.add(url_.host);
    idle_timer_ = loop_.call_after_ms(idle_check_ms, [this] { close_idle(); });
}

HTTPServiceClient::~HTTPServiceClient() {
    loop_.cancel(idle_timer_);
    idle_.clear();
    for (const auto& connection : std::exchange(pool_, {})) connection->abort();
    for (const auto& connection : std::exchange(streams_, {})) connection->abort();
    if (notice_ != nullptr) notice_->abort();
}

void HTTPServiceClient::send(ServiceRequest request, Callback callback) {
    if (is_too_large(request)) {
        callback({ServiceFailure::too_large, {}});
        return;
    }
    if (waiting_.size() >= limits::max_queued_requests) {
        callback({ServiceFailure::overloaded, {}});
        return;
    }
    if (has_public_name_) request.headers.set(process_header, "1");
    if (request.trace) continue_trace(request, callback);
    waiting_.push_back(std::make_shared<Call>(*this, std::move(request), std::move(callback)));
    start_waiting();
}

void HTTPServiceClient::time_out(const CallPointer& call) {
    std::erase(waiting_, call);
    const bool is_unconnected = call->connection ? call->connection->is_connecting() : resolving_;
    if (call->connection != nullptr) {
        if (is_unconnected) names_.note_unreachable(url_.host);
        call->connection->abort();
    }
    finish(call, {is_unconnected ? ServiceFailure::unreachable : ServiceFailure::timed_out, {}});
}

void HTTPServiceClient::start_waiting(NameCache::Addresses addresses) {
    while (!waiting_.empty()) {
        std::shared_ptr<ClientConnection> connection;
        const bool is_reused = !idle_.empty();
        if (is_reused) {
            connection = std::move(idle_.back());
            idle_.pop_back();
        } else {
            if (pool_.size() >= limits::max_pooled_connections) return;
            if (addresses.empty()) addresses = names_.current(url_.host);
            if (addresses.empty()) return resolve();
            connection = add_connection();
            connection->connect(addresses, url_, tls_);
        }
        const CallPointer call = std::move(waiting_.front());
        waiting_.pop_front();
        send_over(call, connection, is_reused);
    }
}

std::shared_ptr<ClientConnection> HTTPServiceClient::add_connection() {
    auto connection = std::make_shared<ClientConnection>(
        loop_,
        lifetime_.guard([this](const auto& freed, bool reusable) { released(freed, reusable); }));
    pool_.insert(connection);
    return connection;
}

void HTTPServiceClient::send_over(const CallPointer& call,
                                  const std::shared_ptr<ClientConnection>& connection,
                                  bool is_reused) {
    call->connection = connection;
    std::string text;
    if (connection->is_stranger()) {
        append_request(text, without_secret(call->request), url_.authority(), call->retried);
    } else {
        append_request(text, call->request, url_.authority(), call->retried);
    }
    connection->exchange(
        std::move(text), call->request.method == "HEAD", call->request.takes_stream,
        lifetime_.guard([this, call, is_reused](ClientConnection::Exchange exchange) {
            answered(call, std::move(exchange), is_reused);
        }));
}

void HTTPServiceClient::resolve() {
    if (std::exchange(resolving_, true)) return;
    names_.find(url_.host, lifetime_.guard([this](const auto& found) { resolved(found); }));
}

void HTTPServiceClient::resolved(const NameCache::Addresses& addresses) {
    resolving_ = false;
    if (!addresses.empty()) return start_waiting(addresses);
    const auto failed = std::exchange(waiting_, {});
    for (const auto& call : failed) finish(call, {ServiceFailure::unreachable, {}});
}

void HTTPServiceClient::released(const std::shared_ptr<ClientConnection>& connection,
                                 bool reusable) {
    if (reusable && streams_.erase(connection) > 0) {
        if (pool_.size() >= limits::max_pooled_connections) return;  // its destructor closes it
        pool_.insert(connection);
    }
    if (reusable) {
        idle_.push_back(connection);
    } else {
        std::erase(idle_, connection);
        pool_.erase(connection);
        streams_.erase(connection);
    }
    if (!waiting_.empty()) {
        loop_.post(lifetime_.guard([this] { start_waiting(); }));
    }
}

void HTTPServiceClient::answered(const CallPointer& call, ClientConnection::Exchange exchange,
                                 bool is_reused) {
    const auto connection = std::exchange(call->connection, nullptr);
    if (exchange.failure == ServiceFailure::none) {
        if (!is_reused) names_.note_reached(url_.host, connection->address());
        if (exchange.response.stream) leave_pool(connection);
        finish(call, std::move(exchange));
        return;
    }
    const bool lacks_our_key = exchange.handshake_failure == TLSSession::State::other_key ||
                               exchange.handshake_failure == TLSSession::State::no_tls;
    if (lacks_our_key && tls_->on_other_secret() == OtherSecret::falls_back) {
        repeat_as_stranger(call, *connection);
        return;
    }
    if (exchange.handshake_failure) {
        report_failed_handshake(call, *exchange.handshake_failure, connection->address());
        return;
    }
    if (exchange.failure == ServiceFailure::unreachable) names_.note_unreachable(url_.host);
    const bool safe = !exchange.was_sent || call->request.idempotent;
    if (is_reused && safe && !call->retried) {
        call->retried = true;
        call->was_sent = exchange.was_sent;
        // Use a new connection: the service has probably closed the other idle ones, too.
        for (const auto& idle : std::exchange(idle_, {})) idle->abort();
        waiting_.push_front(call);
        start_waiting();
        return;
    }
    finish(call, {exchange.failure, {}});
}

// The new connection takes the place in the pool that the failed one has just left.
void HTTPServiceClient::repeat_as_stranger(const CallPointer& call,
                                           const ClientConnection& failed) {
    tls_->warn_of_fallback(url_.authority());
    const auto connection = add_connection();
    connection->connect_as_stranger(failed);
    send_over(call, connection, false);
}

void HTTPServiceClient::report_failed_handshake(const CallPointer& call, TLSSession::State failure,
                                                const ResolvedAddress& address) {
    tls_->warn_of_failure(url_.authority(), reason_of_failure(failure), loop_.now_us());
    if (const auto notice = plain_notice_for(call->request)) send_notice(*notice, address);
    // The response would claim that the first try had no effect.
    finish(call, call->was_sent ? ServiceResult{ServiceFailure::lost, {}}
                                : ServiceResult{ServiceFailure::none, response_for(failure)});
}

void HTTPServiceClient::send_notice(const ServiceRequest& notice, const ResolvedAddress& address) {
    const std::int64_t now_us = loop_.now_us();
    const bool is_early = notice_ && now_us - noticed_us_ < limits::notice_interval_ms * 1000;
    if (is_early) return;
    if (notice_ != nullptr) notice_->abort();
    noticed_us_ = now_us;
    std::string text;
    append_request(text, notice, url_.authority(), false);
    notice_ = std::make_shared<ClientConnection>(loop_, nullptr);
    notice_->connect({address}, url_);
    notice_->exchange(std::move(text), false, false, nullptr);
}

// A stream may last for any time, so it must not occupy a place in the pool.
void HTTPServiceClient::leave_pool(const std::shared_ptr<ClientConnection>& connection) {
    streams_.insert(connection);
    pool_.erase(connection);
    loop_.post(lifetime_.guard([this] { start_waiting(); }));
}

void HTTPServiceClient::finish(const CallPointer& call, ServiceResult result) {
    // The first try may have taken effect, although the second one had none.
    const bool is_refused_write =
        result.ok() && result.response.status == 503 && !is_read(call->request.method);
    if (call->was_sent && (result.failure == ServiceFailure::unreachable || is_refused_write)) {
        result = {ServiceFailure::lost, {}};
    }
    call->finish(std::move(result));
}

void HTTPServiceClient::close_idle() {
    const std::int64_t oldest_us = loop_.now_us() - limits::client_idle_ms * 1000;
    for (const auto& connection : std::vector(idle_)) {
        if (connection->idle_since_us() < oldest_us) connection->abort();
    }
    idle_timer_ = loop_.call_after_ms(idle_check_ms, [this] { close_idle(); });
}

}  // namespace gavel
