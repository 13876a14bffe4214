#include "tests/simulation/server/organiser.h"

#include <algorithm>
#include <iterator>

#include "common/base/json.h"
#include "services/auction/proofs/proof_check.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr int first_buy_now_price = 900;

}  // namespace

void Organiser::act() {
    if (world_.queue().happens(0.03)) {
        return writer_.write("POST", "/log/keys", json::object(), [this](const json& answer) {
            keys_.push_back(answer["keys"][0]["fingerprint"]);
            ++world_.statistics().workload["keys for receipts"];
        });
    }
    if (!needs_sale_) {
        return lots_.size() >= 2 && world_.queue().happens(0.65) ? change_lot() : change_sale();
    }
    const json fees{{"premium", {{{"below", 20}, {"percent", 22.5}}, {{"percent", 15}}}},
                    {"premium_tax_percent", 19},
                    {"hammer_tax_percent", 7},
                    {"commission", {{{"percent", 12.5}}}},
                    {"lot_fee", 0.5},
                    {"commission_tax_percent", 19}};
    const json sale{{"name", "Gala"},  {"currency", "EUR"},
                    {"terms", "Pay."}, {"rehearsal", world_.queue().happens(0.5)},
                    {"fees", fees},    {"defaults", {{"increments", 1}, {"proxy", true}}}};
    writer_.write("POST", "/sales", sale, [this](const json& answer) {
        sales_.push_back(answer["sale"]["id"]);
        needs_sale_ = false;
        lots_.clear();
    });
}

void Organiser::change_sale() {
    const std::string path = "/sales/" + sales_.back();
    const std::int64_t choice = lots_.size() < 2 ? 0 : world_.queue().random(20);
    if (choice < 2) {
        json lot{{"sale_id", sales_.back()},
                 {"name", "lot " + std::to_string(writer_.writes())},
                 {"starting_bid", 5}};
        const bool is_sealed = world_.queue().happens(0.2);
        if (is_sealed) lot["format"] = "vickrey";
        if (!is_sealed) lot["retractions"] = true;
        if (!is_sealed) lot["buy_now_price"] = first_buy_now_price;
        if (!is_sealed && world_.queue().happens(0.3)) {
            lot["bids_on_steps"] = true;
            lot["increments"] = {{{"below", 20}, {"step", 2}}, {{"step", 3}}};
        }
        if (lots_.size() % 2 == 0) lot["seller"] = consignor;
        if (lots_.size() % 4 == 2) lot["reserve"] = 8;  // above the price of a copy
        writer_.write("POST", "/auctions", lot, [this](const json& answer) {
            lots_.push_back(answer["auction"]["id"]);
            ++lot_counts_[sales_.back()];
        });
    } else if (choice == 2) {
        writer_.write("PATCH", "/auctions/" + lots_.back(),
                      {{"live", world_.queue().happens(0.5)}});
    } else if (choice == 3) {
        writer_.write("DELETE", path + "/lots/" + lots_.back(), json::object(),
                      [this](const json&) {
                          lots_.pop_back();
                          --lot_counts_[sales_.back()];
                      });
    } else if (choice == 14 && lots_.size() > 2) {
        writer_.write("POST", path + "/end_timed_lots", json::object());
    } else if (choice < 15) {
        writer_.write("POST",
                      path + (choice < 9    ? "/open"
                              : choice < 11 ? "/pause"
                                            : "/resume"),
                      json::object());
    } else if (choice == 15) {
        writer_.write("POST", path + "/terms/accept", {{"bidder", "p0"}});
    } else if (choice < 18) {
        // Years ahead by every clock of the world.
        writer_.write(
            "PATCH", path,
            {{"closes_at", 1'900'000'000 + writer_.writes()}, {"interval_seconds", choice}});
    } else if (choice == 18) {
        writer_.write("POST", path + "/close", json::object(),
                      [this](const json&) { needs_sale_ = true; });
    } else {
        writer_.write("DELETE", path, json::object(), [this](const json&) {
            sales_.pop_back();
            needs_sale_ = true;
        });
    }
}

void Organiser::change_lot() {
    EventQueue& queue = world_.queue();
    const std::string id = lots_[static_cast<std::size_t>(queue.random(std::ssize(lots_)))];
    const std::string bidder = "p" + std::to_string(queue.random(2));
    const std::size_t amount = writer_.writes() + 5;
    const std::int64_t choice = queue.random(19);
    if (choice == 18) return relist_lot(id);
    if (choice == 17) {
        return writer_.write("PATCH", "/auctions/" + id,
                             {{"buy_now_price", first_buy_now_price + amount}});
    }
    if (choice == 16) return buy_lot(id, bidder);
    if (choice >= 14) return copy_lot(id, bidder);
    if (choice >= 12)
        return writer_.write("POST", "/auctions/" + id + "/retract", {{"bidder", bidder}});
    if (choice < 6) {
        return writer_.write("POST", "/auctions/" + id + "/bid",
                             {{"bidder", bidder}, {choice < 3 ? "amount" : "max_amount", amount}});
    }
    json correction{{"kind", "void_bid"}, {"bidder", bidder}};
    if (choice == 9) correction = {{"kind", "award"}, {"bidder", bidder}, {"price", amount}};
    if (choice == 9) correction["compete"] = queue.happens(0.5);
    if (choice == 10) correction = {{"kind", "void_result"}};
    if (choice == 11) correction = {{"kind", "amend"}, {"category", bidder}};
    correction["reason"] = "other";
    writer_.write("POST", "/auctions/" + id + "/corrections", correction, [this, id](const json&) {
        ++corrections_[id];
        ++world_.statistics().workload["corrections"];
    });
}

// The buyer has seen only the first price.
void Organiser::buy_lot(const std::string& id, const std::string& bidder) {
    json purchase{{"bidder", bidder}};
    if (world_.queue().happens(0.5)) purchase["amount"] = first_buy_now_price;
    writer_.write("POST", "/auctions/" + id + "/buy_now", purchase, [this](const json& answer) {
        if (answer["auction"]["current_bid"] == first_buy_now_price) return;
        world_.report(Check::winners_offered_price, "a raised price is paid: " + json_text(answer));
    });
}

void Organiser::copy_lot(const std::string& id, const std::string& bidder) {
    const bool offers = world_.queue().happens(0.5);
    writer_.write("POST", "/auctions/" + id + "/copies",
                  {{"bidder", bidder},
                   {"price", 7},
                   {"offer", offers},
                   {"force", world_.queue().happens(0.7)}},
                  [this, offers](const json& answer) {
                      ++world_.statistics().workload["copies of lots"];
                      ++lot_counts_[sales_.back()];
                      if (!offers) ++corrections_[answer["auction"]["id"]];  // its award
                  });
}

void Organiser::relist_lot(const std::string& id) {
    const json lot{{"sale_id", sales_.back()},
                   {"name", "lot " + std::to_string(writer_.writes())},
                   {"starting_bid", 5},
                   {"retractions", true},
                   {"sell_twice", world_.queue().happens(0.3)}};
    writer_.write("POST", "/auctions/" + id + "/relist", lot, [this](const json& answer) {
        ++world_.statistics().workload["relisted lots"];
        lots_.push_back(answer["auction"]["id"]);
        ++lot_counts_[sales_.back()];
    });
}

void Organiser::check() const {
    if (!is_idle()) return world_.report(Check::progress, "the organiser waits for an outcome");
    check_keys();
    auto all = world_.read("g1:8000", "/api/sales");
    if (!all) return;
    std::erase_if((*all)["sales"].get_ref<json::array_t&>(), [](const json& sale) {
        return sale["name"] == Saleroom::sale_name || sale["name"] == Doorkeeper::sale_name ||
               sale["name"] == CardGuests::sale_name || sale["name"] == GivingCouple::sale_name ||
               sale["name"] == Twins::sale_name || sale["name"] == BoxOffice::sale_name;
    });
    if ((*all)["sales"].size() != sales_.size()) {
        return world_.report(Check::sales_add_up, "these are not the sales: " + json_text(*all));
    }
    for (const json& sale : (*all)["sales"]) {
        const std::string id = sale["id"];
        const auto page = world_.read("g1:8000", "/api/auctions?sale_id=" + id);
        if (!page) return;
        double total = 0;
        for (const json& lot : (*page)["auctions"]) {
            total += lot.value("price", 0.0);
            check_lot(lot);
        }
        const auto count = lot_counts_.find(id);
        if (sale["total"] != total ||
            sale["lot_count"] != (count == lot_counts_.end() ? 0 : count->second)) {
            world_.report(Check::sales_add_up,
                          json_text(sale) + " has the lots " + json_text(*page));
        }
    }
}

// Each acknowledged key is listed, and none was added twice. One more came with the first command.
void Organiser::check_keys() const {
    for (const char* gateway : {"g1:8000", "g2:8000"}) {
        const auto listed = world_.read(gateway, "/api/log/keys");
        if (!listed) continue;
        const std::string text = json_text(*listed);
        const bool has_all = std::all_of(keys_.begin(), keys_.end(), [&text](const auto& key) {
            return text.find(key) != std::string::npos;
        });
        if (!has_all || (*listed)["keys"].size() > keys_.size() + 1) {
            world_.report(Check::receipts_verify, "a key is lost or doubled in " + text);
        }
    }
}

// It has each acknowledged correction once, the gateway's view agrees, and its proof holds.
void Organiser::check_lot(const json& lot) const {
    const std::string id = lot["id"];
    ++world_.statistics().checks;
    const auto count = corrections_.find(id);
    if (lot.value("corrections", json::array()).size() !=
        (count == corrections_.end() ? 0 : count->second)) {
        world_.report(Check::sales_add_up, "a correction is lost or doubled in " + json_text(lot));
    }
    const auto viewed = world_.read("g2:8000", "/api/auctions/" + id);
    if (viewed && (*viewed)["auction"] != lot) {
        world_.report(Check::sales_add_up, json_text(*viewed) + " is not " + json_text(lot));
    }
    const auto proof = world_.ask("g1:8000", "/api/auctions/" + id + "/proof");
    if (!proof || proof->status != 200) return;
    const auction::ProofReport report = auction::check_proof(proof->body);
    if (!report.holds())
        world_.report(Check::sales_add_up, report.faults[0].what + "\n" + proof->body);
}

}  // namespace gavel::server_simulation
