#include "common/http/server/http_connection.h"

#include <sys/epoll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cerrno>
#include <charconv>
#include <utility>

#include "common/base/clock.h"
#include "common/http/compression.h"
#include "common/http/json_request.h"
#include "common/http/tls/limits.h"
#include "common/limits.h"

namespace gavel {
namespace {

constexpr std::size_t read_bytes = 64 * 1024;
// A body up to this size is copied behind its head, so that one system call sends both.
constexpr std::size_t joined_body_bytes = 16 * 1024;
// Responses to pipelined requests are sent together, up to this size.
constexpr std::size_t joined_responses_bytes = 64 * 1024;

// A buffer for the response that this thread currently renders.
std::string& response_buffer() {
    thread_local std::string text;
    text.clear();
    return text;
}

std::string chunk_head(std::size_t bytes) {
    std::array<char, 20> digits;
    const auto [end, error] =
        std::to_chars(digits.data(), digits.data() + digits.size(), bytes, 16);
    assert(error == std::errc());
    return std::string(digits.data(), end) + "\r\n";
}

const std::shared_ptr<const std::string>& chunk_end() {
    static const auto text = std::make_shared<const std::string>("\r\n");
    return text;
}

ConnectionUnread::Kind kind_of(const JSONRequest& request, ClientLimit limit) {
    using Kind = ConnectionUnread::Kind;
    if (!is_read(request.method())) return Kind::write;
    return limit == ClientLimit::pictures ? Kind::picture : Kind::read;
}

}  // namespace

HTTPConnection::HTTPConnection(EventLoop& loop, const JSONRequestHandler& handler,
                               StreamSends& stream_sends, FileDescriptor socket, Closed closed,
                               std::string peer, Middleware* middleware,
                               ResponseSends* response_sends, ClusterTLS* tls)
    : loop_(loop),
      handler_(handler),
      stream_sends_(stream_sends),
      socket_(std::move(socket)),
      watch_(loop, *this),
      closed_(std::move(closed)),
      peer_(std::move(peer)),
      middleware_(middleware),
      response_sends_(response_sends),
      tls_(tls),
      may_begin_tls_(tls != nullptr && tls->mode() != TLSMode::off &&
                     (middleware == nullptr || middleware->serves_processes())),
      unread_(middleware != nullptr ? middleware->unread() : nullptr) {}

void HTTPConnection::start() {
    set_deadline(limits::keep_alive_idle_ms);
    watch();
}

void HTTPConnection::start_surplus() {
    is_surplus_ = true;
    set_deadline(limits::request_read_timeout_ms);
    watch();
}

void HTTPConnection::refuse(Response response) {
    const auto self = shared_from_this();
    keep_alive_ = false;
    head_only_ = false;  // may be left from the previous request
    request_id_ = make_request_id();
    send(std::move(response));
    linger();
}

void HTTPConnection::set_deadline(std::int64_t after_ms) {
    deadline_us_ = loop_.now_us() + after_ms * 1000;
}

// Watches the socket only for the events that this state can use. process() calls this at its end.
void HTTPConnection::watch() {
    if (state_ == State::closed || is_processing_) return;
    const bool read =
        !peer_finished_ && state_ != State::flushing && input_.size() < limits::max_pipelined_bytes;
    std::uint32_t events = 0;
    if (read) events |= EPOLLIN;
    if (!output_.empty()) events |= EPOLLOUT;
    watch_.want(socket_.get(), events);
}

void HTTPConnection::on_io(std::uint32_t events) {
    const auto self = shared_from_this();
    const bool hung_up = (events & EPOLLHUP) != 0 && state_ != State::lingering;
    if ((events & EPOLLERR) != 0 || hung_up) {
        close_now();
        return;
    }
    if ((events & EPOLLOUT) != 0) flush();
    if (state_ != State::closed && (events & (EPOLLIN | EPOLLHUP)) != 0) read_input();
    watch();
}

void HTTPConnection::read_input() {
    std::array<char, read_bytes> buffer;
    const auto count = ::recv(socket_.get(), buffer.data(), buffer.size(), 0);
    if (count < 0) {
        if (errno != EAGAIN && errno != EWOULDBLOCK && errno != EINTR) close_now();
        return;
    }
    if (count == 0) {
        peer_finished_ = true;
        take_back();
        // The client may have closed only its sending side, and still wait for the response.
        const bool answering = state_ == State::handling || state_ == State::flushing ||
                               (state_ == State::streaming && chunked_) ||
                               (state_ == State::reading && !output_.empty());
        if (!answering) close_now();
        return;
    }
    const std::string_view bytes(buffer.data(), static_cast<std::size_t>(count));
    if (std::exchange(may_begin_tls_, false) && state_ == State::reading &&
        begins_tls_handshake(bytes)) {
        session_ = tls_->server_session();
        set_deadline(limits::handshake_timeout_ms);
    }
    if (session_ != nullptr && state_ != State::lingering) {
        take_records(bytes);
    } else {
        take_input(bytes);
    }
}

void HTTPConnection::take_records(std::string_view bytes) {
    const bool was_handshaking = session_->state() == TLSSession::State::handshaking;
    const std::string data = session_->decrypt(bytes);
    if (was_handshaking) {
        output_.push(std::make_shared<const std::string>(session_->take_output()));
        if (session_->state() == TLSSession::State::established) {
            set_deadline(is_surplus_ ? limits::request_read_timeout_ms
                                     : limits::keep_alive_idle_ms);
        }
        flush();
    }
    if (!session_->has_failed()) {
        if (!data.empty()) take_input(data);
    } else if (was_handshaking) {
        if (tls_->on_other_secret() == OtherSecret::is_error) {
            tls_->warn_of_failure(peer_, "the caller does not have the secret of this cluster",
                                  loop_.now_us());
        } else {
            tls_->warn_of_fallback(peer_);
        }
        linger();  // so that the client receives the alert
    } else {
        close_now();
    }
}

void HTTPConnection::take_input(std::string_view bytes) {
    if (state_ == State::reading && output_.empty()) {
        if (parser_.idle()) set_deadline(limits::request_read_timeout_ms);
        process(bytes);
    } else if (state_ == State::lingering) {
        lingered_bytes_ += bytes.size();
        if (lingered_bytes_ > limits::max_lingering_bytes) close_now();
    } else if (accepts_requests()) {
        input_ += bytes;
    }
}

bool HTTPConnection::accepts_requests() const {
    return state_ == State::handling || state_ == State::reading ||
           (state_ == State::streaming && chunked_);
}

// Handles the requests in these bytes one after the other. Stops when a response is not ready, or
// when the client does not read fast enough; then the rest waits in input_.
void HTTPConnection::process(std::string_view bytes) {
    is_processing_ = true;
    bool more = false;
    do {
        more = take_requests(bytes) || state_ == State::streaming;  // flush() may end the stream
        flush();
    } while (more && state_ == State::reading && output_.empty());
    is_processing_ = false;
    if (accepts_requests()) input_.insert(0, bytes);
    if (state_ == State::reading && peer_finished_ && output_.empty()) close_now();
}

// Returns true if it stopped because the responses are large enough to be sent.
bool HTTPConnection::take_requests(std::string_view& bytes) {
    while (state_ == State::reading) {
        if (output_.size_bytes() >= joined_responses_bytes) return true;
        bytes.remove_prefix(parser_.feed(bytes));
        if (parser_.state() == RequestParser::State::failed) {
            refuse(JSONResponse::error(parser_.error()));
            break;
        }
        if (parser_.state() == RequestParser::State::body && parser_.take_expectation()) {
            take_back();
            enqueue(std::make_shared<const std::string>("HTTP/1.1 100 Continue\r\n\r\n"));
            flush();
        }
        if (parser_.state() != RequestParser::State::complete) break;
        dispatch();
        if (state_ == State::reading && !bytes.empty()) {
            set_deadline(limits::request_read_timeout_ms);
        }
    }
    return false;
}

void HTTPConnection::process_input() {
    if (is_processing_ || state_ != State::reading || !output_.empty()) return;
    if (!input_.empty()) {
        set_deadline(limits::request_read_timeout_ms);
        const std::string waiting = std::exchange(input_, {});
        process(waiting);
    } else if (peer_finished_) {
        close_now();
    }
}

void HTTPConnection::dispatch() {
    keep_alive_ = parser_.keep_alive() && !shutting_down_ && !is_surplus_;
    http_1_0_ = parser_.http_1_0();
    JSONRequest request = parser_.take();
    head_only_ = request.method() == "HEAD";
    const std::int64_t now_us = loop_.now_us();
    request_id_ = valid_request_id(request.header("X-Request-Id").value_or(""));
    request.set_request_id(request_id_);
    request.set_peer(peer_);

    state_ = State::handling;
    set_deadline(limits::response_timeout_ms);
    ++request_serial_;
    if (middleware_ != nullptr) {
        exchange_.lacks_tls = session_ == nullptr && tls_ != nullptr &&
                              tls_->mode() == TLSMode::require && !is_localhost(peer_);
        if (auto response = middleware_->begin(request, exchange_, now_us)) {
            deliver(std::move(*response));
            return;
        }
    }
    if (is_surplus_) {
        deliver(JSONResponse::unavailable("too many connections, try again"));
        return;
    }
    unread_.begin(request.client(), kind_of(request, exchange_.limit));
    if (unread_.must_wait()) {
        wait_for_reader(std::move(request));
    } else {
        handle(std::move(request));
    }
}

void HTTPConnection::wait_for_reader(JSONRequest request) {
    waiting_request_ = std::make_unique<JSONRequest>(std::move(request));
    set_deadline(limits::unread_wait_ms);
    unread_.wait([this] {
        const auto self = shared_from_this();
        // Count a minimum for the response that is not rendered yet: else all waiting requests
        // would be resumed at once.
        unread_.set_bytes(limits::response_piece_bytes);
        set_deadline(limits::response_timeout_ms);
        handle(std::move(*std::exchange(waiting_request_, nullptr)));
    });
}

// Returns false when no request waits.
bool HTTPConnection::stop_waiting() {
    if (waiting_request_ == nullptr) return false;
    unread_.stop_waiting();
    waiting_request_ = nullptr;
    return true;
}

void HTTPConnection::count_unread() {
    unread_.set_bytes(has_end_ ? output_.size_bytes() : 0);
}

// The guests of a hall share one address. A phone that has lost its signal would keep the others
// waiting until its own time limit. REQUIRES: stalled_
bool HTTPConnection::must_make_room(std::int64_t now_us) const {
    return now_us - stalled_since_us_ >= limits::crowded_stall_timeout_ms * 1000 &&
           unread_.delays_others();
}

void HTTPConnection::handle(JSONRequest&& request) {
    handler_.handle(std::move(request), Responder([weak = weak_from_this(),
                                                   serial = request_serial_](Response&& response) {
                        const auto self = weak.lock();
                        if (self == nullptr || self->request_serial_ != serial) return;
                        self->deliver(std::move(response));
                    }));
}

void HTTPConnection::deliver(Response&& response) {
    if (state_ != State::handling) return;
    const auto self = shared_from_this();
    if (middleware_ != nullptr) {
        middleware_->finish(exchange_, request_id_, response, loop_.now_us());
    }
    if (response.stream) {
        deliver_stream(std::move(response));
        return;
    }
    state_ = keep_alive_ ? State::reading : State::flushing;
    set_deadline(limits::keep_alive_idle_ms);
    send(std::move(response));
    process_input();
    watch();
}

void HTTPConnection::deliver_stream(Response response) {
    const auto start = std::exchange(response.stream, [](const auto&) {});
    has_end_ = response.has_end;
    is_between_events_ = !has_end_ && !response.headers.find("Content-Encoding");
    chunked_ = has_end_ && !http_1_0_ && !head_only_;
    keep_alive_ = keep_alive_ && chunked_;  // else the stream ends with its connection
    state_ = head_only_ ? State::flushing : State::streaming;
    send(std::move(response));
    if (!has_end_) handed_over_ = nullptr;  // no further response will need its buffer
    if (state_ == State::streaming) start(shared_from_this());
    watch();
}

void HTTPConnection::send(Response&& response) {
    take_back();
    HeadOptions options;
    options.keep_alive = keep_alive_;
    options.http_1_0 = http_1_0_;
    options.chunked = chunked_ && state_ == State::streaming;
    options.request_id = request_id_;
    options.unix_us = wall_clock_us();
    std::string& text = response_buffer();
    append_response_head(text, response, options);
    const bool joined = head_only_ || response.body.size() <= joined_body_bytes;
    if (joined && !head_only_) text += response.body;
    if (session_ != nullptr) text = session_->encrypt(text);
    if (joined && !is_processing_) {
        after_send(
            hand_over(text) ? OutputQueue::Progress::drained : output_.send_to(socket_.get(), text),
            0);
        return;
    }
    output_.push(std::make_shared<const std::string>(text));
    if (!joined) enqueue(std::make_shared<const std::string>(std::move(response.body)));
    if (!is_processing_) flush();
}

void HTTPConnection::enqueue(std::shared_ptr<const std::string> bytes) {
    if (session_ != nullptr) bytes = std::make_shared<const std::string>(session_->encrypt(*bytes));
    output_.push(std::move(bytes));
}

// Only if nothing follows until the client's next request.
bool HTTPConnection::hand_over(std::string_view bytes) {
    const bool is_idle = state_ == State::reading && output_.empty() && input_.empty();
    if (response_sends_ == nullptr || !is_idle || peer_finished_ || !response_sends_->takes_next())
        return false;
    if (handed_over_ == nullptr) {
        handed_over_ =
            std::make_shared<ResponseSends::Send>(socket_.get(), [weak = weak_from_this()] {
                const auto self = weak.lock();
                if (self == nullptr) return;
                self->take_back();
                self->flush();
            });
    }
    handed_over_->fill(bytes);
    response_sends_->add(handed_over_);
    return true;
}

void HTTPConnection::take_back() {
    if (handed_over_ == nullptr) return;
    std::string unsent = handed_over_->take_back();
    if (unsent.empty()) return;
    output_.push(std::make_shared<const std::string>(std::move(unsent)));
    stalled_ = true;
    stalled_since_us_ = loop_.now_us();
}

void HTTPConnection::flush() {
    if (state_ == State::closed || output_.empty()) return;
    const std::size_t before = output_.size_bytes();
    after_send(output_.send_to(socket_.get()), before);
}

// Continues after a send. `before`: the size of the queue before it.
void HTTPConnection::after_send(OutputQueue::Progress progress, std::size_t before) {
    count_unread();
    switch (progress) {
        case OutputQueue::Progress::broken: close_now(); return;
        case OutputQueue::Progress::blocked:
            if (output_.size_bytes() < before || !stalled_) {
                set_deadline(limits::write_stall_timeout_ms);
                stalled_since_us_ = loop_.now_us();
            }
            stalled_ = true;
            watch();
            return;
        case OutputQueue::Progress::drained: break;
    }
    const bool was_stalled = std::exchange(stalled_, false);
    if (state_ == State::streaming) {
        deadline_us_ = 0;  // an event stream may be silent for any time
        if (has_end_) set_deadline(limits::response_timeout_ms);
        const auto drained = on_drain_;  // a copy: the callback may replace or reset it
        if (drained) drained();
    } else if (state_ == State::flushing) {
        linger();
    } else if (state_ == State::reading && was_stalled) {
        set_deadline(limits::keep_alive_idle_ms);
        process_input();
    }
}

// If the socket were closed while the client still sends, the client's system would discard the
// response (RFC 9112, section 9.6). So this closes only the sending side, and reads until the end.
void HTTPConnection::linger() {
    if (state_ == State::closed) return;
    take_back();
    if (!output_.empty()) {
        state_ = State::flushing;
        watch();
        return;
    }
    if (peer_finished_) {
        close_now();
        return;
    }
    ::shutdown(socket_.get(), SHUT_WR);
    state_ = State::lingering;
    input_.clear();
    set_deadline(limits::linger_timeout_ms);
    watch();
}

void HTTPConnection::write(std::shared_ptr<const std::string> bytes) {
    if (state_ != State::streaming || bytes->empty()) return;
    const bool was_empty = output_.empty();
    if (!has_end_) {
        is_gzip_ = bytes->ends_with(gzip_event_end);
        is_between_events_ = is_gzip_ || bytes->ends_with("\n\n");
    }
    if (chunked_) enqueue(std::make_shared<const std::string>(chunk_head(bytes->size())));
    enqueue(std::move(bytes));
    if (chunked_) enqueue(chunk_end());
    if (!was_empty) {  // on_io() continues when the socket is writable
        count_unread();
        return;
    }
    if (!chunked_) {
        stream_sends_.add(shared_from_this());
        return;
    }
    // A long response has one reader, so StreamSends would not help.
    auto drained = std::exchange(on_drain_, nullptr);  // must not be called within write()
    flush();
    if (state_ == State::streaming) on_drain_ = std::move(drained);
}

OutputQueue::Progress HTTPConnection::send_queued() {
    if (state_ == State::closed) return OutputQueue::Progress::drained;
    return output_.send_to(socket_.get());
}

void HTTPConnection::sent(OutputQueue::Progress progress, std::size_t queued_before) {
    if (state_ == State::closed || queued_before == 0) return;
    const auto self = shared_from_this();
    after_send(progress, queued_before);
}

void HTTPConnection::close(bool discard) {
    if (state_ == State::closed) return;
    const auto self = shared_from_this();
    on_drain_ = nullptr;
    if (discard) {
        close_now();
    } else if (state_ == State::streaming && chunked_) {
        end_chunks();
    } else {
        linger();
    }
}

// Ends a chunked response. The connection can be used for another request.
void HTTPConnection::end_chunks() {
    chunked_ = false;
    enqueue(std::make_shared<const std::string>("0\r\n\r\n"));
    state_ = keep_alive_ ? State::reading : State::flushing;
    set_deadline(limits::keep_alive_idle_ms);
    const auto closed = std::exchange(on_close_, nullptr);
    flush();
    if (closed) closed();
    process_input();
    watch();
}

void HTTPConnection::close_now() {
    if (state_ == State::closed) return;
    const auto self = shared_from_this();
    state_ = State::closed;
    ++request_serial_;  // ignores a later response
    take_back();
    watch_.stop();
    socket_.reset();
    output_.clear();
    count_unread();
    stop_waiting();
    input_.clear();
    on_drain_ = nullptr;
    if (const auto closed = std::exchange(on_close_, nullptr)) closed();
    if (closed_) closed_(*this);
}

void HTTPConnection::check_deadline(std::int64_t now_us) {
    if (!is_overdue(now_us)) return;
    const auto self = shared_from_this();
    if (stalled_ && must_make_room(now_us)) {
        close_now();
    } else if (stop_waiting()) {
        deliver(JSONResponse::unavailable("too many unread responses; read them first"));
    } else if (state_ == State::handling) {
        deliver(JSONResponse::error(504, "the request took too long"));
    } else if (state_ == State::reading && !parser_.idle() && output_.empty()) {
        refuse(JSONResponse::error(408, "the request was not complete in time"));
    } else {
        close_now();
    }
}

void HTTPConnection::shut_down(std::int64_t retry_ms) {
    const auto self = shared_from_this();
    shutting_down_ = true;
    take_back();
    if (state_ == State::handling || (state_ == State::streaming && chunked_)) {
        keep_alive_ = false;
    } else if (state_ == State::streaming) {
        if (is_between_events_) {
            const auto line = retry_line(retry_ms);
            write(is_gzip_ ? std::make_shared<const std::string>(gzip_part(*line, Effort::none))
                           : line);
        }
        close(false);
    } else if (state_ == State::reading && output_.empty()) {
        close_now();
    } else if (state_ == State::reading) {
        state_ = State::flushing;  // the client has not read its response yet
        watch();
    }
}

}  // namespace gavel
