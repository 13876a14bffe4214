#include "tests/simulation/server/giving_couple.h"

#include <map>
#include <utility>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::size_t dinner_price = 100;
constexpr std::size_t steps_of_giver = 3;

// The first guest buys one seat, and the second two.
std::string giver_of_seats(std::size_t seats) {
    return "Giver of " + std::to_string(seats);
}

}  // namespace

std::string GivingCouple::invoice_of(std::size_t guest) const {
    return sale_ + "/invoices/" + std::to_string(accounts_.at(guest));
}

void GivingCouple::act() {
    if (sale_.empty()) {
        return writer_.write(
            "POST", "/sales", {{"name", sale_name}, {"currency", "EUR"}},
            [this](const json& answer) { sale_ = "/sales/" + text_member(answer["sale"], "id"); });
    }
    if (accounts_.size() < 2) {
        return writer_.write(
            "POST", "/accounts",
            {{"count", 1}, {"role", "bidder"}, {"limit", nullptr}, {"lifetime_s", 60}},
            [this](const json& answer) { accounts_.push_back(answer["accounts"][0]["number"]); });
    }
    const std::size_t step = step_++;
    if (step == 0) {
        return writer_.write("POST", sale_ + "/items",
                             {{"name", "Seat"}, {"price", dinner_price}, {"value", 60}});
    }
    if (step <= 2 * steps_of_giver)
        return give((step - 1) / steps_of_giver, (step - 1) % steps_of_giver);
    if (step == 2 * steps_of_giver + 1) {
        return writer_.write("POST", "/accounts/" + std::to_string(accounts_[1]) + "/merge",
                             {{"into", accounts_[0]}});
    }
    if (world_.queue().happens(0.8)) return writer_.pause();
    correct();
}

void GivingCouple::give(std::size_t guest, std::size_t step) {
    const std::size_t seats = guest + 1;
    if (step == 0) {
        writer_.write("POST", sale_ + "/items/1/orders",
                      {{"bidder", name_of_account(accounts_[guest])}, {"quantity", seats}});
    } else if (step == 1) {
        writer_.write("POST", invoice_of(guest) + "/payments",
                      {{"amount", seats * dinner_price}, {"method", "cash"}});
    } else {
        writer_.write("PATCH", "/people/" + std::to_string(accounts_[guest]),
                      {{"patch", {{"name", giver_of_seats(seats)}}}});
    }
}

// A high value or discount withdraws receipts, and a later correction brings them back. A charge
// and its payment change the day on which the invoice was settled.
void GivingCouple::correct() {
    EventQueue& queue = world_.queue();
    const std::string lines = invoice_of(0) + "/lines";
    switch (queue.random(5)) {
        case 0: return writer_.write("POST", lines, {{"kind", "charge"}, {"amount", 5}});
        case 1:
            return writer_.write("POST", invoice_of(0) + "/payments",
                                 {{"amount", 10}, {"method", "cash"}, {"credit", true}});
        case 2:
            if (!discount_.empty())
                return writer_.write("DELETE", std::exchange(discount_, ""), json::object());
            return writer_.write(
                "POST", lines, {{"kind", "discount"}, {"amount", queue.between(1, 150)}},
                [this, lines](const json& answer) {
                    discount_ = lines + "/" + json_text(answer["invoice"]["lines"].back()["id"]);
                });
        default:
            return writer_.write("PATCH", sale_ + "/items/1",
                                 {{"value", 20 * queue.between(1, 5)}});
    }
}

// Receipts never change, so the final list shows all that was ever certified.
void GivingCouple::check_receipts(const json& receipts) const {
    std::map<std::string, std::string> dates;  // by giver
    for (const json& receipt : receipts) {
        for (const json& line : receipt["lines"]) {
            ++world_.statistics().checks;
            const std::string giver =
                giver_of_seats(line["amount"].get<std::size_t>() / dinner_price);
            const std::string date = text_member(line, "date");
            const auto [first, is_new] = dates.try_emplace(giver, date);
            if (text_member(receipt, "name") != giver || date != first->second) {
                return world_.report(Check::gifts_stay, json_text(receipts));
            }
            if (is_new || date == text_member(receipt, "date")) continue;
            ++world_.statistics().workload["merged gifts corrected in the next year"];
        }
    }
}

void GivingCouple::check() const {
    if (sale_.empty()) return;
    const auto list = world_.read("g2:8000", "/api" + sale_ + "/invoices");
    if (!list) return;
    for (const json& invoice : (*list)["invoices"]) {
        check_receipts(invoice.value("gift_receipts", json::array()));
    }
}

}  // namespace gavel::server_simulation
