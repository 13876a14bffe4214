#include "services/auction/api/transactions/voted_action.h"

#include <optional>
#include <string>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "services/auction/lot_json/lot_fields.h"
#include "services/auction/lot_json/public_auction.h"

namespace gavel::auction {
namespace {

// The create that would make this lot, with Unix times.
CreateAuction as_create(const Auction& lot, const PublicClock& clock) {
    const auto unix_us = [&](std::int64_t own_us) { return clock.at(lot.in_log_time(own_us)); };
    CreateAuction create{lot.name, lot.description, lot.starting_bid};
    create.closes_at_us = unix_us(lot.closing_time_us);
    create.details = lot.details_or_empty();
    create.sale_id = lot.sale_id();
    if (lot.place) create.lot_number = lot.place->lot_number;
    create.relists = lot.relists;
    if (!lot.rule_state) return create;
    AuctionRules rules = lot.rule_state->rules;
    if (rules.opens_at_us != 0) rules.opens_at_us = unix_us(lot.rule_state->opened_us);
    if (rules.soft_close) rules.soft_close->hard_end_us = unix_us(rules.soft_close->hard_end_us);
    create.rules = std::move(rules);
    return create;
}

void apply_edit(const EditAuction& edit, CreateAuction& lot) {
    lot.name = edit.name.value_or(lot.name);
    if (edit.description) lot.description = *edit.description;
    lot.starting_bid = edit.starting_bid.value_or(lot.starting_bid);
    lot.closes_at_us = edit.closes_at_us.value_or(lot.closes_at_us);
    lot.lot_number = edit.lot_number.value_or(lot.lot_number);
    lot.details = details_after(edit, lot.details);
    if (edit.changes_rules())
        lot.rules = rules_after(edit, lot.rules ? *lot.rules : AuctionRules());
}

nlohmann::json public_fields_of(const CreateAuction& lot) {
    std::string text;
    {
        JSONObject members(text);
        members.text("name", lot.name);
        members.text("description", lot.description.value_or(""));
        members.money("starting_bid", lot.starting_bid);
        if (lot.duration_seconds > 0) members.number("duration_seconds", lot.duration_seconds);
        if (lot.closes_at_us != 0) members.time("closes_at", lot.closes_at_us);
        if (lot.sale_id != 0) members.text("sale_id", std::to_string(lot.sale_id));
        if (!lot.lot_number.empty()) members.text("lot_number", lot.lot_number);
        if (lot.relists != 0) members.text("relists", std::to_string(lot.relists));
        append_details(members, lot.details);
    }
    nlohmann::json fields = parse_json(text);
    fields["seller"] = nullptr;
    if (!lot.rules) return fields;
    Auction with_rules;
    with_rules.rule_state = RuleState();
    with_rules.rule_state->rules = *lot.rules;
    with_rules.rule_state->opened_us = lot.rules->opens_at_us;
    fields.update(parse_json('{' + public_rules(with_rules, PublicClock()) + '}'));
    if (lot.rules->opens_at_us == 0) fields.erase("opens_at");
    return fields;
}

const EditAuction* edit_in(const Action& action) {
    const auto* const correct = std::get_if<CorrectAuction>(&action);
    if (correct != nullptr && correct->amendment) return &*correct->amendment;
    return std::get_if<EditAuction>(&action);
}

}  // namespace

nlohmann::json voted_action_json(const Command& command, const LiveBook& live) {
    if (const auto* const create = std::get_if<CreateAuction>(&command.action)) {
        return {{"kind", "create"}, {"lot", public_fields_of(*create)}};
    }
    const AuctionId id = auction_of(command.action);
    CreateAuction after = as_create(*live.book().find(id), live.book().public_clock());
    const EditAuction* const edit = edit_in(command.action);
    if (edit != nullptr) apply_edit(*edit, after);
    nlohmann::json lot = public_fields_of(after);
    lot["id"] = std::to_string(id);
    std::string current;
    const auto document = live.document(id);
    document->append_json(current, document->current(), true);
    return {{"kind", edit != nullptr ? "edit" : "close"},
            {"lot", std::move(lot)},
            {"current", parse_json(current)}};
}

}  // namespace gavel::auction
