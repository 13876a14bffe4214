#include "tests/simulation/server/doorkeeper.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::int64_t paddle_count = 6;  // few, so that changes clash

std::string path_of_list(const std::string& sale) {
    return "/sales/" + sale + "/guests";
}

}  // namespace

void Doorkeeper::act() {
    if (!demanded_.empty()) return world_.report(Check::guests_are_kept, demanded_ + " is refused");
    if (guests_.size() < 4) return create_guests();
    if (gala_.empty()) return create_sale();
    if (!sold_ticket_.empty()) {
        return demand("DELETE", std::exchange(sold_ticket_, ""), json::object(),
                      [](const json&) {});
    }
    EventQueue& queue = world_.queue();
    if (std::exchange(must_copy_, false) && !lists_[gala_].empty()) {
        json copy = json::array();
        for (const auto& [number, entry] : lists_[gala_]) {
            copy.push_back({{"account", number}});
            if (!entry.paddles.empty()) copy.back()["paddle"] = entry.paddles.front();
        }
        return change(rehearsal_, copy);
    }
    const AccountNumber guest = any_guest();
    const AccountNumber other = any_guest();
    const std::int64_t choice = queue.random(12);
    if (choice == 10) return announce();
    if (choice == 11) return sell_ticket(guest);
    if (choice == 0) return rehearsal_.empty() ? create_sale() : discard_rehearsal();
    if (choice == 1) return erase(guest);
    if (choice < 4 && guest != other) return merge(guest, other);
    if (choice == 4 && lists_[gala_].contains(guest)) {
        return demand("DELETE", path_of_list(gala_) + '/' + std::to_string(guest), json::object(),
                      [this, guest](const json&) { lists_[gala_].erase(guest); });
    }
    change(!rehearsal_.empty() && queue.happens(0.4) ? rehearsal_ : gala_, any_changes());
}

void Doorkeeper::demand(const std::string& method, const std::string& target, const json& body,
                        const HouseWriter::Then& then) {
    demanded_ = method + ' ' + target + ' ' + json_text(body);
    change_model_ = then;
    writer_.write(method, target, body, [this](const json& answer) {
        demanded_.clear();
        change_model_(answer);
    });
}

AccountNumber Doorkeeper::any_guest() const {
    return guests_[static_cast<std::size_t>(world_.queue().random(std::ssize(guests_)))];
}

void Doorkeeper::create_guests() {
    demand("POST", "/accounts",
           {{"count", 4}, {"role", "bidder"}, {"limit", 0}, {"lifetime_s", 60}},
           [this](const json& answer) {
               for (const json& account : answer["accounts"]) guests_.push_back(account["number"]);
           });
}

void Doorkeeper::create_sale() {
    const bool is_rehearsal = !gala_.empty();
    demand("POST", "/sales",
           {{"name", sale_name}, {"currency", "EUR"}, {"rehearsal", is_rehearsal}},
           [this, is_rehearsal](const json& answer) {
               const std::string id = answer["sale"]["id"];
               (is_rehearsal ? rehearsal_ : gala_) = id;
               lists_[id] = {};
               must_copy_ = is_rehearsal;
           });
}

void Doorkeeper::discard_rehearsal() {
    demand("DELETE", "/sales/" + rehearsal_, json::object(),
           [this](const json&) { lists_.erase(std::exchange(rehearsal_, "")); });
}

void Doorkeeper::announce() {
    EventQueue& queue = world_.queue();
    if (queue.happens(0.5)) {
        const std::string show = screen_ == "lots" ? "thanks" : "lots";
        return demand("PUT", "/sales/" + gala_ + "/screen", {{"show", show}},
                      [this, show](const json&) { screen_ = show; });
    }
    const std::string place = "Hall " + std::to_string(queue.random(100));
    demand("PATCH", "/sales/" + gala_, {{"place", place}, {"sponsors", {{{"name", place}}}}},
           [this, place](const json&) { place_ = place; });
}

// The next act voids the order, so that the buyer owes nothing and can be erased. She stays listed.
void Doorkeeper::sell_ticket(AccountNumber guest) {
    const std::string items = "/sales/" + gala_ + "/items";
    if (!has_ticket_) {
        return demand("POST", items, {{"name", "Ticket"}, {"price", 5}, {"admits", true}},
                      [this](const json&) { has_ticket_ = true; });
    }
    demand("POST", items + "/1/orders", {{"bidder", name_of_account(guest)}},
           [this, guest, items](const json& answer) {
               ++world_.statistics().workload["tickets sold"];
               lists_[gala_].try_emplace(guest);
               sold_ticket_ = items + "/1/orders/" + text_member(answer.at("order"), "id");
           });
}

json Doorkeeper::any_changes() {
    EventQueue& queue = world_.queue();
    json changes = json::array();
    for (const AccountNumber number : std::set{any_guest(), any_guest(), any_guest()}) {
        json entry{{"account", number}};
        if (queue.happens(0.7)) entry["paddle"] = "P" + std::to_string(queue.random(paddle_count));
        if (queue.happens(0.4)) entry["limit"] = queue.between(1, 500);
        if (queue.happens(0.4)) entry["checked_in"] = queue.happens(0.5);
        changes.push_back(std::move(entry));
    }
    return changes;
}

void Doorkeeper::change(const std::string& sale, const json& changes) {
    List after = lists_[sale];
    for (const json& one : changes) {
        Entry& entry = after[one["account"]];
        const std::string paddle = text_member(one, "paddle");
        if (!paddle.empty() && (entry.paddles.empty() || entry.paddles.front() != paddle)) {
            entry.paddles = {paddle};
        }
        entry.limit = one.value("limit", entry.limit);
        entry.is_checked_in = one.value("checked_in", entry.is_checked_in);
    }
    std::set<std::string> taken;
    bool clashes = false;
    for (const auto& [number, entry] : after) {
        for (const std::string& paddle : entry.paddles) clashes |= !taken.insert(paddle).second;
    }
    const json body{{"guests", changes}};
    ++world_.statistics().workload[clashes ? "paddles that clash" : "guest lists changed"];
    if (!clashes) {
        return demand("PATCH", path_of_list(sale), body,
                      [this, sale, after](const json&) { lists_[sale] = after; });
    }
    writer_.write("PATCH", path_of_list(sale), body, [this, body](const json&) {
        world_.report(Check::guests_are_kept,
                      "two guests have one paddle after " + json_text(body));
    });
}

void Doorkeeper::merge(AccountNumber guest, AccountNumber into) {
    demand("POST", "/accounts/" + std::to_string(guest) + "/merge", {{"into", into}},
           [=, this](const json&) {
               ++world_.statistics().workload["listed guests merged"];
               std::erase(guests_, guest);
               for (auto& [sale, list] : lists_) {
                   const auto merged = list.extract(guest);
                   if (!merged) continue;
                   const Entry& other = merged.mapped();
                   Entry& joined = list[into];
                   std::copy(other.paddles.begin(), other.paddles.end(),
                             std::back_inserter(joined.paddles));
                   joined.limit = std::max(joined.limit, other.limit);
                   joined.is_checked_in |= other.is_checked_in;
               }
           });
}

void Doorkeeper::erase(AccountNumber guest) {
    demand("PATCH", "/accounts/" + std::to_string(guest) + "?force=1", {{"state", "deleted"}},
           [this, guest](const json&) {
               std::erase(guests_, guest);
               for (auto& [sale, list] : lists_) list.erase(guest);
           });
}

void Doorkeeper::check() const {
    if (!is_idle()) return world_.report(Check::progress, "the doorkeeper waits for an outcome");
    if (!demanded_.empty()) return world_.report(Check::guests_are_kept, demanded_ + " is refused");
    for (const auto& [sale, list] : lists_) check_list(sale, list);
    const auto gala = gala_.empty() ? std::nullopt : world_.read("g1:8000", "/api/sales/" + gala_);
    if (gala && (text_member(gala->at("sale"), "place") != place_ ||
                 gala->at("sale").at("screen").at("show") != screen_)) {
        world_.report(Check::writes_take_effect, "this is not the gala: " + json_text(*gala));
    }
}

void Doorkeeper::check_list(const std::string& sale, const List& list) const {
    const std::string path = "/api" + path_of_list(sale);
    const auto page = world_.read("g1:8000", path);
    if (!page) return;
    ++world_.statistics().checks;
    const json& guests = (*page)["guests"];
    const auto is_same = [&](const auto& expected, const json& guest) {
        const auto& [number, entry] = expected;
        const auto finds_guest = [&](const std::string& paddle) {
            const auto found = world_.read("g2:8000", path + "?paddle=" + paddle);
            return !found || (*found)["guests"] == json::array({guest});
        };
        return guest["account"] == number && guest["limit"] == entry.limit &&
               guest["checked_in"] == entry.is_checked_in &&
               (entry.paddles.empty() || guest["paddle"] == entry.paddles.front()) &&
               std::all_of(entry.paddles.begin(), entry.paddles.end(), finds_guest);
    };
    if (!std::equal(list.begin(), list.end(), guests.begin(), guests.end(), is_same)) {
        world_.report(Check::guests_are_kept, "this is not the list: " + json_text(*page));
    }
}

}  // namespace gavel::server_simulation
