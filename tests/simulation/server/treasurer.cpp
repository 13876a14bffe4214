#include "tests/simulation/server/treasurer.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <utility>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

std::int64_t cents_of(const json& amount) {
    return std::llround(amount.get<double>() * 100);
}

// Without the letters of its series.
std::uint64_t document_number(const json& number) {
    const std::string text = json_text(number);
    return std::stoull(text.substr(text.find_first_of("123456789")));
}

}  // namespace

void Treasurer::act() {
    EventQueue& queue = world_.queue();
    const auto& sales = organiser_.sales();
    if (sales.empty()) return writer_.pause();
    const std::string id = sales[static_cast<std::size_t>(queue.random(std::ssize(sales)))];
    const std::string invoices = "/sales/" + id + "/invoices/";
    const std::string invoice = invoices + "p" + std::to_string(queue.random(2));
    const std::string statement = "/sales/" + id + "/statements/" + Organiser::consignor;
    read_report(id);
    if (!next_parcel_.invoice.empty() && queue.happens(0.8)) return continue_parcel();
    if (!acts_.empty() && queue.happens(0.15)) return undo_act();
    if (queue.happens(0.25)) return order(id);
    if (queue.happens(0.2)) return choose_delivery(id, invoice);
    const std::int64_t choice = queue.random(20);
    if (choice == 19) {
        return writer_.write("POST", (queue.happens(0.7) ? invoice : statement) + "/replace",
                             json::object());
    }
    if (choice == 18) return writer_.write("POST", statement + "/issue", json::object());
    if (choice == 17) {
        if (queue.happens(0.3))
            return writer_.write("DELETE", statement + "/lines/1", json::object());
        return writer_.write("POST", statement + "/lines",
                             {{"amount", 0.75}, {"tax_percent", 7}, {"text", "Transport"}});
    }
    if (choice == 16) return skip_numbers();
    if (choice < 5) return pay(invoice + "/payments", choice == 0);
    if (choice < 7) return pay(statement + "/payouts", false);
    if (choice < 11) {
        return writer_.write("POST", (choice < 9 ? invoices : invoice + "/") + "issue",
                             json::object());
    }
    if (choice < 13) {
        return writer_.write("POST", invoice + "/lines",
                             {{"kind", choice == 11 ? "shipping" : "discount"},
                              {"amount", 1.25},
                              {"tax_percent", 19}});
    }
    if (choice == 13) return writer_.write("DELETE", invoice + "/lines/1", json::object());
    if (choice == 14) return writer_.write("PATCH", invoice, {{"tax_exempt", queue.happens(0.5)}});
    writer_.write("PATCH", statement, {{"commission", {{{"percent", queue.random(30)}}}}});
}

// Each sale gets few seats, and then an appeal.
void Treasurer::order(const std::string& sale_id) {
    EventQueue& queue = world_.queue();
    const std::string items = "/sales/" + sale_id + "/items";
    const int made = items_[sale_id];
    if (made == 0 || (made == 1 && queue.happens(0.3))) {
        const json seat{{"name", "Seat"},
                        {"price", 3.33},
                        {"stock", 3},
                        {"tax_percent", 7},
                        {"price_includes_tax", queue.happens(0.5)}};
        const json appeal{{"name", "Appeal"}, {"available_after_close", true}};
        return writer_.write("POST", items, made == 0 ? seat : appeal,
                             [=, this](const json&) { ++items_[sale_id]; });
    }
    const bool is_gift = made == 2 && queue.happens(0.5);
    const std::string orders = items + (is_gift ? "/2/orders" : "/1/orders");
    if (queue.happens(0.2)) {
        return writer_.write("DELETE", orders + "/" + std::to_string(queue.between(1, 3)),
                             json::object());
    }
    writer_.write("POST", orders,
                  {{"bidder", "p" + std::to_string(queue.random(2))},
                   {is_gift ? "amount" : "quantity", queue.between(1, 3)}},
                  [=, this](const json& answer) {
                      ++world_.statistics().workload["orders"];
                      if (answer["order"]["id"] == std::to_string(++orders_[sale_id])) return;
                      world_.report(Check::writes_take_effect,
                                    "an order is lost or doubled before " + json_text(answer));
                  });
}

void Treasurer::choose_delivery(const std::string& sale_id, const std::string& invoice) {
    if (delivering_sales_.insert(sale_id).second) {
        return writer_.write("PATCH", "/sales/" + sale_id, {{"delivery", true}});
    }
    const char* const method = world_.queue().happens(0.8) ? "deliver" : "collect";
    writer_.write("PUT", invoice + "/delivery", {{"method", method}}, [=, this](const json&) {
        next_parcel_ = {invoice, false};
    });
}

// The next act after a choice, so that parcels are sent although the results change.
void Treasurer::continue_parcel() {
    const std::string invoice = std::exchange(next_parcel_.invoice, {});
    if (!next_parcel_.has_postage) {
        return writer_.write("PUT", invoice + "/delivery/postage",
                             {{"amount", world_.queue().random(3)}, {"tax_percent", 19}},
                             [=, this](const json&) {
                                 next_parcel_ = {invoice, true};
                             });
    }
    const std::string tracking = "parcel " + std::to_string(writer_.writes());
    writer_.write("POST", invoice + "/delivery/parcels", {{"tracking", tracking}},
                  [=, this](const json&) {
                      trackings_[invoice].push_back(tracking);
                      ++world_.statistics().workload["parcels"];
                  });
}

void Treasurer::skip_numbers() {
    const auto last = static_cast<std::uint64_t>(world_.queue().random(40));
    writer_.write("PUT", "/invoice_numbers", {{"last", last}}, [=, this](const json& numbers) {
        const std::uint64_t issued = numbers["last_issued"];
        next_numbers_[issued] = std::max(issued, last) + 1;
        skipped_through_.insert(last);
    });
}

// No two payments of a party have the same amount.
void Treasurer::pay(const std::string& target, bool is_refund) {
    const auto count = static_cast<std::int64_t>(writer_.writes());
    const std::int64_t cents = is_refund ? -1 - count : 200 + count;
    json payment{{"amount", static_cast<double>(cents) / 100}, {"method", "cash"}};
    std::string other_target;
    if (is_refund) {
        payment["reduce_price"] = count % 2 == 0;
    } else if (target.ends_with("/payouts")) {
        payment["advance"] = count % 2 == 0;
    } else {
        if (count % 5 == 0) payment["received_on"] = "2023-11-01";  // before the simulation begins
        if (count % 4 == 0) payment["donation"] = 1.5;
        if (count % 3 == 0) {
            const std::string other = target.ends_with("/p0/payments") ? "p1" : "p0";
            payment["other_invoices"] = {{{"bidder", other}, {"amount", payment["amount"]}}};
            other_target =
                target.substr(0, target.find("/invoices/")) + "/invoices/" + other + "/payments";
        }
    }
    writer_.write("POST", target, payment, [=, this](const json& answer) {
        std::vector<std::string> targets{target};
        if (!other_target.empty()) targets.push_back(other_target);
        for (const std::string& one : targets) paid_cents_[one].push_back(cents);
        ++world_.statistics().workload["payments"];
        const std::string sale = target.substr(0, target.find('/', std::string("/sales/").size()));
        const bool is_payout = answer.contains("statement");
        for (const json& entry :
             is_payout ? answer["statement"]["payouts"] : answer["invoice"]["payments"]) {
            if (entry["method"] != "cash" || cents_of(entry["amount"]) != cents) continue;
            acts_.push_back(
                {sale + "/payments/" + text_member(entry, "id") + "/undo", cents, targets});
        }
    });
}

void Treasurer::undo_act() {
    const Act act = acts_[static_cast<std::size_t>(world_.queue().random(std::ssize(acts_)))];
    writer_.write("POST", act.undo_target, json::object(), [act, this](const json&) {
        for (const std::string& target : act.targets) paid_cents_[target].push_back(-act.cents);
    });
}

// Of any node, at whichever entry it is.
void Treasurer::read_report(const std::string& sale_id) {
    const auto& nodes = world_.auction_nodes();
    const auto any = static_cast<std::size_t>(world_.queue().random(std::ssize(nodes)));
    world_.send(nodes[any], {"GET", "/sales/" + sale_id + "/report"},
                [this](const ServiceResult& result) {
                    if (!result.ok() || result.response.status != 200) return;
                    check_report(parse_json(result.response.body)["report"]);
                });
}

// buyers' totals = consignors' totals + the house's income + tax + shipping + charges
void Treasurer::check_report(const json& report) const {
    ++world_.statistics().checks;
    std::int64_t rest = cents_of(report["total"]) - cents_of(report["consignors"]["total"]);
    for (const char* part : {"whole_income", "shipping", "charge"}) rest -= cents_of(report[part]);
    for (const json& rate : report["taxes"]) rest -= cents_of(rate["tax"]);
    std::int64_t ordered = cents_of(report["item"]) + cents_of(report["gift"]);
    for (const json& item : report["items"]) {
        ordered -= cents_of(item["total"]);
        if (item.value("left", 0) < 0) world_.report(Check::invoices_add_up, json_text(item));
    }
    if (rest != 0 || ordered != 0) world_.report(Check::invoices_add_up, json_text(report));
}

void Treasurer::check(const std::string& online_sale) const {
    if (!is_idle()) return world_.report(Check::progress, "the treasurer waits for an outcome");
    std::vector<std::uint64_t> house_numbers;
    std::vector<std::uint64_t> statement_numbers;
    for (const std::string& id : organiser_.sales()) {
        const std::string path = "/sales/" + id;
        const auto sale = world_.read("g1:8000", "/api" + path);
        const auto report = world_.read("g1:8000", "/api" + path + "/report");
        const auto invoices = world_.read("g2:8000", "/api" + path + "/invoices");
        const auto statements = world_.read("g2:8000", "/api" + path + "/statements");
        if (!sale || !report || !invoices || !statements) return;
        check_report((*report)["report"]);
        if ((*report)["report"]["hammer"] != (*sale)["sale"]["total"]) {
            world_.report(Check::invoices_add_up, json_text(*report) + " of " + json_text(*sale));
        }
        std::vector<std::uint64_t> rehearsal_numbers;
        for (const json& invoice : (*invoices)["invoices"]) {
            const std::string target = path + "/invoices/" + invoice["bidder"].get<std::string>();
            check_payments(target + "/payments", invoice["payments"]);
            check_parcels(target, invoice);
            check_documents(invoice,
                            invoice.contains("rehearsal") ? rehearsal_numbers : house_numbers);
            if (invoice["total"] < 0) world_.report(Check::invoices_add_up, json_text(invoice));
        }
        check_numbers(rehearsal_numbers, {});
        rehearsal_numbers.clear();
        for (const json& statement : (*statements)["statements"]) {
            check_documents(
                statement, statement.contains("rehearsal") ? rehearsal_numbers : statement_numbers);
            check_payments(path + "/statements/" + Organiser::consignor + "/payouts",
                           statement["payouts"]);
        }
        check_numbers(rehearsal_numbers, {});
        std::int64_t cash = 0;  // also of a party that the lists lack
        for (const auto& [target, amounts] : paid_cents_) {
            if (!target.starts_with(path + "/")) continue;
            for (const std::int64_t cents : amounts) {
                cash += target.ends_with("/payouts") ? -cents : cents;
            }
        }
        if (cash != cents_of((*report)["report"]["cash"])) {
            world_.report(Check::payments_are_kept,
                          std::to_string(cash) + " cents are not in " + json_text(*report));
        }
    }
    std::vector<std::uint64_t> charged_numbers;
    if (!online_sale.empty()) {
        const auto invoices = world_.read("g2:8000", "/api/sales/" + online_sale + "/invoices");
        if (!invoices) return;
        for (const json& invoice : (*invoices)["invoices"])
            check_documents(invoice, charged_numbers);
    }
    house_numbers.insert(house_numbers.end(), charged_numbers.begin(), charged_numbers.end());
    // A charge, or the close of a sale, can take the next number before the answer to a skip says
    // where the jump begins.
    Jumps jumps = next_numbers_;
    for (const std::uint64_t number : house_numbers) {
        if (!skipped_through_.contains(number - 1)) continue;
        std::uint64_t before = 0;
        for (const std::uint64_t other : house_numbers) {
            if (other < number) before = std::max(before, other);
        }
        jumps[before] = number;
    }
    check_numbers(house_numbers, jumps);
    check_statement_numbers(statement_numbers);
}

void Treasurer::check_documents(const json& paper, std::vector<std::uint64_t>& numbers) const {
    std::int64_t issued = 0;
    bool is_right = true;
    for (const json& document : paper["documents"]) {
        numbers.push_back(document_number(document["number"]));
        ++world_.statistics().workload["documents"];
        issued += cents_of(document["total"]);
        if (document["purpose"] == "cancellation" && issued != 0) is_right = false;
        const bool is_complete = !document["supplied_from"].is_null();
        if (is_complete && document["kind"] == "credit_note" && document["amends"].empty()) {
            is_right = false;
        }
    }
    if (paper["needs_issue"] == false && issued != cents_of(paper["total"])) is_right = false;
    if (!is_right) world_.report(Check::invoices_add_up, json_text(paper));
}

void Treasurer::check_statement_numbers(const std::vector<std::uint64_t>& numbers) const {
    const std::set<std::uint64_t> all(numbers.begin(), numbers.end());
    const auto follows = [&](std::uint64_t number) {
        return number == 1 || all.contains(number - 1) || skipped_through_.contains(number - 1);
    };
    if (all.size() == numbers.size() && std::all_of(all.begin(), all.end(), follows)) return;
    world_.report(Check::numbers_have_no_gaps,
                  "the statements have the numbers " + json_text(json(numbers)));
}

void Treasurer::check_payments(const std::string& target, const json& payments) const {
    std::vector<std::int64_t> shown;
    for (const json& payment : payments) {
        // The other methods are those of other clients.
        if (payment["method"] == "cash") shown.push_back(cents_of(payment["amount"]));
    }
    const auto made = paid_cents_.find(target);
    const auto expected = made == paid_cents_.end() ? std::vector<std::int64_t>() : made->second;
    if (shown == expected) return;
    world_.report(Check::payments_are_kept, target + " has acknowledged the cents " +
                                                json_text(json(expected)) + ", and shows " +
                                                json_text(payments));
}

void Treasurer::check_parcels(const std::string& target, const json& invoice) const {
    const json parcels = invoice.value("delivery", json::object()).value("parcels", json::array());
    std::vector<std::string> shown;
    for (const json& parcel : parcels) shown.push_back(text_member(parcel, "tracking"));
    const auto sent = trackings_.find(target);
    if (shown == (sent == trackings_.end() ? std::vector<std::string>() : sent->second)) return;
    world_.report(Check::writes_take_effect,
                  "a parcel of " + target + " is lost or doubled in " + json_text(parcels));
}

void Treasurer::check_numbers(std::vector<std::uint64_t> numbers, const Jumps& jumps) const {
    std::sort(numbers.begin(), numbers.end());
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        const std::uint64_t before = i == 0 ? 0 : numbers[i - 1];
        if (numbers[i] == (jumps.contains(before) ? jumps.at(before) : before + 1)) continue;
        return world_.report(Check::numbers_have_no_gaps,
                             "the documents have the numbers " + json_text(json(numbers)));
    }
}

}  // namespace gavel::server_simulation
