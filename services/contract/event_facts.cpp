// This is the only code that parses facts out of an event's text fields. All other code uses the
// members of Event.

#include <algorithm>
#include <array>

#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "services/contract/event.h"
#include "services/contract/json_reader.h"

namespace gavel {
namespace {

// `members` is the text of a JSON object without its braces. Calls `visit` with a reader and the
// name of each member. If `visit` does not read the value, it must return false, and the value is
// skipped.
template <class Visit>
void visit_members(const std::string& members, Visit visit) {
    if (members.empty()) return;
    const std::string object = '{' + members + '}';
    JSONReader in(object);
    in.object([&](std::string_view name) {
        if (!visit(in, name)) in.raw();
    });
}

void read_live_facts(JSONReader& in, Event& event) {
    constexpr std::array<std::string_view, 5> names{"UPCOMING", "ON_BLOCK", "KNOCKED_DOWN",
                                                    "PASSED", "FINAL"};
    std::string stage;
    in.object([&](std::string_view name) {
        if (name == "stage") {
            stage = in.text();
        } else if (name == "source") {
            event.is_led_from_room = in.text() == "room";
        } else {
            in.raw();
        }
    });
    const auto found = std::find(names.begin(), names.end(), stage);
    event.stage = found == names.end() ? Event::Stage::none
                                       : static_cast<Event::Stage>(found - names.begin() + 1);
}

void read_description_facts(Event& event) {
    visit_members(event.details, [&](JSONReader& in, std::string_view name) {
        if (name != "sale_id") return false;
        event.sale_id = parse_number<std::uint64_t>(in.text()).value_or(0);
        return true;
    });
    visit_members(event.rules, [&](JSONReader& in, std::string_view name) {
        if (name != "format") return false;
        const std::string format = in.text();
        event.is_sealed = format == "sealed_first_price" || format == "vickrey";
        return true;
    });
}

// An offer counts as new if it is unanswered, and the lot is not marked as paid or collected.
void read_offer_facts(Event& event) {
    bool is_new = true;
    const auto read_offer = [&](JSONReader& in) {
        in.object([&](std::string_view name) {
            if (name == "bidder") {
                event.offered_to = in.text();
            } else if (name == "price") {
                event.offered_price = in.money();
            } else {
                is_new = is_new && name != "answer";
                in.raw();
            }
        });
    };
    visit_members(event.settlement, [&](JSONReader& in, std::string_view name) {
        if (name == "offer") read_offer(in);
        is_new = is_new && name != "paid_at" && name != "collected_at";
        return name == "offer";
    });
    if (!is_new) event.offered_to.clear();
}

}  // namespace

void read_facts(Event& event) {
    if (event.has_description()) read_description_facts(event);
    if (event.type == Event::Type::settled && !event.is_relisted) read_offer_facts(event);
    const bool ends = event.type == Event::Type::closed || event.type == Event::Type::ended;
    visit_members(event.rule_state, [&](JSONReader& in, std::string_view name) {
        if (name == "live") {
            read_live_facts(in, event);
        } else if (name == "reserve_met" && ends) {
            event.misses_reserve = in.raw() == "false";
        } else {
            return false;
        }
        return true;
    });
}

// The payloads are `bob retracted, now $60.0`, `sell`, `undo sell`, `call once` and `ask 120.0`.
void read_payload(std::string_view payload, Event& event) {
    if (event.type == Event::Type::retracted) {
        // A name may contain anything, so the search begins at the end.
        event.retracted_by = payload.substr(0, payload.rfind(" retracted, now $"));
    }
    if (event.type != Event::Type::live) return;
    const std::string_view first = payload.substr(0, payload.find(' '));
    const std::string_view second = payload.substr(std::min(payload.size(), first.size() + 1));
    event.act.is_undone = first == "undo";
    event.act.name = event.act.is_undone ? second : first;
    if (first == "call") event.act.call = second;
    if (first == "ask") event.act.ask = JSONReader(second).any_money();
}

void append_payload_facts(std::string& out, const Event& event) {
    JSONMembers members(out, false);
    if (!event.retracted_by.empty()) members.text("retracted_by", event.retracted_by);
    if (event.type != Event::Type::live) return;
    members.text("act", event.act.name);
    if (event.act.is_undone) members.begin("undone") += "true";
    if (!event.act.call.empty()) members.text("call", event.act.call);
    if (event.act.ask.units != 0) members.money("ask", event.act.ask);
}

}  // namespace gavel
