#include "tests/simulation/server/restored_orders.h"

#include <algorithm>

#include "common/base/json.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::int64_t restored_seat_price = 7;
constexpr std::int64_t restored_seat_stock = 100;

}  // namespace

json RestoredOrders::read(const std::string& target) const {
    return ask_("GET", target + "?level=linearizable", {}, {});
}

json RestoredOrders::post(const std::string& target, const json& body) const {
    return ask_("POST", target, body, {});
}

json RestoredOrders::await(const std::string& target,
                           const std::function<bool(const json&)>& holds) const {
    json seen = read(target);
    for (int seconds = 0; seconds < 60 && !holds(seen); ++seconds) {
        world_.queue().run_until(world_.queue().now_us() + World::second_us);
        seen = read(target);
    }
    expect(holds(seen), seen);
    return seen;
}

void RestoredOrders::expect(bool holds, const json& seen) const {
    ++world_.statistics().checks;
    if (holds) return;
    world_.report(Check::payments_are_kept,
                  std::to_string(seats_) + " seats are paid, but the house has " + json_text(seen));
}

RestoredOrders::Guest RestoredOrders::new_guest() {
    const json made = post("/accounts", {{"count", 1}, {"lifetime_s", 60}});
    const AccountNumber number = made.at("accounts").at(0).at("number");
    const Digest token = sha256_of({"token of a seat's buyer ", std::to_string(++guests_)});
    post("/credentials",
         {{"sha256", to_hex(bytes_of(token))}, {"kind", "token"}, {"account", number}});
    return {number, {.credential = token}};
}

void RestoredOrders::prepare() {
    sale_id_ = post("/sales", {{"name", "Seats"}, {"currency", "EUR"}}).at("sale").at("id");
    sale_ = "/sales/" + sale_id_;
    post(sale_ + "/items", {{"name", "Seat"},
                            {"price", restored_seat_price},
                            {"stock", restored_seat_stock},
                            {"admits", true}});
    post(sale_ + "/items", {{"name", "Children"}, {"price", 0}, {"admits", true}, {"seats", 2}});
    post(sale_ + "/open", json::object());
    regular_ = new_guest();
    world_.stripe().end_pending_refunds();
}

void RestoredOrders::trade() {
    if (sale_.empty()) return;
    buy(regular_);
    buy(new_guest());
}

// She pays two seats, at once or with her bill. Then she may return one, or the desk voids both.
void RestoredOrders::buy(const Guest& guest) {
    const std::string orders = sale_ + "/items/1/orders";
    const std::string bill = sale_ + "/invoices/" + std::to_string(guest.number);
    const std::size_t earlier = read(bill).at("invoice").at("payments").size();
    const auto await_payments = [&](std::size_t count) {
        return await(bill, [=](const json& answer) {
            return answer.at("invoice").at("payments").size() == earlier + count;
        });
    };
    const std::int64_t kept = world_.queue().random(3);
    if (world_.queue().happens(0.5)) {
        json purchase{{"pay_now", true}};
        // A lost buyer whose payment was refunded in full does not return, nor does her free
        // ticket.
        const bool returns = kept > 0 || guest.number == regular_.number;
        if (returns && world_.queue().happens(0.5)) {
            purchase["lines"].push_back({{"item_id", "2"}});
            ++children_;
            ++world_.statistics().workload["seats, purchases of two lines before a loss"];
        }
        purchase["lines"].push_back({{"item_id", "1"}, {"quantity", 2}});
        world_.stripe().pay(ask_("POST", sale_ + "/purchases", purchase, guest.caller).at("url"));
    } else {
        post(orders, {{"quantity", 2}, {"bidder", name_of_account(guest.number)}});
        world_.stripe().pay(post(bill + "/checkout", json::object()).at("url"));
    }
    post(bill + "/checkout/check", json::object());
    const json line = await_payments(1).at("invoice").at("lines").back().at("id");
    if (kept == 0) {
        ask_("DELETE", bill + "/lines/" + json_text(line), json::object(), {});
        post(bill + "/refunds", {{"amount", 2 * restored_seat_price}});
    } else if (kept == 1) {
        post(bill + "/refunds", {{"amount", restored_seat_price}, {"line", line}, {"quantity", 1}});
    }
    if (kept < 2) await_payments(2);
    seats_ += kept;
    if (guest.number == regular_.number) seats_of_regular_ += kept;
    ++world_.statistics().workload["orders before a loss"];
}

void RestoredOrders::check() {
    if (sale_.empty()) return;
    const json search =
        await("/cards/found", [](const json& answer) { return answer.at("state") == "done"; });
    const json before = read(sale_ + "/items/1").at("item");
    expect(before.at("left") == restored_seat_stock - seats_, before);
    for (const json& found : search.at("found")) {
        if (found.at("sale_id") != sale_id_ || !found.at("to_assign").get<bool>()) continue;
        post("/cards/found/" + found.at("id").get<std::string>() + "/assign",
             {{"sale_id", sale_id_}, {"bidder", name_of_account(new_guest().number)}});
        ++world_.statistics().workload["assigned payments"];
    }
    const json after = read(sale_ + "/items/1").at("item");
    expect(after.at("count") == seats_ && !after.contains("held"), after);
    const json counts = read(sale_ + "/seats").at("counts");
    expect(counts.at("paid") == seats_ + 2 * children_ && counts.at("unpaid") == 0, counts);
    const json list = read(sale_ + "/invoices");
    for (const json& invoice : list.at("invoices")) {
        const json& payments = invoice.at("payments");
        const auto is_received = [](const json& payment) { return payment.at("amount") > 0; };
        const bool is_own = invoice.at("account") == regular_.number
                                ? invoice.at("paid") == seats_of_regular_ * restored_seat_price
                                : std::count_if(payments.begin(), payments.end(), is_received) == 1;
        expect(is_own && invoice.at("balance") == 0, invoice);
    }
}

}  // namespace gavel::server_simulation
