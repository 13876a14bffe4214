#include "services/auction/lot_json/sale_input.h"

#include <string_view>
#include <vector>

#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/lot_fields.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// True if the sale's default for `name` applies to the lot. It does not if the lot sets the field
// itself, or if the lot's other fields rule it out.
bool applies_to(const json& lot, const std::string& name) {
    if (lot.contains(name)) return false;
    const bool is_live = lot.value("live", json()) == true;
    if (name == "bids_on_steps") {
        const json increments = lot.value("increments", json(true));
        if (increments.is_null() || increments == "none") return false;
    }
    if (is_live) return name == "increments" || name == "bids_on_steps";
    if (name == "buy_now_policy") return Fields(lot).find("buy_now_price").has_value();
    const std::string format = text_member(lot, "format");
    return format.empty() || format == to_string(Format::english);
}

}  // namespace

SaleId sale_of_create(const json& object) {
    const auto field = Fields(object).find("sale_id");
    if (!field) return 0;
    const auto id =
        parse_id(field->value.is_number_unsigned() ? json_text(field->value) : field->text());
    if (id.value_or(0) == 0) throw field->refusal("sale_id must be the id of a sale");
    return id.value_or(0);
}

CreateAuction read_new_lot(json object, const Sale& sale) {
    std::vector<std::string_view> known;
    for (const LotField& row : lot_fields()) {
        if (row.is_allowed_in_sale) known.emplace_back(row.name);
    }
    Fields(object).allow_only(known);
    check_lot_fields(object);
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
    // eBay's table may be too fine for the currency, so any step stands for it during the checks.
    const bool needs_increments = is_live && !Fields(object).find("increments");
    if (needs_increments && rises) object["increments"] = 1;
    CreateAuction create = read_create(object);
    if (needs_increments) {
        create.rules->increments = Increments::ebay_in(create.rules->smallest_units());
    }
    create.sale_id = sale.id;
    return create;
}

LotKind kind_in_sale(bool is_live, const Sale& sale) {
    const json lot{{"sale_id", std::to_string(sale.id)},
                   {"name", "Lot"},
                   {"starting_bid", 1},
                   {"live", is_live}};
    return kind_of(*read_new_lot(lot, sale).rules);
}

CorrectAuction read_correction(const json& object) {
    const Fields fields(object);
    switch (read_code<CorrectionKind>(fields.at("kind"), correction_kinds)) {
        case CorrectionKind::void_bid:
            fields.allow_only({"kind", "reason", "bidder", "all"});
            break;
        case CorrectionKind::award:
            fields.allow_only(
                {"kind", "reason", "bidder", "price", "force", "compete", "sell_twice"});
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
    CorrectAuction correct{
        .kind = read_code<CorrectionKind>(fields.at("kind"), correction_kinds),
        .reason = read_code<CorrectionReason>(fields.at("reason"), correction_reasons)};
    if (correct.kind == CorrectionKind::void_bid) {
        correct.bidder = read_bidder(object);
        correct.all = fields.is_set("all");
    } else if (correct.kind == CorrectionKind::award) {
        correct.bidder = read_bidder(object);
        correct.price = fields.at("price").money();
        correct.force = fields.is_set("force");
        correct.competes = fields.is_set("compete");
    } else if (correct.kind == CorrectionKind::amend) {
        const EditAuction all = read_edit(object);
        correct.amendment = EditAuction{.name = all.name,
                                        .description = all.description,
                                        .category = all.category,
                                        .images = all.images,
                                        .closes_at_us = all.closes_at_us,
                                        .reserve = all.reserve};
        if (all.closes_at_us == 0)
            throw invalid_field("closes_at", "closes_at must be a time in Unix seconds");
        if (*correct.amendment == EditAuction()) {
            throw bad_request(
                "give at least one of name, description, category, images, closes_at, reserve");
        }
    }
    return correct;
}

}  // namespace gavel::auction
