#pragma once

#include <cstdint>
#include <string>

#include "common/http/headers.h"
#include "common/http/json_request.h"

namespace gavel::gateway {

// The `<auction_id>` of the route. Throws HTTPError 404 if it is no id.
std::uint64_t auction_id_of(const JSONRequest& request);

// The path of the same resource at a service behind the gateway. REQUIRES: it begins with /api
std::string path_after_api(const JSONRequest& request);

// Appends the client's query. If a parameter occurs twice, the first occurrence is used, so a
// client cannot override the parameters that the gateway has set.
std::string with_query(std::string target, const JSONRequest& request);

// For the lists whose services call their cursor `before`.
JSONRequest with_after_as_before(JSONRequest request);

// True for `?as_guest=1`: the response must contain only what guests may see, whoever asks. Throws
// HTTPError 400.
bool asks_as_guest(const JSONRequest& request);

// The same request with another caller, for a step that the client's credential must not decide.
JSONRequest from_house(JSONRequest request);
JSONRequest from_nobody(JSONRequest request);

// A copy of only the client's If-None-Match header, for a read that outlives its request.
Headers known_tags(const JSONRequest& request);
// The answer with an ETag of its body; 304 if that is among the `known` tags.
Response with_content_tag(const Headers& known, Response answer);

}  // namespace gavel::gateway
