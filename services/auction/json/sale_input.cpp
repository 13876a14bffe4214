#include "services/auction/json/sale_input.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "services/auction/json/account_fields.h"
#include "services/auction/json/create_input.h"
#include "services/auction/json/fees_json.h"
#include "services/auction/json/input_fields.h"
#include "services/auction/json/lot_fields.h"
#include "services/auction/json/lot_values.h"
#include "services/auction/json/presentation_json.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// Validates the defaults by reading them as the rules of a lot. If no currency is given, CLF is
// used, whose four decimals can express any step.
std::string read_defaults(const Field& field, const std::optional<Currency>& currency) {
    Fields(field).allow_only(
        {"format", "increments", "proxy", "soft_close", "buy_now_policy", "retractions", "live"});
    if (const auto live = Fields(field).find("live")) live->flag();
    json lot = field.value;
    lot["currency"] = currency ? currency->code : "CLF";
    if (lot.contains("buy_now_policy")) lot["buy_now_price"] = 2;
    read_rules(lot, {Money::units_per_whole}, true);
    std::string text = field.value.empty() ? "" : json_text(field.value);
    if (text.size() <= limits::max_terms_bytes) return text;
    throw bad_request("defaults are longer than " + std::to_string(limits::max_terms_bytes) +
                      " bytes");
}

// The dashboard shows this URL as a link, so only http and https are allowed.
std::string read_video_url(const Field& field) {
    const std::string& url = field.text(limits::max_video_url_bytes);
    const auto is_blank = [](unsigned char c) { return c <= ' '; };
    const bool is_link = (url.starts_with("https://") || url.starts_with("http://")) &&
                         !url.ends_with("://") && std::none_of(url.begin(), url.end(), is_blank);
    if (is_link || url.empty()) return url;
    throw bad_request("video_url must be a link, like https://example.org/live");
}

// A JSON null resets a field to its default.
EditSale read_sale_fields(const json& object) {
    const Fields fields(object);
    EditSale edit;
    const auto read = [&](const char* name, auto& value, auto otherwise, const auto& of_field) {
        if (!object.contains(name)) return;
        const auto field = fields.find(name);
        value = field ? of_field(*field) : otherwise;
    };
    const auto time_us = [](const Field& field) { return field.time_us(); };
    if (object.contains("name")) {
        edit.name = normalize_name(fields.at("name").text(limits::max_sale_name_bytes));
        if (edit.name->empty()) throw bad_request("name is required");
    }
    if (object.contains("currency")) edit.currency = read_currency(fields.at("currency"));
    read("time_zone", edit.time_zone, std::string(),
         [](const Field& f) { return f.text(limits::max_sale_name_bytes); });
    read("opens_at", edit.opens_at_us, std::int64_t{0}, time_us);
    read("closes_at", edit.closes_at_us, std::int64_t{0}, time_us);
    read("interval_seconds", edit.interval_seconds, std::int64_t{0}, [](const Field& field) {
        const std::int64_t seconds = field.whole_number();
        if (seconds >= 0 && seconds <= limits::max_interval_seconds) return seconds;
        throw bad_request("interval_seconds must be from 0 to " +
                          std::to_string(limits::max_interval_seconds));
    });
    read("listed", edit.is_listed, true, [](const Field& f) { return f.flag(); });
    read("defaults", edit.defaults, std::string(),
         [&](const Field& f) { return read_defaults(f, edit.currency); });
    read("terms", edit.terms, std::string(),
         [](const Field& f) { return f.text(limits::max_terms_bytes); });
    read("fees", edit.fees, Fees(), &read_fees);
    read("video_url", edit.video_url, std::string(), &read_video_url);
    if (object.contains("guest_limit")) {
        edit.guest_limit_units = read_limit_units(object["guest_limit"], "guest_limit");
    }
    read("card_limit", edit.card_limit_units, std::int64_t{0}, &read_units_or_zero);
    read_announcement(object, edit);
    return edit;
}

// True if the sale's default for `name` applies to the lot. It does not if the lot sets the field
// itself, or if the lot's other fields rule it out.
bool applies_to(const json& lot, const std::string& name) {
    if (lot.contains(name)) return false;
    if (lot.value("live", json()) == true) return name == "increments";
    if (name == "buy_now_policy") return Fields(lot).find("buy_now_price").has_value();
    const std::string format = text_member(lot, "format");
    return format.empty() || format == to_string(Format::english);
}

}  // namespace

CreateSale read_new_sale(const json& object) {
    const Fields fields(object);
    fields.allow_only(
        {"name",        "currency",    "time_zone", "opens_at", "closes_at", "interval_seconds",
         "listed",      "rehearsal",   "defaults",  "terms",    "fees",      "video_url",
         "guest_limit", "description", "cover",     "place",    "starts_at", "goal",
         "sponsors",    "card_limit"});
    const EditSale given = read_sale_fields(object);
    if (!given.name) throw bad_request("name is required");
    if (!given.currency) throw bad_request("currency is required");
    const auto rehearsal = fields.find("rehearsal");
    return {{.name = *given.name,
             .currency = *given.currency,
             .time_zone = given.time_zone.value_or(""),
             .opens_at_us = given.opens_at_us.value_or(0),
             .closes_at_us = given.closes_at_us.value_or(0),
             .interval_seconds = given.interval_seconds.value_or(0),
             .is_listed = given.is_listed.value_or(true),
             .is_rehearsal = rehearsal && rehearsal->flag(),
             .defaults = given.defaults.value_or(""),
             .terms = given.terms.value_or(""),
             .fees = given.fees.value_or(Fees()),
             .video_url = given.video_url.value_or(""),
             .guest_limit_units = given.guest_limit_units,
             .announcement = {.description = given.description.value_or(""),
                              .cover = given.cover.value_or(std::nullopt),
                              .place = given.place.value_or(""),
                              .starts_at_us = given.starts_at_us.value_or(0),
                              .goal_units = given.goal_units.value_or(0),
                              .sponsors = given.sponsors.value_or(std::vector<Sponsor>())},
             .card_limit_units = given.card_limit_units.value_or(0)}};
}

EditSale read_sale_edit(const json& object) {
    Fields(object).allow_only({"name", "currency", "time_zone", "opens_at", "closes_at",
                               "interval_seconds", "listed", "defaults", "terms", "fees",
                               "video_url", "guest_limit", "description", "cover", "place",
                               "starts_at", "goal", "sponsors", "card_limit"});
    if (object.empty()) throw bad_request("give at least one field of the sale");
    return read_sale_fields(object);
}

SaleId sale_of_create(const json& object) {
    const auto field = Fields(object).find("sale_id");
    if (!field) return 0;
    const auto id =
        parse_id(field->value.is_number_unsigned() ? json_text(field->value) : field->text());
    if (id.value_or(0) == 0) throw bad_request("sale_id must be the id of a sale");
    return id.value_or(0);
}

CreateAuction read_new_lot(json object, const Sale& sale) {
    std::vector<std::string_view> known;
    for (const LotField& row : lot_fields()) {
        if (row.is_allowed_in_sale) known.emplace_back(row.name);
    }
    Fields(object).allow_only(known);
    if (!Fields(object).find("currency")) object["currency"] = sale.details.currency.code;
    if (!sale.details.defaults.empty()) {
        const json defaults = parse_json(sale.details.defaults);
        if (applies_to(object, "live")) object["live"] = defaults.value("live", json());
        const json own = object;
        for (const auto& [name, value] : defaults.items()) {
            if (applies_to(own, name)) object[name] = value;
        }
    }
    const bool is_live = object.value("live", json()) == true;
    const bool rises = text_member(object, "format").empty() || object["format"] == "english";
    if (is_live && rises && !Fields(object).find("proxy")) object["proxy"] = true;
    CreateAuction create = read_create(object);
    if (is_live && !Fields(object).find("increments")) {
        create.rules->increments = Increments::ebay_in(create.rules->smallest_units());
    }
    create.sale_id = sale.id;
    return create;
}

CorrectAuction read_correction(const json& object) {
    const Fields fields(object);
    switch (read_code<CorrectionKind>(fields.at("kind"), correction_kinds)) {
        case CorrectionKind::void_bid:
            fields.allow_only({"kind", "reason", "bidder", "all"});
            break;
        case CorrectionKind::award:
            fields.allow_only({"kind", "reason", "bidder", "price", "force", "compete"});
            break;
        case CorrectionKind::void_result: fields.allow_only({"kind", "reason"}); break;
        case CorrectionKind::amend:
            fields.allow_only({"kind", "reason", "name", "description", "category", "images",
                               "closes_at", "reserve"});
    }
    return read_correction_act(object);
}

CorrectAuction read_correction_act(const json& object) {
    const Fields fields(object);
    const auto is_set = [&fields](const char* name) {
        const auto field = fields.find(name);
        return field && field->flag();
    };
    CorrectAuction correct{
        .kind = read_code<CorrectionKind>(fields.at("kind"), correction_kinds),
        .reason = read_code<CorrectionReason>(fields.at("reason"), correction_reasons)};
    if (correct.kind == CorrectionKind::void_bid) {
        correct.bidder = read_bidder(object);
        correct.all = is_set("all");
    } else if (correct.kind == CorrectionKind::award) {
        correct.bidder = read_bidder(object);
        correct.price = fields.at("price").money();
        correct.force = is_set("force");
        correct.competes = is_set("compete");
    } else if (correct.kind == CorrectionKind::amend) {
        const EditAuction all = read_edit(object);
        correct.amendment = EditAuction{.name = all.name,
                                        .description = all.description,
                                        .category = all.category,
                                        .images = all.images,
                                        .closes_at_us = all.closes_at_us,
                                        .reserve = all.reserve};
        if (all.closes_at_us == 0) throw bad_request("closes_at must be a time in Unix seconds");
        if (*correct.amendment == EditAuction()) {
            throw bad_request(
                "give at least one of name, description, category, images, closes_at, reserve");
        }
    }
    return correct;
}

}  // namespace gavel::auction
