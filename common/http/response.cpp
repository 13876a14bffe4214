#include "common/http/response.h"

#include <cxxabi.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>

#include "common/base/clock.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/http/headers.h"
#include "common/http/invalid_field.h"
#include "common/limits.h"
#include "common/logging/logging.h"

namespace gavel {

const char* reason_phrase(int status) {
    switch (status) {
        case 200: return "OK";
        case 201: return "Created";
        case 204: return "No Content";
        case 303: return "See Other";
        case 304: return "Not Modified";
        case 308: return "Permanent Redirect";
        case 400: return "Bad Request";
        case 401: return "Unauthorized";
        case 403: return "Forbidden";
        case 404: return "Not Found";
        case 405: return "Method Not Allowed";
        case 408: return "Request Timeout";
        case 409: return "Conflict";
        case 410: return "Gone";
        case 412: return "Precondition Failed";
        case 413: return "Content Too Large";
        case 414: return "URI Too Long";
        case 415: return "Unsupported Media Type";
        case 421: return "Misdirected Request";
        case 422: return "Unprocessable Content";
        case 428: return "Precondition Required";
        case 429: return "Too Many Requests";
        case 431: return "Request Header Fields Too Large";
        case 500: return "Internal Server Error";
        case 501: return "Not Implemented";
        case 502: return "Bad Gateway";
        case 503: return "Service Unavailable";
        case 504: return "Gateway Timeout";
        case 505: return "HTTP Version Not Supported";
        default: return "Status";
    }
}

namespace {

using namespace std::string_view_literals;

const char* general_code(int status) {
    switch (status) {
        case 401: return "no_credential";
        case 403: return "forbidden";
        case 404: return "not_found";
        case 405: return "method";
        case 408: return "timeout";
        case 409: return "conflict";
        case 410: return "gone";
        case 412: return "changed";
        case 413:
        case 414:
        case 431: return "too_large";
        case 421: return "unknown_host";
        case 429: return "too_many";
        case 500: return "internal";
        case 502: return "bad_gateway";
        case 503: return "unavailable";
        case 504: return "no_answer";
        default: return "invalid";
    }
}

std::string code_of(const Response& response) {
    return std::string(response.headers.find(error_header).value_or(general_code(response.status)));
}

// RFC 9110, section 5.6.7. Rendered once a second.
const std::string& http_date(std::int64_t now_s) {
    thread_local std::int64_t rendered_s = -1;
    thread_local std::string text;
    if (now_s != rendered_s) {
        text = utc_text(now_s, "%a, %d %b %Y %H:%M:%S GMT");
        rendered_s = now_s;
    }
    return text;
}

// The value of time_header. Rendered once a millisecond.
const std::string& time_header_value(std::int64_t now_ms) {
    thread_local std::int64_t rendered_ms = -1;
    thread_local std::string text;
    if (now_ms != rendered_ms) {
        text = unix_seconds_text(now_ms * 1000);
        rendered_ms = now_ms;
    }
    return text;
}

}  // namespace

ErrorStatus::ErrorStatus(int general)
    : status(general),
      code(general_code(general)),
      is_in_body(general != 400 && general != 404 && general != 405 && general != 409) {}

HTTPError::HTTPError(Response refusal)
    : std::runtime_error(refusal.body),
      status_(refusal.status),
      refusal_(std::make_shared<const Response>(std::move(refusal))) {}

void append_status_line(std::string& out, int status) {
    append_number(out += "HTTP/1.1 "sv, status);
    out += ' ';
    out += reason_phrase(status);
}

void append_response_head(std::string& out, const Response& response, const HeadOptions& options) {
    constexpr std::size_t usual_head_bytes = 320;
    const bool has_content = response.status != 204 && response.status != 304;
    out.reserve(out.size() + usual_head_bytes);
    append_status_line(out, response.status);
    append_field(out, "Date", http_date(options.unix_us / 1'000'000));
    append_fields(out, response.headers);
    if (!response.headers.find(time_header)) {
        append_field(out, time_header, time_header_value(options.unix_us / 1000));
    }
    if (response.status >= 400 && !response.headers.find(error_header)) {
        append_field(out, error_header, general_code(response.status));
    }
    if (has_content && !response.headers.find("Content-Type")) {
        out += "\r\nContent-Type: application/json"sv;
    }
    if (has_content && !response.stream) {
        append_number(out += "\r\nContent-Length: "sv, response.body.size());
    }
    if (options.chunked) append_field(out, "Transfer-Encoding", "chunked");
    if (!options.request_id.empty()) append_field(out, "X-Request-Id", options.request_id);
    if (!options.keep_alive) {
        append_field(out, "Connection", "close");
    } else if (options.http_1_0) {
        append_field(out, "Connection", "keep-alive");
    }
    out += head_end;
}

static_assert(sizeof(JSONResponse) == sizeof(Response), "a Response may be sliced from it");
static_assert(sizeof(StreamingResponse) == sizeof(Response), "a Response may be sliced from it");

JSONResponse::JSONResponse(int code, const nlohmann::json& object) {
    status = code;
    body = json_text(object);
}

JSONResponse JSONResponse::rendered(int code, std::string text) {
    JSONResponse response;
    response.status = code;
    response.body = std::move(text);
    return response;
}

JSONResponse JSONResponse::error(ErrorStatus status, std::string_view message) {
    std::string text = R"({"error":)";
    append_json_string(text, message);
    if (status.is_in_body) {
        text += R"(,"code":")"sv;
        text += status.code;
        text += '"';
    }
    text += '}';
    auto response = rendered(status.status, std::move(text));
    response.headers.set(error_header, status.code);
    return response;
}

JSONResponse JSONResponse::error(const HTTPError& error) {
    if (const Response* const refusal = error.refusal()) {
        JSONResponse response;
        static_cast<Response&>(response) = *refusal;
        return response;
    }
    auto response = JSONResponse::error(error.status_and_code(), error.what());
    for (const auto& [name, value] : error.headers()) response.headers.add(name, value);
    return response;
}

JSONResponse JSONResponse::unavailable(std::string_view message, int retry_after_seconds) {
    auto response = error(503, message);
    response.headers.set("Retry-After", std::to_string(retry_after_seconds));
    return response;
}

StreamingResponse::StreamingResponse(std::function<void(std::shared_ptr<StreamSink>)> start) {
    headers.set("Content-Type", "text/event-stream; charset=utf-8");
    headers.set("Cache-Control", "no-cache, no-transform");
    headers.set("X-Accel-Buffering", "no");
    stream = std::move(start);
}

StreamingResponse StreamingResponse::later(std::int64_t retry_ms) {
    return StreamingResponse([retry_ms](const std::shared_ptr<StreamSink>& sink) {
        sink->write(retry_line(retry_ms));
        sink->close();
    });
}

std::shared_ptr<const std::string> retry_line(std::int64_t retry_ms) {
    return std::make_shared<const std::string>("retry: " + std::to_string(retry_ms) + "\n\n");
}

namespace {

std::atomic<bool> are_drops_expected = false;

std::string readable_name(const std::type_info& type) {
    const std::unique_ptr<char, decltype(&std::free)> name(
        abi::__cxa_demangle(type.name(), nullptr, nullptr, nullptr), &std::free);
    return name != nullptr ? name.get() : type.name();
}

}  // namespace

void Responder::expect_drops() {
    are_drops_expected = true;
}

Response Responder::dropped(const std::type_info& deliver) {
    if (!are_drops_expected) {
        service_logger("gavel")->error("a request was dropped without a response: {}",
                                       readable_name(deliver));
    }
    return JSONResponse::error(500, "internal error");
}

namespace {

using nlohmann::ordered_json;

bool names(std::string_view media_ranges, std::string_view media_type) {
    while (!media_ranges.empty()) {
        const auto element = media_ranges.substr(0, media_ranges.find(','));
        const auto type = without_outer_blanks(element.substr(0, element.find(';')));
        if (equal_ignoring_case(type, media_type)) return true;
        media_ranges.remove_prefix(std::min(media_ranges.size(), element.size() + 1));
    }
    return false;
}

}  // namespace

bool accepts(const Headers& request_headers, std::string_view media_type) {
    return std::any_of(request_headers.begin(), request_headers.end(), [&](const auto& field) {
        return equal_ignoring_case(field.first, "Accept") && names(field.second, media_type);
    });
}

void make_problem(Response& response, const std::string& request_id, std::int64_t unix_us) {
    const auto type = response.headers.find("Content-Type");
    const bool is_json = !type || type->starts_with("application/json");
    // A larger response is no plain error, but for example a list of refused bids.
    const bool is_small = response.body.size() <= limits::max_problem_bytes;
    if (response.status < 400 || response.stream || !is_json || !is_small) return;
    const auto original = ordered_json::parse(response.body, nullptr, false);
    if (!original.is_object()) return;
    const char* const text = original.contains("error") ? "error" : "message";
    if (!original.contains(text) || !original[text].is_string()) return;
    ordered_json problem;
    const std::string code = code_of(response);
    problem["type"] = "urn:problem-type:gavel:" + code;
    problem["title"] = reason_phrase(response.status);
    problem["status"] = response.status;
    problem["detail"] = original[text];
    problem["code"] = code;
    if (const auto path = response.headers.find(param_header)) {
        problem["param"] = std::string(*path);
    }
    if (!request_id.empty()) problem["request_id"] = request_id;
    const std::int64_t unix_ms = unix_us / 1000;
    problem["server_time"] = static_cast<double>(unix_ms) / 1000;
    for (const auto& [name, value] : original.items()) {
        if (name != text && name != "ok" && !problem.contains(name)) problem[name] = value;
    }
    response.body = json_text(problem);
    response.headers.set("Content-Type", "application/problem+json");
    response.headers.set("Vary", "Accept");
}

}  // namespace gavel
