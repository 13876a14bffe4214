#include "tests/simulation/server/live_cashier.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <set>

#include "common/base/json.h"
#include "common/http/url.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

std::int64_t in_cents(const json& amount) {
    return std::llround(amount.get<double>() * 100);
}

}  // namespace

void LiveCashier::begin(const std::string& sale_id, const std::string& consigned_name) {
    sale_ = "/sales/" + sale_id;
    consigned_name_ = consigned_name;
    writer_.pause();
}

void LiveCashier::act() {
    EventQueue& queue = world_.queue();
    if (items_ < 2) {
        const json seat{{"name", "Seat"}, {"price", 9.99},    {"stock", 12},
                        {"value", 4},     {"tax_percent", 7}, {"admits", true}};
        return writer_.write("POST", sale_ + "/items", items_ == 0 ? seat : json{{"name", "Roof"}},
                             [this](const json&) { ++items_; });
    }
    if (queue.happens(0.3)) return order();
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(queue.random(std::ssize(nodes)));
    world_.send(nodes[any], {"GET", sale_ + "/invoices"}, [this](const ServiceResult& result) {
        const json answer = try_parse_json(result.ok() ? result.response.body : "");
        if (!answer.contains("invoices") || answer["invoices"].empty() || world_.is_over()) {
            return writer_.pause();
        }
        const json& invoices = answer["invoices"];
        for (const json& invoice : invoices) check_receipts(invoice);
        serve(invoices[static_cast<std::size_t>(world_.queue().random(std::ssize(invoices)))]);
    });
}

void LiveCashier::order() {
    EventQueue& queue = world_.queue();
    const bool is_gift = queue.happens(0.5);
    writer_.write("POST", sale_ + (is_gift ? "/items/2/orders" : "/items/1/orders"),
                  {{"bidder", any_guest_()},
                   {is_gift ? "amount" : "quantity", queue.between(1, is_gift ? 50 : 3)},
                   {"show_name", true}});
}

// The invoice may be from a node that is behind.
void LiveCashier::serve(const json& invoice) {
    EventQueue& queue = world_.queue();
    const std::string path = sale_ + "/invoices/" + percent_encode(text_member(invoice, "bidder"));
    if (invoice["balance"] > 0 && queue.happens(0.8)) {
        return writer_.write(
            "POST", path + "/payments",
            {{"amount", invoice["balance"]}, {"method", "cash"}, {"credit", queue.happens(0.5)}});
    }
    if (invoice.contains("waiting_gift") && queue.happens(0.7)) {
        const std::string account = json_text(invoice["account"]);
        return writer_.write("PATCH", "/people/" + account,
                             {{"patch", {{"name", "Guest " + account}}}});
    }
    switch (queue.random(8)) {
        case 0:
            return writer_.write("POST", path + "/payments",
                                 {{"amount", -2}, {"method", "cash"}, {"reduce_price", false}});
        case 1:
            return writer_.write("POST", path + "/lines", {{"kind", "discount"}, {"amount", 1}});
        case 2: return writer_.write("POST", path + "/gift_receipt/replace", json::object());
        default: return reduce(path, invoice);
    }
}

void LiveCashier::reduce(const std::string& path, const json& invoice) {
    EventQueue& queue = world_.queue();
    const json& lines = invoice["lines"];
    if (lines.empty()) return writer_.pause();
    const json& line = lines[static_cast<std::size_t>(queue.random(std::ssize(lines)))];
    if (line["kind"] == "discount") {
        return writer_.write("DELETE", path + "/lines/" + json_text(line["id"]), json::object());
    }
    json refund{{"amount", -queue.between(1, 10)}, {"method", "cash"}};
    if (line.contains("id")) {
        refund["line"] = line["id"];
    } else {
        refund["auction_id"] = line["auction_id"];
        const bool is_in_full =
            line["kind"] == "hammer" && line["cost"] > 0 && queue.random(4) == 0;
        if (is_in_full) refund["amount"] = -line["cost"].get<double>();
    }
    if (line["kind"] == "item") refund["quantity"] = 1;
    writer_.write("POST", path + "/payments", refund,
                  [this](const json&) { ++world_.statistics().workload["refunds of lines"]; });
}

// The house keeps what the guest has paid, less the consignor's share of the certified lots.
void LiveCashier::check_receipts(const json& invoice) const {
    ++world_.statistics().checks;
    std::int64_t certified = 0;
    std::int64_t kept = in_cents(invoice["paid"]);
    for (const json& receipt : invoice.value("gift_receipts", json::array())) {
        if (!receipt["replaced_by"].is_null()) continue;
        certified += in_cents(receipt["gift"]);
        for (const json& line : receipt["lines"]) {
            if (line["gift"] == 0 || !text_member(line, "name").ends_with(consigned_name_))
                continue;
            // The amount is after discounts, which the house bears. Commission is rounded.
            kept -= in_cents(line["amount"]) * (100 - commission_percent) / 100 - 1;
        }
    }
    if (certified <= std::max<std::int64_t>(kept, 0)) return;
    world_.report(Check::receipts_are_covered, json_text(invoice));
}

void LiveCashier::check() const {
    if (sale_.empty()) return;
    const auto list = world_.read("g2:8000", "/api" + sale_ + "/invoices");
    const auto givers = world_.read("g2:8000", "/api" + sale_ + "/givers");
    if (!list || !givers) return;
    std::set<std::string> numbers;
    for (const json& invoice : (*list)["invoices"]) {
        check_receipts(invoice);
        for (const json& receipt : invoice.value("gift_receipts", json::array())) {
            ++world_.statistics().workload["gift receipts"];
            if (receipt["number"].is_null() || numbers.insert(receipt["number"]).second) continue;
            world_.report(Check::receipts_are_covered,
                          "a number is used twice: " + json_text(*list));
        }
    }
    for (const json& giver : (*givers)["givers"]) {
        if (giver["balance"] > 0 || giver["certified"] == giver["gift"]) continue;
        if (!giver["account"].is_null() && text_member(giver, "name").empty()) continue;
        world_.report(Check::receipts_are_covered,
                      "a paid gift has no receipt: " + json_text(giver));
    }
}

}  // namespace gavel::server_simulation
