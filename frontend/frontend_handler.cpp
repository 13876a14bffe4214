#include "frontend/frontend_handler.h"

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string_view>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/compression.h"
#include "common/http/headers.h"
#include "common/http/server/request_guard.h"
#include "common/limits.h"

namespace gavel::frontend {

const EmbeddedFiles& embedded_files();  // the content of static/

namespace {

// Headers of one connection, which a proxy must not pass on (RFC 9110, section 7.6.1).
constexpr std::string_view of_one_connection[] = {"Connection",
                                                  "Keep-Alive",
                                                  "Proxy-Connection",
                                                  "Proxy-Authenticate",
                                                  "Proxy-Authorization",
                                                  "TE",
                                                  "Trailer",
                                                  "Transfer-Encoding",
                                                  "Upgrade",
                                                  "Content-Length"};
// Headers that the HTTP client writes itself or does not need. Origin and Sec-Fetch-Site were
// checked by this server; the gateway has another name than the one that they refer to. The caller
// of the request stands for its credentials, and its client for the headers of proxies.
constexpr std::string_view of_the_request[] = {
    "Host",      "Expect",           "X-Request-Id",       "Origin",          "Sec-Fetch-Site",
    "Cookie",    "Authorization",    cluster_token_header, "X-Forwarded-For", "Forwarded",
    "X-Real-IP", house_client_header};
constexpr std::string_view of_the_answer[] = {"Date", "Server"};

constexpr std::string_view gateway_folders[] = {"/api", "/docs"};

Headers without(const Headers& headers, std::span<const std::string_view> names) {
    Headers kept;
    for (const auto& [name, value] : headers) {
        const auto is_name = [&name = name](std::string_view known) {
            return equal_ignoring_case(name, known);
        };
        const bool dropped =
            std::any_of(std::begin(of_one_connection), std::end(of_one_connection), is_name) ||
            std::any_of(names.begin(), names.end(), is_name) ||
            headers.has_token("Connection", name);
        if (!dropped) kept.add(name, value);
    }
    return kept;
}

// Allows the dashboard only its own files and its own server, and no text that becomes markup or
// code.
constexpr const char* content_security_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; "
    "connect-src 'self'; manifest-src 'self'; frame-ancestors 'none'; base-uri 'none'; "
    "form-action 'none'; require-trusted-types-for 'script'; trusted-types service-worker";

// The API, its description and its documentation.
bool is_answered_by_gateway(std::string_view path) {
    if (path == "/openapi.json") return true;
    return std::any_of(std::begin(gateway_folders), std::end(gateway_folders), [path](auto folder) {
        return path.starts_with(folder) &&
               (path.size() == folder.size() || path[folder.size()] == '/');
    });
}

void name_client(const JSONRequest& request, Headers& headers) {
    headers.set(request.caller().is_house ? house_client_header : "X-Forwarded-For",
                request.client());
}

Response as_page(Response response) {
    return with_page_headers(std::move(response), content_security_policy);
}

constexpr const char* methods_of_files = "GET, HEAD";

Response method_not_allowed() {
    auto refusal = JSONResponse::error(405, "method not allowed");
    refusal.headers.set("Allow", methods_of_files);
    return refusal;
}

Response answer_for_failure(ServiceFailure failure) {
    if (failure == ServiceFailure::unreachable) {
        return JSONResponse::error(502, "the gateway cannot be reached");
    }
    if (failure == ServiceFailure::lost) {
        return JSONResponse::error(
            502, "the connection to the gateway was lost; the request may have taken effect");
    }
    return response_for(failure, "gateway");
}

// ---- Shared links of lots ----

// The id in "/lots/12"; nothing for another path.
std::optional<std::string_view> lot_in(std::string_view path) {
    constexpr std::string_view folder = "/lots/";
    if (!path.starts_with(folder)) return std::nullopt;
    path.remove_prefix(folder.size());
    const bool is_id = parse_number<std::uint64_t>(path).has_value();
    return is_id ? std::optional(path) : std::nullopt;
}

// For text and for attributes in double quotes.
std::string escaped(std::string_view text) {
    std::string html;
    html.reserve(text.size());
    for (const char c : text) {
        switch (c) {
            case '&': html += "&amp;"; break;
            case '<': html += "&lt;"; break;
            case '>': html += "&gt;"; break;
            case '"': html += "&quot;"; break;
            case '\'': html += "&#39;"; break;
            default: html += c;
        }
    }
    return html;
}

// The URLs in `content` are relative to /lots/, so that the page works below any path.
Response small_page(int status, std::string_view head, std::string_view content) {
    Response response;
    response.status = status;
    response.headers.set("Content-Type", "text/html; charset=utf-8");
    response.headers.set("Cache-Control", "no-cache");
    response.body =
        "<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n";
    response.body.append(head);
    response.body +=
        "<link rel=\"stylesheet\" href=\"../styles/tokens.css\">\n"
        "<link rel=\"stylesheet\" href=\"../styles/page.css\">\n";
    response.body.append("<main>\n").append(content).append("</main>\n</html>\n");
    return as_page(std::move(response));
}

Response no_such_lot() {
    return small_page(404, "<title>No such lot</title>\n",
                      "<h1>There is no such lot.</h1>\n"
                      "<p><a href=\"../#/auctions\">See all lots</a></p>\n");
}

std::string text_in(const nlohmann::json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_string() ? found->get<std::string>() : "";
}

// Amounts without a currency are shown in dollars on all pages.
std::string currency_of(const nlohmann::json& auction) {
    const std::string currency = text_in(auction, "currency");
    return currency.empty() ? "USD" : currency;
}

// Link previews read the Open Graph data (https://ogp.me). They run no scripts, while browsers go
// on to the lot in the dashboard.
Response lot_page(const nlohmann::json& auction, std::string_view id,
                  const std::string& public_url) {
    const std::string name = escaped(text_in(auction, "name"));
    const std::string price =
        auction.contains("current_bid") ? json_text(auction["current_bid"]) : "";
    const std::string currency = escaped(currency_of(auction));
    const std::string words = escaped(text_in(auction, "description"));
    const std::string link = std::string("../#/auctions/").append(id);

    std::string head = "<title>" + name + "</title>\n";
    const auto add = [&head](std::string_view property, std::string_view value) {
        if (value.empty()) return;
        head.append("<meta property=\"").append(property).append("\" content=\"");
        head.append(value).append("\">\n");
    };
    add("og:type", "product");
    add("og:title", name);
    add("og:description", currency + " " + price + (words.empty() ? "" : " · " + words));
    add("og:url", escaped(public_url) + "/lots/" + std::string(id));
    const auto images = auction.find("images");
    if (images != auction.end() && images->is_array() && !images->empty()) {
        add("og:image", escaped(public_url + "/api/images/" + text_in(images->front(), "large")));
        add("og:image:alt", name);
        add("twitter:card", "summary_large_image");
    }
    add("product:price:amount", price);
    add("product:price:currency", currency);
    head += "<script type=\"module\" src=\"../open_lot.js\"></script>\n";
    return small_page(200, head, "<p><a href=\"" + link + "\">" + name + "</a></p>\n");
}

// The embedded files are compressed once, however many servers a simulation starts.
std::shared_ptr<const StaticFiles> files_in(const std::filesystem::path& directory) {
    if (!directory.empty()) return std::make_shared<const StaticFiles>(directory);
    static const auto embedded = std::make_shared<const StaticFiles>(embedded_files());
    return embedded;
}

}  // namespace

FrontendHandler::FrontendHandler(ServiceClient& gateway,
                                 const std::filesystem::path& static_directory,
                                 std::string public_url)
    : JSONRequestHandler("frontend"),
      gateway_(gateway),
      public_url_(std::move(public_url)),
      files_(files_in(static_directory)) {}

void FrontendHandler::handle_unmatched(const JSONRequest& request, const Responder& respond) const {
    const auto path = request.path();
    if (is_answered_by_gateway(path)) return pass_on(request, respond);
    const StaticFile* file = files_->find(path);
    const auto lot = lot_in(path);
    if (lot && is_read(request.method())) {
        show_lot(request, std::string(*lot), respond);
    } else if (file == nullptr && !is_health_check(path) && !lot) {
        respond(as_page(JSONResponse::error(404, "not found")));
    } else if (request.method() == "OPTIONS") {
        respond(as_page(allowed_methods(methods_of_files)));
    } else if (!is_read(request.method())) {
        respond(as_page(method_not_allowed()));
    } else if (file != nullptr) {
        respond(serve(request, *file, content_security_policy));
    } else if (path == "/livez") {
        respond(as_page(JSONResponse::rendered(200, R"({"status":"ok"})")));
    } else {
        check_gateway(respond);
    }
}

void FrontendHandler::show_lot(const JSONRequest& request, const std::string& id,
                               const Responder& respond) const {
    ServiceRequest question{"GET", "/api/auctions/" + id + "?bids=0"};
    name_client(request, question.headers);
    question.client = request.client();
    question.caller = request.caller();
    question.request_id = request.request_id();
    question.timeout_ms = limits::gateway_timeout_ms;
    question.idempotent = true;
    gateway_.send(std::move(question), [respond, id, url = public_url_](ServiceResult result) {
        if (!result.ok()) return respond(as_page(answer_for_failure(result.failure)));
        if (result.response.status == 404) return respond(no_such_lot());
        const auto answer = try_parse_json(result.response.body);
        if (result.response.status != 200 || !answer.is_object() || !answer.contains("auction")) {
            return respond(as_page(std::move(result.response)));
        }
        respond(lot_page(answer["auction"], id, url));
    });
}

void FrontendHandler::pass_on(const JSONRequest& request, const Responder& respond) const {
    ServiceRequest outgoing;
    outgoing.method = request.method();
    outgoing.target = request.target();
    outgoing.body = request.body();
    outgoing.headers = without(request.headers(), of_the_request);
    const auto provider_secret = cookie_of(request.headers(), provider_cookie);
    if (!provider_secret.empty()) {
        outgoing.headers.set("Cookie",
                             std::string(provider_cookie) + '=' + std::string(provider_secret));
    }
    name_client(request, outgoing.headers);
    outgoing.client = request.client();
    outgoing.caller = request.caller();
    outgoing.request_id = request.request_id();
    outgoing.timeout_ms = limits::gateway_timeout_ms;
    outgoing.idempotent =
        is_read(request.method()) || request.header("Idempotency-Key").has_value();
    outgoing.takes_stream = true;
    gateway_.send(std::move(outgoing), [respond](ServiceResult result) {
        if (!result.ok()) return respond(answer_for_failure(result.failure));
        result.response.headers = without(result.response.headers, of_the_answer);
        respond(std::move(result.response));
    });
}

void FrontendHandler::check_gateway(const Responder& respond) const {
    ServiceRequest question{"GET", "/readyz"};
    question.timeout_ms = limits::gateway_ready_timeout_ms;
    question.idempotent = true;
    gateway_.send(std::move(question), [respond](const ServiceResult& result) {
        const bool ready = result.ok() && result.response.status == 200;
        respond(as_page(ready_unless(ready ? "" : "the gateway is not ready")));
    });
}

}  // namespace gavel::frontend
