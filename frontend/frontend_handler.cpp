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
#include "common/http/server/proxied_requests.h"
#include "common/http/server/request_guard.h"
#include "common/limits.h"
#include "common/texts/formatting.h"
#include "frontend/html.h"

namespace gavel::frontend {

const EmbeddedFiles& embedded_files();  // static/, bundled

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
constexpr std::string_view of_the_request[] = {"Host",
                                               "Expect",
                                               "X-Request-Id",
                                               "Origin",
                                               "Sec-Fetch-Site",
                                               "Cookie",
                                               "Authorization",
                                               cluster_token_header,
                                               "X-Forwarded-For",
                                               "Forwarded",
                                               "X-Real-IP",
                                               house_client_header,
                                               proxied_header};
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
    return with_page_headers(std::move(response), content_security_policy().c_str());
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

// The URLs in `content` are relative to /lots/, so that the page works below any path.
Response small_page(int status, const std::string& language, std::string_view head,
                    std::string_view content) {
    Response response;
    response.status = status;
    response.headers.set("Content-Type", "text/html; charset=utf-8");
    response.headers.set("Cache-Control", "no-cache");
    response.headers.set("Vary", "Accept-Language");
    response.body = "<!doctype html>\n<html lang=\"" + escaped(language) +
                    "\">\n<meta charset=\"utf-8\">\n"
                    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n";
    response.body.append(head);
    response.body +=
        "<link rel=\"stylesheet\" href=\"../styles/tokens.css\">\n"
        "<link rel=\"stylesheet\" href=\"../styles/page.css\">\n";
    response.body.append("<main>\n").append(content).append("</main>\n</html>\n");
    return as_page(std::move(response));
}

Response no_such_lot(const Dashboard& dashboard, const std::string& language) {
    const std::string missing = escaped(dashboard.text(language, "lot.missing"));
    return small_page(404, language, "<title>" + missing + "</title>\n",
                      "<h1>" + missing + "</h1>\n<p><a href=\"../#/auctions\">" +
                          escaped(dashboard.text(language, "lot.back")) + "</a></p>\n");
}

// Amounts without a currency are shown in dollars on all pages.
std::string currency_of(const nlohmann::json& auction) {
    const std::string currency = text_in(auction, "currency");
    return currency.empty() ? "USD" : currency;
}

// Link previews read the Open Graph data (https://ogp.me). They run no scripts, while browsers go
// on to the lot in the dashboard.
Response lot_page(const nlohmann::json& auction, std::string_view id, const std::string& public_url,
                  const std::string& language) {
    const std::string name = escaped(text_in(auction, "name"));
    const std::string price =
        auction.contains("current_bid") ? json_text(auction["current_bid"]) : "";
    const Money amount = money_from_double(auction.value("current_bid", 0.0)).money;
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
    add("og:description", escaped(format_amount(language, amount, currency_of(auction))) +
                              (words.empty() ? "" : " · " + words));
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
    return small_page(200, language, head, "<p><a href=\"" + link + "\">" + name + "</a></p>\n");
}

// The embedded files are compressed once, however many servers a simulation starts.
std::shared_ptr<const Dashboard> dashboard_in(const std::filesystem::path& directory) {
    if (!directory.empty()) return std::make_shared<const Dashboard>(StaticFiles(directory));
    static const auto embedded = std::make_shared<const Dashboard>(StaticFiles(embedded_files()));
    return embedded;
}

// A read of the gateway for the client of this request.
ServiceRequest question_for(const JSONRequest& request, std::string target,
                            std::int64_t timeout_ms) {
    ServiceRequest question{"GET", std::move(target)};
    name_client(request, question.headers);
    question.client = request.client();
    question.caller = request.caller();
    question.request_id = request.request_id();
    question.timeout_ms = timeout_ms;
    question.idempotent = true;
    return question;
}

}  // namespace

FrontendHandler::FrontendHandler(ServiceClient& gateway,
                                 const std::filesystem::path& static_directory,
                                 std::string public_url)
    : JSONRequestHandler("frontend"),
      gateway_(gateway),
      public_url_(std::move(public_url)),
      dashboard_(dashboard_in(static_directory)) {}

void FrontendHandler::handle_unmatched(const JSONRequest& request, const Responder& respond) const {
    const auto path = request.path();
    if (is_answered_by_gateway(path)) return pass_on(request, respond);
    auto [file, is_immutable] = dashboard_->find(path);
    if (file == nullptr) file = manual_->find(path);
    const auto lot = lot_in(path);
    if (lot && is_read(request.method())) {
        show_lot(request, std::string(*lot), respond);
    } else if (file == nullptr && !is_health_check(path) && !lot) {
        respond(as_page(JSONResponse::error(404, "not found")));
    } else if (request.method() == "OPTIONS") {
        respond(as_page(allowed_methods(methods_of_files)));
    } else if (!is_read(request.method())) {
        respond(as_page(method_not_allowed()));
    } else if ((path == "/" || path == "/index.html") && dashboard_->has_places()) {
        show_index(request, respond);
    } else if (file != nullptr) {
        Response response = serve(request, *file, content_security_policy().c_str());
        if (is_immutable)
            response.headers.set("Cache-Control", "public, max-age=31536000, immutable");
        respond(std::move(response));
    } else if (path == "/livez") {
        respond(as_page(JSONResponse::rendered(200, R"({"status":"ok"})")));
    } else {
        check_gateway(respond);
    }
}

// Without the gateway the page still loads, and says that it has no connection.
void FrontendHandler::show_index(const JSONRequest& request, const Responder& respond) const {
    const auto show = [request, respond, dashboard = dashboard_,
                       pages = pages_](const ServiceResult& result) {
        const bool has_house = result.ok() && result.response.status == 200;
        if (const std::string house = has_house ? result.response.body : "";
            house != pages->house) {
            *pages = {house, {}};
        }
        const std::string language =
            dashboard->language_for(request.header("Accept-Language").value_or(""));
        auto page = pages->by_language.find(language);
        if (page == pages->by_language.end()) {
            page = pages->by_language.emplace(language, dashboard->index(language, pages->house))
                       .first;
        }
        Response response = serve(request, page->second.file, page->second.policy.c_str());
        response.headers.set("Vary", "Accept-Encoding, Accept-Language");
        respond(std::move(response));
    };
    gateway_.send(question_for(request, "/api/house", limits::house_in_page_timeout_ms), show);
}

void FrontendHandler::show_lot(const JSONRequest& request, const std::string& id,
                               const Responder& respond) const {
    const std::string language =
        dashboard_->language_for(request.header("Accept-Language").value_or(""));
    auto question =
        question_for(request, "/api/auctions/" + id + "?bids=0", limits::gateway_timeout_ms);
    gateway_.send(std::move(question), [respond, id, language, url = public_url_,
                                        dashboard = dashboard_](ServiceResult result) {
        if (!result.ok()) return respond(as_page(answer_for_failure(result.failure)));
        if (result.response.status == 404) return respond(no_such_lot(*dashboard, language));
        const auto answer = try_parse_json(result.response.body);
        if (result.response.status != 200 || !answer.is_object() || !answer.contains("auction")) {
            return respond(as_page(std::move(result.response)));
        }
        respond(lot_page(answer["auction"], id, url, language));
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
    if (is_proxied(request)) outgoing.headers.set(proxied_header, "1");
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
