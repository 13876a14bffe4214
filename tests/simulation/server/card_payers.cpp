#include "tests/simulation/server/card_payers.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <set>
#include <utility>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

void CardPayers::begin() {
    world_.stripe().begin();
    writer_.pause();
}

// It stops early, so that only polling can find the last payments.
void CardPayers::act() {
    EventQueue& queue = world_.queue();
    if (queue.now_us() >= World::settled_us) return;
    const auto& sales = organiser_.sales();
    if (sales.empty()) return writer_.pause();
    if (queue.happens(0.4)) world_.stripe().act_by_itself();
    if (!slow_refund_.empty()) {
        ++world_.statistics().workload["refunds given up"];
        return writer_.write("POST", known_invoice_ + "/refunds/give_up",
                             {{"refund", std::exchange(slow_refund_, {})}, {"force", true}});
    }
    if (!open_page_.empty()) {
        // The treasurer counts all cash, so this buyer brings a cheque.
        return writer_.write("POST", known_invoice_ + "/payments",
                             {{"amount", 0.5}, {"method", "cheque"}},
                             [this, url = std::exchange(open_page_, {})](const json&) {
                                 if (!world_.stripe().pay(url).empty())
                                     ++world_.statistics().workload["cards after the desk"];
                             });
    }
    const std::int64_t choice = known_invoice_.empty() ? 0 : queue.random(10);
    if (choice == 9) return report_transfer(known_invoice_);
    if (choice >= 7) return refund(known_invoice_, choice == 7);
    if (choice == 6) {  // Stripe may have made a refund by itself
        return writer_.write("POST", known_invoice_ + "/refunds/decide",
                             {{"reduce_price", queue.happens(0.5)}});
    }
    if (choice >= 3) return open_page(known_invoice_);
    const std::string& id = sales[static_cast<std::size_t>(queue.random(std::ssize(sales)))];
    const std::string invoice = "/sales/" + id + "/invoices/p" + std::to_string(queue.random(2));
    writer_.write("POST", invoice + "/lines", {{"kind", "charge"}, {"amount", 9}},
                  [this, invoice](const json&) { known_invoice_ = invoice; });
}

void CardPayers::open_page(const std::string& invoice) {
    writer_.write("POST", invoice + "/checkout", json::object(), [this](const json& answer) {
        const std::string url = answer["url"];
        if (world_.queue().happens(0.3)) {
            open_page_ = url;
            return;
        }
        world_.script().after(world_.queue().random(4 * World::second_us),
                              [this, url] { world_.stripe().pay(url); });
    });
}

void CardPayers::refund(const std::string& invoice, bool reduces_price) {
    writer_.write("POST", invoice + "/refunds", {{"amount", 0.6}, {"reduce_price", reduces_price}},
                  [this](const json& answer) {
                      for (const json& one : answer["invoice"].value("card_cases", json::array())) {
                          if (one["status"] == "pending" && world_.queue().happens(0.5)) {
                              slow_refund_ = one["id"];
                          }
                      }
                  });
}

void CardPayers::report_transfer(const std::string& invoice) {
    const std::string id = "transfer " + std::to_string(world_.queue().random(3));
    writer_.write("POST", invoice + "/payments",
                  {{"amount", 1}, {"method", "transfer"}, {"provider_id", id}},
                  [this, id](const json& answer) {
                      const json& paid = answer["invoice"];
                      transfers_[id] = paid.contains("rehearsal") ? paid["sale_id"] : "";
                  });
}

void CardPayers::check(const std::string& online_sale) const {
    if (!writer_.is_idle()) return world_.report(Check::progress, "a card payer waits");
    std::map<std::string, std::int64_t> recorded;
    std::set<std::string> seen;
    std::vector<std::string> sales = organiser_.sales();
    if (!online_sale.empty()) sales.push_back(online_sale);
    for (const std::string& sale : sales) {
        const auto list = world_.read("g1:8000", "/api/sales/" + sale + "/invoices");
        if (!list) return;
        for (const json& invoice : (*list)["invoices"]) {
            for (const json& payment : invoice["payments"]) {
                const std::string id = payment.value("provider_id", "");
                if (id.empty()) continue;
                if (!seen.insert(id).second ||
                    (invoice.contains("rehearsal") && payment["method"] == "card")) {
                    world_.report(Check::payments_are_kept,
                                  id + " is wrong in " + json_text(invoice));
                }
                // The reversal of a refund has its id, and a suffix.
                recorded[id.substr(0, id.find(':'))] +=
                    std::llround(payment["amount"].get<double>() * 100);
            }
        }
    }
    std::erase_if(recorded, [](const auto& entry) { return entry.second == 0; });
    auto moved = world_.stripe().moved_cents();
    for (const auto& [id, rehearsal] : transfers_) {
        const bool is_discarded =
            !rehearsal.empty() && std::find(sales.begin(), sales.end(), rehearsal) == sales.end();
        if (!is_discarded) moved[id] = 100;
    }
    // Of a former account the house has what it has learnt in time, and no payment that differs.
    const SimStripe& stripe = world_.stripe();
    std::erase_if(recorded, [&](const auto& entry) {
        return stripe.is_of_former_account(entry.first) &&
               (entry.second < 0 || moved[entry.first] == entry.second);
    });
    std::erase_if(moved,
                  [&](const auto& entry) { return stripe.is_of_former_account(entry.first); });
    if (recorded != moved) {
        world_.report(Check::payments_are_kept, "providers have moved " + json_text(json(moved)) +
                                                    ", and the invoices have " +
                                                    json_text(json(recorded)));
    }
    if (!world_.places_with(SimStripe::secret_key).empty()) {
        world_.report(Check::secrets_wait, "Stripe's key is on a disk");
    }
}

}  // namespace gavel::server_simulation
