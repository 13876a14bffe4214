#include "common/http/server/http_server.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <system_error>
#include <vector>

#include "common/http/network_address.h"
#include "common/logging/logging.h"

namespace gavel {
namespace {

constexpr int backlog = 4'096;
constexpr int max_accepts_per_turn = 64;
constexpr std::int64_t deadline_check_ms = 500;

struct FreeAddresses {
    void operator()(addrinfo* list) const { ::freeaddrinfo(list); }
};

std::uint16_t bound_port(int socket) {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
    return ntohs(address.ss_family == AF_INET6
                     ? reinterpret_cast<sockaddr_in6*>(&address)->sin6_port
                     : reinterpret_cast<sockaddr_in*>(&address)->sin_port);
}

}  // namespace

class HTTPServer::ListeningSocket : public IOHandler {
  public:
    // Throws std::system_error.
    ListeningSocket(HTTPServer& server, const addrinfo& address) : server_(server) {
        socket_ = FileDescriptor(
            ::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
        const int on = 1;
        ::setsockopt(socket_.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
        if (!socket_.valid() || ::bind(socket_.get(), address.ai_addr, address.ai_addrlen) != 0 ||
            ::listen(socket_.get(), backlog) != 0) {
            throw std::system_error(errno, std::generic_category());
        }
    }

    int socket() const { return socket_.get(); }

    void on_io(std::uint32_t) override {
        for (int i = 0; i < max_accepts_per_turn; ++i) {
            if (!server_.accept_one(socket())) return;
        }
    }

  private:
    HTTPServer& server_;
    FileDescriptor socket_;
};

HTTPServer::HTTPServer(EventLoop& loop, const JSONRequestHandler& handler, const Options& options,
                       ClusterTLS* tls)
    : loop_(loop),
      handler_(handler),
      max_connections_(options.max_connections),
      middleware_(options.middleware),
      tls_(tls) {
    listen(options);
    watch_listeners();
    deadline_timer_ = loop_.call_after_ms(deadline_check_ms, [this] { check_deadlines(); });
}

HTTPServer::~HTTPServer() {
    loop_.cancel(deadline_timer_);
    HTTPServer::shut_down();
    for (const auto& connection : connections()) connection->close(true);
}

void HTTPServer::listen(const Options& options) {
    const std::string address = options.address == "localhost" ? "127.0.0.1" : options.address;
    const std::string where = address + ":" + std::to_string(options.port);
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = AI_PASSIVE;
    addrinfo* found = nullptr;
    const int problem =
        ::getaddrinfo(address.c_str(), std::to_string(options.port).c_str(), &hints, &found);
    if (problem != 0) {
        throw std::runtime_error("cannot listen on " + where + ": " + ::gai_strerror(problem) +
                                 "; check BIND_ADDRESS");
    }
    const std::unique_ptr<addrinfo, FreeAddresses> addresses(found);
    try {
        listeners_.push_back(std::make_unique<ListeningSocket>(*this, *found));
    } catch (const std::system_error& error) {
        const std::string advice =
            error.code() == std::errc::address_in_use
                ? "; stop the program that uses the port, or choose another port with a variable "
                  "such as GATEWAY_PORT or FRONTEND_PORT"
                : "";
        throw std::runtime_error("cannot listen on " + where + ": " + error.code().message() +
                                 advice);
    }
    port_ = bound_port(listeners_.front()->socket());
    if (address == "127.0.0.1" || address == "0.0.0.0") listen_on_ipv6_loopback();
}

void HTTPServer::listen_on_ipv6_loopback() {
    sockaddr_in6 address{};
    address.sin6_family = AF_INET6;
    address.sin6_addr = in6addr_loopback;
    address.sin6_port = htons(port_);
    addrinfo info{};
    info.ai_family = AF_INET6;
    info.ai_addr = reinterpret_cast<sockaddr*>(&address);
    info.ai_addrlen = sizeof address;
    try {
        listeners_.push_back(std::make_unique<ListeningSocket>(*this, info));
    } catch (const std::system_error& error) {
        // Any other error: this machine has no IPv6.
        if (error.code() != std::errc::address_in_use) return;
        service_logger(handler_.service())
            ->warn("another program listens on [::1]:{0}, so http://localhost:{0} may lead to it",
                   port_);
    }
}

void HTTPServer::watch_listeners() {
    for (const auto& listener : listeners_) loop_.watch(listener->socket(), EPOLLIN, *listener);
    accepting_ = true;
}

void HTTPServer::unwatch_listeners() {
    if (!std::exchange(accepting_, false)) return;
    for (const auto& listener : listeners_) loop_.unwatch(listener->socket());
}

bool HTTPServer::accept_one(int listener) {
    sockaddr_storage peer{};
    socklen_t peer_size = sizeof peer;
    FileDescriptor socket(::accept4(listener, reinterpret_cast<sockaddr*>(&peer), &peer_size,
                                    SOCK_NONBLOCK | SOCK_CLOEXEC));
    if (!socket.valid()) {
        const bool exhausted =
            errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM;
        if (exhausted) pause_accepting();
        return !exhausted && (errno == EINTR || errno == ECONNABORTED);
    }
    const int on = 1;
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    // Else the kernel buffers megabytes of a response that the client does not read.
    const int unsent_bytes = limits::max_unsent_bytes;
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NOTSENT_LOWAT, &unsent_bytes, sizeof unsent_bytes);
    const auto connection = std::make_shared<HTTPConnection>(
        loop_, handler_, stream_sends_, std::move(socket),
        [this](HTTPConnection& closed) { connections_.erase(closed.shared_from_this()); },
        address_text(peer), middleware_, &response_sends_, tls_);
    connections_.insert(connection);
    if (connections_.size() <= max_connections_) {
        connection->start();
    } else if (connections_.size() <= max_connections_ + limits::refused_connections) {
        connection->start_surplus();
    } else {
        connection->refuse(JSONResponse::unavailable("too many connections, try again"));
    }
    return true;
}

// Without free file descriptors, new connections wait in the backlog.
void HTTPServer::pause_accepting() {
    service_logger(handler_.service())
        ->warn("out of file descriptors with {} connections; accepting again shortly",
               connections_.size());
    unwatch_listeners();
    resume_timer_ = loop_.call_after_ms(limits::accept_pause_ms, [this] { watch_listeners(); });
}

void HTTPServer::check_deadlines() {
    const std::int64_t now_us = loop_.now_us();
    // Collected first, because a connection that closes is removed from the set.
    std::vector<std::shared_ptr<HTTPConnection>> overdue;
    for (const auto& connection : connections_) {
        if (connection->is_overdue(now_us)) overdue.push_back(connection);
    }
    for (const auto& connection : overdue) connection->check_deadline(now_us);
    deadline_timer_ = loop_.call_after_ms(deadline_check_ms, [this] { check_deadlines(); });
}

void HTTPServer::shut_down() {
    loop_.cancel(resume_timer_);
    unwatch_listeners();
    listeners_.clear();
    std::int64_t retry_ms = limits::stream_return_ms;
    for (const auto& connection : connections()) connection->shut_down(retry_ms++);
}

void HTTPServer::answer_waiting(const Response& response) {
    for (const auto& connection : connections()) connection->deliver(Response(response));
}

}  // namespace gavel
