#include "frontend/public_pages.h"

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/limits.h"
#include "common/texts/html.h"
#include "frontend/gateway_requests.h"
#include "frontend/html.h"

namespace gavel::frontend {
namespace {

using nlohmann::json;

constexpr std::string_view manifest_path = "/manifest.webmanifest";
constexpr std::size_t lots_on_page = 100;
constexpr std::size_t max_sitemap_urls = 50'000;  // see https://www.sitemaps.org/protocol.html

bool is_id(std::string_view text) {
    return parse_number<std::uint64_t>(text).has_value();
}

// "12" in "/lots/12"; "" for another path.
std::string id_in(std::string_view path, std::string_view folder) {
    const bool is_there = path.starts_with(folder) && is_id(path.substr(folder.size()));
    return is_there ? std::string(path.substr(folder.size())) : "";
}

bool is_front(std::string_view path) {
    return path == "/" || path == "/index.html";
}

json member_of(const json& answer, const char* name) {
    return answer.is_object() ? answer.value(name, json()) : json();
}

Response text_response(const char* type, std::string body) {
    Response response;
    response.headers.set("Content-Type", type);
    response.headers.set("Cache-Control", "no-cache");
    response.body = std::move(body);
    return response;
}

// Crawlers are barred from the API. The page's script then renders nothing for them, so they index
// the HTML that the server wrote.
std::string robots_text(const std::string& public_url) {
    const auto slash = public_url.find('/', public_url.find("//") + 2);
    const std::string folder = slash == std::string::npos ? "" : public_url.substr(slash);
    return "User-agent: *\nAllow: " + folder + "/api/images/\nDisallow: " + folder +
           "/api/\nDisallow: " + folder + "/docs\n\nSitemap: " + public_url + "/sitemap.xml\n";
}

// The address bar keeps the address of a lot or a sale. A guest who reloads it during an outage
// gets the dashboard, which reconnects by itself.
bool wants_page_in_outage(const JSONRequest& request) {
    const std::string_view path = request.path();
    const bool is_kept = !id_in(path, "/lots/").empty() || !id_in(path, "/sales/").empty();
    return is_kept && request.header("Accept").value_or("").find("text/html") != std::string::npos;
}

struct Sitemap {
    std::string entry_start;  // the text that every entry begins with
    std::string xml =
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
        "<urlset xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n";
    std::size_t count = 0;

    void add(std::string_view folder, std::string_view id = {}) {
        if (count == max_sitemap_urls) return;
        ++count;
        xml.append(entry_start).append(folder).append(escaped(id)).append("</loc></url>\n");
    }
};

}  // namespace

PublicPages::PublicPages(ServiceClient& gateway, const Dashboard& dashboard, std::string public_url,
                         WallClock wall_clock)
    : gateway_(gateway),
      dashboard_(dashboard),
      public_url_(std::move(public_url)),
      wall_clock_(std::move(wall_clock)) {}

bool PublicPages::has(std::string_view path) const {
    if (is_front(path)) return dashboard_.has_places();
    if (path == manifest_path)
        return dashboard_.has_places() && dashboard_.find(path).file != nullptr;
    if (!id_in(path, "/lots/").empty() || !id_in(path, "/sales/").empty()) return true;
    // A house that serves its own files can have its own robots.txt.
    const bool is_named = path == "/about" || path == "/sales/" || path == "/sales/none" ||
                          path == "/sitemap.xml" || path == "/robots.txt";
    return is_named && dashboard_.find(path).file == nullptr;
}

Task<Response> PublicPages::show(JSONRequest request) {
    if (is_front(request.path())) co_return co_await show_front(request);
    if (request.path() == manifest_path) co_return co_await show_manifest(request);
    if (request.path() == "/robots.txt") {
        co_return as_page(text_response("text/plain; charset=utf-8", robots_text(public_url_)));
    }
    Write write;
    try {
        if (request.path() == "/sitemap.xml") co_return co_await show_sitemap(request);
        write = co_await read_content(request);
    } catch (const HTTPError& failure) {
        if (!wants_page_in_outage(request)) co_return as_page(JSONResponse::error(failure));
        write = [status = failure.status()](const Site& site) {
            return unavailable_document(site, status);
        };
    }
    co_return co_await show_document(request, std::move(write));
}

// If the gateway is unreachable, the page still loads, and tells the user that it has no
// connection.
Task<Response> PublicPages::show_front(JSONRequest request) {
    const std::string house = co_await read_house(request);
    if (house != house_) {
        house_ = house;
        house_language_ = text_in(try_parse_json(house), "language");
        fronts_.clear();
    }
    const std::string language = language_of(request, house_language_);
    if (!fronts_.contains(language)) {
        const json profile = object_or_null(house);
        const Site site{dashboard_, language, public_url_, profile};
        Dashboard::Page page = dashboard_.page(language, profile, front_document(site));
        fronts_[language] = {StaticFile::of("index.html", std::move(page.html)), page.policy};
    }
    const Front& front = fronts_[language];
    Response response = serve(request, front.file, front.policy.c_str());
    response.headers.set("Vary", "Accept-Encoding, Accept-Language");
    co_return response;
}

// The app on a home screen has the house's name, unless the house's own files give it another.
Task<Response> PublicPages::show_manifest(JSONRequest request) {
    const std::string house = text_in(object_or_null(co_await read_house(request)), "name");
    const StaticFile& file = *dashboard_.find(manifest_path).file;
    const std::string policy = content_security_policy();
    json manifest = object_or_null(file.plain.bytes);
    if (house.empty() || text_in(manifest, "name") != "Gavel") {
        co_return serve(request, file, policy.c_str());
    }
    manifest["name"] = house;
    co_return serve(request, StaticFile::of(manifest_path, json_text(manifest)), policy.c_str());
}

// The sitemap lists the lots of the sales that are not closed. A crawler finds the other lots
// through links.
Task<Response> PublicPages::show_sitemap(JSONRequest request) {
    const json list = co_await read(request, "/api/sales");
    Sitemap sitemap{"<url><loc>" + escaped(public_url_) + '/'};
    for (const char* page : {"", "about", "sales/"}) sitemap.add(page);
    if (member_of(list, "has_lots_without_sale") == true) sitemap.add("sales/none");
    std::vector<std::string> sales;  // whose lots are still to be added, the newest last
    for (const json& sale : member_of(list, "sales")) {
        if (!is_indexed(sale)) continue;
        sitemap.add("sales/", text_in(sale, "id"));
        if (text_in(sale, "state") != "CLOSED") sales.push_back(text_in(sale, "id"));
    }
    for (; !sales.empty() && sitemap.count < max_sitemap_urls; sales.pop_back()) {
        const json found = co_await read(request, "/api/sales/" + sales.back() + "?lot_ids=1");
        if (!found.contains("sale") || !found["sale"].contains("lot_ids")) continue;
        for (const json& id : found["sale"]["lot_ids"]) {
            if (id.is_string()) sitemap.add("lots/", id.get_ref<const std::string&>());
        }
    }
    sitemap.xml += "</urlset>\n";
    co_return as_page(text_response("application/xml; charset=utf-8", std::move(sitemap.xml)));
}

Task<Response> PublicPages::show_document(JSONRequest request, Write write) {
    const json profile = object_or_null(co_await read_house(request));
    const std::string language = language_of(request, text_in(profile, "language"));
    const Document document =
        write({dashboard_, language, public_url_, profile, wall_clock_ ? wall_clock_() : 0});
    Dashboard::Page page = dashboard_.page(language, profile, document);
    Response response = text_response("text/html; charset=utf-8", std::move(page.html));
    response.status = document.status;
    response.headers.set("Vary", "Accept-Language");
    co_return with_page_headers(std::move(response), page.policy.c_str());
}

Task<PublicPages::Write> PublicPages::read_content(JSONRequest request) {
    const std::string path(request.path());
    if (path == "/about") co_return &about_document;
    if (path == "/sales/") {
        json list = co_await read(request, "/api/sales");
        if (list.is_null()) list = json::object();
        co_return [list](const Site& site) { return sales_document(site, list); };
    }
    if (path.starts_with("/lots/")) co_return co_await read_lot(request, id_in(path, "/lots/"));
    json sale;
    if (path != "/sales/none") {
        sale = member_of(co_await read(request, "/api/sales/" + id_in(path, "/sales/")), "sale");
        if (!sale.is_object()) co_return &missing_sale_document;
    }
    co_return co_await read_lots_of(request, std::move(sale));
}

Task<PublicPages::Write> PublicPages::read_lots_of(JSONRequest request, json sale) {
    const std::string after = request.query("after").value_or("");
    if (!after.empty() && !is_id(after)) co_return &missing_lot_document;
    std::string target = "/api/auctions?bids=0&limit=" + std::to_string(lots_on_page);
    if (!sale.is_null()) target += "&sale_id=" + text_in(sale, "id");
    if (!after.empty()) target += "&after=" + after;
    const json page = co_await read(request, target);
    if (page.is_null()) co_return &missing_sale_document;
    co_return
        [sale, page, after](const Site& site) { return sale_document(site, sale, page, after); };
}

Task<PublicPages::Write> PublicPages::read_lot(JSONRequest request, std::string id) {
    const json lot =
        member_of(co_await read(request, "/api/auctions/" + id + "?bids=0"), "auction");
    if (!lot.is_object()) co_return &missing_lot_document;
    json sale;
    if (const std::string sale_id = text_in(lot, "sale_id"); !sale_id.empty()) {
        sale = member_of(co_await read(request, "/api/sales/" + sale_id), "sale");
        if (sale.is_null()) co_return &missing_lot_document;  // the sale was discarded
    }
    co_return [lot, sale](const Site& site) { return lot_document(site, lot, sale); };
}

Task<json> PublicPages::read(JSONRequest request, std::string target) {
    ServiceResult result = co_await gateway_.call(
        question_for(request, std::move(target), limits::gateway_timeout_ms));
    if (!result.ok()) throw HTTPError(answer_for_failure(result.failure));
    if (result.response.status == 404) co_return json();
    json found = object_or_null(result.response.body);
    if (result.response.status == 200 && found.is_object()) co_return found;
    throw HTTPError(std::move(result.response));
}

Task<std::string> PublicPages::read_house(JSONRequest request) {
    const ServiceResult result = co_await gateway_.call(
        question_for(request, "/api/house", limits::house_in_page_timeout_ms));
    co_return result.ok() && result.response.status == 200 ? result.response.body : "";
}

// Crawlers and the servers of chat apps send no Accept-Language, so they get the house's language.
std::string PublicPages::language_of(const JSONRequest& request,
                                     const std::string& of_house) const {
    return dashboard_.language_for(request.header("Accept-Language").value_or(of_house));
}

}  // namespace gavel::frontend
