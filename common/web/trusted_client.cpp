#include "common/web/trusted_client.h"

#include <fcntl.h>
#include <httplib.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <system_error>
#include <utility>

#include "common/runtime/file_descriptor.h"
#include "common/web/authorities.h"
#include "common/web/connector.h"
#include "common/web/proxy.h"

namespace gavel {
namespace {

constexpr std::chrono::milliseconds check_interval{20};
// Servers and routers drop idle connections, often without notice.
constexpr std::chrono::seconds longest_idle_time{30};

}  // namespace

// httplib's own client tries the addresses of a name one after the other, each for the whole time
// limit, and needs the name server for every connection. This one takes its sockets from `open`.
template <class Client>
class WithOwnSockets : public Client {
  public:
    using Open = std::function<FileDescriptor()>;

    WithOwnSockets(const WebURL& url, Open open)
        : Client(url.host, url.port), open_(std::move(open)) {}

  private:
    bool create_and_connect_socket(typename Client::Socket& opened,
                                   httplib::Error& error) override {
        opened.sock = open_().release();
        if (!opened.is_open()) error = httplib::Error::Connection;
        return opened.is_open();
    }

    Open open_;
};

// Verifies a server's certificate during the handshake, and keeps the result. httplib's own check
// would read all authorities for each client, and does not say why it has failed.
struct CertificateCheck {
    std::string host;
    long result = X509_V_OK;

    static int verify(X509_STORE_CTX* chain, void* data) {
        auto& self = *static_cast<CertificateCheck*>(data);
        X509* const certificate = X509_STORE_CTX_get0_cert(chain);
        const bool is_signed = X509_verify_cert(chain) == 1;
        const bool is_for_host =
            X509_check_ip_asc(certificate, self.host.c_str(), 0) == 1 ||
            X509_check_host(certificate, self.host.data(), self.host.size(), 0, nullptr) == 1;
        if (is_signed && !is_for_host)
            X509_STORE_CTX_set_error(chain, X509_V_ERR_HOSTNAME_MISMATCH);
        self.result = X509_STORE_CTX_get_error(chain);
        return is_signed && is_for_host ? 1 : 0;
    }
};

// Limits the bytes that are read before a response's headers are complete. httplib has no such
// limit, and it matches the status line with a recursive regular expression, so a line of 30,000
// bytes would overflow the stack.
struct HeadLimit {
    static constexpr std::size_t max_bytes = 24 * 1024;  // a head of 7 KB and one full TLS record
    std::size_t bytes = 0;
    bool is_complete = false;

    // Returns false if the head is too long.
    bool count(std::size_t further) { return is_complete || (bytes += further) <= max_bytes; }

    static void on_tls_message(int is_sent, int, int type, const void* message, std::size_t size,
                               SSL* tls, void* data) {
        if (is_sent != 0 || type != SSL3_RT_HEADER || size != SSL3_RT_HEADER_LENGTH) return;
        if (SSL_is_init_finished(tls) == 0) return;
        const auto* header = static_cast<const unsigned char*>(message);
        if (!static_cast<HeadLimit*>(data)->count(header[3] * 256U + header[4])) {
            SSL_set_shutdown(tls, SSL_RECEIVED_SHUTDOWN);
        }
    }
};

// Applies a HeadLimit to a connection without TLS.
class PlainClient : public WithOwnSockets<httplib::ClientImpl> {
  public:
    PlainClient(const WebURL& url, Open open, HeadLimit& head)
        : WithOwnSockets(url, std::move(open)), head_(head) {}

  private:
    class LimitedStream : public httplib::Stream {
      public:
        LimitedStream(httplib::Stream& inner, HeadLimit& head) : inner_(inner), head_(head) {}

        ssize_t read(char* bytes, std::size_t size) override {
            const ssize_t count = inner_.read(bytes, size);
            return count <= 0 || head_.count(static_cast<std::size_t>(count)) ? count : -1;
        }
        ssize_t write(const char* bytes, std::size_t size) override {
            return inner_.write(bytes, size);
        }
        bool is_readable() const override { return inner_.is_readable(); }
        bool is_writable() const override { return inner_.is_writable(); }
        void get_remote_ip_and_port(std::string& ip, int& port) const override {
            inner_.get_remote_ip_and_port(ip, port);
        }
        void get_local_ip_and_port(std::string& ip, int& port) const override {
            inner_.get_local_ip_and_port(ip, port);
        }
        socket_t socket() const override { return inner_.socket(); }

      private:
        httplib::Stream& inner_;
        HeadLimit& head_;
    };

    bool process_socket(const Socket& opened, std::function<bool(httplib::Stream&)> use) override {
        return httplib::detail::process_client_socket(
            opened.sock, read_timeout_sec_, read_timeout_usec_, write_timeout_sec_,
            write_timeout_usec_, [&](httplib::Stream& stream) {
                LimitedStream limited(stream, head_);
                return use(limited);
            });
    }

    HeadLimit& head_;
};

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
class TrustedClient::Connection {
  public:
    Connection(WebURL url, bool is_kept) : origin_(std::move(url)), is_kept_(is_kept) {}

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
    };

    Failure make_client();
    FileDescriptor open_socket();
    WebResponse exchange(const WebRequest& request);
    Failure failure_of(httplib::Error error) const;

    const WebURL origin_;
    const bool is_kept_;
    std::chrono::steady_clock::time_point last_use_;
    std::optional<HTTPProxy> proxy_;
    Progress progress_;
    CertificateCheck certificate_{origin_.host};
    HeadLimit head_;
    SocketSwitch off_;
    std::unique_ptr<httplib::ClientImpl> client_;  // last: it uses the members above
};

WebResponse::Failure TrustedClient::Connection::make_client() {
    const auto open = std::bind_front(&Connection::open_socket, this);
    if (origin_.https) {
        auto secure = std::make_unique<WithOwnSockets<httplib::SSLClient>>(origin_, open);
        SSL_CTX* const context = secure->ssl_context();
        if (context == nullptr || !use_trusted_authorities(context)) return Failure::no_tls;
        secure->enable_server_certificate_verification(false);  // CertificateCheck replaces it
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
        SSL_CTX_set_cert_verify_callback(context, &CertificateCheck::verify, &certificate_);
        SSL_CTX_set_msg_callback(context, &HeadLimit::on_tls_message);
        SSL_CTX_set_msg_callback_arg(context, &head_);
        client_ = std::move(secure);
    } else {
        client_ = std::make_unique<PlainClient>(origin_, open, head_);
    }
    if (const std::string proxy_url = proxy_for(origin_); !proxy_url.empty()) {
        proxy_ = HTTPProxy::parse(proxy_url);
        if (!proxy_) return Failure::proxy;
    }
    client_->set_url_encode(false);
    client_->set_keep_alive(is_kept_);
    return Failure::none;
}

FileDescriptor TrustedClient::Connection::open_socket() {
    auto socket =
        connect_to_host(proxy_ ? proxy_->host : origin_.host, proxy_ ? proxy_->port : origin_.port,
                        progress_.time_limit_ms, progress_.stop.get_token());
    if (!socket) {
        progress_.of_connecting = proxy_ ? Failure::proxy : socket.error();
        return {};
    }
    off_.attach(socket->get());
    // httplib would ignore the proxy's refusal, and read its response without a limit.
    if (proxy_ && !proxy_->open_tunnel(socket->get(), origin_)) {
        progress_.of_connecting = Failure::proxy;
        return {};
    }
    return std::move(*socket);
}

WebResponse::Failure TrustedClient::Connection::failure_of(httplib::Error error) const {
    if (progress_.of_connecting != Failure::none) return progress_.of_connecting;
    return error == httplib::Error::SSLConnection ? failure_of_handshake(certificate_.result)
                                                  : Failure::broken;
}

WebResponse TrustedClient::Connection::exchange(const WebRequest& request) {
    if (!client_) {
        const Failure failure = make_client();
        if (failure != Failure::none) return {failure};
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
        return {failure_of(error)};
    }
    return result;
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
