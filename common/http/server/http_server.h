#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "common/host/host.h"
#include "common/http/json_request_handler.h"
#include "common/http/server/http_connection.h"
#include "common/runtime/event_loop.h"

namespace gavel {

// Listens on one port and passes requests to a handler. Everything runs on the loop's thread, so a
// connection needs only memory. Borrows loop and handler.
//
// A server on the IPv4 loopback address also listens on the IPv6 one, since `localhost` may be
// either.
class HTTPServer : public Listener {
  public:
    using Options = ListenOptions;

    // Throws std::runtime_error with advice when it cannot listen. `tls` is borrowed; null: all
    // connections are plain.
    HTTPServer(EventLoop& loop, const JSONRequestHandler& handler, const Options& options,
               ClusterTLS* tls = nullptr);
    ~HTTPServer() override;
    HTTPServer(const HTTPServer&) = delete;
    HTTPServer& operator=(const HTTPServer&) = delete;

    std::uint16_t port() const override { return port_; }
    std::size_t connection_count() const override { return connections_.size(); }
    void shut_down() override;
    // Sends this response to each request that waits for its handler.
    void answer_waiting(const Response& response);

  private:
    class ListeningSocket;
    void listen(const Options& options);
    void listen_on_ipv6_loopback();
    void watch_listeners();
    void unwatch_listeners();
    bool accept_one(int listener);
    void pause_accepting();
    // A copy, because a connection that closes is removed.
    std::vector<std::shared_ptr<HTTPConnection>> connections() const {
        return {connections_.begin(), connections_.end()};
    }
    void check_deadlines();

    EventLoop& loop_;
    const JSONRequestHandler& handler_;
    const std::size_t max_connections_;
    Middleware* const middleware_;
    ClusterTLS* const tls_;
    StreamSends stream_sends_{loop_};
    ResponseSends response_sends_{loop_};
    std::vector<std::unique_ptr<ListeningSocket>> listeners_;
    std::uint16_t port_ = 0;
    bool accepting_ = false;
    std::unordered_set<std::shared_ptr<HTTPConnection>> connections_;
    TimerId deadline_timer_;
    TimerId resume_timer_;
};

}  // namespace gavel
