#include "common/web/trusted_client.h"

#include <fcntl.h>
#include <httplib.h>

#include <algorithm>
#include <chrono>
#include <expected>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <system_error>
#include <utility>

#include "common/runtime/file_descriptor.h"
#include "common/web/connector.h"
#include "common/web/proxy.h"
#include "common/web/socket_stream.h"

namespace gavel {
namespace {

constexpr std::chrono::milliseconds check_interval{20};
// Servers and routers drop idle connections, often without notice.
constexpr std::chrono::seconds longest_idle_time{30};

}  // namespace

// Shuts down the socket of a call from another thread, at any time. httplib's own Client::stop()
// waits for the connection and the TLS handshake, which a slow server can prolong forever.
class SocketSwitch {
  public:
    // Keeps a duplicate, since the client may close the socket and the system reuse its number.
    void attach(int socket) {
        const std::lock_guard lock(mutex_);
        socket_ = FileDescriptor(::fcntl(socket, F_DUPFD_CLOEXEC, 0));
    }
    void shut_down() {
        const std::lock_guard lock(mutex_);
        if (socket_.valid()) ::shutdown(socket_.get(), SHUT_RDWR);
    }

  private:
    std::mutex mutex_;
    FileDescriptor socket_;
};

// Connects on first use, and reconnects if the server has closed the connection. Only one thread
// may use it at a time.
//
// httplib writes the request and reads the response, but it does not open the connection. It would
// try the addresses of a name one after the other, each for the whole time limit, ask the name
// server and read all certificate authorities each time, and not say why a handshake has failed.
class TrustedClient::Connection : private httplib::ClientImpl {
  public:
    Connection(WebURL url, bool is_kept) : ClientImpl(url.host, url.port), origin_(std::move(url)) {
        set_url_encode(false);
        set_keep_alive(is_kept);
    }

    bool can_call(const WebURL& url) const {
        return url.https == origin_.https && url.host == origin_.host && url.port == origin_.port &&
               std::chrono::steady_clock::now() - last_use_ < longest_idle_time;
    }
    WebResponse call(const WebRequest& request, const std::stop_token& cancelled);

  private:
    using Failure = WebResponse::Failure;

    // What one call has found out.
    struct Progress {
        std::int64_t time_limit_ms = 0;
        std::stop_source stop = {};
        Failure of_connecting = Failure::none;
        Failure of_handshake = Failure::none;
    };

    bool create_and_connect_socket(Socket& opened, httplib::Error& error) override;
    bool process_socket(const Socket&, std::function<bool(httplib::Stream&)> use) override {
        stream_->expect_head();
        return use(*stream_);
    }

    std::expected<FileDescriptor, Failure> open_socket();
    WebResponse exchange(const WebRequest& request);

    const WebURL origin_;
    std::chrono::steady_clock::time_point last_use_;
    Progress progress_;
    SocketSwitch off_;
    std::unique_ptr<SocketStream> stream_;  // of the newest socket
};

std::expected<FileDescriptor, WebResponse::Failure> TrustedClient::Connection::open_socket() {
    const auto connect = [this](const auto& server) {
        auto socket = connect_to_host(server.host, server.port, progress_.time_limit_ms,
                                      progress_.stop.get_token());
        if (socket) off_.attach(socket->get());
        return socket;
    };
    const std::string proxy_url = proxy_for(origin_);
    if (proxy_url.empty()) return connect(origin_);
    const auto proxy = HTTPProxy::parse(proxy_url);
    if (!proxy) return std::unexpected(Failure::proxy);
    auto socket = connect(*proxy);
    if (socket && proxy->open_tunnel(socket->get(), origin_)) return socket;
    return std::unexpected(Failure::proxy);
}

bool TrustedClient::Connection::create_and_connect_socket(Socket& opened, httplib::Error&) {
    auto socket = open_socket();
    if (!socket) {
        progress_.of_connecting = socket.error();
        return false;
    }
    stream_ = std::make_unique<SocketStream>(socket->get());
    if (origin_.https) {
        progress_.of_handshake = stream_->begin_tls(origin_.host).error_or(Failure::none);
        if (progress_.of_handshake != Failure::none) return false;
    }
    opened.sock = socket->release();
    return true;
}

WebResponse TrustedClient::Connection::exchange(const WebRequest& request) {
    const WebURL& url = request.url;
    WebResponse result;
    httplib::Request message;
    message.method = request.method;
    message.path = url.target;
    message.body = request.body;
    message.headers.emplace("Host", url.authority());
    for (const auto& [name, value] : request.headers) message.headers.emplace(name, value);
    message.response_handler = [&](const httplib::Response& response) {
        stream_->end_head();
        for (const auto& [name, value] : response.headers) result.headers.add(name, value);
        result.status = response.status;
        return request.read_body;
    };
    message.content_receiver = [&](const char* bytes, std::size_t size, auto, auto) {
        result.body.append(bytes, size);
        return result.body.size() <=
               std::max(WebResponse::max_body_bytes, request.max_trusted_bytes);
    };
    httplib::Response response;
    httplib::Error error = httplib::Error::Success;
    const bool is_complete = send(message, response, error);
    // httplib does not call response_handler for a 204 response.
    if (is_complete) result.status = response.status;
    if (is_complete || (result.status != 0 && !request.read_body)) return result;
    for (const Failure failure : {progress_.of_connecting, progress_.of_handshake}) {
        if (failure != Failure::none) return {failure};
    }
    return {Failure::broken};
}

WebResponse TrustedClient::Connection::call(const WebRequest& request,
                                            const std::stop_token& cancelled) {
    using std::chrono::steady_clock;
    progress_ = {.time_limit_ms = request.time_limit_ms};
    const auto deadline = steady_clock::now() + std::chrono::milliseconds(request.time_limit_ms);
    const auto reason_to_stop = [&] {
        if (cancelled.stop_requested()) return Failure::cancelled;
        return steady_clock::now() < deadline ? Failure::none : Failure::timed_out;
    };
    std::future<WebResponse> call;
    try {
        call = std::async(std::launch::async, [&] { return exchange(request); });
    } catch (const std::system_error&) {  // the system has no thread left
        return {Failure::unreachable};
    }
    // Shut the socket down on every check, because the call may not have attached its socket yet.
    while (call.wait_for(check_interval) != std::future_status::ready) {
        if (reason_to_stop() == Failure::none) continue;
        progress_.stop.request_stop();
        off_.shut_down();
    }
    WebResponse response;
    try {
        response = call.get();
    } catch (const std::system_error&) {  // no thread or descriptor is left for connect_to_host()
        return {Failure::unreachable};
    }
    // If the time has run out without a connection, the failure already names the step.
    const Failure stop = reason_to_stop();
    const bool has_cause = stop == Failure::timed_out && progress_.of_connecting != Failure::none;
    if (response.failure != Failure::none && stop != Failure::none && !has_cause) {
        response.failure = stop;
    }
    last_use_ = steady_clock::now();
    return response;
}

TrustedClient::TrustedClient() = default;
TrustedClient::~TrustedClient() = default;

std::unique_ptr<TrustedClient::Connection> TrustedClient::take_connection(const WebURL& url) {
    const std::lock_guard lock(mutex_);
    std::erase_if(idle_, [&url](const auto& one) { return !one->can_call(url); });
    if (idle_.empty()) return std::make_unique<Connection>(url, true);
    std::unique_ptr<Connection> taken = std::move(idle_.back());
    idle_.pop_back();
    return taken;
}

WebResponse TrustedClient::call(const WebRequest& request, const std::stop_token& cancelled) {
    std::unique_ptr<Connection> connection = take_connection(request.url);
    WebResponse response = connection->call(request, cancelled);
    if (response.failure == WebResponse::Failure::none && request.read_body) {
        const std::lock_guard lock(mutex_);
        idle_.push_back(std::move(connection));
    }
    return response;
}

WebResponse call_trusted_server(const WebRequest& request, const std::stop_token& cancelled) {
    return TrustedClient::Connection(request.url, false).call(request, cancelled);
}

}  // namespace gavel
