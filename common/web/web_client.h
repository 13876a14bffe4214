#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <vector>

#include "common/http/headers.h"

namespace gavel {

// A URL anywhere on the web: "https://host:port/path?query", or with http.
struct WebURL {
    bool https = true;
    std::string host;  // a name, or an IP address without brackets
    std::uint16_t port = 443;
    std::string target = "/";  // path and query

    // The value of the Host header: without the port if it is the scheme's default.
    std::string authority() const;
    // True if nobody on the network can read a request: it has TLS, or stays on this machine.
    bool is_protected() const;

    // Throws std::invalid_argument with the reason, also for a URL with a user name or a fragment.
    static WebURL parse(const std::string& text);
};

struct WebRequest {
    std::string method = "POST";
    WebURL url;
    Headers headers = {};
    std::string body = {};
    std::int64_t time_limit_ms = 0;     // for connection, TLS and response together
    bool allow_private = false;         // also call addresses that is_public() refuses
    bool read_body = false;             // of the response
    std::size_t max_trusted_bytes = 0;  // raises max_body_bytes for call_trusted_server()
};

struct WebResponse {
    enum class Failure : std::uint8_t {
        none,
        not_found,        // the name has no address
        private_address,  // all addresses of the name are private
        unreachable,
        no_tls,             // the handshake has failed, but not because of the certificate
        unknown_authority,  // of the certificate, as are the next three
        expired,
        other_host,
        untrusted,  // for any other reason
        timed_out,
        broken,  // no HTTP, or too long
        cancelled,
        proxy,  // the proxy cannot be reached, or refused the tunnel
    };
    // A longer response is a failure.
    static constexpr std::size_t max_head_bytes = std::size_t{32} * 1024;
    static constexpr std::size_t max_body_bytes = std::size_t{32} * 1024;

    Failure failure = Failure::none;
    int status = 0;  // set if there is no failure
    std::string body = {};
    std::int64_t retry_after_seconds = 0;  // from Retry-After, by call_web(); 0: none
    Headers headers = {};                  // only from trusted servers

    bool is_success() const { return status >= 200 && status < 300; }
};

// Continues a sentence: "it did not answer in time".
const char* to_string(WebResponse::Failure failure);
// True for the failures of the TLS handshake. The server has received no request then.
bool is_failed_handshake(WebResponse::Failure failure);

// Sends one request and blocks until the response, the time limit or the cancellation. The
// resolution of the host's name alone has the time limits of the system's resolver.
//
// The server may be hostile. The call connects only to an address that it has checked, follows no
// redirect, checks the certificate against the system's authorities (SSL_CERT_FILE and SSL_CERT_DIR
// replace them) and reads a limited number of bytes. A proxy (proxy.h) is asked for a tunnel to the
// checked address, never to the name. Any thread. REQUIRES: the process ignores SIGPIPE
WebResponse call_web(const WebRequest& request, const std::stop_token& cancelled = {});

// The second half of call_web(): sends the request once, to the first of these IP addresses that
// takes a connection. An address that stays silent does not use up the time limit.
WebResponse call_addresses(const std::vector<std::string>& addresses, const WebRequest& request,
                           const std::stop_token& cancelled = {});

}  // namespace gavel
