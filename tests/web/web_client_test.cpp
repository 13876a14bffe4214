#include "common/web/web_client.h"

#include <arpa/inet.h>
#include <doctest/doctest.h>
#include <netdb.h>
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>

#include "common/runtime/file_descriptor.h"
#include "common/web/proxy.h"
#include "common/web/trusted_client.h"
#include "common/web/web_push.h"
#include "tests/support/temporary_directory.h"

namespace gavel {
namespace {

using Failure = WebResponse::Failure;
using std::chrono::steady_clock;

const auto sigpipe_is_ignored = std::signal(SIGPIPE, SIG_IGN);
const int no_proxy_is_inherited = ::unsetenv("https_proxy") + ::unsetenv("HTTPS_PROXY") +
                                  ::unsetenv("no_proxy") + ::unsetenv("NO_PROXY");

// The client of this run of the test case, which runs once with each.
auto each_client() {
    auto* call = &call_web;
    SUBCASE("call_web") {}
    SUBCASE("call_trusted_server") {
        call = &call_trusted_server;
    }
    return [call](const WebRequest& request, const std::stop_token& cancelled = {}) {
        return call(request, cancelled);
    };
}

class Variable {
  public:
    Variable(const char* name, const std::string& value) : name_(name) {
        ::setenv(name, value.c_str(), 1);
    }
    ~Variable() { ::unsetenv(name_); }
    Variable(const Variable&) = delete;
    Variable& operator=(const Variable&) = delete;

  private:
    const char* name_;
};

// Listens on a port of 127.0.0.1 and serves one connection at a time on its own thread.
class OneServer {
  public:
    using Serve = std::function<void(int socket)>;

    explicit OneServer(Serve serve, int connections = 1)
        : listener_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        auto* const any = reinterpret_cast<sockaddr*>(&address);
        REQUIRE(::bind(listener_.get(), any, size) == 0);
        REQUIRE(::listen(listener_.get(), 4) == 0);
        REQUIRE(::getsockname(listener_.get(), any, &size) == 0);
        port_ = ntohs(address.sin_port);
        thread_ = std::thread([this, connections, serve = std::move(serve)] {
            for (int i = 0; i < connections; ++i) {
                const FileDescriptor client(::accept(listener_.get(), nullptr, nullptr));
                if (client.valid()) serve(client.get());
            }
        });
    }
    ~OneServer() {
        ::shutdown(listener_.get(), SHUT_RDWR);
        thread_.join();
    }
    OneServer(const OneServer&) = delete;
    OneServer& operator=(const OneServer&) = delete;

    std::string authority() const { return "127.0.0.1:" + std::to_string(port_); }

    WebRequest request(const std::string& scheme = "http",
                       const std::string& host = "127.0.0.1") const {
        WebRequest request;
        request.url =
            WebURL::parse(scheme + "://" + host + ":" + std::to_string(port_) + "/hook?k=%41");
        request.headers = {{"webhook-id", "msg_1"}};
        request.body = "{}";
        request.time_limit_ms = 20'000;
        request.allow_private = true;
        return request;
    }

  private:
    FileDescriptor listener_;
    std::uint16_t port_ = 0;
    std::thread thread_;
};

std::string receive(int socket) {
    std::array<char, 4096> buffer;
    const auto count = ::recv(socket, buffer.data(), buffer.size(), 0);
    return {buffer.data(), count > 0 ? static_cast<std::size_t>(count) : 0};
}

// Reads the whole request, since a connection that is closed with unread bytes loses the answer.
std::string receive_request(int socket) {
    std::string request;
    while (!request.ends_with("{}")) {
        const std::string part = receive(socket);
        if (part.empty()) break;
        request += part;
    }
    return request;
}

bool send_text(int socket, const std::string& text) {
    return ::send(socket, text.data(), text.size(), MSG_NOSIGNAL) > 0;
}

OneServer::Serve answering(const std::string& text) {
    return [text](int socket) {
        receive_request(socket);
        send_text(socket, text);
    };
}

// Sends `begin`, then `repeated` until the client hangs up, at intervals of `interval_ms`.
OneServer::Serve endless(const std::string& begin, const std::string& repeated,
                         int interval_ms = 0) {
    return [=](int socket) {
        receive(socket);
        send_text(socket, begin);
        pollfd client{socket, POLLRDHUP, 0};
        while (send_text(socket, repeated) && ::poll(&client, 1, interval_ms) == 0) {
        }
    };
}

void wait_for_end(int socket) {
    while (!receive(socket).empty()) {
    }
}

TEST_CASE("the server gets the request as it was given, and the caller the answer") {
    const auto call = each_client();
    std::string received;
    {
        const OneServer server([&](int socket) {
            received = receive_request(socket);
            send_text(socket, "HTTP/1.1 201 Created\r\nContent-Length: 4\r\n\r\nbody");
        });
        WebRequest request = server.request();
        request.read_body = true;
        const auto answer = call(request);
        CHECK(answer.failure == Failure::none);
        CHECK(answer.status == 201);
        CHECK(answer.body == "body");
    }
    CHECK(received.starts_with("POST /hook?k=%41 HTTP/1.1\r\n"));
    for (const char* header :
         {"\r\nHost: 127.0.0.1:", "\r\nContent-Length: 2\r\n", "\r\nwebhook-id: msg_1\r\n"}) {
        CHECK(received.find(header) != std::string::npos);
    }
    const OneServer server(answering("HTTP/1.1 204 No Content\r\n\r\n"));
    CHECK(call(server.request()).status == 204);
}

TEST_CASE("a redirect is not followed") {
    const auto call = each_client();
    const OneServer server(
        answering("HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\n\r\n"));
    CHECK(call(server.request()).status == 302);
}

TEST_CASE("a private address is called only if that is allowed, also under a name") {
    for (const char* host : {"127.0.0.1", "localhost"}) {
        CAPTURE(host);
        const OneServer server(answering("HTTP/1.1 200 OK\r\n\r\n"));
        WebRequest request = server.request("http", host);
        request.allow_private = false;
        CHECK(call_web(request).failure == Failure::private_address);
        request.allow_private = true;
        CHECK(call_web(request).status == 200);
    }
}

TEST_CASE("the time limit holds for silent servers and for servers that send byte by byte") {
    const auto call = each_client();
    const std::pair<const char*, OneServer::Serve> rows[] = {
        {"http", wait_for_end},
        {"http", endless("HTTP/1.1 200 OK\r\nX: ", "x", 20)},
        {"http", endless("", "HTTP/1.1 100 Continue\r\n\r\n", 20)},
        {"https", wait_for_end},
        {"https", endless("\x16\x03\x03\x30", "\x02", 20)},  // a long record of the handshake
    };
    for (const auto& [scheme, serve] : rows) {
        const OneServer server(serve);
        WebRequest request = server.request(scheme);
        request.time_limit_ms = 200;
        const auto began = steady_clock::now();
        CHECK(call(request).failure == Failure::timed_out);
        CHECK(steady_clock::now() - began < std::chrono::seconds(5));
    }
}

TEST_CASE("an answer that is too long is a failure, and a long body is not read") {
    const auto call = each_client();
    const std::string line(1'000'000, 'x');
    for (const auto& serve :
         {endless("HTTP/1.1 200 ", line), endless("HTTP/1.1 200 OK\r\nX: ", line),
          answering("HTTP/1.1 200 " + line + "\r\n\r\n"),
          endless("HTTP/1.1 200 OK\r\n", "X: x\r\n"),
          endless("", "HTTP/1.1 100 Continue\r\n\r\n")}) {
        const OneServer server(serve);
        CHECK(call(server.request()).failure == Failure::broken);
    }
    const OneServer server(endless("HTTP/1.1 200 OK\r\n\r\n", line));
    CHECK(call(server.request()).status == 200);
    const OneServer other(endless("HTTP/1.1 200 OK\r\n\r\n", line));
    WebRequest request = other.request();
    request.read_body = true;
    CHECK(call(request).failure == Failure::broken);
}

TEST_CASE("a cancelled call ends soon") {
    const auto call = each_client();
    const OneServer server(wait_for_end);
    std::stop_source stopping;
    std::thread other([&] { stopping.request_stop(); });
    CHECK(call(server.request(), stopping.get_token()).failure == Failure::cancelled);
    other.join();
}

TEST_CASE("text that is not HTTP is a failure") {
    const auto call = each_client();
    for (const char* text : {"", "HTTP/1.1 2", "SSH-2.0-OpenSSH\r\n\r\n", "HTTP/1.1 xx\r\n\r\n"}) {
        CAPTURE(text);
        const OneServer server(answering(text));
        CHECK(call(server.request()).failure == Failure::broken);
    }
}

// Has a certificate for localhost.
class TLSServer {
  public:
    TLSServer() {
        const std::string key = folder_.file("key.pem");
        const std::string command =
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2"
            " -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout " +
            key + " -out " + certificate() + " 2>/dev/null";
        REQUIRE(std::system(command.c_str()) == 0);
        REQUIRE(SSL_CTX_use_certificate_chain_file(context_.get(), certificate().c_str()) == 1);
        REQUIRE(SSL_CTX_use_PrivateKey_file(context_.get(), key.c_str(), SSL_FILETYPE_PEM) == 1);
    }

    std::string certificate() const { return folder_.file("certificate.pem"); }

    // From now on, the server shows its certificate with an end in the past.
    void expire() const {
        X509* const shown = SSL_CTX_get0_certificate(context_.get());
        REQUIRE(X509_gmtime_adj(X509_getm_notAfter(shown), -60) != nullptr);
        REQUIRE(X509_sign(shown, SSL_CTX_get0_privatekey(context_.get()), EVP_sha256()) > 0);
        const std::unique_ptr<BIO, decltype(&BIO_free)> file(
            BIO_new_file(certificate().c_str(), "w"), &BIO_free);
        REQUIRE(PEM_write_bio_X509(file.get(), shown) == 1);
    }

    OneServer::Serve answering(const std::string& answer = "HTTP/1.1 200 OK\r\n\r\n") const {
        return [this, answer](int socket) {
            const std::unique_ptr<SSL, decltype(&SSL_free)> tls(SSL_new(context_.get()), &SSL_free);
            SSL_set_fd(tls.get(), socket);
            if (SSL_accept(tls.get()) != 1) return;
            for (std::string request; !request.ends_with("{}");) {
                std::array<char, 4096> buffer;
                const int count = SSL_read(tls.get(), buffer.data(), 4096);
                if (count <= 0) return;
                request.append(buffer.data(), static_cast<std::size_t>(count));
            }
            SSL_write(tls.get(), answer.data(), static_cast<int>(answer.size()));
        };
    }

    // A proxy that is itself the other end of the tunnel.
    OneServer::Serve behind_proxy(std::string& asked) const {
        return [this, &asked](int socket) {
            asked = receive(socket);
            send_text(socket, "HTTP/1.1 200 Connection established\r\n\r\n");
            answering("HTTP/1.1 202 Accepted\r\n\r\n")(socket);
        };
    }

  private:
    testing::TemporaryDirectory folder_;
    std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context_{SSL_CTX_new(TLS_method()),
                                                               &SSL_CTX_free};
};

TEST_CASE("a header line of 5 KB is accepted") {
    const auto call = each_client();
    const TLSServer tls;
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    const std::string body(30'000, 'b');
    const std::string answer =
        "HTTP/1.1 200 OK\r\nContent-Security-Policy: " + std::string(5 * 1024, 'x') +
        "\r\nContent-Length: 30000\r\n\r\n" + body;
    for (const bool read_body : {false, true}) {
        for (const std::string scheme : {"http", "https"}) {
            const OneServer server(scheme == "http" ? answering(answer) : tls.answering(answer));
            WebRequest request = server.request(scheme, "localhost");
            request.read_body = read_body;
            const WebResponse response = call(request);
            CHECK(response.status == 200);
            CHECK(response.body == (read_body ? body : ""));
        }
    }
}

TEST_CASE("a head or a body that is too long is a failure with TLS, too") {
    const auto call = each_client();
    const TLSServer tls;
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    const std::string text(200'000, 'x');
    std::string lines;
    while (lines.size() < text.size()) lines += "X: " + std::string(1000, 'x') + "\r\n";
    for (const std::string& answer :
         {"HTTP/1.1 200 " + text + "\r\n\r\n", "HTTP/1.1 200 OK\r\n" + lines + "\r\n",
          "HTTP/1.1 200 OK\r\nContent-Length: 200000\r\n\r\n" + text}) {
        const OneServer server(tls.answering(answer));
        WebRequest request = server.request("https", "localhost");
        request.read_body = true;
        CHECK(call(request).failure == Failure::broken);
    }
}

TEST_CASE("a proxy is asked for the checked address, and the certificate must be the name's") {
    const TLSServer tls;
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    for (const std::string host : {"localhost", "127.0.0.1"}) {
        const OneServer receiver(wait_for_end);
        const WebRequest request = receiver.request("https", host);
        const std::string port = std::to_string(request.url.port);
        std::string asked;
        {
            const OneServer proxy(tls.behind_proxy(asked));
            const Variable variable("HTTPS_PROXY", "http://" + proxy.authority());
            const WebResponse response = call_web(request);
            CHECK(response.status == (host == "localhost" ? 202 : 0));
            CHECK(response.failure == (host == "localhost" ? Failure::none : Failure::other_host));
        }
        CHECK((asked.starts_with("CONNECT 127.0.0.1:" + port + " ") ||
               asked.starts_with("CONNECT [::1]:" + port + " ")));
        CHECK(asked.find("localhost") == std::string::npos);
        CHECK(asked.find("webhook-id") == std::string::npos);
    }
}

TEST_CASE("a proxy is not asked for a private address") {
    std::string asked;
    {
        const OneServer receiver(wait_for_end);
        const OneServer proxy([&asked](int socket) { asked = receive(socket); });
        const Variable variable("HTTPS_PROXY", proxy.authority());
        WebRequest request = receiver.request("https", "localhost");
        request.allow_private = false;
        CHECK(call_web(request).failure == Failure::private_address);
    }
    CHECK(asked.empty());
}

TEST_CASE("a proxy gets its password") {
    const auto call = each_client();
    const TLSServer tls;
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    std::string asked;
    {
        const OneServer receiver(wait_for_end);
        const OneServer proxy(tls.behind_proxy(asked));
        const Variable variable("https_proxy", "http://ann:p%40ss@" + proxy.authority());
        CHECK(call(receiver.request("https", "localhost")).status == 202);
    }
    CHECK(asked.find("Proxy-Authorization: Basic YW5uOnBAc3M=\r\n") != std::string::npos);
}

TEST_CASE("a proxy's refusal is not the receiver's answer") {
    const auto call = each_client();
    for (const std::string& reason : {std::string("Gone"), std::string(1'000'000, 'x')}) {
        const OneServer receiver(wait_for_end);
        const OneServer proxy([&reason](int socket) {
            receive(socket);
            send_text(socket, "HTTP/1.1 410 " + reason + "\r\nContent-Length: 0\r\n\r\n");
        });
        const Variable variable("HTTPS_PROXY", proxy.authority());
        const WebResponse response = call(receiver.request("https"));
        CHECK(response.failure == Failure::proxy);
        CHECK(response.status == 0);
    }
}

TEST_CASE("the proxy is for https, except for the hosts in NO_PROXY") {
    const Variable proxy("HTTPS_PROXY", "proxy:3128");
    const Variable exempt("NO_PROXY", "Example.com, .example.org,192.0.2.0/24,::1");
    for (const char* url : {"http://example.net", "https://example.com", "https://a.example.com",
                            "https://example.org", "https://192.0.2.7", "https://[::1]"}) {
        CHECK_MESSAGE(proxy_for(WebURL::parse(url)) == "", url);
    }
    for (const char* url : {"https://example.net", "https://anexample.com", "https://192.0.3.7"}) {
        CHECK_MESSAGE(proxy_for(WebURL::parse(url)) == "proxy:3128", url);
    }
    const Variable all("no_proxy", "*");
    CHECK(proxy_for(WebURL::parse("https://example.net")) == "");
}

TEST_CASE("a server must have a trusted certificate for the host of the URL") {
    const auto call = each_client();
    const TLSServer tls;
    const std::string certificate = tls.certificate();
    const auto serve = tls.answering();
    struct Row {
        std::string trusted;
        std::string host;
        Failure failure;
    };
    for (const auto& row : {Row{certificate, "localhost", Failure::none},
                            Row{certificate, "127.0.0.1", Failure::other_host},
                            Row{"/dev/null", "localhost", Failure::unknown_authority}}) {
        CAPTURE(row.trusted);
        CAPTURE(row.host);
        ::setenv("SSL_CERT_FILE", row.trusted.c_str(), 1);
        const OneServer server(serve);
        CHECK(call(server.request("https", row.host)).failure == row.failure);
        ::unsetenv("SSL_CERT_FILE");
    }
    const OneServer server([](int socket) {
        receive(socket);
        send_text(socket, "HTTP/1.1 400 Bad Request\r\n\r\n");
    });
    CHECK(call(server.request("https")).failure == Failure::no_tls);
}

TEST_CASE("an expired certificate is named as the cause") {
    const auto call = each_client();
    const TLSServer tls;
    tls.expire();
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    const OneServer server(tls.answering());
    CHECK(call(server.request("https", "localhost")).failure == Failure::expired);
}

TEST_CASE("the authorities are read once, and again after their file has changed") {
    const auto call = each_client();
    const TLSServer tls;
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    const OneServer server(tls.answering(), 3);
    const WebRequest request = server.request("https", "localhost");
    CHECK(call(request).status == 200);
    const auto written = std::filesystem::last_write_time(tls.certificate());
    std::filesystem::resize_file(tls.certificate(), 0);
    std::filesystem::last_write_time(tls.certificate(), written);
    CHECK(call(request).status == 200);
    std::filesystem::last_write_time(tls.certificate(), written + std::chrono::seconds(1));
    CHECK(call(request).failure == Failure::unknown_authority);
}

TEST_CASE("a closed port and an unknown name are failures") {
    const auto call = each_client();
    WebRequest request = OneServer(wait_for_end).request();
    CHECK(call(request).failure == Failure::unreachable);
    request.url = WebURL::parse("http://a..b/");
    CHECK(call(request).failure == Failure::not_found);
}

TEST_CASE("a URL has a host, a port and a target") {
    struct Row {
        const char* text;
        bool https;
        const char* host;
        int port;
        const char* target;
        const char* authority;
    };
    const Row rows[] = {
        {"https://example.com", true, "example.com", 443, "/", "example.com"},
        {"https://example.com/hook?k=1", true, "example.com", 443, "/hook?k=1", "example.com"},
        {"https://example.com?k=/1", true, "example.com", 443, "/?k=/1", "example.com"},
        {"http://example.com:8080/", false, "example.com", 8080, "/", "example.com:8080"},
        {"http://example.com:443/", false, "example.com", 443, "/", "example.com:443"},
        {"https://example.com:443/", true, "example.com", 443, "/", "example.com"},
        {"http://[2001:db8::1]/a", false, "2001:db8::1", 80, "/a", "[2001:db8::1]"},
        {"http://[::1]:81/a", false, "::1", 81, "/a", "[::1]:81"},
        {"http://192.0.2.7/a:b", false, "192.0.2.7", 80, "/a:b", "192.0.2.7"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.text);
        const auto url = WebURL::parse(row.text);
        CHECK(url.https == row.https);
        CHECK(url.host == row.host);
        CHECK(url.port == row.port);
        CHECK(url.target == row.target);
        CHECK(url.authority() == row.authority);
    }
}

TEST_CASE("a text that is not the URL of a web server is refused") {
    for (const char* text :
         {"", "example.com", "ftp://example.com", "HTTPS://example.com", "https://",
          "https:///path", "https://user@example.com/", "https://user:secret@example.com/",
          "https://example.com/#part", "https://example.com/a b", "https://example.com/\r\nX: y",
          "https://exa mple.com/", "https://example.com:0/", "https://example.com:99999/",
          "https://example.com:x/", "https://[::1/", "https://\xc3\xa4.example/"}) {
        CAPTURE(text);
        CHECK_THROWS_AS(WebURL::parse(text), std::invalid_argument);
    }
}

// A port that ignores new connections, since its queue is full.
struct SilentPort {
    FileDescriptor listener;
    FileDescriptor waiting;
    bool exists = false;

    SilentPort(const char* address, std::uint16_t port) {
        addrinfo* found = nullptr;
        if (::getaddrinfo(address, std::to_string(port).c_str(), nullptr, &found) != 0) return;
        listener = FileDescriptor(::socket(found->ai_family, SOCK_STREAM, 0));
        waiting = FileDescriptor(::socket(found->ai_family, SOCK_STREAM, 0));
        exists = ::bind(listener.get(), found->ai_addr, found->ai_addrlen) == 0 &&
                 ::listen(listener.get(), 0) == 0 &&
                 ::connect(waiting.get(), found->ai_addr, found->ai_addrlen) == 0;
        ::freeaddrinfo(found);
    }
};

TEST_CASE("a trusted server that takes no connection in time cannot be reached") {
    const OneServer other(wait_for_end);
    WebRequest request = other.request("http", "127.0.0.2");
    request.time_limit_ms = 500;
    const SilentPort silent("127.0.0.2", request.url.port);
    REQUIRE(silent.exists);
    CHECK(call_trusted_server(request).failure == Failure::unreachable);
}

TEST_CASE("silent IPv6 addresses do not keep a request from the IPv4 address") {
    const OneServer server(answering("HTTP/1.1 201 Created\r\n\r\n"));
    const WebRequest request = server.request("http", "localhost");
    const SilentPort silent("::1", request.url.port);
    WARN_MESSAGE(silent.exists, "this machine has no IPv6");
    CHECK(call_addresses({"::1", "::1", "::1", "::1", "::1", "127.0.0.1"}, request).status == 201);
}

TEST_CASE("a silent address leaves time for the next one of its family") {
    const OneServer server(answering("HTTP/1.1 201 Created\r\n\r\n"));
    WebRequest request = server.request("http", "localhost");
    request.time_limit_ms = 5'000;
    const SilentPort silent("127.0.0.2", request.url.port);
    REQUIRE(silent.exists);
    CHECK(call_addresses({"127.0.0.2", "127.0.0.1"}, request).status == 201);
}

TEST_CASE("after a silent IPv6 address, a proxy is asked for an IPv4 address") {
    const TLSServer tls;
    const Variable trust("SSL_CERT_FILE", tls.certificate());
    std::string asked;
    {
        int connection = 0;
        const OneServer proxy(
            [&](int socket) {
                if (++connection == 2) return tls.behind_proxy(asked)(socket);
                wait_for_end(socket);
            },
            2);
        const Variable variable("HTTPS_PROXY", proxy.authority());
        WebRequest request = proxy.request("https", "localhost");
        request.time_limit_ms = 5'000;
        CHECK(call_addresses({"::1", "::1", "127.0.0.1"}, request).status == 202);
    }
    CHECK(asked.starts_with("CONNECT 127.0.0.1:"));
}

TEST_CASE("Retry-After is a number of seconds or a date, and has a limit") {
    for (const auto& row : {std::pair{"120", 120},
                            {"soon", 0},
                            {"99999999", 86'400},
                            {"Fri, 31 Dec 2100 23:59:59 GMT", 86'400},
                            {"Fri, 31 Dec 1999 23:59:59 GMT", 0}}) {
        const OneServer server(
            answering(std::string("HTTP/1.1 429 No\r\nRetry-After: ") + row.first + "\r\n\r\n"));
        CHECK(call_web(server.request()).retry_after_seconds == row.second);
    }
}

TEST_CASE("each push service has its own token, for six hours") {
    const PushKey key("a secret");
    PushSender sender(key, "mailto:ann@example.org");
    const auto token = [&sender](const char* url, std::int64_t hours) {
        return sender.authorization(WebURL::parse(url), 1'700'000'000 + hours * 3'600);
    };
    const std::string first = token("https://a.example/1", 0);
    CHECK(token("https://b.example/1", 0) != first);
    CHECK(token("https://a.example/2", 5) == first);
    CHECK(token("https://a.example/1", 6) != first);
}

}  // namespace
}  // namespace gavel
