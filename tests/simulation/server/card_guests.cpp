#include "tests/simulation/server/card_guests.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

constexpr std::int64_t line_cents = 900;

std::int64_t cents_of(const json& amount) {
    return std::llround(amount.get<double>() * 100);
}

double whole_of(std::int64_t cents) {
    return static_cast<double>(cents) / 100;
}

std::int64_t sum_of_cents(const std::vector<std::int64_t>& cents) {
    return std::accumulate(cents.begin(), cents.end(), std::int64_t{0});
}

}  // namespace

std::string CardGuests::invoice_of(const Guest& guest) const {
    return "/sales/" + sale_ + "/invoices/" + std::to_string(guest.number);
}

// Returns false when the sale is ready.
bool CardGuests::prepare() {
    const auto step = static_cast<std::size_t>(prepared_steps_++);
    constexpr std::size_t steps_of_sale = 4;
    if (step == 0) {
        desk_.write("POST", "/sales",
                    {{"name", sale_name}, {"currency", "EUR"}, {"card_limit", 100}},
                    [this](const json& answer) { sale_ = answer["sale"]["id"]; });
    } else if (step == 1) {
        desk_.write("POST", "/sales/" + sale_ + "/items",
                    {{"name", "Ticket"}, {"price", 5}, {"stock", ticket_stock}});
    } else if (step == 2) {
        desk_.write("POST", "/sales/" + sale_ + "/open", json::object());
    } else if (step == 3) {
        desk_.write("POST", "/accounts",
                    {{"count", card_guests + ticket_buyers}, {"limit", 0}, {"lifetime_s", 60}},
                    [this](const json& answer) {
                        for (const json& one : answer["accounts"])
                            guests_.push_back({one["number"]});
                        world_.stripe().leave_alone(guests_[brings_cash].number);
                        world_.stripe().leave_alone(guests_[pays_by_phone].number);
                    });
    } else if (step - steps_of_sale < guests_.size()) {
        Guest& guest = guests_[step - steps_of_sale];
        const Digest token = sha256_of({"token of a card guest ", std::to_string(guest.number)});
        desk_.write(
            "POST", "/credentials",
            {{"sha256", to_hex(bytes_of(token))}, {"kind", "token"}, {"account", guest.number}},
            [&guest, token](const json&) { guest.caller.credential = token; });
        if (step == steps_of_sale) phones_.pause();
    } else {
        return false;
    }
    return true;
}

// It stops early, so that the last charges can end.
void CardGuests::act_at_desk() {
    if (world_.queue().now_us() >= World::settled_us || prepare() || guests_.empty()) return;
    if (!held_order_.empty()) {
        return desk_.write("POST", std::exchange(held_order_, {}) + "/release", json::object());
    }
    Guest& guest = guests_[next_guest_];
    if (due_cents_ < 0) {
        return desk_.write("POST", invoice_of(guest) + "/checkout/check", json::object(),
                           [this](const json& answer) {
                               due_cents_ = std::max<std::int64_t>(
                                   cents_of(answer["invoice"]["balance"]), 0);
                           });
    }
    if (due_cents_ == 0) {
        guest.billed_cents += line_cents;
        guest.page.clear();
        return desk_.write("POST", invoice_of(guest) + "/lines",
                           {{"kind", "charge"}, {"amount", whole_of(line_cents)}},
                           [this](const json& answer) {
                               const std::int64_t due = cents_of(answer["invoice"]["balance"]);
                               due_cents_ = due > 0 ? due : -1;
                           });
    }
    const std::size_t which = std::exchange(next_guest_, (next_guest_ + 1) % card_guests);
    charge(which, std::exchange(due_cents_, -1));
}

void CardGuests::charge(std::size_t which, std::int64_t cents) {
    Guest& guest = guests_[which];
    const json charges{{"charges", {{{"account", guest.number}, {"amount", whole_of(cents)}}}}};
    const auto send = [this, &guest, which, cents, charges] {
        guest.confirmed_cents.insert(cents);
        world_.script().after(world_.queue().random(400'000),
                              [=, this] { disturb(which, cents, charges); });
        desk_.write("POST", "/sales/" + sale_ + "/charges", charges);
    };
    if (which == pays_by_phone && guest.page.empty() && rival_.is_idle()) {
        rival_.write(
            "POST", invoice_of(guest) + "/checkout", json::object(),
            [&guest](const json& answer) { guest.page = answer["url"]; }, guest.caller);
    }
    if (which != pays_by_phone) return send();
    world_.script().after(World::second_us, send);
}

void CardGuests::disturb(std::size_t which, std::int64_t cents, const json& charges) {
    Guest& guest = guests_[which];
    EventQueue& queue = world_.queue();
    const std::string path = "/sales/" + sale_ + "/charges";
    if (which == pays_by_phone && !guest.page.empty() && queue.happens(0.7)) {
        if (!world_.stripe().pay(guest.page).empty())
            ++world_.statistics().workload["phones beside a charge"];
    } else if (!rival_.is_idle()) {
        return;
    } else if (queue.happens(0.3)) {
        guest.confirmed_cents.insert(cents);
        rival_.write("POST", path, charges);
    } else if (which == is_given_up && queue.happens(0.5)) {
        rival_.write("POST", path + "/give_up", {{"account", guest.number}, {"force", true}},
                     [this](const json&) { ++world_.statistics().workload["charges given up"]; });
    } else if (which != pays_by_phone) {
        rival_.write("POST", invoice_of(guest) + "/payments",
                     {{"amount", whole_of(cents)}, {"method", "cheque"}},
                     [&guest, cents](const json&) { guest.cash_cents += cents; });
    }
}

void CardGuests::act_as_guest() {
    EventQueue& queue = world_.queue();
    if (queue.now_us() >= World::settled_us) return;
    const auto lacks_card = [](const Guest& one) { return !one.has_card || one.agreed_cents == 0; };
    const auto first = std::find_if(guests_.begin(), guests_.begin() + card_guests, lacks_card);
    Guest& guest = first != guests_.begin() + card_guests
                       ? *first
                       : guests_[static_cast<std::size_t>(queue.random(std::ssize(guests_)))];
    if (!guest.caller.has_credential()) return phones_.pause();
    if (&guest - guests_.data() >= card_guests) return buy_ticket(guest);
    if (!guest.has_card || (guest.agreed_cents != 0 && queue.happens(0.3))) return save_card(guest);
    // Often a little less than the next charge would need.
    const std::int64_t cents =
        std::max(guest.billed_cents + queue.between(-1, 2) * line_cents - 100, line_cents);
    guest.agreed_cents = std::max(guest.agreed_cents, cents);
    phones_.write("PUT", "/sales/" + sale_ + "/card_consent", {{"up_to", whole_of(cents)}}, {},
                  guest.caller);
}

void CardGuests::save_card(Guest& guest) {
    guest.has_card = true;
    const auto finish = [this, &guest](const json& answer) {
        EventQueue& queue = world_.queue();
        const char* const failure = queue.happens(0.8)   ? ""
                                    : queue.happens(0.5) ? "stolen_card"
                                                         : "authentication_required";
        world_.stripe().save_card(answer["url"], failure);
        if (rival_.is_idle())
            rival_.write("POST", "/me/card/check", json::object(), {}, guest.caller);
    };
    phones_.write("POST", "/me/card", json::object(), finish, guest.caller);
}

// The desk releases some orders, and their buyers may pay all the same.
void CardGuests::buy_ticket(const Guest& guest) {
    const std::string orders = "/sales/" + sale_ + "/items/1/orders";
    const auto finish = [this, orders](const json& answer) {
        EventQueue& queue = world_.queue();
        ++world_.statistics().workload["held orders"];
        const std::string url = answer["url"];
        const std::string order = orders + '/' + answer["order"]["id"].get<std::string>();
        if (!queue.happens(0.6)) {
            world_.script().after(queue.random(4 * World::second_us),
                                  [this, url] { world_.stripe().pay(url); });
        } else if (rival_.is_idle() && queue.happens(0.7)) {
            rival_.write(
                "POST", order + "/release", json::object(), [this, url, orders](const json&) {
                    if (!world_.stripe().pay(url).empty())
                        ++world_.statistics().workload["late orders"];
                    world_.script().after(0, [this, orders] { take_last_tickets(orders); });
                });
        } else {
            held_order_ = order;
        }
    };
    phones_.write("POST", orders, {{"pay_now", true}}, finish, guest.caller);
}

void CardGuests::take_last_tickets(const std::string& orders) {
    if (!rival_.is_idle()) return;
    const json order{{"bidder", "at the door"},
                     {"quantity", world_.queue().between(1, ticket_stock)}};
    rival_.write("POST", orders, order);
}

void CardGuests::check_guest(std::size_t which) const {
    const Guest& guest = guests_[which];
    const SimStripe& stripe = world_.stripe();
    const std::string name = name_of_account(guest.number);
    const std::vector<std::int64_t> charged = stripe.payments_of(sale_, guest.number, true);
    for (const std::int64_t cents : charged) {
        if (std::cmp_greater(std::count(charged.begin(), charged.end(), cents),
                             guest.confirmed_cents.count(cents))) {
            world_.report(Check::charges_are_agreed, name + " has a charge that nobody confirmed");
        }
    }
    if (sum_of_cents(charged) > guest.agreed_cents) {
        world_.report(Check::charges_are_agreed, name + " is charged above her consent");
    }
    // After a change of the account, or a charge that was given up, nobody knows what was paid.
    if (which == is_given_up || stripe.has_changed_account()) return;
    if (sum_of_cents(stripe.payments_of(sale_, guest.number, false)) + guest.cash_cents >
        guest.billed_cents) {
        world_.report(Check::charges_are_agreed, name + " has paid a bill twice");
    }
}

// A failed charge asks the guest to pay. Whatever happens to the house's key or account, that needs
// a decline by her bank, or a bill above her consent.
void CardGuests::check_blame(const Guest& guest, const json& charges) const {
    const auto blames = [&guest](const json& charge) {
        return charge["account"] == guest.number && charge["status"] == "failed" &&
               charge["reason"] != "above_consent";
    };
    if (std::cmp_greater(std::count_if(charges.begin(), charges.end(), blames),
                         world_.stripe().declines_of(guest.number))) {
        world_.report(Check::charges_are_agreed,
                      name_of_account(guest.number) +
                          " is blamed for a refusal of the house: " + json_text(charges));
    }
}

void CardGuests::check(std::size_t other_cards) const {
    if (!is_idle()) return world_.report(Check::progress, "a guest of the online sale waits");
    if (guests_.empty()) return;
    for (std::size_t which = 0; which < card_guests; ++which) check_guest(which);
    const auto list = world_.read("g1:8000", "/api/sales/" + sale_ + "/charges");
    const auto ticket = world_.read("g1:8000", "/api/sales/" + sale_ + "/items/1");
    if (!list || !ticket) return;
    for (const Guest& guest : guests_) check_blame(guest, (*list)["charges"]);
    if ((*ticket)["item"]["left"] < 0) {
        world_.report(Check::invoices_add_up, "tickets are oversold: " + json_text(*ticket));
    }
    if (world_.stripe().has_changed_account()) return;
    if ((*list)["progress"]["pending"] != 0 || (*list)["progress"]["given_up"] != 0) {
        world_.report(Check::progress, "a charge has no result: " + json_text(*list));
    }
    if (world_.stripe().customers() > card_guests + other_cards) {
        world_.report(Check::erased_are_gone, "Stripe still has a card that was replaced");
    }
}

}  // namespace gavel::server_simulation
