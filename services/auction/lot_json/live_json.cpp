#include "services/auction/lot_json/live_json.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/http/invalid_field.h"
#include "services/auction/book/live_engine.h"
#include "services/contract/fields.h"

namespace gavel::auction {
namespace {

constexpr auto first_clerk_act = static_cast<std::size_t>(LiveAct::open);

std::vector<std::string_view> fields_of_act(LiveAct act) {
    switch (act) {
        case LiveAct::open: return {"act", "sequence", "ask"};
        case LiveAct::ask: return {"act", "sequence", "amount", "step"};
        case LiveAct::floor: return {"act", "sequence", "amount", "bidder"};
        case LiveAct::overrule: return {"act", "sequence", "bidder"};
        case LiveAct::call: return {"act", "sequence", "level"};
        case LiveAct::sell:
        case LiveAct::name:
        case LiveAct::finish:
        case LiveAct::pass_out: return {"act", "sequence", "bidder", "force"};
        default: return {"act", "sequence"};
    }
}

ActLive read_fields_of(LiveAct act, const nlohmann::json& object) {
    const Fields fields(object);
    const auto units_of = [&fields](const char* name) {
        const auto field = fields.find(name);
        return field ? field->money().units : 0;
    };
    ActLive read{.move = {.act = act}};
    LiveMove& move = read.move;
    if (act != LiveAct::open) {
        const std::int64_t seen = fields.at("sequence").whole_number();
        if (seen < 0) throw invalid_field("sequence", "sequence must not be negative");
        read.sequence = static_cast<std::uint64_t>(seen);
    }
    move.amount = units_of(act == LiveAct::open ? "ask" : "amount");
    move.step = units_of("step");
    if (needs_bidder(act) || fields.find("bidder")) move.bidder = read_bidder(object);
    if (act == LiveAct::call) move.call = read_code<LiveCall>(fields.at("level"), live_calls, 1);
    if (const auto force = fields.find("force")) move.force = force->flag();
    if (act == LiveAct::floor && move.amount == 0)
        throw invalid_field("amount", "amount is required");
    if (act == LiveAct::ask && move.amount + move.step == 0)
        throw bad_request("give amount or step");
    return read;
}

Money live_money(std::int64_t units) {
    return {units, Money::Notation::decimal};
}

void append_live_object(JSONMembers& members, const Auction& auction, const LiveState& state,
                        const char* stage, std::uint64_t sequence) {
    const Hammer hammer = hammer_of(auction);
    JSONObject live(members.begin("live"));
    live.text("stage", stage);
    live.money("ask", live_money(hammer.ask(state)));
    live.money("step", live_money(hammer.step(state)));
    if (state.call != LiveCall::none) live.text("call", to_string(state.call));
    live.number("sequence", static_cast<std::int64_t>(sequence));
    if (!state.leader.empty()) {
        live.text("source", bid_sources.at(static_cast<std::size_t>(state.source)));
    }
    if (auction.live()->passed_out.empty()) return;
    JSONList copies = live.list("passed_out");
    for (const AuctionId id : auction.live()->passed_out) copies.text(std::to_string(id));
}

}  // namespace

ActLive read_live_act(const nlohmann::json& object) {
    const Fields fields(object);
    const auto act = read_code<LiveAct>(fields.at("act"), live_acts, first_clerk_act);
    fields.allow_only(fields_of_act(act));
    return read_fields_of(act, object);
}

ActLive read_live_line(const nlohmann::json& line) {
    ActLive act = read_fields_of(
        read_code<LiveAct>(Fields(line).at("kind"), live_acts, first_clerk_act), line);
    act.move.voids = line.value("voids", std::vector<std::string>());
    return act;
}

void append_live_state(JSONMembers& members, const Auction& auction, std::uint32_t bid_count) {
    const LiveLot& lot = *auction.live();
    const bool is_present = bid_count == auction.bids.size();
    members.money("min_next_bid", live_money(hammer_of(auction).ask(lot.now)));
    append_live_object(members, auction, lot.now,
                       live_stages.at(static_cast<std::size_t>(lot.now.stage)),
                       is_present ? lot.sequence : lot.sequence - 1);
}

void append_live_result(JSONMembers& members, const Auction& auction) {
    LiveState last = auction.live()->now;
    last.call = LiveCall::none;
    append_live_object(members, auction, last, "FINAL", auction.live()->sequence);
}

Event::Act public_act(const Auction& auction, LiveAct act, bool is_undone) {
    Event::Act shown;
    shown.name = to_string(act);
    shown.is_undone = is_undone;
    const LiveState& state = auction.live()->now;
    if (act == LiveAct::call && !is_undone) shown.call = to_string(state.call);
    if (act == LiveAct::ask && !is_undone) shown.ask = live_money(state.ask);
    return shown;
}

std::string live_summary(const Event::Act& act) {
    if (act.is_undone) return "undo " + act.name;
    if (!act.call.empty()) return act.name + ' ' + act.call;
    return act.name == to_string(LiveAct::ask) ? act.name + ' ' + format_decimal(act.ask)
                                               : act.name;
}

}  // namespace gavel::auction
