#include "services/auction/lot_json/create_input.h"

#include <stdexcept>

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

// The general check leaves a create to its reader, because the Python platform had that route.
void check_described(const Field& field) {
    static const api::Schema& lot = *api::operation_at("POST", "/api/auctions").body;
    const api::Schema* const schema = lot.find(field.name);
    if (schema == nullptr) throw std::logic_error(field.name + " is missing from NewAuction");
    api::check_value(*schema, field.value, field.path);
}

void check_group(LotField::Group group, const Fields& fields) {
    for (const LotField& row : lot_fields()) {
        if (row.group != group) continue;
        if (const auto field = fields.find(row.name)) check_described(*field);
    }
}

// In the Python platform's order of errors.
CreateAuction read_basic_fields(const json& object) {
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
    return create;
}

void add_rules(const json& object, bool is_in_sale, CreateAuction& create) {
    const bool has_end = is_in_sale || create.closes_at_us != 0 || create.duration_seconds != 0;
    if (auto rules = read_rules(object, create.starting_bid, has_end)) {
        create.rules = *std::move(rules);
    }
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

CreateAuction read_create(const json& object) {
    const Fields fields(object);
    CreateAuction create = read_basic_fields(object);
    add_rules(object, fields.find("sale_id").has_value(), create);
    read_group(LotField::Group::detail, fields, create);
    read_group(LotField::Group::of_sale, fields, create);
    if (create.rules && (create.rules->is_live || create.rules->units != 0)) {
        check_rules(*create.rules, create.starting_bid, true);
    }
    return create;
}

NewAuction read_new_auction(const JSONRequest& request, const json& object) {
    static const auto& operation = api::operation_at("POST", "/api/auctions");
    const bool is_lenient = api::is_lenient(operation, request, &object);
    const Fields fields(object);
    NewAuction read{read_basic_fields(object), {}};
    check_group(LotField::Group::rule, fields);
    add_rules(object, false, read.create);
    for (const LotField& row : lot_fields()) {
        const auto field =
            row.group == LotField::Group::detail ? fields.find(row.name) : std::nullopt;
        if (!field) continue;
        try {
            check_described(*field);
            row.read(*field, read.create);
        } catch (const HTTPError& error) {
            if (!is_lenient) throw;
            read.ignored.push_back({row.name, error.what()});
        }
    }
    for (const LotField& row : lot_fields()) {
        if (row.group != LotField::Group::of_sale) continue;
        const auto field = fields.find(row.name);
        if (!field || field->value == "" || field->value == 0 || field->value == false) continue;
        if (!is_lenient) throw field->refusal(field->name + " is only for a lot of a sale");
        read.ignored.push_back({row.name, "only a lot of a sale has it"});
    }
    return read;
}

EditAuction read_edit(const json& object) {
    EditAuction edit;
    for (const LotField& row : lot_fields()) {
        if (row.read_edit != nullptr && object.contains(row.name))
            row.read_edit(object, row.name, edit);
    }
    return edit;
}

void check_lot_fields(const json& object) {
    using enum LotField::Group;
    for (const auto group : {rule, detail, of_sale}) check_group(group, Fields(object));
}

}  // namespace gavel::auction
