#include "services/auction/lot_json/create_input.h"

#include <algorithm>

#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/auction/lot_json/lot_fields.h"
#include "services/auction/rules/broken_rule.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

void check_rules(const AuctionRules& rules, Money starting_bid, bool has_end) {
    const BrokenRule broken = broken_rule(rules, starting_bid, has_end);
    if (!broken.text.empty()) throw invalid_field(broken.field, broken.text);
}

void read_group(LotField::Group group, const Fields& fields, CreateAuction& create) {
    for (const LotField& row : lot_fields()) {
        if (row.group != group) continue;
        if (const auto field = fields.find(row.name)) row.read(*field, create);
    }
}

// By LotField::place_in_edit.
std::vector<const LotField*> editable_fields() {
    std::vector<const LotField*> rows;
    for (const LotField& row : lot_fields()) {
        if (row.read_edit == nullptr) continue;
        const auto is_later = [&row](const LotField* other) {
            return other->place_in_edit > row.place_in_edit;
        };
        rows.insert(std::find_if(rows.begin(), rows.end(), is_later), &row);
    }
    return rows;
}

}  // namespace

std::optional<AuctionRules> read_rules(const json& object, Money starting_bid, bool has_end) {
    CreateAuction create;
    create.rules = AuctionRules();
    read_group(LotField::Group::rule, Fields(object), create);
    const AuctionRules& rules = *create.rules;
    if (rules == AuctionRules()) return std::nullopt;
    check_rules(rules, starting_bid, has_end);
    return rules;
}

namespace {

// `ignore(name, error)` is called for each detail with an unusable value.
template <class Ignore>
CreateAuction read_create(const json& object, bool is_in_sale, const Ignore& ignore) {
    const Fields fields(object);
    CreateAuction create;
    create.duration_seconds = read_duration_seconds(object);
    if (const auto end = fields.find("closes_at")) {
        if (fields.find("duration_seconds")) {
            throw end->refusal("give closes_at or duration_seconds, not both");
        }
        create.closes_at_us = end->time_us();
    }
    create.name = read_name(object);
    create.starting_bid = read_starting_bid(object);
    create.description = read_description(object);
    const bool has_end = is_in_sale || create.closes_at_us != 0 || create.duration_seconds != 0;
    if (auto rules = read_rules(object, create.starting_bid, has_end)) {
        create.rules = *std::move(rules);
    }
    for (const LotField& row : lot_fields()) {
        if (row.group != LotField::Group::detail) continue;
        try {
            if (const auto field = fields.find(row.name)) row.read(*field, create);
        } catch (const HTTPError& error) {
            ignore(row.name, error);
        }
    }
    return create;
}

}  // namespace

CreateAuction read_create(const json& object) {
    const Fields fields(object);
    CreateAuction create = read_create(object, fields.find("sale_id").has_value(),
                                       [](const char*, const HTTPError& error) { throw error; });
    read_group(LotField::Group::of_sale, fields, create);
    if (create.rules && (create.rules->is_live || create.rules->units != 0)) {
        check_rules(*create.rules, create.starting_bid, true);
    }
    return create;
}

NewAuction read_new_auction(const JSONRequest& request, const json& object) {
    static const auto& operation = api::operation_at("POST", "/api/auctions");
    const bool is_lenient = api::is_lenient(operation, request, &object);
    NewAuction read;
    read.create = read_create(object, false, [&](const char* name, const HTTPError& error) {
        if (!is_lenient) throw error;
        read.ignored.push_back({name, error.what()});
    });
    for (const LotField& row : lot_fields()) {
        if (row.group != LotField::Group::of_sale) continue;
        const auto field = Fields(object).find(row.name);
        if (!field || field->value == "" || field->value == 0 || field->value == false) continue;
        if (!is_lenient) throw field->refusal(field->name + " is only for a lot of a sale");
        read.ignored.push_back({row.name, "only a lot of a sale has it"});
    }
    return read;
}

// As in a create, the errors of the basic fields come first.
EditAuction read_edit(const nlohmann::json& object) {
    const std::vector<const LotField*> rows = editable_fields();
    EditAuction edit;
    for (const bool is_basic : {true, false}) {
        for (const LotField* row : rows) {
            if ((row->group == LotField::Group::basic) != is_basic) continue;
            if (object.contains(row->name)) row->read_edit(object, row->name, edit);
        }
    }
    return edit;
}

void check_edited_fields(const nlohmann::json& object) {
    std::vector<std::string_view> known;
    for (const LotField* row : editable_fields()) known.emplace_back(row->name);
    std::string all;
    for (const auto name : known) (all += all.empty() ? "" : ", ") += name;
    if (object.empty()) throw bad_request("give at least one of " + all);
    for (const auto& [name, value] : object.items()) {
        if (std::find(known.begin(), known.end(), name) != known.end()) continue;
        throw invalid_field(name,
                            name + " cannot be changed; the fields that can be changed are " + all);
    }
}

}  // namespace gavel::auction
