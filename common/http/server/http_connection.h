#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "common/http/json_request_handler.h"
#include "common/http/output_queue.h"
#include "common/http/parser.h"
#include "common/http/response.h"
#include "common/http/server/client_limits.h"
#include "common/http/server/middleware.h"
#include "common/http/server/response_sends.h"
#include "common/http/server/stream_sends.h"
#include "common/http/tls/cluster_tls.h"
#include "common/runtime/event_loop.h"
#include "common/runtime/file_descriptor.h"

namespace gavel {

// One client's connection: parses requests, passes them to the handler one after the other, and
// sends the responses. It needs no thread, however slow the client is. During a streaming response
// it is the stream's sink, and shared with its writer. Loop thread only.
class HTTPConnection : public IOHandler,
                       public StreamSink,
                       public StreamSends::Sender,
                       public std::enable_shared_from_this<HTTPConnection> {
  public:
    using Closed = std::function<void(HTTPConnection&)>;

    // Borrows everything except the socket. `closed` is called once, after the socket was closed.
    // `peer`: the address at the other end. `middleware`, `response_sends`, `tls`: null for
    // none. With `tls`, the first byte of the client decides whether the connection is encrypted,
    // except on a port that only public clients call.
    HTTPConnection(EventLoop& loop, const JSONRequestHandler& handler, StreamSends& stream_sends,
                   FileDescriptor socket, Closed closed, std::string peer = {},
                   Middleware* middleware = nullptr, ResponseSends* response_sends = nullptr,
                   ClusterTLS* tls = nullptr);

    // Starts to read. Not part of the constructor, because it needs shared_from_this().
    void start();
    // Starts to read, but refuses the first request and closes the connection: there are too many.
    void start_surplus();
    // Sends a response without a request, and closes the connection.
    void refuse(Response response);
    bool is_overdue(std::int64_t now_us) const {
        return (deadline_us_ != 0 && now_us >= deadline_us_) ||
               (stalled_ && must_make_room(now_us));
    }
    // Applies the time limits of limits.h. Called regularly.
    void check_deadline(std::int64_t now_us);
    // Accepts no further request. Closes an idle connection and an event stream at once, any other
    // after its response. The browser of an event stream connects again after `retry_ms`.
    void shut_down(std::int64_t retry_ms);
    // Sends the response to the current request. Does nothing if no request waits for one.
    void deliver(Response&& response);

    void on_io(std::uint32_t events) override;

    void write(std::shared_ptr<const std::string> bytes) override;
    std::size_t queued_bytes() const override { return output_.size_bytes(); }
    OutputQueue::Progress send_queued() override;
    void sent(OutputQueue::Progress progress, std::size_t queued_before) override;
    void close(bool discard) override;
    void on_drain(std::function<void()> callback) override { on_drain_ = std::move(callback); }
    void on_close(std::function<void()> callback) override { on_close_ = std::move(callback); }

  private:
    enum class State : std::uint8_t {
        reading,    // waits for a request, or for the rest of one
        handling,   // waits for the handler's response
        streaming,  // the response is a stream
        flushing,   // sends the last bytes, then closes
        lingering,  // has sent everything, and discards input until the client closes
        closed,
    };

    void read_input();
    void take_records(std::string_view bytes);
    void take_input(std::string_view bytes);
    bool accepts_requests() const;
    void process(std::string_view bytes);
    bool take_requests(std::string_view& bytes);
    void dispatch();
    void wait_for_reader(JSONRequest request);
    bool stop_waiting();
    void handle(JSONRequest&& request);
    void count_unread();
    bool must_make_room(std::int64_t now_us) const;
    void process_input();
    void deliver_stream(Response response);
    void end_chunks();
    void send(Response&& response);
    void enqueue(std::shared_ptr<const std::string> bytes);
    bool hand_over(std::string_view bytes);
    void take_back();
    void flush();
    void after_send(OutputQueue::Progress progress, std::size_t before);
    void linger();
    void close_now();
    void set_deadline(std::int64_t after_ms);
    void watch();

    EventLoop& loop_;
    const JSONRequestHandler& handler_;
    StreamSends& stream_sends_;
    FileDescriptor socket_;
    IOWatch watch_;
    Closed closed_;
    const std::string peer_;
    Middleware* const middleware_;
    ResponseSends* const response_sends_;
    ClusterTLS* const tls_;
    bool may_begin_tls_;  // until the first byte
    // Null: the connection is plain. Else output_ and handed_over_ hold its records.
    std::unique_ptr<TLSSession> session_;

    State state_ = State::reading;
    RequestParser parser_;
    std::string input_;  // pipelined requests, which wait until the current response is sent
    OutputQueue output_;
    std::shared_ptr<ResponseSends::Send> handed_over_;  // output_ is empty while it has bytes
    bool is_processing_ = false;                        // process() is running
    bool stalled_ = false;                              // the client does not read output_
    bool peer_finished_ = false;                        // the client has closed its sending side
    bool shutting_down_ = false;
    bool is_surplus_ = false;  // see start_surplus()
    std::int64_t deadline_us_ = 0;
    std::int64_t stalled_since_us_ = 0;  // when the socket last took bytes, while stalled_
    std::size_t lingered_bytes_ = 0;

    // The current request.
    std::uint64_t request_serial_ = 0;
    bool keep_alive_ = true;
    bool http_1_0_ = false;
    bool head_only_ = false;
    bool chunked_ = false;  // a stream in chunks, after which the connection can be used again
    bool has_end_ = true;   // false for an event stream, whose writer limits the queue
    // The event stream is plain text, and its last event is complete.
    bool is_between_events_ = false;
    bool is_gzip_ = false;  // the event stream, as far as its last bytes show
    std::string request_id_;
    Middleware::Exchange exchange_;

    ConnectionUnread unread_;
    std::unique_ptr<JSONRequest> waiting_request_;  // until the client has read other responses

    std::function<void()> on_drain_;
    std::function<void()> on_close_;
};

}  // namespace gavel
