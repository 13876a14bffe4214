#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/http/network_address.h"

namespace gavel {

// Replaces X-Forwarded-For when a frontend passes on a request of the house, which would otherwise
// count as one from outside.
inline constexpr const char* house_client_header = "Gavel-Forwarded-For";

// Decides whether a request may reach a service, and determines its client's address. Every port
// applies the same rules, in this order:
//
// 1. `Host` is a name of this server, or one that the public DNS cannot resolve: else 421. Without
//    this rule, a web page whose name resolves to this server (DNS rebinding) would have the same
//    origin as the server's own pages. A request with process_header comes from no page.
// 2. A write from a browser comes from a page of this server: else 403. The rule is that of Go's
//    net/http CrossOriginProtection: `Sec-Fetch-Site`, or `Origin` where that is missing. A request
//    with neither header does not come from a browser. Pages from `cors_origins` may write with a
//    token, but not with a cookie. Ports for services refuse all requests of browsers.
//    `cross_site_paths` take the forms of any page.
// 3. `X-Forwarded-For` comes from a trusted proxy or a service of this installation: else 400.
// 4. The client has a private address, or one of this machine: else 403. An address that cannot be
//    read counts as public. With `serves_internet`, every client may use the public ports, but the
//    ports for services need the cluster's secret: else 401.
//
// Immutable; any thread.
class RequestGuard {
  public:
    struct Options {
        std::string public_host = {};    // the host of PUBLIC_URL, without its port; "": none
        std::string public_origin = {};  // PUBLIC_URL as browsers send it: "https://host"
        AddressSet trusted_proxies = AddressSet();
        std::vector<std::string> cors_origins = {};  // other sites whose pages may use the API
        bool open_to_all = false;                    // disables rules 1, 3 and 4
        bool serves_internet = false;                // see rule 4
        bool is_for_services = false;                // the port
        AddressSet own_address = AddressSet();       // BIND_ADDRESS, if it is public
        // Paths to which pages of any site may post, since their routes change nothing.
        std::vector<std::string> cross_site_paths = {};
    };

    RequestGuard() = default;
    explicit RequestGuard(Options options) : options_(std::move(options)) {}

    // Throws HTTPError for a forbidden request. REQUIRES: the request's is_from_service() is known.
    // Sets the request's client (client_id_of()).
    void check(JSONRequest& request) const;
    // For a plain request from another machine, with CLUSTER_TLS=require. Throws HTTPError if it is
    // for a port for services or has the header of the cluster's secret, unless it is a health
    // check or reads the metrics.
    void check_plain(const JSONRequest& request) const;
    bool is_for_services() const { return options_.is_for_services; }

    // The request has reached a port for clients through a proxy or from the Internet. A client
    // cannot remove the headers that its proxy adds. A frontend counts as a proxy.
    bool is_from_outside(const JSONRequest& request) const;
    // `Host` is the public name in PUBLIC_URL, by which no service calls another.
    bool is_for_public_name(const JSONRequest& request) const;
    // Browsers reach this port over HTTPS.
    bool is_behind_tls() const {
        return !options_.is_for_services && options_.public_origin.starts_with("https://");
    }
    const std::string& public_host() const { return options_.public_host; }

    // The value of `Origin` if the request comes from a page that may read answers, by cross-origin
    // resource sharing (CORS); else "". Borrows the request.
    std::string_view cors_origin(const JSONRequest& request) const;
    // Answers depend on `Origin`, so caches must distinguish it.
    bool has_cors_origins() const { return !options_.cors_origins.empty(); }
    // The request comes from a trusted proxy that does not name its client.
    bool lacks_client(const JSONRequest& request) const;

  private:
    bool is_own_name(std::string_view host) const;
    std::string client_of(const JSONRequest& request) const;
    void check_site(const JSONRequest& request) const;
    void check_client(const JSONRequest& request) const;

    Options options_;
};

}  // namespace gavel
