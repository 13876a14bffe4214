#include "tests/simulation/server/saleroom.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <sstream>

#include "common/base/json.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::size_t console_seats = 2;
constexpr std::size_t all_seats = 4;
// No price reaches this maximum or this reserve.
constexpr double unreached_maximum = 70'000.77;
constexpr double unreached_reserve = 80'000.77;

bool shows_unreached(const std::string& text) {
    return text.find(":70000.77") != std::string::npos ||
           text.find(":80000.77") != std::string::npos;
}

// The proof opens a maximum although no price from its act on was as high.
bool opens_unreached(const std::vector<json>& lines) {
    return std::any_of(lines.begin(), lines.end(), [&lines](const json& opening) {
        if (text_member(opening, "field") != "max_amount") return false;
        return std::none_of(lines.begin(), lines.end(), [&opening](const json& act) {
            return act.contains("price") && act["n"] >= opening["opens"] &&
                   act["price"] >= opening["value"];
        });
    });
}

// The acts that fit the lot, the likely ones several times. `paddle` is a bidder in the room.
std::vector<json> acts_for(const json& lot, const std::string& paddle) {
    const json& live = lot.at("live");
    const double ask = live.at("ask");
    const json undo{{"act", "undo"}};
    const json sell{{"act", "sell"}, {"force", true}};
    const json from_floor{{"act", "floor"}, {"amount", ask}};
    if (live.at("stage") == "UPCOMING") return std::vector<json>(1, {{"act", "open"}});
    if (live.at("stage") == "ON_BLOCK") {
        return {from_floor,
                from_floor,
                {{"act", "floor"}, {"amount", ask}, {"bidder", paddle}},
                {{"act", "floor"}, {"amount", ask + 100}},  // a slip
                sell,
                sell,
                sell,
                {{"act", "sell"}, {"force", true}, {"bidder", paddle}},
                undo,
                undo,
                {{"act", "overrule"}},
                {{"act", "ask"}, {"amount", ask + 1}, {"step", 3}},
                {{"act", "call"}, {"level", "last_call"}},
                {{"act", "pass"}},
                {{"act", "park"}}};
    }
    json finish{{"act", "finish"}};
    if (live.at("stage") != "PASSED" && lot.at("highest_bidder") == "#room")
        finish["bidder"] = paddle;
    return {finish,
            finish,
            undo,
            {{"act", "pass_out"}, {"bidder", paddle}},
            {{"act", "name"}, {"bidder", paddle}}};
}

}  // namespace

Saleroom::Saleroom(World& world)
    : world_(world),
      guests_(world, [this](const auto& then) { read_open_lots(then); }),
      cashier_(world, [this] { return guests_.any_guest("paddle"); }),
      couple_(world) {}

void Saleroom::begin() {
    guests_.begin();
    couple_.begin();
    for (std::size_t seat = 0; seat < all_seats; ++seat) {
        seats_
            .emplace_back(world_, "seat" + std::to_string(seat), [this, seat] { take_turn(seat); })
            .pause();
    }
}

bool Saleroom::is_idle() const {
    return guests_.is_idle() && cashier_.is_idle() && couple_.is_idle() &&
           std::all_of(seats_.begin(), seats_.end(),
                       [](const auto& seat) { return seat.is_idle(); });
}

void Saleroom::take_turn(std::size_t seat) {
    HouseWriter& writer = seats_[seat];
    if (!is_open_ && seat != 0) return writer.pause();
    if (sale_.empty()) {
        const json fees{
            {"commission", json::array({{{"percent", LiveCashier::commission_percent}}})}};
        return writer.write("POST", "/sales",
                            {{"name", sale_name},
                             {"currency", "EUR"},
                             {"defaults", {{"live", true}}},
                             {"fees", fees}},
                            [this](const json& answer) { sale_ = answer["sale"]["id"]; });
    }
    if (!is_open_) {
        return writer.write("POST", "/sales/" + sale_ + "/open", json::object(),
                            [this](const json&) {
                                is_open_ = true;
                                cashier_.begin(sale_, LiveGuests::consigned_lot_name);
                            });
    }
    read("/auctions?status=OPEN&bids=0&sale_id=" + sale_, [this, seat,
                                                           &writer](const std::string& text) {
        if (text.empty() || world_.is_over()) return writer.pause();
        const json lots = parse_json(text).at("auctions");
        if (lots.size() < 2) return add_lot(writer);
        look_at(lots);
        auto lot = std::find_if(lots.begin(), lots.end(),
                                [](const json& one) { return one["live"]["stage"] != "UPCOMING"; });
        if (lot == lots.end() || world_.queue().happens(0.2)) {
            lot = lots.begin() + world_.queue().random(std::ssize(lots));
        }
        // A person needs a moment, in which others act.
        world_.script().after(world_.queue().random(300'000), [this, seat, &writer, seen = *lot] {
            if (world_.is_over()) return;
            seat < console_seats ? work_console(writer, seen) : bid(seat, seen);
        });
    });
}

void Saleroom::add_lot(HouseWriter& writer) {
    EventQueue& queue = world_.queue();
    json lot{{"sale_id", sale_}, {"name", "live lot"}, {"starting_bid", 10}, {"value", 2}};
    if (queue.happens(0.3)) lot["reserve"] = unreached_reserve;
    if (queue.happens(0.4)) lot["units"] = queue.between(2, 6);
    if (queue.happens(0.5) && !guests_.consignor().empty()) {
        lot["name"] = LiveGuests::consigned_lot_name;
        lot["seller"] = guests_.consignor();
    }
    writer.write("POST", "/auctions", lot, [this](const json&) { ++lot_count_; });
}

// Calls `then` only after a success.
void Saleroom::read_open_lots(const std::function<void(const json&)>& then) {
    if (sale_.empty()) return;
    read("/auctions?level=linearizable&status=OPEN&bids=0&sale_id=" + sale_,
         [then](const std::string& text) {
             if (!text.empty()) then(parse_json(text).at("auctions"));
         });
}

// `then` gets "" after a failure.
void Saleroom::read(const std::string& target,
                    const std::function<void(const std::string&)>& then) {
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
    world_.send(nodes[any], {"GET", target}, [then](const ServiceResult& result) {
        then(result.ok() && result.response.status == 200 ? result.response.body : "");
    });
}

void Saleroom::look_at(const json& lots) {
    ++world_.statistics().checks;
    const auto is_on_block = [](const json& lot) { return lot["live"]["stage"] == "ON_BLOCK"; };
    if (std::count_if(lots.begin(), lots.end(), is_on_block) > 1) {
        world_.report(Check::one_lot_on_block, json_text(lots));
    }
    if (shows_unreached(json_text(lots))) world_.report(Check::secrets_wait, json_text(lots));
    if (lots[0]["live"]["stage"] != "KNOCKED_DOWN" && !world_.queue().happens(0.1)) return;
    read("/auctions/" + text_member(lots[0], "id") + "/proof", [this](const std::string& proof) {
        const bool is_finished = proof.find(R"("kind":"finish")") != std::string::npos;
        const bool opens = proof.find(R"({"opens")") != std::string::npos || shows_unreached(proof);
        if (opens && !is_finished) world_.report(Check::secrets_wait, proof);
    });
}

void Saleroom::work_console(HouseWriter& console, const json& lot) {
    const std::string paddle = world_.queue().happens(0.7) ? guests_.any_guest("paddle") : "paddle";
    const std::vector<json> acts = acts_for(lot, paddle);
    json act = acts[static_cast<std::size_t>(world_.queue().random(std::ssize(acts)))];
    act["sequence"] = lot["live"]["sequence"];
    const std::string id = lot["id"];
    if (act.contains("bidder")) lots_[id].named.insert(paddle);
    console.write("POST", "/auctions/" + id + "/live", act, [this, id, act, lot](const json&) {
        ++world_.statistics().workload["live acts"];
        if (act["act"] != "finish") ++lots_[id].acts;
        if (act["act"] == "sell") lots_[id].hammers[act["sequence"]] = lot["current_bid"];
    });
}

void Saleroom::bid(std::size_t seat, const json& lot) {
    EventQueue& queue = world_.queue();
    Offered offer{"phone" + std::to_string(seat), lot["min_next_bid"], queue.happens(0.3)};
    const std::string phone = offer.bidder;
    if (queue.happens(0.7)) offer.bidder = guests_.any_guest(phone);
    if (offer.is_maximum) offer.amount += static_cast<double>(queue.random(8));
    // Only one bidder has this maximum, since two would reach it.
    if (offer.is_maximum && seat == console_seats && queue.happens(0.2)) {
        offer = {phone, unreached_maximum, true};
    }
    const std::string id = lot["id"];
    lots_[id].offers.push_back(offer);
    seats_[seat].write(
        "POST", "/auctions/" + id + "/bid",
        {{"bidder", offer.bidder}, {offer.is_maximum ? "max_amount" : "amount", offer.amount}});
}

void Saleroom::check() const {
    if (!is_idle()) return world_.report(Check::progress, "the saleroom waits for an outcome");
    for (const auto& [id, known] : lots_) check_lot(id, known);
    if (is_open_) check_sums();
    cashier_.check();
    couple_.check();
}

// The catalogue has no undone copy, and the sale and its invoices count all units of each lot.
void Saleroom::check_sums() const {
    const auto page = world_.read("g1:8000", "/api/auctions?bids=0&sale_id=" + sale_);
    const auto sale = world_.read("g1:8000", "/api/sales/" + sale_);
    const auto list = world_.read("g1:8000", "/api/sales/" + sale_ + "/invoices");
    if (!page || !sale || !list) return;
    std::size_t copies = 0;
    double sold = 0;
    for (const json& lot : (*page)["auctions"]) {
        copies += lot["live"].value("passed_out", json::array()).size();
        sold += lot.value("price", 0.0) * lot.value("units", 1);
    }
    double billed = 0;
    for (const json& invoice : (*list)["invoices"]) billed += invoice["hammer"].get<double>();
    const auto is_sold_sum = [sold](double sum) { return std::abs(sum - sold) < 0.001; };
    if ((*page)["auctions"].size() != lot_count_ + copies ||
        !is_sold_sum((*sale)["sale"]["total"])) {
        world_.report(Check::sales_add_up, json_text(*sale) + " has the lots " + json_text(*page));
    }
    if (!is_sold_sum(billed)) {
        world_.report(Check::invoices_add_up, json_text(*list) + " bills " + json_text(*page));
    }
}

void Saleroom::check_lot(const std::string& id, const Known& known) const {
    const auto proof = world_.ask("g1:8000", "/api/auctions/" + id + "/proof");
    if (!proof || proof->status != 200) return;
    const auction::ProofReport report = auction::check_proof(proof->body);
    if (!report.holds())
        world_.report(Check::sales_add_up, report.faults[0].what + "\n" + proof->body);
    std::size_t acts = 0;
    json result;  // the operator may offer the lot to another bidder later
    std::vector<json> lines;
    std::istringstream text(proof->body);
    for (std::string line; std::getline(text, line);) {
        const json& act = lines.emplace_back(parse_json(line));
        if (act.contains("voids")) ++world_.statistics().workload["live acts that void bids"];
        if (text_member(act, "act") == "live" && act["kind"] != "finish") ++acts;
        if (text_member(act, "kind") == "finish") result = act;
    }
    if (acts != known.acts) {
        world_.report(Check::writes_take_effect, "a live act is lost or doubled in " + proof->body);
    }
    if (opens_unreached(lines) || shows_unreached(proof->body)) {
        world_.report(Check::secrets_wait, proof->body);
    }
    if (result.contains("winner")) check_winner(id, known, result, proof->body);
}

// The book can enter a bid under another number of the same person.
void Saleroom::check_winner(const std::string& id, const Known& known, const json& result,
                            const std::string& proof) const {
    ++world_.statistics().workload["live lots sold"];
    const double price = result["price"];
    const auto is_winner = [&](const std::string& name) {
        return guests_.holder_of(name) == guests_.holder_of(result["winner"]);
    };
    const auto covers = [&](const Offered& offer) {
        return is_winner(offer.bidder) &&
               (offer.is_maximum ? offer.amount >= price : offer.amount == price);
    };
    const bool was_offered = std::any_of(known.named.begin(), known.named.end(), is_winner) ||
                             std::any_of(known.offers.begin(), known.offers.end(), covers);
    if (!was_offered || known.hammers.empty() || known.hammers.rbegin()->second != price) {
        world_.report(Check::winners_offered_price, proof);
    }
    if (guests_.is_excluded(id, result["winner"])) {
        world_.report(Check::sales_add_up, "the winner is deleted, or the consignor: " + proof);
    }
}

}  // namespace gavel::server_simulation
