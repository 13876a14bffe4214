#include "tests/simulation/server/seats/ticket_buyers.h"

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "tests/simulation/server/seats/door_checks.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::int64_t online_capacity = 13;
constexpr std::int64_t couple_price = 8;
constexpr std::int64_t kept_consent = 10;
constexpr const char* couple_item = "2";  // CardGuests has the first
constexpr const char* child_item = "3";

}  // namespace

// Returns false when the buyers are ready.
bool TicketBuyers::prepare() {
    constexpr std::size_t steps_of_sale = 4;
    const std::size_t step = prepared_steps_++;
    if (step == 0) {
        writer_.write(
            "PATCH", sale(),
            {{"capacity", online_capacity}, {"tickets_approve", true}, {"guest_limit", 200}});
    } else if (step == 1) {
        writer_.write(
            "POST", sale() + "/items",
            {{"name", "Couple"}, {"price", couple_price}, {"admits", true}, {"seats", 2}});
    } else if (step == 2) {
        writer_.write("POST", sale() + "/items",
                      {{"name", "Child"}, {"price", 0}, {"admits", true}});
    } else if (step == 3) {
        writer_.write("POST", "/accounts", {{"count", 4}, {"limit", 0}, {"lifetime_s", 60}},
                      [this](const json& made) {
                          for (const json& one : made["accounts"])
                              buyers_.push_back({one["number"]});
                      });
    } else if (step - steps_of_sale < buyers_.size()) {
        Buyer& buyer = buyers_[step - steps_of_sale];
        const Digest token = sha256_of({"token of a ticket buyer ", std::to_string(buyer.number)});
        buyer.caller.credential = token;
        writer_.write(
            "POST", "/credentials",
            {{"sha256", to_hex(bytes_of(token))}, {"kind", "token"}, {"account", buyer.number}});
    } else {
        return false;
    }
    return true;
}

// It stops early, so that the last payments and charges can end.
void TicketBuyers::act() {
    EventQueue& queue = world_.queue();
    if (queue.now_us() >= World::settled_us) return;
    if (!online_.is_open()) return writer_.pause();
    if (prepare()) return;
    if (const FollowUp next = std::exchange(follow_up_, {}); !next.target.empty()) {
        return writer_.write("POST", sale() + next.target, parse_json(next.body), next.then);
    }
    Buyer& buyer = buyers_.at(static_cast<std::size_t>(queue.random(std::ssize(buyers_))));
    if (buyer.has_paid && queue.happens(0.3)) return refund(buyer);
    if (buyer.keeps_card && queue.happens(0.3)) return charge(buyer);
    buy(buyer);
}

void TicketBuyers::buy(Buyer& buyer) {
    EventQueue& queue = world_.queue();
    json body{{"pay_now", true}};
    if (queue.happens(0.4)) body["lines"].push_back({{"item_id", child_item}});
    body["lines"].push_back({{"item_id", couple_item}});
    const bool keeps_card = queue.happens(0.5);
    if (keeps_card) body["keep_card"] = {{"up_to", kept_consent}};
    const auto finish = [this, &queue, &buyer, keeps_card](const json& answer) {
        const std::string page = text_member(answer, "url");
        if (page.empty() || (queue.happens(0.6) && pay(buyer, page, keeps_card))) return;
        follow_up_ = {"/tickets/release", R"({"kinds":["held"]})", [=, this, &buyer](const json&) {
                          const bool is_paid = pay(buyer, page, keeps_card);
                          ++world_.statistics().workload[is_paid ? "seats, paid after their release"
                                                                 : "seats, abandoned"];
                      }};
    };
    writer_.write("POST", sale() + "/purchases", body, finish, buyer.caller);
}

// False if the page has ended.
bool TicketBuyers::pay(Buyer& buyer, const std::string& page, bool keeps_card) {
    if (world_.stripe().pay(page).empty()) return false;
    ++world_.statistics()
          .workload[keeps_card ? "seats, paid with keep_card" : "seats, paid by card"];
    buyer.has_paid = true;
    buyer.keeps_card |= keeps_card;
    return true;
}

void TicketBuyers::refund(const Buyer& buyer) {
    const std::string bill = "/invoices/" + std::to_string(buyer.number);
    const auto choose_line = [this, bill](const json& answer) {
        for (const json& line : answer.at("invoice").at("lines")) {
            if (line.at("kind") != "item" || line.at("amount") != couple_price) continue;
            const json body{{"amount", couple_price}, {"line", line.at("id")}, {"quantity", 1}};
            follow_up_ = {bill + "/refunds", json_text(body), [this](const json&) {
                              ++world_.statistics().workload["seats, refunded to a card"];
                          }};
        }
    };
    writer_.write("POST", sale() + bill + "/checkout/check", json::object(), choose_line);
}

void TicketBuyers::charge(const Buyer& buyer) {
    writer_.write(
        "POST", sale() + "/invoices/" + std::to_string(buyer.number) + "/lines",
        {{"kind", "charge"}, {"amount", 6}}, [this, &buyer](const json& answer) {
            const json due{{"account", buyer.number}, {"amount", answer["invoice"]["balance"]}};
            follow_up_ = {"/charges", json_text(json{{"charges", json::array({due})}})};
        });
}

std::size_t TicketBuyers::kept_cards() const {
    return static_cast<std::size_t>(std::ranges::count_if(buyers_, &Buyer::keeps_card));
}

void TicketBuyers::check_card(const Buyer& buyer) const {
    const auto cents = world_.stripe().payments_of(online_.sale(), buyer.number, true);
    world_.statistics().workload["seats, charges of kept cards"] += cents.size();
    if (std::accumulate(cents.begin(), cents.end(), std::int64_t{0}) > kept_consent * 100) {
        world_.report(Check::charges_are_agreed,
                      name_of_account(buyer.number) + " is charged above her consent");
    }
    if (buyer.keeps_card && world_.stripe().has_changed_account()) return;
    const auto door =
        world_.read("g1:8000", "/api" + sale() + "/door?party=" + std::to_string(buyer.number));
    if (!door || door->at("parties").at(0).at("has_card") == buyer.keeps_card) return;
    world_.report(Check::charges_are_agreed, "she has chosen otherwise: " + json_text(*door));
}

void TicketBuyers::check() const {
    if (!is_idle()) return world_.report(Check::progress, "a ticket buyer waits");
    if (buyers_.empty()) return;
    for (const Buyer& buyer : buyers_) check_card(buyer);
    check_door(world_, sale(), online_capacity);
}

}  // namespace gavel::server_simulation
