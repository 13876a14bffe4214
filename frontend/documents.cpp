#include "frontend/documents.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/http/url.h"
#include "common/texts/formatting.h"
#include "common/texts/html.h"
#include "common/zones/time_zone.h"
#include "frontend/dashboard.h"
#include "frontend/html.h"

// The URLs in a body are relative to the dashboard's folder, since each page has a <base>.

namespace gavel::frontend {
namespace {

using nlohmann::json;

constexpr std::size_t summary_bytes = 300;
// Used instead of a sale's id for the lots that belong to no sale, as in the dashboard's script.
constexpr const char* without_sale = "none";

std::string say(const Site& site, std::string_view key,
                std::initializer_list<MessageArgument> arguments = {}) {
    return site.dashboard.text(site.language, key, arguments);
}

// ---- Values -------------------------------------------------------------------------------------

const json& list_in(const json& object, const char* name) {
    static const json empty = json::array();
    const auto found = object.find(name);
    return found != object.end() && found->is_array() ? *found : empty;
}

double number_in(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_number() ? found->get<double>() : 0;
}

bool is_true(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && *found == true;
}

std::string house_name(const Site& site) {
    const std::string name = text_in(site.house, "name");
    return name.empty() ? "Gavel" : name;
}

std::string image_path(const std::string& hash) {
    return "api/images/" + percent_encode(hash);
}

// Several chat apps show a preview's picture only if it is a JPEG.
std::string preview_image_url(const Site& site, const std::string& hash) {
    return site.public_url + '/' + image_path(hash) + "?format=jpeg";
}

// Joins the parts that are not empty.
std::string joined(std::initializer_list<std::string> parts) {
    std::string text;
    for (const std::string& part : parts) {
        if (!part.empty()) text.append(text.empty() ? "" : " · ").append(part);
    }
    return text;
}

// Shortens the text, and puts it on one line.
std::string summary_of(std::string text) {
    if (text.size() > summary_bytes) text = utf8_prefix(text, summary_bytes) + "…";
    std::replace(text.begin(), text.end(), '\n', ' ');
    return text;
}

std::string sale_name(const Site& site, const json& sale) {
    if (sale.is_null()) return say(site, "sales.without");
    const std::string name = text_in(sale, "name");
    return is_true(sale, "rehearsal") ? say(site, "sales.rehearsal", {{"name", name}}) : name;
}

std::string zone_of(const Site& site, const json& sale) {
    const std::string zone = text_in(sale, "time_zone");
    return zone.empty() ? text_in(site.house, "time_zone") : zone;
}

// "" if the sale has no start.
std::string start_as(const Site& site, const json& sale, const char* format) {
    const auto start = static_cast<std::int64_t>(number_in(sale, "starts_at"));
    return start == 0 ? "" : local_time_text(start, zone_of(site, sale), format);
}

// A crawler does not say which country it is from, so dates use the format of the country in which
// the event takes place.
std::string when_and_where(const Site& site, const json& sale) {
    const std::string day = start_as(site, sale, "%Y-%m-%d");
    if (day.empty()) return text_in(sale, "place");
    const std::string region = region_of_zone(zone_of(site, sale));
    const bool keeps_language = region.empty() || site.language.find('-') != std::string::npos;
    const std::string locale = keeps_language ? site.language : site.language + '-' + region;
    return joined(
        {format_day(locale, day) + ", " + format_time(locale, start_as(site, sale, "%H:%M")),
         text_in(sale, "place")});
}

// Amounts without a currency are shown in dollars on all pages.
std::string currency_of(const json& lot) {
    const std::string currency = text_in(lot, "currency");
    return currency.empty() ? "USD" : currency;
}

bool is_open(const json& lot) {
    return text_in(lot, "status") == "OPEN";
}

std::string number_text(const Site& site, const json& lot) {
    const std::string number = text_in(lot, "lot_number");
    return number.empty() ? "" : say(site, "lot.number", {{"id", number}});
}

// ---- Prices -------------------------------------------------------------------------------------
// These functions follow static/views/common/lots/auction_facts.js. The browser tests of the public
// pages compare both for each kind of lot.

const json& object_in(const json& object, const char* name) {
    static const json empty = json::object();
    const auto found = object.find(name);
    return found != object.end() && found->is_object() ? *found : empty;
}

Money money_in(const json& object, const char* name) {
    return money_from_double(number_in(object, name)).money;
}

Money fallen_price(const Site& site, const json& lot) {
    const json& fall = object_in(lot, "dutch");
    const double interval = number_in(fall, "interval_seconds");
    const double seconds = static_cast<double>(site.unix_us) / 1e6 - number_in(lot, "opens_at");
    const Money start = money_in(lot, "starting_bid");
    if (text_in(lot, "state") == "SCHEDULED" || seconds <= 0 || interval <= 0) return start;
    const Money lowest = money_in(fall, "floor");
    const double fallen =
        std::floor(seconds / interval) * static_cast<double>(money_in(fall, "step").units);
    if (fallen >= static_cast<double>(start.units - lowest.units)) return lowest;
    return {start.units - static_cast<std::int64_t>(fallen)};
}

struct Price {
    std::string label;
    Money each;             // of one unit
    std::string note = {};  // why a lot that is over was not sold
};

Price open_price(const Site& site, const json& lot) {
    const std::string format = text_in(lot, "format");
    if (format == "dutch") return {say(site, "lot.priceNow"), fallen_price(site, lot)};
    if (format == "sealed_first_price" || format == "vickrey") {
        return {say(site, "lot.lowestBid"), money_in(lot, "starting_bid")};
    }
    const Money bid = money_in(lot, "current_bid");
    if (text_in(object_in(lot, "live"), "stage") == "KNOCKED_DOWN") {
        return {say(site, "lot.soldFor"), bid};
    }
    const bool has_leader = !text_in(lot, "highest_bidder").empty();
    return {has_leader ? say(site, "lot.highestBid") : say(site, "lot.startingBid"), bid};
}

Price final_price(const Site& site, const json& lot) {
    // After the end, another bidder can have accepted the lot for a lower price.
    const json& settlement = object_in(lot, "settlement");
    if (settlement.contains("price"))
        return {say(site, "lot.soldFor"), money_in(settlement, "price")};
    const std::string outcome = text_in(lot, "outcome");
    if (outcome == "SOLD") return {say(site, "lot.soldFor"), money_in(lot, "price")};

    const Money bid = money_in(lot, "current_bid");
    const json& corrections = list_in(lot, "corrections");
    const bool is_voided = std::any_of(corrections.begin(), corrections.end(), [](const json& one) {
        return text_in(one, "kind") == "void_result";
    });
    if (outcome == "UNSOLD" && is_voided) return {say(site, "lot.unsold"), bid};
    const bool has_leader = !text_in(lot, "highest_bidder").empty();
    const std::string label =
        has_leader ? say(site, "lot.highestBid") : say(site, "lot.startingBid");
    if (is_true(lot, "cancelled") || outcome == "CANCELLED") {
        return {label, bid, say(site, "lot.withdrawn")};
    }
    if (has_leader && outcome.empty()) return {say(site, "lot.soldFor"), bid};
    return {label, bid, say(site, "lot.unsold")};
}

Price price_of(const Site& site, const json& lot) {
    return is_open(lot) ? open_price(site, lot) : final_price(site, lot);
}

// The bids on a lot of several units are for one unit, and the winner takes all.
std::int64_t units_of(const json& lot) {
    return std::max<std::int64_t>(1, static_cast<std::int64_t>(number_in(lot, "units")));
}

Money total_of(const json& lot, const Price& price) {
    return {price.each.units * units_of(lot)};
}

// Like "€80", or "6 × €100 = €600". Lots without a currency keep the decimals of the first page.
std::string amount_text(const Site& site, const json& lot, const Price& price) {
    const auto whole = text_in(lot, "currency").empty() ? WholeAmount::with_decimals
                                                        : WholeAmount::without_decimals;
    std::string total = format_amount(site.language, total_of(lot, price), currency_of(lot), whole);
    if (units_of(lot) == 1) return total;
    return std::to_string(units_of(lot)) + " × " +
           format_amount(site.language, price.each, currency_of(lot), whole) + " = " + total;
}

// Like "Highest bid €80 · Not sold".
std::string price_line(const Site& site, const json& lot) {
    const Price price = price_of(site, lot);
    return joined({price.label + ' ' + amount_text(site, lot, price), price.note});
}

// ---- Markup -------------------------------------------------------------------------------------

// "" for an empty text.
std::string element(const std::string& tag, const std::string& text,
                    const std::string& classes = "data") {
    if (text.empty()) return "";
    return '<' + tag + R"( class=")" + classes + R"(">)" + escaped(text) + "</" + tag + ">\n";
}

std::string link(const std::string& url, const std::string& text,
                 const std::string& classes = "data") {
    return R"(<a class=")" + classes + R"(" href=")" + escaped(url) + R"(">)" + escaped(text) +
           "</a>";
}

std::string image(const std::string& hash) {
    return hash.empty() ? "" : R"(<img alt="" src=")" + image_path(hash) + "\">\n";
}

std::string story(const std::string& text, Links links) {
    if (text.empty()) return "";
    return R"(<div class="story data">)" + paragraphs_html(text, links) + "</div>\n";
}

std::string meta(const char* attribute, const char* name, const std::string& value) {
    if (value.empty()) return "";
    return std::string("<meta ") + attribute + "=\"" + name + R"(" content=")" + escaped(value) +
           "\">\n";
}

// What chat apps (https://ogp.me) and search engines show as the preview of a page.
struct Preview {
    std::string path;  // relative to the dashboard's folder
    std::string title;
    std::string summary;
    std::string image = {};  // a hash; "": the house's logo
    const char* type = "website";
    bool is_indexed = true;
};

std::string head_of(const Site& site, const Preview& preview) {
    const std::string url = site.public_url + '/' + preview.path;
    const std::string picture = preview.image.empty() ? text_in(site.house, "logo") : preview.image;
    std::string head =
        meta("name", "description", preview.summary) + meta("property", "og:type", preview.type) +
        meta("property", "og:site_name", house_name(site)) +
        meta("property", "og:title", preview.title) +
        meta("property", "og:description", preview.summary) + meta("property", "og:url", url);
    if (!picture.empty()) {
        head += meta("property", "og:image", preview_image_url(site, picture)) +
                meta("property", "og:image:type", "image/jpeg") +
                meta("property", "og:image:alt", preview.title);
    }
    if (!preview.image.empty()) head += meta("property", "twitter:card", "summary_large_image");
    if (!preview.is_indexed) return head + meta("name", "robots", "noindex");
    return head + R"(<link rel="canonical" href=")" + escaped(url) + "\">\n";
}

// Returns a JSON-LD element in the vocabulary of https://schema.org. The caller puts the type and
// its specific members in `thing`.
std::string structured_data(const Site& site, const Preview& preview, const json& source,
                            json thing) {
    thing["@context"] = "https://schema.org";
    thing["name"] = preview.title;
    thing["url"] = site.public_url + '/' + preview.path;
    thing["description"] = text_in(source, "description");
    if (!preview.image.empty()) thing["image"] = preview_image_url(site, preview.image);
    return R"(<script type="application/ld+json">)" + for_script_element(json_text(thing)) +
           "</script>\n";
}

Document document_of(const Site& site, const Preview& preview, std::string address,
                     const std::string& content) {
    const bool is_in_folder = preview.path.find('/') != std::string::npos;
    const std::string house = house_name(site);
    return {.title = escaped(preview.title == house ? house : preview.title + " – " + house),
            .head = head_of(site, preview),
            .body = R"(<div id="document" class="event">)" + content +
                    R"(<p class="event-links">)" + link("sales/", say(site, "event.allSales")) +
                    ' ' + link("about", say(site, "room.about")) + "</p></div>",
            .root = is_in_folder ? "../" : "./",
            .address = std::move(address)};
}

// ---- A sale -------------------------------------------------------------------------------------

json event_data(const Site& site, const json& sale) {
    const std::string start = start_as(site, sale, "%Y-%m-%dT%H:%M:%S%Ez");
    if (start.empty()) return {{"@type", "CollectionPage"}};
    const std::string place = text_in(sale, "place");
    const json location = place.empty()
                              ? json{{"@type", "VirtualLocation"}, {"url", site.public_url}}
                              : json{{"@type", "Place"}, {"name", place}, {"address", place}};
    return {{"@type", "Event"},
            {"startDate", start},
            {"location", location},
            {"organizer",
             {{"@type", "Organization"}, {"name", house_name(site)}, {"url", site.public_url}}}};
}

std::string lots_html(const Site& site, const json& sale, const json& page) {
    std::string html = element("h3", say(site, "list.title")) + R"(<ol class="document-list">)";
    for (const json& lot : list_in(page, "auctions")) {
        if (sale.is_null() && lot.contains("sale_id")) continue;
        const std::string title = joined({number_text(site, lot), text_in(lot, "name")});
        html.append("<li>").append(link("lots/" + text_in(lot, "id"), title));
        html.append(" <span>").append(escaped(price_line(site, lot))).append("</span></li>\n");
    }
    return html + "</ol>\n";
}

std::string sponsors_html(const Site& site, const json& sale) {
    std::string html;
    for (const json& sponsor : list_in(sale, "sponsors")) {
        const std::string name = text_in(sponsor, "name");
        const std::string url = text_in(sponsor, "url");
        html.append("<li>").append(is_link(url) ? link(url, name) : escaped(name)).append("</li>");
    }
    if (html.empty()) return "";
    return element("h3", say(site, "event.sponsors")) + R"(<ol class="document-list">)" + html +
           "</ol>\n";
}

// `address` must refer to a lot or sale that can never exist, so that the page's script also shows
// "not found".
Document missing_document(const Site& site, const std::string& sentence, const char* address) {
    Document document = document_of(
        site, {.path = "sales/", .title = sentence, .summary = "", .is_indexed = false}, address,
        element("h2", sentence) + "<p>" + link("#/auctions", say(site, "lot.back")) + "</p>\n");
    document.status = 404;
    return document;
}

}  // namespace

bool is_indexed(const json& sale) {
    return sale.is_null() || (is_true(sale, "listed") && !is_true(sale, "rehearsal"));
}

Document front_document(const Site& site) {
    const std::string name = house_name(site);
    return {.title = escaped(name),
            .head = head_of(site, {"", name, say(site, "shell.description")}),
            .body = "<noscript><p>" + link("sales/", say(site, "event.allSales")) + " · " +
                    link("about", say(site, "room.about")) + "</p></noscript>"};
}

Document about_document(const Site& site) {
    std::string content = element("h2", house_name(site));
    for (const auto& [member, heading] :
         {std::pair("contact", say(site, "room.contact")),
          std::pair("opening_hours", say(site, "room.openingHours")),
          std::pair("payment", say(site, "room.payment")),
          std::pair("terms", say(site, "room.terms")),
          std::pair("legal_notice", say(site, "room.legalNotice")),
          std::pair("privacy_notice", say(site, "room.privacyNotice"))}) {
        const std::string text = story(text_in(site.house, member), Links::as_anchors);
        if (!text.empty()) content.append(element("h3", heading)).append(text);
    }
    return document_of(site, {"about", say(site, "room.about"), ""}, "#/about", content);
}

Document sales_document(const Site& site, const json& list) {
    const std::string title = say(site, "event.allSales");
    std::string content = element("h2", title) + R"(<ol class="document-list">)";
    const json& sales = list_in(list, "sales");
    for (auto sale = sales.rbegin(); sale != sales.rend(); ++sale) {
        if (!is_indexed(*sale)) continue;
        content.append("<li>").append(
            link("sales/" + text_in(*sale, "id"), sale_name(site, *sale)));
        content.append(" <span>")
            .append(escaped(when_and_where(site, *sale)))
            .append("</span></li>\n");
    }
    if (list.value("has_lots_without_sale", false)) {
        content += "<li>" + link(std::string("sales/") + without_sale, sale_name(site, nullptr)) +
                   "</li>\n";
    }
    return document_of(site, {"sales/", title, ""}, "#/", content + "</ol>\n");
}

Document sale_document(const Site& site, const json& sale, const json& page,
                       const std::string& after) {
    const std::string id = sale.is_null() ? without_sale : text_in(sale, "id");
    const std::string path = "sales/" + id;
    const std::string facts = when_and_where(site, sale);
    const std::string description = text_in(sale, "description");
    const Preview preview{.path = after.empty() ? path : path + "?after=" + after,
                          .title = sale_name(site, sale),
                          .summary = joined({facts, summary_of(description)}),
                          .image = text_in(sale, "cover"),
                          .is_indexed = is_indexed(sale)};
    std::string content = R"(<header class="event-hero">)" + image(preview.image) + "<div>" +
                          element("h2", preview.title) + element("p", facts) + "</div></header>\n" +
                          story(description, Links::as_anchors) + lots_html(site, sale, page);
    if (const std::string next = text_in(page, "next"); !next.empty()) {
        content += "<p>" + link(path + "?after=" + next, say(site, "event.moreLots")) + "</p>\n";
    }
    Document document = document_of(site, preview, "#/" + path + (sale.is_null() ? "" : "/event"),
                                    content + sponsors_html(site, sale));
    document.head += structured_data(site, preview, sale, event_data(site, sale));
    return document;
}

// Strangers can sell lots, so a URL in a description does not become a link.
Document lot_document(const Site& site, const json& lot, const json& sale) {
    const std::string id = text_in(lot, "id");
    const Price price = price_of(site, lot);
    const std::string description = text_in(lot, "description");
    const json& images = list_in(lot, "images");
    const Preview preview{.path = "lots/" + id,
                          .title = text_in(lot, "name"),
                          .summary = joined({price_line(site, lot), summary_of(description)}),
                          .image = images.empty() ? "" : text_in(images.front(), "large"),
                          .type = "product",
                          .is_indexed = is_indexed(sale)};
    const std::string address = "#/auctions/" + id;
    const std::string sale_id = sale.is_null() ? without_sale : text_in(sale, "id");
    // Use the small image, because a phone that has scanned a lot's label is on the hall's shared
    // network.
    const std::string content =
        "<p>" + link("sales/" + sale_id, sale_name(site, sale)) + "</p>\n" +
        (images.empty() ? "" : image(text_in(images.front(), "small"))) +
        element("p", number_text(site, lot), "label") + element("h2", preview.title) +
        element("p", price.label, "label") +
        element("p", amount_text(site, lot, price), "document-price") + element("p", price.note) +
        story(description, Links::as_text) + "<p>" +
        link(address, say(site, "event.openLot"), "button button-primary") + "</p>\n";
    Document document = document_of(site, preview, address, content);
    const json total = static_cast<double>(total_of(lot, price).units) / Money::units_per_whole;
    const json offer{{"@type", "Offer"},
                     {"price", total},
                     {"priceCurrency", currency_of(lot)},
                     {"availability",
                      is_open(lot) ? "https://schema.org/InStock" : "https://schema.org/SoldOut"}};
    document.head += meta("property", "product:price:amount", json_text(total)) +
                     meta("property", "product:price:currency", currency_of(lot)) +
                     structured_data(site, preview, lot, {{"@type", "Product"}, {"offers", offer}});
    return document;
}

Document unavailable_document(const Site& site, int status) {
    return {.status = status, .title = escaped(house_name(site)), .root = "../"};
}

Document missing_lot_document(const Site& site) {
    return missing_document(site, say(site, "lot.missing"), "#/auctions/0");
}

Document missing_sale_document(const Site& site) {
    return missing_document(site, say(site, "sales.missing"), "#/sales/0");
}

}  // namespace gavel::frontend
