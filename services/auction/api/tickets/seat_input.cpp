#include "services/auction/api/tickets/seat_input.h"

#include <functional>
#include <string_view>

#include "common/base/text.h"
#include "services/auction/api/accounts/account_fields.h"
#include "services/contract/fields.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

SeatId read_seat_id(const Field& field) {
    const std::string_view text = field.text();
    const std::size_t dash = text.find('-');
    const SeatId id{parse_number<std::uint32_t>(text.substr(0, dash)).value_or(0),
                    parse_number<std::uint32_t>(text.substr(dash + 1)).value_or(0)};
    if (id.order != 0 && id.number != 0 && id.text() == text) return id;
    throw field.refusal(field.name + " must be the id of a seat, as in 12-1");
}

}  // namespace

SeatEdits read_seat_edits(SaleId sale, const nlohmann::json& object) {
    SeatEdits edits{{sale}};
    for (const Field& entry : Fields(object).at("seats").entries()) {
        const Fields fields(entry);
        SeatTexts& texts = edits.texts.emplace_back(SeatTexts{read_seat_id(fields.at("id"))});
        fields.take("name", texts.name, std::mem_fn(&Field::line));
        fields.take("answer", texts.answer, std::mem_fn(&Field::line));
        SeatChange change;
        if (texts.name) change.is_named = !texts.name->empty();
        if (const auto arrived = fields.find("arrived")) change.has_arrived = arrived->flag();
        fields.take("account", change.account, [](const Field& one) { return one.account(); });
        if (!edits.action.changes.emplace(texts.id, change).second) {
            throw fields.refusal("id", entry.name + " repeats an earlier seat");
        }
    }
    return edits;
}

RecordArrival read_arrival(SaleId sale, const nlohmann::json& object) {
    const Fields fields(object);
    RecordArrival arrival{sale};
    if (const auto seats = fields.find("seats")) arrival.seats = read_seat_ids(*seats);
    if (arrival.seats.empty() || fields.find("account")) {
        arrival.account = fields.at("account").account();
    }
    if (object.contains("limit")) arrival.limit_units = read_limit_units(object["limit"]);
    arrival.may_repeat = fields.is_set("again");
    arrival.is_undo = fields.is_set("undo");
    if (arrival.is_undo && arrival.limit_units) {
        throw invalid_field("limit", "an undo changes no limit: leave out limit");
    }
    return arrival;
}

std::set<SeatId> read_seat_ids(const Field& list) {
    std::set<SeatId> ids;
    for (const Field& entry : list.entries()) {
        if (ids.insert(read_seat_id(entry)).second) continue;
        throw entry.refusal(entry.name + " repeats an earlier seat");
    }
    return ids;
}

}  // namespace gavel::auction
