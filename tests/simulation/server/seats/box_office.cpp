#include "tests/simulation/server/seats/box_office.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "services/contract/limits.h"
#include "tests/simulation/server/people_checks.h"
#include "tests/simulation/server/seats/door_checks.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::int64_t dinner_capacity = 14;
constexpr std::int64_t seats_at_table = 3;
constexpr const char* table_item = "1";
constexpr const char* free_item = "2";

std::int64_t seats_of_unit(const std::string& item) {
    return item == table_item ? seats_at_table : 1;
}

json one_new_account() {
    return {{"count", 1}, {"limit", 0}, {"lifetime_s", 60}};
}

AccountNumber new_account_in(const json& answer) {
    return answer.at("accounts").at(0).at("number");
}

}  // namespace

void BoxOffice::begin() {
    demand("POST", "/sales",
           {{"name", sale_name},
            {"currency", "EUR"},
            {"capacity", dinner_capacity},
            {"seat_question", {{"text", "Meal"}}},
            {"pay_at_door", true},
            {"tickets_approve", true},
            {"guest_limit", 100}},
           [this](const json& answer) { sale_ = "/sales/" + text_member(answer["sale"], "id"); });
    demand("POST", "items",
           {{"name", "Table"}, {"price", 20}, {"admits", true}, {"seats", seats_at_table}});
    demand("POST", "items", {{"name", "Child"}, {"price", 0}, {"admits", true}});
    demand("POST", "open", json::object());
    // The doors give out paddles only if the list has one.
    demand("POST", "/accounts", one_new_account(), [this](const json& made) {
        const json host{{"account", new_account_in(made)},
                        {"paddle", 100},
                        {"checked_in", true},
                        {"party_size", 2}};
        demand("PATCH", "guests", {{"guests", json::array({host})}});
    });
    writer_.pause();
}

void BoxOffice::act() {
    if (!demanded_.empty()) return expect(false, demanded_ + " is refused");
    if (!second_door_.is_idle()) return writer_.pause();
    EventQueue& queue = world_.queue();
    while (queued_.empty()) {
        const Seats seats = standing();
        if (buyers_.size() < 3) {
            add_buyer();
        } else if (seats.empty() || queue.happens(0.25)) {
            buy(any_buyer());
        } else {
            act_on(*seats[static_cast<std::size_t>(queue.random(std::ssize(seats)))]);
        }
    }
    const auto write = std::move(queued_.front());
    queued_.pop_front();
    write();
}

// An act that does not apply to this seat queues nothing.
void BoxOffice::act_on(Seat& seat) {
    if (!buyers_.contains(seat.buyer)) return void_order(seat);
    switch (world_.queue().random(19)) {
        case 0: return pay(seat.buyer);
        case 1: return return_unit(seat);
        case 2: return void_order(seat);
        case 3: return undo_arrival(seat.buyer);
        case 4: return give_account(seat);
        case 5: return merge(seat.buyer, any_buyer());
        case 6: return erase(seat.buyer);
        case 7: return announce();
        case 8:
        case 9: return release(seat.buyer);
        case 10:
        case 11:
        case 12: return arrive(seat.buyer);
        case 13: return send_ticket(seat.buyer);
        default: return name(seat);
    }
}

// ---- Tickets -----------------------------------------------------------------------------------

void BoxOffice::buy(AccountNumber buyer) {
    json body;
    std::int64_t seats = 0;
    for (const char* const item : {table_item, free_item}) {
        const std::int64_t quantity = world_.queue().random(3);
        if (quantity != 0) body["lines"].push_back({{"item_id", item}, {"quantity", quantity}});
        seats += quantity * seats_of_unit(item);
    }
    if (seats == 0) return;
    const Seats own = standing([buyer](const Seat& one) { return one.buyer == buyer; });
    const bool needs_desk = std::ssize(own) + seats > limits::max_unpaid_seats;
    if (needs_desk) body["bidder"] = name_of_account(buyer);
    const Caller caller = needs_desk ? Caller() : buyers_.at(buyer).caller;
    if (std::ssize(standing()) + seats <= dinner_capacity) {
        const auto add = [=, this](const json& answer) { add_seats(buyer, answer.at("orders")); };
        return demand("POST", "purchases", body, add, caller);
    }
    queued_.emplace_back([=, this] {
        count("purchases for a full hall");
        const auto fail = [this](const json&) { expect(false, "the hall is oversold"); };
        writer_.write("POST", sale_ + "/purchases", body, fail, caller);
    });
}

void BoxOffice::add_seats(AccountNumber buyer, const json& orders) {
    count("purchases");
    for (const json& order : orders) {
        const std::string id = order.at("id");
        const std::string item = order.at("item_id");
        for (int number = 1; number <= order.value("quantity", 0) * seats_of_unit(item); ++number) {
            seats_.push_back({id + '-' + std::to_string(number), id, item, buyer});
        }
    }
}

void BoxOffice::name(Seat& seat) {
    const std::string text = std::string(companion_mark) + std::to_string(writer_.writes()) + '.';
    const json change{{"id", seat.id}, {"name", text}, {"answer", text}};
    const auto note = [this, &seat, text](const json&) {
        count("names");
        forget_name(seat);
        seat.name = text;
    };
    demand("PATCH", "seats", {{"seats", json::array({change})}}, note,
           buyers_.at(seat.buyer).caller);
}

void BoxOffice::pay(AccountNumber buyer) {
    demand("POST", "invoices/" + std::to_string(buyer) + "/payments",
           {{"amount", 20}, {"method", "cash"}, {"credit", true}},
           [this, buyer](const json&) { buyers_.at(buyer).has_paid = true; });
}

// It chooses the first seats, because the server would choose the last ones by itself.
void BoxOffice::return_unit(const Seat& seat) {
    Seats chosen = standing([&seat](const Seat& one) { return one.order == seat.order; });
    chosen.resize(static_cast<std::size_t>(seats_of_unit(seat.item)));
    const auto note = [this, chosen](const json&) {
        count("returns");
        for (Seat* const one : chosen) one->is_returned = true;
    };
    const std::string bill = "invoices/" + std::to_string(seat.buyer);
    demand("GET", bill + "?level=linearizable", json::object(), [=, this](const json& answer) {
        for (const json& line : answer.at("invoice").at("lines")) {
            if (line.at("kind") != "item" || line.at("order_id") != seat.order) continue;
            json body{{"kind", "discount"}, {"line", line.at("id")}, {"quantity", 1}};
            for (const Seat* const one : chosen) body["seats"].push_back(one->id);
            demand("POST", bill + "/lines", body, note);
        }
    });
}

void BoxOffice::void_order(const Seat& seat) {
    demand("DELETE", "items/" + seat.item + "/orders/" + seat.order, json::object(),
           [this, &seat](const json&) {
               count("voids");
               for (Seat& one : seats_) one.is_returned |= one.order == seat.order;
           });
}

void BoxOffice::release(AccountNumber buyer) {
    const Buyer& known = buyers_.at(buyer);
    const bool is_exempt = known.has_paid;
    if (known.may_keep_tickets && !is_exempt) return;
    const Seats lost = standing([=](const Seat& one) { return !is_exempt && one.buyer == buyer; });
    demand("POST", "tickets/release",
           {{"kinds", json::array({"unpaid", "free"})},
            {"buyers", json::array({name_of_account(buyer)})}},
           [this, lost](const json& answer) {
               count(lost.empty() ? "releases that spare a payer" : "releases");
               expect(answer.at("seats") == lost.size(), "a release frees " + json_text(answer));
               for (Seat* const one : lost) one->is_returned = true;
           });
}

// The mark "coming" must take no room, because she has seats.
void BoxOffice::send_ticket(AccountNumber buyer) {
    const json entry{
        {"account", buyer}, {"send_ticket", true}, {"coming", !sharing_paddle_of(buyer).empty()}};
    demand("PATCH", "guests", {{"guests", json::array({entry})}},
           [this](const json&) { count("tickets sent again"); });
}

void BoxOffice::announce() {
    if (std::cmp_greater(++announcements_, limits::max_announcements)) return;
    std::set<AccountNumber> holders;
    for (const Seat* const seat : standing()) {
        if (buyers_.contains(seat->buyer)) holders.insert(seat->buyer);
        if (seat->companion != 0) holders.insert(seat->companion);
    }
    demand("POST", "announcements",
           {{"to", "ticket_holders"}, {"subject", "Late"}, {"text", "At 8"}},
           [this, holders](const json& answer) {
               count("announcements");
               expect(answer.at("without_address") == holders.size(),
                      "an announcement reaches " + json_text(answer));
           });
}

// ---- The doors ---------------------------------------------------------------------------------

// The second door checks the same party in at the same moment, or another one.
void BoxOffice::arrive(AccountNumber buyer) {
    const AccountNumber other = any_buyer();
    if (sharing_paddle_of(buyer).empty() || sharing_paddle_of(other).empty()) return;
    const auto send = [this](HouseWriter& door, AccountNumber party) {
        door.write("POST", sale_ + "/arrivals", {{"account", party}, {"limit", 100}},
                   [this, party](const json& answer) { note_arrival(party, answer.at("party")); });
    };
    queued_.emplace_back([=, this] {
        count(buyer == other ? "one party at two doors" : "two parties at two doors");
        send(writer_, buyer);
        send(second_door_, other);
    });
    queued_.emplace_back([=, this] {
        expect(buyers_.at(buyer).is_inside && buyers_.at(other).is_inside,
               "a party is turned away");
        act();
    });
}

void BoxOffice::note_arrival(AccountNumber buyer, const json& party) {
    count("arrivals");
    const Seats seats = sharing_paddle_of(buyer);
    expect(!std::ranges::all_of(seats, &Seat::has_arrived), "a party is let in twice");
    expect(!party.at("paddle").is_null(), "a party has no paddle: " + json_text(party));
    for (Seat* const seat : seats) seat->has_arrived = true;
    buyers_.at(buyer).is_inside = buyers_.at(buyer).may_keep_tickets = true;
}

void BoxOffice::undo_arrival(AccountNumber buyer) {
    if (!buyers_.at(buyer).is_inside) return;
    demand("POST", "arrivals", {{"account", buyer}, {"undo", true}}, [this, buyer](const json&) {
        count("arrivals undone");
        for (Seat* const seat : sharing_paddle_of(buyer)) seat->has_arrived = false;
        buyers_.at(buyer).is_inside = false;
    });
}

void BoxOffice::give_account(Seat& seat) {
    if (seat.companion != 0) return;
    demand("POST", "/accounts", one_new_account(), [this, &seat](const json& made) {
        const AccountNumber companion = new_account_in(made);
        const json change{{"id", seat.id}, {"account", companion}, {"arrived", true}};
        demand("PATCH", "seats", {{"seats", json::array({change})}},
               [this, &seat, companion](const json&) {
                   count("companions with accounts");
                   seat.companion = companion;
                   seat.has_arrived = buyers_.at(seat.buyer).may_keep_tickets = true;
               });
        demand("POST", "arrivals", {{"account", companion}, {"again", true}});
    });
}

// ---- Buyers ------------------------------------------------------------------------------------

void BoxOffice::add_buyer() {
    demand("POST", "/accounts", one_new_account(), [this](const json& made) {
        const AccountNumber buyer = new_account_in(made);
        const Digest token = sha256_of({"token of a diner ", std::to_string(buyer)});
        buyers_[buyer].caller.credential = token;
        demand("POST", "/credentials",
               {{"sha256", to_hex(bytes_of(token))}, {"kind", "token"}, {"account", buyer}});
    });
}

void BoxOffice::merge(AccountNumber buyer, AccountNumber into) {
    if (buyer == into) return;
    demand("POST", "/api/accounts/" + std::to_string(buyer) + "/merge", {{"into", into}},
           [=, this](const json&) {
               const Buyer merged = buyers_.extract(buyer).mapped();
               buyers_.at(into).is_inside |= merged.is_inside;
               buyers_.at(into).may_keep_tickets |= merged.may_keep_tickets || merged.has_paid;
               for (Seat& seat : seats_) {
                   if (seat.buyer != buyer) continue;
                   seat.buyer = into;
                   if (!seat.name.empty()) count("names merged");
               }
           });
}

void BoxOffice::erase(AccountNumber buyer) {
    demand("DELETE", "/api/accounts/" + std::to_string(buyer), {{"force", true}},
           [this, buyer](const json&) {
               buyers_.erase(buyer);
               for (Seat& seat : seats_) {
                   if (seat.buyer != buyer || seat.name.empty()) continue;
                   count("names erased");
                   forget_name(seat);
               }
           });
}

// ---- The model ---------------------------------------------------------------------------------

void BoxOffice::demand(const char* method, const std::string& target, const json& body,
                       const HouseWriter::Then& then, const Caller& caller) {
    queued_.emplace_back([=, this] {
        const std::string path = target.starts_with('/') ? target : sale_ + '/' + target;
        demanded_ = path + ' ' + json_text(body);
        const auto accepted = [this, then](const json& answer) {
            demanded_.clear();
            if (then) then(answer);
        };
        writer_.write(method, path, body, accepted, caller);
    });
}

void BoxOffice::expect(bool holds, const std::string& otherwise) const {
    ++world_.statistics().checks;
    if (!holds) world_.report(Check::seats_add_up, otherwise);
}

void BoxOffice::count(const char* what) const {
    ++world_.statistics().workload[std::string("seats, ") + what];
}

void BoxOffice::forget_name(Seat& seat) {
    if (!seat.name.empty()) erased_names_.push_back(std::exchange(seat.name, ""));
}

AccountNumber BoxOffice::any_buyer() const {
    return std::next(buyers_.begin(), world_.queue().random(std::ssize(buyers_)))->first;
}

BoxOffice::Seats BoxOffice::standing(const std::function<bool(const Seat&)>& is_wanted) {
    Seats found;
    for (Seat& seat : seats_) {
        if (!seat.is_returned && (!is_wanted || is_wanted(seat))) found.push_back(&seat);
    }
    return found;
}

BoxOffice::Seats BoxOffice::sharing_paddle_of(AccountNumber buyer) {
    return standing([buyer](const Seat& one) { return one.buyer == buyer && one.companion == 0; });
}

bool BoxOffice::is_shown_as(const Seat& seat, const json& shown) const {
    if (shown.at("id") != seat.id || shown.at("buyer") != seat.buyer) return false;
    if (text_member(shown, "name") != seat.name || text_member(shown, "answer") != seat.name) {
        return false;
    }
    if (shown.at("state") == "returned") return seat.is_returned && shown.at("arrived") == false;
    // A seat that comes to a guest who is already inside can count as arrived.
    const bool may_have_arrived = !buyers_.contains(seat.buyer) || buyers_.at(seat.buyer).is_inside;
    return !seat.is_returned &&
           shown.at("account") == (seat.companion == 0 ? json() : json(seat.companion)) &&
           (shown.at("arrived") == seat.has_arrived || (!seat.has_arrived && may_have_arrived));
}

void BoxOffice::check() const {
    if (!is_idle()) return world_.report(Check::progress, "the box office waits for an outcome");
    expect(demanded_.empty(), demanded_ + " is refused");
    if (seats_.empty()) return;
    const auto list = world_.read("g1:8000", "/api" + sale_ + "/seats");
    if (!list) return;
    const json& shown = list->at("seats");
    if (shown.size() != seats_.size()) return expect(false, "the seats are " + json_text(shown));
    for (std::size_t i = 0; i < seats_.size(); ++i) {
        expect(is_shown_as(seats_[i], shown[i]), "this seat is wrong: " + json_text(shown[i]));
    }
    check_door(world_, sale_, dinner_capacity);
    check_erasure(world_, erased_names_);
}

}  // namespace gavel::server_simulation
