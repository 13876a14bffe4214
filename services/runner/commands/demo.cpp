#include "services/runner/commands/demo.h"

#include <cstdint>
#include <map>
#include <stdexcept>
#include <utility>

#include "common/base/json.h"
#include "common/http/static_files.h"
#include "services/contract/limits.h"

namespace gavel::demo {

const EmbeddedFiles& embedded_files();  // the content of evaluation/catalogue

namespace {

using nlohmann::json;

std::string_view file(const std::string& name) {
    for (const auto& [path, bytes] : embedded_files()) {
        if (path == name) return bytes;
    }
    throw std::runtime_error("this executable was built without evaluation/catalogue/" + name);
}

// Returns the sample in the chosen language. Its member `german` contains the German texts, and is
// always removed.
json in_language(json sample, const Options& options) {
    if (options.language == "de") sample.update(json(sample.at("german")));
    sample.erase("german");
    return sample;
}

// Creates the sample data through the gateway. Each picture is uploaded, and each account is
// created, when it is first used.
class Filler {
  public:
    explicit Filler(const GatewayClient& gateway)
        : gateway_(gateway), has_accounts_(gateway.call("GET", "/api/me").at("access") != "open") {}

    // Opens the sale as a rehearsal, so that the house can discard it. Returns its id.
    std::string open_sale(json sale, const std::string& key) {
        sale["currency"] = "USD";
        sale["rehearsal"] = true;
        sale["cover"] = upload(sale.at("cover"));
        std::string id =
            gateway_.call("POST", "/api/sales", json_text(sale), key).at("sale").at("id");
        gateway_.call("POST", "/api/sales/" + id + "/open", "{}", key);
        return id;
    }

    // The buyers get accounts even in open mode, since the names on seats are stored with one.
    void create_ticket(const std::string& sale, const json& ticket, const json& choices,
                       const std::string& key) {
        const json& orders = ticket.at("orders");
        const std::string path = add_item(sale, ticket, key) + "/orders";
        for (std::size_t i = 0; i < orders.size(); ++i) {
            const json& order = orders[i];
            const std::string order_key = key + '-' + std::to_string(i);
            const std::string buyer = account(order.at("buyer"));
            const json fields{{"bidder", '#' + buyer}, {"quantity", order.at("quantity")}};
            const json placed = gateway_.call("POST", path, json_text(fields), order_key);
            name_seats(sale, placed.at("order").at("id"), order.at("seats"), choices);
            if (order.contains("paid")) pay(sale, buyer, order.at("paid"), order_key + "-paid");
        }
    }

    // The bidders of `lot` place the item's orders.
    void create_item(const std::string& sale, const json& item, const json& lot,
                     const std::string& key) {
        const json& orders = item.at("orders");
        const std::string path = add_item(sale, item, key) + "/orders";
        for (std::size_t i = 0; i < orders.size(); ++i) {
            json order = orders[i];
            order["bidder"] = bidder(lot.at("bids").at(i).at(0));
            gateway_.call("POST", path, json_text(order), key + '-' + std::to_string(i));
        }
    }

    // `key` is the idempotency key, so a repeated request does not create a second lot.
    void create(json lot, const std::string& key) {
        const bool is_live = lot.value("live", false);
        if (is_live) lot.erase("duration_seconds");  // only for benchmarks without a sale
        json bids = json::array();
        for (const json& bid : lot.at("bids")) {
            bids.push_back(
                {{"bidder", bidder(bid.at(0))}, {is_live ? "max_amount" : "amount", bid.at(1)}});
        }
        lot.erase("bids");
        if (lot.contains("images")) {
            for (json& image : lot["images"]) image = picture(image);
        }
        const json created = gateway_.call("POST", "/api/auctions", json_text(lot), key);
        if (bids.empty()) return;
        const std::string id = created.at("auction").at("id");
        const json placed = gateway_.call("POST", "/api/auctions/" + id + "/bids/bulk",
                                          json_text(json{{"bids", bids}}), key);
        if (placed.at("accepted") != bids.size()) {
            throw std::runtime_error("a sample bid on lot " + id + " was refused");
        }
        bids_ += bids.size();
    }

    std::string summary() const {
        return std::to_string(pictures_.size()) + " pictures and " + std::to_string(bids_) +
               " bids, and " + std::to_string(accounts_.size()) + " new accounts";
    }

  private:
    // Returns the path of the new item.
    std::string add_item(const std::string& sale, json item, const std::string& key) {
        item.erase("orders");
        item["image"] = picture(item.at("image")).at("large");
        const std::string items = "/api/sales/" + sale + "/items";
        const std::string id =
            gateway_.call("POST", items, json_text(item), key).at("item").at("id");
        return items + '/' + id;
    }

    // A sample's `answer` is an index into `choices`, so that it fits each language.
    void name_seats(const std::string& sale, const std::string& order, json seats,
                    const json& choices) {
        for (std::size_t i = 0; i < seats.size(); ++i) {
            seats[i]["id"] = order + '-' + std::to_string(i + 1);
            seats[i]["answer"] = choices.at(seats[i].at("answer").get<std::size_t>());
        }
        gateway_.call("PATCH", "/api/sales/" + sale + "/seats", json_text(json{{"seats", seats}}));
    }

    void pay(const std::string& sale, const std::string& buyer, const json& amount,
             const std::string& key) {
        gateway_.call("POST", "/api/sales/" + sale + "/invoices/" + buyer + "/payments",
                      json_text(json{{"amount", amount}, {"method", "transfer"}}), key);
    }

    json picture(const std::string& name) {
        json& hashes = pictures_[name];
        if (hashes.is_null()) {
            hashes = {{"large", upload(name + ".webp")}, {"small", upload(name + "-480.webp")}};
        }
        return hashes;
    }

    json upload(const std::string& path) {
        return gateway_.call("POST", "/api/images", std::string(file(path))).at("hash");
    }

    // Returns the name itself in open mode, and otherwise the account created for it, such as
    // "#42".
    std::string bidder(const std::string& name) {
        return has_accounts_ ? '#' + account(name) : name;
    }

    // Returns the number of the account with this name.
    std::string account(const std::string& name) {
        std::string& number = accounts_[name];
        if (number.empty()) {
            // The sample bids are above the sample sale's guest_limit.
            const json created = gateway_.call("POST", "/api/accounts", R"({"limit":null})");
            number = json_text(created.at("accounts").at(0).at("number"));
            gateway_.call("PATCH", "/api/accounts/" + number, json_text(json{{"name", name}}));
        }
        return number;
    }

    const GatewayClient& gateway_;
    const bool has_accounts_;
    std::map<std::string, json> pictures_;
    std::map<std::string, std::string> accounts_;
    std::size_t bids_ = 0;
};

}  // namespace

std::optional<std::string> fill(const GatewayClient& gateway, const Options& options) {
    gateway.wait_until_ready();
    if (!gateway.call("GET", "/api/auctions?limit=1&bids=0").at("auctions").empty()) {
        if (options.if_empty) return std::nullopt;
        throw std::runtime_error(
            "this installation has lots already, and the sample catalogue is only for an empty "
            "one: start it without the demo, or set DATA_DIR to a new folder");
    }
    const json lots = parse_json(file("lots.json"));
    const std::size_t count = options.count == 0 ? lots.size() : options.count;
    const json event = parse_json(file("event.json"));
    json announcement = in_language(event.at("sale"), options);
    constexpr std::int64_t day_s = 86'400;
    constexpr std::int64_t evening_s = 19LL * 3'600;
    announcement["time_zone"] = "UTC";
    announcement["starts_at"] = (options.now_s / day_s + 1) * day_s + evening_s;
    Filler filler(gateway);
    std::string sale;
    for (std::size_t position = 0; position < count; ++position) {
        if (position % limits::max_sale_lots == 0) {
            sale = filler.open_sale(announcement, "demo-" + std::to_string(position));
        }
        json lot = in_language(lots.at(position % lots.size()), options);
        lot["sale_id"] = sale;
        filler.create(std::move(lot), "demo-" + std::to_string(position));
    }
    for (std::size_t i = 0; i < event.at("tickets").size(); ++i) {
        filler.create_ticket(sale, in_language(event["tickets"][i], options),
                             announcement.at("seat_question").at("choices"),
                             "demo-ticket-" + std::to_string(i));
    }
    for (std::size_t i = 0; i < event.at("items").size(); ++i) {
        filler.create_item(sale, in_language(event["items"][i], options), lots.front(),
                           "demo-item-" + std::to_string(i));
    }
    return "created " + std::to_string(count) + " sample lots with " + filler.summary();
}

std::string_view credits() {
    return file("CREDITS.md");
}

}  // namespace gavel::demo
