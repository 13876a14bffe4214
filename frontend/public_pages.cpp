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

}  // namespace

struct PublicPages::Visit {
    JSONRequest request;
    Responder respond;
};

struct PublicPages::Sitemap {
    std::string entry_start;  // the text that every entry begins with
    std::string xml =
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
        "<urlset xmlns=\"http://www.sitemaps.org/schemas/sitemap/0.9\">\n";
    std::size_t count = 0;
    std::vector<std::string> sales = {};  // whose lots are still to be added, the newest last

    void add(std::string_view folder, std::string_view id = {}) {
        if (count == max_sitemap_urls) return;
        ++count;
        xml.append(entry_start).append(folder).append(escaped(id)).append("</loc></url>\n");
    }
};

PublicPages::PublicPages(ServiceClient& gateway, const Dashboard& dashboard, std::string public_url,
                         WallClock wall_clock)
    : gateway_(gateway),
      dashboard_(dashboard),
      public_url_(std::move(public_url)),
      wall_clock_(std::move(wall_clock)) {}

bool PublicPages::has(std::string_view path) const {
    if (is_front(path)) return dashboard_.has_places();
    if (!id_in(path, "/lots/").empty() || !id_in(path, "/sales/").empty()) return true;
    // A house that serves its own files can have its own robots.txt.
    const bool is_named = path == "/about" || path == "/sales/" || path == "/sales/none" ||
                          path == "/sitemap.xml" || path == "/robots.txt";
    return is_named && dashboard_.find(path).file == nullptr;
}

void PublicPages::show(const JSONRequest& request, const Responder& respond) {
    const auto visit = std::make_shared<const Visit>(Visit{request, respond});
    const std::string_view path = request.path();
    if (is_front(path)) return show_front(visit);
    if (path == "/about") return answer(visit, &about_document);
    if (path == "/sitemap.xml") return show_sitemap(visit);
    if (path == "/robots.txt") {
        return respond(
            as_page(text_response("text/plain; charset=utf-8", robots_text(public_url_))));
    }
    if (path == "/sales/") {
        return read(visit, "/api/sales", [this, visit](const json& list) {
            const json known = list.is_object() ? list : json::object();
            answer(visit, [known](const Site& site) { return sales_document(site, known); });
        });
    }
    if (path == "/sales/none") return show_lots_of(visit, nullptr);
    if (path.starts_with("/sales/")) return show_sale(visit, id_in(path, "/sales/"));
    show_lot(visit, id_in(path, "/lots/"));
}

// If the gateway is unreachable, the page still loads, and tells the user that it has no
// connection.
void PublicPages::show_front(const Shared& visit) {
    read_house(visit, [this, visit](const std::string& house) {
        if (house != house_) {
            house_ = house;
            house_language_ = text_in(try_parse_json(house), "language");
            fronts_.clear();
        }
        const std::string language = language_of(*visit, house_language_);
        if (!fronts_.contains(language)) {
            const json profile = object_or_null(house);
            const Site site{dashboard_, language, public_url_, profile};
            Dashboard::Page page = dashboard_.page(language, profile, front_document(site));
            fronts_[language] = {StaticFile::of("index.html", std::move(page.html)), page.policy};
        }
        const Front& front = fronts_[language];
        Response response = serve(visit->request, front.file, front.policy.c_str());
        response.headers.set("Vary", "Accept-Encoding, Accept-Language");
        visit->respond(std::move(response));
    });
}

void PublicPages::show_sale(const Shared& visit, const std::string& id) {
    read(visit, "/api/sales/" + id, [this, visit](const json& found) {
        const json sale = member_of(found, "sale");
        if (!sale.is_object()) return answer(visit, &missing_sale_document);
        show_lots_of(visit, sale);
    });
}

void PublicPages::show_lots_of(const Shared& visit, const json& sale) {
    const std::string after = visit->request.query("after").value_or("");
    if (!after.empty() && !is_id(after)) return answer(visit, &missing_lot_document);
    std::string target = "/api/auctions?bids=0&limit=" + std::to_string(lots_on_page);
    if (!sale.is_null()) target += "&sale_id=" + text_in(sale, "id");
    if (!after.empty()) target += "&after=" + after;
    read(visit, std::move(target), [this, visit, sale, after](const json& page) {
        if (page.is_null()) return answer(visit, &missing_sale_document);
        answer(visit, [=](const Site& site) { return sale_document(site, sale, page, after); });
    });
}

void PublicPages::show_lot(const Shared& visit, const std::string& id) {
    read(visit, "/api/auctions/" + id + "?bids=0", [this, visit](const json& found) {
        const json lot = member_of(found, "auction");
        if (!lot.is_object()) return answer(visit, &missing_lot_document);
        const std::string sale_id = text_in(lot, "sale_id");
        const auto show_with = [this, visit, lot,
                                has_sale = !sale_id.empty()](const json& of_sale) {
            const json sale = member_of(of_sale, "sale");
            if (has_sale && sale.is_null())
                return answer(visit, &missing_lot_document);  // the sale was discarded
            answer(visit, [=](const Site& site) { return lot_document(site, lot, sale); });
        };
        if (sale_id.empty()) return show_with(nullptr);
        read(visit, "/api/sales/" + sale_id, show_with);
    });
}

// The sitemap lists the lots of the sales that are not closed. A crawler finds the other lots
// through links.
void PublicPages::show_sitemap(const Shared& visit) {
    read(visit, "/api/sales", [this, visit](const json& list) {
        const auto sitemap =
            std::make_shared<Sitemap>(Sitemap{"<url><loc>" + escaped(public_url_) + '/'});
        for (const char* page : {"", "about", "sales/"}) sitemap->add(page);
        if (member_of(list, "has_lots_without_sale") == true) sitemap->add("sales/none");
        for (const json& sale : member_of(list, "sales")) {
            if (!is_indexed(sale)) continue;
            sitemap->add("sales/", text_in(sale, "id"));
            if (text_in(sale, "state") != "CLOSED") sitemap->sales.push_back(text_in(sale, "id"));
        }
        add_lots(visit, sitemap);
    });
}

void PublicPages::add_lots(const Shared& visit, const std::shared_ptr<Sitemap>& sitemap) {
    if (sitemap->sales.empty() || sitemap->count == max_sitemap_urls) {
        sitemap->xml += "</urlset>\n";
        return visit->respond(
            as_page(text_response("application/xml; charset=utf-8", std::move(sitemap->xml))));
    }
    std::string target = "/api/sales/" + sitemap->sales.back() + "?lot_ids=1";
    sitemap->sales.pop_back();
    read(visit, std::move(target), [this, visit, sitemap](const json& found) {
        if (found.contains("sale") && found["sale"].contains("lot_ids")) {
            for (const json& id : found["sale"]["lot_ids"]) {
                if (id.is_string()) sitemap->add("lots/", id.get_ref<const std::string&>());
            }
        }
        add_lots(visit, sitemap);
    });
}

void PublicPages::read(const Shared& visit, std::string target, UseAnswer then) {
    const auto use = [this, visit, then = std::move(then)](ServiceResult result) {
        if (!result.ok()) return fail(visit, answer_for_failure(result.failure));
        if (result.response.status == 404) return then(nullptr);
        const json found = object_or_null(result.response.body);
        if (result.response.status == 200 && found.is_object()) return then(found);
        fail(visit, std::move(result.response));
    };
    gateway_.send(question_for(visit->request, std::move(target), limits::gateway_timeout_ms),
                  lifetime_.guard(use));
}

// The address bar keeps the address of a lot or a sale. A guest who reloads it during an outage
// gets the dashboard, which reconnects by itself.
void PublicPages::fail(const Shared& visit, Response failure) {
    const std::string_view path = visit->request.path();
    const bool is_kept = !id_in(path, "/lots/").empty() || !id_in(path, "/sales/").empty();
    const std::string accepted(visit->request.header("Accept").value_or(""));
    if (!is_kept || accepted.find("text/html") == std::string::npos) {
        return visit->respond(as_page(std::move(failure)));
    }
    answer(visit, [status = failure.status](const Site& site) {
        return unavailable_document(site, status);
    });
}

void PublicPages::read_house(const Shared& visit, std::function<void(const std::string&)> then) {
    const auto use = [then = std::move(then)](const ServiceResult& result) {
        then(result.ok() && result.response.status == 200 ? result.response.body : "");
    };
    gateway_.send(question_for(visit->request, "/api/house", limits::house_in_page_timeout_ms),
                  lifetime_.guard(use));
}

void PublicPages::answer(const Shared& visit, Write write) {
    read_house(visit, [this, visit, write = std::move(write)](const std::string& house) {
        const json profile = object_or_null(house);
        const std::string language = language_of(*visit, text_in(profile, "language"));
        const Document document =
            write({dashboard_, language, public_url_, profile, wall_clock_ ? wall_clock_() : 0});
        Dashboard::Page page = dashboard_.page(language, profile, document);
        Response response = text_response("text/html; charset=utf-8", std::move(page.html));
        response.status = document.status;
        response.headers.set("Vary", "Accept-Language");
        visit->respond(with_page_headers(std::move(response), page.policy.c_str()));
    });
}

// Crawlers and the servers of chat apps send no Accept-Language, so they get the house's language.
std::string PublicPages::language_of(const Visit& visit, const std::string& of_house) const {
    return dashboard_.language_for(visit.request.header("Accept-Language").value_or(of_house));
}

}  // namespace gavel::frontend
