#include "common/http/server/request_guard.h"

#include <algorithm>

#include "common/http/headers.h"
#include "common/http/routing/router.h"
#include "common/http/tls/tls_mode.h"
#include "common/http/url.h"

namespace gavel {
namespace {

// A client whose proxy gives no readable address. It counts as public.
constexpr std::string_view unknown_client = "unknown";

// "https://example.org:8443" has the host "example.org:8443".
std::string_view host_of_origin(std::string_view origin) {
    const auto scheme = origin.find("://");
    return scheme == std::string_view::npos ? std::string_view() : origin.substr(scheme + 3);
}

bool comes_from_another_site(const Headers& headers, const std::string& public_origin) {
    const auto origin = headers.find("Origin");
    if (origin && !public_origin.empty() && equal_ignoring_case(*origin, public_origin)) {
        return false;
    }
    if (const auto site = headers.find("Sec-Fetch-Site")) {
        return *site != "same-origin" && *site != "none";
    }
    if (!origin) return false;
    const auto host = host_of_origin(*origin);
    return host.empty() || !equal_ignoring_case(host, headers.find("Host").value_or(""));
}

// Joins the fields, since several with one name are one list (RFC 9110, section 5.3).
std::string forwarded_for(const Headers& headers) {
    std::string list;
    for (const auto& [name, value] : headers) {
        if (!equal_ignoring_case(name, "X-Forwarded-For")) continue;
        if (!list.empty()) list += ',';
        list += value;
    }
    return list;
}

}  // namespace

bool RequestGuard::is_own_name(std::string_view host) const {
    std::string_view name = split_host_port(host).host;
    if (name.ends_with('.')) name.remove_suffix(1);
    return !is_public_name(name) ||
           (!options_.public_host.empty() && equal_ignoring_case(name, options_.public_host));
}

std::string RequestGuard::client_of(const JSONRequest& request) const {
    std::string_view client = request.peer();
    const std::string forwarded = forwarded_for(request.headers());
    std::string_view chain = forwarded;
    // Each proxy appends the address of its client. Go back from the connection to the first
    // address that is no trusted proxy.
    bool is_trusted = request.is_from_service() || options_.trusted_proxies.contains(client);
    if (chain.empty() && is_trusted) client = unknown_client;
    while (!chain.empty() && is_trusted) {
        const auto comma = chain.rfind(',');
        const auto last = chain.substr(comma == std::string_view::npos ? 0 : comma + 1);
        client = address_in(without_outer_blanks(last)).value_or(unknown_client);
        chain = chain.substr(0, comma == std::string_view::npos ? 0 : comma);
        is_trusted = options_.trusted_proxies.contains(client);
    }
    return client_id_of(client);
}

bool RequestGuard::is_for_public_name(const JSONRequest& request) const {
    std::string_view name = split_host_port(request.header("Host").value_or("")).host;
    if (name.ends_with('.')) name.remove_suffix(1);
    return equal_ignoring_case(name, options_.public_host) && is_public_name(name);
}

bool RequestGuard::is_from_outside(const JSONRequest& request) const {
    if (options_.is_for_services) return false;
    return request.header("X-Forwarded-For") || request.header("Forwarded") ||
           request.header("X-Real-IP") || is_for_public_name(request) ||
           (is_public(request.peer()) && !options_.own_address.contains(request.peer()));
}

void RequestGuard::check(JSONRequest& request) const {
    const Headers& headers = request.headers();
    const bool is_forwarded = headers.find("X-Forwarded-For").has_value();
    request.set_client(is_forwarded ? client_of(request) : client_id_of(request.peer()));
    if (request.caller().is_house && request.is_from_service()) {
        const auto named = address_in(headers.find(house_client_header).value_or(""));
        if (named) request.set_client(client_id_of(*named));
    }
    if (is_health_check(request.path())) return;
    const auto host = headers.find("Host").value_or("");
    if (!options_.open_to_all && !host.empty() && !is_own_name(host) &&
        !headers.find(process_header)) {
        throw HTTPError(421, "unknown host name in Host; set PUBLIC_URL if it is this server's");
    }
    check_site(request);
    // A frontend with a wrong secret is misconfigured. It is not refused, but all of its requests
    // count as one client's.
    if (is_forwarded && !options_.open_to_all && !headers.find(cluster_token_header) &&
        !options_.trusted_proxies.contains(request.peer())) {
        throw HTTPError(
            400, "X-Forwarded-For comes from an unknown proxy; add its address to TRUSTED_PROXIES");
    }
    if (!request.is_from_service()) check_client(request);
}

void RequestGuard::check_plain(const JSONRequest& request) const {
    if (is_health_check(request.path()) || request.path() == "/metrics") return;
    if (!options_.is_for_services && !request.header(cluster_token_header)) return;
    throw HTTPError({403, tls_required_code},
                    "this process has CLUSTER_TLS=require, so calls from other machines need TLS; "
                    "use a gavel command, upgrade the caller, or remove its CLUSTER_TLS=off");
}

void RequestGuard::check_site(const JSONRequest& request) const {
    const Headers& headers = request.headers();
    if (options_.is_for_services) {
        if (!headers.find("Origin") && !headers.find("Sec-Fetch-Site")) return;
        throw HTTPError(403, "this port is for services; browsers use the gateway or the frontend");
    }
    const bool is_write = !is_read(request.method()) && request.method() != "OPTIONS";
    if (!is_write || !comes_from_another_site(headers, options_.public_origin)) return;
    const auto& exempt = options_.cross_site_paths;
    if (std::find(exempt.begin(), exempt.end(), request.path()) != exempt.end()) return;
    if (cors_origin(request).empty()) {
        throw HTTPError(403,
                        "request from a page of another site; set PUBLIC_URL if the page is this "
                        "server's, or CORS_ORIGINS");
    }
    if (!bearer_token(headers).value_or("").starts_with(token_prefix) &&
        request.caller().name.empty()) {
        throw HTTPError(403,
                        "a write from a page of another site must send a user's token in "
                        "Authorization, not a cookie or ADMIN_TOKEN");
    }
}

void RequestGuard::check_client(const JSONRequest& request) const {
    if (options_.serves_internet) {
        if (options_.is_for_services && request.path() != "/metrics") require_from_service(request);
    } else if (!options_.open_to_all &&
               (is_public(request.client()) || request.client() == unknown_client)) {
        throw HTTPError(
            403,
            "this server serves private networks only; to serve everybody, set "
            "ACCESS to accounts, tokens or open, as docs/operators/security.md explains");
    }
}

std::string_view RequestGuard::cors_origin(const JSONRequest& request) const {
    const auto& origins = options_.cors_origins;
    const auto origin = request.header("Origin").value_or("");
    const bool is_known = std::any_of(origins.begin(), origins.end(), [&](const auto& known) {
        return equal_ignoring_case(known, origin);
    });
    return is_known ? origin : std::string_view();
}

bool RequestGuard::lacks_client(const JSONRequest& request) const {
    return options_.trusted_proxies.contains(request.peer()) &&
           !request.header("X-Forwarded-For") && !request.is_from_service() &&
           !is_health_check(request.path());
}

}  // namespace gavel
