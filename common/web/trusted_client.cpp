#include "common/web/trusted_client.h"

#include <fcntl.h>
#include <httplib.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>
#include <mutex>
#include <system_error>
#include <utility>

#include "common/runtime/file_descriptor.h"
#include "common/web/proxy.h"

namespace gavel {
namespace {

constexpr std::chrono::milliseconds check_interval{20};
// Servers and routers drop idle connections, often without notice.
constexpr std::chrono::seconds longest_idle_time{30};

WebResponse::Failure failure_of(httplib::Error error, bool has_proxy) {
    using Failure = WebResponse::Failure;
    if (error == httplib::Error::Connection || error == httplib::Error::ConnectionTimeout) {
        return has_proxy ? Failure::proxy : Failure::unreachable;
    }
    // Match by name, because newer versions of httplib add proxy and SSL errors that older versions
    // do not define.
    const std::string name = httplib::to_string(error);
    if (name.starts_with("Proxy")) return Failure::proxy;
    return name.starts_with("SSL") ? Failure::untrusted : Failure::broken;
}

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

// Limits the size of the TLS records that are read before a response's headers are complete.
// httplib has no such limit, and it matches the status line with a recursive regular expression, so
// a line of 30,000 bytes would overflow the stack.
struct HeadLimit {
    static constexpr std::size_t max_bytes = 24 * 1024;  // a head of 7 KB and one full record
    std::size_t bytes = 0;
    bool is_complete = false;

    static void on_message(int is_sent, int, int type, const void* message, std::size_t size,
                           SSL* tls, void* data) {
        auto& self = *static_cast<HeadLimit*>(data);
        if (is_sent != 0 || type != SSL3_RT_HEADER || size != SSL3_RT_HEADER_LENGTH) return;
        if (self.is_complete || SSL_is_init_finished(tls) == 0) return;
        const auto* header = static_cast<const unsigned char*>(message);
        self.bytes += header[3] * 256U + header[4];
        if (self.bytes > max_bytes) SSL_set_shutdown(tls, SSL_RECEIVED_SHUTDOWN);
    }
};

// Connects on first use, and reconnects if the server has closed the connection. Only one thread
// may use it at a time.
class TrustedClient::Connection {
  public:
    Connection(WebURL url, bool is_kept) : origin_(std::move(url)), is_kept_(is_kept) {}

    bool can_call(const WebURL& url) const {
        return url.https == origin_.https && url.host == origin_.host && url.port == origin_.port &&
               std::chrono::steady_clock::now() - last_use_ < longest_idle_time;
    }
    WebResponse call(const WebRequest& request, const std::stop_token& cancelled);

  private:
    WebResponse::Failure make_client();
    WebResponse exchange(const WebRequest& request);

    const WebURL origin_;
    const bool is_kept_;
    std::chrono::steady_clock::time_point last_use_;
    bool has_proxy_ = false;
    HeadLimit head_;
    SocketSwitch off_;
    std::unique_ptr<httplib::ClientImpl> client_;  // last: it uses the members above
};

WebResponse::Failure TrustedClient::Connection::make_client() {
    if (origin_.https) {
        auto secure = std::make_unique<httplib::SSLClient>(origin_.host, origin_.port);
        if (!secure->is_valid()) return WebResponse::Failure::untrusted;
        SSL_CTX_set_msg_callback(secure->ssl_context(), &HeadLimit::on_message);
        SSL_CTX_set_msg_callback_arg(secure->ssl_context(), &head_);
        client_ = std::move(secure);
    } else {
        client_ = std::make_unique<httplib::ClientImpl>(origin_.host, origin_.port);
    }
    const std::string proxy_url = proxy_for(origin_);
    has_proxy_ = !proxy_url.empty();
    if (has_proxy_) {
        const auto proxy = HTTPProxy::parse(proxy_url);
        if (!proxy) return WebResponse::Failure::proxy;
        client_->set_proxy(proxy->host, proxy->port);
        client_->set_proxy_basic_auth(proxy->user, proxy->password);
    }
    client_->set_socket_options([this](int socket) { off_.attach(socket); });
    client_->set_tcp_nodelay(true);
    client_->set_url_encode(false);
    client_->set_keep_alive(is_kept_);
    return WebResponse::Failure::none;
}

WebResponse TrustedClient::Connection::exchange(const WebRequest& request) {
    if (!client_) {
        const WebResponse::Failure failure = make_client();
        if (failure != WebResponse::Failure::none) return {failure};
    }
    head_ = {};
    const WebURL& url = request.url;
    const std::chrono::milliseconds time_limit(request.time_limit_ms);
    client_->set_connection_timeout(time_limit);
    client_->set_read_timeout(time_limit);
    client_->set_write_timeout(time_limit);

    WebResponse result;
    httplib::Request message;
    message.method = request.method;
    message.path = url.target;
    message.body = request.body;
    message.headers.emplace("Host", url.authority());
    for (const auto& [name, value] : request.headers) message.headers.emplace(name, value);
    message.response_handler = [&](const httplib::Response& response) {
        head_.is_complete = true;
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
    const bool is_complete = client_->send(message, response, error);
    // httplib does not call response_handler for a 204 response.
    if (is_complete) result.status = response.status;
    if (!is_complete && (result.status == 0 || request.read_body)) {
        return {failure_of(error, has_proxy_)};
    }
    return result;
}

WebResponse TrustedClient::Connection::call(const WebRequest& request,
                                            const std::stop_token& cancelled) {
    using Failure = WebResponse::Failure;
    using std::chrono::steady_clock;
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
    // Shut the socket down on every check, because the call may not have opened its socket yet, or
    // may go on to try another address.
    while (call.wait_for(check_interval) != std::future_status::ready) {
        if (reason_to_stop() != Failure::none) off_.shut_down();
    }
    WebResponse response = call.get();
    if (response.failure != Failure::none && reason_to_stop() != Failure::none) {
        response.failure = reason_to_stop();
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
