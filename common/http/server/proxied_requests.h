#pragma once

#include "common/http/json_request.h"
#include "common/http/network_address.h"

namespace gavel {

// A frontend adds this header to a request of which is_proxied() is true, and removes it from
// others.
inline constexpr const char* proxied_header = "Gavel-Proxied";

// True if the request came through a trusted reverse proxy, and the proxy does not report that the
// client used plain HTTP. REQUIRES: RequestGuard has checked the request
inline bool is_proxied(const JSONRequest& request) {
    const bool is_from_frontend = request.is_from_service();
    if (is_from_frontend) return request.header(proxied_header).has_value();
    return request.header("X-Forwarded-For") && request.header("X-Forwarded-Proto") != "http" &&
           request.client() != client_id_of(request.peer());
}

}  // namespace gavel
