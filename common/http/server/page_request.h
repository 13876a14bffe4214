#pragma once

#include "common/http/json_request.h"

namespace gavel {

// True for a write that a browser has sent with its sign-in cookie. RequestGuard admits such a
// write only from a page of this server.
inline bool is_from_own_page(const JSONRequest& request) {
    const bool is_browser = request.header("Origin") || request.header("Sec-Fetch-Site");
    return is_browser && !is_read(request.method()) && request.caller().credential &&
           !request.header("Authorization");
}

}  // namespace gavel
