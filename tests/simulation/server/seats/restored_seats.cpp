#include "tests/simulation/server/seats/restored_seats.h"

#include <cstdint>

#include "common/base/json.h"
#include "tests/simulation/server/seats/door_checks.h"

namespace gavel::server_simulation {

using nlohmann::json;

json RestoredSeats::post(const std::string& target, const json& body) const {
    return ask_("POST", target, body, {});
}

json RestoredSeats::read_door() const {
    return ask_("GET", sale_ + "/door?level=linearizable", {}, {});
}

void RestoredSeats::prepare() {
    const json sale = post("/sales", {{"name", "Table"}, {"currency", "EUR"}}).at("sale");
    sale_ = "/sales/" + text_member(sale, "id");
    const AccountNumber buyer =
        post("/accounts", {{"count", 1}, {"lifetime_s", 60}}).at("accounts").at(0).at("number");
    post(sale_ + "/items", {{"name", "Table"}, {"price", 30}, {"admits", true}, {"seats", 3}});
    post(sale_ + "/open", json::object());
    post(sale_ + "/items/1/orders", {{"bidder", name_of_account(buyer)}});
    post(sale_ + "/invoices/" + std::to_string(buyer) + "/payments",
         {{"amount", 30}, {"method", "cash"}});
    post(sale_ + "/arrivals", {{"account", buyer}});
    change();
}

// The first seat stays as it is.
void RestoredSeats::change() {
    const json seat{{"id", world_.queue().happens(0.5) ? "1-2" : "1-3"},
                    {"name", std::string(companion_mark) + "at " + std::to_string(++changes_)},
                    {"arrived", world_.queue().happens(0.5)}};
    ask_("PATCH", sale_ + "/seats", {{"seats", json::array({seat})}}, {});
    door_ = read_door();
}

void RestoredSeats::check_restored(const json& backed_up) {
    if (door_ != backed_up) ++world_.statistics().workload["seats, set back by a restore"];
    door_ = backed_up;
    check_door_is_unchanged("after a restore");
}

void RestoredSeats::close_sale() {
    post(sale_ + "/close", json::object());
}

void RestoredSeats::check_archived() {
    check_door_is_unchanged("in the archive");
    auto& counts = world_.statistics().workload;
    const std::uint64_t recalls = counts["RecallLedger"];
    post(sale_ + "/arrivals", {{"seats", json::array({"1-1"})}, {"again", true}});
    if (counts["RecallLedger"] > recalls) ++counts["seats, recalled from the archive"];
    check_door_is_unchanged("after the recall");
}

void RestoredSeats::check_door_is_unchanged(const std::string& when) const {
    ++world_.statistics().checks;
    const json shown = read_door();
    if (shown == door_) return;
    world_.report(Check::seats_add_up,
                  when + ", the door has " + json_text(shown) + " instead of " + json_text(door_));
}

}  // namespace gavel::server_simulation
