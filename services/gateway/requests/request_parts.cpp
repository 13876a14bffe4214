#include "services/gateway/requests/request_parts.h"

#include <string_view>

#include "common/base/bytes.h"
#include "common/http/response.h"
#include "common/http/static_files.h"
#include "services/contract/input.h"

namespace gavel::gateway {

std::uint64_t auction_id_of(const JSONRequest& request) {
    const auto id = parse_id(request.path_parameter("auction_id"));
    if (!id) throw HTTPError(404, "auction not found");
    return *id;
}

std::string path_after_api(const JSONRequest& request) {
    return std::string(request.path().substr(std::string_view("/api").size()));
}

std::string with_query(std::string target, const JSONRequest& request) {
    const auto mark = request.target().find('?');
    if (mark != std::string::npos) target += "&" + request.target().substr(mark + 1);
    return target;
}

JSONRequest with_after_as_before(JSONRequest request) {
    if (const auto after = request.query_number("after", INT64_MAX)) {
        const std::string path(request.path());
        request.set_target(with_query(path + "?before=" + std::to_string(*after), request));
    }
    return request;
}

bool asks_as_guest(const JSONRequest& request) {
    return request.query_number("as_guest", 1) == 1U;
}

JSONRequest from_house(JSONRequest request) {
    request.set_caller({.is_house = true});
    return request;
}

JSONRequest from_nobody(JSONRequest request) {
    request.set_caller({});
    return request;
}

Headers known_tags(const JSONRequest& request) {
    Headers known;
    if (const auto tags = request.header("If-None-Match")) {
        known.add("If-None-Match", std::string(*tags));
    }
    return known;
}

Response with_content_tag(const Headers& known, Response answer) {
    const std::string etag = '"' + std::to_string(fnv1a(answer.body)) + '"';
    if (has_current(known, etag)) answer = not_modified();
    answer.headers.set("ETag", etag);
    answer.headers.set("Cache-Control", "no-cache");  // caches must revalidate it
    return answer;
}

}  // namespace gavel::gateway
