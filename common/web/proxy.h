#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/web/web_client.h"

namespace gavel {

// The value of https_proxy or HTTPS_PROXY. "" for a URL without TLS, and for a host that no_proxy
// or NO_PROXY exempts. That variable is a comma-separated list of host names (which include their
// subdomains), addresses and networks, or "*".
std::string proxy_for(const WebURL& url);

struct HTTPProxy {
    std::string host;  // a name, or an IP address without brackets
    std::uint16_t port = 0;
    std::string user;
    std::string password;

    // Reads "[http://][user:password@]host[:port]". Nothing for other text.
    static std::optional<HTTPProxy> parse(const std::string& text);

    // Asks for a tunnel to the URL's host (RFC 9110, section 9.3.6), over a blocking socket that is
    // connected to the proxy. Returns false if it refuses, or the socket is shut down meanwhile.
    bool open_tunnel(int socket, const WebURL& url) const;
};

}  // namespace gavel
